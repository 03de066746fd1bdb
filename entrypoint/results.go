package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"millrace/internal/base/collect"
	"millrace/internal/formats/podflag"
)

// maxKubernetesObjectBytes is the size limit of a Kubernetes object, and so of any result.
const maxKubernetesObjectBytes = 3 << 19

// A resultStore reads the files in which steps leave their results and artifacts.
type resultStore struct {
	layout           *stepLayout
	dir              string   // holds the task's results
	taskNames        []string // names of files in dir
	stepNames        []string // names of files in the step's own results directory
	optionalNames    []string // step results that the termination message may leave out
	laterNames       []string // task results whose files a later step names
	artifactsEnabled bool
	inSidecar        bool // the results sidecar logs the results, so the termination message omits them

	// recordStart sets these.
	inherited map[string]string // task results that earlier steps reported
	postponed []sizedResult     // task results that earlier steps had no room for
	linked    map[string]string // values of the task results that were already symlinks
}

func (r *resultStore) addFlags(f podflag.Set) {
	f.StringVar(&r.dir, podflag.ResultsDir, "/tekton/results", "`directory` of the task's results")
	f.Func(podflag.Results, "comma-separated `names` of the task's results", commaListFlag(&r.taskNames))
	f.Func(podflag.StepResults, "comma-separated `names` of the step's results", commaListFlag(&r.stepNames))
	f.Func(podflag.OptionalResults, "comma-separated `names` of the step's results that are reported only if they fit", commaListFlag(&r.optionalNames))
	f.Func(podflag.LaterResults, "comma-separated `names` of the task's results that a later step may shorten", commaListFlag(&r.laterNames))
	f.BoolVar(&r.artifactsEnabled, podflag.Artifacts, false, "report the artifacts of the step and the task")
	f.BoolVar(&r.inSidecar, podflag.ResultsElsewhere, false, "leave results out of the termination message; the results sidecar logs them")
}

func isSymlink(file string) bool {
	info, err := os.Lstat(file)
	return err == nil && info.Mode()&fs.ModeSymlink != 0
}

// resolveLink follows file if it is a symlink. The target must be in a workspace or be another
// result.
func (r *resultStore) resolveLink(file string) (string, error) {
	if !isSymlink(file) {
		return file, nil
	}
	target, err := filepath.EvalSymlinks(file)
	if err == nil {
		target, err = filepath.Abs(target)
	}
	if err != nil {
		return "", err
	}
	for _, root := range slices.Concat(r.layout.workspaceDirs, []string{r.dir, r.layout.runDir}) {
		if dir, err := filepath.EvalSymlinks(root); err == nil && strings.HasPrefix(target, dir+"/") {
			return target, nil
		}
	}
	return "", errors.New("it is a link to a file outside the workspaces; copy the file instead")
}

// readFile reads a result, which may be a symlink into a workspace.
func (r *resultStore) readFile(file string, symlinkCheckDepth int) ([]byte, int64, error) {
	target, err := r.resolveLink(file)
	if err != nil {
		return nil, 0, err
	}
	return readFileWithSize(target, symlinkCheckDepth, maxKubernetesObjectBytes)
}

// A resultRecord is the content of a step's reportedResultsFile.
type resultRecord struct {
	Reported  []messageEntry `json:"reported"`  // the task results in the step's termination message
	Postponed []sizedResult  `json:"postponed"` // all that still have to be reported, including those of earlier steps
}

// recordStart notes the state of the task's results. Call it after the earlier steps have finished, and before the command runs.
func (r *resultStore) recordStart() {
	r.inherited, r.postponed = r.readInheritedResults()
	r.linked = r.readLinkedResults()
}

// readInheritedResults returns the task results that earlier steps reported, and those that the previous step postponed.
// This step reports only results that differ, so that later termination messages do not repeat earlier results.
func (r *resultStore) readInheritedResults() (reported map[string]string, postponed []sizedResult) {
	reported = map[string]string{}
	for i := range min(r.layout.index, len(r.layout.stepContainers)) {
		var record resultRecord
		if raw, err := readRegularFile(r.layout.stepPath(i, reportedResultsFile), maxKubernetesObjectBytes); err == nil {
			_ = json.Unmarshal(raw, &record) // without a record, the results are reported again
		}
		for _, e := range record.Reported {
			reported[e.Key] = e.Value
		}
		for _, result := range record.Postponed {
			delete(reported, result.Name)
		}
		postponed = record.Postponed
	}
	return reported, postponed
}

// readLinkedResults reads the task results that are already symlinks before the command runs.
// Another container made these links, possibly to expose this step's private files, so
// readIfChanged rejects a link whose content the command did not change.
func (r *resultStore) readLinkedResults() map[string]string {
	values := map[string]string{}
	for _, file := range r.files() {
		if file.kind.isTaskLevel() && isSymlink(file.path) {
			if content, _, err := r.readFile(file.path, 1); err == nil {
				values[file.name] = asUTF8(content)
			}
		}
	}
	return values
}

// asUTF8 replaces each invalid byte with U+FFFD, as JSON encoding does.
func asUTF8(content []byte) string {
	var out strings.Builder
	for _, r := range string(content) {
		out.WriteRune(r)
	}
	return out.String()
}

// saveReported records this step's task results in a file, which later steps read.
func (r *resultStore) saveReported(entries []messageEntry, postponed []sizedResult) error {
	entries = collect.Filter(entries, func(e messageEntry) bool { return e.Type.isTaskLevel() })
	if len(r.layout.stepContainers) == 0 || len(entries)+len(postponed) == 0 {
		return nil
	}
	return overwriteFile(r.layout.runDirPath(reportedResultsFile), string(encodeJSON(resultRecord{Reported: entries, Postponed: postponed})))
}

type resultFile struct {
	name              string
	path              string
	symlinkCheckDepth int // how many parent directories of path must not be symlinks
	kind              entryType
}

func (r *resultStore) files() []resultFile {
	files := make([]resultFile, 0, len(r.taskNames)+len(r.stepNames))
	for _, name := range r.taskNames {
		files = append(files, resultFile{name, filepath.Join(r.dir, name), 1, taskResultEntry})
	}
	for _, name := range r.stepNames {
		files = append(files, resultFile{name, filepath.Join(r.layout.metadataDir, "results", name), 2, stepResultEntry})
	}
	return append(files, r.artifactFiles()...)
}

type unreadableResultError struct {
	name string
	err  error
}

func (e unreadableResultError) Error() string {
	return fmt.Sprintf("result %q cannot be read: %v", e.name, e.err)
}

// readIfChanged reads a result. changed is false if the result is absent, or if an earlier
// step has reported the same value.
func (r *resultStore) readIfChanged(file resultFile, messageLimit int) (value string, changed bool, err error) {
	old, inherited := r.inherited[file.name]
	inherited = inherited && file.kind.isTaskLevel()
	content, size, err := r.readFile(file.path, file.symlinkCheckDepth)
	switch {
	case errors.Is(err, fs.ErrNotExist), inherited && errors.Is(err, fs.ErrPermission), errors.Is(err, errTooLarge) && r.isOptional(file.kind, file.name):
		return "", false, nil
	case errors.Is(err, errTooLarge):
		return "", false, &messageTooLargeError{limit: messageLimit, results: []sizedResult{{Name: file.name, Size: size}}}
	case err != nil:
		return "", false, unreadableResultError{file.name, err}
	}
	if value = asUTF8(content); inherited && value == old {
		return "", false, nil
	}
	before, wasLink := r.linked[file.name]
	isUnchanged := wasLink && file.kind.isTaskLevel() && value == before
	if isUnchanged && isSymlink(file.path) {
		return "", false, fmt.Errorf("result %q is a symlink that another container created, "+
			"and this step did not change the linked file; copy the file instead of linking it", file.name)
	}
	if !utf8.Valid(content) {
		logf("result %s is not UTF-8: invalid bytes are replaced with U+FFFD", file.name)
	}
	return value, true, nil
}

// readChanged returns the results that have changed, and the oversized task results that this step cannot read whole.
//
// If the results sidecar reports the results, readChanged only replaces symlinked ones with copies. That sidecar mounts no
// workspace, so it could not follow the links.
func (r *resultStore) readChanged(messageLimit int) (entries []messageEntry, unread []sizedResult, _ error) {
	for _, file := range r.files() {
		if r.inSidecar && !isSymlink(file.path) {
			continue
		}
		value, changed, err := r.readIfChanged(file, messageLimit)
		large, isLarge := errors.AsType[*messageTooLargeError](err)
		earlier, isPostponed := r.isStillPostponed(file)
		switch {
		case isLarge && file.kind.isTaskLevel():
			unread = append(unread, large.results...)
		case isPostponed && !changed: // this step lacks the permission or the workspace to read it
			unread = append(unread, earlier)
		case err != nil:
			return nil, nil, err
		case changed && r.inSidecar:
			if err := errors.Join(os.Remove(file.path), writeNewFile(file.path, value, 0o644)); err != nil {
				return nil, nil, err
			}
		case changed:
			entries = append(entries, messageEntry{Key: file.name, Value: value, Type: file.kind})
		}
	}
	return entries, unread, nil
}
