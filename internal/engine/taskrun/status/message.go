package status

import (
	"bytes"
	"compress/flate"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The types of the entries in a termination message. The numbers match Tekton's.
const (
	entryTypeTaskResult    = 1
	entryTypeInternal      = 3
	entryTypeStepResult    = 4
	entryTypeStepArtifacts = 5
	entryTypeTaskArtifacts = 6
)

const (
	compressedPrefix     = "tknz:" // starts a compressed termination message (enable-termination-message-compression)
	maxDecompressedBytes = 1 << 20 // limits a decompressed message; the entrypoint never writes this much
)

// A messageEntry is an element of the JSON array in a step's termination message.
type messageEntry struct {
	Key   string           `json:"key"`
	Value string           `json:"value"`
	Type  messageEntryType `json:"type"`
}

// messageEntryType is a messageEntry's type. It is a number; older Tekton releases wrote a name.
type messageEntryType int

func (t *messageEntryType) UnmarshalJSON(raw []byte) error {
	switch text := strings.Trim(string(raw), `"`); text {
	case "TaskRunResult":
		*t = entryTypeTaskResult
	case "InternalTektonResult":
		*t = entryTypeInternal
	case "StepResult":
		*t = entryTypeStepResult
	default:
		// An unknown type name decodes as 0 instead of failing.
		n, err := strconv.Atoi(text)
		if err != nil {
			n = 0
		}
		*t = messageEntryType(n)
	}
	return nil
}

// parseTerminationMessage decodes a termination message. The last entry with a given key and type wins. It
// returns an error if the message is truncated or was not written by the entrypoint.
func parseTerminationMessage(message string) ([]messageEntry, error) {
	if message == "" {
		return nil, nil
	}
	message, err := decompressMessage(message)
	if err != nil {
		return nil, fmt.Errorf("termination message: %w", err)
	}
	var decoded []messageEntry
	if err := json.Unmarshal([]byte(message), &decoded); err != nil {
		return nil, fmt.Errorf("the termination message was not written by the entrypoint: %w", err)
	}
	type id struct {
		key  string
		kind messageEntryType
	}
	index := make(map[id]int, len(decoded))
	var entries []messageEntry
	for _, e := range decoded {
		if i, seen := index[id{key: e.Key, kind: e.Type}]; seen {
			entries[i] = e
			continue
		}
		index[id{key: e.Key, kind: e.Type}] = len(entries)
		entries = append(entries, e)
	}
	return entries, nil
}

// decompressMessage decompresses a termination message, or returns it as is if it is uncompressed.
func decompressMessage(message string) (string, error) {
	encoded, ok := strings.CutPrefix(message, compressedPrefix)
	if !ok {
		return message, nil
	}
	raw, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		return "", fmt.Errorf("cannot decompress: %w", err)
	}
	text, err := io.ReadAll(io.LimitReader(flate.NewReader(bytes.NewReader(raw)), maxDecompressedBytes+1))
	switch {
	case err != nil:
		return "", fmt.Errorf("cannot decompress: %w", err)
	case len(text) > maxDecompressedBytes:
		return "", fmt.Errorf("the decompressed message exceeds %d bytes", maxDecompressedBytes)
	}
	return string(text), nil
}

// A stepReport holds the contents of a step's termination message.
type stepReport struct {
	startedAt   *metav1.Time   // nil if the entrypoint wrote no message
	reason      string         // Skipped, TimeoutExceeded, Cancelled or empty
	exitCode    *int32         // the command's real exit code, if the step has onError: continue
	userMessage string         // the termination message without the entrypoint's internal entries
	taskResults []messageEntry // task results, including undeclared ones

	stepResults []messageEntry // step results, including undeclared ones

	stepArtifacts, taskArtifacts string // the artifacts as JSON, exactly as the step wrote them

	outdatedResults []string // the task results whose earlier values the step has replaced with ones that it could not report

	receivedSignal   bool   // the container received a signal while the command ran
	oversizedResults string // lists the results that did not fit in the termination message, with their sizes
	fetched          bool   // see crds.StatusFetched
	resultError      string // why a result could not be read
}

// parseStepReport parses a termination message. An unparsable one is kept whole in userMessage.
func parseStepReport(message string) stepReport {
	entries, err := parseTerminationMessage(message)
	if err != nil {
		return stepReport{userMessage: message}
	}
	var r stepReport
	var visible []messageEntry
	for _, e := range entries {
		if e.Type == entryTypeInternal {
			r.applyInternalEntry(e)
			continue
		}
		visible = append(visible, e)
		switch e.Type {
		case entryTypeTaskResult:
			r.taskResults = append(r.taskResults, e)
		case entryTypeStepResult:
			r.stepResults = append(r.stepResults, e)
		case entryTypeStepArtifacts:
			r.stepArtifacts = e.Value
		case entryTypeTaskArtifacts:
			r.taskArtifacts = e.Value
		}
	}
	if len(visible) > 0 {
		if raw, err := json.Marshal(visible); err == nil {
			r.userMessage = string(raw)
		}
	}
	return r
}

func (r *stepReport) applyInternalEntry(e messageEntry) {
	switch e.Key {
	case "StartedAt":
		if startedAt, err := time.Parse(time.RFC3339Nano, e.Value); err == nil {
			r.startedAt = &metav1.Time{Time: startedAt}
		}
	case "Reason":
		r.reason = e.Value
	case "Signalled":
		r.receivedSignal = true
	case "Fetched":
		r.fetched = true
	case "TooLarge":
		r.oversizedResults = e.Value
	case "Outdated":
		r.outdatedResults = strings.Split(e.Value, ",")
	case "ResultError":
		r.resultError = e.Value
	case "ExitCode":
		if code, err := strconv.ParseInt(e.Value, 10, 32); err == nil {
			r.exitCode = new(int32(code))
		}
	}
}

// InternalEntry returns a value that the entrypoint has put in a termination message for a feature, or "".
func InternalEntry(message, key string) string {
	entries, _ := parseTerminationMessage(message) // the entrypoint may have been killed before it wrote any
	entry, _ := find(entries, func(e messageEntry) bool { return e.Type == entryTypeInternal && e.Key == key })
	return entry.Value
}
