package controllers

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	crreconcile "sigs.k8s.io/controller-runtime/pkg/reconcile"

	ourhandler "millrace/handler"
	"millrace/indexer"
	"millrace/informer"
	"millrace/reconcile"
	"millrace/test/util/require"
)

var kubeconfig = flag.String("cluster", "", "the kubeconfig `file` of a cluster with the CRDs that run.sh applies")

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	os.Exit(m.Run())
}

// A pair is one controller of Widgets, written twice. Both own ConfigMaps, and reconcile the Widget that a Secret is named after.
type pair struct {
	name   string
	ours   func(context.Context, informers, *Widget) (reconcile.Result, error)
	theirs func(context.Context, client.Client, *Widget) (ctrl.Result, error)
	// use acts as a user, and records what it sees. The controller is not running yet.
	use func(*side)
	// wantOurs and wantTheirs are what the user sees, if the two are meant to differ.
	wantOurs, wantTheirs []string
}

type informers struct {
	widgets    *informer.Informer[Widget]
	configMaps *informer.Informer[corev1.ConfigMap]
	secrets    *informer.Informer[corev1.Secret]

	widgetsWithText func(string) ([]Widget, error)
}

// A side runs one version of a controller in its own namespace.
type side struct {
	t         *testing.T
	namespace string
	run       func(context.Context, *rest.Config) error

	seen  []string                 // must be equal on both sides
	waits map[string]time.Duration // may differ by waitTolerance

	mu         sync.Mutex
	reconciles []time.Time
}

// waitTolerance is more than a busy machine adds, and less than any of the delays that the test looks for.
const waitTolerance = 1500 * time.Millisecond

func TestControllersBehaveAsOnControllerRuntime(t *testing.T) {
	if *kubeconfig == "" {
		t.Skip("needs a cluster; run make e2e WHAT=controllers")
	}
	for _, p := range pairs() {
		t.Run(p.name, func(t *testing.T) {
			ours, theirs := &side{namespace: p.name + "-ours"}, &side{namespace: p.name + "-theirs"}
			ours.run, theirs.run = ours.informerController(p), theirs.runtimeController(p)
			t.Run("use", func(t *testing.T) {
				for _, s := range []*side{ours, theirs} {
					t.Run(s.namespace, func(t *testing.T) {
						t.Parallel()
						s.t, s.waits = t, map[string]time.Duration{}
						s.kubectl("", "create", "namespace", s.namespace)
						p.use(s)
					})
				}
			})
			p.compare(t, ours, theirs)
		})
	}
}

func (p pair) compare(t *testing.T, ours, theirs *side) {
	t.Helper()
	t.Logf("informer: %d reconciles, waits %v\ncontroller-runtime: %d reconciles, waits %v\n%q",
		len(ours.reconciles), ours.waits, len(theirs.reconciles), theirs.waits, ours.seen)
	for name, wait := range ours.waits {
		if (wait - theirs.waits[name]).Abs() > waitTolerance {
			t.Errorf("%s took %v on informer, and %v on controller-runtime", name, wait, theirs.waits[name])
		}
	}
	if p.wantOurs == nil {
		require.Equal(t, ours.seen, theirs.seen)
		return
	}
	require.Equal(t, [][]string{ours.seen, theirs.seen}, [][]string{p.wantOurs, p.wantTheirs})
}

func (s *side) namespaces(p pair) []string {
	if p.name == severalNamespaces {
		return []string{s.namespace, s.namespace + "-2"}
	}
	return []string{s.namespace}
}

func (s *side) informerController(p pair) func(context.Context, *rest.Config) error {
	return func(ctx context.Context, server *rest.Config) error {
		group, in := informer.NewGroup(server), s.namespaces(p)
		all := informers{
			widgets:    informer.New[Widget](group, informer.Config{Resource: widgetVersion.WithResource("widgets"), Namespaces: in}),
			configMaps: informer.New[corev1.ConfigMap](group, informer.Config{Namespaces: in}),
			secrets:    informer.New[corev1.Secret](group, informer.Config{Namespaces: in}),
		}
		all.widgetsWithText = informer.IndexBy(all.widgets, "text", func(w *Widget) []string { return []string{w.Spec.Text} })
		if p.name == listOnly {
			informer.New[corev1.ComponentStatus](group, informer.Config{})
		}
		controller := informer.NewController(all.widgets, func(ctx context.Context, w *Widget) (reconcile.Result, error) {
			s.countReconcile()
			return p.ours(ctx, all, w)
		}, reconcile.PoolConfig{}).Owns(all.configMaps)
		sameName := func(c indexer.Change) []client.ObjectKey { return []client.ObjectKey{c.Key} }
		all.secrets.Handle(ourhandler.EnqueueMapped("secrets", controller.Queue(), sameName))
		return group.Run(ctx)
	}
}

func (s *side) runtimeController(p pair) func(context.Context, *rest.Config) error {
	return func(ctx context.Context, server *rest.Config) error {
		scheme := runtime.NewScheme()
		scheme.AddKnownTypes(widgetVersion, &Widget{}, &WidgetList{})
		metav1.AddToGroupVersion(scheme, widgetVersion)
		if err := corev1.AddToScheme(scheme); err != nil {
			return err
		}
		server.QPS = -1 // as ctrl.GetConfig sets it
		watched := map[string]cache.Config{}
		for _, namespace := range s.namespaces(p) {
			watched[namespace] = cache.Config{}
		}
		manager, err := ctrl.NewManager(server, ctrl.Options{
			Scheme: scheme, Metrics: metrics.Options{BindAddress: "0"}, Controller: config.Controller{SkipNameValidation: new(true)},
			Cache: cache.Options{DefaultNamespaces: watched},
		})
		if err != nil {
			return err
		}
		textOf := func(o client.Object) []string { return []string{o.(*Widget).Spec.Text} }
		if err := manager.GetFieldIndexer().IndexField(ctx, &Widget{}, "text", textOf); err != nil {
			return err
		}
		builder := ctrl.NewControllerManagedBy(manager).For(&Widget{}).Owns(&corev1.ConfigMap{}).Watches(&corev1.Secret{}, &handler.EnqueueRequestForObject{})
		if p.name == listOnly {
			builder = builder.Watches(&corev1.ComponentStatus{}, handler.Funcs{})
		}
		err = builder.Complete(crreconcile.AsReconciler(manager.GetClient(), widgetReconciler(func(ctx context.Context, w *Widget) (ctrl.Result, error) {
			s.countReconcile()
			return p.theirs(ctx, manager.GetClient(), w)
		})))
		if err != nil {
			return err
		}
		return manager.Start(ctx)
	}
}

type widgetReconciler func(context.Context, *Widget) (ctrl.Result, error)

func (r widgetReconciler) Reconcile(ctx context.Context, w *Widget) (ctrl.Result, error) {
	return r(ctx, w)
}

// start runs the controller until the test ends or the caller stops it.
func (s *side) start() (stop func()) {
	server, err := clientcmd.BuildConfigFromFlags("", *kubeconfig)
	require.NoError(s.t, err)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error)
	go func() { done <- s.run(ctx, server) }()
	stop = sync.OnceFunc(func() {
		cancel()
		require.NoError(s.t, <-done)
	})
	s.t.Cleanup(stop)
	return stop
}

func (s *side) countReconcile() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reconciles = append(s.reconciles, time.Now())
}

// awaitReconciles records the time from the first reconcile to the nth.
func (s *side) awaitReconciles(n int) {
	s.t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); s.reconcileCount() < n; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			s.t.Fatalf("got %d reconciles, want %d", s.reconcileCount(), n)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.waits[fmt.Sprint("reconcile ", n)] = s.reconciles[n-1].Sub(s.reconciles[0]).Round(time.Millisecond)
}

func (s *side) reconcileCount() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.reconciles)
}

func (s *side) kubectl(stdin string, args ...string) string {
	s.t.Helper()
	cmd := exec.CommandContext(s.t.Context(), "kubectl", append([]string{"--kubeconfig", *kubeconfig, "--namespace", s.namespace}, args...)...)
	cmd.Stdin = strings.NewReader(stdin)
	out, err := cmd.CombinedOutput()
	if err != nil {
		s.t.Fatalf("kubectl %q: %v: %s", args, err, out)
	}
	return string(out)
}

func (s *side) create(name, fields string) {
	s.t.Helper()
	s.kubectl(fmt.Sprintf("{apiVersion: example.com/v1, kind: Widget, metadata: {name: %s}, %s}", name, fields), "create", "-f", "-")
}

func (s *side) patch(object, patch string, flags ...string) {
	s.t.Helper()
	s.kubectl("", append([]string{"patch", object, "--type=merge", "--patch", patch}, flags...)...)
}

// get returns a part of an object, or "" if the object does not exist.
func (s *side) get(object, path string) string {
	s.t.Helper()
	return s.kubectl("", "get", object, "--ignore-not-found", "--output", "jsonpath="+path)
}

// await records how long a part of an object takes to get a value.
func (s *side) await(name, object, path, want string) {
	s.t.Helper()
	start := time.Now()
	for got := s.get(object, path); got != want; got = s.get(object, path) {
		if time.Since(start) > 2*time.Minute {
			s.t.Fatalf("%s: %s of %s is %q, want %q", name, path, object, got, want)
		}
		time.Sleep(50 * time.Millisecond)
	}
	s.waits[name] = time.Since(start).Round(time.Millisecond)
}

// see records a part of an object.
func (s *side) see(object, path string) {
	s.t.Helper()
	s.seen = append(s.seen, s.get(object, path))
}
