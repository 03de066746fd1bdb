package rerun

import (
	"fmt"
	"strings"
	"testing"

	"millrace/crds"
)

func TestRerunCopyDropsFinalizersAndPerRunMetadata(t *testing.T) {
	source := &crds.PipelineRun{Spec: crds.PipelineRunSpec{Status: crds.PipelineRunSpecStatusCancelled}}
	source.Name, source.Finalizers = "build-r-x7k2p", []string{"chains.tekton.dev/pipelinerun"}
	source.Labels = map[string]string{"team": "a", "millrace.dev/queue": "1", "pipelinesascode.tekton.dev/state": "completed"}
	source.Annotations = map[string]string{
		crds.AnnotationConcurrencyGroup: "prod", crds.AnnotationRerunOf: "build", "millrace.dev/queue-ticket": "{}", "results.tekton.dev/record": "x",
	}
	for failed, want := range map[bool]string{
		false: `build-r- "" [] map[team:a] map[millrace.dev/concurrency-group:prod]`,
		true:  `build-r- "" [] map[team:a] map[millrace.dev/concurrency-group:prod millrace.dev/rerun-of:build-r-x7k2p]`,
	} {
		run := copyForRerun(source, failed)
		if got := fmt.Sprintf("%s %q %v %v %v", run.GenerateName, run.Spec.Status, run.Finalizers, run.Labels, run.Annotations); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
	source.Name = strings.Repeat("a", 54) + ".example"
	if got := copyForRerun(source, false).GenerateName; got != strings.Repeat("a", 54)+"-r-" {
		t.Errorf("generateName of a long name: %s", got)
	}
}
