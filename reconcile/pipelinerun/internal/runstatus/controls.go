package runstatus

import (
	"fmt"
	"strings"

	"millrace/crds"
)

// maxHeldMatrices bounds the matrices that a message names.
const maxHeldMatrices = 5

// describeHolds says how many children wait for each parallelism limit. The numbers change only
// when a task becomes ready, starts or is skipped, so they need no status write of their own.
func (b *Builder) describeHolds() string {
	var matrices []string
	heldByRun := 0
	for _, t := range b.DAG.Tasks {
		switch {
		case t.Hold.Children == 0 || t.State.Done():
		case !t.Hold.ByMatrixLimit:
			heldByRun += t.Hold.Children
		case len(matrices) < maxHeldMatrices:
			matrices = append(matrices, fmt.Sprintf("; %d of task %q waiting for %s=%d", t.Hold.Children, t.Name, crds.AnnotationMatrixMaxParallel, b.DAG.Controls.MatrixLimits.For(t.Name)))
		}
	}
	message := strings.Join(matrices, "")
	if heldByRun > 0 {
		message = fmt.Sprintf("; %d waiting for %s=%d", heldByRun, crds.AnnotationMaxParallel, b.DAG.Controls.MaxParallel) + message
	}
	return message
}

// withFailedFirst adds the task that made the run fail fast, if there is one, to the message.
func (b *Builder) withFailedFirst(c crds.Condition) crds.Condition {
	if b.DAG.FailedFirst != "" {
		c.Message += fmt.Sprintf("; fail-fast: task %q failed first", b.DAG.FailedFirst)
	}
	return c
}
