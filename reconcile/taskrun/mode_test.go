package taskrun

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/status"
)

func rejectImageVolumes(code int, reason metav1.StatusReason) func(*corev1.Pod) error {
	return func(pod *corev1.Pod) error {
		if status.UsesImageVolume(pod) {
			return statusError(code, reason, "this kind of volume is not allowed")
		}
		return nil
	}
}

func TestEntrypointIsCopiedByAnInitContainerIfImageVolumesAreUnavailable(t *testing.T) {
	for name, tc := range map[string]struct {
		admit     func(*corev1.Pod) error
		warning   string
		elsewhere Mode
	}{
		"400": {admit: rejectImageVolumes(400, metav1.StatusReasonBadRequest), elsewhere: ModeImageVolume},
		"403": {admit: rejectImageVolumes(403, metav1.StatusReasonForbidden), elsewhere: ModeImageVolume},
		"422": {admit: rejectImageVolumes(422, metav1.StatusReasonInvalid), elsewhere: ModeImageVolume},
		"mutator drops the source": {
			admit: func(pod *corev1.Pod) error {
				pod.Spec.Volumes[0] = corev1.Volume{Name: layout.BinVolume, VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}
				return nil
			},
			elsewhere: ModeImageVolume,
		},
		"old kubelet": {
			warning:   `FailedMount: failed to get Plugin from volumeSpec for volume "tekton-internal-bin" err=no volume plugin matched`,
			elsewhere: ModeInitContainer,
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, oneStep)
				c.server.admit, c.server.warning = tc.admit, tc.warning
				c.settle(nil)
				c.scheduled()
				time.Sleep(6 * time.Second)
				c.settle(nil)
				if status.UsesImageVolume(c.pod()) || len(c.pod().Spec.InitContainers) != 1 || c.countCalls("create pod") != 2 {
					t.Fatalf("want a second pod with an init container; calls: %s", verbs(c.server.Calls))
				}
				for namespace, want := range map[string]Mode{"default": ModeInitContainer, "other": tc.elsewhere} {
					if got, _ := c.rec.modeSelector.selectMode(ModeAuto, namespace, time.Now()); got != want {
						t.Errorf("the next pod in %s uses %s, want %s", namespace, got, want)
					}
				}
				c.report(ended(0))
				if got := c.server.run.Succeeded().Reason; got != "Succeeded" {
					t.Errorf("reason = %s, want Succeeded", got)
				}
			})
		})
	}
}

func TestUnrelatedPodCreateErrorDoesNotDisableImageVolumes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		c.server.createErr = statusError(422, metav1.StatusReasonInvalid, "the team label is required")
		c.settle(nil)
		if got := c.server.run.Succeeded(); got.Reason != "PodCreationFailed" || !strings.Contains(got.Message, "team label") {
			t.Errorf("condition = %+v", got)
		}
		if got, _ := c.rec.modeSelector.selectMode(ModeAuto, "default", time.Now()); got != ModeImageVolume {
			t.Errorf("the next pod uses %s", got)
		}
	})
}
