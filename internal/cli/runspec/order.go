package runspec

import (
	"encoding/json"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/api/reference"
)

// WithNeeds returns the given tasks and all that they wait for or refer to, directly or not, in the pipeline's order.
func WithNeeds(spec *crds.PipelineSpec, tasks []string) []string {
	needs := map[string][]string{}
	eachDependency(spec, func(task, need string) { needs[task] = append(needs[task], need) })
	return reachable(spec, tasks, needs)
}

// WithDependents returns the given tasks and all that wait for them or refer to them, directly or not, in the pipeline's order.
// A finally task that refers to $(tasks.status) depends on every task that is not a finally task.
func WithDependents(spec *crds.PipelineSpec, tasks []string) []string {
	dependents := map[string][]string{}
	eachDependency(spec, func(task, need string) { dependents[need] = append(dependents[need], task) })
	for _, t := range spec.Tasks {
		dependents[t.Name] = append(dependents[t.Name], allTasks)
	}
	return reachable(spec, tasks, dependents)
}

// allTasks is the name of the task in a reference to $(tasks.status).
const allTasks = ""

func eachDependency(spec *crds.PipelineSpec, visit func(task, need string)) {
	g, _ := graph.Draw(spec, field.NewPath("spec")) // lint reports any errors
	for _, node := range g.Nodes {
		for _, need := range node.Needs {
			visit(node.Name, g.Nodes[need].Name)
		}
		if node.Final {
			eachReferredTask(*node.PipelineTask, func(task string) { visit(node.Name, task) })
		}
	}
}

// ReportsOn reports whether a finally task refers to a result or the status of task, or to $(tasks.status).
func ReportsOn(finally *crds.PipelineTask, task string) (found bool) {
	eachReferredTask(*finally, func(name string) { found = found || name == task || name == allTasks })
	return found
}

func eachReferredTask(t crds.PipelineTask, visit func(task string)) {
	t.Description, t.PipelineSpec = "", nil // a nested pipeline refers to its own tasks
	text, _ := json.Marshal(t)              //nolint:errchkjson // the task was decoded from JSON
	reference.EachTask(string(text), func(ref reference.Task) { visit(ref.Task) })
}

func reachable(spec *crds.PipelineSpec, from []string, edges map[string][]string) (tasks []string) {
	seen := map[string]bool{}
	for queue := slices.Clone(from); len(queue) > 0; queue = queue[1:] {
		if !seen[queue[0]] {
			seen[queue[0]], queue = true, append(queue, edges[queue[0]]...)
		}
	}
	for _, t := range Tasks(spec) {
		if seen[t.Name] {
			tasks = append(tasks, t.Name)
		}
	}
	return tasks
}
