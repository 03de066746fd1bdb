package taskrun

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/textlogger"

	"millrace/crds"
	"millrace/internal/engine/taskrun/planner"
	"millrace/reconcile"
	"millrace/test/util/reconciletest"
)

// Secret data must not appear in logs at any verbosity, Events, plans or API request bodies.
func TestSecretsAreInNoLogEventOrStatus(t *testing.T) {
	const canary = "canary-"
	w := newWorldWithRun(t, `
metadata: {name: run}
spec:
  serviceAccountName: builder
  podTemplate: {imagePullSecrets: [{name: pull}]}
  taskSpec:
    steps:
    - {name: a, image: unknown, env: [{name: A, valueFrom: {secretKeyRef: {name: git, key: password}}}]}
---
{kind: ServiceAccount, metadata: {name: builder}, secrets: [{name: git}, {name: pull}]}`)
	w.create("Secret", &corev1.Secret{
		Name: "git", Annotations: map[string]string{"tekton.dev/git-0": "https://git.example"},
		Type: corev1.SecretTypeBasicAuth, Data: map[string][]byte{"username": []byte(canary + "1"), "password": []byte(canary + "2")},
	})
	pull := corev1.Secret{Type: corev1.SecretTypeDockerConfigJson, Data: map[string][]byte{corev1.DockerConfigJsonKey: []byte(canary + "3")},
		Name: "pull"}
	w.create("Secret", &pull)
	w.Do("config\nimages: {unknown: {entrypoint: [run]}}")
	var output strings.Builder
	w.parts.Recorder = eventWriter{&output}
	w.parts.Trace.Planned = func(_ types.NamespacedName, p planner.Plan) { fmt.Fprintf(&output, "%s %+v\n", p, p) }
	for range 3 {
		reconcileAndLog(w, &output)
	}
	for _, request := range w.Requests {
		fmt.Fprintf(&output, "%s %s\n", request, request.Body)
	}
	output.Write(w.Object(crds.KindTaskRun, "run"))
	if !strings.Contains(output.String(), "get secret pull") || !strings.Contains(output.String(), "-basic-git") {
		t.Fatalf("the Secrets were not read:\n%s", output.String())
	}
	if at := strings.Index(output.String(), canary); at >= 0 {
		t.Errorf("Secret data leaked: %q", output.String()[max(0, at-200):at+20])
	}
}

// reconcileAndLog reconciles once, and logs at the highest verbosity.
func reconcileAndLog(w *world, output *strings.Builder) {
	logger := textlogger.NewLogger(textlogger.NewConfig(textlogger.Verbosity(10), textlogger.Output(output)))
	if _, err := w.reconciler().Reconcile(klog.NewContext(w.t.Context(), logger), runKey(w.run())); err != nil {
		logger.Error(err, "Reconcile failed")
	}
}

type eventWriter struct{ out *strings.Builder }

func (l eventWriter) Event(_ runtime.Object, eventType, reason, message string) {
	fmt.Fprintln(l.out, strings.TrimSpace("event: "+eventType+" "+reason+" "+message))
}

// limitRunSize rejects a patch that could make the run larger than limit. It adds up the sizes of the run and the patch.
func limitRunSize(w *world, limit int) {
	w.Respond = func(r *reconciletest.Request) ([]byte, error) {
		if r.Kind == crds.KindTaskRun && r.Verb == "patch" && len(w.Object(r.Kind, r.Name))+len(r.Body) > limit {
			return nil, apierrors.NewInternalError(errors.New("etcdserver: request is too large"))
		}
		return w.respond(r)
	}
}

// A Task can be as large as 1.5 MiB, and its run stores a copy in status.taskSpec. If etcd rejects that status as too large, the run must fail at once.
func TestMaximumSizeTaskEitherRunsOrFailsWithoutRetries(t *testing.T) {
	const limit = 1536 << 10 // etcd's --max-request-bytes
	for size, fits := range map[int]bool{1_500_000: true, limit - 300: false} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorldWithRun(t, "metadata: {name: run}\nspec: {taskRef: {name: large}, params: [{name: x, value: as-long-as-}]}")
			limitRunSize(w, limit)
			task := &crds.Task{Spec: crds.TaskSpec{Params: crds.ParamSpecs{{Name: "x"}}, Steps: []crds.Step{{Name: "a", Image: "x"}}}}
			task.Name = "large"
			const line = "echo $(params.x) $HOME # and so on and on\n"
			task.Spec.Steps[0].Script = strings.Repeat(line, size/(len(line)+1)) // a newline takes two bytes in JSON
			w.create(crds.KindTask, task)
			w.Do("reconcile")
			run := w.run()
			condition := run.Succeeded()
			if fits {
				if w.podsCreated != 1 || condition.Reason != string(crds.TaskRunReasonStarted) {
					t.Errorf("%d bytes: got %d pods and %+v, want a started run with one pod", size, w.podsCreated, condition)
				}
				return
			}
			if condition.Reason != string(crds.TaskRunReasonFailedValidation) ||
				!strings.Contains(condition.Message, "too large") || run.Status.TaskSpec != nil {
				t.Errorf("%d bytes: got %+v, want a run that is too large and has no status.taskSpec", size, condition)
			}
			if w.podsCreated != 0 || len(w.Requests) > 4 {
				t.Errorf("%d bytes: got %d pods and the requests %q, want no pod and at most the Task's read and 3 writes", size, w.podsCreated, w.Requests)
			}
		})
	}
}

func TestErrorIsTerminalIfEvenTheFailedConditionIsTooLargeToStore(t *testing.T) {
	w := newWorldWithRun(t, oneStep)
	limitRunSize(w, 0)
	key := runKey(w.run())
	if _, err := w.reconciler().Reconcile(t.Context(), key); !reconcile.IsTerminal(err) || w.Gate.InDoubt(key) {
		t.Errorf("got %v and untrusted caches = %v, want a terminal error and false", err, w.Gate.InDoubt(key))
	}
}

// Messages from users and containers may contain newlines. Conditions keep them, but they must not start a new log entry.
func TestNewlineInMessageCannotForgeLogLine(t *testing.T) {
	const forged = "I0101 00:00:00.000000       1 forged.go:1] \"All is well\""
	const reported = "so\n" + forged + "\r\n" + forged + "\u2028" + forged
	synctest.Test(t, func(t *testing.T) {
		w := newWorldWithRun(t, oneStep)
		var output strings.Builder
		w.Do("fail every create pod error=forbidden\n" + reported)
		reconcileAndLog(w, &output)
		refused := w.run().Succeeded().Message

		w.Do("fail none")
		w.Do("advance 1m") // past the backoff
		reconcileAndLog(w, &output)
		w.Do("pod step-a waits ErrImagePull")
		w.editPod(func(pod *corev1.Pod) { pod.Status.ContainerStatuses[0].State.Waiting.Message = reported })
		reconcileAndLog(w, &output)

		w.Do(fmt.Sprintf("patch taskrun run\nspec: {status: TaskRunCancelled, statusMessage: %q}", reported))
		reconcileAndLog(w, &output)
		cancelled := w.run().Succeeded().Message
		if !strings.Contains(refused, reported) || !strings.Contains(cancelled, reported) {
			t.Errorf("the conditions were %q and %q", refused, cancelled)
		}
		if !strings.Contains(output.String(), "forged") {
			t.Fatalf("nothing of it was logged:\n%s", output.String())
		}
		for line := range strings.Lines(strings.ReplaceAll(output.String(), "\r", "\n")) {
			if strings.HasPrefix(line, forged) {
				t.Errorf("forged: %s", line)
			}
		}
	})
}
