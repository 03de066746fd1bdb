package reflector

import (
	"encoding/binary"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"

	"millrace/wire"
)

// binaryOf encodes an object as Kubernetes protobuf.
func binaryOf(t *testing.T, o runtime.Object, kind string) []byte {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := corev1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	o.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{Version: "v1", Kind: kind})
	var b strings.Builder
	if err := protobuf.NewSerializer(scheme, scheme).Encode(o, &b); err != nil {
		t.Fatal(err)
	}
	return []byte(b.String())
}

func aPod(name, resourceVersion string) *corev1.Pod {
	return &corev1.Pod{Name: name, Namespace: "default", UID: "u", ResourceVersion: resourceVersion}
}

// binaryEvent returns an action that sends one protobuf watch event.
func binaryEvent(t *testing.T, kind string, pod *corev1.Pod) act {
	t.Helper()
	frame, err := (&metav1.WatchEvent{Type: kind, Object: runtime.RawExtension{Raw: binaryOf(t, pod, "Pod")}}).Marshal()
	if err != nil {
		t.Fatal(err)
	}
	return binarySend(append(binary.BigEndian.AppendUint32(nil, uint32(len(frame))), frame...))
}

func binarySend(b []byte) act {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/vnd.kubernetes.protobuf")
		_, _ = w.Write(b)
		flush(w)
	}
}

func (s *scenario) accepted(want ...string) {
	s.t.Helper()
	if diff := cmp.Diff(want, s.accept); diff != "" {
		s.t.Errorf("Accept of each request (-want +got):\n%s", diff)
	}
}

const (
	wantEither     = "application/vnd.kubernetes.protobuf,application/json;q=0.9"
	wantEitherDrop = "application/vnd.kubernetes.protobuf;drop=metadata.managedFields,application/json;drop=metadata.managedFields;q=0.9"
	wantJSON       = "application/json"
	wantJSONDrop   = "application/json;drop=metadata.managedFields"
)

func TestProtobufResponsesAreRead(t *testing.T) {
	end := aPod("", "9")
	end.Annotations = map[string]string{metav1.InitialEventsAnnotationKey: "true"}
	page := binaryOf(t, &corev1.PodList{ResourceVersion: "20", Items: []corev1.Pod{*aPod("a", "12")}}, "PodList")
	runScenario(t, Config{Format: wire.Protobuf}, []response{
		{binaryEvent(t, "ADDED", aPod("a", "5")), binaryEvent(t, "BOOKMARK", end), pause(time.Minute), binaryEvent(t, "MODIFIED", aPod("a", "12"))},
		{fail(410, expiredStatus)},
		{fail(422, noWatchList)},
		{binarySend(page)},
		{binaryEvent(t, "DELETED", aPod("a", "21")), open},
	}, func(s *scenario) {
		s.after(time.Minute, `
			0s WATCHLIST
			0s begin
			0s item a@5
			0s commit 9
			1m0s update a@12
			1m0s WATCH rv=12
			1m0s WATCHLIST rv=12
			1m0s LIST rv=12
			1m0s begin
			1m0s item a@12
			1m0s commit 20
			1m0s relisted: expired
			1m0s WATCH rv=20
			1m0s delete a@21
		`)
		s.accepted(wantEither, wantEither, wantEither, wantEither, wantEither)
	})
}

// Guarantee 11: the response body, not the Accept header, determines how it is decoded.
func TestJSONResponseToProtobufRequestIsRead(t *testing.T) {
	runScenario(t, Config{Format: wire.Protobuf}, []response{
		{event("ADDED", pod("a", "5")), endOfInitial("9"), pause(time.Minute)},
		{binaryEvent(t, "MODIFIED", aPod("a", "12")), open},
	}, func(s *scenario) {
		s.after(time.Minute, `
			0s WATCHLIST
			0s begin
			0s item a@5
			0s commit 9
			1m0s WATCH rv=9
			1m0s update a@12
		`)
	})
}

// Guarantee 11: the response body, not the Accept header, determines how it is decoded.
// An aggregated API may return 406 for any Accept header that includes protobuf. The reflector retries with JSON
// immediately.
func TestHTTP406MakesReflectorUseJSONPermanently(t *testing.T) {
	no := fail(406, status(406, "NotAcceptable", "only the following media types are accepted: application/json", ""))
	runScenario(t, Config{Format: wire.Protobuf}, []response{
		{no},
		healthyMinute(event("ERROR", expiredStatus)),
		synced("20", quiet(1, "21")),
		{open},
	}, func(s *scenario) {
		s.after(2*time.Minute, `
			0s WATCHLIST
			0s WATCHLIST
			0s begin
			0s commit 9
			1m0s bookmark 15
			1m0s WATCHLIST rv=15
			1m0s begin
			1m0s commit 20
			1m0s relisted: expired
			2m0s bookmark 21
			2m0s WATCH rv=21
		`)
		s.accepted(wantEither, wantJSON, wantJSON, wantJSON)
	})
}

// If the server rejects every format, the reflector reports the error and retries with backoff.
func TestReflectorBacksOffIfServerRejectsEveryContentType(t *testing.T) {
	no := response{fail(406, status(406, "NotAcceptable", "only application/yaml", ""))}
	runScenario(t, Config{Format: wire.Protobuf}, []response{no, no, no, no}, func(s *scenario) {
		s.after(time.Second, `
			0s WATCHLIST
			0s WATCHLIST
			0s LIST
			0s failed 1, wait 800ms
			800ms LIST
			800ms failed 2, wait 1.6s
		`)
		if err := s.r.LastError(); err == nil || !strings.Contains(err.Error(), "only application/yaml") {
			s.t.Errorf("LastError is %v, want the server's message", err)
		}
	})
}

// With KEP-5958, the Accept header can ask the server to omit managedFields. Older servers ignore that parameter. If a server
// rejects it, the reflector retries without it.
func TestReflectorStopsAskingToOmitManagedFieldsIfServerRejectsOption(t *testing.T) {
	no := response{fail(406, status(406, "NotAcceptable", "drop", ""))}
	for _, c := range []struct {
		format  wire.Format
		refuses int
		want    []string
	}{
		{wire.JSON, 0, []string{wantJSONDrop}},
		{wire.JSON, 1, []string{wantJSONDrop, wantJSON}},
		{wire.Protobuf, 0, []string{wantEitherDrop}},
		{wire.Protobuf, 1, []string{wantEitherDrop, wantEither}},
		{wire.Protobuf, 2, []string{wantEitherDrop, wantEither, wantJSON}},
	} {
		t.Run(fmt.Sprint(c.format, " refused ", c.refuses), func(t *testing.T) {
			script := slices.Repeat([]response{no}, c.refuses)
			runScenario(t, Config{Format: c.format, DropManagedFields: true}, append(script, synced("9", open)), func(s *scenario) {
				s.pass(time.Minute)
				s.accepted(c.want...)
				s.wantState(Watching)
			})
		})
	}
}

// Guarantee 11: the response body, not the Accept header, determines how it is decoded.
// A proxy may return an HTML login page with status 200. The error must quote the response, and retries must back
// off.
func TestWatchResponseThatIsNeitherJSONNorProtobufIsReportedAsError(t *testing.T) {
	rubbish := response{send("\n<html>login</html>\n")}
	runScenario(t, Config{}, []response{rubbish, {list("10", "")}, rubbish, rubbish, {open}}, func(s *scenario) {
		s.after(time.Second, `
			0s WATCHLIST
			0s begin
			0s abort
			0s LIST
			0s begin
			0s commit 10
			0s WATCH rv=10
			0s failed 2, wait 1.6s
		`)
		const want = `watch pods: the response is neither JSON nor Kubernetes protobuf: it starts with "\n<html>login</html>\n"`
		s.wantLastError(want)
		s.after(time.Minute, `
			1.6s WATCH rv=10
			1.6s failed 3, wait 3.2s
			4.8s WATCH rv=10
		`)
	})
}

// Guarantee 11: the response body, not the Accept header, determines how it is decoded.
func TestListResponseThatIsNeitherJSONNorProtobufIsReportedAsError(t *testing.T) {
	for name, c := range map[string]struct{ response, want string }{
		"page": {"<html>", `list pods: the response is neither JSON nor Kubernetes protobuf: it starts with "<html>"`},
		"status": {`{"kind":"Status","apiVersion":"v1","status":"Success"}`,
			`list pods: read list of kind "Status": the response is not a list: it has no items field`},
		"table": {`{"kind":"Table","apiVersion":"meta.k8s.io/v1","metadata":{"resourceVersion":"10"},"columnDefinitions":[],"rows":[]}`,
			"list pods: " + errTableResponse.Error()},
		"events": {`{"type":"ADDED","object":{"kind":"Table","apiVersion":"meta.k8s.io/v1","rows":[]}}`, "list pods: " + errTableResponse.Error()},
		"cut":    {`k8s` + "\x00", `list pods: read list of kind "": the response is not a list: it has no items field`},
	} {
		t.Run(name, func(t *testing.T) {
			runScenario(t, Config{PagedListOnly: true}, []response{{send(c.response)}, {list("11", "")}}, func(s *scenario) {
				s.pass(0)
				s.wantLastError(c.want)
				s.after(time.Second, `
					800ms LIST
					800ms begin
					800ms commit 11
					800ms WATCH rv=11
				`)
			})
		})
	}
}

// A misconfigured proxy can turn responses into Tables. Table events have no object key, so the whole watch must
// fail.
func TestTableResponseIsRejected(t *testing.T) {
	table := `{"kind":"Table","apiVersion":"meta.k8s.io/v1","metadata":{"resourceVersion":"10"},"columnDefinitions":null,"rows":[]}`
	runScenario(t, Config{PagedListOnly: true}, []response{{list("9", "")}, {event("ADDED", table), open}}, func(s *scenario) {
		s.after(0, `
			0s LIST
			0s begin
			0s commit 9
			0s WATCH rv=9
			0s failed 1, wait 800ms
		`)
		if err := s.r.LastError(); err == nil || !strings.Contains(err.Error(), errTableResponse.Error()) {
			s.t.Errorf("LastError is %v, want %v", err, errTableResponse)
		}
	})
}

// The reflector must tell JSON from protobuf even if the first read of the response returns a single byte.
func TestFormatIsDetectedFromFirstBytes(t *testing.T) {
	frame := binary.BigEndian.AppendUint32(nil, wire.MaxFrame-4)
	for head, want := range map[string]wire.Format{
		`{"kind":`: wire.JSON, "{": wire.JSON, " \n\t{": wire.JSON, "\n": wire.JSON,
		"k8s\x00": wire.Protobuf, "k": wire.Protobuf, string(frame): wire.Protobuf, "\x00": wire.Protobuf, "\x00\x00\x00\x0a": wire.Protobuf,
		`{"kind":"Table","apiVersion":"tables.example.com/v1"`: wire.JSON,
		"[": 0, "<": 0, "upstream connect error": 0, "\xd9\xd9\xf7\xa4": 0, // the last input is CBOR, which is not supported
	} {
		got, err := detectFormat([]byte(head))
		if got != want || (err == nil) != (want != 0) {
			t.Errorf("detectFormat(%q) = %v, %v; want %v", head, got, err, want)
		}
	}
}
