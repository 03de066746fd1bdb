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
)

// maxKubernetesObjectBytes is the size limit of a Kubernetes object, and so of any result.
const maxKubernetesObjectBytes = 3 << 19

func isSymlink(file string) bool {
	info, err := os.Lstat(file)
	return err == nil && info.Mode()&fs.ModeSymlink != 0
}

// resolveLink follows file if it is a symlink. The target must be in a workspace or be another
// result.
func (s *stepRunner) resolveLink(file string) (string, error) {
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
	for _, root := range slices.Concat(s.workspaceDirs, []string{s.resultsDir, s.runDir}) {
		if dir, err := filepath.EvalSymlinks(root); err == nil && strings.HasPrefix(target, dir+"/") {
			return target, nil
		}
	}
	return "", errors.New("it is a link to a file outside the workspaces; copy the file instead")
}

// readResultFile reads a result, which may be a symlink into a workspace.
func (s *stepRunner) readResultFile(file string, symlinkCheckDepth int) ([]byte, int64, error) {
	target, err := s.resolveLink(file)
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

// readInheritedResults returns the task results that earlier steps reported, and those that the previous step postponed.
// This step reports only results that differ, so that later termination messages do not repeat earlier results.
func (s *stepRunner) readInheritedResults() (reported map[string]string, postponed []sizedResult) {
	reported = map[string]string{}
	for i := range min(s.index, len(s.stepContainers)) {
		var record resultRecord
		if raw, err := readRegularFile(s.stepPath(i, reportedResultsFile), maxKubernetesObjectBytes); err == nil {
			_ = json.Unmarshal(raw, &record) // without a record, the results are reported again
		}
		for _, e := range record.Reported {
			reported[e.Key] = e.Value
		}
		for _, r := range record.Postponed {
			delete(reported, r.Name)
		}
		postponed = record.Postponed
	}
	return reported, postponed
}

// readLinkedResults reads the task results that are already symlinks before the command runs.
// Another container made these links, possibly to expose this step's private files, so
// readResultIfChanged rejects a link whose content the command did not change.
func (s *stepRunner) readLinkedResults() map[string]string {
	values := map[string]string{}
	for _, file := range s.resultFiles() {
		if file.kind.isTaskLevel() && isSymlink(file.path) {
			if content, _, err := s.readResultFile(file.path, 1); err == nil {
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

// saveReportedResults records this step's task results in a file, which later steps read.
func (s *stepRunner) saveReportedResults(entries []messageEntry, postponed []sizedResult) error {
	entries = slices.DeleteFunc(slices.Clone(entries), func(e messageEntry) bool { return !e.Type.isTaskLevel() })
	if len(s.stepContainers) == 0 || len(entries)+len(postponed) == 0 {
		return nil
	}
	return overwriteFile(s.runDirPath(reportedResultsFile), string(encodeJSON(resultRecord{Reported: entries, Postponed: postponed})))
}

type resultFile struct {
	name              string
	path              string
	symlinkCheckDepth int // how many parent directories of path must not be symlinks
	kind              entryType
}

func (s *stepRunner) resultFiles() []resultFile {
	files := make([]resultFile, 0, len(s.resultNames)+len(s.stepResultNames))
	for _, name := range s.resultNames {
		files = append(files, resultFile{name, filepath.Join(s.resultsDir, name), 1, taskResultEntry})
	}
	for _, name := range s.stepResultNames {
		files = append(files, resultFile{name, filepath.Join(s.metadataDir, "results", name), 2, stepResultEntry})
	}
	return append(files, s.artifactFiles()...)
}

type unreadableResultError struct {
	name string
	err  error
}

func (e unreadableResultError) Error() string {
	return fmt.Sprintf("result %q cannot be read: %v", e.name, e.err)
}

// readResultIfChanged reads a result. changed is false if the result is absent, or if an earlier
// step has reported the same value.
func (s *stepRunner) readResultIfChanged(file resultFile) (value string, changed bool, err error) {
	old, inherited := s.inheritedResultValues[file.name]
	inherited = inherited && file.kind.isTaskLevel()
	content, size, err := s.readResultFile(file.path, file.symlinkCheckDepth)
	switch {
	case errors.Is(err, fs.ErrNotExist), inherited && errors.Is(err, fs.ErrPermission), errors.Is(err, errTooLarge) && s.isOptionalResult(file.kind, file.name):
		return "", false, nil
	case errors.Is(err, errTooLarge):
		return "", false, &messageTooLargeError{limit: s.maxMessageBytes, results: []sizedResult{{Name: file.name, Size: size}}}
	case err != nil:
		return "", false, unreadableResultError{file.name, err}
	}
	if value = asUTF8(content); inherited && value == old {
		return "", false, nil
	}
	if before, ok := s.symlinkedResultValues[file.name]; ok && file.kind.isTaskLevel() && value == before && isSymlink(file.path) {
		return "", false, fmt.Errorf("result %q is a symlink that another container created, "+
			"and this step did not change the linked file; copy the file instead of linking it", file.name)
	}
	if !utf8.Valid(content) {
		logf("result %s is not UTF-8: invalid bytes are replaced with U+FFFD", file.name)
	}
	return value, true, nil
}

// readResults returns the results that have changed, and the oversized task results that this step cannot read whole.
//
// If the results sidecar reports the results, readResults only replaces symlinked ones with copies. That sidecar mounts no
// workspace, so it could not follow the links.
func (s *stepRunner) readResults() (entries []messageEntry, unread []sizedResult, _ error) {
	for _, file := range s.resultFiles() {
		if s.resultsInSidecar && !isSymlink(file.path) {
			continue
		}
		value, changed, err := s.readResultIfChanged(file)
		large, isLarge := errors.AsType[*messageTooLargeError](err)
		earlier, isPostponed := s.isStillPostponed(file)
		switch {
		case isLarge && file.kind.isTaskLevel():
			unread = append(unread, large.results...)
		case isPostponed && !changed: // this step lacks the permission or the workspace to read it
			unread = append(unread, earlier)
		case err != nil:
			return nil, nil, err
		case changed && s.resultsInSidecar:
			if err := errors.Join(os.Remove(file.path), writeNewFile(file.path, value, 0o644)); err != nil {
				return nil, nil, err
			}
		case changed:
			entries = append(entries, messageEntry{Key: file.name, Value: value, Type: file.kind})
		}
	}
	return entries, unread, nil
}
