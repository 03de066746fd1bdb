package inspect_test

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile"
	"millrace/test/util/golden"
	"millrace/test/util/require"
	"millrace/workqueue"
)

func (r *fixture) report(key types.NamespacedName) string {
	r.t.Helper()
	report, known := r.inspector.Explain(r.control, key)
	if !known {
		r.t.Fatalf("%s is not known", key)
	}
	var text bytes.Buffer
	require.NoError(r.t, report.WriteText(&text))
	return text.String()
}

// Guarantee 1: a report lists events in order. Here a reconcile fails, pod events arrive during the backoff, and the retry
// succeeds with a requeue after one hour.
func TestDebugReportListsWatchEventsAndReconcilesInOrder(t *testing.T) {
	withFixture(t, func(r *fixture) {
		runs := 0
		r.fn = func(context.Context, types.NamespacedName) (reconcile.Result, error) {
			time.Sleep(20 * time.Millisecond)
			if runs++; runs == 1 {
				return reconcile.Result{}, errors.New(`pods is forbidden: exceeded quota`)
			}
			return reconcile.Result{RequeueAfter: time.Hour}, nil
		}
		r.sendEvent("taskruns", "build", 101, 1, "none")
		time.Sleep(100 * time.Millisecond)
		for version := 102; version < 105; version++ {
			r.sendEvent("pods", "build-pod", version, 0, "build")
			time.Sleep(10 * time.Millisecond)
		}
		r.sendEvent("taskruns", "build", 105, 1, "none") // a status update, which keeps the generation
		time.Sleep(2 * time.Second)
		synctest.Wait()
		golden.Compare(r.t, "testdata/report.txt", r.report(build))
	})
}

// Guarantee 2: the debug report for a key shows the reconcile in progress and the next queued one.
func TestReportShowsCurrentAndNextReconcile(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.fn = func(context.Context, types.NamespacedName) (reconcile.Result, error) {
			time.Sleep(time.Minute)
			panic("index out of range")
		}
		r.sendEvent("taskruns", "build", 101, 1, "none")
		time.Sleep(time.Second)
		r.sendEvent("pods", "build-pod", 102, 0, "build")
		synctest.Wait()
		report, _ := r.inspector.Explain(r.control, build)
		if report.Queue.State != "processing and dirty" || len(report.Queue.Running) != 1 || len(report.Queue.Next) != 1 {
			r.t.Errorf("the report shows the queue %+v, want a dirty key with one running and one next cause", report.Queue)
		}
		if got, want := report.Queue.Running[0].String(), "taskruns create →101"; got != want {
			r.t.Errorf("it runs for %q, want %q", got, want)
		}
		last := report.Events[len(report.Events)-1]
		if want := "pods create build-pod →102: processing → processing and dirty"; last.Text != want {
			r.t.Errorf("the last event is %q, want %q", last.Text, want)
		}
		if text := report.Events[len(report.Events)-2].Text; text != "taken after 0s, at work" {
			r.t.Errorf("the running reconcile is %q", text)
		}
		time.Sleep(10 * time.Minute)
		synctest.Wait()
		report, _ = r.inspector.Explain(r.control, build)
		if report.Alarm == nil || report.Alarm.Kind != "panics" || !strings.Contains(report.Alarm.Error, "index out of range") {
			r.t.Errorf("the report shows the alarm %+v, want panics with \"index out of range\"", report.Alarm)
		}
		r.fn = func(context.Context, types.NamespacedName) (reconcile.Result, error) { return reconcile.Result{}, nil }
	})
}

func TestDebugReportShowsThatAKeyIsQueuedWithHighPriority(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.fn = func(context.Context, types.NamespacedName) (reconcile.Result, error) {
			time.Sleep(time.Second)
			return reconcile.Result{}, nil
		}
		r.queue.Add(build, workqueue.Cause{Source: "test", Event: "update"})
		synctest.Wait()
		const ahead = "ready for 0s, high priority in its namespace"
		for _, urgent := range []bool{false, true} {
			ask := r.queue.Add
			if urgent {
				ask = r.queue.AddUrgent
			}
			ask(build, workqueue.Cause{Source: "test", Event: "update"})
			report, _ := r.inspector.Explain(r.control, build)
			var text strings.Builder
			require.NoError(r.t, report.WriteText(&text))
			if report.Queue.Ahead != urgent || strings.Contains(text.String(), ahead) != urgent {
				r.t.Errorf("urgent %t:\n%s", urgent, text.String())
			}
		}
	})
}

// Guarantee 3: Explain reports a key as unknown if it is not cached, not queued and has no history.
func TestUnknownObjectHasNoDebugReport(t *testing.T) {
	withFixture(t, func(r *fixture) {
		if _, known := r.inspector.Explain(r.control, types.NamespacedName{Namespace: "ci", Name: "none"}); known {
			r.t.Error("Explain knows a key that never existed")
		}
		r.queue.AddAfter(build, time.Hour, workqueue.Cause{Source: "test", Event: "later"})
		report, known := r.inspector.Explain(r.control, build)
		if !known || report.Object.Cached || report.Queue.State != "waiting" {
			r.t.Errorf("known: %t, %+v", known, report)
		}
	})
}
