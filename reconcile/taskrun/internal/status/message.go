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

// The types of termination message entries. The numbers are Tekton's.
const (
	entryTaskResult    = 1
	entryInternal      = 3
	entryStepResult    = 4
	entryStepArtifacts = 5
	entryTaskArtifacts = 6
)

const (
	compressedPrefix     = "tknz:" // see enable-termination-message-compression
	maxDecompressedBytes = 1 << 20 // more than the entrypoint ever writes
)

// A messageEntry is an element of the JSON array in a step's termination message.
type messageEntry struct {
	Key   string    `json:"key"`
	Value string    `json:"value"`
	Type  entryType `json:"type"`
}

// entryType also accepts the type names that older Tekton releases wrote.
type entryType int

func (t *entryType) UnmarshalJSON(raw []byte) error {
	switch text := strings.Trim(string(raw), `"`); text {
	case "TaskRunResult":
		*t = entryTaskResult
	case "InternalTektonResult":
		*t = entryInternal
	case "StepResult":
		*t = entryStepResult
	default:
		// An unknown type is not an error.
		n, err := strconv.Atoi(text)
		if err != nil {
			n = 0
		}
		*t = entryType(n)
	}
	return nil
}

// parseMessage decodes a termination message. The last entry with a given key and type wins. It
// returns an error if the message is truncated or was not written by the entrypoint.
func parseMessage(message string) ([]messageEntry, error) {
	if message == "" {
		return nil, nil
	}
	message, err := decompress(message)
	if err != nil {
		return nil, fmt.Errorf("termination message: %w", err)
	}
	var decoded []messageEntry
	if err := json.Unmarshal([]byte(message), &decoded); err != nil {
		return nil, fmt.Errorf("termination message is not the entrypoint's: %w", err)
	}
	type id struct {
		key  string
		kind entryType
	}
	index := make(map[id]int, len(decoded))
	var entries []messageEntry
	for _, e := range decoded {
		if i, seen := index[id{e.Key, e.Type}]; seen {
			entries[i] = e
			continue
		}
		index[id{e.Key, e.Type}] = len(entries)
		entries = append(entries, e)
	}
	return entries, nil
}

// decompress returns an uncompressed message unchanged.
func decompress(message string) (string, error) {
	encoded, ok := strings.CutPrefix(message, compressedPrefix)
	if !ok {
		return message, nil
	}
	raw, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		return "", fmt.Errorf("compressed: %w", err)
	}
	text, err := io.ReadAll(io.LimitReader(flate.NewReader(bytes.NewReader(raw)), maxDecompressedBytes+1))
	switch {
	case err != nil:
		return "", fmt.Errorf("compressed: %w", err)
	case len(text) > maxDecompressedBytes:
		return "", fmt.Errorf("compressed: it has more than %d bytes", maxDecompressedBytes)
	}
	return string(text), nil
}

// A stepReport holds the contents of a step's termination message.
type stepReport struct {
	startedAt   *metav1.Time   // nil if the entrypoint wrote no message
	reason      string         // Skipped, TimeoutExceeded, Cancelled or empty
	exitCode    *int32         // the command's exit code under onError: continue
	userMessage string         // the message without internal entries
	results     []messageEntry // task results, including undeclared ones

	stepResults []messageEntry // step results, including undeclared ones

	stepArtifacts, taskArtifacts string // JSON as the step wrote it

	signalled   bool   // the container received a signal while the command ran
	tooLarge    string // the results that did not fit, with their sizes
	resultError string // why a result could not be read
}

// parseReport returns a message that it cannot parse as the userMessage.
func parseReport(message string) stepReport {
	entries, err := parseMessage(message)
	if err != nil {
		return stepReport{userMessage: message}
	}
	var r stepReport
	var visible []messageEntry
	for _, e := range entries {
		if e.Type == entryInternal {
			r.setInternal(e)
			continue
		}
		visible = append(visible, e)
		switch e.Type {
		case entryTaskResult:
			r.results = append(r.results, e)
		case entryStepResult:
			r.stepResults = append(r.stepResults, e)
		case entryStepArtifacts:
			r.stepArtifacts = e.Value
		case entryTaskArtifacts:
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

func (r *stepReport) setInternal(e messageEntry) {
	switch e.Key {
	case "StartedAt":
		if startedAt, err := time.Parse(time.RFC3339Nano, e.Value); err == nil {
			r.startedAt = &metav1.Time{Time: startedAt}
		}
	case "Reason":
		r.reason = e.Value
	case "Signalled":
		r.signalled = true
	case "TooLarge":
		r.tooLarge = e.Value
	case "ResultError":
		r.resultError = e.Value
	case "ExitCode":
		if code, err := strconv.ParseInt(e.Value, 10, 32); err == nil {
			exitCode := int32(code)
			r.exitCode = &exitCode
		}
	}
}
