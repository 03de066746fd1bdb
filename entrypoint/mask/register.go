package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// registeredFile, in the state directory, holds each registered value as a quoted string on one line. It only grows.
const registeredFile = "registered"

const maxRegisteredBytes = 64 << 10

// register adds the value in the input to the pod's secrets, and then copies it to the output.
func register(stateDir string, in io.Reader, out io.Writer) error {
	value, err := io.ReadAll(io.LimitReader(in, maxRegisteredBytes+1))
	switch trimmed := strings.Trim(string(value), whitespace); {
	case err != nil:
		return err
	case len(value) > maxRegisteredBytes:
		return fmt.Errorf("the value to mask exceeds %d KiB; register only its secret part", maxRegisteredBytes>>10)
	case trimmed == "":
		logf("nothing to mask: the standard input of $MILLRACE_MASK is empty")
	case !isMaskable(trimmed):
		logf("not masked, because the value is too short or too common: the input of $MILLRACE_MASK")
	default:
		if err := appendRegistered(stateDir, string(value)); err != nil {
			return fmt.Errorf("registering the value to mask: %w", err)
		}
	}
	_, err = out.Write(value)
	return err
}

// appendRegistered appends the whole line with one write, because several processes may register values at once.
func appendRegistered(stateDir, value string) error {
	return writeShared(filepath.Join(stateDir, registeredFile), os.O_APPEND, []byte(strconv.Quote(value)+"\n"))
}

// A registry reads the registered values.
type registry struct {
	path string
	read int64 // the size of the lines that have been read
}

func (r *registry) readNew(add func(value string)) error {
	info, err := os.Stat(r.path)
	if errors.Is(err, fs.ErrNotExist) || err == nil && info.Size() <= r.read {
		return nil
	}
	content, err := os.ReadFile(r.path)
	if err != nil {
		return err
	}
	for line := range bytes.Lines(content[min(r.read, int64(len(content))):]) {
		quoted, complete := bytes.CutSuffix(line, []byte("\n"))
		if !complete {
			break
		}
		value, err := strconv.Unquote(string(quoted))
		if err != nil { // a step has written the line itself
			value = string(quoted)
		}
		add(value)
		r.read += int64(len(line))
	}
	return nil
}
