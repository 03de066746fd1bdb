package pod

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/crds/reference"
	"millrace/reconcile/variables"
)

// markReferences rewrites a step's references to earlier steps as $(MARKER=step-a/result), in its
// command, args and env. The kubelet treats that form like the original reference, so $$ and $(NAME)
// around it work as in Tekton. The entrypoint then replaces only what has the marker.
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
	var marker string
	if slices.ContainsFunc(texts, func(text *string) bool { return variables.RefersLater(*text) }) {
		marker = b.newMarker(texts)
		step.markerFlags = []string{"-marker", marker}
	}
	for _, text := range texts {
		*text = withMarker(*text, marker, earlierSteps)
	}
	listed := map[string]bool{}
	for _, variable := range c.Env {
		// After the first variable with a reference, any $(NAME) may copy that reference.
		mayRefer := marker != "" && strings.Contains(variable.Value, marker) || len(listed) > 0 && strings.Contains(variable.Value, "$(")
		if mayRefer && !listed[variable.Name] {
			listed[variable.Name] = true
			step.markerFlags = append(step.markerFlags, "-env", escapeDollars(variable.Name))
		}
	}
}

// newMarker returns a hash of a step's texts, so that no task result in them can contain it. The
// run's identity makes it unpredictable for the author of a ConfigMap or Secret. A child run uses
// its parent's UID, because its pod may be prestarted before it has one.
func (b podBuilder) newMarker(texts []*string) string {
	uid := b.Run.UID
	if parent := metav1.GetControllerOfNoCopy(b.Run); parent != nil {
		uid = parent.UID
	}
	sum := sha256.Sum256(encodeJSON([]any{uid, b.Run.Name, texts}))
	return hex.EncodeToString(sum[:12])
}

// withMarker decodes a text of the stored task, and adds the marker to its references.
func withMarker(text, marker string, earlierSteps []crds.Step) string {
	var out strings.Builder
	for _, p := range variables.Split(text, []string{variables.LaterResult}) {
		if !reference.IsStepArtifact(p.Ref) {
			p = rewriteResultRef(earlierSteps, p)
		}
		out.WriteString(p.Text)
		if p.Ref != "" {
			out.WriteString("$(" + marker + "=" + p.Ref + ")")
		}
	}
	return out.String()
}
