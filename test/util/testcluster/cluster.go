// Package testcluster connects tests and benchmarks to a real cluster. It creates namespaces, reads TaskRuns and PipelineRuns, polls, and calls
// kubectl. On a devcluster (the local development cluster, see devcluster/README.md), it can also query etcd and inspect control plane processes.
//
// Functions that take a [testing.TB] fail the test on error. The others return the error.
package testcluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/tools/clientcmd"

	"millrace/crds"
)

const (
	// SystemNamespace is where the manifests install the controller.
	SystemNamespace = "tekton-pipelines"
	// ControllerUser is the controller's user name in the audit log.
	ControllerUser = "system:serviceaccount:" + SystemNamespace + ":millrace-controller"
)

// A Cluster holds the clients of one cluster. They have no rate limit, and do not print warnings.
type Cluster struct {
	*kubernetes.Clientset

	// Tekton is a client for tekton.dev/v1. Send it JSON, and read its responses with [Get] or [List].
	Tekton rest.Interface
	Config *rest.Config
	// Kubeconfig is the path that was passed to [Connect].
	Kubeconfig string

	dynamic *dynamic.DynamicClient
	mapper  meta.RESTMapper
	inNode  *http.Transport // reaches addresses in the network of a devcluster's node
}

// Connect returns a client for the cluster that a kubeconfig file names. An empty path selects the same cluster as kubectl does.
// The timeout applies to every request, including watches. 0 means no timeout.
func Connect(kubeconfig string, timeout time.Duration) (*Cluster, error) {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = kubeconfig
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, nil).ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("load the kubeconfig: %w (set KUBECONFIG)", err)
	}
	config.QPS, config.Timeout, config.WarningHandler = -1, timeout, rest.NoWarnings{}
	c := &Cluster{Config: config, Kubeconfig: kubeconfig}
	c.inNode = &http.Transport{DialContext: c.dialInNode, MaxIdleConnsPerHost: 64}
	if c.Clientset, err = kubernetes.NewForConfig(config); err != nil {
		return nil, err
	}
	resources := memory.NewMemCacheClient(c.Discovery())
	c.dynamic = dynamic.NewForConfigOrDie(config)
	c.mapper = restmapper.NewShortcutExpander(restmapper.NewDeferredDiscoveryRESTMapper(resources), resources, nil)
	tekton := rest.CopyConfig(config)
	tekton.APIPath, tekton.GroupVersion = "/apis", &schema.GroupVersion{Group: crds.Group, Version: crds.Version}
	tekton.NegotiatedSerializer = scheme.Codecs.WithoutConversion()
	c.Tekton, err = rest.RESTClientFor(tekton)
	return c, err
}

// FromEnv returns the cluster that KUBECONFIG names, with a timeout of one minute per request.
// If KUBECONFIG is not set, FromEnv fails the test, because a skipped test could be mistaken for a passing one.
func FromEnv(tb testing.TB) *Cluster {
	tb.Helper()
	kubeconfig := os.Getenv("KUBECONFIG")
	if kubeconfig == "" {
		tb.Fatal("KUBECONFIG is not set; this test needs a cluster")
	}
	c, err := Connect(kubeconfig, time.Minute)
	if err != nil {
		tb.Fatal(err)
	}
	return c
}

// CreateNamespace creates a namespace and returns its name. It waits until the default ServiceAccount exists, because pods need that account.
func (c *Cluster) CreateNamespace(ctx context.Context, metadata metav1.ObjectMeta) (string, error) {
	ns, err := c.CoreV1().Namespaces().Create(ctx, &corev1.Namespace{ObjectMeta: metadata}, metav1.CreateOptions{})
	if err != nil {
		return "", fmt.Errorf("create the namespace %s%s: %w", metadata.GenerateName, metadata.Name, err)
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	return ns.Name, Poll(ctx, "the default ServiceAccount of "+ns.Name, func() (bool, error) {
		_, err := c.CoreV1().ServiceAccounts(ns.Name).Get(ctx, "default", metav1.GetOptions{})
		return err == nil, nil
	})
}

// DeleteNamespace starts deleting a namespace, if the namespace exists. It is meant for cleanup, so it works even if ctx is already cancelled.
//
// The deletion takes more API requests than most tests do. With KEEP_NAMESPACES=1, for a cluster that will soon be removed,
// DeleteNamespace deletes only the objects that would keep the cluster busy.
func (c *Cluster) DeleteNamespace(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	if os.Getenv("KEEP_NAMESPACES") == "1" {
		return errors.Join(
			c.Tekton.Delete().Namespace(name).Resource(crds.ResourcePipelineRuns).Do(ctx).Error(),
			c.Tekton.Delete().Namespace(name).Resource(crds.ResourceTaskRuns).Do(ctx).Error(),
			c.AppsV1().RESTClient().Delete().Namespace(name).Resource("deployments").Do(ctx).Error(),
			c.CoreV1().RESTClient().Delete().Namespace(name).Resource("pods").Do(ctx).Error(),
			c.CoreV1().RESTClient().Delete().Namespace(name).Resource("persistentvolumeclaims").Do(ctx).Error(),
		)
	}
	if err := c.CoreV1().Namespaces().Delete(ctx, name, metav1.DeleteOptions{}); err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("delete the namespace %s: %w", name, err)
	}
	return nil
}

// Namespace creates a namespace that is deleted when the test ends, and returns its name. Deletion takes
// a while, so a test that may be repeated must set GenerateName instead of Name.
func (c *Cluster) Namespace(tb testing.TB, metadata metav1.ObjectMeta) string {
	tb.Helper()
	name, err := c.CreateNamespace(tb.Context(), metadata)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() {
		if err := c.DeleteNamespace(tb.Context(), name); err != nil {
			tb.Error(err)
		}
	})
	return name
}

// Kubectl runs kubectl on the cluster and returns its trimmed stdout. The error includes its stderr.
func (c *Cluster) Kubectl(ctx context.Context, stdin string, args ...string) (string, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, "kubectl", args...)
	cmd.Stdin, cmd.Stderr = strings.NewReader(stdin), &stderr
	cmd.Env = append(os.Environ(), "GOGC=off") // kubectl exits soon, so collecting garbage would only cost CPU time
	if c.Kubeconfig != "" {
		cmd.Env = append(cmd.Env, "KUBECONFIG="+c.Kubeconfig)
	}
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("kubectl %s: %w: %s", strings.Join(args, " "), err, bytes.TrimSpace(stderr.Bytes()))
	}
	return strings.TrimSpace(string(out)), err
}
