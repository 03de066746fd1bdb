package usage

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/base/yamlread"
	"millrace/internal/stepusage"
)

// A History holds the measurements of one step of a pipeline task, oldest first. It has at least one.
type History struct {
	Task    string
	Samples []stepusage.Step
}

// Histories combines all attempts of a pipeline task's TaskRuns, which are oldest first. It covers the steps that the latest one still has.
func Histories(task string, taskRuns []*crds.TaskRun) (histories []History) {
	samples, spec := map[string][]stepusage.Step{}, &crds.TaskSpec{}
	for _, tr := range taskRuns {
		spec = cmp.Or(tr.Status.TaskSpec, spec)
		for _, attempt := range append(slices.Clip(tr.Status.RetriesStatus), tr.Status) {
			for _, step := range stepusage.Of(attempt) {
				samples[step.Name] = append(samples[step.Name], step)
			}
		}
	}
	for i, step := range spec.Steps {
		if found := samples[cmp.Or(step.Name, fmt.Sprint(unnamedPrefix, i))]; len(found) > 0 {
			histories = append(histories, History{task, found})
		}
	}
	return histories
}

// unnamedPrefix starts the name that a step without one gets. stepSpecs cannot select such a step.
const unnamedPrefix = "unnamed-"

// Combined returns the step with its highest memory, its median CPU, its longest throttling, and its latest resources.
func (h History) Combined() stepusage.Step {
	latest := h.Samples[len(h.Samples)-1]
	step := stepusage.Step{Name: latest.Name, Requests: latest.Requests, Limits: latest.Limits}
	var timed []stepusage.Step
	for _, s := range h.Samples {
		if s.MemoryBytes > step.MemoryBytes || s.MemoryBytes == step.MemoryBytes && s.OOMKilled {
			step.MemoryBytes, step.OOMKilled = s.MemoryBytes, s.OOMKilled
		}
		if s.Seconds > 0 {
			timed, step.ThrottledSeconds = append(timed, s), max(step.ThrottledSeconds, s.ThrottledSeconds)
		}
	}
	if slices.SortFunc(timed, func(a, b stepusage.Step) int { return cmp.Compare(a.Cores(), b.Cores()) }); len(timed) > 0 {
		step.Seconds, step.CPUSeconds = timed[len(timed)/2].Seconds, timed[len(timed)/2].CPUSeconds
	}
	return step
}

// advisedMebibytes adds room for a run that needs more, and for the programs and files that a step has in use.
func advisedMebibytes(s stepusage.Step) int64 {
	peak := float64(s.MemoryBytes) / mebibyte
	if s.OOMKilled {
		return roundUp(2*peak, 16)
	}
	return roundUp(peak*4/3+32, 16)
}

// advisedMillicores stays within the step's limit.
func advisedMillicores(s stepusage.Step) int64 {
	request := max(10, roundUp(math.Round(s.Cores()*1000), 10))
	if limit := s.Limits.Cpu().MilliValue(); limit > 0 {
		return min(request, limit)
	}
	return request
}

func roundUp(value float64, unit int64) int64 { return int64(math.Ceil(value/float64(unit))) * unit }

// advisedResources repeats the CPU limit, because the advice replaces the stepSpecs that may have set it.
func advisedResources(s stepusage.Step) string {
	requests := fmt.Sprintf("memory: %dMi", advisedMebibytes(s))
	limits, comment := requests, ""
	if s.Seconds > 0 {
		requests = fmt.Sprintf("cpu: %dm, %s", advisedMillicores(s), requests)
	}
	if limit := s.Limits.Cpu(); !limit.IsZero() {
		limits = fmt.Sprintf("cpu: %s, %s", limit, limits)
	}
	if s.OOMKilled {
		comment = " # a guess: twice the memory at which it was killed"
	} else if isThrottled(s) {
		comment = " # the CPU limit slows this step down"
	}
	return "computeResources: {requests: {" + requests + "}, limits: {" + limits + "}}" + comment
}

// A Report is one step in the output of millrace resources -o json.
type Report struct {
	stepusage.Step

	Task         string `json:"task"`
	Measurements int    `json:"measurements"`
	Advised      any    `json:"computeResources,omitempty"`
}

// Report returns the combined step with its advice.
func (h History) Report() Report {
	r := Report{Step: h.Combined(), Task: h.Task, Measurements: len(h.Samples)}
	if advice, err := yamlread.ToJSON([]byte(advisedResources(r.Step))); err == nil && r.MemoryBytes > 0 {
		_ = json.Unmarshal(advice, &r) // sets only Advised
	}
	return r
}

// Advice returns paragraphs that end with spec.taskRunSpecs for a PipelineRun. The steps of a task must be adjacent.
func Advice(histories []History) (lines []string) {
	var specs, others []string
	task := ""
	for _, h := range histories {
		switch s := h.Combined(); {
		case s.MemoryBytes == 0:
			others = append(others, fmt.Sprintf("Step %q of %q ran out of the node's memory before it was measured.", s.Name, h.Task))
		case strings.HasPrefix(s.Name, unnamedPrefix):
			others = append(others, fmt.Sprintf("Step %q of %q has no name for taskRunSpecs to select. Set this in the step itself:", s.Name, h.Task),
				"  "+advisedResources(s))
		default:
			if h.Task != task {
				specs, task = append(specs, fmt.Sprintf("- pipelineTaskName: %q", h.Task), "  stepSpecs:"), h.Task
			}
			specs = append(specs, fmt.Sprintf("  - name: %q", s.Name), "    "+advisedResources(s))
		}
	}
	if len(others) > 0 {
		lines = append([]string{""}, others...)
	}
	if len(specs) > 0 {
		lines = append(lines, "", "Add this below the PipelineRun's spec, indented to match. It overrides the steps' own values:", "", "taskRunSpecs:")
	}
	return append(lines, specs...)
}
