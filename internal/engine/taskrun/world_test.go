package taskrun

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/base/imageconfig"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/formats/layout"
	"millrace/test/util/fixture"
	"millrace/test/util/reconciletest"
)

// inlineTask and oneStep are the usual inputs of the tests in Go.
const (
	inlineTask = "taskSpec: {steps: [{name: a, image: x, script: x}]}"
	oneStep    = "metadata: {name: run}\nspec: {" + inlineTask + "}"
)

// A world is a cluster with a TaskRun reconciler and one TaskRun.
type world struct {
	*reconciletest.Cluster

	t        *testing.T
	settings settings
	parts    Parts // of the next reconciler that starts

	log           string // of every container
	podsCreated   int
	predicted     *crds.TaskRun // the TaskRun that was passed to the transcript command "prestart"
	interruptions []interruption
}

// settings holds the input of the config command: the reconciler's Config, and how the systems around it behave.
type settings struct {
	Config

	// These two fields shadow those of Config, so that a transcript can write a duration as "5m".
	DefaultTimeout          metav1.Duration
	ImagePullBackOffTimeout metav1.Duration

	Resolvers     []string             // the external resolvers
	GitFiles      map[string]string    // the fake git resolver's files, by the first resolver param; a request for any other file stays pending
	Unsigned      bool                 // every remote definition fails verification
	Images        map[string]fakeImage // the image registry
	Digests       map[string]string    // the digests of image tags; the default is sha256:1, and "" makes the registry fail
	NodeState     string               // of every node, such as "is unreachable"
	InjectSidecar bool                 // a webhook adds the container "proxy" to each pod
	EmptyDirLimit *resource.Quantity   // a policy gives each emptyDir this sizeLimit
	SidecarPolicy bool                 // the admission policy that detects injected sidecars is installed
}

// A fakeImage is the registry's response to a lookup.
type fakeImage struct {
	imageconfig.Image

	Missing string // the message of a permanent error
	Trouble string // the message of a transient error
}

func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{t: t, settings: settings{Config: Config{EntrypointImage: "entry"}}}
	w.Cluster = reconciletest.New(t, crds.KindTaskRun, w.newReconciler)
	w.Respond, w.Detail = w.respond, describePodWrite
	w.parts = Parts{
		Caches: w.newCaches(), Client: NewAPIClient(reconciletest.TektonClient(w, "v1"), reconciletest.CoreClient(w)), Gate: w.Gate, Recorder: w.Cluster,
		Settings: w.applySettings,
		NamespaceDefaults: func(namespace, kind string) (map[string]string, []string, error) {
			return ReadNamespaceDefaults(w.parts.Caches.ServiceAccount, namespace, kind)
		},
		SidecarPolicyInstalled: func() bool { return w.settings.SidecarPolicy },
		Trace: Trace{
			Planned: w.showPlan,
			AttemptFailed: func(_ types.NamespacedName, reason crds.TaskRunReason) {
				w.Showf("hooks", "hook AttemptFailed: %s", reason)
			},
			Done: func(d Done) {
				w.Showf("hooks", "hook Done: %s has the status %s and the reason %s after %s", d.Key, d.Status, d.Reason, d.Duration)
			},
		},
	}
	w.addCommands()
	return w
}

// newWorldWithRun creates a world with one TaskRun, for tests that use no transcript. The argument run is block-style YAML without the kind field.
func newWorldWithRun(t *testing.T, run string) *world {
	t.Helper()
	w := newWorld(t)
	w.Do("apply\nkind: TaskRun\n" + run)
	return w
}

func (w *world) newReconciler() reconciletest.Reconciler {
	parts := w.parts
	if w.settings.Images != nil || w.predicted != nil {
		parts.Images = w
	}
	if w.settings.GitFiles != nil {
		parts.Resolution = w.gitResolver()
	}
	return New(Config{}, parts, AllFeatures)
}

func (w *world) applySettings(_ string, to *Config) {
	w.Showf("settings", "read the settings")
	config := w.settings.Config
	config.DefaultTimeout, config.ImagePullBackOffTimeout = w.settings.DefaultTimeout.Duration, w.settings.ImagePullBackOffTimeout.Duration
	config.Resolver = func(name string) bool { return slices.Contains(w.settings.Resolvers, name) }
	config.hasRemoteResolvers = to.hasRemoteResolvers
	*to = config
}

func (w *world) showPlan(_ types.NamespacedName, p planner.Plan) {
	w.Showf("actions", "plan: %s", p)
	for _, action := range p.Actions {
		if strings.HasPrefix(action.String(), "discard") {
			w.Showf("discards", "plan: %s", action)
		}
	}
}

func (w *world) newCaches() Caches {
	runs, pods, accounts := w.NewCache(crds.KindTaskRun), w.NewCache("Pod"), w.NewCache("ServiceAccount")
	// watchedPod reads the pod cache. Like the real pod watch, it hides pods that lack the label crds.LabelTaskRun.
	watchedPod := func(key types.NamespacedName) (corev1.Pod, bool, error) {
		pod, _, err := indexer.Read[corev1.Pod](pods).Get(key)
		return pod, pod.Labels[crds.LabelTaskRun] != "", err
	}
	return Caches{
		Known:       runs.Known,
		PodsVersion: func() string { return cmp.Or(pods.ResourceVersion(), "1") },
		Head:        indexer.Read[Head](runs).Get,
		Task:        indexer.Read[crds.Task](w.NewCache(crds.KindTask)).Get,
		StepAction:  indexer.Read[crds.StepAction](w.NewCache(crds.KindStepAction)).Get,
		LimitRanges: indexer.Read[corev1.LimitRange](w.NewCache("LimitRange")).List,
		NodeState:   func(string) string { return w.settings.NodeState },
		TaskRun: func(key types.NamespacedName) (crds.TaskRun, bool, error) {
			w.Showf("decodes", "decode the cached TaskRun")
			return indexer.Read[crds.TaskRun](runs).Get(key)
		},
		Pod: func(key types.NamespacedName) (corev1.Pod, bool, error) {
			w.Showf("decodes", "decode the cached pod")
			return watchedPod(key)
		},
		KnownPod: func(key types.NamespacedName) (types.UID, string, bool) {
			pod, ok, _ := watchedPod(key)
			return pod.UID, pod.ResourceVersion, ok
		},
		ServiceAccount: func(key types.NamespacedName) (corev1.ServiceAccount, bool, error) {
			account, ok, err := indexer.Read[corev1.ServiceAccount](accounts).Get(key)
			return account, ok || key.Name == "default", err // every namespace has this ServiceAccount
		},
	}
}

// Entrypoint implements Images.
func (w *world) Entrypoint(_ context.Context, name string, _ []corev1.Secret) (imageconfig.Image, error) {
	image, ok := w.settings.Images[name]
	switch {
	case !ok:
		w.t.Errorf("the reconciler looked up the image %q, want only lookups of the configured images", name)
	case image.Missing != "":
		return imageconfig.Image{}, fmt.Errorf("%w: %s", imageconfig.ErrNoImage, image.Missing)
	case image.Trouble != "":
		return imageconfig.Image{}, errors.New(image.Trouble)
	}
	return image.Image, nil
}

// Digest implements Images.
func (w *world) Digest(_ context.Context, name string, _ []corev1.Secret) (string, error) {
	digest, ok := w.settings.Digests[name]
	if ok && digest == "" {
		return "", errors.New("the registry is unavailable")
	}
	return cmp.Or(digest, "sha256:1"), nil
}

func (w *world) gitResolver() resolution.Hooks {
	started := time.Now()
	hooks := resolution.Hooks{Fetch: func(_ context.Context, q resolution.Query) ([]byte, resolution.Outcome, error) {
		path := q.Ref.Params[0].Value.StringVal
		file, ok := w.settings.GitFiles[path]
		return []byte(file), resolution.Outcome{Pending: !ok, Started: started, Source: &crds.RefSource{URI: path}}, nil
	}}
	if w.settings.Unsigned {
		hooks.Verify = func(context.Context, resolution.Document) (resolution.Verdict, error) {
			return resolution.Verdict{Condition: &crds.Condition{Type: "Verified", Status: corev1.ConditionFalse}, Rejected: errors.New("unsigned")}, nil
		}
	}
	return hooks
}

// respond answers a request as the fake API server. It first runs any commands that the transcript's "before" command scheduled for this request.
func (w *world) respond(r *reconciletest.Request) ([]byte, error) {
	w.interrupt(r)
	switch {
	case r.Verb == "create" && r.Kind == "Pod":
		return w.createPod(r)
	case r.Subresource == "log" && w.Object(r.Kind, r.Name) != nil:
		return []byte(w.log), nil
	default:
		return w.Serve(r)
	}
}

// createPod simulates admission and stores a pod. It numbers the pods' UIDs in creation order.
func (w *world) createPod(r *reconciletest.Request) ([]byte, error) {
	var pod corev1.Pod
	fixture.Check(json.Unmarshal(r.Body, &pod))
	for _, v := range pod.Spec.Volumes {
		if v.EmptyDir != nil && w.settings.EmptyDirLimit != nil {
			v.EmptyDir.SizeLimit = w.settings.EmptyDirLimit
		}
	}
	if w.settings.InjectSidecar {
		if w.settings.SidecarPolicy && pod.Annotations[crds.AnnotationNoSidecars] == "true" {
			return nil, apierrors.NewBadRequest("ValidatingAdmissionPolicy 'millrace-sidecars' with binding 'millrace-sidecars' denied request")
		}
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: "proxy"})
	}
	pod.UID, pod.Status.Phase = types.UID(fmt.Sprint("pod-uid-", w.podsCreated+1)), corev1.PodPending
	admitted := *r
	admitted.Body = fixture.Must(json.Marshal(pod))
	stored, err := w.Serve(&admitted)
	if err == nil && !r.DryRun() {
		w.podsCreated++
	}
	return stored, err
}

// describePodWrite returns the purpose of a request that patches or deletes a pod.
func describePodWrite(r *reconciletest.Request) string {
	has := func(field string) bool { return strings.Contains(string(r.Body), `"`+field+`"`) }
	switch {
	case r.Kind != "Pod":
		return ""
	case r.DryRun():
		return "as a dry run"
	case r.Verb == "patch" && has("ownerReferences"):
		return "adopt it"
	case r.Verb == "patch" && has("activeDeadlineSeconds"):
		return "stop it"
	case r.Verb == "patch" && has(crds.AnnotationReleasedAt) && !has(crds.AnnotationReady):
		return "refresh it"
	case r.Verb == "patch":
		return "mark it ready"
	case r.Verb == "delete" && has("gracePeriodSeconds"):
		return "at once, if it is unchanged"
	case r.Verb == "delete" && has("resourceVersion"):
		return "if it is unchanged"
	default:
		return ""
	}
}

func (w *world) reconciler() *Reconciler { return w.Reconciler().(*Reconciler) }

// run returns the stored TaskRun, or an empty one named "run" if there is none.
func (w *world) run() *crds.TaskRun {
	run := &crds.TaskRun{Namespace: reconciletest.Namespace, Name: "run"}
	for _, name := range w.Names(crds.KindTaskRun) {
		_ = json.Unmarshal(w.Object(crds.KindTaskRun, name), run) // some tests store a run that does not decode
	}
	return run
}

// pod returns the stored pod of the run's current attempt, or nil.
func (w *world) pod() (pod *corev1.Pod) {
	if raw := w.Object("Pod", layout.PodName(w.run())); raw != nil {
		fixture.Check(json.Unmarshal(raw, &pod))
	}
	return pod
}

// create stores an object, as another client would.
func (w *world) create(kind string, object metav1.Object) {
	fixture.Must(w.respond(&reconciletest.Request{Verb: "create", Kind: kind, Name: object.GetName(), Body: fixture.Must(json.Marshal(object))}))
}

// editPod changes the pod of the run's current attempt, as another client would.
func (w *world) editPod(change func(*corev1.Pod)) {
	pod := w.pod()
	before := fixture.Must(json.Marshal(pod))
	change(pod)
	patch := fixture.Must(jsonpatch.CreateMergePatch(before, fixture.Must(json.Marshal(pod))))
	fixture.Must(w.Serve(&reconciletest.Request{Verb: "patch", Kind: "Pod", Name: pod.Name, Body: patch}))
}
