package main

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	monitoringv1 "github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/v1"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/yaml"
)

const (
	image, version = "registry.example:5000/ci/millrace:v1", "v0.1.0-0-gabcdef1"
	runbooks       = "https://git.example/ci/millrace/docs/operate/monitoring.md?plain=0"
)

// decoder returns a decoder that rejects unknown and duplicate fields.
func decoder(t *testing.T) runtime.Decoder {
	t.Helper()
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{
		corev1.AddToScheme, appsv1.AddToScheme, rbacv1.AddToScheme, policyv1.AddToScheme, networkingv1.AddToScheme,
		admissionv1.AddToScheme, apiextensionsv1.AddToScheme, monitoringv1.AddToScheme,
	} {
		must(t, add(scheme))
	}
	return serializer.NewCodecFactory(scheme, serializer.EnableStrict).UniversalDeserializer()
}

// renderedYAML renders an overlay.
func renderedYAML(t *testing.T, overlay string, release Release) []byte {
	t.Helper()
	roots, err := Overlays(manifestsDir)
	must(t, err)
	text, err := Render(roots[overlay], release)
	must(t, err)
	return text
}

// rendered renders an overlay and returns its objects.
func rendered(t *testing.T, overlay string) []runtime.Object {
	t.Helper()
	return decoded(t, overlay, renderedYAML(t, overlay, Release{Image: image, Version: version, Runbooks: runbooks}))
}

// decoded strictly decodes every document in a YAML stream.
func decoded(t *testing.T, what string, text []byte) (objects []runtime.Object) {
	t.Helper()
	decode := decoder(t)
	for docs := yaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(text))); ; {
		doc, err := docs.Read()
		if errors.Is(err, io.EOF) {
			return objects
		} else if err != nil {
			t.Fatal(err)
		}
		object, _, err := decode.Decode(doc, nil, nil)
		if err != nil {
			t.Fatalf("%s: %v\n%s", what, err, doc)
		}
		objects = append(objects, object)
	}
}

// withComponent renders a component on top of the ha overlay, because a component that has only patches cannot be rendered alone.
func withComponent(t *testing.T, name string) []runtime.Object {
	t.Helper()
	above := t.TempDir()
	text, err := kustomization(above, filepath.Join(manifestsDir, "overlays", "ha"), Release{Image: image, Version: version})
	must(t, err)
	overlay := regexp.MustCompile(`resources: \[(.*)\]`).FindStringSubmatch(text)[1]
	text += "components: [" + filepath.Join(overlay, "..", "..", "components", name) + "]\n"
	return decoded(t, name, kustomized(t, above, text))
}

// kustomized saves text as the kustomization of dir, and builds it.
func kustomized(t *testing.T, dir, text string) []byte {
	t.Helper()
	must(t, os.WriteFile(filepath.Join(dir, "kustomization.yaml"), []byte(text), 0o644))
	built, err := runKustomize(dir)
	if err != nil {
		t.Fatalf("%v:\n%s", err, text)
	}
	return built
}

// of returns the objects of type T.
func of[T any](objects []runtime.Object) (found []*T) {
	for _, each := range objects {
		if object, is := any(each).(*T); is {
			found = append(found, object)
		}
	}
	return found
}

// the[T] returns the only object of type T, and fails the test unless there is exactly one.
func the[T any](t *testing.T, objects []runtime.Object) *T {
	t.Helper()
	found := of[T](objects)
	if len(found) != 1 {
		t.Fatalf("there are %d of %T: want one", len(found), *new(T))
	}
	return found[0]
}

// overlays maps each overlay's name to its rendered objects.
type overlays map[string][]runtime.Object

// Rendering is slow, so the subtests share one rendering of each overlay.
func TestRenderedOverlaysAreValid(t *testing.T) {
	in := overlays{}
	roots, err := Overlays(manifestsDir)
	must(t, err)
	for name := range roots {
		in[name] = rendered(t, name)
	}
	components, err := os.ReadDir(filepath.Join(manifestsDir, "components"))
	must(t, err)
	for _, each := range components {
		in["ha with "+each.Name()] = withComponent(t, each.Name())
	}
	t.Run("ObjectsDecodeAndHaveCommonLabels", func(t *testing.T) { checkObjectsAndLabels(t, in) })
	t.Run("SelectorsAndPortsMatchTheDeployment", func(t *testing.T) { checkSelectorsAndPorts(t, in) })
	t.Run("HAOverlayUsesLeaderElection", func(t *testing.T) { checkLeaderElection(t, in) })
	t.Run("ShardCountMatchesReplicas", func(t *testing.T) { checkShardCount(t, in["sharded"], 4) })
	t.Run("ImageOverrideIsApplied", func(t *testing.T) { checkImageOverride(t, in) })
	t.Run("GoMemoryLimitIsBelowTheContainerLimit", func(t *testing.T) { checkGoMemoryLimit(t, in) })
	t.Run("NamespacedOverlayNeedsNoClusterRole", func(t *testing.T) { checkNamespacedOverlay(t, in) })
	t.Run("NetworkPolicyOpensOnlyExpectedPorts", func(t *testing.T) { checkNetworkPolicy(t, in) })
	t.Run("DashboardRolesMatchOurs", func(t *testing.T) { dashboardRolesMatchOurs(t, in) })
	t.Run("MigrationKeepsMetricsAndCacheRoles", func(t *testing.T) { migrationKeepsMetricsAndCacheRoles(t, in) })
	t.Run("ApplyResetsNoSettings", func(t *testing.T) { applyResetsNoSettings(t, in) })
	t.Run("PolicyProtectsCRDsAndNamespaces", func(t *testing.T) { checkDataPolicy(t, in) })
	t.Run("CRDsAndNamespacesAreNeverPruned", func(t *testing.T) { checkNeverPruned(t, in) })
	t.Run("TrialFailsClosed", func(t *testing.T) { checkTrialFailsClosed(t, in) })
	t.Run("RunsOnLinuxWithAnyUID", func(t *testing.T) { runsOnLinuxWithAnyUID(t, in) })
	t.Run("AggregatedRolesCoverTektonResources", func(t *testing.T) { checkAggregatedRoles(t, in) })
	t.Run("DebugAccountCanOnlyReadDebugEndpoints", func(t *testing.T) { checkDebugAccount(t, in) })
}

func checkObjectsAndLabels(t *testing.T, in overlays) {
	t.Helper()
	least := map[string]int{"single": 28, "ha": 29, "sharded": 31, "trial": 24, "controller-only": 24, "namespaced": 8, "monitoring": 3, "crds": 7,
		"ha with monitoring": 32, "ha with tracing": 29}
	for name := range least {
		if in[name] == nil {
			t.Errorf("%s is not rendered", name)
		}
	}
	for overlay, objects := range in {
		if want := cmp.Or(least[overlay], least["single"]); len(objects) < want {
			t.Errorf("%s: has %d objects: want %d at least", overlay, len(objects), want)
		}
		for _, each := range objects {
			object, is := each.(metav1.Object)
			if !is || object.GetLabels()["app.kubernetes.io/version"] != version || object.GetLabels()["app.kubernetes.io/part-of"] != partOf(object) {
				t.Errorf("%s: %T %s lacks the version or part-of label: %v", overlay, each, object.GetName(), object.GetLabels())
			}
		}
	}
}

// The other tests rely on strict decoding to catch misspelled fields in the manifests.
func TestManifestDecoderRejectsUnknownField(t *testing.T) {
	for _, doc := range []string{
		"apiVersion: policy/v1\nkind: PodDisruptionBudget\nspec: {maxUnavailible: 1}",
		"apiVersion: monitoring.coreos.com/v1\nkind: PodMonitor\nspec: {podMetricsEndpoints: [{ports: metrics}]}",
		"apiVersion: v1\nkind: Service\nspec: {type: ClusterIP, type: NodePort}",
	} {
		if _, _, err := decoder(t).Decode([]byte(doc), nil, nil); !runtime.IsStrictDecodingError(err) {
			t.Errorf("%v:\n%s", err, doc)
		}
	}
}

// A manifest that no kustomization lists would never be installed.
func TestEveryFileIsInAKustomization(t *testing.T) {
	n := 0
	err := filepath.WalkDir(manifestsDir, func(path string, entry os.DirEntry, err error) error {
		if err != nil || entry.IsDir() || entry.Name() == "kustomization.yaml" {
			return err
		}
		n++
		text, err := os.ReadFile(filepath.Join(filepath.Dir(path), "kustomization.yaml"))
		if err != nil {
			return err
		}
		if !strings.Contains(string(text), entry.Name()) {
			t.Errorf("%s is named in no kustomization", path)
		}
		return nil
	})
	if err != nil || n < 10 {
		t.Errorf("looked at %d files: %v", n, err)
	}
}

// The API server accepts a selector or port name that matches no pod, so such a mistake would go unnoticed.
func checkSelectorsAndPorts(t *testing.T, in overlays) {
	t.Helper()
	objects := slices.Concat(in["ha"], in["monitoring"])
	pod := the[appsv1.Deployment](t, objects).Spec.Template
	ports := map[string]bool{}
	for _, p := range pod.Spec.Containers[0].Ports {
		ports[p.Name] = true
	}
	finds := func(what string, selector *metav1.LabelSelector, names ...string) {
		t.Helper()
		s, err := metav1.LabelSelectorAsSelector(selector)
		if err != nil || s.Empty() || !s.Matches(labels.Set(pod.Labels)) {
			t.Errorf("%s: %v does not match the Deployment's pod labels %v: %v", what, selector, pod.Labels, err)
		}
		for _, name := range names {
			if !ports[name] {
				t.Errorf("%s: the pods have no port %q", what, name)
			}
		}
	}
	for _, service := range of[corev1.Service](objects) {
		for _, p := range service.Spec.Ports {
			finds("Service "+service.Name, &metav1.LabelSelector{MatchLabels: service.Spec.Selector}, p.TargetPort.String())
		}
	}
	policy := the[networkingv1.NetworkPolicy](t, objects)
	for _, rule := range policy.Spec.Ingress {
		for _, p := range rule.Ports {
			finds("NetworkPolicy", &policy.Spec.PodSelector, p.Port.String())
		}
	}
	monitor := the[monitoringv1.PodMonitor](t, objects)
	finds("PodMonitor", &monitor.Spec.Selector, *monitor.Spec.PodMetricsEndpoints[0].Port)
	if job := pod.Labels[monitor.Spec.JobLabel]; job != "millrace" {
		t.Errorf("the job of the metrics is %q, and rules ask for millrace", job)
	}
	finds("PodDisruptionBudget", the[policyv1.PodDisruptionBudget](t, objects).Spec.Selector)
	var topologies []string
	for _, spread := range pod.Spec.TopologySpreadConstraints {
		finds("spread over "+spread.TopologyKey, spread.LabelSelector)
		topologies = append(topologies, spread.TopologyKey)
	}
	for _, preferred := range pod.Spec.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution {
		finds("anti-affinity", preferred.PodAffinityTerm.LabelSelector)
		topologies = append(topologies, preferred.PodAffinityTerm.TopologyKey)
	}
	if want := []string{corev1.LabelHostname, corev1.LabelTopologyZone}; !slices.Equal(topologies, want) {
		t.Errorf("pods are spread over %q, want %q", topologies, want)
	}
}

func checkLeaderElection(t *testing.T, in overlays) {
	t.Helper()
	deployment := the[appsv1.Deployment](t, in["ha"])
	if n := *deployment.Spec.Replicas; n != 2 {
		t.Errorf("there are %d replicas", n)
	}
	if args := deployment.Spec.Template.Spec.Containers[0].Args; !slices.Contains(args, "--leader-elect=true") {
		t.Errorf("leader election is not enabled: %v", args)
	}
	if budget := the[policyv1.PodDisruptionBudget](t, in["ha"]).Spec.MaxUnavailable; *budget != intstr.FromInt32(1) {
		t.Errorf("%v may be unavailable", budget)
	}
}

func checkImageOverride(t *testing.T, in overlays) {
	t.Helper()
	container := the[appsv1.Deployment](t, in["single"]).Spec.Template.Spec.Containers[0]
	if container.Image != image {
		t.Errorf("the image is %q, want %q", container.Image, image)
	}
	digest := "@sha256:" + strings.Repeat("0", 64)
	for name, want := range map[string]string{
		"a/b":            `{name: millrace, newName: "a/b", newTag: "latest"}`,
		"host:5000/a":    `{name: millrace, newName: "host:5000/a", newTag: "latest"}`,
		"a:v1":           `{name: millrace, newName: "a", newTag: "v1"}`,
		"a:v1" + digest:  `{name: millrace, newName: "a", digest: "` + digest[1:] + `"}`,
		"h:1/a" + digest: `{name: millrace, newName: "h:1/a", digest: "` + digest[1:] + `"}`,
	} {
		if got := imageOverride(name); got != want {
			t.Errorf("%s is %s, want %s", name, got, want)
		}
	}
}

// The Go runtime does not read the cgroup memory limit, so GOMEMLIMIT is derived from the container's limit.
// It must be slightly lower, because kernel memory and the mapped binary also count against the cgroup.
func checkGoMemoryLimit(t *testing.T, in overlays) {
	t.Helper()
	container := the[appsv1.Deployment](t, in["single"]).Spec.Template.Spec.Containers[0]
	limit := container.Resources.Limits.Memory()
	var mebibytes string
	for _, env := range container.Env {
		switch {
		case env.ValueFrom != nil && env.ValueFrom.ResourceFieldRef != nil:
			if ref := env.ValueFrom.ResourceFieldRef; ref.Resource != "limits.memory" || ref.Divisor.String() != "1Mi" {
				t.Errorf("%s is %s by %s", env.Name, ref.Resource, ref.Divisor.String())
			}
			mebibytes = env.Name
		case env.Name == "GOMEMLIMIT":
			if mebibytes == "" || env.Value != "$("+mebibytes+")000000" {
				t.Errorf("GOMEMLIMIT is %s, after %q", env.Value, mebibytes)
			}
			told := limit.Value() / (1 << 20) * 1_000_000
			if share := float64(told) / float64(limit.Value()); share < 0.9 || share > 0.96 {
				t.Errorf("GOMEMLIMIT is %.2f of the container limit, want 0.9 to 0.96", share)
			}
			return
		}
	}
	t.Error("GOMEMLIMIT is not set")
}

func checkNetworkPolicy(t *testing.T, in overlays) {
	t.Helper()
	policy := the[networkingv1.NetworkPolicy](t, in["single"])
	open := map[string]bool{}
	for _, rule := range policy.Spec.Ingress {
		for _, p := range rule.Ports {
			open[p.Port.String()] = len(rule.From) == 0
		}
	}
	if everybody, is := open["webhook"]; !is || !everybody {
		t.Error("the webhook port is not open to all sources, which the API server needs")
	}
	if everybody, is := open["debug"]; !is || !everybody {
		t.Error("the debug port is not open to all sources, which the API server proxy needs")
	}
	if everybody, is := open["metrics"]; !is || everybody {
		t.Error("the metrics port is not restricted to monitoring namespaces")
	}
	if len(open) != 3 || len(policy.Spec.Egress) != 1 || len(policy.Spec.Egress[0].Ports)+len(policy.Spec.Egress[0].To) != 0 {
		t.Errorf("got ingress ports %v and egress %v, want three ports and unrestricted egress", open, policy.Spec.Egress)
	}
}

// Users of `millrace why` can request tokens for the millrace-debug ServiceAccount, so its only permission must be to read /debug/*.
func checkDebugAccount(t *testing.T, in overlays) {
	t.Helper()
	const name = "millrace-debug"
	var roles []string
	for _, binding := range of[rbacv1.ClusterRoleBinding](in["single"]) {
		for _, subject := range binding.Subjects {
			if subject.Name == name {
				roles = append(roles, binding.RoleRef.Name)
			}
		}
	}
	for _, binding := range of[rbacv1.RoleBinding](in["single"]) {
		for _, subject := range binding.Subjects {
			if subject.Name == name {
				t.Errorf("it has the Role %s as well", binding.RoleRef.Name)
			}
		}
	}
	if !slices.Equal(roles, []string{name}) {
		t.Fatalf("its ClusterRoles are %v", roles)
	}
	want := []rbacv1.PolicyRule{{Verbs: []string{"get"}, NonResourceURLs: []string{"/debug/*"}}}
	if got := named(t, of[rbacv1.ClusterRole](in["single"]), name).Rules; !reflect.DeepEqual(got, want) {
		t.Errorf("its rules are %v, want %v", got, want)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
