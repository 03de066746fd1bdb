package taskrun_test

import (
	"os"
	"testing"

	"millrace/internal/engine/features"
	"millrace/internal/engine/taskrun"
)

func TestMain(m *testing.M) {
	taskrun.AllFeatures, taskrun.WaitingPod = features.ForTaskRuns(features.Parts{}), features.WaitingPod
	os.Exit(m.Run())
}
