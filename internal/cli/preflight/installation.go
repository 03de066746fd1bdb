package preflight

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/controller/config"
)

const (
	defaultNamespace = "tekton-pipelines"
	// tektonController is the name of Tekton's controller workload, which Millrace watches in migration step 2. It is also the name
	// of Tekton's ServiceAccount. Millrace's admission policy uses that name to recognize Tekton's writes.
	tektonController = "tekton-pipelines-controller"
	workloadSelector = "app.kubernetes.io/name in (controller,events,webhook,millrace),app.kubernetes.io/component in (controller,events,webhook)"
)

// A workload is a Deployment or StatefulSet. Tekton's operator can run the controller as either.
type workload struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Replicas int
		Template corev1.PodTemplateSpec
	}
	Status struct{ ReadyReplicas, UnavailableReplicas int }
	kind   string
}

func (w *workload) String() string { return w.kind + " " + w.Namespace + "/" + w.Name }

func (w *workload) running() bool { return w != nil && w.Spec.Replicas > 0 }

func (w *workload) managedByOperator() bool {
	return w != nil && slices.ContainsFunc(w.OwnerReferences, func(owner metav1.OwnerReference) bool { return owner.Kind == "TektonInstallerSet" })
}

// mode returns the mode of a Millrace controller. The --mode flag overrides the environment variable MILLRACE_MODE.
func (w *workload) mode() string {
	mode := config.ModeFull
	for _, container := range w.Spec.Template.Spec.Containers {
		for _, env := range container.Env {
			if env.Name == "MILLRACE_MODE" && stepOf(env.Value) != noStep {
				mode = env.Value
			}
		}
		words := strings.Fields(strings.ReplaceAll(strings.Join(container.Args, " "), "=", " "))
		for i := 1; i < len(words); i++ {
			if words[i-1] == "--mode" && stepOf(words[i]) != noStep {
				mode = words[i]
			}
		}
	}
	return mode
}

// findWorkloads finds Tekton's and Millrace's workloads of the given kind, which is Deployment or StatefulSet.
func (c *checker) findWorkloads(ctx context.Context, kind string, unreadable impact) {
	path := "/apis/apps/v1/" + strings.ToLower(kind) + "s"
	c.reportUnreadable(unreadable, path, listObjects(ctx, c, path, workloadSelector, func(w *workload) {
		w.kind = kind
		switch name := w.Labels["app.kubernetes.io/name"]; {
		case name == "millrace":
			if c.millrace != nil && c.millrace.mode() != config.ModeFull && w.mode() != config.ModeFull {
				c.report.addFinding(Warning, c.millrace.String()+" and "+w.String(), "Millrace is installed twice",
					"delete the Deployment millrace-controller that is not in Tekton's namespace, and apply the kustomization again")
			}
			if c.millrace == nil || w.mode() != config.ModeFull { // several full-mode installations can each watch one namespace; prefer one beside Tekton
				c.millrace = w
			}
		case w.Labels["app.kubernetes.io/part-of"] != "tekton-pipelines":
		case name == "events":
			c.tektonEvents = w
		case name == "webhook":
			c.tektonWebhook = w
		default:
			c.tekton = w
		}
	}))
}

// checkInstallation finds the namespace and the step of the cluster, and reports what Tekton's installation rules out.
func (c *checker) checkInstallation(ctx context.Context) {
	c.findWorkloads(ctx, "Deployment", impact{blocks: allSteps})
	if c.tekton == nil {
		c.findWorkloads(ctx, "StatefulSet", impact{blocks: step1 | step2, warns: step3})
	}
	if c.millrace != nil {
		c.report.current = stepOf(c.millrace.mode())
	}
	if c.report.current == controllerOnly && c.tekton.running() {
		c.report.current = trial // migration step 2 is not complete until Tekton's controller is stopped
	}
	if c.sharesCluster() {
		forEachObject(ctx, c, "/api/v1/namespaces", crds.LabelEngine+"="+crds.EngineMillrace, func(namespace *metav1.PartialObjectMetadata) {
			c.report.TrialNamespaces = append(c.report.TrialNamespaces, namespace.Name)
		})
		if c.millrace.Status.ReadyReplicas == 0 {
			c.report.add(impact{blocks: step2, warns: step1}, c.millrace.String(), "Millrace has no ready replica, so new runs go to Tekton",
				"check the kustomization's image, and the pod's events and log")
		}
	}
	tektonRuns := c.tekton.running() || c.tektonWebhook.running()
	if c.report.current == full && c.millrace.Status.UnavailableReplicas > 0 && tektonRuns {
		c.report.add(impact{blocks: step3}, c.millrace.String(), "the mode full cannot start while Tekton's controller or webhook is running",
			"follow Replace Tekton or Return to Tekton in docs/operate/migration.md; do not delete this installation, which holds the CRDs")
	}
	c.checkIncompleteStep(ctx)
	if c.tekton != nil {
		c.checkNamespaceLabels(ctx)
		c.checkTekton(ctx)
		return
	}
	blocks := step1 | step2
	if c.report.current == controllerOnly {
		blocks = step1
	}
	c.report.add(impact{blocks: blocks}, "Deployment "+tektonController, "Tekton's controller is not installed",
		"install Tekton, or use the mode full; to undo a migration, see docs/operate/migration.md#return-to-tekton")
	if c.sharesCluster() {
		c.Namespace = cmp.Or(c.Namespace, c.millrace.Namespace)
	}
	c.Namespace = cmp.Or(c.Namespace, defaultNamespace)
}

func (c *checker) hasReplacedTekton() bool {
	return c.report.current == full && !c.tektonWebhook.running() && !c.tekton.running()
}

// checkIncompleteStep reports what a skipped or unfinished command of the current step has left.
func (c *checker) checkIncompleteStep(ctx context.Context) {
	if !c.hasReplacedTekton() {
		return
	}
	if c.millrace.Status.UnavailableReplicas > 0 {
		c.report.addFinding(Warning, c.millrace.String(), "a replica of Millrace is not ready", "wait for the rollout, or check the pod's events and log")
	}
	for _, hook := range [][2]string{{"mutating", ""}, {"validating", "validation."}, {"validating", "config."}} {
		object := hook[0] + "webhookconfigurations/" + hook[1] + "webhook.pipeline.tekton.dev"
		if raw, _ := c.newGetRequest("/apis/admissionregistration.k8s.io/v1/" + object).DoRaw(ctx); strings.Contains(string(raw), `"webhooks"`) {
			c.report.add(impact{blocks: step3}, object, "requests fail, because they go to a webhook of Tekton that is not running",
				c.kubectl("delete %s", object))
		}
	}
}

// checkNamespaceLabels warns about namespaces that misspell the key or value of the label crds.LabelEngine. It ignores list errors,
// because migration step 3 must work without permission to list namespaces.
func (c *checker) checkNamespaceLabels(ctx context.Context) {
	_ = listObjects(ctx, c, "/api/v1/namespaces", "", func(namespace *metav1.PartialObjectMetadata) {
		for _, key := range slices.Sorted(maps.Keys(namespace.Labels)) {
			value := namespace.Labels[key]
			wrongValue := key == crds.LabelEngine && value != crds.EngineMillrace && value != "tekton"
			wrongKey := key != crds.LabelEngine && strings.Contains(strings.ToLower(key), "engin") && strings.EqualFold(value, crds.EngineMillrace)
			if wrongValue || wrongKey {
				c.report.add(impact{warns: step1}, "Namespace "+namespace.Name, fmt.Sprintf("the label %s=%s does not select Millrace", key, value),
					"replace it with "+crds.LabelEngine+"="+crds.EngineMillrace)
			}
		}
	})
}

// sharesCluster reports whether Millrace is installed beside Tekton, as in steps 1 and 2 of the migration.
func (c *checker) sharesCluster() bool { return (step1 | step2).has(c.report.current) }

func (c *checker) checkTekton(ctx context.Context) {
	tekton, name := c.tekton, c.tekton.String()
	c.report.Tekton = cmp.Or(tekton.Labels["app.kubernetes.io/version"], "unknown")

	// Millrace must be in Tekton's namespace. Without --namespace, the commands printed for migration steps 1 and 2 install it there.
	// If Tekton is outside defaultNamespace, step 3 needs extra changes to the kustomize overlays, so it is blocked until the user passes --namespace.
	planned, blocks := c.Namespace, allSteps
	switch {
	case planned != "":
	case c.sharesCluster():
		planned = c.millrace.Namespace
	default:
		planned, blocks = defaultNamespace, step3
	}
	if planned != tekton.Namespace {
		c.report.add(impact{blocks: blocks}, name,
			fmt.Sprintf("Tekton's settings are in namespace %s, but Millrace would read them from %s", tekton.Namespace, planned),
			"install Millrace in "+tekton.Namespace+", and pass that as --namespace")
	}
	c.Namespace = cmp.Or(c.Namespace, tekton.Namespace)

	for _, owner := range tekton.OwnerReferences {
		blocks, fix := step2|step3, "stop the operator and remove its ownerReferences from Tekton's Deployments, "+
			"ConfigMaps and CRDs; deleting the owner can delete the CRDs and all runs"
		if tekton.managedByOperator() {
			blocks, fix = step3, "stay at step 2, which keeps the operator. For step 3, "+fix
		}
		c.report.add(impact{blocks: blocks}, name, fmt.Sprintf("%s %s manages Tekton and would restart it", owner.Kind, owner.Name), fix)
	}
	if tekton.managedByOperator() {
		c.withoutTektonConfig = c.isAbsent(ctx, "/apis/operator.tekton.dev/v1alpha1/tektonconfigs/config")
	}
	if account := tekton.Spec.Template.Spec.ServiceAccountName; account != tektonController {
		c.report.add(impact{blocks: step1 | step2}, name, fmt.Sprintf("Millrace's policy would not keep the ServiceAccount %q from its runs", account),
			"run Tekton's controller as the ServiceAccount "+tektonController)
	}
	if tekton.Name != tektonController {
		c.report.add(impact{blocks: step2}, name, "Millrace would not see that Tekton's controller is running", "name the "+tekton.kind+" "+tektonController)
	}
	switch {
	case c.report.current == noStep && !tekton.running():
		c.report.addFinding(Warning, name, "Tekton's controller is stopped and Millrace is not installed, so no run starts", "start Tekton's controller")
	case c.report.current == trial && !tekton.running():
		c.report.addFinding(Warning, name, "Tekton's controller is stopped and Millrace is in trial mode, so runs outside the trial never start",
			"use the overlay controller-only for Millrace, or start Tekton's controller")
	case c.report.current == full && !tekton.running():
		c.report.add(impact{blocks: step1 | step2}, name, "Millrace is installed in the mode full",
			"return to Tekton first, as docs/operate/migration.md describes")
	case c.report.current == full && c.millrace.Status.ReadyReplicas > 0:
		c.report.addFinding(Warning, name, "Tekton's controller is running beside a Millrace in full mode, so both can reconcile a run",
			"use the overlay trial for Millrace, or stop Tekton's controller")
	}
}
