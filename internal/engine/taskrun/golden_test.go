package taskrun

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/formats/layout"
	"millrace/reconcile"
	"millrace/test/util/fixture"
	"millrace/test/util/golden"
	"millrace/test/util/reconciletest"
)

// Each YAML file holds a TaskRun, the objects that it refers to, and a series of cluster changes (see moment). After each change,
// the golden file records the reconciler's planned actions, API calls and Kubernetes Events.
func TestReconcilesMatchGoldenFiles(t *testing.T) {
	golden.Run(t, "testdata/stories", func(t *testing.T, file string) (recorded string) {
		t.Helper()
		synctest.Test(t, func(t *testing.T) { recorded = recordReconciles(t, file) })
		return recorded
	})
}

// A moment describes the changes to the cluster at one point in a golden-file test.
type moment struct {
	Kind string `json:"kind"`
	At   string `json:"at"` // time since the run was created
	Say  string `json:"say"`

	Run       map[string]any    `json:"run,omitempty"`       // a user's merge patch
	Pod       *corev1.PodStatus `json:"pod,omitempty"`       // the pod's new status
	Deleting  *int64            `json:"deleting,omitempty"`  // starts deleting the pod, with this grace period in seconds
	Gone      bool              `json:"gone,omitempty"`      // removes the pod
	Log       string            `json:"log,omitempty"`       // the log of the results sidecar
	Warning   string            `json:"warning,omitempty"`   // the pod's latest Warning event
	Unlabeled bool              `json:"unlabeled,omitempty"` // removes the pod's labels
	Foreign   string            `json:"foreign,omitempty"`   // creates a pod with a conflicting name, owned by the TaskRun with this name
	TaskGone  bool              `json:"taskGone,omitempty"`
	Answer    string            `json:"answer,omitempty"`  // the YAML that the resolver returns
	Restart   bool              `json:"restart,omitempty"` // restarts the controller
	Refuse    *metav1.Status    `json:"refuse,omitempty"`  // the error for pod creates; code 0 clears it

	RefuseClaims *metav1.Status `json:"refuseClaims,omitempty"` // the error for PVC creates; code 0 clears it
	ClaimsGone   bool           `json:"claimsGone,omitempty"`
}

// A story plays one YAML file and records the reconciles.
type story struct {
	*world

	start     time.Time
	rejection map[string]error // the error that every create request returns, by object kind
	events    strings.Builder
	out       strings.Builder
}

func recordReconciles(t *testing.T, file string) string {
	t.Helper()
	s := &story{world: newWorld(t), start: time.Now(), rejection: map[string]error{}}
	s.settings.EntrypointImage, s.settings.Release = "registry.example/millrace:v1", "abc1234"
	s.parts.Images, s.parts.Recorder = s.world, eventWriter{&s.events}
	s.Respond = func(r *reconciletest.Request) ([]byte, error) {
		if err := s.rejection[r.Kind]; err != nil && r.Verb == "create" {
			return nil, err
		}
		return s.respond(r)
	}
	var moments []moment
	for document := range strings.SplitSeq(string(fixture.Must(os.ReadFile(file))), "\n---\n") {
		var head metav1.TypeMeta
		fixture.Check(yaml.Unmarshal([]byte(document), &head))
		switch head.Kind {
		case "Config":
			s.Do("config\n" + strings.Replace(document, "kind: Config", "", 1))
		case crds.KindTaskRun:
			run := parseDocument[crds.TaskRun](t, document)
			run.Name, run.UID = cmp.Or(run.Name, run.GenerateName+"abcde"), "11111111-2222-3333-4444-555555555555"
			s.create(head.Kind, &run)
		case "Moment":
			moments = append(moments, parseDocument[moment](t, document))
		default:
			s.Do("apply\n" + document)
		}
	}
	s.reconcile("0s", "the run is created")
	for _, m := range moments {
		time.Sleep(time.Until(s.start.Add(fixture.Must(time.ParseDuration(m.At)))))
		s.changeCluster(m)
		s.changePod(m)
		s.reconcile(m.At, m.Say)
	}
	return s.out.String()
}

func parseDocument[T any](t *testing.T, document string) (object T) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte(document), &object); err != nil {
		t.Fatalf("%v in\n%s", err, document)
	}
	return object
}

func (s *story) changeCluster(m moment) {
	switch {
	case m.Run != nil:
		fixture.Check(s.Patch(crds.KindTaskRun, s.run().Name, string(fixture.Must(json.Marshal(m.Run)))))
	case m.Answer != "":
		var answer crds.ResolutionRequest
		answer.Status.Data = base64.StdEncoding.EncodeToString([]byte(m.Answer))
		answer.Status.Source = &crds.RefSource{URI: "git+https://example.dev/repository"}
		answer.Status.Conditions.Set(crds.Condition{Type: crds.ConditionSucceeded, Status: corev1.ConditionTrue}, time.Now())
		fixture.Check(s.Patch(crds.KindResolutionRequest, s.Names(crds.KindResolutionRequest)[0], "status: "+string(fixture.Must(json.Marshal(answer.Status)))))
	case m.TaskGone:
		s.removeAll(crds.KindTask)
		s.removeAll(crds.KindStepAction)
	case m.Restart:
		s.Restart()
	}
	if m.ClaimsGone {
		s.removeAll("PersistentVolumeClaim")
	}
	s.log = cmp.Or(m.Log, s.log)
	s.reject("Pod", m.Refuse)
	s.reject("PersistentVolumeClaim", m.RefuseClaims)
}

func (s *story) changePod(m moment) {
	name := layout.PodName(s.run())
	switch {
	case m.Pod != nil:
		s.editPod(func(pod *corev1.Pod) { pod.Status = *m.Pod })
	case m.Unlabeled:
		s.editPod(func(pod *corev1.Pod) { pod.Labels = nil })
	case m.Gone:
		s.Remove("Pod", name)
	}
	if reason, message, ok := strings.Cut(m.Warning, ": "); ok {
		s.removeAll("Event")
		s.create("Event", &corev1.Event{Name: "warning", Reason: reason, Message: message})
		s.editPod(func(pod *corev1.Pod) { pod.Spec.NodeName = "node" })
	}
	if m.Foreign != "" {
		if s.pod() != nil {
			s.Remove("Pod", name)
		}
		s.Do(fmt.Sprintf(`apply
kind: Pod
metadata: {name: %s, uid: foreign, labels: {tekton.dev/taskRun: x}, ownerReferences: [{kind: TaskRun, name: %s, uid: another, controller: true}]}`,
			name, m.Foreign))
	}
	if m.Deleting != nil {
		until := metav1.NewTime(time.Now().Add(time.Duration(*m.Deleting) * time.Second))
		s.editPod(func(pod *corev1.Pod) { pod.DeletionTimestamp, pod.DeletionGracePeriodSeconds = &until, m.Deleting })
	}
}

func (s *story) removeAll(kind string) {
	for _, name := range s.Names(kind) {
		s.Remove(kind, name)
	}
}

func (s *story) reject(kind string, response *metav1.Status) {
	switch {
	case response == nil:
	case response.Code == 0:
		delete(s.rejection, kind)
	default:
		response.Status = metav1.StatusFailure
		s.rejection[kind] = &apierrors.StatusError{ErrStatus: *response}
	}
}

func (s *story) reconcile(at, say string) {
	fmt.Fprintf(&s.out, "%s after its creation: %s\n", at, say)
	clear(s.Gate) // the test's caches never lag, so a reconcile need not wait for them
	key := runKey(s.run())
	s.recordPlan(key)
	s.Requests = nil
	s.events.Reset()
	result, err := s.reconciler().Reconcile(s.t.Context(), key)
	for _, request := range s.Requests {
		s.recordRequest(request)
	}
	s.out.WriteString(s.events.String())
	if err != nil {
		fmt.Fprintf(&s.out, "error: %v\n", err)
	}
	if result != (reconcile.Result{}) {
		fmt.Fprintf(&s.out, "result: %+v\n", result)
	}
	s.out.WriteString("\n")
}

// recordRequest prints a request and its body, without metadata.resourceVersion.
func (s *story) recordRequest(r *reconciletest.Request) {
	if r.DryRun() {
		fmt.Fprintf(&s.out, "-> %s as a dry run\n", r)
		return
	}
	fmt.Fprintf(&s.out, "-> %s\n", r)
	if len(r.Body) == 0 {
		return
	}
	var body map[string]any
	fixture.Check(json.Unmarshal(r.Body, &body))
	metadata, _ := body["metadata"].(map[string]any)
	if delete(metadata, "resourceVersion"); len(metadata) == 0 {
		delete(body, "metadata")
	}
	s.out.WriteString(indent(string(fixture.Must(yaml.Marshal(body)))))
}

// recordPlan prints the reconcile's first plan, and checks that planning is deterministic and does not modify its input.
func (s *story) recordPlan(key types.NamespacedName) {
	o := s.reconciler().newPass(key)
	fixture.Check(o.observe(s.t.Context()))
	s.reconciler().store.updateActiveState(key, func(a *activeRun) { a.secrets = cachedSecrets{} }) // makes the real reconcile read the Secrets again
	before := string(fixture.Must(yaml.Marshal(o.Run))) + string(fixture.Must(yaml.Marshal(o.Pod))) + string(fixture.Must(yaml.Marshal(o.Task)))
	first := o.Plan(time.Now())
	second := o.Plan(time.Now())
	after := string(fixture.Must(yaml.Marshal(o.Run))) + string(fixture.Must(yaml.Marshal(o.Pod))) + string(fixture.Must(yaml.Marshal(o.Task)))
	if diff := gocmp.Diff(before, after); diff != "" {
		s.t.Errorf("plan has changed its arguments:\n%s", diff)
	}
	if diff := gocmp.Diff(first, second); diff != "" {
		s.t.Errorf("the planner is not deterministic:\n%s", diff)
	}
	fmt.Fprintf(&s.out, "plan: %s\n", first)
}

func indent(text string) string {
	return "   " + strings.ReplaceAll(strings.TrimSuffix(text, "\n"), "\n", "\n   ") + "\n"
}
