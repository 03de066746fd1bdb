package taskrun_test

import (
	"context"
	"errors"
	"os"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/controller/settings"
	"millrace/internal/engine/features"
	"millrace/internal/engine/features/concurrency"
	"millrace/internal/engine/features/prestart"
	"millrace/internal/engine/taskrun"
)

func TestMain(m *testing.M) {
	taskrun.AllFeatures = features.ForTaskRuns(features.Parts{})
	taskrun.WaitingPod = waitingPod
	taskrun.IsUnverifiable = func(err error) bool {
		return errors.Is(err, prestart.ErrUnverifiable) || errors.As(err, new(prestart.IneligibleError))
	}
	taskrun.QueuedNote = &concurrency.Wait{Message: "queued"}
	taskrun.ReadNamespaceDefaults = settings.New(settings.Trace{}).Now().InNamespace(nil, "").ForNewRun
	os.Exit(m.Run())
}

func waitingPod(ctx context.Context, r *taskrun.Reconciler, core rest.Interface, run *crds.TaskRun) (*corev1.Pod, string, error) {
	pod, err := prestart.Pod(ctx, r, run)
	if pod == nil {
		return nil, "", err
	}
	inputs, err := prestart.ReadInputs(ctx, core, pod)
	return pod, inputs.String(), err
}
