package oracle

import (
	"errors"
	"fmt"
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/json"

	"millrace/crds"
	"millrace/wire"
)

// referenceDecode decodes the whole object with Kubernetes' decoders.
func referenceDecode[T any](o *wire.Object) (value T, err error) {
	if o.Format() == wire.Protobuf {
		value, err = wire.Decode[T](o) // calls the generated Unmarshal method
		return value, errors.Unwrap(err)
	}
	if custom, ok := any(&value).(interface{ DecodeJSON(raw []byte) error }); ok {
		err = custom.DecodeJSON(o.Bytes())
	} else {
		err = json.Unmarshal(o.Bytes(), &value)
	}
	return value, err
}

// checkDecoded decodes each version of an object in two ways: from scratch, and incrementally from the previous version.
// Both results must match referenceDecode. It returns the number of incremental decodes that succeeded.
func checkDecoded[T any](t *testing.T, versions ...*wire.Object) (updates int) {
	t.Helper()
	check := func(what string, d *wire.Decoded[T]) {
		t.Helper()
		want, err := referenceDecode[T](d.Object())
		if got := d.Copy(); err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("%s of %s: reference error %v, diff (-want +got):\n%s", what, d.Object(), err, cmp.Diff(want, got))
		}
	}
	var previous *wire.Decoded[T]
	for _, o := range versions {
		current, err := wire.NewDecoded[T](o)
		if err == nil {
			check("full decode", current)
		} else if _, want := referenceDecode[T](o); errors.Unwrap(err).Error() != fmt.Sprint(want) {
			t.Fatalf("got error %q, want %q", err, want)
		}
		if previous != nil {
			if updated, ok := previous.Update(o); ok {
				check("update", updated)
				current, updates = updated, updates+1
			}
			check("previous version, after an update,", previous)
		}
		previous = current
	}
	return updates
}

// recordedVersions reads a file of recorded watch events. It returns one slice per object, with that object's versions in order.
func recordedVersions(tb testing.TB, format wire.Format, file string) (objects [][]*wire.Object) {
	tb.Helper()
	var uid types.UID
	for _, o := range scanEvents(tb, format, unpack(tb, file)) {
		if o.UID() != uid {
			objects, uid = append(objects, nil), o.UID()
		}
		objects[len(objects)-1] = append(objects[len(objects)-1], o)
	}
	return objects
}

func TestEveryRecordedUpdateIsDecodedPartiallyAndCorrectly(t *testing.T) {
	if !wire.Reusable[crds.TaskRun]() || !wire.Reusable[crds.PipelineRun]() || !wire.Reusable[crds.Task]() || !wire.Reusable[*corev1.Pod]() {
		t.Fatal("a type that the reconcilers read is not Reusable, so each read would decode it")
	}
	for _, c := range []struct {
		file   string
		format wire.Format
		check  func(*testing.T, ...*wire.Object) int
	}{
		{"taskruns.json", wire.JSON, checkDecoded[crds.TaskRun]},
		{"pipelineruns.json", wire.JSON, checkDecoded[crds.PipelineRun]},
		{"pods.json", wire.JSON, checkDecoded[corev1.Pod]},
		{"pods.pb", wire.Protobuf, checkDecoded[*corev1.Pod]},
	} {
		got, want := 0, 0
		for _, versions := range recordedVersions(t, c.format, c.file) {
			got, want = got+c.check(t, versions...), want+len(versions)-1
		}
		if got != want || want < 50 {
			t.Errorf("%s: %d of %d updates were decoded partially, want all and at least 50", c.file, got, want)
		}
	}
}

// edgeCases returns JSON documents that different decoders tend to decode differently.
func edgeCases() []string {
	return []string{
		`{}`, `{"spec":null,"status":{"steps":null,"startTime":null}}`, `{"spec":{"params":[]},"metadata":{"labels":{}}}`,
		`{"spec":{"retries":1}}`, ` { "spec" : { "retries" : 12 } } `, `{"spec":{"retries":1.0}}`, `{"spec":{"retries":"1"}}`, `{"spec":{"retries":-0}}`,
		`{"spec":{"Retries":1}}`, `{"spec":{"r\u0065tries":2}}`, `{"spec":{"retries":1},"spec":{"timeout":"1h"}}`, `{"spec":{"timeout":"1d"}}`,
		`{"spec":{"retrys":1}}`, `{"spec":{"retrys":1},"status":{"taskSpec":{}}}`, `{"status":{"future":[1],"podName":"\ud800` + "\xff" + `"}}`,
		`{"spec":{"taskSpec":{"steps":[{"workingdir":"/a"}]}}}`, `{"spec":{"taskSpec":{"steps":[{"workspaces":[{"mountpath":"/a"}]},null]}}}`,
		`{"spec":{"params":[{"name":"a","value":null},{"value":[1]},{"value":{"a":"b"}}]}}`, `{"metadata":{"labels":{"a":"1","b":null}}}`,
		`{"metadata":{"labels":{"a":"1","a":"2"}}}`, `{"spec":{"overhead":{"cpu":0.5,"a":null,"b":"1e40"}},"data":{"a":"YQ==","b":"","c":null}}`,
		`{"data":{"a":"YQ\n==","b":[1]}}`, `{"status":{"steps":[{"name":"a","running":{}},{"name":"b"}]}}`, `{"status":{"steps":[{"name":"a"}]}}`,
		`{"status":{"provenance":{"featureFlags":{"a":1,"b":[1.5,null]}}}}`,
	}
}

func checkJSONPair(t *testing.T, a, b []byte) {
	t.Helper()
	versions := scanBackAndForth(t, wire.JSON, a, b)
	checkDecoded[crds.TaskRun](t, versions...)
	checkDecoded[*crds.TaskRun](t, versions...)
	checkDecoded[corev1.Pod](t, versions...)
	checkDecoded[corev1.Secret](t, versions...)
}

func TestEachPairOfEdgeCasesIsDecodedAsByKubernetes(t *testing.T) {
	for _, a := range edgeCases() {
		_, err := wire.Scan(wire.JSON, []byte(a))
		must(t, err) // otherwise the test would be skipped
	}
	for _, a := range edgeCases() {
		for _, b := range edgeCases() {
			checkJSONPair(t, []byte(a), []byte(b))
		}
	}
}

func FuzzDecodedJSON(f *testing.F) {
	for _, document := range edgeCases() {
		f.Add([]byte(document), []byte(document))
	}
	addRecordedUpdates(f, wire.JSON, "taskruns.json")
	f.Fuzz(checkJSONPair)
}

func FuzzDecodedProtobuf(f *testing.F) {
	addRecordedUpdates(f, wire.Protobuf, "pods.pb")
	f.Fuzz(func(t *testing.T, a, b []byte) {
		checkDecoded[corev1.Pod](t, scanBackAndForth(t, wire.Protobuf, a, b)...)
	})
}

func addRecordedUpdates(f *testing.F, format wire.Format, file string) {
	f.Helper()
	versions := recordedVersions(f, format, file)[0]
	for i := range versions[1:] {
		f.Add(versions[i].Bytes(), versions[i+1].Bytes())
	}
}

func scanBackAndForth(t *testing.T, format wire.Format, a, b []byte) []*wire.Object {
	t.Helper()
	first, errA := wire.Scan(format, a)
	second, errB := wire.Scan(format, b)
	if errA != nil || errB != nil {
		t.Skip("the cache would not hold this object")
	}
	return []*wire.Object{first, second, first}
}
