package local

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/remotecommand"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/testserver"
)

// sessionWith returns a Session whose cluster has the given objects. Each key is "RESOURCE/NAME", and each value is the object's YAML.
// The value "forbidden" denies access to the resource, and an empty value omits the object.
func sessionWith(t *testing.T, objects map[string]string) *Session {
	t.Helper()
	server := testserver.Start(t, apiserver.Config{})
	for key, text := range objects {
		if resource, name, _ := strings.Cut(key, "/"); text == "forbidden" {
			server.Forbid("/" + resource)
		} else if text != "" {
			server.Apply(resource+"/ci/"+name, `metadata: {uid: `+name+`}`, text)
		}
	}
	return NewSession(&Plan{}, Config{API: typedcorev1.NewForConfigOrDie(server.Config()).RESTClient(), Namespace: "ci", Stderr: io.Discard})
}

const waitingTask = `{metadata: {uid: t, labels: {tekton.dev/pipelineRunUID: r}}, spec: {workspaces: [{persistentVolumeClaim: {claimName: c}}]},
	status: {podName: p, conditions: [{type: Succeeded, status: Unknown, reason: Pending}]}}`

func TestStorageWaitIsExplainedByItsCause(t *testing.T) {
	const (
		fix          = "set storageClassName in the workspace's volumeClaimTemplate to a class from kubectl get storageclass"
		noDefault    = `PVC "c" names no StorageClass, the cluster has no default one, and no volume matches; ` + fix
		fast         = `{spec: {storageClassName: fast}}`
		provisioning = `{metadata: {annotations: {volume.kubernetes.io/storage-provisioner: p}}, spec: {storageClassName: fast}}`
		notFound     = `{involvedObject: {uid: c}, type: Warning, reason: ProvisioningFailed, message: 'storageclass.storage.k8s.io "fast" not found'}`
	)
	for _, tc := range []struct {
		claim, event string
		seconds      int
		want         string
	}{
		{"", "", 1, ""},
		{"", "", 2, `PVC "c" does not exist in namespace ci; create it, or correct the name`},
		{"", "", 10, `stop: PVC "c" does not exist in namespace ci; create it, or correct the name`},
		{fast, notFound, 10, `stop: StorageClass "fast" of PVC "c" does not exist; create it, or ` + fix},
		{fast, "forbidden", 10, `PVC "c" has no volume yet; check that StorageClass "fast" exists`},
		{"{}", `{involvedObject: {uid: c}, reason: FailedBinding}`, 10, "stop: " + noDefault},
		{"{}", "forbidden", 10, noDefault},
		{provisioning, `{involvedObject: {uid: c}, type: Warning, message: full}`, 10, `PVC "c" has no volume from StorageClass "fast": full`},
		{provisioning, "forbidden", 10, ""},
		{provisioning, "", 10, ""},
		{provisioning, "", 30, `PVC "c" is being provisioned by StorageClass "fast"`},
		{`{spec: {storageClassName: fast, volumeName: v}}`, notFound, 10, ""},
		{"forbidden", "", 10, ""},
	} {
		for _, pod := range []string{`{spec: {volumes: [{persistentVolumeClaim: {claimName: c}}]}}`, "forbidden"} {
			s := sessionWith(t, map[string]string{"pods/p": pod, "persistentvolumeclaims/c": tc.claim, "events/e": tc.event})
			got, err := s.explainStorage(t.Context(), decode[crds.TaskRun](t, waitingTask), time.Duration(tc.seconds)*time.Second)
			if err != nil {
				got = "stop: " + err.Error()
			}
			if got != tc.want {
				t.Errorf("%s with the event %s after %d s:\n got %s\nwant %s", tc.claim, tc.event, tc.seconds, got, tc.want)
			}
		}
	}
}

func TestPipelineKeepsWaitingForAPVCThatAnotherTaskMayCreate(t *testing.T) {
	for status, stops := range map[string]bool{"Unknown": false, "True": true} {
		s := sessionWith(t, map[string]string{
			"pods/p": "forbidden", "pipelineruns/r": `status: {childReferences: [{}, {}]}`, "taskruns/t": waitingTask,
			"taskruns/other": `{metadata: {labels: {tekton.dev/pipelineRunUID: r}},
				status: {conditions: [{type: Succeeded, status: "` + status + `", reason: Running}]}}`,
		})
		explain := s.ExplainWaits(decode[crds.PipelineRun](t, `{metadata: {name: r, uid: r}}`))
		text, err := explain(t.Context(), decode[crds.TaskRun](t, waitingTask), time.Minute)
		if !strings.Contains(text, "does not exist") || (err != nil) != stops {
			t.Errorf("the other task is %s: got %q and %v", status, text, err)
		}
	}
}

func TestOnlyARunningContainerMayStillBePaused(t *testing.T) {
	for _, tc := range []struct {
		failure, state string
		warns          bool
	}{
		{`unable to upgrade connection: container not found ("step-s")`, "running", false},
		{"command terminated with exit code 137", "terminated", false},
		{"connection reset", "running", true},
	} {
		synctest.Test(t, func(t *testing.T) {
			var stderr strings.Builder
			s := sessionWith(t, map[string]string{"pods/p": `status: {containerStatuses: [{name: step-s, state: {` + tc.state + `: {}}}]}`})
			s.Stderr, s.exec = &stderr, func(context.Context, container, remotecommand.StreamOptions, ...string) error {
				return errors.New(tc.failure)
			}
			s.debug(t.Context(), container{pod: "p", name: "step-s"})
			want := ""
			if tc.warns {
				want = "millrace: warning: the step may still be paused: connection reset\nTo let it fail:\n" +
					"  kubectl exec p -n ci -c step-s -- /tekton/bin/local fail\n"
			}
			if stderr.String() != want {
				t.Errorf("%s: got %q, want %q", tc.failure, &stderr, want)
			}
		})
	}
}
