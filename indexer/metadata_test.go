package indexer_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/indexer"
	"millrace/wire"
)

// finished returns n completed TaskRuns of one PipelineRun, scanned from a list response.
func finished(t *testing.T, scanner *wire.Scanner, n int) (runs []*wire.Object) {
	t.Helper()
	var items []string
	for i := range n {
		items = append(items, fmt.Sprintf(`{"metadata":{"namespace":"ci","name":"run-%d","uid":"uid-%d","resourceVersion":"%d",
			"ownerReferences":[{"kind":"PipelineRun","name":"p","uid":"pipeline"}]},
			"spec":{"taskSpec":{"steps":[{"name":"build","image":"registry.example.com/ci/go:1","script":"go build ./..."}]}},
			"status":{"conditions":[{"type":"Succeeded","status":"True","message":"All Steps have completed executing"}]}}`, 100+i, i, i+1))
	}
	list := strings.NewReader(`{"kind":"TaskRunList","apiVersion":"tekton.dev/v1","metadata":{"resourceVersion":"1000"},"items":[` +
		strings.Join(items, ",") + `]}`)
	_, err := scanner.List(wire.JSON, list, func(o *wire.Object, err error) error {
		runs = append(runs, o.Own())
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return runs
}

// The method Metadata reads an object's metadata without decompressing the object. Its result must not depend on whether the object is compressed.
func TestReadingMetadataDoesNotDecompress(t *testing.T) {
	succeeded := wire.NewFacet("status.conditions[type=Succeeded].status")
	scanner := wire.NewScanner(succeeded)
	runs := indexer.New("taskruns")
	byOwner := indexer.AddIndex(runs, "owner", indexer.OwnerUID)
	put(runs, finished(t, scanner, 100)...)
	packer := indexer.NewPacker(runs, indexer.PackConfig{After: time.Minute})
	look := func() (states []string) {
		for _, g := range byOwner.ListMetadata("pipeline") {
			state, _ := g.Facet(succeeded)
			states = append(states, g.Key().Name+"@"+g.ResourceVersion()+"/"+string(g.UID())+"="+state)
		}
		return states
	}
	plain := look()
	for range 3 {
		must(t, packer.Sweep(context.Background()))
		look()
	}
	if s := runs.Stats(); s.Packed.Objects != 100 {
		t.Fatalf("list kept objects from being packed: %+v", s)
	}
	packed := look()
	if len(plain) != 100 || plain[7] != "run-107@8/uid-7=True" {
		t.Fatalf("list see %v", plain)
	}
	for i := range plain {
		if packed[i] != plain[i] {
			t.Errorf("%s became %s after compression", plain[i], packed[i])
		}
	}
	one, ok := runs.Metadata(types.NamespacedName{Namespace: "ci", Name: "run-107"})
	if state, known := one.Facet(succeeded); !ok || !known || state != "True" {
		t.Errorf("run-107 is %q, %t, %t", state, known, ok)
	}
	if size, isPacked := one.Size(); !isPacked || int64(size) > runs.Stats().Bytes/50 {
		t.Errorf("run-107 takes %d bytes, packed: %t", size, isPacked)
	}
	if s := runs.Stats(); s.Unpacks != 0 {
		t.Errorf("list unpacked %d objects", s.Unpacks)
	}
}

func TestLabelsInASnapshotDoNotDependOnCompression(t *testing.T) {
	for _, keep := range []bool{false, true} {
		x := indexerWith(t, makePods(t, 100)...)
		packer := indexer.NewPacker(x, indexer.PackConfig{After: time.Minute, KeepLabels: keep})
		for range 3 {
			must(t, packer.Sweep(t.Context()))
		}
		if s := x.Stats(); s.Packed.Objects != 100 {
			t.Fatalf("got %+v, want 100 compressed objects", s)
		}
		put(x, pod(t, "p001", "200", "Running", "tier=front"))
		snapshot := x.ListMetadata(key("").Namespace)
		put(x, pod(t, "later", "201", "Running"))
		var got []string
		for g := range snapshot {
			app, _ := g.Label("app")
			tier, set := g.Label("tier")
			got = append(got, fmt.Sprint(g.Key().Name, " ", app, " ", tier, " ", set))
		}
		if len(got) != 100 || got[0] != "p000 web  false" || got[1] != "p001 web front true" {
			t.Errorf("KeepLabels %v: got %q", keep, got)
		}
		for g := range x.ListMetadata("other") {
			t.Errorf("the namespace other has %s", g.Key())
		}
	}
}
