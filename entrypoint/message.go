package main

import (
	"bytes"
	"compress/flate"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// maxMessage is the kubelet's termination message limit. Pods with many containers get less.
const maxMessage = 4096

// maxCommandMessage limits how much is read of a termination message written by the command.
const maxCommandMessage = 16 * maxMessage

// maxUncompressedSize is the largest message that the controller decompresses.
const maxUncompressedSize = 1 << 20

// entryType classifies an entry of the termination message. The values match Tekton's.
type entryType int

const (
	taskResult    entryType = 1
	internalEntry entryType = 3
	stepResult    entryType = 4
	stepArtifacts entryType = 5
	taskArtifacts entryType = 6
)

// isTaskLevel reports whether the entry belongs to the task, so that any step can write its file.
func (t entryType) isTaskLevel() bool { return t == taskResult || t == taskArtifacts }

// An entry is one element of the termination message, which is a JSON array.
type entry struct {
	Key   string    `json:"key"`
	Value string    `json:"value"`
	Type  entryType `json:"type"`
}

// messageTooLargeError lists the results that do not fit. Its first line matches Tekton's error.
type messageTooLargeError struct {
	limit int
	sizes []string
}

func (e *messageTooLargeError) Error() string {
	return fmt.Sprintf("Termination message is above max allowed size %d, caused by large task result.\n"+
		"entrypoint: result %s", e.limit, strings.Join(e.sizes, ", "))
}

// writeMessage writes the termination message. Unreadable or oversized results become an error
// entry.
func (s step) writeMessage(exit outcome) error {
	status := exit.statusEntries(s.continueOnError)
	if !exit.ran {
		return s.writeEntries(status)
	}
	all, err := s.withResults(status)
	if err != nil {
		return errors.Join(err, s.writeEntries(s.withFailure(status, err)))
	}
	return errors.Join(s.writeEntries(all), s.saveReported(all))
}

// withFailure appends an entry that explains the missing results, truncated to fit the message.
func (s step) withFailure(status []entry, err error) []entry {
	key, text := "ResultError", err.Error()
	if large, ok := errors.AsType[*messageTooLargeError](err); ok {
		key, text = "TooLarge", fmt.Sprintf("%s (a step can report %d bytes, JSON included)", strings.Join(large.sizes, ", "), large.limit)
	}
	for ; text != ""; text = text[:len(text)*9/10] {
		if all := append(slices.Clip(status), entry{key, text, internalEntry}); len(encodeJSON(all)) <= s.maxMessage {
			return all
		}
	}
	return status
}

func (s step) withResults(status []entry) ([]entry, error) {
	if s.resultsInSidecar {
		return status, s.copyLinkedResults()
	}
	results, err := s.readResults()
	if err != nil {
		return nil, err
	}
	all := dedupEntries(slices.Concat(s.commandEntries(), results, status))
	if len(s.encodeMessage(all)) > s.maxMessage {
		return nil, s.tooLargeError(all)
	}
	return all, nil
}

// encodeMessage returns the entries as JSON, compressed only if allowed and necessary to fit.
func (s step) encodeMessage(entries []entry) []byte {
	plain := encodeJSON(entries)
	if s.compress && len(plain) > s.maxMessage && len(plain) <= maxUncompressedSize {
		return compressMessage(plain)
	}
	return plain
}

func (s step) writeEntries(entries []entry) error {
	if s.terminationPath == "" {
		return nil
	}
	if err := overwrite(s.terminationPath, string(s.encodeMessage(entries))); err != nil {
		return fmt.Errorf("writing the termination message: %w", err)
	}
	return nil
}

// commandEntries returns the declared results that the command wrote to the termination message. It
// drops anything else with a warning.
func (s step) commandEntries() []entry {
	content, err := readRegular(s.terminationPath, maxCommandMessage)
	if len(content) == 0 {
		return nil
	}
	entries, keptAll := s.filterDeclared(content)
	if err != nil || !keptAll {
		logf("the command wrote to the termination message %s: only declared results in Tekton's format are kept", s.terminationPath)
	}
	return entries
}

// filterDeclared returns the declared results in an untrusted message, and whether it kept
// everything.
func (s step) filterDeclared(message []byte) (entries []entry, keptAll bool) {
	var elements []json.RawMessage
	if json.Unmarshal(message, &elements) != nil {
		return nil, false
	}
	keptAll = true
	for _, element := range elements {
		var e entry
		if json.Unmarshal(element, &e) != nil || !s.isDeclared(e) {
			keptAll = false
			continue
		}
		entries = append(entries, e)
	}
	return entries, keptAll
}

func (s step) isDeclared(e entry) bool {
	switch e.Type {
	case taskResult:
		return slices.Contains(s.results, e.Key)
	case stepResult:
		return slices.Contains(s.stepResults, e.Key)
	default:
		return false
	}
}

// statusEntries returns the internal entries that describe the outcome.
func (exit outcome) statusEntries(continueOnError bool) []entry {
	// Tekton parses RFC 3339 with milliseconds.
	const layout = "2006-01-02T15:04:05.000Z07:00"
	status := []entry{{Key: "StartedAt", Value: exit.startedAt.UTC().Format(layout), Type: internalEntry}}
	if exit.reason != "" {
		status = append(status, entry{Key: "Reason", Value: exit.reason, Type: internalEntry})
	}
	if exit.signalled {
		status = append(status, entry{Key: "Signalled", Value: "true", Type: internalEntry})
	}
	if exit.commandExited() && exit.code != 0 && continueOnError {
		status = append(status, entry{Key: "ExitCode", Value: strconv.Itoa(exit.code), Type: internalEntry})
	}
	return status
}

// dedupEntries saves space by keeping only the last entry of each key and type, which readers use.
func dedupEntries(entries []entry) []entry {
	type id struct {
		key string
		t   entryType
	}
	last := make(map[id]int, len(entries))
	for i, e := range entries {
		last[id{e.Key, e.Type}] = i
	}
	kept := entries[:0]
	for i, e := range entries {
		if last[id{e.Key, e.Type}] == i {
			kept = append(kept, e)
		}
	}
	return kept
}

func (s step) tooLargeError(entries []entry) error {
	var sizes []string
	for _, e := range entries {
		if e.Type != internalEntry {
			sizes = append(sizes, describeSize(e.Key, int64(len(e.Value))))
		}
	}
	return &messageTooLargeError{limit: s.maxMessage, sizes: sizes}
}

func encodeJSON(entries []entry) []byte {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false) // escaping would expand each <, > and & to six bytes
	if err := e.Encode(entries); err != nil {
		panic(err) // strings and integers always encode
	}
	return bytes.TrimSuffix(b.Bytes(), []byte("\n"))
}

// compressedPrefix is Tekton's marker for a compressed termination message.
const compressedPrefix = "tknz:"

func compressMessage(message []byte) []byte {
	var b bytes.Buffer
	w, err := flate.NewWriter(&b, flate.BestCompression)
	if err == nil {
		_, err = w.Write(message)
	}
	if err == nil {
		err = w.Close()
	}
	if err != nil {
		panic(err) // the level is valid, and Buffer writes never fail
	}
	return append([]byte(compressedPrefix), base64.StdEncoding.EncodeToString(b.Bytes())...)
}
