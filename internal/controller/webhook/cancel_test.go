package webhook

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"

	"millrace/crds"
	"millrace/test/util/require"
)

func TestUnreportedRunIsNeverStoredAsCancelledAndUnfinished(t *testing.T) {
	const (
		started   = `"labels":{"pipelinesascode.tekton.dev/state":"started"}`
		queued    = `"annotations":{"pipelinesascode.tekton.dev/state":"queued"}`
		reported  = started + `,"annotations":{"pipelinesascode.tekton.dev/state":"completed"}`
		rewritten = started + `,"annotations":{"millrace.dev/skip-finally":"u"}`
		safe      = "CancelledRunFinally u"
	)
	for name, c := range map[string]struct {
		metadata, from, to, want string
		create, completed        bool
	}{
		"running":                  {metadata: started, want: safe},
		"pending":                  {metadata: queued, from: "PipelineRunPending", want: safe},
		"running finally tasks":    {metadata: started, from: "CancelledRunFinally", want: safe},
		"stopping":                 {metadata: started, from: "StoppedRunFinally", want: safe},
		"cancelled twice":          {metadata: rewritten, from: "CancelledRunFinally", want: safe},
		"applied after the end":    {metadata: rewritten, from: "CancelledRunFinally", completed: true, want: safe},
		"created as cancelled":     {metadata: started + `,"annotations":{"chains.tekton.dev/signed":"true"}`, create: true, want: "CancelledRunFinally new"},
		"with finally tasks":       {metadata: started, to: "CancelledRunFinally", want: "CancelledRunFinally"},
		"stopped":                  {metadata: started, to: "StoppedRunFinally", want: "StoppedRunFinally"},
		"cancelled by a release":   {metadata: started, from: "Cancelled", want: "Cancelled"},
		"completed":                {metadata: started, completed: true, want: "Cancelled"},
		"reported":                 {metadata: reported, want: "Cancelled"},
		"not a pull request's":     {metadata: `"labels":{"a":"b"}`, want: "Cancelled"},
		"nested in a pull request": {metadata: `"labels":{"pac.millrace.dev/state":"started"}`, want: "Cancelled"},
	} {
		object := func(specStatus string) string {
			return fmt.Sprintf(`{"metadata":{"name":"ci","uid":"u",%s},"spec":{"pipelineRef":{"name":"p"},"status":%q},"status":{%s}}`,
				c.metadata, specStatus, map[bool]string{true: `"completionTime":"2000-01-01T00:00:00Z"`}[c.completed])
		}
		r := review{kind: "PipelineRun", object: object(cmp.Or(c.to, "Cancelled"))}
		if !c.create {
			r.operation, r.old = admissionv1.Update, object(c.from)
		}
		for _, path := range []string{PathDefault, pathCancel} {
			t.Run(name+path, func(t *testing.T) {
				stored := r.object
				if patch := admit(t, NewHandler(Config{}), path, r).Patch; patch != nil {
					stored = apply(t, r.object, patch)
				}
				var got crds.PipelineRun
				decode(t, stored, &got)
				require.Equal(t, strings.TrimSpace(string(got.Spec.Status)+" "+got.Annotations[crds.AnnotationSkipFinally]), c.want)
			})
		}
	}
}
