package main

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"

	"millrace/bench/peer"
	"millrace/bench/server"
	"millrace/crds"
)

// traffic summarizes the watch events that the benchmark replays, and the cache reads that those events must cause.
// It stores hashes instead of objects, because extra live objects would affect the measured GC cost.
type traffic struct {
	podOf   map[types.NamespacedName]types.NamespacedName
	digests map[string][sha256.Size]byte // by resourceVersion: the hash of the object as the informer should cache it
	latest  map[runObject]string         // the newest resourceVersion of each watched object
	reads   int                          // how many cache reads find an object, assuming one reconcile per event

	unwatchedTimes []time.Duration
	unwatchedKeys  []types.NamespacedName
}

// tick is the interval to which traffic.unwatchedTimes are rounded. Rounding saves timer wake-ups, which would add to the
// measured CPU time. One run's events are more than a tick apart, so none are merged.
const tick = 25 * time.Millisecond

// A runObject identifies a TaskRun or its pod.
type runObject struct {
	run      types.NamespacedName
	resource server.Resource
}

func newTraffic(spec server.Spec, watched []server.Resource) (*traffic, error) {
	events, err := spec.Schedule()
	if err != nil {
		return nil, err
	}
	t := &traffic{podOf: map[types.NamespacedName]types.NamespacedName{}, digests: map[string][sha256.Size]byte{}, latest: map[runObject]string{}}
	for _, e := range events {
		if err := t.add(e, watched); err != nil {
			return nil, err
		}
	}
	return t, nil
}

func (t *traffic) add(e server.Event, watched []server.Resource) error {
	o, err := decodeEvent(e)
	if err != nil {
		return err
	}
	run := types.NamespacedName{Namespace: o.GetNamespace(), Name: o.GetName()}
	if e.Resource == server.Pods {
		pod := run
		run.Name = metav1.GetControllerOf(o).Name
		t.podOf[run] = pod
	}
	if slices.Contains(watched, e.Resource) {
		_, _ = peer.Transform(o) // Transform modifies o in place and never fails
		t.latest[runObject{run, e.Resource}] = o.GetResourceVersion()
		t.digests[o.GetResourceVersion()], err = digest(o)
	} else {
		t.unwatchedTimes, t.unwatchedKeys = append(t.unwatchedTimes, e.At.Round(tick)), append(t.unwatchedKeys, run)
	}
	for _, resource := range watched {
		if t.latest[runObject{run, resource}] != "" {
			t.reads++
		}
	}
	return err
}

// decodeEvent decodes an event's object without Millrace's decoder.
func decodeEvent(e server.Event) (metav1.Object, error) {
	raw := e.Object(formatOf(e.Resource))
	if e.Resource == server.Pods {
		pod := &corev1.Pod{}
		_, _, err := scheme.Codecs.UniversalDeserializer().Decode(raw, nil, pod)
		return pod, err
	}
	run := &crds.TaskRun{}
	return run, json.Unmarshal(raw, run)
}

// digest clears an object's kind and apiVersion, as client-go does, and hashes the object.
func digest(o metav1.Object) ([sha256.Size]byte, error) {
	if typed, ok := o.(schema.ObjectKind); ok {
		typed.SetGroupVersionKind(schema.GroupVersionKind{})
	}
	raw, err := json.Marshal(o)
	return sha256.Sum256(raw), err
}

func (t *traffic) finalVersions() map[string]bool {
	versions := map[string]bool{}
	for _, version := range t.latest {
		versions[version] = true
	}
	return versions
}

// checkValues returns an error if an object that was read differs from the one that was served.
func (t *traffic) checkValues(read []metav1.Object) error {
	for _, o := range read {
		got, err := digest(o)
		if err != nil {
			return err
		}
		if got != t.digests[o.GetResourceVersion()] {
			return fmt.Errorf("%T %s at resourceVersion %s differs from the served object", o, o.GetName(), o.GetResourceVersion())
		}
	}
	return nil
}

// checkReads returns an error if the number of cache reads is too far from the expected number. That happens when the
// queue merges many events, and it makes the comparison with client-go unfair.
func (t *traffic) checkReads(reads int, tolerance float64) error {
	if math.Abs(float64(reads-t.reads)) > tolerance*float64(t.reads) {
		return fmt.Errorf("the worker read %d objects, want %d ±%.0f%%; events merge if the machine is busy", reads, t.reads, 100*tolerance)
	}
	return nil
}
