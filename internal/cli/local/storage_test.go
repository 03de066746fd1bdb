package local

import (
	"context"
	"errors"
	"io"
	"net/http"
	"path"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/remotecommand"
	"sigs.k8s.io/yaml"

	"millrace/crds"
)

// fixedObjects answers a request with the YAML that the last element of its path selects. The text "forbidden" denies it.
type fixedObjects map[string]string

func (f fixedObjects) RoundTrip(r *http.Request) (*http.Response, error) {
	text, code := f[path.Base(r.URL.Path)], http.StatusOK
	if failure, ok := map[string]int{"": http.StatusNotFound, "forbidden": http.StatusForbidden}[text]; ok {
		code = failure
	}
	body, err := yaml.YAMLToJSON([]byte(text))
	return &http.Response{StatusCode: code, Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(strings.NewReader(string(body)))}, err
}

func (f fixedObjects) session() *Session {
	client := typedcorev1.NewForConfigOrDie(&rest.Config{Host: "http://apiserver", Transport: f, QPS: -1})
	return NewSession(&Plan{}, Config{API: client.RESTClient(), Namespace: "ci", Stderr: io.Discard})
}

const waitingTask = `{metadata: {uid: t}, spec: {workspaces: [{persistentVolumeClaim: {claimName: c}}]},
	status: {podName: p, conditions: [{type: Succeeded, status: Unknown, reason: Pending}]}}`

func TestStorageWaitIsExplainedByItsCause(t *testing.T) {
	const (
		fix          = "set storageClassName in the workspace's volumeClaimTemplate to a class from kubectl get storageclass"
		noDefault    = `PVC "c" names no StorageClass, the cluster has no default one, and no volume matches; ` + fix
		fast         = `{spec: {storageClassName: fast}}`
		provisioning = `{metadata: {annotations: {volume.kubernetes.io/storage-provisioner: p}}, spec: {storageClassName: fast}}`
		notFound     = `{items: [{type: Warning, reason: ProvisioningFailed, message: 'storageclass.storage.k8s.io "fast" not found'}]}`
	)
	for _, tc := range []struct {
		claim, events string
		seconds       int
		want          string
	}{
		{"", "{}", 1, ""},
		{"", "{}", 2, `PVC "c" does not exist in namespace ci; create it, or correct the name`},
		{"", "{}", 10, `stop: PVC "c" does not exist in namespace ci; create it, or correct the name`},
		{fast, notFound, 10, `stop: StorageClass "fast" of PVC "c" does not exist; create it, or ` + fix},
		{fast, "forbidden", 10, `PVC "c" has no volume yet; check that StorageClass "fast" exists`},
		{"{}", `{items: [{reason: FailedBinding}]}`, 10, "stop: " + noDefault},
		{"{}", "forbidden", 10, noDefault},
		{provisioning, `{items: [{type: Warning, message: full}]}`, 10, `PVC "c" has no volume from StorageClass "fast": full`},
		{provisioning, "forbidden", 10, ""},
		{provisioning, "{}", 10, ""},
		{provisioning, "{}", 30, `PVC "c" is being provisioned by StorageClass "fast"`},
		{`{spec: {storageClassName: fast, volumeName: v}}`, notFound, 10, ""},
		{"forbidden", "{}", 10, ""},
	} {
		for _, pod := range []string{`{spec: {volumes: [{persistentVolumeClaim: {claimName: c}}]}}`, "forbidden"} {
			s := fixedObjects{"p": pod, "c": tc.claim, "events": tc.events}.session()
			got, err := s.explainStorage(t.Context(), decode[crds.TaskRun](t, waitingTask), time.Duration(tc.seconds)*time.Second)
			if err != nil {
				got = "stop: " + err.Error()
			}
			if got != tc.want {
				t.Errorf("%s with events %s after %d s:\n got %s\nwant %s", tc.claim, tc.events, tc.seconds, got, tc.want)
			}
		}
	}
}

func TestPipelineKeepsWaitingForAPVCThatAnotherTaskMayCreate(t *testing.T) {
	for status, stops := range map[string]bool{"Unknown": false, "True": true} {
		s := fixedObjects{
			"p": "forbidden", "r": `{kind: PipelineRun, status: {childReferences: [{}, {}]}}`,
			"taskruns": `{items: [` + waitingTask + `, {status: {conditions: [{type: Succeeded, status: "` + status + `", reason: Running}]}}]}`,
		}.session()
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
			s := fixedObjects{"p": `{status: {containerStatuses: [{name: step-s, state: {` + tc.state + `: {}}}]}}`}.session()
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
