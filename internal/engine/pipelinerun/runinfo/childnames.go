package runinfo

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/validate/content"

	"millrace/crds"
	"millrace/internal/engine/legacy"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/formats/childname"
)

// NumberedChildNames returns the names of a task's child runs, by combination. They are deterministic, so the API server
// rejects a duplicate. As in Tekton, a matrix of one combination gets no index.
func NumberedChildNames(run *crds.PipelineRun, task string, combinations int) []string {
	base := childname.Of(run.Name, "-"+task)
	if combinations == 1 {
		return []string{base}
	}
	names := make([]string, combinations)
	for i := range names {
		index := "-" + strconv.Itoa(i)
		names[i] = childname.Of(run.Name, "-"+task+index)
		if !strings.HasSuffix(names[i], index) && !legacy.IsUnsubstituted(run) {
			// Truncating the name removed the matrix index, so shorten the base name and append the index.
			room := childname.MaxLength - len("-"+strconv.Itoa(combinations))
			names[i] = base[:min(len(base), room)] + index
		}
	}
	return names
}

// EntryChildNames is like NumberedChildNames, but ends each name with that of its include entry. It returns nil if EntryNames does.
func EntryChildNames(run string, t *crds.PipelineTask) []string {
	names := EntryNames(t.Matrix)
	for i, entry := range names {
		names[i] = childname.Of(childname.Of(run, "-"+t.Name), "-"+entry)
	}
	return names
}

// EntryNames returns the names of a matrix's include entries, if Tekton names the children after them, and otherwise nil.
// It does so since v1.19, if the matrix has no params and the names are distinct DNS labels.
func EntryNames(m *crds.Matrix) (names []string) {
	if m == nil || len(m.Params) > 0 {
		return nil
	}
	for _, include := range m.Include {
		if len(content.IsDNS1123Label(include.Name)) > 0 || slices.Contains(names, include.Name) {
			return nil
		}
		names = append(names, include.Name)
	}
	return names
}

// CanNameChildren reports whether t, a task of spec, has EntryNames that give no child a name that another run of the pipeline may need.
func CanNameChildren(spec *crds.PipelineSpec, t *crds.PipelineTask) bool {
	entries := EntryNames(t.Matrix)
	if entries == nil {
		return false
	}
	for _, tasks := range [][]crds.PipelineTask{spec.Tasks, spec.Finally} {
		for i := range tasks {
			if slices.ContainsFunc(entries, func(entry string) bool { return mayCollide(t, entry, &tasks[i]) }) {
				return false
			}
		}
	}
	return true
}

// mayCollide reports whether the child for an entry of t, or a run below it, may get the name of a run of other.
// The names below a nested pipeline are not known yet, except that they start with its own.
func mayCollide(t *crds.PipelineTask, entry string, other *crds.PipelineTask) bool {
	name := t.Name + "-" + entry
	suffix, extendsOther := strings.CutPrefix(name, other.Name+"-")
	if !extendsOther {
		least, _ := combinationRange(other.Matrix)
		clashesWithChild := name == other.Name && least <= 1
		mayClashWithGrandchild := RunsPipeline(t) && strings.HasPrefix(other.Name+"-", name+"-")
		return clashesWithChild || mayClashWithGrandchild
	}
	others := EntryNames(other.Matrix)
	if RunsPipeline(t) && slices.ContainsFunc(others, func(e string) bool { return strings.HasPrefix(e, suffix+"-") }) {
		return true
	}
	if other.Name == t.Name {
		return false
	}
	_, most := combinationRange(other.Matrix)
	index, err := strconv.Atoi(suffix)
	isIndex := err == nil && most > 1 && index < most
	return RunsPipeline(other) || isIndex || slices.Contains(others, suffix)
}

// combinationRange returns bounds for the number of children of a task with this matrix, which may be nil or contain variables.
func combinationRange(m *crds.Matrix) (least, most int) {
	switch {
	case m == nil:
		return 1, 1
	case len(m.Params) == 0:
		return len(m.Include), len(m.Include)
	}
	least = 1
	for _, param := range m.Params {
		if param.Value.Type != crds.ParamTypeArray || expand.AnyString(param.Value, func(s string) bool { return strings.Contains(s, "[*]") }) {
			return 1, math.MaxInt
		}
		least = min(least*len(param.Value.ArrayVal), math.MaxInt16)
	}
	return least, least + len(m.Include)
}
