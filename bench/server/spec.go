package server

import (
	"fmt"

	"millrace/bench/objects"
	"millrace/wire"
)

// A Resource is the plural name of an API resource.
type Resource string

// The resources that the benchmark server can serve.
const (
	Pods         Resource = "pods"
	TaskRuns     Resource = "taskruns"
	PipelineRuns Resource = "pipelineruns"
	ConfigMaps   Resource = "configmaps" // only as an initial list
)

// A Spec describes the objects and events that a server serves.
type Spec struct {
	Resource Resource `json:"resource"`
	// Formats lists the encodings to prepare.
	Formats []wire.Format `json:"formats"`
	// Objects is the number of objects in the initial list, each in its final recorded state.
	Objects int `json:"objects"`
	// Events is the number of MODIFIED events that Begin sends.
	Events int `json:"events"`
	// Scattered makes each event update another object. By default, a few objects at a time get several updates each.
	Scattered bool `json:"scattered"`
	// Replay is an alternative to Events. It makes Server.Begin send the watch events of new runs, from creation to completion.
	Replay Replay `json:"replay"`
	// Least and Most, if set, limit the server to runs whose JSON has between Least and Most bytes once they complete. Watch events also
	// skip the versions of a run that are smaller than Least. The runs then come from both objects.Measured and objects.Dictionary.
	Least int `json:"least"`
	Most  int `json:"most"`
	// Plain selects HTTP/1.1 without TLS. The default is HTTP/2 over TLS, with a self-signed certificate.
	Plain bool `json:"plain"`
	// Seed is the object generator's random seed.
	Seed uint64 `json:"seed"`
}

// Path returns the resource's API path.
func (r Resource) Path() string {
	if r == Pods || r == ConfigMaps {
		return "/api/v1/" + string(r)
	}
	return "/apis/tekton.dev/v1/" + string(r)
}

func (r Resource) kind() (kind, apiVersion string) {
	switch r {
	case Pods:
		return "Pod", "v1"
	case ConfigMaps:
		return "ConfigMap", "v1"
	case PipelineRuns:
		return "PipelineRun", "tekton.dev/v1"
	default:
		return "TaskRun", "tekton.dev/v1"
	}
}

func (s Spec) listVersion() uint64 { return objects.FirstVersion + uint64(s.Objects) }

// Last is the resourceVersion of the last event.
func (s Spec) Last() string { return fmt.Sprint(s.listVersion() + uint64(s.Events)) }

// Listed is the resourceVersion of a list.
func (s Spec) Listed() string { return fmt.Sprint(s.listVersion()) }

func (s Spec) maker() (func(i int) objects.Run, error) {
	halves := []objects.Half{objects.Measured}
	if s.Most > 0 {
		halves = append(halves, objects.Dictionary)
	}
	m, err := objects.New(s.Seed, halves...)
	if err != nil {
		return nil, err
	}
	if s.Most > 0 {
		m = m.Between(s.Least, s.Most)
	}
	return s.runOf(m), nil
}

func (s Spec) runOf(m *objects.Maker) func(int) objects.Run {
	switch s.Resource {
	case Pods:
		return m.WithPod
	case PipelineRuns:
		return m.PipelineRun
	default:
		return m.Run
	}
}

// Scanned generates the objects in their final state and parses them into wire.Objects, without stripping any fields.
func (s Spec) Scanned(f wire.Format, m *objects.Maker) ([]*wire.Object, error) {
	run := s.runOf(m)
	all := make([]*wire.Object, s.Objects)
	var scanner wire.Scanner // one scanner lets the objects share common data, as in a real watch
	var raw []byte
	for i := range all {
		r := run(i)
		raw = s.append(raw[:0], r, f, s.states(r)-1, s.firstOf(i))
		o, err := scanner.Scan(f, raw)
		if err != nil {
			return nil, err
		}
		all[i] = o
	}
	return all, nil
}

func (s Spec) firstOf(i int) uint64 { return objects.FirstVersion + uint64(i) + 1 }

func (s Spec) states(r objects.Run) int {
	if s.Resource == Pods {
		return r.PodStates()
	}
	return r.States()
}

func (s Spec) append(b []byte, r objects.Run, f wire.Format, state int, version uint64) []byte {
	switch s.Resource {
	case Pods:
		return r.AppendPod(b, f, state, version)
	case ConfigMaps:
		return appendConfigMap(b, f, version)
	default:
		return r.AppendRun(b, state, version)
	}
}
