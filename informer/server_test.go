package informer_test

import (
	"context"
	"flag"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/yaml"

	"millrace/informer"
	"millrace/informer/informertest"
	"millrace/test/util/require"
)

var kubeconfig = flag.String("cluster", "", "the kubeconfig `file` of a cluster with testdata/widget.yaml, for the tests named TestServer*")

// A server is a namespace on a real API server if the flag -cluster is set, and otherwise on the model. make e2e WHAT=controllers sets it.
type server struct {
	t         *testing.T
	config    *rest.Config
	namespace string
	group     *informer.Group
}

func newServer(t *testing.T) *server {
	t.Helper()
	s := &server{t: t, namespace: "default"}
	if *kubeconfig == "" {
		s.config = informertest.Start(t, "testdata/widget.yaml").Config()
	} else {
		s.connect()
	}
	s.group = informer.NewGroup(s.config)
	return s
}

func (s *server) connect() {
	config, err := clientcmd.BuildConfigFromFlags("", *kubeconfig)
	require.NoError(s.t, err)
	config.QPS = -1
	namespaces := typedcorev1.NewForConfigOrDie(config).Namespaces()
	namespace, err := namespaces.Create(s.t.Context(), &corev1.Namespace{GenerateName: "informer-"}, metav1.CreateOptions{})
	require.NoError(s.t, err)
	s.t.Cleanup(func() {
		require.NoError(s.t, namespaces.Delete(context.Background(), namespace.Name, metav1.DeleteOptions{}))
	})
	s.config, s.namespace = config, namespace.Name
}

// start runs the group in real time until the test ends, and waits until it has synced.
func (s *server) start() {
	s.t.Helper()
	done := make(chan error, 1)
	go func() { done <- s.group.Run(s.t.Context()) }()
	s.t.Cleanup(func() { require.NoError(s.t, <-done) })
	for deadline := time.Now().Add(time.Minute); s.group.Ready() != nil && time.Now().Before(deadline); {
		time.Sleep(5 * time.Millisecond)
	}
	require.NoError(s.t, s.group.Ready())
}

func (s *server) key(name string) types.NamespacedName {
	return types.NamespacedName{Namespace: s.namespace, Name: name}
}

func (s *server) client(resource schema.GroupVersionResource) dynamic.ResourceInterface {
	return dynamic.NewForConfigOrDie(s.config).Resource(resource).Namespace(s.namespace)
}

// create creates an object, and its status, as another user.
func (s *server) create(resource schema.GroupVersionResource, kind, name, fields string) {
	s.t.Helper()
	var object unstructured.Unstructured
	require.NoError(s.t, yaml.Unmarshal([]byte(fields), &object.Object))
	object.SetGroupVersionKind(resource.GroupVersion().WithKind(kind))
	object.SetName(name)
	created, err := s.client(resource).Create(s.t.Context(), &object, metav1.CreateOptions{FieldManager: "user"})
	require.NoError(s.t, err)
	if status, ok := object.Object["status"]; ok {
		created.Object["status"] = status
		_, err = s.client(resource).UpdateStatus(s.t.Context(), created, metav1.UpdateOptions{FieldManager: "user"})
		require.NoError(s.t, err)
	}
}

// expect compares a field of a stored object with YAML.
func (s *server) expect(resource schema.GroupVersionResource, name, want string, path ...string) {
	s.t.Helper()
	object, err := s.client(resource).Get(s.t.Context(), name, metav1.GetOptions{})
	require.NoError(s.t, err)
	got, _, err := unstructured.NestedFieldNoCopy(object.Object, path...)
	require.NoError(s.t, err)
	var wanted any
	require.NoError(s.t, yaml.Unmarshal([]byte(want), &wanted))
	require.Equal(s.t, encode(got), encode(wanted))
}

func awaitCached[T any](t *testing.T, from *informer.Informer[T], key types.NamespacedName) {
	t.Helper()
	require.NoError(t, wait.PollUntilContextTimeout(t.Context(), 5*time.Millisecond, time.Minute, true, func(context.Context) (bool, error) {
		_, found, err := from.Get(key)
		return found, err
	}))
}
