//go:build e2e

package parity

import (
	"context"
	"flag"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
)

var (
	newSteps  = flag.String("new-steps", "", "the file to which TestRecordSteps writes")
	startTime = regexp.MustCompile(`"key":"StartedAt","value":"([^"]+)"`)
)

// TestRecordSteps runs the inputs on real pods, and records the steps of those that have their expected outcome and need no kubelet.
// [Replay] then tries the recordings and saves them.
func TestRecordSteps(t *testing.T) {
	if *newSteps == "" {
		t.Skip("run make generate WHAT=steps")
	}
	client := newClient(t)
	requireWebhooks(t, client)
	var mu sync.Mutex
	recordings, entrypoint := map[string]*stepRecording{}, entrypointDigest(t)
	t.Cleanup(func() { saveSteps(t, *newSteps, recordings) }) // runs after the parallel subtests
	for _, in := range selectedInputs(t) {
		t.Run(in.name, func(t *testing.T) {
			if !in.fakeClock {
				t.Parallel()
			}
			recording := &stepRecording{Name: in.name, Entrypoint: entrypoint}
			if why := inputNeedsCluster(in); why != "" {
				t.Log("stays on real pods:", why)
			} else {
				recording.Pods = recordPods(t, client, in)
			}
			mu.Lock()
			defer mu.Unlock()
			recordings[in.digest] = recording
		})
	}
}

// recordPods runs an input and returns its pods, or nil if they need a kubelet.
func recordPods(t *testing.T, client cluster, in *input) map[string]*recordedPod {
	t.Helper()
	e := newExecutionOf(t, client, in.text)
	defer e.cleanUp(t)
	e.fixedNames = true
	stop := e.watchPods(t)
	checkOutcome(t, e, in)
	seen := stop()
	if t.Failed() {
		t.FailNow()
	}
	if e.rejected {
		t.Log("stays on real pods: the API server rejects it")
		return nil
	}
	pods := map[string]*recordedPod{}
	for name, pod := range seen {
		if why := podNeedsKubelet(pod); why != "" {
			t.Log("stays on real pods:", why)
			return nil
		}
		pods[name] = &recordedPod{Steps: map[string]recordedStep{}}
		for _, status := range pod.Status.ContainerStatuses {
			pods[name].Steps[status.Name] = e.recordStep(t, name, status)
		}
	}
	return pods
}

// watchPods follows the namespace's pods. The function stop returns the last state of each pod before its deletion began.
func (e *execution) watchPods(t *testing.T) (stop func() map[string]*corev1.Pod) {
	t.Helper()
	client, pods := e.client.CoreV1().Pods(e.namespace), map[string]*corev1.Pod{}
	see := func(pod *corev1.Pod) {
		if pod.DeletionTimestamp == nil || pods[pod.Name] == nil {
			pods[pod.Name] = pod
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	w, err := client.Watch(ctx, metav1.ListOptions{})
	check(t, err)
	var watching sync.WaitGroup
	watching.Go(func() {
		for event := range w.ResultChan() {
			if pod, ok := event.Object.(*corev1.Pod); ok && event.Type != watch.Deleted {
				see(pod)
			}
		}
	})
	t.Cleanup(cancel)
	return func() map[string]*corev1.Pod {
		cancel()
		watching.Wait()
		latest, err := client.List(t.Context(), metav1.ListOptions{}) // the watch may lag
		check(t, err)
		for i := range latest.Items {
			see(&latest.Items[i])
		}
		return pods
	}
}

func (e *execution) recordStep(t *testing.T, pod string, status corev1.ContainerStatus) recordedStep {
	t.Helper()
	ended := status.State.Terminated
	if ended == nil {
		return recordedStep{Unfinished: true}
	}
	normalize := func(text string) string {
		text = strings.ReplaceAll(text, e.namespace, replayNamespace)
		for _, r := range e.runs {
			text = strings.ReplaceAll(text, string(r.UID), "<uid>")
		}
		return text
	}
	step := recordedStep{Exit: ended.ExitCode, Log: normalize(entrypointLogLine.ReplaceAllString(e.log(t, pod, status.Name), ""))}
	message := usageEntry.ReplaceAllString(ended.Message, "")
	if match := startTime.FindStringSubmatch(message); match != nil {
		started, err := time.Parse(time.RFC3339, match[1])
		check(t, err)
		// A shorter time shows only the machine's speed, and would change the file with each recording.
		if took := ended.FinishedAt.Sub(started.Truncate(time.Second)); took >= 5*time.Second {
			step.Seconds = int(took.Seconds())
		}
		message = strings.Replace(message, match[1], startedAt, 1)
	}
	if message != plainMessage {
		step.Message = normalize(message)
	}
	return step
}

// usageEntry matches the measurements in a termination message, which differ each time.
var usageEntry = regexp.MustCompile(`,\{"key":"Usage","value":"[\d ]+","type":3\}`)
