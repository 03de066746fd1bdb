package layers

import (
	"archive/tar"
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"math/big"
	"path"
	"slices"
)

// This file decides whether the layers of parallel tasks can be merged. Only each branch's last change to a path counts.

// A change is what one layer did to one path. Times are left out, so that two tasks can write the same file.
type change struct {
	layer                    int
	isDir, touched, appended bool
	created, hasContent      bool
	record                   string   // the entry's changeRecord; layers up to release 0.7 have none for most files
	sum                      checksum // the zero value for a deletion
	err                      error    // why it could not be applied: its directory was missing
}

func newChange(header *tar.Header, content checksum) change {
	kind, record := header.Typeflag, header.PAXRecords[changeRecord]
	if record == deleted {
		return change{}
	} else if kind == typeSparse {
		kind = tar.TypeReg
	}
	sum := sha256.Sum256(fmt.Appendf(content[:], "%d %o %d %d %s", kind, header.Mode, header.Uid, header.Gid, header.Linkname))
	return change{
		isDir: kind == tar.TypeDir, touched: record == touched, appended: record == appended, created: record == created,
		hasContent: header.Size > 0, record: record, sum: checksum(sum[:]),
	}
}

func (c change) agreesWith(other change) bool {
	return c.sum == other.sum || c.isDir && other.isDir && (c.touched || other.touched || c.created && other.created)
}

// relaxCreations lets a branch set the mode and owner of a directory that a parallel branch has only created. It changes nothing
// if a task removed the directory, because the result on a shared volume would then depend on timing.
func relaxCreations(changes []change) {
	if !slices.ContainsFunc(changes, func(c change) bool { return !c.isDir }) {
		for i, c := range changes {
			changes[i].touched = c.touched || c.created
		}
	}
}

// A merge collects the changes of a history's layers, which must be recorded in order.
type merge struct {
	*history

	changes map[string][]change
	// joined is the index of the last layer that has no parallel layer. The task that wrote it has already logged the merge warnings for earlier layers.
	joined int
}

func newMerge(h *history) *merge { return &merge{history: h, changes: map[string][]change{}} }

// recorder returns a function that records each change of a layer. If a change's parent directory was missing, the function fails, unless the
// layer has a parallel layer. That layer may have removed the directory, so the decision is left to merge.check.
func (m *merge) recorder(layer int) func(string, change) error {
	alone := true
	for other := range m.layers {
		alone = alone && !m.parallel(layer, other)
	}
	if alone {
		m.joined = layer
	}
	return func(name string, c change) error {
		if c.layer = layer; !alone || m.changes[name] != nil {
			m.changes[name] = append(m.changes[name], c)
		}
		if alone {
			return c.err
		}
		return nil
	}
}

// check returns a ConflictError for the first path that cannot be merged. It also returns a warning if parallel tasks wrote the
// same content to a path, and a layer does not say how. Such a layer is from an earlier release, whose runs must still complete.
func (m *merge) check() (warning string, _ error) {
	var conflicts, merged []ConflictError
	var failed error
	removals := map[string][]change{".": nil}
	for _, name := range slices.Sorted(maps.Keys(m.changes)) {
		own := m.changes[name]
		if err := own[len(own)-1].err; err != nil && failed == nil {
			failed = fmt.Errorf("%s: %w", name, err)
		}
		all := slices.Concat(own, m.removalsOf(path.Dir(name), removals))
		if len(all) == 1 {
			continue
		}
		slices.SortStableFunc(all, func(a, b change) int { return cmp.Compare(a.layer, b.layer) })
		relaxCreations(all)
		last := m.lastChanges(all, func(c change) bool { return !c.touched })
		kept := last[len(last)-1]
		if i := slices.IndexFunc(last, func(c change) bool { return !c.touched }); i >= 0 && kept.touched {
			kept = last[i]
		}
		if a, b, found := m.parallelAppends(all); found {
			conflicts = append(conflicts, ConflictError{Path: name, First: m.task(a.layer), Second: m.task(b.layer), Appended: true})
		} else if i := slices.IndexFunc(last, func(c change) bool { return !c.agreesWith(kept) }); i >= 0 {
			conflicts = append(conflicts, ConflictError{Path: name, First: m.task(last[i].layer), Second: m.task(kept.layer)})
		} else if a, b, found := m.parallelWrites(all); found {
			conflicts = append(conflicts, ConflictError{Path: name, First: m.task(a.layer), Second: m.task(b.layer), Equal: true})
		} else if len(last) > 1 && kept.hasContent && kept.layer > m.joined && slices.ContainsFunc(last, func(c change) bool { return c.record == "" }) {
			merged = append(merged, ConflictError{Path: name, First: m.task(last[0].layer), Second: m.task(kept.layer)})
		}
	}
	if len(merged) > 0 {
		warning = fmt.Sprintf("the parallel tasks %q and %q wrote the same content to %s, which was kept once; if they append to it, give each its own file",
			merged[0].First, merged[0].Second, quotePaths(merged[0].Path, len(merged)-1))
	}
	if len(conflicts) > 0 {
		conflicts[0].Others = len(conflicts) - 1
		return warning, conflicts[0]
	}
	return warning, failed
}

// removalsOf returns a deletion for each layer that removed dir or a directory above it. Such a layer has no tar entries for the files that a
// parallel task created in dir, but it counts as deleting them. The argument known caches the results by directory.
func (m *merge) removalsOf(dir string, known map[string][]change) []change {
	removals, ok := known[dir]
	if !ok {
		removals = slices.Clip(m.removalsOf(path.Dir(dir), known))
		for _, c := range m.changes[dir] {
			if !c.isDir {
				removals = append(removals, change{layer: c.layer})
			}
		}
		known[dir] = removals
	}
	return removals
}

// lastChanges takes the changes to one path, and drops those that a later layer has superseded. If complete(c) is true, c supersedes
// every change in its ancestor layers. If it is false and c is a directory, c supersedes only their files, symlinks and deletions.
func (m *merge) lastChanges(changes []change, complete func(change) bool) (last []change) {
	replaced, beforeDir := new(big.Int), new(big.Int)
	for _, c := range slices.Backward(changes) {
		if replaced.Bit(c.layer) == 0 && (c.isDir || beforeDir.Bit(c.layer) == 0) {
			last = append(last, c)
		}
		if complete(c) {
			replaced.Or(replaced, m.ancestors[c.layer])
		} else if c.isDir {
			beforeDir.Or(beforeDir, m.ancestors[c.layer])
		}
	}
	slices.Reverse(last)
	return last
}

// parallelAppends finds two appends to the same version of a file. It ignores appends that a later task has overwritten.
func (m *merge) parallelAppends(changes []change) (a, b change, found bool) {
	if !slices.ContainsFunc(changes, func(c change) bool { return c.appended }) {
		return a, b, false
	}
	changers, byVersion := new(big.Int), map[string]change{}
	for _, c := range changes {
		changers.SetBit(changers, c.layer, 1)
	}
	for _, c := range m.lastChanges(changes, func(c change) bool { return !c.appended }) {
		if c.appended {
			version := string(new(big.Int).And(changers, m.ancestors[c.layer]).Bytes())
			if first, ok := byVersion[version]; ok {
				return first, c, true
			}
			byVersion[version] = c
		}
	}
	return a, b, false
}

// A ConflictError means that the changes of parallel tasks to a path cannot be merged.
type ConflictError struct {
	Path, First, Second string
	Appended            bool
	Equal               bool // both wrote the same content
	Others              int  // the number of further paths that conflict
}

func (e ConflictError) Error() string {
	what := "changed %s differently; "
	if e.Appended {
		what = "both appended to %s, so lines would be lost; "
	} else if e.Equal {
		what = "wrote the same content to %s, so a line or a count may be lost; if each writes the whole file, as npm ci does, " +
			"list it or its directory in the annotation millrace.dev/workspace-identical; otherwise "
	}
	return fmt.Sprintf("the parallel tasks %q and %q "+what+"order them with runAfter, give each its own path, "+
		"or, if no later task reads it, list it in the annotation millrace.dev/workspace-exclude", e.First, e.Second, quotePaths(e.Path, e.Others))
}

func quotePaths(first string, others int) string {
	if others == 0 {
		return fmt.Sprintf("%q", first)
	}
	return fmt.Sprintf("%q (and %d more)", first, others)
}
