package runinfo

import (
	"strconv"
	"strings"
	"testing"

	"millrace/crds"
)

func TestMatrixChildNamesKeepTheCombinationIndex(t *testing.T) {
	run := &crds.PipelineRun{}
	for run.Name = "r"; len(run.Name) <= 63; run.Name += "r" {
		for task := "t"; len(task) <= 63; task += "t" {
			for _, i := range []int{0, 9, 10} {
				if name := ChildName(run, task, i, 11); len(name) > 63 || !strings.HasSuffix(name, "-"+strconv.Itoa(i)) {
					t.Fatalf("child %d of %s/%s is named %s", i, run.Name, task, name)
				}
			}
		}
	}
}
