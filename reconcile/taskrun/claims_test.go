package taskrun

import (
	"testing"
	"testing/synctest"

	"millrace/reconcile/coschedule"
)

func TestRetryMountsTheClaimThatTektonCreated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, retriedWithAClaim)
		c.settle(nil)
		run, claims := c.server.run, c.server.Claims
		ours, tektons := coschedule.ClaimName(run.UID, run.Spec.Workspaces[0]), coschedule.TektonClaimName(run.UID, run.Spec.Workspaces[0])
		claims[tektons] = claims[ours]
		delete(claims, ours)
		c.kubelet(ended(1))
		c.settle(nil)
		if pod := c.pod(); pod == nil || pod.Name != "run-pod-retry1" || len(mounted(pod, []string{tektons})) != 1 || len(claims) != 1 {
			t.Errorf("claims %v, pod %v", claims, pod)
		}
	})
}
