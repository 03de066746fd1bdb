package defaulting_test

import (
	"fmt"
	"time"

	"millrace/crds"
	"millrace/internal/api/defaulting"
)

// Defaulting sets the taskRef kind, the timeout and the service account of a minimal TaskRun.
func Example() {
	run := crds.TaskRun{Spec: crds.TaskRunSpec{TaskRef: &crds.TaskRef{Name: "build"}}}
	d := defaulting.Defaults{Timeout: 30 * time.Minute}
	d.TaskRun(&run)
	fmt.Println(run.Spec.TaskRef.Kind, run.Spec.Timeout.Duration, run.Spec.ServiceAccountName)
	// Output: Task 30m0s default
}
