package reference

import "strings"

// A Task is a parsed $(tasks.*) reference to a task's result, matrix length or status.
type Task struct {
	Task   string // empty for $(tasks.status)
	Kind   Kind
	Result string // the result's name, for Result and ResultLength
	Whole  bool   // the reference ends in [*]
	Name   string // the text between "$(" and ")"
}

// A Kind is the property of a task that a reference selects.
type Kind int

const (
	Result       Kind = iota // $(tasks.t.results.r), with [*], [i] or .key
	Output                   // an artifact: $(tasks.t.outputs.a) or $(tasks.t.inputs.a)
	MatrixLength             // $(tasks.t.matrix.length)
	ResultLength             // $(tasks.t.matrix.r.length)
	State                    // $(tasks.t.status), $(tasks.t.reason) or $(tasks.status)
)

// OfTask parses a tasks.* name. ok is false for any other name.
func OfTask(name string) (r Task, ok bool) {
	rest, inTasks := strings.CutPrefix(name, "tasks.")
	if !inTasks {
		return r, false
	}
	r.Name = name
	if rest == "status" {
		r.Kind = State
		return r, true
	}
	task, rest, found := strings.Cut(rest, ".")
	if !found || !isSimpleName(task) || strings.ContainsAny(task, "[]") {
		return r, false
	}
	r.Task = task
	switch {
	case rest == "status" || rest == "reason":
		r.Kind = State
	case IsArtifact(name):
		r.Kind = Output
	case rest == "matrix.length":
		r.Kind = MatrixLength
	case strings.HasPrefix(rest, "matrix.") && strings.HasSuffix(rest, ".length"):
		r.Kind, r.Result = ResultLength, strings.TrimSuffix(strings.TrimPrefix(rest, "matrix."), ".length")
	default:
		var result Variable
		result, ok = Of("results", rest)
		r.Kind, r.Result, r.Whole = Result, result.Name, result.Whole()
		return r, ok && isSimpleName(r.Result)
	}
	return r, true
}

// EachTask calls found with each task reference in text, in order.
func EachTask(text string, found func(Task)) {
	if !strings.Contains(text, "$(tasks.") {
		return
	}
	Each(text, func(name string) {
		if r, ok := OfTask(name); ok {
			found(r)
		}
	})
}
