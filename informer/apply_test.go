package informer_test

import (
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"millrace/informer"
	"millrace/reflector"
	"millrace/test/util/require"
	"millrace/transform"
	"millrace/wire"
)

const manager = "example.com/test"

// A backup is a Widget, as a program with a partial type sees it.
type backup struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Image    string                `json:"image,omitempty"`
		Replicas *int32                `json:"replicas"`
		Limit    *resource.Quantity    `json:"limit,omitempty"`
		Parts    []part                `json:"parts,omitempty"`    // keyed by name
		Subjects []subject             `json:"subjects,omitempty"` // atomic
		Rules    []rule                `json:"rules,omitempty"`
		Values   *runtime.RawExtension `json:"values,omitempty"`
	} `json:"spec"`
	Status struct {
		Conditions []condition `json:"conditions,omitempty"`
	} `json:"status"`
}

type subject struct {
	Name      string `json:"name"`
	Namespace string `json:"namespace"`
}

type rule struct {
	Every  metav1.Duration       `json:"every"`
	Limits corev1.ResourceList   `json:"limits,omitempty"`
	Values *runtime.RawExtension `json:"values,omitempty"`
}

type condition struct {
	Type   string `json:"type"`
	Status string `json:"status"`
}

// startBackups creates the Widget web, and returns an informer, the cached object and an empty one with its name.
func startBackups(s *server, fields string, strip transform.Func) (backups *informer.Informer[backup], stored, desired *backup) {
	s.t.Helper()
	s.create(widgetResource, "Widget", "web", fields)
	source := reflector.Config{Kind: "Widget", Namespace: s.namespace}
	backups = informer.New[backup](s.group, informer.Config{Resource: widgetResource, Reflector: source, Transform: strip})
	s.start()
	object, _, err := backups.Get(s.key("web"))
	require.NoError(s.t, err)
	return backups, &object, &backup{Namespace: s.namespace, Name: "web"}
}

func errorOf[T any](_ T, err error) error { return err }

func TestServerNewItemDoesNotInheritTheRoleOfTheOneThatItReplaces(t *testing.T) {
	s := newServer(t)
	backups, b, _ := startBackups(s, `spec: {subjects: [{name: ci, namespace: prod, role: admin}]}`, nil)
	guest := []subject{{Name: "ci", Namespace: "guest"}}
	require.Contains(t, fmt.Sprint(backups.Patch(t.Context(), b, func() { b.Spec.Subjects = guest })), ".spec.subjects[0] has fields", "use Apply")
	s.expect(widgetResource, "web", `[{name: ci, namespace: prod, role: admin}]`, "spec", "subjects")

	require.NoError(t, backups.Patch(t.Context(), b, func() { b.Spec.Subjects = nil }))
	require.NoError(t, backups.Patch(t.Context(), b, func() { b.Spec.Subjects = guest }))
	s.expect(widgetResource, "web", `[{name: ci, namespace: guest}]`, "spec", "subjects")
}

func TestServerNewTolerationDoesNotInheritTheEffectOfTheOneThatItReplaces(t *testing.T) {
	type toleration struct {
		Key      string `json:"key"`
		Operator string `json:"operator"`
	}
	type PodTemplate struct {
		metav1.ObjectMeta `json:"metadata"`

		Template struct {
			Spec struct {
				Tolerations []toleration `json:"tolerations,omitempty"`
			} `json:"spec"`
		} `json:"template"`
	}
	const gpu = `{key: gpu, operator: Exists, effect: NoExecute, tolerationSeconds: 60}`
	s, podTemplates := newServer(t), corev1.SchemeGroupVersion.WithResource("podtemplates")
	s.create(podTemplates, "PodTemplate", "web", `template: {spec: {containers: [{name: main, image: busybox}], tolerations: [`+gpu+`]}}`)
	templates := informer.New[PodTemplate](s.group, informer.Config{Resource: podTemplates, Namespaces: []string{s.namespace}})
	s.start()
	p, _, err := templates.Get(s.key("web"))
	require.NoError(t, err)
	spec, spot := &p.Template.Spec, toleration{Key: "spot", Operator: "Exists"}
	require.Contains(t, fmt.Sprint(templates.Patch(t.Context(), &p, func() { spec.Tolerations = []toleration{spot} })), "use Apply")
	require.NoError(t, templates.Patch(t.Context(), &p, func() { spec.Tolerations = append(spec.Tolerations, spot) }))
	s.expect(podTemplates, "web", `[`+gpu+`, {key: spot, operator: Exists}]`, "template", "spec", "tolerations")
}

func TestServerConditionsSurviveAStrippedStatus(t *testing.T) {
	s := newServer(t)
	backups, b, desired := startBackups(s, `status: {conditions: [{type: Theirs, status: "True"}]}`, transform.Cut(wire.Path{"status"}))
	mine := condition{Type: "Mine", Status: "True"}
	err := backups.PatchStatus(t.Context(), b, func() { b.Status.Conditions = append(b.Status.Conditions, mine) })
	require.Contains(t, fmt.Sprint(err), ".status.conditions has items or fields on the server that the object lacks", "ApplyStatus")

	desired.Status.Conditions = []condition{mine}
	applied, err := backups.ApplyStatus(t.Context(), manager, desired)
	require.NoError(t, err)
	require.Equal(t, applied.Status.Conditions, []condition{{"Theirs", "True"}, mine})

	// The path of this conflict ends with "status", which is also the name of an object.
	desired.Status.Conditions = []condition{{Type: "Theirs", Status: "False"}}
	require.NoError(t, errorOf(backups.ApplyStatus(t.Context(), manager, desired)))
	s.expect(widgetResource, "web", `[{type: Theirs, status: "False"}]`, "status", "conditions")
}

func TestServerPatchKeepsSpellingsAndNulls(t *testing.T) {
	const first = `{every: 1h, limits: {cpu: 1, memory: 1024Mi}, values: {a: null}}`
	s := newServer(t)
	backups, b, _ := startBackups(s, `spec: {rules: [`+first+`, {every: 24h, values: {a: null}}], values: {a: null, b: 1}}`, nil)
	stale := *b
	require.NoError(t, backups.Patch(t.Context(), b, func() {
		b.Spec.Rules[1].Every.Duration *= 2
		b.Spec.Rules = append(b.Spec.Rules, rule{})
	}))
	s.expect(widgetResource, "web", `[`+first+`, {every: 48h0m0s, values: {a: null}}, {every: 0s}]`, "spec", "rules")

	require.NoError(t, backups.Patch(t.Context(), b, func() { b.Spec.Values.Raw, b.Labels = []byte(`{"b":null}`), map[string]string{"a": "b"} }))
	s.expect(widgetResource, "web", `{b: null}`, "spec", "values")
	s.expect(widgetResource, "web", `{a: b}`, "metadata", "labels")

	err := backups.Patch(t.Context(), &stale, func() { stale.Spec.Values = &runtime.RawExtension{Raw: []byte(`{"c":null}`)} })
	require.Equal(t, apierrors.IsConflict(err), true)
}

func TestServerApplyEditsAnItemAndSendsNoNilField(t *testing.T) {
	s := newServer(t)
	backups, _, desired := startBackups(s, `spec: {image: db, replicas: 3, parts: [{name: a, image: old, token: x}, {name: b, token: z}]}`, nil)
	desired.Spec.Parts = []part{{Name: "a", Image: "new"}, {Name: "c"}}
	require.NoError(t, errorOf(backups.Apply(t.Context(), manager, desired)))
	s.expect(widgetResource, "web", `{image: db, replicas: 3, parts: [{name: a, image: new, token: x}, {name: b, token: z}, {name: c}]}`, "spec")

	desired.Spec.Parts, desired.Spec.Replicas, desired.Spec.Limit = desired.Spec.Parts[:1], new(int32(0)), new(resource.MustParse("0"))
	require.NoError(t, errorOf(backups.Apply(t.Context(), manager, desired)))
	s.expect(widgetResource, "web", `{image: db, replicas: 0, limit: "0", parts: [{name: a, image: new, token: x}, {name: b, token: z}]}`, "spec")
}

// toggle has fields whose zero values are encoded.
type toggle struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Image string `json:"image"`
		On    bool   `json:"on"`
	} `json:"spec,omitzero"`
	Status struct {
		Ready bool `json:"ready"`
	} `json:"status,omitzero"`
	Misspelt string `json:"sepc,omitempty"`
}

func startToggles(s *server) *informer.Informer[toggle] {
	source := reflector.Config{Kind: "Widget", Namespace: s.namespace}
	toggles := informer.New[toggle](s.group, informer.Config{Resource: widgetResource, Reflector: source})
	s.start()
	return toggles
}

func TestServerStoresFalseButDoesNotOverwriteWithAZeroThatMayBeUnset(t *testing.T) {
	s := newServer(t)
	s.create(widgetResource, "Widget", "web", `spec: {image: db}`)
	s.create(widgetResource, "Widget", "only", `spec: {"on": true}`)
	toggles, desired := startToggles(s), &toggle{Namespace: s.namespace, Name: "web"}

	require.NoError(t, errorOf(toggles.Apply(t.Context(), manager, desired)))
	require.NoError(t, errorOf(toggles.ApplyStatus(t.Context(), manager, desired)))
	s.expect(widgetResource, "web", `{ready: false}`, "status")
	desired.Spec.On = true
	require.Contains(t, fmt.Sprint(errorOf(toggles.Apply(t.Context(), manager, desired))), ".spec.image has its zero value; make it a pointer")
	s.expect(widgetResource, "web", `{image: db}`, "spec")

	desired.Spec.Image, desired.Spec.On = "web", false
	require.NoError(t, errorOf(toggles.Apply(t.Context(), manager, desired)))
	s.expect(widgetResource, "web", `{image: web, "on": false}`, "spec")

	child := &toggle{Namespace: s.namespace, Name: "child"}
	only, _, err := toggles.Get(s.key("only"))
	require.NoError(t, err)
	require.NoError(t, toggles.Patch(t.Context(), &only, func() { only.Spec.On = false }))
	s.expect(widgetResource, "only", `{"on": false}`, "spec")

	child.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(&only, toggles.Kind())}
	require.NoError(t, errorOf(toggles.Apply(t.Context(), manager, child)))
	s.expect(widgetResource, "child", `{image: "", "on": false}`, "spec")
}

// A program cannot add omitempty to a built-in type, which encodes an empty spec.serviceName.
func TestServerApplySetsOneFieldOfAStatefulSet(t *testing.T) {
	s, statefulSets := newServer(t), appsv1.SchemeGroupVersion.WithResource("statefulsets")
	s.create(statefulSets, "StatefulSet", "web", `spec: {serviceName: db, replicas: 0, selector: {matchLabels: {a: b}},
  template: {metadata: {labels: {a: b}}, spec: {containers: [{name: main, image: busybox}]}}}`)
	sets := informer.New[appsv1.StatefulSet](s.group, informer.Config{Namespaces: []string{s.namespace}})
	desired := &appsv1.StatefulSet{Namespace: s.namespace, Name: "web"}
	desired.Spec.Template.Annotations = map[string]string{"restarted": "now"}
	applied, err := sets.Apply(t.Context(), manager, desired)
	require.NoError(t, err)
	require.Equal(t, []string{applied.Spec.ServiceName, applied.Spec.Template.Annotations["restarted"]}, []string{"db", "now"})
}

func TestServerErrorOfAPatchDoesNotShowTheSecret(t *testing.T) {
	type Secret struct {
		metav1.ObjectMeta `json:"metadata"`

		Misspelt  string `json:"tpye,omitempty"`
		WrongType string `json:"immutable,omitempty"`
	}
	s, secretResource := newServer(t), corev1.SchemeGroupVersion.WithResource("secrets")
	s.create(secretResource, "Secret", "web", `data: {token: c2VjcmV0}`)
	secrets := informer.New[Secret](s.group, informer.Config{Resource: secretResource, Namespaces: []string{s.namespace}})
	secret, _, err := secrets.Fetch(t.Context(), s.key("web"))
	require.NoError(t, err)
	for field, change := range map[string]func(){"tpye": func() { secret.Misspelt = "a" }, "immutable": func() { secret.WrongType = "a" }} {
		if message := fmt.Sprint(secrets.Patch(t.Context(), &secret, change)); !strings.Contains(message, field) || strings.Contains(message, "c2VjcmV0") {
			t.Errorf("got the error %q, want one that names %s and lacks the token", message, field)
		}
	}
}

func TestServerRejectsAMisspeltTagInEveryWrite(t *testing.T) {
	s := newServer(t)
	s.create(widgetResource, "Widget", "web", `{}`)
	toggles, misspelt := startToggles(s), &toggle{Namespace: s.namespace, Name: "new", Misspelt: "a"}
	stored, _, err := toggles.Get(s.key("web"))
	require.NoError(t, err)
	for _, err := range []error{
		toggles.Patch(t.Context(), &stored, func() { stored.Misspelt = "a" }),
		errorOf(toggles.Create(t.Context(), misspelt)),
		errorOf(toggles.Apply(t.Context(), manager, misspelt)),
	} {
		require.Contains(t, fmt.Sprint(err), "sepc")
	}
}

func TestServerApplyReplacesAnAtomicListOnlyInAChild(t *testing.T) {
	s := newServer(t)
	const theirs = `[{name: ci, namespace: prod, role: admin}]`
	backups, b, desired := startBackups(s, `spec: {image: db, subjects: `+theirs+`}`, nil)
	desired.Spec.Image, desired.Spec.Subjects = "web", []subject{{Name: "ci", Namespace: "guest"}}
	_, err := backups.Apply(t.Context(), manager, desired)
	require.Contains(t, fmt.Sprint(apierrors.IsConflict(err), err), "false", ".spec.subjects", "x-kubernetes-list-type: map")
	s.expect(widgetResource, "web", `{image: db, subjects: `+theirs+`}`, "spec")

	desired.Name, desired.OwnerReferences = "child", []metav1.OwnerReference{*metav1.NewControllerRef(b, backups.Kind())}
	require.NoError(t, errorOf(backups.Apply(t.Context(), manager, desired)))
	drift := []byte(`{"spec":{"subjects":[{"name":"intruder"}]}}`)
	require.NoError(t, errorOf(s.client(widgetResource).Patch(t.Context(), "child", types.MergePatchType, drift, metav1.PatchOptions{})))
	awaitCached(t, backups, s.key("child"))
	require.NoError(t, errorOf(backups.Apply(t.Context(), manager, desired)))
	s.expect(widgetResource, "child", `[{name: ci, namespace: guest}]`, "spec", "subjects")
}

func TestServerApplyDoesNotAdoptAnObject(t *testing.T) {
	s, configMaps := newServer(t), corev1.SchemeGroupVersion.WithResource("configmaps")
	s.create(configMaps, "ConfigMap", "web", `data: {theirs: a}`)
	informers := []*informer.Informer[corev1.ConfigMap]{
		informer.New[corev1.ConfigMap](s.group, informer.Config{Namespaces: []string{s.namespace}}),
		informer.New[corev1.ConfigMap](s.group, informer.Config{Reflector: reflector.Config{LabelSelector: "app=other"}}),
		informer.New[corev1.ConfigMap](s.group, informer.Config{Namespaces: []string{"other"}}),
	}
	backups, owner, _ := startBackups(s, `{}`, nil)
	child := &corev1.ConfigMap{Namespace: s.namespace, Name: "web", Data: map[string]string{"mine": "b"}}
	child.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(owner, backups.Kind())}
	for _, i := range informers {
		require.Contains(t, fmt.Sprint(errorOf(i.Apply(t.Context(), manager, child))), "the object exists, and Widget web is not its controller")
	}
	s.expect(configMaps, "web", `{theirs: a}`, "data")
}

// The server parses the body of an apply as YAML, which treats some characters specially.
func TestServerApplyKeepsText(t *testing.T) {
	s := newServer(t)
	configMaps := informer.New[corev1.ConfigMap](s.group, informer.Config{Namespaces: []string{s.namespace}})
	s.start()
	for _, text := range []string{"a\u0085b", "a \u2028 b", "\x7f\u009f\ufeff\ufffe\uffff", "\x00\t\r\n</b>\\/ 🙂", "no", "0x10"} {
		applied, err := configMaps.Apply(t.Context(), manager, &corev1.ConfigMap{Namespace: s.namespace, Name: "web", Data: map[string]string{"k": text}})
		require.NoError(t, err)
		require.Equal(t, applied.Data["k"], text)
	}
}

func TestServerInvalidApplyReportsTheFix(t *testing.T) {
	s := newServer(t)
	backups, stored, desired := startBackups(s, `{}`, nil)
	for want, err := range map[string]error{
		"the manager is empty; pass a name":                  errorOf(backups.Apply(t.Context(), "", desired)),
		"the object has no name; set one, or use Create":     errorOf(backups.Apply(t.Context(), manager, &backup{GenerateName: "a-"})),
		"pass a new object with only your own fields":        errorOf(backups.ApplyStatus(t.Context(), manager, stored)),
		"the namespace is empty, and the kind is namespaced": errorOf(backups.Apply(t.Context(), manager, &backup{Name: "web"})),
	} {
		require.Contains(t, fmt.Sprint(err), want)
	}
	stored.ResourceVersion = ""
	require.Contains(t, fmt.Sprint(errorOf(backups.Apply(t.Context(), manager, stored))), "the object was read from the cluster")
	desired.Name = "deleted"
	require.Equal(t, apierrors.IsNotFound(errorOf(backups.ApplyStatus(t.Context(), manager, desired))), true)
	desired.UID = stored.UID
	require.Equal(t, apierrors.IsConflict(errorOf(backups.Apply(t.Context(), manager, desired))), true)
}
