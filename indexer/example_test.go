package indexer_test

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/wire"
)

// podJSON returns a pod of a run, as a watch would deliver it.
func podJSON(name, owner, version, phase string) *wire.Object {
	o, _ := wire.Scan(wire.JSON, fmt.Appendf(nil,
		`{"metadata":{"name":%q,"namespace":"ci","uid":%q,"resourceVersion":%q,`+
			`"ownerReferences":[{"kind":"TaskRun","name":"run","uid":%q}]},"status":{"phase":%q}}`,
		name, "uid of "+name, version, owner, phase))
	return o
}

// This example connects a FIFO to a cache with one index and one handler.
func Example() {
	pods := indexer.New("pods")
	podsOf := indexer.AddIndex(pods, "owner", indexer.OwnerUID)
	queue := fifo.New(pods, fifo.Config{})

	onPod := func(c indexer.Change) { fmt.Println(c.Type, c.Key.Name) } // A real handler enqueues the key.

	queue.Begin()
	for _, o := range []*wire.Object{podJSON("a", "r1", "3", "Pending"), podJSON("b", "r2", "4", "Running"), podJSON("c", "r1", "5", "Running")} {
		if err := queue.Item(o); err != nil {
			fmt.Println(err)
		}
	}
	queue.Commit("6")
	if err := queue.Update(podJSON("a", "r1", "7", "Running")); err != nil {
		fmt.Println(err)
	}
	queue.Close() // Ends Run. A real program cancels the context.

	if err := pods.Run(context.Background(), queue, onPod); err != nil {
		fmt.Println(err)
	}
	list, err := indexer.ReadIndex[corev1.Pod](podsOf, types.UID("r1"))
	for _, pod := range list {
		fmt.Println(pod.Name, "of r1 is", pod.Status.Phase)
	}
	fmt.Println(err, pods.Stats().Objects, "objects,", pods.Stats().Decodes, "decoded")
	// Output:
	// create a
	// update a
	// create b
	// create c
	// a of r1 is Running
	// c of r1 is Running
	// <nil> 3 objects, 2 decoded
}

// The response to a write contains a resourceVersion. Until the cache reaches that
// version, it may return the object as it was before the write.
func ExampleIndexer_WaitFor() {
	pods := indexer.New("pods")
	queue := fifo.New(pods, fifo.Config{})
	ctx, stop := context.WithTimeout(context.Background(), time.Minute)
	defer stop()
	ended := make(chan error)
	go func() { ended <- pods.Run(ctx, queue) }()

	queue.Begin()
	queue.Commit("10")

	written := "12" // from the response to the write
	go func() { _ = queue.Add(podJSON("a", "r1", written, "Pending")) }()

	if err := pods.WaitFor(ctx, written); err != nil {
		fmt.Println(err)
		return
	}
	_, ok, err := indexer.Read[corev1.Pod](pods).Get(types.NamespacedName{Namespace: "ci", Name: "a"})
	fmt.Println("the cache has it:", ok, err)
	stop()
	fmt.Println(<-ended)
	// Output:
	// the cache has it: true <nil>
	// <nil>
}

// This example indexes pods by phase. The phase is extracted when each pod is first parsed, so indexing needs no full decode.
func ExampleAddIndex() {
	phase := wire.NewFacet("status.phase")
	scanner := wire.NewScanner(phase)

	pods := indexer.New("pods")
	byPhase := indexer.AddIndex(pods, "phase", func(o *wire.Object, add func(string)) {
		if value, known := o.Facet(phase); known {
			add(value)
		}
	})
	for i, name := range []string{"b", "c", "a"} {
		o, err := scanner.Scan(wire.JSON, podJSON(name, "r1", fmt.Sprint(i+1), []string{"Running", "Failed"}[i%2]).Bytes())
		if err != nil {
			fmt.Println(err)
		}
		pods.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{{Type: fifo.Added, Object: o, UID: o.UID()}}})
	}
	fmt.Println("Running:", byPhase.Keys("Running"))
	fmt.Println("Failed:", byPhase.Keys("Failed"))
	fmt.Println("Unknown:", byPhase.Keys("Unknown"))
	fmt.Println(pods.Stats().Decodes, "decoded")
	// Output:
	// Running: [ci/a ci/b]
	// Failed: [ci/c]
	// Unknown: []
	// 0 decoded
}

// Of 100 pods, only one is in use, so the other 99 are compressed. A real program calls Run, which looks for idle objects once a
// minute. This example calls Sweep to compress them immediately.
func ExamplePacker() {
	pods := indexer.New("pods")
	for i := range 100 {
		phase := "Succeeded"
		if i == 42 {
			phase = "Running"
		}
		o := podJSON(fmt.Sprint("pod-", i), fmt.Sprint("run-", i), fmt.Sprint(i+1), phase)
		pods.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{{Type: fifo.Added, Object: o, UID: o.UID()}}})
	}
	packer := indexer.NewPacker(pods, indexer.PackConfig{
		After: time.Minute,
		Live:  func(o *wire.Object) bool { return o.Key().Name == "pod-42" }, // keep this pod uncompressed, as if it were running
	})
	before := pods.Stats()
	for range 2 {
		if err := packer.Sweep(context.Background()); err != nil {
			fmt.Println(err)
		}
	}
	now := pods.Stats()
	fmt.Println(before.Plain.Objects, "plain,", before.Packed.Objects, "packed")
	fmt.Println(now.Plain.Objects, "plain,", now.Packed.Objects, "packed, smaller by half:", now.Bytes < before.Bytes/2)

	pod, _, err := indexer.Read[corev1.Pod](pods).Get(types.NamespacedName{Namespace: "ci", Name: "pod-7"})
	fmt.Println(pod.Name, pod.Status.Phase, err)
	// Output:
	// 100 plain, 0 packed
	// 1 plain, 99 packed, smaller by half: true
	// pod-7 Succeeded <nil>
}
