package pipelinerun

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"testing"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile/coschedule"
	"millrace/reconcile/pipelinerun/internal/planner"
)

// An objectCluster is a cluster that also stores PVCs and StatefulSets.
type objectCluster struct {
	*cluster
	mode string
}

func newObjectCluster(t *testing.T, mode string, documents ...string) objectCluster {
	t.Helper()
	c := objectCluster{newCluster(t, documents...), mode}
	c.Objects[planner.KindPVC], c.Objects[planner.KindStatefulSet] = map[string][]byte{}, map[string][]byte{}
	c.restart()
	return c
}

func (c objectCluster) restart() {
	c.cluster.restart()
	parts := c.rec.parts
	parts.Client, parts.Objects = c, c
	c.rec = New(Config{Alpha: true, Coschedule: coschedule.Config{Mode: c.mode}}, parts)
}

func (c objectCluster) names(kind string) []string { return slices.Sorted(maps.Keys(c.Objects[kind])) }

func (c objectCluster) CreateClaim(ctx context.Context, claim *corev1.PersistentVolumeClaim) error {
	if c.ClaimError != nil {
		return c.ClaimError
	}
	claim.Finalizers = []string{pvcProtectionFinalizer}
	return c.CreateObject(ctx, planner.KindPVC, claim)
}

func (c objectCluster) GetObject(_ context.Context, kind string, key types.NamespacedName) (*metav1.PartialObjectMetadata, error) {
	return read[metav1.PartialObjectMetadata](c.server, kind, key)
}

func (c objectCluster) CreateObject(_ context.Context, kind string, object metav1.Object) error {
	done, err := c.Begin("create "+kind, nil)
	if !done {
		return err
	}
	if c.Objects[kind][object.GetName()] != nil {
		return apierrors.NewAlreadyExists(schema.GroupResource{}, object.GetName())
	}
	c.Objects[kind][object.GetName()] = must(jsonpatch.MergePatch(must(json.Marshal(object)), fmt.Appendf(nil, `{"kind":%q}`, kind)))
	return err
}

func (c objectCluster) PatchObject(_ context.Context, object *metav1.PartialObjectMetadata, metadata map[string]any) error {
	done, err := c.Begin("write "+object.Kind, nil)
	if !done {
		return err
	}
	stored := c.Objects[object.Kind]
	stored[object.Name] = must(jsonpatch.MergePatch(stored[object.Name], must(json.Marshal(map[string]any{"metadata": metadata}))))
	var now metav1.PartialObjectMetadata
	mustSucceed(json.Unmarshal(stored[object.Name], &now))
	if now.DeletionTimestamp != nil && len(now.Finalizers) == 0 {
		delete(stored, object.Name)
	}
	return err
}

func (c objectCluster) DeleteObject(ctx context.Context, object *metav1.PartialObjectMetadata) error {
	return c.PatchObject(ctx, object, map[string]any{"deletionTimestamp": metav1.Now()})
}

func TestPVCQuotaErrorIsIgnoredIfTheRunsPVCAlreadyExists(t *testing.T) {
	c := newObjectCluster(t, "", withClaim)
	c.createErr = overQuota("taskruns") // so that the next reconcile creates the PVC again
	if _, err := c.rec.Reconcile(t.Context(), runKey); err != nil || len(c.names(planner.KindPVC)) != 1 {
		t.Fatalf("got the PVCs %v and the error %v, want one PVC", c.names(planner.KindPVC), err)
	}
	c.createErr, c.ClaimError = nil, overQuota("persistentvolumeclaims")
	c.settle(nil)
	if !slices.Equal(c.created, []string{"run-a"}) {
		t.Errorf("created the TaskRuns %v, want run-a; the run reports %q", c.created, c.run().Succeeded().Message)
	}
}
