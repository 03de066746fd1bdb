package execute

import (
	"encoding/json"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/labels"

	"millrace/crds"
	"millrace/test/util/filetest"
)

// Guarantee 5.
func TestOnlyKueueStartsTheRunsThatItQueues(t *testing.T) {
	for name, c := range map[string]struct {
		kueue          bool
		labels, upload string
	}{
		"upload":                     {true, "", "./src"},
		"download only":              {true, "", ""},
		"own queue":                  {true, "kueue.x-k8s.io/queue-name: pipelines-queue", "./src"},
		"label without tekton-kueue": {false, "kueue.x-k8s.io/queue-name: pipelines-queue", "./src"},
	} {
		t.Run(name, func(t *testing.T) {
			filetest.InNewDir(t, "src/main.go=package main")
			run := decode[crds.PipelineRun](t, `{kind: PipelineRun, metadata: {generateName: r-, labels: {`+c.labels+`}},
  spec: {workspaces: [{name: source, volumeClaimTemplate: {}}]}}`)
			e, f := newFakeExecution(t, newPlan(t, run, c.upload, "source:app=out"))
			if c.kueue {
				f.mutateRun = func(sent string) string {
					run := decode[crds.PipelineRun](t, sent)
					run.Spec.Status = crds.PipelineRunSpecStatusPending
					run.Labels = labels.Merge(run.Labels, labels.Set{"kueue.x-k8s.io/queue-name": "pipelines-queue"})
					raw, err := json.Marshal(run)
					must(t, err)
					return string(raw)
				}
			}
			must(t, e.create(t.Context()))
			e.run.GetLabels()[crds.LabelEngine] = crds.EngineMillrace
			must(t, e.start(t.Context()))
			patch := f.sent[len(f.sent)-1]
			if !strings.Contains(patch, `{"op":"remove","path":"/metadata/labels/millrace.dev~1uploading"}`) {
				t.Errorf("no label held the run back until the last patch: %s", patch)
			}
			if strings.Contains(patch, "/spec/status") == c.kueue {
				t.Errorf("tekton-kueue is installed: %t, but the last patch is %s", c.kueue, patch)
			}
		})
	}
}
