package pod

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/crds/reference"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/variables"
)

// markReferences rewrites a step's references to earlier steps as $(MARKER=step-a/result), in its
// command, args, env and when. The kubelet treats that form like the original reference, so $$ and
// $(NAME) around it work as in Tekton. The entrypoint then replaces only what has the marker.
func (b podBuilder) markReferences(step *mergedStep, earlierSteps []crds.Step) {
	c := &step.container
	c.Command, c.Args, c.Env = slices.Clone(c.Command), slices.Clone(c.Args), slices.Clone(c.Env)
	var texts []*string
	for _, list := range [][]string{c.Command, c.Args} {
		for i := range list {
			texts = append(texts, &list[i])
		}
	}
	for i := range c.Env {
		texts = append(texts, &c.Env[i].Value)
	}
	beforeWhen := len(texts)
	step.When = slices.Clone(step.When)
	for i := range step.When {
		w := &step.When[i]
		w.Values = slices.Clone(w.Values)
		texts = append(texts, &w.Input, &w.CEL)
		for j := range w.Values {
			texts = append(texts, &w.Values[j])
		}
	}
	var marker string
	if slices.ContainsFunc(texts, func(text *string) bool { return variables.RefersLater(*text) }) {
		marker = b.newMarker(texts)
		step.markerFlags = []string{"-marker", marker}
	}
	for i, text := range texts {
		*text = withMarker(*text, marker, earlierSteps, i < beforeWhen)
	}
	step.markerFlags = append(step.markerFlags, markedEnvFlags(c.Env, marker)...)
}

// markedEnvFlags names the variables that may contain the marker after the kubelet's expansion.
func markedEnvFlags(env []corev1.EnvVar, marker string) (flags []string) {
	listed := map[string]bool{}
	for _, variable := range env {
		// After the first variable with a reference, any $(NAME) may copy that reference.
		mayRefer := marker != "" && strings.Contains(variable.Value, marker) || len(listed) > 0 && strings.Contains(variable.Value, "$(")
		if mayRefer && !listed[variable.Name] {
			listed[variable.Name] = true
			flags = append(flags, "-env", escapeDollars(variable.Name))
		}
	}
	return flags
}

// newMarker returns a hash of a step's texts, so that a task result inside those texts cannot contain the marker. The hash includes
// the run's UID and name, so that the author of a ConfigMap or Secret cannot predict it. A child run uses its parent's UID, because
// the pod may be created before the child exists.
func (b podBuilder) newMarker(texts []*string) string {
	uid := b.Run.UID
	if parent := metav1.GetControllerOfNoCopy(b.Run); parent != nil {
		uid = parent.UID
	}
	sum := sha256.Sum256(encodeJSON([]any{uid, b.Run.Name, texts}))
	return hex.EncodeToString(sum[:12])
}

// withMarker decodes a text of the stored task, and adds the marker to its references. A malformed
// reference stays as written.
func withMarker(text, marker string, earlierSteps []crds.Step, takesArtifacts bool) string {
	var out strings.Builder
	for _, p := range variables.Split(text, []string{variables.LaterResult}) {
		switch result, isResult := layout.ParseStepResult(earlierSteps, p.Ref); {
		case p.Ref == "":
			out.WriteString(p.Text)
		case takesArtifacts && reference.IsStepArtifact(p.Ref):
			out.WriteString("$(" + marker + "=" + p.Ref + ")")
		case isResult:
			out.WriteString("$(" + marker + "=" + result.String() + ")")
		default:
			out.WriteString("$(" + p.Ref + ")")
		}
	}
	return out.String()
}
