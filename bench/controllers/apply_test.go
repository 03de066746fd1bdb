package controllers

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"millrace/reconcile"
)

// This file has the pairs for server-side apply, Create, indexes and several namespaces.

const (
	fieldManager      = "example.com/controller"
	severalNamespaces = "namespaces"
)

func appliedChildren() pair {
	return pair{
		name: "applied-children",
		ours: func(ctx context.Context, in informers, w *Widget) (reconcile.Result, error) {
			_, err := in.configMaps.Apply(ctx, fieldManager, &corev1.ConfigMap{
				Namespace: w.Namespace, Name: w.Name, Data: map[string]string{"text": w.Spec.Text, w.Spec.Text: "set"},
				OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(w, in.widgets.Kind())},
			})
			return reconcile.Result{}, err
		},
		theirs: func(ctx context.Context, c client.Client, w *Widget) (ctrl.Result, error) {
			owner := metav1ac.OwnerReference().WithAPIVersion(widgetVersion.String()).WithKind("Widget").WithName(w.Name).WithUID(w.UID).
				WithController(true).WithBlockOwnerDeletion(true)
			child := corev1ac.ConfigMap(w.Name, w.Namespace).WithData(map[string]string{"text": w.Spec.Text, w.Spec.Text: "set"}).WithOwnerReferences(owner)
			return ctrl.Result{}, c.Apply(ctx, child, client.FieldOwner(fieldManager), client.ForceOwnership)
		},
		use: children().use,
	}
}

func theirWidget(w *Widget, part string, fields map[string]any) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": widgetVersion.String(), "kind": "Widget", "metadata": map[string]any{"namespace": w.Namespace, "name": w.Name}, part: fields,
	}}
}

// appliedItems edits an item that has a field which the Go type lacks, and sets a condition beside that of another controller.
func appliedItems() pair {
	ready := metav1.Condition{Type: "Ready", Status: metav1.ConditionTrue, Reason: "Set", Message: "set", LastTransitionTime: metav1.Unix(1, 0)}
	return pair{
		name: "applied-items",
		ours: func(ctx context.Context, in informers, w *Widget) (reconcile.Result, error) {
			desired := &Widget{Namespace: w.Namespace, Name: w.Name}
			desired.Spec.Parts, desired.Status.Conditions = []part{{Name: "a", Image: "new"}}, []metav1.Condition{ready}
			_, err := in.widgets.Apply(ctx, fieldManager, desired)
			_, statusErr := in.widgets.ApplyStatus(ctx, fieldManager, desired)
			return reconcile.Result{}, errors.Join(err, statusErr)
		},
		theirs: func(ctx context.Context, c client.Client, w *Widget) (ctrl.Result, error) {
			spec := client.ApplyConfigurationFromUnstructured(theirWidget(w, "spec", map[string]any{"parts": []part{{Name: "a", Image: "new"}}}))
			status := client.ApplyConfigurationFromUnstructured(theirWidget(w, "status", map[string]any{"conditions": []metav1.Condition{ready}}))
			owner := client.FieldOwner(fieldManager)
			return ctrl.Result{}, errors.Join(c.Apply(ctx, spec, owner, client.ForceOwnership), c.Status().Apply(ctx, status, owner, client.ForceOwnership))
		},
		use: func(s *side) {
			s.create("w", "spec: {parts: [{name: a, image: old, port: 80}, {name: b, port: 81}]}")
			s.patch("widget/w", `{"status":{"conditions":[{"type":"Other","status":"False"}]}}`, "--subresource=status")
			s.start()
			s.await("condition", "widget/w", "{.status.conditions[*].type}", "Other Ready")
			s.see("widget/w", "{.spec} {.status}")
		},
	}
}

// generatedName creates a child once, and records its name.
func generatedName() pair {
	return pair{
		name: "generated-name",
		ours: func(ctx context.Context, in informers, w *Widget) (reconcile.Result, error) {
			if w.Status.Problem != "" {
				return reconcile.Result{}, nil
			}
			child, err := in.configMaps.Create(ctx, &corev1.ConfigMap{Namespace: w.Namespace, GenerateName: "child-"})
			return reconcile.Result{}, errors.Join(err, in.widgets.PatchStatus(ctx, w, func() { w.Status.Problem, w.Status.Steps = child.Name, 1 }))
		},
		theirs: func(ctx context.Context, c client.Client, w *Widget) (ctrl.Result, error) {
			if w.Status.Problem != "" {
				return ctrl.Result{}, nil
			}
			child := &corev1.ConfigMap{Namespace: w.Namespace, GenerateName: "child-"}
			err := c.Create(ctx, child)
			return ctrl.Result{}, errors.Join(err, theirStatusPatch(ctx, c, w, func() { w.Status.Problem, w.Status.Steps = child.Name, 1 }))
		},
		use: func(s *side) {
			s.create("w", "spec: {}")
			s.start()
			s.await("creation", "widget/w", "{.status.steps}", "1")
			s.await("child", "configmap/"+s.get("widget/w", "{.status.problem}"), "{.metadata.generateName}", "child-")
		},
	}
}

// namespacesAndIndex counts the Widgets with the same text in two namespaces, and tries to read from a third.
func namespacesAndIndex() pair {
	outside := client.ObjectKey{Namespace: "default", Name: "w"}
	return pair{
		name: severalNamespaces,
		ours: func(ctx context.Context, in informers, w *Widget) (reconcile.Result, error) {
			alike, err := in.widgetsWithText(w.Spec.Text)
			_, _, outsideErr := in.widgets.Get(outside)
			return reconcile.Result{}, errors.Join(err, in.widgets.PatchStatus(ctx, w, func() {
				w.Status.Steps, w.Status.Problem = len(alike), fmt.Sprint("outside fails: ", outsideErr != nil)
			}))
		},
		theirs: func(ctx context.Context, c client.Client, w *Widget) (ctrl.Result, error) {
			var alike WidgetList
			err := c.List(ctx, &alike, client.MatchingFields{"text": w.Spec.Text})
			outsideErr := client.IgnoreNotFound(c.Get(ctx, outside, &Widget{}))
			return ctrl.Result{}, errors.Join(err, theirStatusPatch(ctx, c, w, func() {
				w.Status.Steps, w.Status.Problem = len(alike.Items), fmt.Sprint("outside fails: ", outsideErr != nil)
			}))
		},
		use: func(s *side) {
			second := &side{t: s.t, namespace: s.namespace + "-2", waits: s.waits}
			s.kubectl("", "create", "namespace", second.namespace)
			s.create("w", "spec: {text: a}")
			s.create("other", "spec: {text: b}")
			second.create("w", "spec: {text: a}")
			s.start()
			second.await("second namespace", "widget/w", "{.status.steps}", "2")
			s.await("first namespace", "widget/other", "{.status.steps} {.status.problem}", "1 outside fails: true")
		},
	}
}
