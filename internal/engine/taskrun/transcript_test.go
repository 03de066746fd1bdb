package taskrun

import (
	"context"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"millrace/test/util/fixture"
	"millrace/test/util/reconciletest"
	"millrace/test/util/transcript"
)

// CONTRIBUTING.md explains how to add a transcript, and commands_test.go lists the commands.
func TestTranscripts(t *testing.T) {
	transcript.Run(t, "testdata/transcripts/*.txt", func(t *testing.T) transcript.Player {
		t.Helper()
		return newWorld(t).Play
	})
}

// This test replays the transcripts' cases that go through a run one reconcile at a time, and checks the planner before each reconcile.
// It ignores their output, because observing the cluster again makes API requests.
func TestPlannerIsDeterministicAndDoesNotChangeItsInput(t *testing.T) {
	reconcilesOnce := func(s *transcript.Step) bool { return s.Verb == "reconcile" && s.Has("once") }
	dependsOnRequestOrder := func(s *transcript.Step) bool {
		return s.Verb == "before" || s.Verb == "cache" || s.Has("next")
	}
	for _, file := range transcript.Read(t, "testdata/transcripts/*.txt") {
		for _, c := range file.Cases {
			if !slices.ContainsFunc(c.Steps, reconcilesOnce) || slices.ContainsFunc(c.Steps, dependsOnRequestOrder) {
				continue
			}
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t)
				for _, step := range c.Steps {
					if reconcilesOnce(step) {
						w.checkPlannerIsPure(step.Position)
					}
					if _, err := w.Play(step.Command); err != nil {
						t.Fatalf("%s: %v", step.Position, err)
					}
				}
			})
		}
	}
}

func (w *world) checkPlannerIsPure(position string) {
	p := w.reconciler().newPass(runKey(w.run()))
	if err := p.observe(w.t.Context()); err != nil || p.Run == nil {
		return // the reconciler would not plan either
	}
	input := func() string { return string(fixture.Must(yaml.Marshal([]any{p.Run, p.Pod, p.Task}))) }
	before, allFields := input(), cmp.Exporter(func(reflect.Type) bool { return true })
	if diff := cmp.Diff(p.Plan(time.Now()), p.Plan(time.Now()), allFields); diff != "" {
		w.t.Errorf("%s: the planner is not deterministic:\n%s", position, diff)
	}
	if diff := cmp.Diff(before, input()); diff != "" {
		w.t.Errorf("%s: the planner has changed its input:\n%s", position, diff)
	}
}

// Guarantees 3 and 11: failing any single API call must not change the run's outcome, the number of pods created, or which pod is kept.
func TestTaskRunOutcomeIsUnchangedWhenAnySingleAPICallFails(t *testing.T) {
	start := func(t *testing.T) *reconciletest.Cluster {
		t.Helper()
		w := newWorld(t)
		w.parts.Client = conflictReporter{w.parts.Client.(*APIClient), w}
		waitOutCreateBackoff(w)
		t.Cleanup(func() {
			if status := w.run().Status; status.CompletionTime == nil || status.CompletionTime.Before(status.StartTime) {
				t.Errorf("got startTime %v and completionTime %v, want them in order", status.StartTime, status.CompletionTime)
			}
		})
		return w.Cluster
	}
	reconciletest.PlayWithFaults(t, "testdata/transcripts/outcomes*.txt", start, "lost-request", "lost-response", "conflict", "overloaded", "internal")
}

// A conflictReporter is a client whose DeletePod passes Conflict errors on. APIClient ignores a Conflict, because it assumes that the pod was
// replaced. But after a Conflict that the test injects, the same pod still exists.
type conflictReporter struct {
	*APIClient

	w *world
}

func (c conflictReporter) DeletePod(ctx context.Context, key types.NamespacedName, uid types.UID, version string) (string, error) {
	resourceVersion, err := c.APIClient.DeletePod(ctx, key, uid, version)
	if last := c.w.Requests[len(c.w.Requests)-1]; apierrors.IsConflict(last.Err) {
		return "", last.Err
	}
	return resourceVersion, err
}

// waitOutCreateBackoff makes the transcript command "reconcile" wait and retry after a rejected pod creation, as the work queue would.
func waitOutCreateBackoff(w *world) {
	handler := w.Commands["reconcile"]
	settle := handler.Run
	handler.Run = func(command transcript.Command) error {
		err := settle(command)
		if wait := time.Until(w.reconciler().store.getActiveState(runKey(w.run())).backoff.until); err == nil && wait > 0 {
			time.Sleep(wait)
			return settle(command)
		}
		return err
	}
	w.Commands["reconcile"] = handler
}
