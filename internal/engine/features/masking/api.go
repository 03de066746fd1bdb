package masking

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/taskrun"
	"millrace/reconcile/call"
)

// addPseudoResults adds marksResult and filesResult to the results of a child that the PipelineRun has read.
func addPseudoResults(_ context.Context, _ *pipelinerun.Pass, child metav1.Object, results []crds.TaskRunResult) ([]crds.TaskRunResult, error) {
	var annotations map[string]string
	switch run := child.(type) {
	case *crds.TaskRun:
		annotations = run.Status.Annotations
	case *crds.PipelineRun:
		annotations = run.Status.Annotations
	}
	add := func(name, value string) {
		if value != "" {
			results = append(slices.Clip(results), crds.TaskRunResult{Name: name, Value: crds.NewString(value)})
		}
	}
	add(marksResult, annotations[crds.AnnotationSecretMarks])
	add(filesResult, annotations[crds.AnnotationSecretFiles])
	return results, nil
}

// expectSecrets lets the plans of a real run ask for measureSecrets. A waiting pod with a large Secret is replaced when its run starts.
func expectSecrets(_ context.Context, p *taskrun.Pass) error {
	if !p.DryRun {
		p.Notes.Put(largeSecrets{})
	}
	return nil
}

// measureSecrets reads the Secrets with these names, to find the large ones.
type measureSecrets []string

func (a measureSecrets) String() string { return "read the size of Secret " + strings.Join(a, ", ") }

// Perform leaves it to the kubelet to report a missing Secret.
func (a measureSecrets) Perform(ctx context.Context, p *taskrun.Pass) (replan bool, _ error) {
	known := maps.Clone(notes.Get[largeSecrets](p.Notes))
	for _, name := range a {
		known[name] = nil
		secret, err := p.API.GetSecret(ctx, p.Named(name))
		if err != nil && call.InDoubt(err) {
			return false, fmt.Errorf("read Secret %s: %w", name, err)
		} else if err != nil {
			continue
		}
		size := 0
		for key, value := range secret.Data {
			size += len(secretCopyPrefix) + len(key) + len(value)
		}
		if size > maxCopiedBytes {
			known[name] = slices.Sorted(maps.Keys(secret.Data))
		}
	}
	p.Notes.Put(known)
	return true, nil
}
