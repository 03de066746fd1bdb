// Command linear validates pipelines of several shapes. For each shape it prints the
// name and the steps counted for 250 and for 1000 tasks.
package main

import (
	"fmt"
	"log"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/api/validation/testdata/linear/counter"
)

func main() {
	for _, shape := range []string{"chain", "reversed", "ladder", "fan-in", "results", "finally", "cycle", "missing"} {
		fmt.Println(shape, steps(shape, 250), steps(shape, 1000))
	}
}

func steps(shape string, n int) int {
	spec := pipeline(shape, n)
	counter.Steps = 0
	errs, _ := validation.Pipeline(&crds.Pipeline{Spec: spec}, validation.Options{})
	validation.PipelineRun(&crds.PipelineRun{Spec: crds.PipelineRunSpec{PipelineSpec: &spec}}, validation.Options{})
	if invalid := shape == "cycle" || shape == "missing"; invalid != (len(errs) > 0) {
		log.Fatalf("%s: unexpected verdict %v", shape, errs)
	}
	return counter.Steps
}

func name(i int) string { return fmt.Sprint("t", i) }

func pipeline(shape string, n int) crds.PipelineSpec {
	spec := crds.PipelineSpec{Tasks: make([]crds.PipelineTask, n)}
	for i := range n {
		spec.Tasks[i] = crds.PipelineTask{Name: name(i), TaskRef: &crds.TaskRef{Name: "task"}}
	}
	first := &spec.Tasks[0]
	first.TaskRef, first.TaskSpec = nil, &crds.EmbeddedTask{TaskSpec: crds.TaskSpec{Steps: []crds.Step{{Image: "image"}}}}
	for i := 1; i < n; i++ {
		switch t := &spec.Tasks[i]; shape {
		case "chain":
			t.RunAfter = []string{name(i - 1)}
		case "reversed":
			spec.Tasks[i-1].RunAfter = []string{t.Name}
		case "ladder": // the number of paths grows exponentially
			t.RunAfter = []string{name(i - 1), name(max(i-2, 0))}
		case "fan-in":
			first.RunAfter = append(first.RunAfter, t.Name)
		case "results":
			first.TaskSpec.Results = append(first.TaskSpec.Results, crds.TaskResult{Name: t.Name})
			t.Params = crds.Params{{Name: t.Name, Value: crds.NewString("$(tasks.t0.results." + t.Name + ")")}}
			spec.Results = append(spec.Results, crds.PipelineResult{Name: t.Name, Value: crds.NewString("$(tasks." + t.Name + ".results.r)")})
		case "finally":
			status := crds.Params{{Name: "p", Value: crds.NewString("$(tasks." + t.Name + ".status)")}}
			spec.Finally = append(spec.Finally, crds.PipelineTask{Name: name(n + i), TaskRef: t.TaskRef, Params: status})
		case "cycle":
			t.RunAfter, first.RunAfter = []string{name(i - 1)}, []string{t.Name}
		case "missing":
			t.RunAfter = []string{name(n + i)}
		}
	}
	return spec
}
