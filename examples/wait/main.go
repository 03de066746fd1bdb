// Wait is a custom task controller that pauses a pipeline without a pod. README.md has an example.
//
// It reconciles the CustomRuns whose customRef names the kind Wait. Like every custom task, it must
// set the start time, the completion time and the Succeeded condition, and honour RunCancelled.
package main

import (
	"context"
	"flag"
	"os/signal"
	"syscall"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/workqueue"
)

func main() {
	kubeconfig := flag.String("kubeconfig", "", "path of a kubeconfig file (default: in-cluster configuration)")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	config, err := clientcmd.BuildConfigFromFlags("", *kubeconfig)
	if err == nil {
		err = run(ctx, config)
	}
	if err != nil {
		klog.ErrorS(err, "Wait controller failed")
		klog.FlushAndExit(klog.ExitFlushTimeout, 1)
	}
}

func run(ctx context.Context, config *rest.Config) error {
	client, err := newClient(config)
	if err != nil {
		return err
	}
	runs := indexer.New(crds.ResourceCustomRuns)
	deltas := fifo.New(runs, fifo.Config{})
	source := reflector.New(client, crds.ResourceCustomRuns, deltas, reflector.Config{Kind: crds.KindCustomRun})
	queue := workqueue.New(workqueue.Config[types.NamespacedName]{Name: crds.ResourceCustomRuns})
	w := &waitReconciler{runs: runs, gate: reconcile.NewGate(), client: client}
	pool := reconcile.NewPool("wait", queue, w.reconcile, reconcile.PoolConfig{
		Gate:    w.gate,
		Sources: []reconcile.Source{{Name: crds.ResourceCustomRuns, Synced: runs.Synced(), LastError: source.LastError}},
	})
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return source.Run(ctx) })
	group.Go(func() error { return runs.Run(ctx, deltas, handler.Enqueue(crds.ResourceCustomRuns, queue)) })
	group.Go(func() error { return pool.Run(ctx) })
	return group.Wait()
}

// newClient returns a tekton.dev/v1beta1 client. It has no rate limit, because the stages back off.
func newClient(config *rest.Config) (rest.Interface, error) {
	c := rest.CopyConfig(config)
	c.GroupVersion = &schema.GroupVersion{Group: crds.Group, Version: crds.VersionCustomRuns}
	c.APIPath, c.QPS = "/apis", -1
	c.NegotiatedSerializer = scheme.Codecs.WithoutConversion()
	return rest.RESTClientFor(c)
}
