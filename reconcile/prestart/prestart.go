// Package prestart creates the pods of upcoming TaskRuns while their predecessors run.
package prestart

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// Upcoming is a TaskRun that a PipelineRun expects to create next.
type Upcoming struct {
	Run   *crds.TaskRun // has placeholders for the values that are not known yet
	Task  *crds.Task    // the Task that Run refers to; nil if Run embeds its spec
	After []string      // the names of the running TaskRuns that Run waits for
}

// A Manager creates and deletes waiting pods. A nil Manager does nothing.
type Manager struct{}

// Sync creates the waiting pods of upcoming, and deletes the run's waiting pods that no TaskRun
// will adopt. If requeue is not zero, the caller should call Sync again after that time.
func (m *Manager) Sync(ctx context.Context, run *crds.PipelineRun, upcoming []Upcoming) (requeue time.Duration, err error) {
	return 0, nil
}

// HasPods reports whether the PipelineRun with that UID has waiting pods.
func (m *Manager) HasPods(run types.UID) bool { return false }
