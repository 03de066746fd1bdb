package main

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

func customRun(name, kind, duration string) *crds.CustomRun {
	return &crds.CustomRun{
		APIVersion: crds.APIVersionCustomRuns, Kind: crds.KindCustomRun,
		Namespace: "default", Name: name,
		Spec: crds.CustomRunSpec{
			CustomRef: &crds.TaskRef{APIVersion: "example.dev/v1", Kind: kind},
			Params:    crds.Params{{Name: "duration", Value: crds.NewString(duration)}},
		},
	}
}

// The four CustomRuns cover success, cancellation, an invalid duration and a kind that another controller handles.
func TestWaitControllerCompletesOnlyItsOwnCustomRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := testserver.Start(t, apiserver.Config{})
		server.Go(func(ctx context.Context) error { return run(ctx, server.Config()) })

		user := server.Actor("user")
		for _, r := range []*crds.CustomRun{
			customRun("waits", kind, "90s"), customRun("stops", kind, "1h"), customRun("nonsense", kind, "soon"), customRun("foreign", "Other", "1s"),
		} {
			_, err := user.Create(crds.ResourceCustomRuns, r)
			require.NoError(t, err)
		}
		time.Sleep(time.Minute)
		expect(t, user, map[string]string{"waits": "Unknown Waiting", "stops": "Unknown Waiting", "nonsense": "False BadDuration", "foreign": "Unknown "})
		_, err := user.Patch(crds.ResourceCustomRuns, "", types.NamespacedName{Namespace: "default", Name: "stops"}, `{"spec": {"status": "RunCancelled"}}`)
		require.NoError(t, err)
		time.Sleep(40 * time.Second)
		expect(t, user, map[string]string{"waits": "True Waited", "stops": "False CustomRunCancelled", "foreign": "Unknown "})
	})
}

func expect(t *testing.T, user apiserver.Actor, want map[string]string) {
	t.Helper()
	for name, wanted := range want {
		_, err := apiserver.Change(user, crds.ResourceCustomRuns, "status", types.NamespacedName{Namespace: "default", Name: name}, func(r *crds.CustomRun) {
			condition := r.Succeeded()
			if got := string(condition.Status) + " " + condition.Reason; got != wanted {
				t.Errorf("%s: %s, want %s", name, got, wanted)
			}
			if condition.Status == corev1.ConditionTrue &&
				(r.Status.CompletionTime.Sub(r.Status.StartTime.Time) != 90*time.Second || len(r.Status.Results) != 1) {
				t.Errorf("%s: %+v", name, r.Status)
			}
		})
		require.NoError(t, err)
	}
}
