package taskrun

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/engine/taskrun/planner"
	"millrace/reconcile"
	"millrace/test/util/require"
)

// slowEvents is a Client that takes five seconds to read a pod's events.
type slowEvents struct{ Client }

func (slowEvents) Warning(context.Context, string, types.UID) (string, error) {
	time.Sleep(5 * time.Second)
	return "FailedMount: no volume", nil
}

func TestSlowReadsOfEventsLeaveWorkersForOtherRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := New(Config{}, Parts{Client: slowEvents{&APIClient{}}}, nil)
		inquire := func(n int) (warning string, replan bool, result reconcile.Result) {
			p := r.newPass(types.NamespacedName{Namespace: "ns", Name: fmt.Sprint("run-", n)})
			p.Pod = &corev1.Pod{UID: "pod"}
			replan, result, err := p.act(t.Context(), planner.Plan{Inquire: true})
			if err != nil {
				t.Error(err)
			}
			return p.Events.WarningFor("pod"), replan, result
		}
		var readers sync.WaitGroup
		for n := range maxEventReads {
			readers.Go(func() { inquire(n) })
		}
		synctest.Wait()

		start, delays := time.Now(), map[time.Duration]bool{}
		for n := range 10 {
			_, replan, result := inquire(maxEventReads + n)
			if replan || result.RequeueAfter < time.Second/2 || result.RequeueAfter > 3*time.Second/2 {
				t.Errorf("got replan %t and %+v, want a requeue after about a second", replan, result)
			}
			delays[result.RequeueAfter] = true
		}
		require.Equal(t, time.Since(start), 0)
		require.Equal(t, len(delays), 10)

		readers.Wait()
		warning, replan, _ := inquire(maxEventReads)
		require.Equal(t, warning, "FailedMount: no volume")
		require.Equal(t, replan, true)
	})
}
