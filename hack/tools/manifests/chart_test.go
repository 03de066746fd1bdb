package main

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// A chartTest renders the chart with Helm, without a cluster.
type chartTest struct {
	helm, dir string
	overlays  map[string][]byte
}

// Rendering is slow, so the subtests share one chart.
func TestHelmChart(t *testing.T) {
	c := chartTest{helm: cmp.Or(os.Getenv("HELM"), "helm"), dir: filepath.Join(t.TempDir(), "chart"), overlays: map[string][]byte{}}
	if _, err := exec.LookPath(c.helm); err != nil && c.helm == "helm" {
		t.Skip("needs Helm; export HELM=$(hack/helm.sh)")
	}
	release := Release{Image: image, Version: "1.2.3"}
	for _, name := range []string{"single", "ha", "trial", "controller-only", "monitoring"} {
		c.overlays[name] = renderedYAML(t, name, release)
	}
	must(t, writeChart(c.dir, c.overlays, release.Version))
	t.Run("EqualsTheOverlays", c.checkEqualsOverlays)
	t.Run("MovesToAnyNamespace", c.checkOtherNamespace)
	t.Run("AppliesValues", c.checkValues)
	t.Run("RejectsBadValues", c.checkBadValues)
}

func (c chartTest) template(t *testing.T, namespace, values string) ([]byte, error) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), c.helm, "template", "millrace", c.dir, "--namespace", namespace, "--kube-version", "1.33.0", "--values", "-")
	var stderr bytes.Buffer
	cmd.Stdin, cmd.Stderr = strings.NewReader(values), &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, &stderr)
	}
	return bytes.TrimPrefix(out, []byte("---\n")), nil
}

func (c chartTest) render(t *testing.T, namespace, values string) []byte {
	t.Helper()
	out, err := c.template(t, namespace, values)
	must(t, err)
	return out
}

// byName indexes the objects of YAML streams by kind and name.
func byName(t *testing.T, streams ...[]byte) map[string]object {
	t.Helper()
	objects, err := parseObjects(bytes.Join(streams, []byte("\n---\n")))
	must(t, err)
	found := map[string]object{}
	for _, o := range objects {
		u := unstructured.Unstructured{Object: o}
		found[u.GetKind()+"/"+u.GetName()] = o
	}
	return found
}

// The chart must match the kustomize overlays, except that it omits the release's Namespace.
func (c chartTest) checkEqualsOverlays(t *testing.T) {
	dir := t.TempDir()
	must(t, os.CopyFS(filepath.Join(dir, "migrated"), os.DirFS(filepath.Join(manifestsDir, "components", "migrated"))))
	must(t, os.WriteFile(filepath.Join(dir, "single.yaml"), c.overlays["single"], 0o644))
	must(t, os.WriteFile(filepath.Join(dir, "kustomization.yaml"), []byte("{resources: [single.yaml], components: [migrated]}"), 0o644))
	migrated, err := runKustomize(dir)
	must(t, err)
	withSettings := c.render(t, defaultNamespace, "{settings: {feature-flags: {coschedule: disabled}}}")
	for _, settings := range of[corev1.ConfigMap](decoded(t, "settings", withSettings)) {
		if settings.Name != "pipelines-info" {
			checkKept(t, "the chart", settings)
		}
	}
	for values, overlays := range map[string][][]byte{
		"{}":               {c.overlays["single"]},
		"{migrated: true}": {migrated},
		"{replicas: 2, monitoring: {enabled: true}}": {c.overlays["ha"], c.overlays["monitoring"]},
		"{mode: trial}":           {c.overlays["trial"]},
		"{mode: controller-only}": {c.overlays["controller-only"]},
	} {
		want := byName(t, overlays...)
		delete(want, "Namespace/tekton-pipelines")
		if diff := gocmp.Diff(want, byName(t, c.render(t, defaultNamespace, values))); diff != "" {
			t.Errorf("with the values %s (-overlay +chart):\n%s", values, diff)
		}
	}
}

func (c chartTest) checkOtherNamespace(t *testing.T) {
	alone := regexp.MustCompile(defaultNamespace + `[^-|)]`) // matches the namespace, but not a longer name or a regexp that starts with it
	for _, values := range []string{"{replicas: 2, monitoring: {enabled: true}}", "{mode: controller-only}"} {
		text := c.render(t, "123", values) // a valid namespace name that YAML would read as a number if it were unquoted
		if namespaces := of[corev1.Namespace](decoded(t, values, text)); len(namespaces) > 0 {
			t.Errorf("%s: the chart creates the namespace %s", values, namespaces[0].Name)
		}
		// "tekton-pipelines" is also a CRD category and the value of the managed-by label. Ignore those two uses.
		text = bytes.ReplaceAll(text, []byte("- tekton\n    - tekton-pipelines\n"), nil)
		for line := range strings.Lines(string(text)) {
			if alone.MatchString(line) && !strings.Contains(line, "managed-by") {
				t.Errorf("%s: this line still names the default namespace; extend replaceNamespace: %s", values, line)
			}
		}
	}
}

func (c chartTest) checkValues(t *testing.T) {
	objects := decoded(t, "values", c.render(t, defaultNamespace, `
image: {repository: mirror.example/millrace, tag: "2@sha256:abc", pullPolicy: Always}
imagePullSecrets: [{name: pull}]
replicas: 3
resources: {limits: {memory: 1Gi}}
nodeSelector: {pool: ci}
affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 7, preference: {}}]}}
tolerations: [{key: ci, operator: Exists}]
topologySpreadConstraints: [{maxSkew: 2, topologyKey: rack, whenUnsatisfiable: DoNotSchedule}]
priorityClassName: high
podLabels: {team: ci}
podAnnotations: {prometheus.io/scrape: "false"}
serviceAccount: {annotations: {role: builder}}
initContainers: [{name: helper, image: helper}]
volumes: [{name: bin, emptyDir: {}}]
volumeMounts: [{name: bin, mountPath: /bin}]
flags: {tracing-sampling-rate-per-million: 1000000, resolvers: [a, b], leader-elect: false}
env: [{name: MEMORY_LIMIT_MIB, value: "900"}, {name: EXTRA, value: x}]
settings:
  feature-flags: {max-result-size: 1048576, enable-artifacts: false, disable-inline-spec: ""}
  config-defaults: {default-pod-template: {nodeSelector: {a: b}}, default-service-account: "no"}
pruning: {enabled: true}
monitoring: {enabled: true, labels: {release: prometheus}}`))
	want := the[appsv1.Deployment](t, decoded(t, "defaults", c.render(t, defaultNamespace, "{replicas: 2, pruning: {enabled: true}, image: {tag: two}}")))
	pod := &want.Spec.Template.Spec
	container := &pod.Containers[0]
	if container.Image != "registry.example:5000/ci/millrace:two" {
		t.Errorf("with image.tag=two, the image is %s", container.Image)
	}
	want.Spec.Replicas = new(int32(3))
	want.Spec.Template.Labels["team"], want.Spec.Template.Annotations["prometheus.io/scrape"] = "ci", "false"
	pod.ImagePullSecrets, pod.PriorityClassName, pod.NodeSelector["pool"] = []corev1.LocalObjectReference{{Name: "pull"}}, "high", "ci"
	pod.Affinity.NodeAffinity = &corev1.NodeAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.PreferredSchedulingTerm{{Weight: 7}}}
	pod.Tolerations = append(pod.Tolerations, corev1.Toleration{Key: "ci", Operator: "Exists"})
	pod.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{MaxSkew: 2, TopologyKey: "rack", WhenUnsatisfiable: "DoNotSchedule"}}
	pod.InitContainers = append(pod.InitContainers, corev1.Container{Name: "helper", Image: "helper"})
	pod.Volumes = append(pod.Volumes, corev1.Volume{Name: "bin", EmptyDir: &corev1.EmptyDirVolumeSource{}})
	container.Image, container.ImagePullPolicy = "mirror.example/millrace:2@sha256:abc", "Always"
	container.Resources.Limits["memory"] = resource.MustParse("1Gi")
	container.VolumeMounts = append(container.VolumeMounts, corev1.VolumeMount{Name: "bin", MountPath: "/bin"})
	container.Args = append(container.Args, "--leader-elect=false", "--resolvers=a,b", "--tracing-sampling-rate-per-million=1000000")
	limit := slices.IndexFunc(container.Env, func(v corev1.EnvVar) bool { return v.Name == "MEMORY_LIMIT_MIB" })
	container.Env[limit] = corev1.EnvVar{Name: "MEMORY_LIMIT_MIB", Value: "900"}
	container.Env = append(container.Env, corev1.EnvVar{Name: "EXTRA", Value: "x"})

	configMaps, rules := of[corev1.ConfigMap](objects), named(t, of[rbacv1.ClusterRole](objects), "millrace-controller").Rules
	for what, pair := range map[string][2]any{
		"the Deployment": {want, the[appsv1.Deployment](t, objects)},
		"feature-flags": {
			map[string]string{"max-result-size": "1048576", "enable-artifacts": "false", "disable-inline-spec": ""}, named(t, configMaps, "feature-flags").Data,
		},
		"config-defaults": {
			map[string]string{"default-pod-template": "nodeSelector:\n  a: b", "default-service-account": "no"}, named(t, configMaps, "config-defaults").Data,
		},
		"the settings' policy":    {"keep", named(t, configMaps, "feature-flags").Annotations["helm.sh/resource-policy"]},
		"the ServiceAccount":      {"builder", named(t, of[corev1.ServiceAccount](objects), "millrace-controller").Annotations["role"]},
		"the dashboard's label":   {"prometheus", named(t, configMaps, "millrace-dashboard").Labels["release"]},
		"the PodDisruptionBudget": {1, len(of[policyv1.PodDisruptionBudget](objects))},
		"pruning's permissions":   {true, slices.ContainsFunc(rules, func(r rbacv1.PolicyRule) bool { return slices.Equal(r.Verbs, []string{"delete"}) })},
	} {
		if diff := gocmp.Diff(pair[0], pair[1]); diff != "" {
			t.Errorf("%s (-want +got):\n%s", what, diff)
		}
	}
}

func (c chartTest) checkBadValues(t *testing.T) {
	c.render(t, defaultNamespace, `{flags: {workers: $(WORKERS), drain-timeout: 1m30s, resync-period: 0, v: [2], leader-elect: "False"},
settings: {feature-flags: {enable-api-fields: Alpha, coschedule: "", enable-artifacts: 1}, config-defaults: {default-timeout-minutes: " 90"}}}`)
	for values, want := range map[string]string{
		"{replica: 2}":                                                       "replica",
		"{mode: tiral}":                                                      "controller-only",
		"{image: {tga: x}}":                                                  "tga",
		"{resources: {limits: {memroy: 1Gi}}}":                               "memroy",
		"{flags: {workers: many}}":                                           "workers",
		"{flags: {logging-format: jsn}}":                                     "logging-format",
		"{flags: {drain-timeout: 30}}":                                       "drain-timeout",
		"{settings: {feature-flags: {enable-api-fields: alfa}}}":             "enable-api-fields",
		"{settings: {feature-flags: {disable-creds-init: ture}}}":            "disable-creds-init",
		"{settings: {config-defaults: {default-timeout-minutes: 1h}}}":       "default-timeout-minutes",
		"{flags: {wrokers: 1}}":                                              "wrokers",
		"{settings: {feature-flags: {disable-cred-init: true}}}":             "disable-cred-init",
		"{mode: trial, settings: {feature-flags: {enable-artifacts: true}}}": "settings.feature-flags is not allowed in mode trial",
		"{mode: controller-only, settings: {config-defaults: {default-timeout-minutes: 1}}}": "settings.config-defaults is not allowed in mode controller-only",
		"{flags: {mode: trial}}":              "flags.mode is not allowed; set the value mode instead",
		`{env: [{name: SHARDS, value: "4"}]}`: "env SHARDS is not allowed",
		"{flags: {prune-interval: 1m}}":       "pruning.enabled=true",
	} {
		if _, err := c.template(t, defaultNamespace, values); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want one with %q", values, err, want)
		}
	}
}
