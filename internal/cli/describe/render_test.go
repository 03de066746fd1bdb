package describe

import (
	"fmt"
	"strings"
	"testing"

	"millrace/crds"
	"millrace/test/util/golden"
	"millrace/test/util/require"
)

func TestNarrowTableDropsBarsAndTimesBeforeItShortensNames(t *testing.T) {
	var out strings.Builder
	for _, name := range []string{"failed", "nested"} {
		s := scenario(t, name).summary("run", 100)
		for _, width := range []int{39, 49} {
			r, rows := newRenderer(s, Options{Width: width}), tableRows(s)
			r.layOut(rows)
			fmt.Fprintf(&out, "# %s at %d columns\n%s\n", name, width, strings.Join(r.table(rows), "\n"))
		}
	}
	golden.Compare(t, "testdata/narrow.txt", out.String())
}

func TestHeadingSaysWhatDelayedTheStart(t *testing.T) {
	for _, c := range []struct {
		annotations map[string]string
		want        string
	}{
		{nil, "in the queue"},
		{map[string]string{crds.AnnotationLocalSource: "source"}, "for the upload"},
		{map[string]string{crds.AnnotationLocalSource: "source", crds.AnnotationConcurrencyGroup: "g"}, "for the upload and in the queue"},
		{map[string]string{crds.AnnotationLocalSource: "source", crds.AnnotationRerunOf: "earlier"}, "in the queue"},
	} {
		cluster := newCluster(t)
		run := cluster.pipelineRun("run", "tasks: [{name: a}]")
		run.Annotations, run.Status.StartTime = c.annotations, new(at(5))
		require.Contains(t, cluster.text("run", 10), "09:00:05 UTC, after 5s "+c.want+"\n")
	}
}

func TestQueuedTaskIsNotShownAsStarted(t *testing.T) {
	c := newCluster(t)
	run := c.pipelineRun("run", "tasks: [{name: a}]")
	task := &crds.TaskRun{ObjectMeta: run.child(crds.KindTaskRun, "a", 0)}
	task.Status.Conditions = condition("Unknown", "Started", "")
	c.objects["taskruns"] = append(c.objects["taskruns"], task)
	require.Contains(t, c.text("run", 1), "○ queued", "  waiting for the controller to start it\n")
	if got := c.summary("run", 1).Tasks[0].Detail; got != "Started" {
		t.Errorf("the detail in the JSON output is %q, want Started", got)
	}
}

func TestLiveHeadingOfARunThatTheCommandWillStart(t *testing.T) {
	for uploading, want := range map[string]string{"true": "PipelineRun ci/run  ○ uploading files for 3s", "": "PipelineRun ci/run  ○ queued for 3s"} {
		run := &crds.PipelineRun{
			Namespace: "ci", Name: "run", CreationTimestamp: at(0), Labels: map[string]string{crds.LabelUploading: uploading},
		}
		run.Spec.Status = crds.PipelineRunSpecStatusPending
		table := NewLive(nil, run) // sends no request
		if got := strings.Join(table.Render(Options{}, 10, at(3).Time, nil), "\n"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestFailureNamesOnlyAnExitCodeThatMeansFailure(t *testing.T) {
	for code, want := range map[int32]string{0: "build failed in step compile", 137: "build failed in step compile with exit code 137"} {
		lines := newRenderer(&Summary{}, Options{}).failure(&Failure{Task: "build", Step: "compile", ExitCode: &code, Reason: "StepOOM"})
		require.Equal(t, lines, []string{styleOf(Failed).icon + " " + want, "  StepOOM"})
	}
}
