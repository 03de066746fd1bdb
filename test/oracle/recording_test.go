package oracle

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"os"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"

	gocmp "github.com/google/go-cmp/cmp"
	"github.com/klauspost/compress/zstd"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/scheme"

	"millrace/test/simulation/apiserver"
	"millrace/wire"
)

// recorded is the directory of responses recorded from a real kube-apiserver.
const recorded = "../../bench/objects/testdata/"

// recordedResources returns three resources with recorded traffic: pods in protobuf, the same pods in JSON, and TaskRuns.
func recordedResources(t *testing.T) []resource {
	t.Helper()
	runs := arbitraryJSON()
	runs.name, runs.kind = "TaskRuns", "TaskRun"
	runs.Group, runs.Resource = "tekton.dev", "taskruns"
	runs.facets = []wire.Facet{
		wire.NewFacet("status.conditions[type=Succeeded].status"), wire.NewFacet("status.podName"),
		wire.NewFacet("status.steps[#]"), wire.NewFacet("status.steps[].name"),
	}
	return []resource{pods().recorded(t, "pods.pb"), podsInJSON().recorded(t, "pods.json"), runs.recorded(t, "taskruns.json")}
}

// recorded returns a copy of r that replays the given recording file.
func (r resource) recorded(t *testing.T, file string) resource {
	t.Helper()
	r.name, r.label, r.values = "recorded "+r.name, "app.kubernetes.io/managed-by", []string{"tekton-pipelines", "none"}
	events := scanEvents(t, r.format, unpack(t, file))
	// The file groups events by object, so sort them by resourceVersion.
	slices.SortFunc(events, func(a, b *wire.Object) int {
		return cmp.Compare(number(a.ResourceVersion()), number(b.ResourceVersion()))
	})
	model := apiserver.New(apiserver.Config{})
	rewind(model)
	for _, o := range events {
		var object any = json.RawMessage(o.Bytes())
		if r.typed {
			pod, err := referenceDecode[corev1.Pod](o)
			must(t, err)
			object = &pod
		}
		r.recording = append(r.recording, model.Put(r.Resource, object))
	}
	r.requireExactReplay(t, events)
	r.requireExactPage(t, unpack(t, "list-"+file))
	return r
}

// rewind resets the simulated API server to an empty store at resourceVersion 1, which precedes every recorded event.
func rewind(model *apiserver.Server) { model.Restore(apiserver.Backup{}, 1) }

// requireExactReplay checks that the simulated API server's watch events match the recording byte for byte, even though that server re-encodes them.
func (r resource) requireExactReplay(t *testing.T, want []*wire.Object) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		t.Helper()
		s := serve(t, serverConfig{Resource: r})
		s.play(step{do: replay, how: strconv.Itoa(len(want))})
		stream, err := s.ourClient(t).Get().Resource(r.Resource).Param("watch", "true").Param("resourceVersion", "1").DoRaw(t.Context())
		must(t, err)
		got := scanEvents(t, r.format, stream)
		if len(got) != len(want) {
			t.Fatalf("%s: the server sent %d events, want %d", r, len(got), len(want))
		}
		for i := range want {
			if !bytes.Equal(got[i].Bytes(), want[i].Bytes()) {
				t.Fatalf("%s: event %d has the object\n%q\nwant\n%q", r, i, got[i].Bytes(), want[i].Bytes())
			}
		}
	})
}

// requireExactPage stores the objects of a recorded list page in the simulated API server. Listing them must reproduce that page byte for byte.
func (r resource) requireExactPage(t *testing.T, want []byte) {
	t.Helper()
	var page corev1.PodList // for TaskRuns, only the metadata is decoded
	if r.format == wire.Protobuf {
		_, _, err := scheme.Codecs.UniversalDeserializer().Decode(want, nil, &page)
		must(t, err)
	} else {
		must(t, json.Unmarshal(want, &page))
	}
	synctest.Test(t, func(t *testing.T) {
		t.Helper()
		s := serve(t, serverConfig{Resource: r})
		for _, o := range r.recording {
			if slices.ContainsFunc(page.Items, func(item corev1.Pod) bool { return item.ResourceVersion == o.GetResourceVersion() }) {
				s.model.Replay(o)
			}
		}
		request, remaining := s.ourClient(t).Get().Resource(r.Resource).Param("limit", strconv.Itoa(len(page.Items))), int64(1)
		if page.RemainingItemCount != nil {
			remaining = *page.RemainingItemCount
		} else {
			request.Param("labelSelector", "!absent") // the recorded page has no remainingItemCount; a selector makes the server omit it too
		}
		// Add filler objects so that the response has a continue token. The last filler sets the server's resourceVersion to that of the recorded page.
		for i := range remaining - 1 {
			s.model.Apply(r.Resource + "/zz/" + strconv.FormatInt(i, 10))
		}
		s.model.Apply(r.Resource+"/zz/last", `metadata: {resourceVersion: "`+page.ResourceVersion+`"}`)
		got, err := request.DoRaw(t.Context())
		must(t, err)
		if !bytes.Equal(got, want) {
			t.Fatalf("%s: the list page differs from the recording (-want +got):\n%s", r, gocmp.Diff(string(want), string(got)))
		}
	})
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

// scanEvents returns the object of each event in a watch stream.
func scanEvents(tb testing.TB, format wire.Format, stream []byte) (objects []*wire.Object) {
	tb.Helper()
	for events := wire.NewScanner().Events(format, bytes.NewReader(stream)); ; {
		event, err := events.Next()
		if errors.Is(err, io.EOF) {
			return objects
		}
		must(tb, err)
		objects = append(objects, event.Object.Own())
	}
}
