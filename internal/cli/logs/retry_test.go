package logs

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// A lostCluster returns the runs until lostAt, and fails all other requests.
type lostCluster struct {
	*fakeCluster

	lostAt time.Time
}

func (c lostCluster) TaskRun(ctx context.Context, key types.NamespacedName) (*crds.TaskRun, error) {
	if time.Now().After(c.lostAt) {
		return nil, errReset
	}
	return c.fakeCluster.TaskRun(ctx, key)
}

func (lostCluster) News(context.Context, string, types.NamespacedName, string) error { return errReset }

func (lostCluster) Log(context.Context, types.NamespacedName, string, Part) (io.ReadCloser, error) {
	return nil, errReset
}

func TestLostClusterIsReportedOnceAndRetriedForTheStatedTime(t *testing.T) {
	for name, setUp := range map[string]func(*fakeCluster){
		"three steps": func(s *fakeCluster) { s.taskRuns["build"] = run("build", "a", "b", "c") },
		"two tasks":   func(s *fakeCluster) { pipelineOf(s, "left", "right") },
	} {
		synctest.Test(t, func(t *testing.T) {
			s := lostCluster{newFakeCluster(), time.Now()}
			setUp(s.fakeCluster)
			var out strings.Builder
			err := Print(t.Context(), s, build, Config{Follow: true}, &out)
			wantLines(t, out.String(), "-- no response from the API server; retrying for up to 5m (connection reset by peer)")
			if took := time.Since(s.lostAt).Truncate(time.Minute); !errors.Is(err, ErrUnreachable) || took != 5*time.Minute {
				t.Errorf("%s: got %v after %s, want ErrUnreachable after 5m", name, err, took)
			}
		})
	}
}
