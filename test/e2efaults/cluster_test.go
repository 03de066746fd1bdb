//go:build e2e

package e2efaults

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
	admission "k8s.io/client-go/kubernetes/typed/admissionregistration/v1"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	typedrbacv1 "k8s.io/client-go/kubernetes/typed/rbac/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/yaml"

	"millrace/crds"
)

// A cluster holds admin clients for the devcluster that faults.sh started. They bypass the fault proxy.
type cluster struct {
	core        typedcorev1.CoreV1Interface
	rbac        typedrbacv1.RbacV1Interface
	leases      coordination.CoordinationV1Interface
	hooks       admission.AdmissionregistrationV1Interface
	podRecorder *podRecorder
	tekton      rest.Interface
	server      *url.URL
	transport   http.RoundTripper // without credentials

	root    string // the repository root
	state   string // the devcluster's state directory
	program string
	image   string // the entrypoint image
}

func newCluster() (*cluster, error) {
	c := &cluster{state: os.Getenv("CLUSTER"), program: os.Getenv("PROGRAM"), image: os.Getenv("IMAGE")}
	if c.state == "" || c.program == "" || c.image == "" {
		return nil, fmt.Errorf("CLUSTER, PROGRAM and IMAGE must be set; run these tests with make e2e-faults")
	}
	root, err := filepath.Abs("../..")
	if err != nil {
		return nil, err
	}
	c.root = root
	rc, err := clientcmd.BuildConfigFromFlags("", filepath.Join(c.state, "kubeconfig"))
	if err != nil {
		return nil, err
	}
	rc.QPS, rc.Timeout = -1, 15*time.Second
	if c.core, err = typedcorev1.NewForConfig(rc); err != nil {
		return nil, err
	}
	if c.rbac, err = typedrbacv1.NewForConfig(rc); err != nil {
		return nil, err
	}
	if c.leases, err = coordination.NewForConfig(rc); err != nil {
		return nil, err
	}
	if c.hooks, err = admission.NewForConfig(rc); err != nil {
		return nil, err
	}
	c.podRecorder = newPodRecorder(c.core)
	tekton := rest.CopyConfig(rc)
	tekton.GroupVersion, tekton.APIPath = &schema.GroupVersion{Group: crds.Group, Version: crds.Version}, "/apis"
	tekton.NegotiatedSerializer = scheme.Codecs.WithoutConversion()
	if c.tekton, err = rest.RESTClientFor(tekton); err != nil {
		return nil, err
	}
	if c.server, err = url.Parse(rc.Host); err != nil {
		return nil, err
	}
	c.transport, err = rest.TransportFor(rest.AnonymousClientConfig(rc))
	return c, err
}

// createNamespace creates a namespace with its own copy of the controller's RBAC objects, so that a scenario can
// change permissions without affecting the others.
func (c *cluster) createNamespace(ctx context.Context, ns string) error {
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: ns}}
	if _, err := c.core.Namespaces().Create(ctx, namespace, metav1.CreateOptions{}); err != nil {
		return err
	}
	text, err := os.ReadFile(filepath.Join(c.root, "manifests/base/rbac.yaml"))
	if err != nil {
		return err
	}
	for doc := range bytes.SplitSeq(text, []byte("\n---\n")) {
		if err := c.grant(ctx, ns, doc); err != nil {
			return fmt.Errorf("shipped RBAC: %w", err)
		}
	}
	return nil
}

func (c *cluster) grant(ctx context.Context, ns string, doc []byte) error {
	var kind metav1.TypeMeta
	if err := yaml.Unmarshal(doc, &kind); err != nil {
		return err
	}
	made := metav1.CreateOptions{}
	switch kind.Kind {
	case "ServiceAccount":
		account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: account}}
		_, err := c.core.ServiceAccounts(ns).Create(ctx, account, made)
		return err
	case "ClusterRole":
		role := &rbacv1.ClusterRole{}
		if err := yaml.Unmarshal(doc, role); err != nil {
			return err
		}
		role.Name = scopedName(ns, role.Name)
		_, err := c.rbac.ClusterRoles().Create(ctx, role, made)
		return err
	case "ClusterRoleBinding":
		binding := &rbacv1.ClusterRoleBinding{}
		if err := yaml.Unmarshal(doc, binding); err != nil {
			return err
		}
		binding.Name, binding.RoleRef.Name, binding.Subjects[0].Namespace = scopedName(ns, binding.Name), scopedName(ns, binding.RoleRef.Name), ns
		_, err := c.rbac.ClusterRoleBindings().Create(ctx, binding, made)
		return err
	case "Role":
		role := &rbacv1.Role{}
		if err := yaml.Unmarshal(doc, role); err != nil {
			return err
		}
		role.Namespace = ns
		_, err := c.rbac.Roles(ns).Create(ctx, role, made)
		return err
	case "RoleBinding":
		binding := &rbacv1.RoleBinding{}
		if err := yaml.Unmarshal(doc, binding); err != nil {
			return err
		}
		binding.Namespace, binding.Subjects[0].Namespace = ns, ns
		_, err := c.rbac.RoleBindings(ns).Create(ctx, binding, made)
		return err
	default:
		return fmt.Errorf("unsupported kind %q", kind.Kind)
	}
}

// account names the controller's ServiceAccount and its ClusterRole for runs. clusterScopedRole names its
// ClusterRole for cluster-scoped resources.
const account, clusterScopedRole = "millrace-controller", "millrace-cluster"

// scopedName returns the name of a scenario's copy of a cluster-scoped RBAC object.
func scopedName(ns, name string) string {
	if name == account {
		return ns
	}
	return ns + "-" + name
}

// deleteNamespace deletes a scenario's namespace and its copies of the RBAC objects.
func (c *cluster) deleteNamespace(ctx context.Context, ns string) error {
	for _, err := range []error{
		c.rbac.ClusterRoleBindings().Delete(ctx, ns, metav1.DeleteOptions{}),
		c.rbac.ClusterRoles().Delete(ctx, ns, metav1.DeleteOptions{}),
		c.rbac.ClusterRoleBindings().Delete(ctx, scopedName(ns, clusterScopedRole), metav1.DeleteOptions{}),
		c.rbac.ClusterRoles().Delete(ctx, scopedName(ns, clusterScopedRole), metav1.DeleteOptions{}),
		c.core.Namespaces().Delete(ctx, ns, metav1.DeleteOptions{}),
	} {
		if err != nil {
			return err
		}
	}
	return nil
}

// pid returns the PID of a control plane component that devcluster started.
func (c *cluster) pid(part string) (int, error) {
	text, err := os.ReadFile(filepath.Join(c.state, "pid", part))
	if err != nil {
		return 0, err
	}
	var pid int
	var started uint64
	if _, err := fmt.Sscan(string(text), &pid, &started); err != nil {
		return 0, err
	}
	if now, err := startOf(pid); err != nil || now != started {
		return 0, fmt.Errorf("%s is not running", part)
	}
	return pid, nil
}

// startOf returns a process's start time (field 22 of /proc/PID/stat), which is used to detect PID reuse.
func startOf(pid int) (started uint64, err error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, err
	}
	_, fields, _ := strings.Cut(string(text), ") ")
	words := strings.Fields(fields)
	if len(words) < 20 {
		return 0, fmt.Errorf("stat of %d: %q", pid, text)
	}
	_, err = fmt.Sscan(words[19], &started)
	return started, err
}

func (c *cluster) kill(part string, signal syscall.Signal) error {
	pid, err := c.pid(part)
	if err != nil {
		return err
	}
	return syscall.Kill(pid, signal)
}

// kubelet returns the kubelet's PID. The kubelet is a child of the node's init process.
func (c *cluster) kubelet() (int, error) {
	node, err := c.pid("node")
	if err != nil {
		return 0, err
	}
	for _, first := range childrenOf(node) {
		for _, pid := range childrenOf(first) {
			if comm, err := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid)); err == nil && strings.TrimSpace(string(comm)) == "kubelet" {
				return pid, nil
			}
		}
	}
	return 0, fmt.Errorf("the node has no kubelet")
}

func childrenOf(pid int) (children []int) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/task/%d/children", pid, pid))
	if err != nil {
		return nil
	}
	for word := range strings.FieldsSeq(string(text)) {
		var child int
		if _, err := fmt.Sscan(word, &child); err == nil {
			children = append(children, child)
		}
	}
	return children
}

// restartStopped starts the cluster components that are not running.
func (c *cluster) restartStopped(ctx context.Context) error { return c.sh(ctx, "devcluster/up.sh") }

// sh runs a command in the repository root, with KUBECONFIG and NAME set for this cluster.
func (c *cluster) sh(ctx context.Context, command string, args ...string) error {
	cmd := exec.CommandContext(ctx, command, args...)
	cmd.Dir = c.root
	cmd.Env = append(os.Environ(), "NAME="+filepath.Base(c.state), "KUBECONFIG="+filepath.Join(c.state, "kubeconfig"))
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", cmd, err, out)
	}
	return nil
}

// etcd sends a request to etcd's JSON gateway and decodes the response.
func (c *cluster) etcd(ctx context.Context, path string, request, answer any) error {
	body, err := json.Marshal(request)
	if err != nil {
		return err
	}
	out, err := c.curlEtcd(ctx, path, body, 1)
	if err != nil {
		return err
	}
	return json.Unmarshal(out, answer)
}

// etcdRepeat sends the same request to etcd n times and discards the responses.
func (c *cluster) etcdRepeat(ctx context.Context, path, request string, n int) error {
	_, err := c.curlEtcd(ctx, path, []byte(request), n)
	return err
}

func (c *cluster) curlEtcd(ctx context.Context, path string, body []byte, n int) ([]byte, error) {
	node, err := c.pid("node")
	if err != nil {
		return nil, err
	}
	args := []string{fmt.Sprintf("--net=/proc/%d/ns/net", node), "curl", "-sf", "-d", string(body)}
	for range n {
		args = append(args, "http://127.0.0.1:2379/v3/"+path)
	}
	cmd := exec.CommandContext(ctx, "nsenter", args...)
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("etcd request %s: %w", path, err)
	}
	return out, nil
}

// revision returns etcd's current revision.
func (c *cluster) revision(ctx context.Context) (int, error) {
	var now struct {
		Header struct{ Revision string }
	}
	if err := c.etcd(ctx, "kv/range", map[string]any{"key": "AA=="}, &now); err != nil {
		return 0, err
	}
	return strconv.Atoi(now.Header.Revision)
}

// compact compacts etcd's history up to the current revision.
func (c *cluster) compact(ctx context.Context) error {
	now, err := c.revision(ctx)
	if err != nil {
		return err
	}
	return c.etcd(ctx, "kv/compaction", map[string]any{"revision": now, "physical": true}, &struct{}{})
}
