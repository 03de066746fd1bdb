package pipelinerun

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/reconcile"
	"millrace/test/util/reconciletest"
)

var errClientPanics = errors.New("the client panics")

// slowCancels is a Client whose cancellations take a second, except that failures are immediate.
type slowCancels struct {
	Client

	failures map[string]error
}

func (s slowCancels) CancelTaskRun(_ context.Context, key types.NamespacedName, _ types.UID, _, _ string) (string, error) {
	if err := s.failures[key.Name]; errors.Is(err, errClientPanics) {
		panic(err)
	} else if err != nil {
		return "", err
	}
	time.Sleep(time.Second)
	return "2", nil
}

func (slowCancels) CreateRequest(context.Context, *crds.ResolutionRequest) error {
	time.Sleep(time.Minute)
	return nil
}

type writeCountingGate struct {
	reconciletest.Gate

	writes int
}

func (g *writeCountingGate) Wrote(types.NamespacedName, reconcile.Cache, string) { g.writes++ }

// The plan cancels 50 children, and then has an action that takes a minute.
func TestCancelsAreConcurrentAndPrecedeTheNextAction(t *testing.T) {
	conflict, gone, lost := errNameInUse("", ""), apierrors.NewNotFound(schema.GroupResource{}, ""), errors.New("lost")
	for name, c := range map[string]struct {
		failures    map[string]error
		failedFirst string
		want        string
	}{
		"success":               {nil, "", "1m4s, 50 writes, doubt false: requeue false, <nil>"},
		"deleted child":         {map[string]error{"3": gone}, "", "1m4s, 49 writes, doubt false: requeue false, <nil>"},
		"conflict":              {map[string]error{"3": conflict}, "", "1s, 15 writes, doubt false: requeue true, <nil>"},
		"conflict in fail fast": {map[string]error{"3": conflict}, "a", "4s, 49 writes, doubt false: requeue true, <nil>"},
		"lost response":         {map[string]error{"3": lost}, "a", "1s, 15 writes, doubt true: requeue false, cancel TaskRun: lost"},
		"two errors":            {map[string]error{"3": conflict, "5": lost}, "", "1s, 14 writes, doubt true: requeue true, <nil>"},
		"panic":                 {map[string]error{"3": errClientPanics}, "a", "1s, 15 writes, doubt false: the client panics"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var p planner.Plan
			for i := range 50 {
				p.Actions = append(p.Actions, planner.CancelChild{Kind: crds.KindTaskRun, Name: strconv.Itoa(i)})
			}
			p.Actions = append(p.Actions, planner.CreateRequest{Request: &crds.ResolutionRequest{}})
			g, start, outcome := &writeCountingGate{Gate: reconciletest.Gate{}}, time.Now(), ""
			defer func() {
				if v := recover(); v != nil {
					outcome, _, _ = strings.Cut(fmt.Sprint(v), "\n")
				}
				if got := fmt.Sprintf("%v, %d writes, doubt %v: %s", time.Since(start), g.writes, g.InDoubt(runKey), outcome); got != c.want {
					t.Errorf("%s: got %q, want %q", name, got, c.want)
				}
			}()
			parts := Parts{Client: slowCancels{failures: c.failures}, Gate: g, ConcurrentCancels: 16}
			r := New(Config{}, parts, nil)
			pass := &Pass{Key: runKey, API: r.parts.Client, r: r, Run: &crds.PipelineRun{}}
			pass.Run.Status.Annotations = map[string]string{crds.StatusFailedFirst: c.failedFirst}
			_, result, err := pass.act(t.Context(), p)
			outcome = fmt.Sprintf("requeue %v, %v", result.Requeue, err)
		})
	}
}
