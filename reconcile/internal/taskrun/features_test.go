package taskrun_test

import (
	"os"
	"testing"

	"millrace/reconcile/internal/features"
	"millrace/reconcile/internal/taskrun"
)

func TestMain(m *testing.M) {
	taskrun.AllFeatures, taskrun.WaitingPod = features.ForTaskRuns(features.Parts{}), features.WaitingPod
	os.Exit(m.Run())
}
