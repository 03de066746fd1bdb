package wire_test

import (
	stdjson "encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"millrace/wire"
)

// podFacets are field paths that cover every supported path syntax and value type.
var podFacets = func() []wire.Facet {
	var list []wire.Facet
	for _, path := range []string{
		`status.phase`, `status.podIP`, `status.conditions[type=Ready].status`, `status.conditions[type=Ready].reason`,
		`status.conditions[].type`, `status.conditions[#]`, `status.containerStatuses[].name`, `status.containerStatuses[name=a].ready`,
		`status.containerStatuses[name=a].restartCount`, `status.containerStatuses[name=a].state.terminated.exitCode`,
		`status.containerStatuses[name=b].state.terminated.message`, `status.initContainerStatuses[#]`, `status.containerStatuses[].started`,
		`spec.nodeName`, `spec.priority`, `spec.hostNetwork`, `spec.terminationGracePeriodSeconds`, `spec.containers[].image`, `spec.containers[name=a].args[]`,
		`metadata.labels.app`, `metadata.labels["tekton.dev/taskRun"]`, `metadata.annotations.a`, `spec.nodeSelector.disk`,
		`metadata.generation`, `metadata.finalizers[]`, `metadata.ownerReferences[kind=TaskRun].name`, `metadata.managedFields[#]`,
	} {
		list = append(list, wire.NewFacetOf[corev1.Pod](path))
	}
	return list
}()

func podWithStatus(r *rand.Rand) *corev1.Pod {
	p := randomPod(r)
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	p.Status.Phase = corev1.PodPhase(pick("", "Running", "Succeeded"))
	for range r.IntN(4) {
		p.Status.Conditions = append(p.Status.Conditions, corev1.PodCondition{
			Type:   corev1.PodConditionType(pick("Ready", "Initialized", "")),
			Status: corev1.ConditionStatus(pick("True", "False", "")), Reason: pick("", "why")})
	}
	for range r.IntN(4) {
		yes := r.IntN(2) == 0
		s := corev1.ContainerStatus{Name: pick("a", "b", ""), Ready: yes, RestartCount: r.Int32N(3) - 1, Started: &yes}
		if r.IntN(2) == 0 {
			s.State.Terminated = &corev1.ContainerStateTerminated{ExitCode: r.Int32N(3), Message: pick("", "gone")}
		}
		p.Status.ContainerStatuses = append(p.Status.ContainerStatuses, s)
	}
	p.Spec.NodeName = pick("", "n1")
	p.Spec.NodeSelector = map[string]string{pick("disk", "zone"): pick("", "ssd")}
	metav1.SetMetaDataLabel(&p.ObjectMeta, pick("app", "tekton.dev/taskRun"), pick("", "x"))
	metav1.SetMetaDataAnnotation(&p.ObjectMeta, pick("a", "ab"), pick("", "y"))
	for i := range p.Spec.Containers {
		p.Spec.Containers[i].Name = pick("a", "b")
	}
	if r.IntN(2) == 0 {
		priority, grace := r.Int32N(3)-1, r.Int64N(3)
		p.Spec.Priority, p.Spec.TerminationGracePeriodSeconds, p.Spec.HostNetwork = &priority, &grace, r.IntN(2) == 0
	}
	p.OwnerReferences = append(p.OwnerReferences, metav1.OwnerReference{Kind: pick("TaskRun", "Job"), Name: pick("x", "y")})
	return p
}

// Guarantee 10: an object reads the same from JSON or protobuf, and from a list or a watch.
func TestExtractedFieldIsSameInJSONAndProtobuf(t *testing.T) {
	s := wire.NewScanner(podFacets...)
	counts := map[string]int{}
	for seed := range uint64(1000) {
		p := podWithStatus(rand.New(rand.NewPCG(seed, 7)))
		o, err := s.Scan(wire.Protobuf, encodeProtobuf(t, p))
		if err != nil {
			t.Fatal(err)
		}
		sameFacets(t, s, o, p, counts)
		if t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
	for _, f := range podFacets {
		if counts[f.String()] < 100 {
			t.Errorf("%s had a value %d times: the random inputs no longer cover enough cases", f, counts[f.String()])
		}
	}
}

// sameFacets checks that a scan extracts the same field values (facets) from the protobuf object o as from the JSON encoding of p.
func sameFacets(t *testing.T, s *wire.Scanner, o *wire.Object, p *corev1.Pod, counts map[string]int) {
	t.Helper()
	raw, err := stdjson.Marshal(p)
	if err != nil {
		t.Skip("cannot encode as JSON: ", err)
	}
	in, err := s.Scan(wire.JSON, raw)
	if err != nil {
		t.Skip("cannot scan the JSON: ", err)
	}
	for _, f := range podFacets {
		want, knownInJSON := in.FacetValues(f)
		got, known := o.FacetValues(f)
		for i := range got { // replace invalid UTF-8, as the JSON encoder does
			got[i] = strings.Map(func(r rune) rune { return r }, got[i])
		}
		if counts == nil { // only the fuzz test passes nil; its inputs may omit zero values that the API server always encodes
			zero := func(s string) bool { return s == "" || s == "0" || s == "false" }
			got, want = slices.DeleteFunc(got, zero), slices.DeleteFunc(want, zero)
		}
		if known && knownInJSON && !slices.Equal(got, want) {
			t.Errorf("%s is %q, want %q of\n%s", f, got, want, raw)
		}
		if counts != nil && len(got) > 0 {
			counts[f.String()]++
		}
		if counts != nil && !known {
			t.Errorf("%s is not known", f)
		}
	}
}

// Guarantee 12: field extraction must agree with the standard decoder. If a protobuf pod repeats its status field, the decoder
// concatenates the conditions of all the copies. The path selector [type=Ready] must pick the first match in that combined list.
func TestScannerAndDecoderAgreeOnAProtobufPodWithDuplicateStatusFields(t *testing.T) {
	s := wire.NewScanner(podFacets...)
	for _, conditions := range [][]corev1.PodCondition{
		{{Type: "Ready", Status: "True"}, {Type: "Ready", Status: "False"}},
		{{Type: "Ready", Reason: "no status"}, {Type: "Ready", Status: "False"}},
		{{Type: "Initialized", Status: "True"}, {Type: "Ready", Status: "False"}, {Type: "Ready"}},
	} {
		var status []byte
		for _, c := range conditions {
			status = append(status, tagged(3, 2, tagged(2, 2, marshalled(t, &c)))...)
		}
		raw := envelope(t, append(tagged(1, 2, tagged(1, 2, []byte("a"))), status...))
		o, err := s.Scan(wire.Protobuf, raw)
		if err != nil {
			t.Fatal(err)
		}
		var p corev1.Pod
		if err := standardDecode(raw, &p); err != nil {
			t.Fatal(err)
		}
		sameFacets(t, s, o, &p, map[string]int{})
	}
}

// Guarantee 12: a field extracted during a scan either equals the decoded field or is reported as unknown. The fuzzer compares extraction from
// protobuf with a full decode.
func FuzzProtobufFacets(f *testing.F) {
	for _, s := range protobufSeeds(f) {
		f.Add(s)
	}
	for seed := range uint64(20) {
		f.Add(encodeProtobuf(f, podWithStatus(rand.New(rand.NewPCG(seed, 8)))))
	}
	phase := func(s string) []byte { return tagged(3, 2, tagged(1, 2, []byte(s))) }
	f.Add(envelope(f, slices.Concat(phase("first"), phase("second")))) // protobuf merges duplicate messages
	f.Add(envelope(f, slices.Concat(phase("first"), tagged(3, 2, tagged(2, 2, nil)))))
	ready := tagged(3, 2, tagged(2, 2, tagged(1, 2, []byte("Ready"))))
	f.Add(envelope(f, slices.Concat(ready, ready)))
	f.Add(append([]byte("k8s\x00"), marshalled(f, &runtime.Unknown{Kind: "Node", Raw: tagged(1, 2, tagged(1, 2, []byte("a")))})...))
	s := wire.NewScanner(podFacets...)
	f.Fuzz(func(t *testing.T, raw []byte) {
		o, err := s.Scan(wire.Protobuf, raw)
		var outer runtime.Unknown
		if errors.Is(err, wire.ErrWrongKind) && (outer.Unmarshal(raw[len("k8s\x00"):]) != nil || outer.Kind != "" && outer.Kind != "Pod") {
			return // a Pod's facets reject every other kind
		}
		if _, plain := wire.Scan(wire.Protobuf, raw); (err != nil) != (plain != nil) {
			t.Fatalf("with facets: %v, without: %v", err, plain)
		}
		if err != nil {
			return
		}
		var p corev1.Pod
		if err := standardDecode(raw, &p); err == nil {
			sameFacets(t, s, o, &p, nil)
		}
	})
}

// Guarantee 12: a field extracted during a scan either equals the decoded field or is reported as unknown.
func TestFieldThatCannotBeExtractedFromProtobufIsReportedAsUnknown(t *testing.T) {
	phase, ip, none := wire.NewFacetOf[corev1.Pod](`status.phase`), wire.NewFacet(`status.podIP`), wire.NewFacet(`status.phase`)
	raw := encodeProtobuf(t, podOf(t, []byte(pod)))
	see := func(what string, s *wire.Scanner, raw []byte, f wire.Facet, want string) {
		t.Helper()
		o, err := s.Scan(wire.Protobuf, raw)
		if err != nil {
			t.Fatal(err)
		}
		value, known := o.Facet(f)
		check(t, what, fmt.Sprint(value, " ", known), want)
	}
	see("of its type", wire.NewScanner(phase), raw, phase, "Running true")
	see("of no type", wire.NewScanner(none), raw, none, " false")
	see("one of each", wire.NewScanner(ip, phase), raw, ip, " false")
	see("the other", wire.NewScanner(ip, phase), raw, phase, "Running true")
	see("the same twice", wire.NewScanner(none, phase), raw, none, "Running true")
	see("malformed status", wire.NewScanner(phase),
		envelope(t, append(tagged(1, 2, tagged(1, 2, []byte("a"))), tagged(3, 2, []byte("\xff"))...)), phase, " false")
	see("phase with the wrong wire type", wire.NewScanner(phase),
		envelope(t, append(tagged(1, 2, tagged(1, 2, []byte("a"))), tagged(3, 2, tagged(1, 0, []byte{1}))...)), phase, " false")
}

func TestRequestingExtractionOfUnsupportedProtobufFieldPanics(t *testing.T) {
	for path, why := range map[string]string{
		`status.nothing`:             "no protobuf field nothing",
		`kind`:                       "no protobuf field kind",
		`status`:                     "cannot extract a field of type",
		`metadata.creationTimestamp`: "cannot extract a field of type",
		`spec.overhead.cpu`:          "no protobuf field cpu",
		`status.conditions.type`:     "does not match path segment",
		`status.phase[#]`:            "does not match path segment",
		`status.conditions[status`:   "missing its closing ]",
		`status.containerStatuses[ready=true].name`: "needs a string field",
	} {
		func() {
			defer func() {
				if reported := fmt.Sprint(recover()); !strings.Contains(reported, fmt.Sprintf("%q", path)) || !strings.Contains(reported, why) {
					t.Errorf("%s: %s, want %s", path, reported, why)
				}
			}()
			wire.NewFacetOf[corev1.Pod](path)
		}()
	}
}
