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

	"millrace/internal/formats/logcipher"
	"millrace/internal/formats/podflag"
)

// maxMessageBytes is the kubelet's termination message limit. Pods with many containers get less.
const maxMessageBytes = 4096

// maxCommandMessageBytes limits how much of the command's own termination message is read.
const maxCommandMessageBytes = 16 * maxMessageBytes

// maxUncompressedSize is the largest message that the controller decompresses.
const maxUncompressedSize = 1 << 20

// messageInLog is the termination message of a step that printed its real message to the log. It is deliberately invalid JSON.
// A controller that does not read the log then fails the run, instead of silently losing the results.
// If the real message holds a secret, it is encrypted, and its key follows these words.
const messageInLog = "see the log"

// entryType classifies an entry of the termination message. The values match Tekton's.
type entryType int

const (
	taskResultEntry    entryType = 1
	internalEntry      entryType = 3
	stepResultEntry    entryType = 4
	stepArtifactsEntry entryType = 5
	taskArtifactsEntry entryType = 6
)

// isTaskLevel reports whether the entry is a task result or artifact, which any step can write.
func (t entryType) isTaskLevel() bool { return t == taskResultEntry || t == taskArtifactsEntry }

// A messageEntry is one element of the termination message, which is a JSON array.
type messageEntry struct {
	Key   string    `json:"key"`
	Value string    `json:"value"`
	Type  entryType `json:"type"`
}

// A messageWriter reports a step's outcome and results in the container's termination message.
type messageWriter struct {
	path     string // empty turns the message off
	maxBytes int    // what the kubelet keeps of the message
	compress bool   // compress an oversized message
	// maxOverflowBytes is the size limit of a message that does not fit in maxBytes. Such a message is compressed.
	// If it still does not fit, it is printed to the log instead.
	maxOverflowBytes int

	results *resultStore
	onError *errorPolicy // a result can be postponed only if another step will run
}

func (m *messageWriter) addFlags(f podflag.Set) {
	f.StringVar(&m.path, podflag.TerminationPath, "/tekton/termination", "`file` for the termination message")
	f.IntVar(&m.maxBytes, podflag.MaxMessage, maxMessageBytes, "the kubelet's size limit for the termination message, in `bytes`")
	f.BoolVar(&m.compress, podflag.Compress, false, "compress the termination message if it exceeds -max_message")
	f.IntVar(&m.maxOverflowBytes, podflag.OverflowUpTo, 0, "maximum `bytes` of a termination message that is compressed or logged if it exceeds -max_message")
}

// write writes the termination message. If results are unreadable or too large, it writes an
// error entry instead of them.
func (m *messageWriter) write(exit stepExit) error {
	status := exit.statusEntries(m.onError.continueOnError)
	all, unreported, err := m.withResultEntries(status, exit)
	if err != nil {
		return errors.Join(err, m.writeEntries(m.withErrorEntry(m.withOutdatedEntry(status, unreported), err, exit), false))
	}
	marks, files, _ := strings.Cut(exit.secrets, "\t")
	all = m.withEntryIfRoom(m.withEntryIfRoom(all, "Secrets", marks), "Files", files)
	if !exit.commandRan {
		return errors.Join(m.writeEntries(m.withOptionalEntry(all, "Writes", exit.writes), false), m.results.saveReported(all, unreported))
	}
	all = m.withOptionalEntry(m.withOptionalEntry(all, "Writes", exit.writes), "Usage", exit.usage)
	all = m.withOptionalEntry(all, "UnusedCaches", strings.Join(exit.unusedCaches, " "))
	return errors.Join(m.writeEntries(all, exit.hasSecrets), m.results.saveReported(all, unreported))
}

// podMessageBytes is what the kubelet divides among the termination messages of a pod's containers.
const podMessageBytes = 12 << 10

// withEntryIfRoom appends an internal entry, unless that could decide whether the message fits, with any number of injected containers.
func (m *messageWriter) withEntryIfRoom(entries []messageEntry, key, value string) []messageEntry {
	if value == "" {
		return entries
	}
	more := append(slices.Clip(entries), messageEntry{key, value, internalEntry})
	before, after := len(m.encodeMessage(entries)), len(m.encodeMessage(more))
	goesToLog := before > m.maxBytes && after <= m.maxOverflowBytes
	if goesToLog || after <= m.maxBytes && podMessageBytes/before == podMessageBytes/after {
		return more
	}
	return m.withOptionalEntry(entries, key, value)
}

// withOptionalEntry appends an internal entry only if the message is sure to stay whole. -max_message does not count the containers
// that a webhook injects.
func (m *messageWriter) withOptionalEntry(entries []messageEntry, key, value string) []messageEntry {
	const injectedContainers = 3
	more := append(slices.Clip(entries), messageEntry{key, value, internalEntry})
	if value == "" || len(m.encodeMessage(more)) > podMessageBytes/(podMessageBytes/m.maxBytes+injectedContainers) {
		return entries
	}
	return more
}

// withErrorEntry appends an entry that explains why results are missing. It truncates the text to
// fit.
func (m *messageWriter) withErrorEntry(statusEntries []messageEntry, err error, exit stepExit) []messageEntry {
	key, text := "ResultError", err.Error()
	if large, ok := errors.AsType[*messageTooLargeError](err); ok {
		key, text = "TooLarge", fmt.Sprintf("%s (a step can report %d bytes, JSON included)", large.sizes(), large.limit)
		if !m.onError.allowsNextStep(exit) {
			text += fmt.Sprintf(", and the step has also failed with exit code %d", exit.exitCode)
		}
	}
	for ; text != ""; text = text[:len(text)*9/10] {
		if all := append(slices.Clip(statusEntries), messageEntry{key, text, internalEntry}); len(encodeJSON(all)) <= m.maxBytes {
			return all
		}
	}
	return statusEntries
}

// withResultEntries adds the results to the message's entries. It also returns the task results whose values it leaves out.
func (m *messageWriter) withResultEntries(statusEntries []messageEntry, exit stepExit) ([]messageEntry, []sizedResult, error) {
	if !exit.commandRan && len(m.results.postponed) == 0 {
		return statusEntries, nil, nil
	}
	if !exit.commandRan {
		return m.fitResults(statusEntries, nil, m.results.postponed, exit)
	}
	fromFiles, unread, err := m.results.readChanged(m.maxBytes)
	if err != nil {
		return nil, nil, err
	}
	var results []messageEntry
	if !m.results.inSidecar {
		written := dedupEntries(slices.Concat(m.entriesWrittenByCommand(), fromFiles))
		for _, file := range m.results.files() { // the controller infers from this order which results a truncated message has lost
			if i := slices.IndexFunc(written, func(e messageEntry) bool { return e.Key == file.name && e.Type == file.kind }); i >= 0 {
				results = append(results, written[i])
			}
		}
	}
	return m.fitResults(slices.Concat(results, statusEntries), fromFiles, unread, exit)
}

// isOptional reports whether only later steps need a result. They read its file, so the message may leave it out.
func (r *resultStore) isOptional(kind entryType, name string) bool {
	return kind == stepResultEntry && slices.Contains(r.optionalNames, name)
}

// encodeMessage returns the entries as JSON, compressed only if allowed and necessary to fit.
func (m *messageWriter) encodeMessage(entries []messageEntry) []byte {
	plain := encodeJSON(entries)
	allowed := m.compress && len(plain) <= maxUncompressedSize || len(plain) <= m.maxOverflowBytes
	if allowed && len(plain) > m.maxBytes {
		return compressMessage(plain)
	}
	return plain
}

func (m *messageWriter) writeEntries(entries []messageEntry, hasSecrets bool) error {
	if m.path == "" {
		return nil
	}
	message := string(m.encodeMessage(entries))
	if len(message) > m.maxBytes && m.maxOverflowBytes > 0 {
		logged, key := message, ""
		if hasSecrets {
			logged, key = logcipher.Encrypt(message)
		}
		logf("termination message: %s", logged)
		message = strings.TrimSpace(messageInLog + " " + key)
	}
	if err := overwriteFile(m.path, message); err != nil {
		return fmt.Errorf("writing the termination message: %w", err)
	}
	return nil
}

// entriesWrittenByCommand returns the declared results that the command wrote to the termination
// message. It drops anything else with a warning.
func (m *messageWriter) entriesWrittenByCommand() []messageEntry {
	content, err := readRegularFile(m.path, maxCommandMessageBytes)
	if len(content) == 0 {
		return nil
	}
	entries, keptAll := m.results.filterDeclared(content)
	if err != nil || !keptAll {
		logf("the command wrote to the termination message %s: only declared results in Tekton's format are kept", m.path)
	}
	return entries
}

// filterDeclared returns the declared results in an untrusted message, and whether it kept
// everything.
func (r *resultStore) filterDeclared(message []byte) (entries []messageEntry, keptAll bool) {
	var elements []json.RawMessage
	if json.Unmarshal(message, &elements) != nil {
		return nil, false
	}
	keptAll = true
	for _, element := range elements {
		var e messageEntry
		if json.Unmarshal(element, &e) != nil || !r.isDeclared(e) {
			keptAll = false
			continue
		}
		entries = append(entries, e)
	}
	return entries, keptAll
}

func (r *resultStore) isDeclared(e messageEntry) bool {
	switch e.Type {
	case taskResultEntry:
		return slices.Contains(r.taskNames, e.Key)
	case stepResultEntry:
		return slices.Contains(r.stepNames, e.Key)
	default:
		return false
	}
}

// statusEntries returns the termination message entries that describe how the step finished.
func (exit stepExit) statusEntries(continueOnError bool) []messageEntry {
	// Tekton parses RFC 3339 with milliseconds.
	layout := "2006-01-02T15:04:05.000Z07:00"
	if exit.hasSecrets { // the comma reports this in a message that has no room for another entry
		layout = "2006-01-02T15:04:05,000Z07:00"
	}
	status := []messageEntry{{Key: "StartedAt", Value: exit.startedAt.UTC().Format(layout), Type: internalEntry}}
	if exit.reason != "" {
		status = append(status, messageEntry{Key: "Reason", Value: exit.reason, Type: internalEntry})
	}
	if exit.signalled {
		status = append(status, messageEntry{Key: "Signalled", Value: "true", Type: internalEntry})
	}
	if exit.fetched {
		status = append(status, messageEntry{Key: "Fetched", Value: "true", Type: internalEntry})
	}
	if exit.commandExited() && exit.exitCode != 0 && continueOnError {
		status = append(status, messageEntry{Key: "ExitCode", Value: strconv.Itoa(exit.exitCode), Type: internalEntry})
	}
	return status
}

// dedupEntries keeps only the last entry of each key and type. Readers ignore the earlier ones.
func dedupEntries(entries []messageEntry) []messageEntry {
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

func encodeJSON(value any) []byte {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false) // escaping would expand each <, > and & to six bytes
	if err := e.Encode(value); err != nil {
		panic(err) // strings and integers always encode
	}
	return bytes.TrimSuffix(b.Bytes(), []byte("\n"))
}

// compressedPrefix starts a compressed termination message, as in Tekton.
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
