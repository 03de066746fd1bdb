package masking

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/engine/logsecrets"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/secretmarks"
	"millrace/test/util/fixture"
	"millrace/test/util/require"
)

// podOf builds the pod of a TaskRun with these annotations and this taskSpec. edit may be nil.
func podOf(annotations, taskSpec string, edit func(*pod.Input)) *corev1.Pod {
	run := &crds.TaskRun{}
	fixture.Check(yaml.UnmarshalStrict([]byte("{metadata: {name: r, annotations: {"+annotations+"}}, spec: {taskSpec: "+taskSpec+"}}"), run))
	in := pod.Input{Run: run, Spec: run.Spec.TaskSpec, Config: pod.Config{EntrypointImage: "entry", Features: []pod.Feature{TaskRuns().Pod}}}
	if edit != nil {
		edit(&in)
	}
	return fixture.Must(pod.Build(in)).Pod
}

const (
	withSecrets = `{
  volumes: [{name: key, secret: {secretName: key}}, {name: plain, configMap: {name: plain}},
    {name: mixed, projected: {sources: [{configMap: {name: plain}}, {secret: {name: key}}]}}],
  steps: [
    {image: i, command: [c], envFrom: [{configMapRef: {name: plain}}, {secretRef: {name: all}, prefix: P_}],
     env: [{name: A, value: a}, {name: B, valueFrom: {secretKeyRef: {name: one, key: k}}}],
     volumeMounts: [{name: key, mountPath: $key}, {name: plain, mountPath: /plain}, {name: mixed, mountPath: /mixed, subPath: file}]},
    {image: i, command: [c]}]}`
	withoutSecrets = `{steps: [{image: i, command: [c, tok-7fQx2mVd], envFrom: [{configMapRef: {name: plain}}]}]}`
	fromSecret     = `envFrom: [{secretRef: {name: all}}]`
)

func TestTaskIsMaskedIfItHasASecret(t *testing.T) {
	flag := func(value bool) func(*pod.Input) { return func(in *pod.Input) { in.Config.MaskSecrets = &value } }
	login := func(in *pod.Input) {
		in.Credentials = []pod.Credential{{Secret: "git", Flags: []string{"-basic-git", "git=https://host"}}}
	}
	required := func(in *pod.Input) { in.Config.RequireMaskSecrets = []string{"*"} }
	csi := func(driver string) string {
		return `{volumes: [{name: v, csi: {driver: ` + driver + `}}], steps: [{image: i, command: [c], volumeMounts: [{name: v, mountPath: /v}]}]}`
	}
	const set = crds.AnnotationMaskSecrets + ": "
	for _, c := range []struct {
		name, annotations, task string
		edit                    func(*pod.Input)
		want                    bool
	}{
		{"a Secret", "", withSecrets, nil, true},
		{"no Secret", "", withoutSecrets, nil, false},
		{"a login", "", withoutSecrets, login, true},
		{"the Secrets Store", "", csi("secrets-store.csi.k8s.io"), nil, true},
		{"another CSI driver", "", csi("disk.example.com"), nil, false},
		{"an earlier task's secret", crds.AnnotationSecretMarks + ": '" + secretmarks.Of("tok-7fQx2mVd").String() + "'", withoutSecrets, nil, true},
		{"a script that registers one", "", `{steps: [{image: i, script: 'get-token | "${MILLRACE_MASK:-cat}"'}]}`, nil, true},
		{"a kept log", crds.AnnotationKeepFailedLog + `: "true"`, withoutSecrets, nil, true},
		{"turned on", set + `"true"`, withoutSecrets, flag(false), true},
		{"turned on for the cluster", "", withoutSecrets, flag(true), true},
		{"an invalid value", set + `"False"`, withSecrets, flag(false), true},
		{"turned off", set + `"false"`, withSecrets, flag(true), false},
		{"turned off for the cluster", "", withSecrets, flag(false), false},
		{"required", set + `"false"`, withSecrets, required, true},
	} {
		p := podOf(c.annotations, c.task, c.edit)
		if logsecrets.Masks(p) != c.want || strings.Contains(strings.ToLower(string(pod.EncodeJSON(p.Spec))), "mask") != c.want {
			t.Errorf("%s: masking should be %t in %s", c.name, c.want, pod.EncodeJSON(p.Spec))
		}
	}
}

// A namespace's default reaches the pod as the run's annotation.
func TestEveryValueIsMaskedOnlyIfAUserAsksForMasking(t *testing.T) {
	const task = `{steps: [{image: i, command: [c], ` + fromSecret + `}], sidecars: [{name: s, image: i, command: [c], ` + fromSecret + `}]}`
	for name, c := range map[string]struct {
		annotations string
		edit        func(*pod.Input)
		want        bool
	}{
		"the default":      {},
		"the annotation":   {annotations: crds.AnnotationMaskSecrets + `: "true"`, want: true},
		"the feature flag": {edit: func(in *pod.Input) { in.Config.MaskSecrets = new(true) }, want: true},
		"required":         {edit: func(in *pod.Input) { in.Config.RequireMaskSecrets = []string{"*"} }, want: true},
	} {
		for _, container := range podOf(c.annotations, task, c.edit).Spec.Containers {
			if got := slices.Contains(container.Args, "-all"); got != c.want {
				t.Errorf("%s: %s has -all: %t, want %t", name, container.Name, got, c.want)
			}
		}
	}
}

func TestSidecarIsMaskedIfItsCommandIsKnown(t *testing.T) {
	const masked = "/tekton/bin/entrypoint sidecar -mask filter -mask -alone -mask -message=/dev/termination-log -mask " + accountTokenPath + " -- "
	for _, c := range []struct{ name, annotations, sidecar, want string }{
		{"a command", "", "command: [proxy], args: [-v], " + fromSecret, masked + "proxy -v FallbackToLogsOnError"},
		{"no Secret", "", "command: [proxy]", "proxy FallbackToLogsOnError"},
		{"an unknown command", "", "restartPolicy: Always, " + fromSecret, "File"},
		{"an init system", "", "command: [/sbin/init], " + fromSecret, "/sbin/init File"},
		{"turned off", crds.AnnotationMaskSecrets + `: "false"`, "command: [proxy], " + fromSecret, "proxy File"},
		{"no Secret, but one at an unknown place", crds.AnnotationSecretFiles + ": unknown", "command: [proxy]", "proxy File"},
		{"a Secret, and one at an unknown place", crds.AnnotationSecretFiles + ": 'parallel:login'", "command: [proxy], " + fromSecret, masked + "proxy File"},
	} {
		p := podOf(c.annotations, `{steps: [{image: i, command: [c]}],
  sidecars: [{name: s, image: i, terminationMessagePolicy: FallbackToLogsOnError, `+c.sidecar+`}]}`, nil)
		all := slices.Concat(p.Spec.InitContainers, p.Spec.Containers)
		sidecar := all[slices.IndexFunc(all, func(c corev1.Container) bool { return c.Name == "sidecar-s" })]
		got := strings.Join(slices.Concat(sidecar.Command, sidecar.Args, []string{string(sidecar.TerminationMessagePolicy)}), " ")
		if got != c.want || logsecrets.Masks(p) {
			t.Errorf("%s: got %q, want %q; the steps are masked: %t", c.name, got, c.want, logsecrets.Masks(p))
		}
	}
}

func TestSmallMemoryLimitGetsRoomForTheFilter(t *testing.T) {
	for _, c := range []struct{ name, resources, want string }{
		{"a small limit", "limits: {memory: 16Mi}, requests: {memory: 8Mi}", "8Mi 32Mi"},
		{"an equal request", "limits: {memory: 16Mi}, requests: {memory: 16Mi}", "32Mi 32Mi"},
		{"a large limit", "limits: {memory: 129Mi}", "0 129Mi"},
		{"no limit", "", "0 0"},
	} {
		r := podOf("", `{steps: [{image: i, command: [c], computeResources: {`+c.resources+`}, `+fromSecret+`}]}`, nil).Spec.Containers[0].Resources
		if got := r.Requests.Memory().String() + " " + r.Limits.Memory().String(); got != c.want {
			t.Errorf("%s: got the request and limit %s, want %s", c.name, got, c.want)
		}
	}
}

func TestRoomForTheFilterStaysWithinALimitRangesRatio(t *testing.T) {
	ratio := func(in *pod.Input) {
		in.LimitRanges = make([]corev1.LimitRange, 1)
		fixture.Check(yaml.UnmarshalStrict([]byte("spec: {limits: [{type: Container, maxLimitRequestRatio: {memory: 4}}]}"), &in.LimitRanges[0]))
	}
	// A request that the LimitRange rejects without masking is not repaired.
	for request, want := range map[string]string{"16Mi": "20Mi 80Mi", "32Mi": "32Mi 80Mi", "8Mi": "8Mi 80Mi"} {
		step := `{image: i, command: [c], computeResources: {limits: {memory: 64Mi}, requests: {memory: ` + request + `}}, ` + fromSecret + `}`
		r := podOf("", "{steps: ["+step+"]}", ratio).Spec.Containers[0].Resources
		if got := r.Requests.Memory().String() + " " + r.Limits.Memory().String(); got != want {
			t.Errorf("the request %s: got the request and limit %s, want %s", request, got, want)
		}
	}
}

func TestEachStepIsToldOnlyOfItsOwnSecrets(t *testing.T) {
	p := podOf("", withSecrets, nil)
	describe := func(c corev1.Container) (parts []string) {
		for i, arg := range c.Args {
			if arg == "-mask" {
				parts = append(parts, c.Args[i+1])
			}
		}
		for _, variable := range c.Env {
			parts = append(parts, variable.Name)
		}
		for _, source := range c.EnvFrom {
			parts = append(parts, source.Prefix+"*")
		}
		for _, mount := range c.VolumeMounts {
			if strings.HasPrefix(mount.MountPath, publicFilesDir) {
				i := slices.IndexFunc(p.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name })
				parts = append(parts, mount.SubPath+" of "+string(pod.EncodeJSON(p.Spec.Volumes[i].Projected.Sources)))
			}
		}
		return parts
	}
	require.Equal(t, describe(p.Spec.Containers[0]), []string{
		"filter", "-variables=B..k", "-public=/mixed=/tekton/mask-public/2", "/$$key", "/mixed", accountTokenPath,
		"A", "B", "*", "P_*", "MILLRACE_SECRET_1_P_*", `file of [{"configMap":{"name":"plain"}}]`,
	})
	require.Equal(t, describe(p.Spec.Containers[1]), []string{"filter", "-last", accountTokenPath})
	require.Equal(t, p.Spec.InitContainers[0].Command[4:], []string{"/mask", "/tekton/bin/mask"})
}

func TestVariableIsCopiedOnlyIfItsNameCannotIdentifyIt(t *testing.T) {
	large := func(in *pod.Input) { in.Notes.Put(largeSecrets{"large": {"X", "Y"}, "small": nil}) }
	c := podOf("", `{steps: [{image: i, command: [c], envFrom: [{secretRef: {name: large}, prefix: L_}, {secretRef: {name: small}}], env: [
  {name: A, valueFrom: &ref {secretKeyRef: {name: one, key: a}}}, {name: L_Y, value: Bearer $(L_Y)}, {name: B., valueFrom: *ref}]}]}`, large).Spec.Containers[0]
	var copies []string
	for _, variable := range c.Env[3:] {
		copies = append(copies, variable.Name)
	}
	for _, source := range c.EnvFrom[2:] {
		copies = append(copies, source.Prefix+"* of "+source.SecretRef.Name)
	}
	require.Equal(t, copies, []string{"MILLRACE_SECRET_1_L_Y..Y", "MILLRACE_SECRET_2_B...a", "MILLRACE_SECRET_3_* of small"})
	require.Equal(t, slices.Contains(c.Args, "-variables=L_X..X=A"), true)
}

func TestCacheCheckKnowsASidecarsSecrets(t *testing.T) {
	var scan pod.StepAddition
	podOf("", `{steps: [{image: i, command: [c]}], sidecars: [{name: s, image: i, command: [c], `+fromSecret+`}]}`, func(in *pod.Input) {
		in.Config.Features = append(in.Config.Features, pod.Feature{Add: func(d *pod.Draft) (a pod.Addition) { scan = Scan(d); return a }})
	})
	require.Equal(t, len(scan.EnvFrom), 1)
	require.Equal(t, slices.Contains(scan.Flags, "-only_named"), false)
}

func TestCacheCheckFailsIfATaskWithSecretsRunsInParallel(t *testing.T) {
	var scan pod.StepAddition
	podOf(crds.AnnotationSecretFiles+": 'parallel:login'", `{workspaces: [{name: w}], steps: [{image: i, command: [c]}]}`, func(in *pod.Input) {
		in.Run.Labels = map[string]string{crds.LabelPipelineTask: "reader"}
		in.Run.Spec.Workspaces = []crds.WorkspaceBinding{{Name: "w", PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "c"}}}
		in.Config.Features = append(in.Config.Features, pod.Feature{Add: func(d *pod.Draft) (a pod.Addition) { scan = Scan(d); return a }})
	})
	require.Contains(t, strings.Join(scan.Flags, " "), `-incomplete=task "login" may leave secrets`)
}
