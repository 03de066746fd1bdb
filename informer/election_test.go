package informer_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/informer"
	"millrace/reconcile"
	"millrace/test/util/require"
)

// A replica is a group with leader election, whose reconciles take 20 s.
type replica struct {
	*informer.Group

	stop  context.CancelFunc
	ended chan error
}

func startReplica(t *testing.T, c *cluster, name string, log *recorder) replica {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	r := replica{informer.NewGroup(c.Config()), stop, make(chan error, 1)}
	r.ElectLeader("default", "test")
	configMaps := informer.New[corev1.ConfigMap](r.Group, informer.Config{})
	informer.NewController(configMaps, func(ctx context.Context, _ *corev1.ConfigMap) (reconcile.Result, error) {
		log.add(name + " starts")
		select {
		case <-time.After(20 * time.Second):
			log.add(name + " finishes")
		case <-ctx.Done():
			log.add(name + " is cancelled")
		}
		return reconcile.Result{}, nil
	}, reconcile.PoolConfig{})
	go func() { r.ended <- r.Run(ctx) }()
	pass(time.Second)
	return r
}

// Guarantee 10: the reconciles of two replicas do not overlap.
func TestStandbyTakesOverWhenTheLeadersReconcilesHaveFinished(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, log := newCluster(t), &recorder{}
		a, b := startReplica(t, c, "a", log), startReplica(t, c, "b", log)
		pass(time.Hour)
		require.NoError(t, b.Stuck())
		require.Contains(t, fmt.Sprint(b.Ready()), "this replica is not the leader")

		c.Apply("configmaps/default/web", `{}`)
		pass(time.Second)
		a.stop()
		require.NoError(t, <-a.ended)
		pass(100 * time.Millisecond)
		require.Equal(t, log.take(), "a starts; a finishes; b starts")
		require.NoError(t, b.Ready())
		b.stop()
		require.NoError(t, <-b.ended)
	})
}

// Guarantee 10: a leader that cannot renew its Lease stops before the Lease expires.
func TestLostLeaseCancelsReconcilesAndEndsRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, log := newCluster(t), &recorder{}
		c.Apply("configmaps/default/web", `{}`)
		a := startReplica(t, c, "a", log)
		c.Forbid("/leases/")
		pass(10 * time.Second)
		require.Equal(t, log.take(), "a starts; a is cancelled")
		require.Contains(t, fmt.Sprint(<-a.ended), "the Lease was lost to another replica or could not be renewed")
	})
}

func TestReplicaThatCannotAccessTheLeaseIsUnreadyAndEnds(t *testing.T) {
	for verb, pattern := range map[string]string{"get": "GET .*/leases/", "create": "POST .*/leases", "update": "PUT .*/leases/"} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t)
			if verb == "update" {
				c.Apply("leases/default/test", `spec: {}`)
			}
			c.Forbid(pattern)
			a := startReplica(t, c, "a", &recorder{})
			pass(time.Minute)
			require.Contains(t, fmt.Sprint(a.Ready()), "cannot "+verb+" the Lease: no RBAC rule")
			require.Contains(t, fmt.Sprint(<-a.ended), "cannot "+verb+" the Lease: no RBAC rule", "grant the RBAC verbs")
		})
	}
}

func TestPermissionForTheLeaseMayComeLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		allow := c.Forbid("/leases")
		a := startReplica(t, c, "a", &recorder{})
		pass(time.Minute)
		allow()
		pass(time.Hour)
		require.NoError(t, a.Ready())
		a.stop()
		require.NoError(t, <-a.ended)
	})
}
