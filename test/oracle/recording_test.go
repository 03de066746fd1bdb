package oracle

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"os"
	"slices"
	"strconv"
	"testing"

	"github.com/klauspost/compress/zstd"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// recorded is the directory of responses recorded from a real kube-apiserver.
const recorded = "../../bench/objects/testdata/"

// recording holds a resource's recorded watch events, sorted by resourceVersion, and the first page of a list.
type recording struct {
	frames  [][]byte
	changes []change
	page    []byte
}

func (t *recording) String() string { return "recording" }

func recordedPods(t *testing.T) resource {
	t.Helper()
	r := pods()
	r.name = "recorded pods"
	return r.recorded(t, "pods.pb")
}

// recordedPodsInJSON returns the recorded pods as served by an API server without protobuf support.
func recordedPodsInJSON(t *testing.T) resource {
	t.Helper()
	r := podsInJSON()
	r.name = "recorded pods in JSON"
	return r.recorded(t, "pods.json")
}

func recordedRuns(t *testing.T) resource {
	t.Helper()
	r := arbitraryJSON()
	r.name, r.kind = "recorded TaskRuns", "TaskRun"
	r.Group, r.Resource = "tekton.dev", "taskruns"
	r.facets = []wire.Facet{
		wire.NewFacet("status.conditions[type=Succeeded].status"), wire.NewFacet("status.podName"),
		wire.NewFacet("status.steps[#]"), wire.NewFacet("status.steps[].name"),
	}
	return r.recorded(t, "taskruns.json")
}

// recorded returns a copy of r that replays the given recording file.
func (r resource) recorded(t *testing.T, file string) resource {
	t.Helper()
	r.label, r.values = "app.kubernetes.io/managed-by", []string{"tekton-pipelines", "none"}
	r.recording = &recording{frames: r.frames(unpack(t, file)), page: unpack(t, "list-"+file)}
	for _, frame := range r.recording.frames {
		r.recording.changes = append(r.recording.changes, r.change(frame))
	}
	// The file groups events by object, so sort them by resourceVersion.
	slices.SortFunc(r.recording.changes, func(a, b change) int { return cmp.Compare(a.version, b.version) })
	return r
}

func unpack(tb testing.TB, file string) []byte {
	tb.Helper()
	packed, err := os.ReadFile(recorded + file + ".zst")
	must(tb, err)
	d, err := zstd.NewReader(nil)
	must(tb, err)
	defer d.Close()
	raw, err := d.DecodeAll(packed, nil)
	must(tb, err)
	return raw
}

// frames splits a watch stream into one frame per event.
func (r resource) frames(stream []byte) (frames [][]byte) {
	if r.protobuf() {
		for len(stream) > 0 {
			n := 4 + binary.BigEndian.Uint32(stream)
			frames, stream = append(frames, stream[:n]), stream[n:]
		}
		return frames
	}
	for d := json.NewDecoder(bytes.NewReader(stream)); ; {
		var frame json.RawMessage
		err := d.Decode(&frame)
		if errors.Is(err, io.EOF) {
			return frames
		}
		if err != nil {
			panic(err)
		}
		frames = append(frames, append(frame, '\n'))
	}
}

// change decodes one watch frame.
func (r resource) change(frame []byte) change {
	kind, object := r.decodeFrame(frame)
	meta := r.metaOf(r.item(object))
	version, err := strconv.Atoi(meta.ResourceVersion)
	if err != nil {
		panic(err)
	}
	c := change{kind: kind}
	c.key = types.NamespacedName{Namespace: meta.Namespace, Name: meta.Name}
	c.uid, c.version, c.item = meta.UID, version, r.item(object)
	return c
}

// decodeFrame returns the event type and encoded object of a watch frame.
func (r resource) decodeFrame(frame []byte) (kind string, object []byte) {
	if r.protobuf() {
		var e metav1.WatchEvent
		if err := e.Unmarshal(frame[4:]); err != nil {
			panic(err)
		}
		return e.Type, e.Object.Raw
	}
	var e struct {
		Type   string
		Object json.RawMessage
	}
	if err := json.Unmarshal(frame, &e); err != nil {
		panic(err)
	}
	return e.Type, e.Object
}

func (r resource) metaOf(item []byte) metav1.ObjectMeta {
	var pod corev1.Pod
	var partial metav1.PartialObjectMetadata
	if r.protobuf() {
		if err := pod.Unmarshal(item); err != nil {
			panic(err)
		}
		return pod.ObjectMeta
	}
	if err := json.Unmarshal(item, &partial); err != nil {
		panic(err)
	}
	return partial.ObjectMeta
}

func TestFakeServerReproducesRecordedResponsesByteForByte(t *testing.T) {
	for _, r := range []resource{recordedPods(t), recordedPodsInJSON(t), recordedRuns(t)} {
		t.Run(r.name, func(t *testing.T) {
			for _, frame := range r.recording.frames {
				c := r.change(frame)
				if got := r.event(c.kind, r.standalone(c.item)); !bytes.Equal(got, frame) {
					t.Fatalf("want, got:\n%.200q\n%.200q", frame, got)
				}
			}
			if got := r.list(r.recordedPage(t)); !bytes.Equal(got, r.recording.page) {
				t.Errorf("want, got:\n%.300q\n%.300q", r.recording.page, got)
			}
		})
	}
}

// recordedPage returns the metadata of the recorded list page, and its items rebuilt from the recorded watch
// events.
func (r resource) recordedPage(t *testing.T) (meta metav1.ListMeta, items [][]byte) {
	t.Helper()
	meta, shown := r.decodePage(t)
	for _, item := range shown {
		of := r.metaOf(item)
		for _, c := range r.recording.changes {
			if c.uid == of.UID && strconv.Itoa(c.version) == of.ResourceVersion {
				items = append(items, c.item)
			}
		}
	}
	return meta, items
}

func (r resource) decodePage(t *testing.T) (meta metav1.ListMeta, items [][]byte) {
	t.Helper()
	if !r.protobuf() {
		var page struct {
			Metadata metav1.ListMeta
			Items    []json.RawMessage
		}
		must(t, json.Unmarshal(r.recording.page, &page))
		for _, each := range page.Items {
			items = append(items, each)
		}
		return page.Metadata, items
	}
	var u runtime.Unknown
	var page corev1.PodList
	must(t, u.Unmarshal(r.recording.page[4:]))
	must(t, page.Unmarshal(u.Raw))
	for _, pod := range page.Items {
		items = append(items, marshal(&pod))
	}
	return page.ListMeta, items
}
