package taskrun

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/engine/placement"
	"millrace/internal/formats/layout"
	"millrace/test/util/fixture"
	"millrace/test/util/reconciletest"
)

// An scc holds the rules that differ between OpenShift's pipelines-scc and restricted-v2. The rules that they share are in [scc.violations].
type scc struct {
	name         string
	anyUser      bool // any UID is allowed; if false, the UID must come from the namespace's range
	seccomp      bool // the RuntimeDefault profile is allowed; if false, no profile is allowed
	imageVolumes bool
	capability   corev1.Capability // the only one that a container may add
}

var (
	pipelinesSCC  = scc{name: "pipelines-scc", anyUser: true, capability: "SETFCAP"}
	restrictedSCC = scc{name: "restricted-v2", seccomp: true, imageVolumes: true, capability: "NET_BIND_SERVICE"}
)

// violations returns why the SCC rejects a pod. Any fsGroup or SELinux option counts as a violation, because no test
// uses a value from the namespace's range. Dropped capabilities are not checked, because admission fills them in.
func (s scc) violations(pod corev1.PodSpec) (found []string) {
	forbid := func(violated bool, what string) {
		if violated {
			found = append(found, what)
		}
	}
	badProfile := func(p *corev1.SeccompProfile) bool {
		return p != nil && (!s.seccomp || p.Type != corev1.SeccompProfileTypeRuntimeDefault)
	}
	shared := cmp.Or(pod.SecurityContext, &corev1.PodSecurityContext{})
	forbid(pod.HostNetwork || pod.HostPID || pod.HostIPC, "host namespace")
	forbid(shared.FSGroup != nil || shared.SELinuxOptions != nil, "fsGroup or seLinuxOptions")
	forbid(badProfile(shared.SeccompProfile), "seccompProfile")
	for _, v := range pod.Volumes {
		forbid(v.ConfigMap == nil && v.CSI == nil && v.DownwardAPI == nil && v.EmptyDir == nil && v.Ephemeral == nil &&
			v.PersistentVolumeClaim == nil && v.Projected == nil && v.Secret == nil && (v.Image == nil || !s.imageVolumes), "volume "+v.Name)
	}
	for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
		own := cmp.Or(c.SecurityContext, &corev1.SecurityContext{})
		if user := cmp.Or(own.RunAsUser, shared.RunAsUser); user != nil && !s.anyUser {
			found = append(found, fmt.Sprintf("%s.runAsUser: Invalid value: %d", c.Name, *user))
		}
		forbid(*cmp.Or(own.Privileged, new(false)) || *cmp.Or(own.AllowPrivilegeEscalation, new(false)), c.Name+".privileged")
		forbid(own.SELinuxOptions != nil, c.Name+".seLinuxOptions")
		forbid(badProfile(own.SeccompProfile), c.Name+".seccompProfile")
		forbid(slices.ContainsFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.HostPort != 0 }), c.Name+".hostPort")
		for _, added := range cmp.Or(own.Capabilities, &corev1.Capabilities{}).Add {
			forbid(added != s.capability, c.Name+".capabilities: "+string(added))
		}
	}
	return found
}

// admit imitates SCC admission: it returns the name of the first usable SCC that allows the whole pod.
func admit(pod corev1.PodSpec, usable []scc) (string, error) {
	var all []string
	for _, s := range usable {
		violations := s.violations(pod)
		if len(violations) == 0 {
			return s.name, nil
		}
		all = append(all, violations...)
	}
	cause := errors.New("unable to validate against any security context constraint: " + strings.Join(all, ", "))
	return "", apierrors.NewForbidden(corev1.Resource("pods"), "run-pod", cause)
}

// runWithSCCs reconciles a new run. The outcome is the name of the SCC that admitted its pod or, if none did, the reason of the run's condition.
func runWithSCCs(t *testing.T, config Config, run string, usable ...scc) (w *world, outcome string) {
	t.Helper()
	w = newWorldWithRun(t, run)
	config.EntrypointImage, config.Alpha = "entry", true
	w.settings.Config = config
	w.Respond = func(r *reconciletest.Request) (_ []byte, err error) {
		if r.Verb == "create" && r.Kind == "Pod" {
			var pod corev1.Pod
			fixture.Check(json.Unmarshal(r.Body, &pod))
			if outcome, err = admit(pod.Spec, usable); err != nil {
				return nil, err
			}
		}
		return w.respond(r)
	}
	w.Do("reconcile")
	return w, cmp.Or(outcome, w.run().Succeeded().Reason)
}

func runWith(annotations, spec string) string {
	return "metadata: {name: run, annotations: {" + annotations + "}}\nspec: {" + spec + "}"
}

func registryRun(podTemplate string) string {
	return runWith(crds.AnnotationWorkspaceRepository+": r.example/files", "podTemplate: {"+podTemplate+"}, "+
		"workspaces: [{name: w, volumeClaimTemplate: {spec: {}}}], taskSpec: {workspaces: [{name: w}], steps: [{image: x, script: x}]}")
}

func TestPodsStayWithinThePipelinesSCC(t *testing.T) {
	const (
		sidecar = "taskSpec: {sidecars: [{name: s, image: x, script: x}], steps: [{image: x, script: x}]}"
		results = "taskSpec: {results: [{name: r}], steps: [{image: x, script: x}]}"
		buildah = "taskSpec: {steps: [{image: x, script: x, securityContext: {runAsUser: 0, capabilities: {add: [SETFCAP]}}}]}"
		subdir  = "workspaces: [{name: w, persistentVolumeClaim: {claimName: c}}], " +
			"taskSpec: {workspaces: [{name: w}], steps: [{image: x, script: x, workingDir: /workspace/w/a, securityContext: {runAsUser: 7}}]}"
		// helper is the task that the command "millrace run" uses to copy files if it cannot borrow the image of one of the run's steps.
		helper = "taskSpec: {steps: [{image: '" + crds.ImageEntrypoint + "', command: [" + crds.PathLocalHelper + "], securityContext: " +
			"{runAsNonRoot: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}}}]}"
		rejected = string(crds.TaskRunReasonPodAdmissionFailed)
	)
	for name, test := range map[string]struct {
		config     Config
		run        string
		containers int
		unadapted  string // the outcome without Config.OpenShift
	}{
		"one step":             {Config{}, runWith("", inlineTask), 2, "restricted-v2"},
		"init container":       {Config{Mode: ModeInitContainer}, runWith("", inlineTask), 2, "restricted-v2"},
		"root step":            {Config{}, runWith("", buildah), 2, rejected},
		"root pod":             {Config{}, runWith("", inlineTask+", podTemplate: {securityContext: {runAsUser: 0}}"), 2, rejected},
		"sidecar":              {Config{}, runWith("", sidecar), 3, "restricted-v2"},
		"native sidecar":       {Config{NativeSidecars: true}, runWith("", sidecar), 3, "restricted-v2"},
		"results sidecar":      {Config{ResultsFrom: ResultsFromLogs}, runWith("", results), 3, "restricted-v2"},
		"working directory":    {Config{}, runWith("", subdir), 4, rejected},
		"breakpoint":           {Config{}, runWith("", inlineTask+", debug: {breakpoints: {onFailure: enabled}}"), 2, "restricted-v2"},
		"millrace run --debug": {Config{}, runWith(crds.AnnotationDebug+": 'true'", inlineTask), 2, "restricted-v2"},
		"millrace run helper":  {Config{}, runWith("", helper), 2, "restricted-v2"},
		"transfer":             {Config{}, registryRun(""), 4, "restricted-v2"},
		"non-root transfer":    {Config{}, registryRun("securityContext: {runAsNonRoot: true, runAsUser: 7}"), 4, rejected},
	} {
		t.Run(name, func(t *testing.T) {
			if _, got := runWithSCCs(t, test.config, test.run, pipelinesSCC, restrictedSCC); got != test.unadapted {
				t.Errorf("without detection: got %s, want %s", got, test.unadapted)
			}
			test.config.OpenShift = true
			w, got := runWithSCCs(t, test.config, test.run, pipelinesSCC, restrictedSCC)
			if got != "pipelines-scc" {
				t.Fatalf("got %s: %s", got, w.run().Succeeded().Message)
			}
			if n := len(w.pod().Spec.InitContainers) + len(w.pod().Spec.Containers); n != test.containers {
				t.Errorf("checked %d containers, want %d", n, test.containers)
			}
		})
	}
}

func TestRestrictedSCCAdmitsPodsThatNeedNoRoot(t *testing.T) {
	both, restricted := []scc{pipelinesSCC, restrictedSCC}, []scc{restrictedSCC}
	for name, test := range map[string]struct {
		config Config
		run    string
		usable []scc
	}{
		"one step":                       {Config{OpenShift: true}, runWith("", inlineTask), restricted},
		"non-root transfer":              {Config{OpenShift: true}, registryRun("securityContext: {runAsNonRoot: true}"), restricted},
		"set-security-context":           {Config{OpenShift: true, SetSecurityContext: true}, runWith("", inlineTask), both},
		"set-security-context, transfer": {Config{OpenShift: true, SetSecurityContext: true}, registryRun(""), both},
		"image volume on request":        {Config{OpenShift: true, Mode: ModeImageVolume}, runWith("", inlineTask), both},
	} {
		if w, got := runWithSCCs(t, test.config, test.run, test.usable...); got != "restricted-v2" {
			t.Errorf("%s: got %s: %s", name, got, w.run().Succeeded().Message)
		}
	}
}

func TestTransfersRunAsTheAssignedUserIfRootIsRejected(t *testing.T) {
	for container, run := range map[string]string{
		layout.PullContainer:    registryRun(""),
		layout.RestoreContainer: runWith(crds.AnnotationCache+": npm, "+crds.AnnotationCacheRepository+": r.example/caches", inlineTask),
	} {
		w, got := runWithSCCs(t, Config{OpenShift: true}, run, restrictedSCC)
		if got != "restricted-v2" {
			t.Fatalf("%s: got %s: %s", container, got, w.run().Succeeded().Message)
		}
		if !slices.ContainsFunc(w.pod().Spec.InitContainers, func(c corev1.Container) bool { return c.Name == container }) {
			t.Errorf("the pod lacks %s", container)
		}
	}
	w, _ := runWithSCCs(t, Config{OpenShift: true}, registryRun("securityContext: {runAsUser: 0}"), restrictedSCC)
	if got := w.run().Succeeded(); got.Reason != string(crds.TaskRunReasonPodAdmissionFailed) || !strings.Contains(got.Message, "step-unnamed-0.runAsUser") {
		t.Errorf("a run that asks for root: got %+v, want PodAdmissionFailed with the step's name", got)
	}
}

func TestImageVolumeFallbackRecognisesAnSCCRejection(t *testing.T) {
	older := restrictedSCC
	older.imageVolumes = false
	if w, got := runWithSCCs(t, Config{}, runWith("", inlineTask), older); got != "restricted-v2" || len(w.pod().Spec.InitContainers) != 1 {
		t.Errorf("got %s, want a pod with an init container", got)
	}
}

func TestPullOnOpenShiftIsRootAndTrustsTheOperatorsCABundles(t *testing.T) {
	w, _ := runWithSCCs(t, Config{OpenShift: true}, registryRun(""), pipelinesSCC)
	pod := w.pod().Spec
	pull, sources := pod.InitContainers[1], pod.Volumes[len(pod.Volumes)-1].Projected.Sources
	mount := pull.VolumeMounts[len(pull.VolumeMounts)-1]
	if pull.Name != layout.PullContainer || *pull.SecurityContext.RunAsUser != 0 || pull.SecurityContext.Capabilities != nil {
		t.Errorf("%s cannot restore the files' owners: %v", pull.Name, pull.SecurityContext)
	}
	if mount.Name != pod.Volumes[len(pod.Volumes)-1].Name || !slices.Contains(pull.Env, corev1.EnvVar{Name: "SSL_CERT_DIR", Value: mount.MountPath}) {
		t.Errorf("got the mount %v and the variables %v", mount, pull.Env)
	}
	for i, want := range []string{"config-trusted-cabundle ca-bundle.crt true", "config-service-cabundle service-ca.crt true"} {
		if got := fmt.Sprint(sources[i].ConfigMap.Name, " ", sources[i].ConfigMap.Items[0].Key, " ", *sources[i].ConfigMap.Optional); got != want {
			t.Errorf("got the source %s, want %s", got, want)
		}
	}
}

// On OpenShift every pod gets an fsGroup. Starting a pod early (prestart) would therefore change file ownership on a PVC that an earlier task still uses.
func TestPrestartOnOpenShiftStaysWithinThePipelinesSCCAndOffSharedPVCs(t *testing.T) {
	const onPVC = "workspaces: [{name: w, persistentVolumeClaim: {claimName: c}}]"
	for run, want := range map[string]bool{
		"workspaces: [{name: w, emptyDir: {}}]": true,
		onPVC:                                   false,
		onPVC + ", podTemplate: {securityContext: {fsGroupChangePolicy: OnRootMismatch}}": true,
	} {
		w := newWorld(t)
		w.settings.OpenShift = true
		w.Do("prestart\nspec: {taskSpec: {workspaces: [{name: w}], steps: [{name: a, image: busybox, command: [echo]}]}, " + run + "}")
		pod := w.pod()
		if (pod != nil) != want {
			t.Errorf("%s: prestarted: %t, want %t", run, pod != nil, want)
		} else if want && len(pipelinesSCC.violations(pod.Spec)) > 0 {
			t.Errorf("%s: %q", run, pipelinesSCC.violations(pod.Spec))
		}
	}
}

// If an SCC rejected the affinity assistant's pod, the run would hang: only the StatefulSet controller would see the error.
func TestAffinityAssistantIsAdmittedOnOpenShift(t *testing.T) {
	for _, test := range []struct {
		user    *int64
		nonRoot bool
		want    scc
	}{
		{nil, false, pipelinesSCC}, {nil, false, restrictedSCC}, {nil, true, restrictedSCC},
		{new(int64(0)), false, pipelinesSCC}, {new(int64(65532)), false, pipelinesSCC},
	} {
		run := &crds.PipelineRun{}
		run.Spec.TaskRunTemplate.PodTemplate = &crds.PodTemplate{SecurityContext: &corev1.PodSecurityContext{RunAsUser: test.user}}
		set := placement.Config{OpenShift: true, NonRoot: test.nonRoot}.Assistant(run, metav1.OwnerReference{}, []string{"disk"})
		if got := test.want.violations(set.Spec.Template.Spec); len(got) > 0 {
			t.Errorf("%+v: %q", test, got)
		}
	}
}

func TestControllerPodMeetsTheRestrictedSCC(t *testing.T) {
	var deployment appsv1.Deployment
	if err := yaml.UnmarshalStrict(fixture.Must(os.ReadFile("../../../manifests/base/deployment.yaml")), &deployment); err != nil {
		t.Fatal(err)
	}
	if pod := deployment.Spec.Template.Spec; len(pod.Containers) == 0 || len(restrictedSCC.violations(pod)) > 0 {
		t.Errorf("%d containers, violations: %q", len(pod.Containers), restrictedSCC.violations(pod))
	}
}
