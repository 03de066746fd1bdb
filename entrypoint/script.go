package main

import (
	"bytes"
	"compress/flate"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"strings"

	"millrace/internal/formats/podflag"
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

// A stepScript is written to its file just before the command runs.
type stepScript struct {
	segments resultTemplate
	file     string // empty if the step has no script
}

func (s *stepScript) addFlags(f podflag.Set) {
	// The flag is repeatable, because a script may exceed the 128 KiB limit of one argument.
	f.Func(podflag.Script, "a `piece` of the script; may be repeated", func(text string) error {
		s.segments = append(s.segments, templateSegment{Text: text})
		return nil
	})
	f.Func(podflag.ScriptGzip, "like -script, for a `piece` in gzip and base64", s.appendCompressed)
	f.Func(podflag.ScriptArtifact, "append the value of this artifact `reference` to the script", func(ref string) error {
		s.segments = append(s.segments, templateSegment{Artifact: ref})
		return nil
	})
	f.StringVar(&s.file, podflag.ScriptFile, "", "`file` to write the script to")
}

// appendCompressed decodes a value of -script_gzip and appends it to the script.
func (s *stepScript) appendCompressed(encoded string) error {
	remaining := maxScriptBytes
	for _, segment := range s.segments {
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
	s.segments = append(s.segments, templateSegment{Text: string(text)})
	return nil
}

// text returns the script with the artifacts of earlier steps filled in.
func (s *stepScript) text(results *resultStore) string {
	var text strings.Builder
	for _, p := range s.segments {
		text.WriteString(p.Text + results.artifactText(p.Artifact))
	}
	return text.String()
}
