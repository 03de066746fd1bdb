package objects

import (
	"bytes"
	"embed"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/klauspost/compress/zstd"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
)

//go:embed testdata/*.zst
var testdata embed.FS

// A Half is one of two disjoint sets of recorded runs. Each example manifest was run twice on a cluster, once for each set.
type Half int

const (
	// Measured is the set of runs that benchmarks measure.
	Measured Half = iota
	// Dictionary is the set of runs that trains the compression dictionary.
	Dictionary
)

// node replaces the node name in recorded pods. The original name also occurs in image references, which must not change with the node.
const node = "worker-01"

// recorded holds every recorded version of one run and of its pod.
type recorded struct {
	key  types.NamespacedName
	file int // index of the example manifest that defined the run
	runs []*unstructured.Unstructured
	pods []*corev1.Pod // empty if the run never had a pod
}

// record returns the TaskRuns of one of the two recorded data sets, sorted by key.
func record(half Half) ([]*recorded, error) {
	byKey, err := recordedRuns("taskruns.json")
	if err != nil {
		return nil, err
	}
	for pod, err := range recordedPods() {
		if err != nil {
			return nil, err
		}
		key := types.NamespacedName{Namespace: pod.Namespace, Name: pod.Labels["tekton.dev/taskRun"]}
		if byKey[key] == nil {
			return nil, fmt.Errorf("recorded pod %s has no TaskRun", pod.Name)
		}
		if pod.Spec.NodeName != "" {
			pod.Spec.NodeName = node
		}
		// Keep only a run's first pod, because the pods of retries are nearly identical.
		if r := byKey[key]; len(r.pods) == 0 || r.pods[0].Name == pod.Name {
			r.pods = append(r.pods, pod)
		}
	}
	return halve(byKey, half), nil
}

// recordPipelines returns the PipelineRuns of one of the two recorded data sets, sorted by key.
func recordPipelines(half Half) ([]*recorded, error) {
	byKey, err := recordedRuns("pipelineruns.json")
	if err != nil {
		return nil, err
	}
	return halve(byKey, half), nil
}

// recordedRuns reads the runs in a recorded watch stream. It does not attach their pods.
func recordedRuns(name string) (map[types.NamespacedName]*recorded, error) {
	byKey := map[types.NamespacedName]*recorded{}
	for frame, err := range jsonFrames(name) {
		if err != nil {
			return nil, err
		}
		run := &unstructured.Unstructured{}
		if err := json.Unmarshal(frame, &run.Object); err != nil {
			return nil, fmt.Errorf("decode a run in %s: %w", name, err)
		}
		key := types.NamespacedName{Namespace: run.GetNamespace(), Name: run.GetName()}
		if byKey[key] == nil {
			byKey[key] = &recorded{key: key}
		}
		byKey[key].runs = append(byKey[key].runs, run)
	}
	return byKey, nil
}

// again is a namespace suffix. Each example manifest was recorded twice, the second time in a namespace with this suffix.
const again = "-2"

// halve selects the runs of one of the two recorded data sets, and notes which example manifest each run came from.
func halve(byKey map[types.NamespacedName]*recorded, half Half) []*recorded {
	var files []string
	for key := range byKey {
		files = append(files, strings.TrimSuffix(key.Namespace, again))
	}
	slices.Sort(files)
	files = slices.Compact(files)
	var mine []*recorded
	for key, r := range byKey {
		r.file, _ = slices.BinarySearch(files, strings.TrimSuffix(key.Namespace, again))
		if strings.HasSuffix(key.Namespace, again) == (half == Dictionary) {
			mine = append(mine, r)
		}
	}
	slices.SortFunc(mine, func(a, b *recorded) int { return strings.Compare(a.key.String(), b.key.String()) })
	return mine
}

// recordedPods yields every recorded version of every pod, from the protobuf recording.
func recordedPods() func(yield func(*corev1.Pod, error) bool) {
	return func(yield func(*corev1.Pod, error) bool) {
		for frame, err := range protobufFrames("pods.pb") {
			pod := &corev1.Pod{}
			if err == nil {
				err = decodeProtobuf(frame, pod)
			}
			if !yield(pod, err) {
				return
			}
		}
	}
}

// jsonFrames yields the raw objects of a recorded JSON watch stream.
func jsonFrames(name string) func(yield func([]byte, error) bool) {
	return func(yield func([]byte, error) bool) {
		raw, err := unpack(name)
		if err != nil {
			yield(nil, err)
			return
		}
		d := json.NewDecoder(bytes.NewReader(raw))
		for {
			var event struct {
				Object json.RawMessage `json:"object"`
			}
			if err := d.Decode(&event); errors.Is(err, io.EOF) || !yield(event.Object, err) {
				return
			}
		}
	}
}

// protobufFrames yields the raw objects of a recorded protobuf watch stream, with their envelopes.
func protobufFrames(name string) func(yield func([]byte, error) bool) {
	return func(yield func([]byte, error) bool) {
		raw, err := unpack(name)
		if err != nil {
			yield(nil, err)
			return
		}
		for len(raw) > 0 {
			n := 4 + binary.BigEndian.Uint32(raw)
			var event metav1.WatchEvent
			err := event.Unmarshal(raw[4:n])
			if !yield(event.Object.Raw, err) {
				return
			}
			raw = raw[n:]
		}
	}
}

func unpack(name string) ([]byte, error) {
	packed, err := testdata.ReadFile("testdata/" + name + ".zst")
	if err != nil {
		return nil, err
	}
	d, err := zstd.NewReader(nil)
	if err != nil {
		return nil, err
	}
	defer d.Close()
	return d.DecodeAll(packed, nil)
}
