// Pods wires one informer pipeline by hand, and prints each stage's activity for a cluster's pods.
//
//	KUBECONFIG=~/.kube/config go run ./examples/pods
//
//	API server ──LIST/WATCH──▶ reflector ──▶ fifo ──▶ indexer ──▶ handler ──▶ workqueue ──▶ pool
//	                            "watch"               "event"      "key"       "queue"   "reconcile"
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"

	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/transform"
	"millrace/wire"
	"millrace/workqueue"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG")) // empty selects the in-cluster configuration
	if err == nil {
		err = run(ctx, config, os.Stdout)
	}
	if err != nil {
		klog.Exit("pods: ", err)
	}
}

func run(ctx context.Context, config *rest.Config, out io.Writer) error {
	config.QPS = -1 // no client-side rate limit; the reflector has its own backoff
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return err
	}
	printLine := func(format string, args ...any) { _, _ = fmt.Fprintf(out, format+"\n", args...) }

	// Connect the stages. Constructors start no goroutines.
	pods := indexer.New("pods")
	deltas := fifo.New(pods, fifo.Config{Transform: transform.Default()})
	source := reflector.New(client.CoreV1().RESTClient(), "pods", deltas, reflector.Config{
		Kind: "Pod", Format: wire.Protobuf,
		Trace: reflector.Trace{Moved: func(from, to reflector.State) { printLine("watch      %s → %s", from, to) }},
	})
	printEvent := func(c indexer.Change) { printLine("event      %s %s, %d bytes", c.Type, c.Key, c.Object().Size()) }
	printEnqueue := func(key types.NamespacedName, a workqueue.Asked) {
		printLine("key        %s because of %s", key, a.Cause)
		printLine("queue      %s: %s → %s", key, a.From, a.To)
	}
	queue := workqueue.New(workqueue.Config[types.NamespacedName]{Name: "pods", Trace: workqueue.Trace[types.NamespacedName]{OnAsk: printEnqueue}})
	reconcilePod := func(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
		pod, exists, err := indexer.Read[corev1.Pod](pods).Get(key) // decodes the cached bytes
		if exists {
			printLine("reconcile  %s is %s %v", key, pod.Status.Phase, reconcile.Causes(ctx))
		} else {
			printLine("reconcile  %s is gone %v", key, reconcile.Causes(ctx))
		}
		return reconcile.Result{}, err
	}
	pool := reconcile.NewPool("pods", queue, reconcilePod, reconcile.PoolConfig{
		Sources: []reconcile.Source{{Name: "pods", Synced: pods.Synced(), LastError: source.LastError}},
	})

	// Start the stages and wait for all of them to stop.
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return source.Run(ctx) })
	group.Go(func() error { return pods.Run(ctx, deltas, printEvent, handler.Enqueue("pods", queue)) })
	group.Go(func() error { return pool.Run(ctx) })
	return group.Wait()
}
