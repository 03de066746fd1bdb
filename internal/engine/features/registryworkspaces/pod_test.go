package registryworkspaces

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/internal/engine/taskrun/workspace"
	"millrace/internal/formats/layout"
	"millrace/test/util/fixture"
)

// podWithRegistry builds the pod of a run whose annotation names an OCI repository for workspace files. It also returns the pull container, or nil.
func podWithRegistry(t *testing.T, claimSpec, podTemplate string) (*corev1.Pod, *corev1.Container) {
	t.Helper()
	run := fixture.TaskRun(t, `{params: [{name: proxy, value: "http://u:$$p@proxy"}], podTemplate: {`+podTemplate+`},
  workspaces: [{name: w, volumeClaimTemplate: {spec: {`+claimSpec+`}}}],
  taskSpec: {params: [{name: proxy}], workspaces: [{name: w}], steps: [{image: i, command: [c]}]}}`)
	run.Annotations = map[string]string{crds.AnnotationWorkspaceRepository: "r.example/files"}
	workspaces := workspace.Config{ClaimName: func(types.UID, crds.WorkspaceBinding) string { return "pvc" }}
	spec, failed := taskspec.Resolve(run, nil, nil, taskspec.Config{Workspaces: workspaces})
	if failed != nil {
		t.Fatal(failed)
	}
	config := pod.Config{EntrypointImage: "entry", Workspaces: workspaces, Features: []pod.Feature{TaskRuns().Pod}}
	p := fixture.Must(pod.Build(pod.Input{Run: run, Spec: spec, Config: config})).Pod
	if i := slices.IndexFunc(p.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == layout.PullContainer }); i >= 0 {
		return p, &p.Spec.InitContainers[i]
	}
	return p, nil
}

func TestTemplateThatNamesExistingDataStaysAPVC(t *testing.T) {
	for claimSpec, wantPVC := range map[string]bool{
		"storageClassName: fast":                            false,
		"dataSource: {kind: VolumeSnapshot, name: seed}":    true,
		"dataSourceRef: {kind: VolumeSnapshot, name: seed}": true,
		"volumeName: seed":                                  true,
		"selector: {matchLabels: {content: seed}}":          true,
	} {
		p, pull := podWithRegistry(t, claimSpec, "")
		hasPVC := slices.ContainsFunc(p.Spec.Volumes, func(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil })
		if hasPVC != wantPVC || (pull == nil) != wantPVC {
			t.Errorf("%s: the pod has a PVC: %t, and pulls: %t", claimSpec, hasPVC, pull != nil)
		}
	}
}

func TestPullGetsThePodsFSGroup(t *testing.T) {
	for context, want := range map[string]string{
		"runAsUser: 1":                        "w= pull",
		"fsGroup: 0":                          "w= -fs_group 0 pull",
		"fsGroupChangePolicy: OnRootMismatch": "w= -on_root_mismatch pull",
		"fsGroup: 7, fsGroupChangePolicy: OnRootMismatch": "w= -fs_group 7 -on_root_mismatch pull",
	} {
		if _, pull := podWithRegistry(t, "", "securityContext: {"+context+"}"); !strings.HasSuffix(strings.Join(pull.Args, " "), want) {
			t.Errorf("%s: got %q, want the suffix %q", context, pull.Args, want)
		}
	}
}

func TestTransferUsesTheSameProxyAsTheSteps(t *testing.T) {
	p, pull := podWithRegistry(t, "", `env: [{name: https_proxy, value: $(params.proxy)}, {name: NO_PROXY, value: local}, {name: GOGC, value: "off"}]`)
	want := slices.DeleteFunc(slices.Clone(p.Spec.Containers[0].Env), func(e corev1.EnvVar) bool { return e.Name != "https_proxy" && e.Name != "NO_PROXY" })
	if push := p.Spec.Containers[1]; len(want) != 2 || !slices.Equal(pull.Env, want) || !slices.Equal(push.Env, want) {
		t.Errorf("the pull has %v and the push %v, want %v", pull.Env, push.Env, want)
	}
}

func TestStoppedPodSavesItsFilesAlthoughASidecarIsInjectedFirst(t *testing.T) {
	p, _ := podWithRegistry(t, "", "")
	p.Spec.Containers = slices.Insert(p.Spec.Containers, 0, corev1.Container{Name: "proxy"})
	if !savesWhenStopped(p) {
		t.Error("the controller would not wait for the push")
	}
}
