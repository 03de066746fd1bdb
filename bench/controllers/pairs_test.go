package controllers

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"millrace/informer"
	"millrace/reconcile"
)

const (
	listOnly  = "list-only"
	finalizer = "example.com/cleanup"
	childPath = "{.data} {.metadata.labels} {.metadata.ownerReferences[*]['kind','name','controller','blockOwnerDeletion']}"
)

var errBroken = errors.New("broken")

func pairs() []pair {
	return []pair{
		polling("polling"), polling(listOnly), progress("progress", false), progress("progress-with-requeue", true), children(), finalizers(), restart(),
		conditions(), partialStruct(), partialItems(), conflicts(), backoff(), failingWriter(),
		appliedChildren(), appliedItems(), generatedName(), namespacesAndIndex(),
		repair("child-deleted", "delete", "configmap/w"), repair("child-edited", "label", "configmap/w", "repaired=yes"),
		repair("owner-labelled", "label", "widget/w", "repaired=yes"), repair("input-created", "create", "secret", "generic", "w"),
	}
}

func polling(name string) pair {
	const interval = 200 * time.Millisecond
	return pair{
		name: name,
		ours: func(context.Context, informers, *Widget) (reconcile.Result, error) {
			return reconcile.Result{RequeueAfter: interval}, nil
		},
		theirs: func(context.Context, client.Client, *Widget) (ctrl.Result, error) {
			return ctrl.Result{RequeueAfter: interval}, nil
		},
		use: func(s *side) {
			s.create("w", "spec: {}")
			s.start()
			s.awaitReconciles(30)
		},
	}
}

func progress(name string, requeue bool) pair {
	const steps = 30
	return pair{
		name: name,
		ours: func(ctx context.Context, in informers, w *Widget) (reconcile.Result, error) {
			if w.Status.Steps == steps {
				return reconcile.Result{}, nil
			}
			return reconcile.Result{Requeue: requeue}, in.widgets.PatchStatus(ctx, w, func() { w.Status.Steps++ })
		},
		theirs: func(ctx context.Context, c client.Client, w *Widget) (ctrl.Result, error) {
			if w.Status.Steps == steps {
				return ctrl.Result{}, nil
			}
			w.Status.Steps++
			return ctrl.Result{Requeue: requeue}, c.Status().Update(ctx, w) //nolint:staticcheck // many controllers still use Requeue
		},
		use: func(s *side) {
			s.create("w", "spec: {}")
			s.start()
			s.await("all steps", "widget/w", "{.status.steps}", fmt.Sprint(steps))
			s.see("widget/w", "{.status}")
		},
	}
}

func ourChild(ctx context.Context, in informers, w *Widget) (reconcile.Result, error) {
	return reconcile.Result{}, in.configMaps.CreateOrPatch(ctx, informer.Key(w), func(child *corev1.ConfigMap) error {
		child.Data = map[string]string{"text": w.Spec.Text}
		return reconcile.SetControllerReference(w, in.widgets.Kind(), child)
	})
}

func theirChild(ctx context.Context, c client.Client, w *Widget) (ctrl.Result, error) {
	child := &corev1.ConfigMap{Namespace: w.Namespace, Name: w.Name}
	_, err := controllerutil.CreateOrPatch(ctx, c, child, func() error {
		child.Data = map[string]string{"text": w.Spec.Text}
		return ctrl.SetControllerReference(w, child, c.Scheme())
	})
	return ctrl.Result{}, err
}

func children() pair {
	return pair{name: "children", ours: ourChild, theirs: theirChild, use: func(s *side) {
		s.start()
		s.create("w", "spec: {text: one}")
		s.await("creation", "configmap/w", "{.data.text}", "one")
		s.patch("widget/w", `{"spec":{"text":"two"}}`)
		s.await("update", "configmap/w", "{.data.text}", "two")
		s.kubectl("", "delete", "configmap/w")
		s.await("recreation", "configmap/w", "{.data.text}", "two")
		s.patch("configmap/w", `{"metadata":{"labels":{"user":"kept"}},"data":{"text":"drift","more":"drift"}}`)
		s.await("correction", "configmap/w", "{.data.text}", "two")
		s.see("configmap/w", childPath)
	}}
}

func finalizers() pair {
	return pair{
		name: "finalizers",
		ours: func(ctx context.Context, in informers, w *Widget) (reconcile.Result, error) {
			if w.DeletionTimestamp == nil {
				if err := in.widgets.Patch(ctx, w, func() { reconcile.AddFinalizer(w, finalizer) }); err != nil {
					return reconcile.Result{}, err
				}
				return ourChild(ctx, in, w)
			}
			if child, found, err := in.configMaps.Get(informer.Key(w)); err != nil {
				return reconcile.Result{}, err
			} else if found {
				return reconcile.Result{}, in.configMaps.Delete(ctx, &child)
			}
			return reconcile.Result{}, in.widgets.Patch(ctx, w, func() { reconcile.RemoveFinalizer(w, finalizer) })
		},
		theirs: func(ctx context.Context, c client.Client, w *Widget) (ctrl.Result, error) {
			if w.DeletionTimestamp == nil {
				if err := theirPatch(ctx, c, w, func() { controllerutil.AddFinalizer(w, finalizer) }); err != nil {
					return ctrl.Result{}, err
				}
				return theirChild(ctx, c, w)
			}
			var child corev1.ConfigMap
			if err := c.Get(ctx, informer.Key(w), &child); client.IgnoreNotFound(err) != nil {
				return ctrl.Result{}, err
			} else if err == nil {
				return ctrl.Result{}, client.IgnoreNotFound(c.Delete(ctx, &child))
			}
			return ctrl.Result{}, client.IgnoreNotFound(theirPatch(ctx, c, w, func() { controllerutil.RemoveFinalizer(w, finalizer) }))
		},
		use: func(s *side) {
			s.create("w", "spec: {text: one}")
			s.patch("widget/w", `{"metadata":{"finalizers":["example.com/other"]}}`)
			s.start()
			s.await("creation", "configmap/w", "{.data.text}", "one")
			s.see("widget/w", "{.metadata.finalizers}")
			s.kubectl("", "delete", "widget/w", "--wait=false")
			s.await("cleanup", "widget/w", "{.metadata.finalizers[*]}", "example.com/other")
			s.see("configmap/w", childPath)
		},
	}
}

func theirPatch(ctx context.Context, c client.Client, w *Widget, change func()) error {
	patch := client.MergeFromWithOptions(deepCopy(w), client.MergeFromWithOptimisticLock{})
	change()
	return c.Patch(ctx, w, patch)
}

func theirStatusPatch(ctx context.Context, c client.Client, w *Widget, change func()) error {
	patch := client.MergeFromWithOptions(deepCopy(w), client.MergeFromWithOptimisticLock{})
	change()
	return c.Status().Patch(ctx, w, patch)
}

func restart() pair {
	p := finalizers()
	p.name, p.use = "restart", func(s *side) {
		stop := s.start()
		for _, name := range []string{"edited", "deleted", "childless"} {
			s.create(name, "spec: {text: one}")
			s.await("creation of "+name, "configmap/"+name, "{.data.text}", "one")
		}
		stop()
		s.patch("widget/edited", `{"spec":{"text":"two"}}`)
		s.kubectl("", "delete", "widget/deleted", "configmap/childless", "--wait=false")
		s.start()
		s.await("update", "configmap/edited", "{.data.text}", "two")
		s.await("recreation", "configmap/childless", "{.data.text}", "one")
		s.await("cleanup", "widget/deleted", "{.metadata.name}", "")
		s.see("widgets,configmaps", "{.items[*].metadata.name}")
	}
	return p
}

// conditions defaults the spec, and then reports the generation that this gave the object.
func conditions() pair {
	setDefault := func(w *Widget) {
		if w.Spec.Text == "" {
			w.Spec.Text = "default"
		}
	}
	ready := func(w *Widget) metav1.Condition {
		return metav1.Condition{Type: "Ready", Status: metav1.ConditionTrue, Reason: "Set", Message: w.Spec.Text, ObservedGeneration: w.Generation}
	}
	return pair{
		name: "conditions",
		ours: func(ctx context.Context, in informers, w *Widget) (reconcile.Result, error) {
			err := in.widgets.Patch(ctx, w, func() { setDefault(w) })
			if err != nil {
				return reconcile.Result{}, err
			}
			patchErr := in.widgets.PatchStatus(ctx, w, func() { _, err = reconcile.SetCondition(&w.Status.Conditions, ready(w)) })
			return reconcile.Result{}, errors.Join(err, patchErr)
		},
		theirs: func(ctx context.Context, c client.Client, w *Widget) (ctrl.Result, error) {
			if err := theirPatch(ctx, c, w, func() { setDefault(w) }); err != nil {
				return ctrl.Result{}, err
			}
			return ctrl.Result{}, theirStatusPatch(ctx, c, w, func() { meta.SetStatusCondition(&w.Status.Conditions, ready(w)) })
		},
		use: func(s *side) {
			const path = "{.status.conditions[*]['type','status','reason','message','observedGeneration']}"
			s.start()
			s.create("w", "spec: {}")
			s.await("first condition", "widget/w", "{.status.conditions[0].message}", "default")
			s.see("widget/w", path)
			since := s.get("widget/w", "{.status.conditions[0].lastTransitionTime}")
			time.Sleep(time.Second)
			s.patch("widget/w", `{"spec":{"text":"two"}}`)
			s.await("new message", "widget/w", "{.status.conditions[0]['message','lastTransitionTime']}", "two "+since)
			s.see("widget/w", path)
		},
	}
}

// patcher returns a controller that applies changeSpec, and clears the problem.
func patcher(name string, changeSpec func(*Widget)) pair {
	return pair{
		name: name,
		ours: func(ctx context.Context, in informers, w *Widget) (reconcile.Result, error) {
			if err := in.widgets.Patch(ctx, w, func() { changeSpec(w) }); err != nil {
				return reconcile.Result{}, err
			}
			return reconcile.Result{}, in.widgets.PatchStatus(ctx, w, func() { w.Status.Problem = "" })
		},
		theirs: func(ctx context.Context, c client.Client, w *Widget) (ctrl.Result, error) {
			if err := theirPatch(ctx, c, w, func() { changeSpec(w) }); err != nil {
				return ctrl.Result{}, err
			}
			return ctrl.Result{}, theirStatusPatch(ctx, c, w, func() { w.Status.Problem = "" })
		},
	}
}

func (s *side) awaitPatches(spec string) {
	s.create("w", spec)
	s.patch("widget/w", `{"status":{"problem":"paused","address":"db-0"}}`, "--subresource=status")
	s.start()
	s.await("patches", "widget/w", "{.status.problem}", "")
	s.see("widget/w", "{.spec}")
}

func partialStruct() pair {
	p := patcher("partial-struct", func(w *Widget) { w.Spec.Paused = false })
	p.use = func(s *side) {
		s.awaitPatches("spec: {paused: true, image: db}")
		s.see("widget/w", "{.status}")
	}
	p.wantOurs, p.wantTheirs = []string{`{"image":"db"}`, `{"address":"db-0"}`}, []string{"", ""}
	return p
}

func partialItems() pair {
	p := patcher("partial-items", func(w *Widget) { w.Spec.Parts = append(w.Spec.Parts[:1], part{Name: "b", Image: "new"}) })
	p.use = func(s *side) { s.awaitPatches("spec: {parts: [{name: a, image: old, port: 80}]}") }
	p.wantOurs = []string{`{"parts":[{"image":"old","name":"a","port":80},{"image":"new","name":"b"}]}`}
	p.wantTheirs = []string{`{"parts":[{"image":"old","name":"a"},{"image":"new","name":"b"}]}`}
	return p
}

// conflicts adds a part to a list, to which a user adds another one after the controller has read it.
func conflicts() pair {
	p := patcher("conflicts", func(w *Widget) {
		if !w.Spec.Paused {
			time.Sleep(2 * time.Second)
			w.Spec.Parts, w.Spec.Paused = append(w.Spec.Parts, part{Name: "controller"}), true
		}
	})
	p.use = func(s *side) {
		s.create("w", "spec: {}")
		s.start()
		s.awaitReconciles(1)
		s.patch("widget/w", `{"spec":{"parts":[{"name":"user","image":"i"}]}}`)
		s.awaitReconciles(2)
		s.await("retry", "widget/w", "{.spec.parts[*].name}", "user controller")
		s.see("widget/w", "{.spec}")
	}
	return p
}

// failing returns a controller that creates its child, and then fails.
func failing(name string) pair {
	return pair{
		name: name,
		ours: func(ctx context.Context, in informers, w *Widget) (reconcile.Result, error) {
			_, err := ourChild(ctx, in, w)
			return reconcile.Result{}, errors.Join(err, errBroken)
		},
		theirs: func(ctx context.Context, c client.Client, w *Widget) (ctrl.Result, error) {
			_, err := theirChild(ctx, c, w)
			return ctrl.Result{}, errors.Join(err, errBroken)
		},
	}
}

func backoff() pair {
	p := failing("backoff")
	p.use = func(s *side) {
		s.create("w", "spec: {}")
		s.start()
		for n := range 12 {
			s.awaitReconciles(n + 1)
		}
	}
	return p
}

// repair runs a kubectl command at the start of a backoff of five seconds.
func repair(name string, command ...string) pair {
	p := failing(name)
	p.use = func(s *side) {
		s.create("w", "spec: {}")
		s.start()
		s.awaitReconciles(11)
		s.kubectl("", command...)
		s.awaitReconciles(12)
	}
	return p
}

// failingWriter counts its failures in the status.
func failingWriter() pair {
	return pair{
		name: "failing-writer",
		ours: func(ctx context.Context, in informers, w *Widget) (reconcile.Result, error) {
			return reconcile.Result{}, errors.Join(in.widgets.PatchStatus(ctx, w, func() { w.Status.Steps++ }), errBroken)
		},
		theirs: func(ctx context.Context, c client.Client, w *Widget) (ctrl.Result, error) {
			return ctrl.Result{}, errors.Join(theirStatusPatch(ctx, c, w, func() { w.Status.Steps++ }), errBroken)
		},
		use: func(s *side) {
			s.create("w", "spec: {}")
			s.start()
			s.awaitReconciles(1)
			time.Sleep(4 * time.Second)
			s.seen = append(s.seen, fmt.Sprint("backs off: ", s.reconcileCount() <= 11))
		},
		wantOurs: []string{"backs off: true"}, wantTheirs: []string{"backs off: false"},
	}
}
