package indexer_test

import (
	"strconv"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/indexer"
	"millrace/wire"
)

// wantRead reads a pod, and checks its phase and how much was decoded: "full", "partial" or "nothing".
func wantRead(t *testing.T, x *indexer.Indexer, name, phase, want string) {
	t.Helper()
	before := x.Stats()
	p, _, err := indexer.Read[corev1.Pod](x).Get(key(name))
	got := "nothing"
	if now := x.Stats(); now.Decodes > before.Decodes {
		got = "full"
	} else if now.PartialDecodes > before.PartialDecodes {
		got = "partial"
	}
	if err != nil || got != want || string(p.Status.Phase) != phase || p.Spec.Containers[0].Args[3] != name {
		t.Fatalf("decoded %s and got %v, %v; want %s and phase %s", got, p, err, want, phase)
	}
	p.Spec.Containers[0].Args[3] = "changed by the caller"
}

// Guarantee 15: caching decoded objects affects only speed, never the result of a read.
func TestGetDecodesOnlyWhatChanged(t *testing.T) {
	x := indexerWith(t, pod(t, "a", "1", "Pending"))
	wantRead(t, x, "a", "Pending", "full")
	wantRead(t, x, "a", "Pending", "nothing")
	put(x, pod(t, "a", "1", "Running")) // same resourceVersion but different content, as can happen after an etcd restore
	wantRead(t, x, "a", "Running", "partial")

	put(x, scan(t, `{"metadata":{"namespace":"n","name":"a","uid":"uid-of-a"},"status":{"phase":1}}`))
	if p, found, err := indexer.Read[corev1.Pod](x).Get(key("a")); err == nil || !found || p.Name != "" {
		t.Fatalf("reading an invalid version returned %v, %v, %v; want only an error", p, found, err)
	}
	put(x, pod(t, "a", "3", "Failed"))
	wantRead(t, x, "a", "Failed", "partial")

	x.Apply(entry("a", "4", deleted(pod(t, "a", "4", "Failed"))))
	put(x, pod(t, "a", "5", "Pending"))
	wantRead(t, x, "a", "Pending", "full")
}

func TestKeepDecodedEvictsLeastRecentlyRead(t *testing.T) {
	a := pod(t, "a", "1", "Running")
	x := indexerWith(t, a, pod(t, "b", "2", "Running"), pod(t, "c", "3", "Running"))
	x.KeepDecoded(4 * a.Size()) // two decoded pods
	for _, read := range [][2]string{{"a", "full"}, {"b", "full"}, {"a", "nothing"}, {"c", "full"}, {"a", "nothing"}, {"b", "full"}} {
		wantRead(t, x, read[0], "Running", read[1])
	}
	x.KeepDecoded(0)
	wantRead(t, x, "b", "Running", "full")
	wantRead(t, x, "b", "Running", "full")
}

func TestIdleAndFinishedObjectsKeepOnlyBytes(t *testing.T) {
	x := indexerWith(t, pod(t, "live", "1", "Running"))
	listed(x, pod(t, "done", "2", "Succeeded"))
	wantRead(t, x, "live", "Running", "full")
	for _, want := range []string{"full", "full", "nothing"} { // how much each read decodes; the indexer keeps a listed object only from its second read
		wantRead(t, x, "done", "Succeeded", want)
	}
	if err := indexer.NewPacker(x, indexer.PackConfig{Live: func(o *wire.Object) bool { return o.Key().Name == "live" }}).Sweep(t.Context()); err != nil {
		t.Fatal(err)
	}
	wantRead(t, x, "live", "Running", "nothing")
	wantRead(t, x, "done", "Succeeded", "full")
}

func TestConcurrentGetsNeverMixOrRevertVersions(t *testing.T) {
	x := indexerWith(t, pod(t, "a", "1000", "1000"))
	var readers sync.WaitGroup
	for range 4 {
		readers.Go(func() {
			for last := ""; last != "1300"; {
				p, _, err := indexer.Read[*corev1.Pod](x).Get(key("a"))
				if err != nil || p.ResourceVersion < last || string(p.Status.Phase) != p.ResourceVersion || p.Labels["app"] != "web" {
					t.Errorf("after version %s, got %v, %v", last, p, err)
					return
				}
				last, p.Labels["app"] = p.ResourceVersion, "changed by the caller"
			}
		})
	}
	for version := 1001; version <= 1300; version++ {
		put(x, pod(t, "a", strconv.Itoa(version), strconv.Itoa(version)))
	}
	readers.Wait()
}

// The test loops over 100 objects, but the cache holds only 50 decoded values. A plain LRU cache would evict every value before its next read.
func TestRepeatedScanOfMoreThanFitsStillReusesValues(t *testing.T) {
	pods := makePods(t, 100)
	x := indexerWith(t, pods...)
	x.KeepDecoded(100 * pods[0].Size()) // half of them
	for i := range 1000 {
		name := pods[i%len(pods)].Key().Name
		if p, _, err := indexer.Read[corev1.Pod](x).Get(key(name)); err != nil || p.Name != name {
			t.Fatalf("got %q, %v, want %q", p.Name, err, name)
		}
	}
	if n := x.Stats().Decodes; n > 850 {
		t.Errorf("1000 reads took %d decodes, want at most 850", n)
	}
}
