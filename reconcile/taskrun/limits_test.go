package taskrun

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/textlogger"
	"sigs.k8s.io/yaml"

	"millrace/crds"
)

// Secret data must not appear in logs at any verbosity, Events, plans or API request bodies.
func TestSecretsAreInNoLogEventOrStatus(t *testing.T) {
	const canary = "canary-"
	synctest.Test(t, func(t *testing.T) {
		run := &crds.TaskRun{}
		check(yaml.Unmarshal([]byte(`
metadata: {name: run}
spec:
  serviceAccountName: builder
  podTemplate: {imagePullSecrets: [{name: pull}]}
  taskSpec:
    steps:
    - {name: a, image: unknown, env: [{name: A, valueFrom: {secretKeyRef: {name: git, key: password}}}]}
`), run))
		s := newServer(run)
		s.accounts = map[string]*corev1.ServiceAccount{"builder": {Secrets: []corev1.ObjectReference{{Name: "git"}, {Name: "pull"}}}}
		s.secrets = map[string]*corev1.Secret{
			"git":  {Type: corev1.SecretTypeBasicAuth, Data: map[string][]byte{"username": []byte(canary + "1"), "password": []byte(canary + "2")}},
			"pull": {Type: corev1.SecretTypeDockerConfigJson, Data: map[string][]byte{corev1.DockerConfigJsonKey: []byte(canary + "3")}},
		}
		s.secrets["git"].Annotations = map[string]string{"tekton.dev/git-0": "https://git.example"}
		for name, secret := range s.secrets {
			secret.Name = name
		}
		var output strings.Builder
		logger := textlogger.NewLogger(textlogger.NewConfig(textlogger.Verbosity(10), textlogger.Output(&output)))
		ctx := klog.NewContext(context.Background(), logger)
		rec := New(Config{EntrypointImage: "entry"}, Parts{
			Caches: s.caches(), Client: s, Gate: openGate{}, Recorder: eventWriter{&output},
			Images: goldenConfig{Images: map[string]fakeImage{"unknown": {Entrypoint: []string{"run"}}}},
			Trace:  Trace{Planned: func(_ types.NamespacedName, p Plan) { fmt.Fprintf(&output, "%s %+v\n", p, p) }},
		})
		for range 3 {
			result, err := rec.Reconcile(ctx, types.NamespacedName{Namespace: "default", Name: "run"})
			fmt.Fprintln(&output, result, err)
		}
		for i, call := range s.Calls {
			fmt.Fprintf(&output, "%s %s\n", call, must(yaml.Marshal(s.Bodies[i])))
		}
		output.Write(s.raw)
		if !strings.Contains(output.String(), "get secret pull") || !strings.Contains(output.String(), "-basic-git") {
			t.Fatalf("the Secrets were not read:\n%s", output.String())
		}
		if at := strings.Index(output.String(), canary); at >= 0 {
			t.Errorf("Secret data leaked: %q", output.String()[max(0, at-200):at+20])
		}
	})
}

type eventWriter struct{ out *strings.Builder }

func (l eventWriter) Event(_ runtime.Object, eventType, reason, message string) {
	fmt.Fprintln(l.out, eventType, reason, message)
}

// A Task can be as large as 1.5 MiB, and its run stores a copy. If the copy does not fit, the run fails without retrying the write.
func TestMaximumSizeTaskEitherRunsOrFailsWithoutRetries(t *testing.T) {
	const limit = 1536 << 10 // etcd's --max-request-bytes
	for size, fits := range map[int]bool{1_500_000: true, limit - 300: false} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, "metadata: {name: run}\nspec: {taskRef: {name: large}, params: [{name: x, value: as-long-as-}]}")
			c.server.MaxBytes = limit
			task := &crds.Task{Spec: crds.TaskSpec{Params: crds.ParamSpecs{{Name: "x"}}, Steps: []crds.Step{{Name: "a", Image: "x"}}}}
			task.Name = "large"
			const line = "echo $(params.x) $HOME # and so on and on\n"
			task.Spec.Steps[0].Script = strings.Repeat(line, size/(len(line)+1)) // a newline takes two bytes in JSON
			c.server.tasks["large"] = task
			c.settle(nil)
			condition := c.server.run.Succeeded()
			if fits {
				if c.server.uids != 1 || condition.Reason != string(crds.TaskRunReasonStarted) {
					t.Errorf("%d bytes: %d pods, %s %s", size, c.server.uids, condition.Reason, condition.Message)
				}
				return
			}
			if condition.Reason != string(crds.TaskRunReasonFailedValidation) ||
				!strings.Contains(condition.Message, "too large") || c.server.run.Status.TaskSpec != nil {
				t.Errorf("%d bytes: %s %s", size, condition.Reason, condition.Message)
			}
			if c.server.uids != 0 || len(c.server.Calls) > 3 {
				t.Errorf("%d bytes: %d pods, %d calls", size, c.server.uids, len(c.server.Calls))
			}
		})
	}
}

// Messages from users and containers may contain newlines. Conditions keep them, but they must not start a new log entry.
func TestNewlineInMessageCannotForgeLogLine(t *testing.T) {
	const forged = "I0101 00:00:00.000000       1 forged.go:1] \"All is well\""
	const reported = "so\n" + forged + "\r\n" + forged + "\u2028" + forged
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, oneStep)
		var output strings.Builder
		logger := textlogger.NewLogger(textlogger.NewConfig(textlogger.Verbosity(10), textlogger.Output(&output)))
		ctx := klog.NewContext(context.Background(), logger)
		reconcileOnce := func() {
			if _, err := c.rec.Reconcile(ctx, c.key()); err != nil {
				logger.Error(err, "Reconcile failed")
			}
		}
		c.server.createErr = statusError(403, "Forbidden", reported)
		reconcileOnce()
		refused := c.server.run.Succeeded().Message
		c.server.createErr = nil
		reconcileOnce()
		waiting := unpullable()
		waiting.ContainerStatuses[0].State.Waiting.Message = reported
		waiting.ContainerStatuses[0].State.Waiting.Reason = "ErrImagePull"
		c.kubelet(waiting)
		reconcileOnce()
		c.server.userPatch(must(json.Marshal(map[string]any{"spec": map[string]any{"status": "TaskRunCancelled", "statusMessage": reported}})))
		reconcileOnce()
		cancelled := c.server.run.Succeeded().Message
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
