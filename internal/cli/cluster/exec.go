package cluster

import (
	"context"
	"crypto/fips140"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/streaming/pkg/httpstream"

	"millrace/crds"
	"millrace/reconcile/call"
)

// A Container is the target of exec.
type Container struct {
	Pod, Name string
	TaskRun   string // the name of the helper TaskRun, if the container belongs to one
}

// An ExecFunc runs the helper program in a container, like kubectl exec. The program's source is in entrypoint/local.
type ExecFunc func(ctx context.Context, in Container, streams remotecommand.StreamOptions, args ...string) error

// execOverNetwork connects as kubectl does: with a WebSocket, or with SPDY if the server or a proxy rejects that.
func (c *Client) execOverNetwork(ctx context.Context, in Container, streams remotecommand.StreamOptions, args ...string) error {
	url := c.API.Post().Namespace(c.Namespace).Resource("pods").Name(in.Pod).SubResource("exec").VersionedParams(&corev1.PodExecOptions{
		Container: in.Name, Command: append([]string{crds.PathLocalHelper}, args...),
		Stdin: streams.Stdin != nil, Stdout: streams.Stdout != nil, Stderr: streams.Stderr != nil, TTY: streams.Tty,
	}, scheme.ParameterCodec).URL()
	webSocket, err := remotecommand.NewWebSocketExecutor(c.REST, "GET", url.String())
	if err != nil {
		return err
	}
	spdy, err := remotecommand.NewSPDYExecutor(c.REST, "POST", url)
	if err != nil {
		return err
	}
	if fips140.Enforced() || c.runsOnDocker(ctx, in.Pod) { // the WebSocket handshake needs SHA-1, which FIPS mode forbids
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

// runsOnDocker reports whether the pod's runtime is Docker. The kubelet accepts a WebSocket for such a pod, but then fails to reach
// cri-dockerd, whose streaming URL has no scheme. It is too late to fall back at that point, because part of stdin has been sent.
func (c *Client) runsOnDocker(ctx context.Context, name string) bool {
	pod, err := Get[corev1.Pod](ctx, c, "pods", name)
	return err == nil && slices.ContainsFunc(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses),
		func(s corev1.ContainerStatus) bool { return strings.HasPrefix(s.ContainerID, "docker://") })
}

// Call runs the helper program with args in a container, without a terminal. If the program fails, the error holds its stderr text, if any.
func (c *Client) Call(ctx context.Context, in Container, stdin io.Reader, stdout io.Writer, args ...string) error {
	stderr := &LimitedBuffer{}
	err := c.Exec(ctx, in, remotecommand.StreamOptions{Stdin: stdin, Stdout: stdout, Stderr: stderr}, args...)
	if message := strings.TrimSpace(stderr.String()); err != nil && message != "" {
		return PodError(message)
	}
	return err
}

// A PodError is the message of a command that failed in a pod.
type PodError string

func (e PodError) Error() string { return string(e) }

// DeniedInPod reports whether err means that a command in a pod lacked a file permission.
func DeniedInPod(err error) bool {
	failure, ok := errors.AsType[PodError](err)
	return ok && (strings.Contains(string(failure), "permission denied") || strings.Contains(string(failure), "operation not permitted"))
}

// A LimitedBuffer keeps only the first bytes of a command's output. It is safe for concurrent use, because a cancelled exec call may still write to it.
type LimitedBuffer struct {
	mu   sync.Mutex
	text []byte
}

func (b *LimitedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.text = append(b.text, p[:min(len(p), 4096-len(b.text))]...)
	return len(p), nil
}

func (b *LimitedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return string(b.text)
}

// CheckExec fails early if the user may not create pods/exec. Otherwise a download or a debug shell would fail only after the tasks had run.
func (c *Client) CheckExec(ctx context.Context) error {
	review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{
		ResourceAttributes: &authorizationv1.ResourceAttributes{Namespace: c.Namespace, Verb: "create", Resource: "pods", Subresource: "exec"},
	}}
	request := withJSON(c.API.Post().AbsPath("/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"), review)
	review, err := call.Get[authorizationv1.SelfSubjectAccessReview](ctx, request, "SelfSubjectAccessReview")
	if err == nil && !review.Status.Allowed { // if the review request itself failed, go on: exec reports a missing permission later
		return fmt.Errorf("-w ./DIR, --out and --debug need the permission to create pods/exec in namespace %s; ask your administrator for it", c.Namespace)
	}
	return nil
}
