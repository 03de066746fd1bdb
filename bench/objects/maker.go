package objects

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"time"

	"millrace/wire"
)

// A Maker generates runs and their pods from recorded objects.
type Maker struct {
	seed      uint64
	shapes    []*shape // templates for all TaskRuns
	podded    []*shape // templates for the TaskRuns that have a pod
	pipelines []*shape // templates for all PipelineRuns
}

// A shape holds the encoded templates for every state of one recorded run, or of a variation of that run.
type shape struct {
	recorded  *recorded
	variation int

	// once builds the templates on first use, because most tests need only a few of the recorded runs.
	once   sync.Once
	values []value
	name   int // index of the run's name in values
	runs   []template
	pods   map[wire.Format][]template

	lifecycle func() []Write
}

// New returns a Maker. The same arguments always generate the same objects.
func New(seed uint64, halves ...Half) (*Maker, error) {
	m := &Maker{seed: seed}
	for _, half := range halves {
		all, err := record(half)
		if err != nil {
			return nil, err
		}
		m.shapes = append(m.shapes, varied(all)...)
		if all, err = recordPipelines(half); err != nil {
			return nil, err
		}
		m.pipelines = append(m.pipelines, varied(all)...)
	}
	m.podded = slices.DeleteFunc(slices.Clone(m.shapes), func(s *shape) bool { return len(s.recorded.pods) == 0 })
	return m, nil
}

func varied(all []*recorded) (shapes []*shape) {
	for _, each := range all {
		for n := range variations {
			shapes = append(shapes, &shape{recorded: each, variation: n})
		}
	}
	return shapes
}

// Between returns a Maker that generates only runs whose final JSON size, in bytes, is within the given range.
func (m *Maker) Between(least, most int) *Maker {
	return m.only(func(s *shape) bool {
		r := vary(s.recorded, s.variation)
		n := len(encodeJSON(r.runs[len(r.runs)-1].Object))
		return n >= least && n <= most
	})
}

// EveryOther returns a Maker that uses only the runs recorded from every second example manifest.
// Passing true and false gives two sets of runs that have no manifest in common.
func (m *Maker) EveryOther(odd bool) *Maker {
	return m.only(func(s *shape) bool { return (s.recorded.file%2 == 1) == odd })
}

func (m *Maker) only(in func(*shape) bool) *Maker {
	not := func(s *shape) bool { return !in(s) }
	return &Maker{
		seed:      m.seed,
		shapes:    slices.DeleteFunc(slices.Clone(m.shapes), not),
		podded:    slices.DeleteFunc(slices.Clone(m.podded), not),
		pipelines: slices.DeleteFunc(slices.Clone(m.pipelines), not),
	}
}

// fill builds a template from each recorded version of the run and its pod, by locating the names, UIDs and other values to randomize.
func (s *shape) fill() {
	r := vary(s.recorded, s.variation)
	runs := make([][]byte, len(r.runs))
	for i, run := range r.runs {
		run.SetResourceVersion(placeholder)
		runs[i] = encodeJSON(run.Object)
	}
	podsJSON, podsProtobuf := make([][]byte, len(r.pods)), make([][]byte, len(r.pods))
	for i, pod := range r.pods {
		pod.ResourceVersion = placeholder
		podsJSON[i], podsProtobuf[i] = encodeJSON(pod), encodeProtobuf(pod)
	}
	s.lifecycle = sync.OnceValue(func() []Write { return paced(s.writes()) })
	s.values = values(r, slices.Concat(runs, podsJSON))
	s.name = slices.IndexFunc(s.values, func(v value) bool { return v.kind == name })
	s.runs = templates(runs, s.values)
	s.pods = map[wire.Format][]template{wire.JSON: templates(podsJSON, s.values), wire.Protobuf: templates(podsProtobuf, s.values)}
}

// Run holds every version of one generated PipelineRun, or of one generated TaskRun and its pod.
type Run struct {
	shape *shape
	texts []string
}

// month is the maximum random offset added to a generated run's timestamps.
const month = 30 * 24 * time.Hour

// Run returns generated TaskRun i, which may have no pod.
func (m *Maker) Run(i int) Run { return m.make(m.shapes, i) }

// WithPod returns generated TaskRun i, chosen from the recorded runs that have a pod.
func (m *Maker) WithPod(i int) Run { return m.make(m.podded, i) }

// PipelineRun returns generated PipelineRun i. Its TaskRuns are not generated.
func (m *Maker) PipelineRun(i int) Run { return m.make(m.pipelines, i) }

func (m *Maker) make(of []*shape, i int) Run {
	r := runRand{Rand: rand.New(rand.NewPCG(m.seed, uint64(i))), run: i}
	s := of[r.IntN(len(of))]
	s.once.Do(s.fill)
	r.name, r.shift = r.Uint64(), time.Duration(r.Int64N(int64(month))).Truncate(time.Second)
	run := Run{shape: s, texts: make([]string, len(s.values))}
	for j, v := range s.values {
		run.texts[j] = v.replacement(r)
	}
	return run
}

// Name returns the run's name.
func (r Run) Name() string { return r.texts[r.shape.name] }

// States returns the number of recorded versions of the run.
func (r Run) States() int { return len(r.shape.runs) }

// PodStates returns the number of recorded versions of the run's pod, or 0 if it has no pod.
func (r Run) PodStates() int { return len(r.shape.pods[wire.JSON]) }

// AppendRun appends the run as JSON.
func (r Run) AppendRun(b []byte, state int, version uint64) []byte {
	return r.shape.runs[state].fill(b, r.texts, text(version))
}

// AppendPod appends the pod in format f. Protobuf output includes the envelope.
func (r Run) AppendPod(b []byte, f wire.Format, state int, version uint64) []byte {
	return r.shape.pods[f][state].fill(b, r.texts, text(version))
}

// FirstVersion and LastVersion bound the generated resourceVersions, which overwrite a nine-digit placeholder in the encoded object.
const (
	FirstVersion = 400_000_000
	LastVersion  = 999_999_999
)

func text(version uint64) string {
	if version < FirstVersion || version > LastVersion {
		panic(fmt.Sprintf("objects: resourceVersion %d is outside FirstVersion to LastVersion", version))
	}
	return strconv.FormatUint(version, 10)
}
