package taskrun

import (
	"testing"
	"testing/synctest"
	"time"

	"millrace/crds"
)

// Removing a pod's labels drops it from the cache. The pod must still be deleted on cancellation or timeout,
// and a running attempt must not fail with PodDeleted.
func TestUncachedPodIsRemovedWhenAttemptEnds(t *testing.T) {
	const retried = oneStep + "  retries: 1\n  timeout: 60s\n"
	strip := func(c *cluster) {
		pod := c.pod()
		pod.Labels = nil
		c.server.setPod(pod)
	}
	for name, tc := range map[string]func(*cluster){
		"the run is cancelled": func(c *cluster) {
			strip(c)
			c.server.userPatch([]byte(`{"spec":{"status":"TaskRunCancelled"}}`))
			c.settle(nil)
			if reason := c.server.run.Succeeded().Reason; reason != string(crds.TaskRunReasonCancelled) || len(c.server.pods) != 0 {
				c.t.Errorf("%s, with %d pods", reason, len(c.server.pods))
			}
		},
		"the attempt times out and is retried": func(c *cluster) {
			strip(c)
			time.Sleep(time.Minute)
			c.reconcile()
			if n := len(c.server.run.Status.RetriesStatus); n != 1 || len(c.server.pods) != 0 {
				c.t.Errorf("%d attempts have ended, and %d pods live", n, len(c.server.pods))
			}
		},
		"the step has started": func(c *cluster) {
			c.kubelet(running())
			labelled := c.pod().DeepCopy()
			strip(c)
			c.rec.PodGone(labelled, true) // the watch reports the label removal as a deletion
			c.reconcile()
			if c.server.run.Succeeded().Reason != string(crds.TaskRunReasonRunning) || len(c.server.pods) != 1 {
				c.t.Errorf("%+v, with %d pods", c.server.run.Succeeded(), len(c.server.pods))
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, retried)
				c.settle(nil)
				tc(c)
			})
		})
	}
}
