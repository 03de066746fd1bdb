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

// maxObjectSize is the size limit of a Kubernetes object, and so of any result.
const maxObjectSize = 3 << 19

func isLink(file string) bool {
	info, err := os.Lstat(file)
	return err == nil && info.Mode()&fs.ModeSymlink != 0
}

// resolveLink follows file if it is a symlink. The target must be in a workspace or be another
// result.
func (s step) resolveLink(file string) (string, error) {
	if !isLink(file) {
		return file, nil
	}
	target, err := filepath.EvalSymlinks(file)
	if err == nil {
		target, err = filepath.Abs(target)
	}
	if err != nil {
		return "", err
	}
	for _, root := range slices.Concat(s.workspaces, []string{s.resultsDir, s.runDir}) {
		if dir, err := filepath.EvalSymlinks(root); err == nil && strings.HasPrefix(target, dir+"/") {
			return target, nil
		}
	}
	return "", errors.New("it is a link to a file outside the workspaces; copy the file instead")
}

// readResultFile reads a result, which may be a symlink into a workspace.
func (s step) readResultFile(file string, untrustedDepth int) ([]byte, int64, error) {
	target, err := s.resolveLink(file)
	if err != nil {
		return nil, 0, err
	}
	return readLimited(target, untrustedDepth, maxObjectSize)
}

// inheritedResults returns the task results that earlier steps reported. This
// step reports only changes, so results do not add up across steps.
func (s step) inheritedResults() map[string]string {
	reported := map[string]string{}
	for i := range s.steps {
		var entries []entry
		if raw, err := readRegular(s.path(i, reportedFile), maxObjectSize); err != nil || json.Unmarshal(raw, &entries) != nil {
			continue // the step has not run, or reported nothing
		}
		for _, e := range entries {
			reported[e.Key] = e.Value
		}
	}
	return reported
}

// linkedResults reads the symlinked task results before the command runs. Another step's symlink
// must not make this step publish a file that only this step mounts.
func (s step) linkedResults() map[string]string {
	values := map[string]string{}
	for _, file := range s.resultFiles() {
		if file.kind.isTaskLevel() && isLink(file.path) {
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

// saveReported records this step's task results for inheritedResults.
func (s step) saveReported(entries []entry) error {
	entries = slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return !e.Type.isTaskLevel() })
	if len(s.steps) == 0 || len(entries) == 0 {
		return nil
	}
	return overwrite(s.runDirPath(reportedFile), string(encodeJSON(entries)))
}

type resultFile struct {
	name           string
	path           string
	untrustedDepth int // how many parent directories to check for symlinks
	kind           entryType
}

func (s step) resultFiles() []resultFile {
	files := make([]resultFile, 0, len(s.results)+len(s.stepResults))
	for _, name := range s.results {
		files = append(files, resultFile{name, filepath.Join(s.resultsDir, name), 1, taskResult})
	}
	for _, name := range s.stepResults {
		files = append(files, resultFile{name, filepath.Join(s.metadataDir, "results", name), 2, stepResult})
	}
	return append(files, s.artifactFiles()...)
}

// readChanged reads a result. changed is false if it is absent or inherited.
func (s step) readChanged(file resultFile) (value string, changed bool, err error) {
	old, inherited := s.inheritedValues[file.name]
	inherited = inherited && file.kind.isTaskLevel()
	content, size, err := s.readResultFile(file.path, file.untrustedDepth)
	switch {
	case errors.Is(err, fs.ErrNotExist), inherited && errors.Is(err, fs.ErrPermission):
		return "", false, nil
	case errors.Is(err, errTooLarge):
		return "", false, &messageTooLargeError{limit: s.maxMessage, sizes: []string{describeSize(file.name, size)}}
	case err != nil:
		return "", false, fmt.Errorf("result %q cannot be read: %w", file.name, err)
	}
	if value = asUTF8(content); inherited && value == old {
		return "", false, nil
	}
	if before, ok := s.linkedValues[file.name]; ok && file.kind.isTaskLevel() && value == before && isLink(file.path) {
		return "", false, fmt.Errorf("result %q is another container's link to a file that this step did not write; copy the file instead", file.name)
	}
	if !utf8.Valid(content) {
		logf("result %s is not UTF-8: invalid bytes are replaced with U+FFFD", file.name)
	}
	return value, true, nil
}

func describeSize(name string, size int64) string { return fmt.Sprintf("%q has %d bytes", name, size) }

func (s step) readResults() ([]entry, error) {
	var entries []entry
	for _, file := range s.resultFiles() {
		value, changed, err := s.readChanged(file)
		if err != nil {
			return nil, err
		}
		if changed {
			entries = append(entries, entry{Key: file.name, Value: value, Type: file.kind})
		}
	}
	return entries, nil
}

// copyLinkedResults replaces linked results with copies for the collector,
// which mounts no workspace.
func (s step) copyLinkedResults() error {
	for _, file := range s.resultFiles() {
		if !isLink(file.path) {
			continue
		}
		value, changed, err := s.readChanged(file)
		if changed {
			err = errors.Join(os.Remove(file.path), writeNew(file.path, value, 0o644))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
