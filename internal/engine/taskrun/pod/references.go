package pod

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
)

// markReferences rewrites each reference to an earlier step's output as $(MARKER=step-a/result), where MARKER comes from newMarker.
// The entrypoint later replaces only the references that have the marker. A marked reference keeps the $(...) syntax, so that
// the kubelet expands any $$ and $(NAME) around it as it does for Tekton.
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
		step.markerFlags = []string{podflag.Marker, marker}
	}
	for i, text := range texts {
		*text = withMarker(*text, marker, earlierSteps, i < beforeWhen)
	}
	step.markerFlags = append(step.markerFlags, markedEnvFlags(c.Env, marker)...)
}

// markedEnvFlags returns an -env flag for each env variable that may contain a marked step reference after the kubelet expands $(NAME).
func markedEnvFlags(env []corev1.EnvVar, marker string) (flags []string) {
	listed := map[string]bool{}
	for _, variable := range env {
		hasReference := marker != "" && strings.Contains(variable.Value, marker)
		// Once a variable contains a step reference, any later variable can copy that reference with $(NAME).
		mayCopyReference := len(listed) > 0 && strings.Contains(variable.Value, "$(")
		if (hasReference || mayCopyReference) && !listed[variable.Name] {
			listed[variable.Name] = true
			flags = append(flags, podflag.Env, EscapeDollars(variable.Name))
		}
	}
	return flags
}

// newMarker returns a token that tells real references to earlier steps apart from lookalike text. The token is a hash of the step's strings (texts),
// so a task result within those strings cannot contain it. The hash includes the run's UID, so the author of a ConfigMap or Secret cannot
// predict it. A child run uses its parent's UID, because its pod may be created (prestarted) before the child exists.
func (b podBuilder) newMarker(texts []*string) string {
	uid := b.Run.UID
	if parent := metav1.GetControllerOfNoCopy(b.Run); parent != nil {
		uid = parent.UID
	}
	sum := sha256.Sum256(EncodeJSON([]any{uid, b.Run.Name, texts}))
	return hex.EncodeToString(sum[:12])
}

// withMarker takes a string from status.taskSpec, unescapes its literal text, and adds marker to its step result and artifact references. A
// malformed reference stays as written.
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
