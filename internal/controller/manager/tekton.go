package manager

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/internal/controller/config"
	"millrace/internal/controller/webhook"
	"millrace/internal/controller/webhook/certificate"
	"millrace/reconcile/call"
)

const (
	tektonController           = "tekton-pipelines-controller"
	tektonWebhook              = "tekton-pipelines-webhook" // a Deployment and its Service
	tektonWebhookConfiguration = "webhook.pipeline.tekton.dev"
	tektonPollInterval         = 5 * time.Second
)

// A runningTekton describes a Tekton installation. The zero value means that none is running.
type runningTekton struct {
	parts      []string                      // what must be removed, in kubectl's notation
	conversion *admissionv1.ServiceReference // the conversion webhook, if it is running
}

// awaitTektonRemoval keeps an installation that replaces Tekton from starting while Tekton runs. Both engines would execute each run,
// and both webhooks would write their CA to the CRDs. It returns false if ctx is cancelled first.
func (p *process) awaitTektonRemoval(ctx context.Context, start *startupRunner) bool {
	if p.cfg.Mode != config.ModeFull || p.cfg.WebhookBind == "" || !slices.Contains(p.cfg.ManagedBy, crds.ManagedBy) {
		return true
	}
	var tekton runningTekton
	own := &admissionv1.ServiceReference{Namespace: p.cfg.Namespace, Name: p.cfg.WebhookService, Path: new(webhook.PathConvert)}
	var reported time.Time
	check := startupStep{"Tekton's installation", func(ctx context.Context) (err error) {
		switch tekton, err = p.clients.findTekton(ctx, p.cfg.Namespace); {
		case err != nil:
			return err
		case tekton.conversion != nil: // the manifests have pointed the CRDs at this installation, which serves nothing yet
			return p.clients.moveConversion(ctx, own.Name, tekton.conversion)
		case !reported.IsZero():
			return p.clients.moveConversion(ctx, tektonWebhook, own)
		default:
			return nil
		}
	}}
	for start.retryStep(ctx, check) {
		if len(tekton.parts) == 0 {
			start.markStepsDone()
			return true
		}
		reason := fmt.Errorf("the mode full cannot start while Tekton is running (found %s); "+
			`follow "Replace Tekton" or "Return to Tekton" in docs/operate/migration.md`, strings.Join(tekton.parts, ", "))
		start.holdBack(reason)
		if time.Since(reported) > time.Minute {
			reported = time.Now()
			klog.FromContext(ctx).Error(reason, "Waiting for Tekton's removal")
			p.recordTektonIsRunning(ctx, reason.Error())
		}
		select {
		case <-time.After(tektonPollInterval):
		case <-ctx.Done():
			return false
		}
	}
	return false
}

func (p *process) recordTektonIsRunning(ctx context.Context, message string) {
	if pod, err := p.clients.CoreV1.Pods(p.cfg.Namespace).Get(ctx, p.cfg.PodName, metav1.GetOptions{}); err == nil {
		subject := &corev1.ObjectReference{APIVersion: "v1", Kind: "Pod", Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID}
		p.clients.Recorder.Event(subject, corev1.EventTypeWarning, "TektonIsRunning", message)
	}
}

// findTekton looks in the namespace that Tekton's webhook configuration names, or else in the given one. It looks nowhere else,
// because a tenant could then stop Millrace with a Deployment of the same name.
func (c *Clients) findTekton(ctx context.Context, namespace string) (found runningTekton, _ error) {
	request := c.admissionRegistration.Get().Resource(certificate.ResourceMutating).Name(tektonWebhookConfiguration)
	hooks, err := call.Get[admissionv1.MutatingWebhookConfiguration](ctx, request, "MutatingWebhookConfiguration")
	if unlessAbsent(err) != nil {
		return found, fmt.Errorf("look for Tekton's webhook: %w", err)
	}
	if err == nil && len(hooks.Webhooks) > 0 && hooks.Webhooks[0].ClientConfig.Service != nil {
		namespace = hooks.Webhooks[0].ClientConfig.Service.Namespace
	}
	type workload struct{ Spec, Status struct{ Replicas int } }
	for _, part := range []struct{ kind, resource, name string }{
		{"Deployment", "deployments", tektonController}, {"StatefulSet", "statefulsets", tektonController}, {"Deployment", "deployments", tektonWebhook},
	} {
		w, err := call.Get[workload](ctx, c.Apps.Get().Namespace(namespace).Resource(part.resource).Name(part.name), part.kind)
		if unlessAbsent(err) != nil {
			return found, fmt.Errorf("look for %s: %w", part.name, err)
		}
		if err != nil || w.Spec.Replicas+w.Status.Replicas == 0 {
			continue
		}
		found.parts = append(found.parts, part.resource+"/"+part.name)
		if part.name == tektonWebhook {
			found.conversion = &admissionv1.ServiceReference{Namespace: namespace, Name: tektonWebhook, Path: new("/resource-conversion")}
		}
	}
	return found, nil
}

// unlessAbsent also ignores a 403 response, so that the controller starts with the permissions of an earlier release.
func unlessAbsent(err error) error {
	if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		return nil
	}
	return err
}

// moveConversion points each CRD that calls the Service named from at another conversion webhook, which then writes its own CA.
func (c *Clients) moveConversion(ctx context.Context, from string, to *admissionv1.ServiceReference) error {
	const service = "/spec/conversion/webhook/clientConfig/service"
	patch, err := json.Marshal([]map[string]any{{"op": "test", "path": service + "/name", "value": from}, {"op": "replace", "path": service, "value": to}})
	if err != nil {
		return err
	}
	for _, name := range crdsWithConversion() {
		err := c.apiExtensions.Patch(types.JSONPatchType).Resource(certificate.ResourceCRDs).Name(name).Body(patch).Do(ctx).Error()
		if unlessAbsent(err) != nil && !apierrors.IsInvalid(err) { // Invalid means that the test failed
			return fmt.Errorf("set the conversion webhook of %s: %w", name, err)
		}
	}
	return nil
}
