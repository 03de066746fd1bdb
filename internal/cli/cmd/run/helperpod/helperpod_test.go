package helperpod

import (
	"fmt"
	"strings"
	"testing"
	"time"

	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

func decode[T any](t *testing.T, text string) *T {
	t.Helper()
	object := new(T)
	require.NoError(t, yaml.UnmarshalStrict([]byte(text), object))
	return object
}

// runnerWith returns a Runner whose cluster has the given objects. Each key is "RESOURCE/NAME", and each value is the object's YAML.
// The value "forbidden" denies access to the resource, and an empty value omits the object.
func runnerWith(t *testing.T, objects map[string]string) Runner {
	t.Helper()
	server := testserver.Start(t, apiserver.Config{})
	for key, text := range objects {
		if resource, name, _ := strings.Cut(key, "/"); text == "forbidden" {
			server.Forbid("/" + resource)
		} else if text != "" {
			server.Apply(resource+"/ci/"+name, `metadata: {uid: `+name+`}`, text)
		}
	}
	return Runner{Client: &cluster.Client{API: typedcorev1.NewForConfigOrDie(server.Config()).RESTClient(), Namespace: "ci"}}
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
			s := runnerWith(t, map[string]string{"pods/p": pod, "persistentvolumeclaims/c": tc.claim, "events/e": tc.event})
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
		s := runnerWith(t, map[string]string{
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

func TestHelperImitatesAStepThatUsesTheWorkspace(t *testing.T) {
	run := decode[crds.PipelineRun](t, `
metadata: {name: r, uid: u}
spec:
  params: [{name: registry, value: mirror}]
  workspaces: [{name: source}, {name: remote}]
  taskRunTemplate: {serviceAccountName: builder, podTemplate: {nodeSelector: {pool: ci}}}
  taskRunSpecs: [{pipelineTaskName: report, serviceAccountName: reporter}]
  pipelineSpec:
    tasks:
    - {name: unrelated, taskSpec: {steps: [{image: other}]}}
    - {name: remote, taskRef: {name: r}, workspaces: [{name: source}, {name: remote}]}
    - name: build
      workspaces: [{name: code, workspace: source}]
      params: [{name: image, value: $(params.registry)/go}]
      taskSpec:
        stepTemplate: {securityContext: {runAsUser: 1000, runAsNonRoot: true}}
        steps:
        - {image: $(tasks.unrelated.results.image)}
        - {image: $(params.image), securityContext: {runAsUser: 2000}}
    finally:
    - {name: report, taskSpec: {steps: [{image: alpine, script: ls $(workspaces.source.path)}]}}
`)
	describe := func(workspace string, last bool) string {
		helper := New(run, []string{workspace}, last)
		step := helper.Spec.TaskSpec.Steps[0]
		text := fmt.Sprint(step.Image, " ", helper.Spec.ServiceAccountName, " ", helper.Spec.PodTemplate.NodeSelector, " ", step.Command)
		if s := step.SecurityContext; s != nil && s.RunAsUser != nil {
			text += fmt.Sprint(" user ", *s.RunAsUser, " non-root ", *s.RunAsNonRoot)
		}
		return text
	}
	got := []string{describe("source", false), describe("source", true), describe("remote", false)}
	want := []string{
		"mirror/go builder map[pool:ci] [/tekton/bin/local] user 2000 non-root true",
		"alpine reporter map[pool:ci] [/tekton/bin/local]",
		crds.ImageEntrypoint + " builder map[pool:ci] [/tekton/bin/local]",
	}
	require.Equal(t, got, want)
}

func TestOnlyAPodWithoutANodeOrItsVolumesCannotMount(t *testing.T) {
	const bound, failed = `spec: {nodeName: node}`, `{involvedObject: {uid: p}, reason: FailedMount}`
	for _, tc := range []struct {
		pod, event string
		want       bool
	}{
		{`{}`, "", true},
		{bound, failed, true},
		{bound, `{involvedObject: {uid: p}, reason: Pulling}`, false},
		{`{` + bound + `, status: {conditions: [{type: PodReadyToStartContainers, status: "True"}]}}`, failed, false},
	} {
		r := runnerWith(t, map[string]string{"pods/p": tc.pod, "events/e": tc.event})
		if got := r.cannotMount(t.Context(), decode[crds.TaskRun](t, waitingTask)); got != tc.want {
			t.Errorf("the pod %s with the event %s: got %t", tc.pod, tc.event, got)
		}
	}
}
