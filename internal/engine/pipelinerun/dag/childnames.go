package dag

import (
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/engine/legacy"
	"millrace/internal/engine/pipelinerun/runinfo"
)

// ChildNames returns the names of t's children, by combination. For a matrix with named entries, it returns one name for each entry.
func (d *DAG) ChildNames(t *Task, combinations int) []string {
	if names := d.entryChildNames(t); names != nil {
		return names
	}
	return runinfo.NumberedChildNames(d.Scope.Run, t.Name, combinations)
}

// KeepNumbers makes t number its children, although its matrix has named entries. Call it in Feature.Load.
func (t *Task) KeepNumbers() { t.keepsNumbers = true }

// entryChildNames returns nil if t numbers its children. An existing child decides that, because another release or Tekton may have
// created it. Otherwise the run's status does.
func (d *DAG) entryChildNames(t *Task) []string {
	run := d.Scope.Run
	named := runinfo.EntryChildNames(run.Name, t.PipelineTask)
	if named == nil || legacy.HasOldParams(run) {
		return nil
	}
	numbered := runinfo.NumberedChildNames(run, t.Name, len(named))
	for _, name := range d.existingChildNames(t) {
		switch isNamed, isNumbered := slices.Contains(named, name), slices.Contains(numbered, name); {
		case isNamed && !isNumbered: // an entry can be named "1"
			return named
		case isNumbered && !isNamed:
			return nil
		}
	}
	if t.keepsNumbers || !slices.Contains(strings.Split(run.Status.Annotations[crds.StatusNamedMatrices], ","), t.Name) {
		return nil
	}
	return named
}

// existingChildNames returns the names of t's children, starting with those in the run's status.
func (d *DAG) existingChildNames(t *Task) (names []string) {
	for _, r := range t.Runs {
		names = append(names, r.Name)
	}
	for i, c := range d.index.children {
		if d.index.refIndexByChild[i] < 0 && c.PipelineTask == t.Name && c.Kind == t.Kind() {
			names = append(names, c.Name)
		}
	}
	return names
}

// inResultOrder returns the children of a matrix ordered by name, as Tekton collects their results. A long name contains a checksum
// of the run's name, so a rerun uses the names of the original run. Otherwise it would disagree with the tasks that it reuses.
func (d *DAG) inResultOrder(t *Task) []Run {
	if legacy.HasOldParams(d.Scope.Run) {
		return t.Runs
	}
	key := make(map[string]string, len(t.Runs))
	for _, r := range t.Runs {
		key[r.Name] = r.Name
	}
	origin, _ := runinfo.Origin(d.Scope.Run)
	original := runinfo.EntryChildNames(origin, t.PipelineTask)
	for i, name := range d.entryChildNames(t) {
		key[name] = original[i]
	}
	return slices.SortedFunc(slices.Values(t.Runs), func(a, b Run) int { return strings.Compare(key[a.Name], key[b.Name]) })
}
