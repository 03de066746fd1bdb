package parity

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
	"millrace/test/simulation/schedule"
	"millrace/test/util/testcluster"
)

const (
	// longestReplay is how long a replay waits for its runs, on the fake clock.
	longestReplay = 10 * time.Minute
	recordAgain   = "If this is intended, run make generate WHAT=steps, which checks the input on real pods and records it again."
)

var uid = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// Replay runs each input that has recorded steps through the webhook and the controller, against the simulated API server and on a fake
// clock. The controller must create the pods that were recorded, and the runs must have their expected outcomes. The function
// controller runs the controller until its context is cancelled.
//
// The environment variable PARITY_DIR adds folders of inputs, and PARITY_ONLY selects files with a regular expression. NEW_STEPS names
// a file of new recordings: Replay then tries these instead, and saves those that give the expected outcomes.
func Replay(t *testing.T, controller func(context.Context, *rest.Config) error) {
	t.Helper()
	inputs, recordings := loadInputs(t, strings.Fields(os.Getenv("PARITY_DIR")), true), loadSteps(t, fromRoot(stepsFile))
	if path := os.Getenv("NEW_STEPS"); path != "" {
		updateSteps(t, controller, inputs, recordings, loadSteps(t, path))
		return
	}
	only, err := regexp.Compile(os.Getenv("PARITY_ONLY"))
	check(t, err)
	inputs = slices.DeleteFunc(inputs, func(in *input) bool {
		return recordings[in.digest] == nil || !slices.ContainsFunc(slices.Collect(maps.Keys(in.expected)), only.MatchString)
	})
	if len(inputs) == 0 {
		t.Fatalf("no input with recorded steps matches %q; make parity WHAT=fresh runs the inputs that have none", only)
	}
	for _, in := range inputs {
		t.Run(in.name, func(t *testing.T) {
			t.Parallel()
			for _, problem := range replayInput(t, controller, in, recordings[in.digest]) {
				t.Error(problem)
			}
		})
	}
}

// updateSteps replaces recordings with new ones. An input without a usable recording keeps running on real pods.
func updateSteps(t *testing.T, controller func(context.Context, *rest.Config) error, inputs []*input, old, fresh map[string]*stepRecording) {
	t.Helper()
	recordings := maps.Clone(old)
	maps.DeleteFunc(recordings, func(_ string, r *stepRecording) bool { // keep only the samples that are not at hand
		return !strings.HasPrefix(r.Name, samplePrefix) || slices.ContainsFunc(inputs, func(in *input) bool { return in.name == r.Name })
	})
	for _, in := range inputs {
		switch recording := fresh[in.digest]; {
		case recording == nil && old[in.digest] != nil:
			recordings[in.digest] = old[in.digest]
		case recording == nil, recording.Pods == nil:
		default:
			if problems := replayInput(t, controller, in, recording); len(problems) > 0 {
				t.Logf("%s stays on real pods, because its replay differs: %.300s", in.name, problems[0])
			} else {
				recordings[in.digest] = recording
			}
		}
	}
	saveSteps(t, fromRoot(stepsFile), recordings)
	t.Logf("%s has %d recordings", stepsFile, len(recordings))
}

// A replay is one run of an input in the simulated cluster.
type replay struct {
	server    *apiserver.Server
	recording *stepRecording

	mu   sync.Mutex
	pods map[string]*apiserver.Object // as the controller created them, by name
}

// replayInput returns what differs from the recording and from the expected outcome. It adds the pods' digests to a new recording.
func replayInput(t *testing.T, controller func(context.Context, *rest.Config) error, in *input, recording *stepRecording) (problems []string) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := &replay{recording: recording, pods: map[string]*apiserver.Object{}}
		defer r.start(t, controller)()
		created, err := r.create(in)
		if err != nil {
			problems = []string{"the input was rejected: " + err.Error()}
			return
		}
		runs, completed := r.await(t, in.awaited(created))
		if problems = r.podProblems(t); len(problems) > 0 {
			return
		}
		if !completed {
			problems = append(problems, fmt.Sprintf("the runs did not complete within %v on the fake clock", longestReplay))
		}
		o := outcome{runs: runs, log: r.log}
		problems = append(problems, in.problems(o.of(t, replayNamespace, created))...)
	})
	return problems
}

// start runs the API server, the kubelet and the controller.
func (r *replay) start(t *testing.T, controller func(context.Context, *rest.Config) error) (stop func()) {
	t.Helper()
	var kubelets *kubelet.Kubelet
	agenda := schedule.NewAgenda()
	r.server = apiserver.New(apiserver.Config{OnExchange: func(e apiserver.Exchange) {
		if e.Resource == "pods" && e.Before == nil && e.After != nil {
			r.mu.Lock()
			r.pods[e.After.GetName()] = e.After
			r.mu.Unlock()
		}
		kubelets.OnExchange(e)
	}})
	kubelets = kubelet.New(kubelet.Config{Server: r.server, Agenda: agenda, Seed: 1, Recorded: r.step})
	admin := r.server.Actor("admin")
	for _, name := range []string{testcluster.SystemNamespace, replayNamespace} {
		_, err := admin.Create("namespaces", &corev1.Namespace{Name: name})
		check(t, err)
	}
	_, err := admin.Create("serviceaccounts", &corev1.ServiceAccount{Namespace: replayNamespace, Name: "default"})
	check(t, err)

	serving, stopCluster := context.WithCancel(t.Context())
	var cluster sync.WaitGroup
	cluster.Go(func() { agenda.Run(serving) })
	cluster.Go(func() { _ = r.server.Run(serving) })
	link := r.server.Connect("millrace")
	transport := &http.Transport{DialContext: link.Dial, DisableCompression: true}
	running, stopController := context.WithCancel(t.Context())
	exited := make(chan error, 1)
	go func() { exited <- controller(running, &rest.Config{Host: "http://apiserver", Transport: transport}) }()
	return func() {
		stopController()
		if err := <-exited; err != nil {
			t.Errorf("the controller exited with an error: %v", err)
		}
		link.Disconnect()
		transport.CloseIdleConnections()
		stopCluster()
		cluster.Wait()
		<-time.After(24 * time.Hour) // let sleeping goroutines exit, so that the synctest bubble can end
	}
}

// step tells the kubelet how a step ends.
func (r *replay) step(pod types.NamespacedName, container string) kubelet.RecordedStep {
	recorded, ok := cmp.Or(r.recording.Pods[pod.Name], &recordedPod{}).Steps[container]
	if !ok || recorded.Unfinished {
		return kubelet.RecordedStep{Duration: 2 * longestReplay}
	}
	message := strings.Replace(cmp.Or(recorded.Message, plainMessage), startedAt, time.Now().UTC().Format("2006-01-02T15:04:05.000Z07:00"), 1)
	return kubelet.RecordedStep{Duration: time.Duration(recorded.Seconds) * time.Second, ExitCode: recorded.Exit, Message: message}
}

func (r *replay) log(pod, container string) string {
	if _, exists := r.server.Object("pods", types.NamespacedName{Namespace: replayNamespace, Name: pod}); !exists {
		return ""
	}
	return r.recording.Pods[pod].Steps[container].Log
}

// create admits and stores the input's objects.
func (r *replay) create(in *input) (created []createdRun, err error) {
	err = eachObject(inNamespace(in.text, replayNamespace), func(object *unstructured.Unstructured) error {
		object.SetNamespace(replayNamespace)
		if object.GroupVersionKind().Group == crds.Group {
			if err := admit(object, func() { completeName(object, len(created)) }); err != nil {
				return err
			}
		}
		if isRunKind(object.GetKind()) {
			created = append(created, createdRun{fmt.Sprint("run", len(created)), object.GetKind(), object.GetName()})
		}
		_, err := r.server.Actor("user").Create(strings.ToLower(object.GetKind())+"s", object)
		return err
	})
	return created, err
}

// await returns all runs once the awaited ones and all child runs have completed.
func (r *replay) await(t *testing.T, awaited []createdRun) (runs []run, completed bool) {
	t.Helper()
	for end := time.Now().Add(longestReplay); !completed && time.Now().Before(end); {
		<-time.After(2 * time.Second)
		synctest.Wait()
		objects := slices.Concat(r.server.Objects(crds.ResourcePipelineRuns), r.server.Objects(crds.ResourceTaskRuns))
		runs = make([]run, len(objects))
		for i, object := range objects {
			check(t, json.Unmarshal(object.JSON(), &runs[i]))
		}
		completed = !slices.ContainsFunc(runs, func(each run) bool { return !isSettled(each, awaited) })
	}
	return runs, completed
}

// podProblems compares the pods that the controller created with the recorded ones.
func (r *replay) podProblems(t *testing.T) (problems []string) {
	t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	got, want := slices.Sorted(maps.Keys(r.pods)), slices.Sorted(maps.Keys(r.recording.Pods))
	for _, name := range got {
		recorded := r.recording.Pods[name]
		if recorded == nil {
			continue
		}
		pod := r.pods[name].DeepCopy()
		pod.SetResourceVersion("")
		pod.SetCreationTimestamp(metav1.Time{})
		text, err := yaml.Marshal(pod.Object)
		check(t, err)
		digest := digestOf(uid.ReplaceAll(text, nil))
		recorded.Digest = cmp.Or(recorded.Digest, digest)
		if digest != recorded.Digest {
			return []string{fmt.Sprintf("pod %s is not the pod whose steps were recorded. %s The pod is now:\n%s", name, recordAgain, text)}
		}
	}
	if !slices.Equal(got, want) {
		return []string{fmt.Sprintf("got the pods %q, want %q. %s", got, want, recordAgain)}
	}
	return nil
}
