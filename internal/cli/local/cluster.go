package local

import (
	"context"
	"crypto/fips140"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/streaming/pkg/httpstream"

	"millrace/crds"
	"millrace/internal/cli/logs"
	"millrace/reconcile/call"
)

// A container is the target of exec.
type container struct {
	pod, name string
	taskRun   string // the name of the helper TaskRun, if the container belongs to one
}

// An execFunc runs the helper program in a container, like kubectl exec. The program's source is in entrypoint/local.
type execFunc func(ctx context.Context, c container, streams remotecommand.StreamOptions, args ...string) error

// execOverNetwork connects as kubectl does: with a WebSocket, or with SPDY if the server or a proxy rejects that.
func (s *Session) execOverNetwork(ctx context.Context, c container, streams remotecommand.StreamOptions, args ...string) error {
	url := s.API.Post().Namespace(s.Namespace).Resource("pods").Name(c.pod).SubResource("exec").VersionedParams(&corev1.PodExecOptions{
		Container: c.name, Command: append([]string{crds.PathLocalHelper}, args...),
		Stdin: streams.Stdin != nil, Stdout: streams.Stdout != nil, Stderr: streams.Stderr != nil, TTY: streams.Tty,
	}, scheme.ParameterCodec).URL()
	webSocket, err := remotecommand.NewWebSocketExecutor(s.REST, "GET", url.String())
	if err != nil {
		return err
	}
	spdy, err := remotecommand.NewSPDYExecutor(s.REST, "POST", url)
	if err != nil {
		return err
	}
	if fips140.Enforced() { // the WebSocket handshake needs SHA-1
		return spdy.StreamWithContext(ctx, streams)
	}
	executor, err := remotecommand.NewFallbackExecutor(webSocket, spdy, func(err error) bool {
		return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
	})
	if err != nil {
		return err
	}
	return executor.StreamWithContext(ctx, streams)
}

// call runs the helper program with args in container c, without a terminal. If the program fails, the error holds its stderr text, if any.
func (s *Session) call(ctx context.Context, c container, stdin io.Reader, stdout io.Writer, args ...string) error {
	stderr := &limitedBuffer{}
	err := s.exec(ctx, c, remotecommand.StreamOptions{Stdin: stdin, Stdout: stdout, Stderr: stderr}, args...)
	if message := strings.TrimSpace(stderr.String()); err != nil && message != "" {
		return podError(message)
	}
	return err
}

// A podError is the message of a command that failed in a pod.
type podError string

func (e podError) Error() string { return string(e) }

// deniedInPod reports whether err means that a command in a pod lacked a file permission.
func deniedInPod(err error) bool {
	failure, ok := errors.AsType[podError](err)
	return ok && (strings.Contains(string(failure), "permission denied") || strings.Contains(string(failure), "operation not permitted"))
}

// checkPermission fails early if the user may not create pods/exec. Otherwise a download or a debug shell would fail only after the tasks had run.
func (s *Session) checkPermission(ctx context.Context) error {
	if !s.plan.needsExec() {
		return nil
	}
	review := authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{
		ResourceAttributes: &authorizationv1.ResourceAttributes{Namespace: s.Namespace, Verb: "create", Resource: "pods", Subresource: "exec"},
	}}
	answer, err := create(ctx, s.API.Post().AbsPath("/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"), &review, "SelfSubjectAccessReview")
	if err == nil && !answer.Status.Allowed { // if the review request itself failed, go on: exec reports a missing permission later
		return fmt.Errorf("-w ./DIR, --out and --debug need the permission to create pods/exec in namespace %s; ask your administrator for it", s.Namespace)
	}
	return nil
}

func create[T any](ctx context.Context, request *rest.Request, object *T, kind string) (*T, error) {
	body, err := json.Marshal(object)
	if err != nil {
		return nil, err
	}
	return call.Get[T](ctx, request.SetHeader("Content-Type", "application/json").Body(body), kind)
}

// get reads an object of the core API group.
func get[T any](ctx context.Context, s *Session, resource, name string) (*T, error) {
	return readJSON[T](ctx, s.API.Get().Namespace(s.Namespace).Resource(resource).Name(name))
}

// list sends a list request and returns the items of the response.
func list[T any](ctx context.Context, request *rest.Request) ([]*T, error) {
	response, err := readJSON[struct{ Items []*T }](ctx, request)
	return response.Items, err
}

func readJSON[T any](ctx context.Context, request *rest.Request) (*T, error) {
	object := new(T)
	raw, err := call.Body(request.SetHeader("Accept", "application/json").Timeout(time.Minute).Do(ctx))
	if err != nil {
		return object, err
	}
	return object, json.Unmarshal(raw, object)
}

func (s *Session) runRequest(request *rest.Request, kind string) *rest.Request {
	return request.AbsPath("/apis", crds.APIVersion).Namespace(s.Namespace).Resource(strings.ToLower(kind) + "s")
}

// A patchOperation is one element of a JSON patch.
type patchOperation map[string]any

func (s *Session) patchRun(ctx context.Context, run metav1.Object, operations []patchOperation) error {
	patch, err := json.Marshal(operations)
	if err != nil {
		return err
	}
	return s.runRequest(s.API.Patch(types.JSONPatchType), kindOf(run)).Name(run.GetName()).Body(patch).Do(ctx).Error()
}

// deleteRun deletes run, even if ctx is cancelled. The garbage collector then deletes the objects that the run owns.
func (s *Session) deleteRun(ctx context.Context, run metav1.Object) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	return call.UnlessGone(s.runRequest(s.API.Delete(), kindOf(run)).Name(run.GetName()).Do(ctx).Error())
}

// withHelper creates the helper TaskRun, calls use with the running container, and then deletes the TaskRun.
func (s *Session) withHelper(ctx context.Context, helper *crds.TaskRun, use func(container) error) error {
	// Ignore Ctrl-C during this request. Without the response, the TaskRun's generated name is unknown and the TaskRun cannot be deleted.
	helper, err := create(context.WithoutCancel(ctx), s.runRequest(s.API.Post(), crds.KindTaskRun), helper, crds.KindTaskRun)
	if err != nil {
		return fmt.Errorf("create the TaskRun that copies the files: %w", err)
	}
	defer func() {
		if err := s.deleteRun(ctx, helper); err != nil {
			s.printf("millrace: warning: TaskRun %s remains until it times out: %v\n", helper.Name, err)
		}
	}()
	c, err := s.awaitHelper(ctx, helper.Name)
	if err != nil {
		return err
	}
	return use(c)
}

// awaitHelper waits until the step of the helper TaskRun is running. If the wait is long, it prints the cause.
func (s *Session) awaitHelper(ctx context.Context, name string) (c container, err error) {
	start, checked, reported := time.Now(), time.Now(), ""
	err = poll(ctx, s, crds.KindTaskRun, name, func(helper *crds.TaskRun) (bool, error) {
		switch steps := helper.Status.Steps; {
		case helper.IsDone():
			return false, fmt.Errorf("the pod that copies the files did not start: %s\n"+
				"That pod has the image and settings of a step that uses the workspace, so check those", helper.Succeeded().Message)
		case len(steps) > 0 && steps[0].Running != nil:
			c = container{helper.Status.PodName, steps[0].Container, name}
			if warning := helper.Status.Annotations[crds.StatusWorkspaceWarning]; warning != "" {
				s.printf("millrace: warning: %s\n", warning)
			}
			return true, nil
		case time.Since(checked) < time.Second:
			return false, nil
		}
		checked = time.Now()
		message, err := s.explainStorage(ctx, helper, time.Since(start))
		if err != nil {
			return false, err
		}
		if condition := helper.Succeeded(); message == "" && time.Since(start) > logs.QuietPeriod(condition) {
			message = condition.Message
		}
		if message != "" && message != reported {
			reported = message
			s.printf("-- The pod that copies the files is waiting: %s\n", message)
		}
		return false, nil
	})
	return c, err
}

// poll reads a run repeatedly until done returns true or an error. If the API server is unavailable, poll retries for up to a minute.
func poll[T any](ctx context.Context, s *Session, kind, name string, done func(*T) (bool, error)) error {
	lastRead := time.Now()
	backoff := wait.Backoff{Duration: 20 * time.Millisecond, Factor: 1.02, Cap: time.Second, Steps: 1000}
	return backoff.DelayFunc().Until(ctx, true, true, func(ctx context.Context) (bool, error) {
		run, err := call.Get[T](ctx, s.runRequest(s.API.Get(), kind).Name(name), kind)
		switch {
		case err == nil:
			lastRead = time.Now()
			return done(run)
		case apierrors.IsNotFound(err) || apierrors.IsForbidden(err) || time.Since(lastRead) > time.Minute:
			return false, err
		default:
			return false, nil
		}
	})
}
