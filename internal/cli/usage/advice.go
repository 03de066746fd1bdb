package usage

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"millrace/crds"
	"millrace/internal/base/yamlread"
	"millrace/internal/formats/stepusage"
)

// A History holds the measurements of one step of a pipeline task, oldest first. It has at least one.
type History struct {
	Task      string
	Samples   []stepusage.Step
	Succeeded bool // in at least one of the samples
}

// Histories combines all attempts of a pipeline task's TaskRuns, which are oldest first. It covers the steps that the latest one still has.
func Histories(task string, taskRuns []*crds.TaskRun) (histories []History) {
	samples, spec := map[string][]stepusage.Step{}, &crds.TaskSpec{}
	succeeded := map[string]bool{}
	for _, tr := range taskRuns {
		spec = cmp.Or(tr.Status.TaskSpec, spec)
		for _, attempt := range append(slices.Clip(tr.Status.RetriesStatus), tr.Status) {
			for _, step := range stepusage.Of(attempt) {
				samples[step.Name] = append(samples[step.Name], step)
				succeeded[step.Name] = succeeded[step.Name] || hasSucceeded(attempt, step.Name)
			}
		}
	}
	for i, step := range spec.Steps {
		if found := samples[cmp.Or(step.Name, fmt.Sprint(unnamedPrefix, i))]; len(found) > 0 {
			histories = append(histories, History{Task: task, Samples: found, Succeeded: succeeded[found[0].Name]})
		}
	}
	return histories
}

// hasSucceeded falls back on the attempt's outcome, because a step's state has a shortened name if the step's own is long.
func hasSucceeded(attempt crds.TaskRunStatus, step string) bool {
	if i := slices.IndexFunc(attempt.Steps, func(s crds.StepState) bool { return s.Name == step && s.Terminated != nil }); i >= 0 {
		return attempt.Steps[i].Terminated.ExitCode == 0
	}
	condition, _ := attempt.Conditions.Get(crds.ConditionSucceeded)
	return condition.Status == corev1.ConditionTrue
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

func roundUp(value float64, unit int64) int64 { return int64(math.Ceil(value/float64(unit))) * unit }

// An Adviser holds what the advice must fit in with.
type Adviser struct {
	Specs       []crds.PipelineTaskRunSpec // of the latest run
	LimitRanges []*corev1.LimitRange
}

// advice is what one step should get.
type advice struct {
	corev1.ResourceRequirements

	remarks []string
}

// advise returns why there is no advice, unless the measurements show what the step needs.
func (a Adviser) advise(h History) (_ advice, whyNot string) {
	s := h.Combined()
	switch {
	case s.MemoryBytes == 0:
		return advice{}, "ran out of the node's memory before it was measured"
	case !h.Succeeded && !s.OOMKilled:
		return advice{}, "has never succeeded, so it may need more than it has used. Fix it, and ask again"
	}
	var remarks []string
	if s.OOMKilled {
		remarks = append(remarks, "a guess: twice the memory at which it was killed")
	} else if isThrottled(s) {
		remarks = append(remarks, "the CPU limit slows this step down")
	}
	wanted, bounds := advisedMebibytes(s)*mebibyte, a.boundsOf(corev1.LimitTypeContainer, corev1.ResourceMemory)
	memory := bounds.clamp(wanted)
	if memory < wanted {
		remarks = append(remarks, fmt.Sprintf("it needs %dMi, so raise the LimitRange's maximum", wanted/mebibyte))
	}
	limits := corev1.ResourceList{corev1.ResourceMemory: *resource.NewQuantity(memory, resource.BinarySI)}
	requests := maps.Clone(limits)
	request, limit := a.advisedMillicores(s)
	if s.Seconds > 0 {
		requests[corev1.ResourceCPU] = *resource.NewMilliQuantity(request, resource.DecimalSI)
	}
	if limit > 0 {
		limits[corev1.ResourceCPU] = *resource.NewMilliQuantity(limit, resource.DecimalSI)
	}
	if memory > wanted || s.Seconds > 0 && request > usedMillicores(s) {
		remarks = append(remarks, "raised to what the LimitRange requires")
	}
	return advice{corev1.ResourceRequirements{Requests: requests, Limits: limits}, remarks}, ""
}

func usedMillicores(s stepusage.Step) int64 { return max(10, roundUp(math.Round(s.Cores()*1000), 10)) }

// advisedMillicores keeps the step's limit, or else that of the LimitRanges. It is 0 if there is none.
func (a Adviser) advisedMillicores(s stepusage.Step) (request, limit int64) {
	bounds := a.boundsOf(corev1.LimitTypeContainer, corev1.ResourceCPU)
	request, limit = bounds.clamp(usedMillicores(s)), cmp.Or(s.Limits.Cpu().MilliValue(), bounds.defaultLimit)
	if limit == 0 {
		return request, 0
	}
	if limit = bounds.clamp(limit); bounds.milliRatio > 0 {
		request = max(request, (1000*limit+bounds.milliRatio-1)/bounds.milliRatio)
	}
	return min(request, limit), limit
}

// A Report is one step in the output of millrace resources -o json.
type Report struct {
	stepusage.Step

	Task         string `json:"task"`
	Measurements int    `json:"measurements"`
	Advised      any    `json:"computeResources,omitempty"`
}

// Report returns the combined step with its advice.
func (a Adviser) Report(h History) Report {
	r := Report{Step: h.Combined(), Task: h.Task, Measurements: len(h.Samples)}
	if advised, whyNot := a.advise(h); whyNot == "" {
		raw, _ := yamlread.ToJSON([]byte(advised.String())) // it is valid YAML
		_ = json.Unmarshal(raw, &r)                         // sets only Advised
	}
	return r
}
