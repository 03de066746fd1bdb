package main

import (
	"bytes"
	"compress/flate"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"strings"
)

// maxScriptBytes limits how far -script_gzip can expand a script. The controller never reaches it,
// because a script must also fit uncompressed in its TaskRun's status.
const maxScriptBytes = 16 << 20

// The format is gzip, so that users can read a script with gunzip. The entrypoint skips the header
// itself and ignores the checksum, because compress/gzip would add 25 KB to the binary.
const (
	gzipPrefix      = "\x1f\x8b\x08\x00" // the magic number, DEFLATE, and no optional fields
	gzipHeaderBytes = 10
)

// appendCompressedScript decodes a value of -script_gzip and appends it to the script.
func (s *stepRunner) appendCompressedScript(encoded string) error {
	remaining := maxScriptBytes
	for _, segment := range s.script {
		remaining -= len(segment.Text)
	}
	compressed, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil || len(compressed) < gzipHeaderBytes || string(compressed[:len(gzipPrefix)]) != gzipPrefix {
		return errors.New("want base64-encoded gzip data whose header has no file name")
	}
	text, err := io.ReadAll(io.LimitReader(flate.NewReader(bytes.NewReader(compressed[gzipHeaderBytes:])), int64(remaining)+1))
	switch {
	case err != nil:
		return fmt.Errorf("want base64-encoded gzip data: %w", err)
	case len(text) > remaining:
		return fmt.Errorf("the script exceeds %d MiB", maxScriptBytes>>20)
	}
	s.script = append(s.script, templateSegment{Text: string(text)})
	return nil
}

// scriptText returns the script with the artifacts of earlier steps filled in.
func (s *stepRunner) scriptText() string {
	var text strings.Builder
	for _, p := range s.script {
		text.WriteString(p.Text + s.artifactText(p.Artifact))
	}
	return text.String()
}
