package preflight

import (
	"fmt"
	"strings"

	"millrace/crds"
)

// The commands are those of docs/operate/migration.md. Their comments have no quotes or parentheses, because an
// interactive zsh parses comments.

// kustomizationOf returns the directory of the user's kustomization for an overlay. The directory names follow docs/operate/migration.md.
func kustomizationOf(overlay string) string {
	if overlay == "single" {
		return "../mine"
	}
	return "../" + overlay
}

func (c *checker) kubectl(format string, args ...any) string {
	return strings.TrimSpace("kubectl "+c.KubectlFlags) + " " + fmt.Sprintf(format, args...)
}

func (c *checker) kubectlInNamespace(format string, args ...any) string {
	return c.kubectl("-n %s %s", c.Namespace, fmt.Sprintf(format, args...))
}

// helm returns a Helm command for Millrace's release, or "" if Helm did not install Millrace.
func (c *checker) helm(verb, args string) string {
	if c.millrace == nil || c.millrace.Annotations["meta.helm.sh/release-name"] == "" {
		return ""
	}
	return fmt.Sprintf("%s %s %s %s --namespace %s", strings.TrimSpace("helm "+strings.Replace(c.KubectlFlags, "--context ", "--kube-context ", 1)),
		verb, c.millrace.Annotations["meta.helm.sh/release-name"], args, c.millrace.Annotations["meta.helm.sh/release-namespace"])
}

// forward returns the commands that take the cluster from its current migration step to the given later step.
func (c *checker) forward(to step) []string {
	switch to {
	case trial:
		label := c.kubectl("label namespace NAME %s=%s --overwrite", crds.LabelEngine, crds.EngineMillrace)
		if c.sharesCluster() {
			return []string{label}
		}
		return append(c.apply(to.mode()), label)
	case controllerOnly:
		return append(c.apply(to.mode()), c.scaleTekton(func(*workload) int { return 0 })...)
	default:
		return c.replaceTekton()
	}
}

// back returns the commands that undo a migration step.
func (c *checker) back(from step) []string {
	switch {
	case from == full:
		return []string{"# Follow the section Return to Tekton in docs/operate/migration.md."}
	case from == controllerOnly:
		return c.scaleTekton(func(w *workload) int { return max(w.Spec.Replicas, 1) })
	case c.sharesCluster() && c.tekton.running() && c.millraceIsUnused():
		deleteRest := c.kubectl("-n %s delete secret/millrace-webhook-certs lease/millrace-controller --ignore-not-found", c.millrace.Namespace)
		if uninstall := c.helm("uninstall", "--wait"); uninstall != "" {
			return []string{uninstall, deleteRest}
		}
		kustomization := kustomizationOf(c.millrace.mode())
		return []string{
			"# Check that " + kustomization + " uses the overlay trial or controller-only. Deleting another overlay deletes the CRDs and all runs.",
			c.kubectl("delete -k %s --cascade=foreground", kustomization),
			deleteRest,
		}
	}
	var commands []string
	if names := strings.Join(c.report.TrialNamespaces, " "); names != "" {
		commands = append(commands, c.kubectl("label namespace %s %s-", names, crds.LabelEngine))
	} else if !c.sharesCluster() {
		commands = append(commands, c.kubectl("label namespace NAME %s-", crds.LabelEngine))
	}
	return append(commands, "# When Millrace has finished its runs, run preflight again for the command that removes Millrace.")
}

func (c *checker) apply(overlay string) []string {
	if upgrade := c.helm("upgrade", "CHART --reuse-values --set mode="+overlay+" --wait"); upgrade != "" {
		return []string{upgrade}
	}
	kustomization := kustomizationOf(overlay)
	edit := "# In " + kustomization + "/kustomization.yaml, use manifests/overlays/" + overlay + " and your image, as the guide shows"
	if c.Namespace != defaultNamespace {
		edit += ", and set namespace: " + c.Namespace
	}
	return []string{edit, c.kubectl("apply -k %s", kustomization), c.kubectlInNamespace("rollout status deployment/millrace-controller")}
}

// scaleTekton returns the commands that scale Tekton's main and events controllers. It omits the events controller if that is stopped while the main one runs.
func (c *checker) scaleTekton(replicas func(*workload) int) (commands []string) {
	if c.tekton == nil {
		return []string{"# Restore Tekton with the section Return to Tekton in docs/operate/migration.md."}
	}
	workloads := []*workload{c.tekton}
	if c.tektonEvents.running() || c.tektonEvents != nil && !c.tekton.running() {
		workloads = append(workloads, c.tektonEvents)
	}
	options := map[string][]string{}
	for _, w := range workloads {
		commands = append(commands, c.kubectl("-n %s scale %s %s --replicas=%d", w.Namespace, strings.ToLower(w.kind), w.Name, replicas(w)))
		options[w.kind] = append(options[w.kind], fmt.Sprintf(`%q:{"spec":{"replicas":%d}}`, w.Name, replicas(w)))
	}
	if !c.tekton.managedByOperator() {
		return commands
	}
	// Tekton's operator would revert kubectl scale, so set the replicas in the operator's own resource.
	var fields []string
	for _, field := range [][2]string{{"deployments", "Deployment"}, {"statefulSets", "StatefulSet"}} {
		if entries := options[field[1]]; len(entries) > 0 {
			fields = append(fields, fmt.Sprintf("%q:{%s}", field[0], strings.Join(entries, ",")))
		}
	}
	if c.withoutTektonConfig {
		return []string{c.kubectl(`patch tektonpipeline pipeline --type=merge -p '{"spec":{"options":{%s}}}'`, strings.Join(fields, ","))}
	}
	return []string{c.kubectl(`patch tektonconfig config --type=merge -p '{"spec":{"pipeline":{"options":{%s}}}}'`, strings.Join(fields, ","))}
}

func (c *checker) replaceTekton() (commands []string) {
	if c.tekton != nil || c.tektonWebhook != nil || c.sharesCluster() {
		kind, name := "deployment", tektonController
		if c.tekton != nil {
			kind, name = strings.ToLower(c.tekton.kind), c.tekton.Name
		}
		commands = []string{
			"# If a GitOps tool manages Tekton, first suspend the tool without letting it delete anything.",
			c.kubectlInNamespace("delete %s/%s deployment/tekton-events-controller --cascade=foreground --ignore-not-found", kind, name),
			c.kubectl("delete validatingwebhookconfiguration validation.webhook.pipeline.tekton.dev config.webhook.pipeline.tekton.dev"),
			c.kubectl("delete mutatingwebhookconfiguration webhook.pipeline.tekton.dev"),
			c.kubectlInNamespace("delete deployment,hpa tekton-pipelines-webhook --cascade=foreground --ignore-not-found"),
			c.kubectl(`patch crd stepactions.tekton.dev resolutionrequests.resolution.tekton.dev --type=merge -p '{"spec":{"conversion":null}}'`),
		}
	}
	if upgrade := c.helm("upgrade", "CHART --reuse-values --set mode=full,migrated=true --take-ownership --force-conflicts --wait"); upgrade != "" {
		return append(commands, "# The first attempt fails and prints a kubectl annotate command. Run that command, and try again.", upgrade)
	}
	if len(commands) > 0 {
		commands = append(commands, "# Add manifests/components/migrated to the kustomization. It keeps your namespace labels and permissions.")
	}
	commands = append(commands, c.apply("single")...)
	if c.sharesCluster() {
		commands = append(commands, c.kubectl("delete validatingadmissionpolicybinding,validatingadmissionpolicy millrace-engine"),
			c.kubectlInNamespace("delete rolebinding,role millrace-engine"),
			c.kubectl("delete mutatingwebhookconfiguration zz-millrace-engine --ignore-not-found"))
	}
	return commands
}

// millraceIsUnused reports whether the check has seen everything, and has found no trial namespace and no unfinished run.
func (c *checker) millraceIsUnused() bool {
	return !c.incomplete && len(c.report.TrialNamespaces)+len(c.report.UnfinishedRuns) == 0
}
