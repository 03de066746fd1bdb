package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"millrace/internal/base/collect"
)

// serveScans answers each request with the reason why its files must not be saved, or with "". A request is a JSON array of a directory
// and the names of files in it, which have Go's quotes because they need not be UTF-8. An answer is a JSON string.
// With onlyNamed, it does not look at the directory's other files. unreadable is set if known lacks a secret.
func serveScans(known *secrets, onlyNamed bool, unreadable error, requests io.Reader, answers io.Writer) error {
	queue := make(chan []string)
	go func() {
		defer close(queue)
		for decoder := json.NewDecoder(requests); ; {
			var request []string
			if decoder.Decode(&request) != nil {
				return
			}
			queue <- request
		}
	}()
	unreadable = cmp.Or(unreadable, known.refresh()) // once a value has been missed, no file can be called clean
	for poll := time.Tick(refreshInterval); ; {
		var request []string
		open := true
		select {
		case <-poll:
		case request, open = <-queue:
		}
		if !open {
			return nil
		}
		if unreadable == nil {
			unreadable = known.refresh()
		}
		if len(request) == 0 {
			continue
		}
		problem := ""
		if unreadable != nil {
			problem = fmt.Sprint("cannot check it for secrets: ", unreadable)
		} else if err := scanFiles(known, request[0], filesOf(request, onlyNamed)); err != nil {
			problem = string(new(stream).mask(known.matcher(), []byte(err.Error()), true)) // a file's name may be the secret
		}
		if err := json.NewEncoder(answers).Encode(problem); err != nil {
			return err
		}
	}
}

// scanFiles fails if a secret is in a file's name or content, or in a symlink's target.
func scanFiles(known *secrets, dir string, names iter.Seq2[string, error]) error {
	m, buffer := known.matcher(), make([]byte, maxPatternBytes+readSize)
	for name, err := range names {
		pattern := m.firstIn([]byte(name))
		if pattern == "" && err == nil {
			pattern, err = firstInFile(m, filepath.Join(dir, name), buffer)
		}
		if err != nil {
			return fmt.Errorf("cannot check it for secrets: %w", err)
		}
		if pattern == "" {
			continue
		}
		if source := known.nameOf(pattern); source != "" {
			return fmt.Errorf("a secret of the task is in %s; cache a directory without that file. If %s holds no secret, move it to a ConfigMap",
				name, filepath.Base(source)) // the rest of a file's path is Millrace's choice
		}
		return fmt.Errorf("a secret of the task is in %s; cache a directory without that file", name)
	}
	return nil
}

func filesOf(request []string, onlyNamed bool) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		if onlyNamed {
			for _, quoted := range request[1:] {
				if !yield(strconv.Unquote(quoted)) {
					return
				}
			}
			return
		}
		_ = filepath.WalkDir(request[0], func(file string, _ fs.DirEntry, err error) error { // yield gets the errors
			if name := strings.TrimPrefix(file[len(request[0]):], "/"); !yield(cmp.Or(name, "."), err) {
				return fs.SkipAll
			}
			return nil
		})
	}
}

// nameOf returns the variable or file whose value has the pattern, or "".
func (s *secrets) nameOf(pattern string) (found string) {
	for value, name := range s.values {
		p := patternList{room: maxEncodedBytes}
		if s.addPatterns(&p, value); name != "" && slices.Contains(p.patterns, pattern) {
			found = min(name, cmp.Or(found, name))
		}
	}
	return found
}

func firstInFile(m *matcher, name string, buffer []byte) (pattern string, _ error) {
	switch info, err := os.Lstat(name); {
	case err != nil:
		return "", err
	case info.Mode().Type() == fs.ModeSymlink:
		target, err := os.Readlink(name)
		return m.firstIn([]byte(target)), err
	case !info.Mode().IsRegular():
		return "", nil
	}
	file, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer file.Close()
	err = readInChunks(file, buffer, func(text []byte, _ int64) bool {
		pattern = m.firstIn(text)
		return pattern == ""
	})
	return pattern, err
}

// readInChunks passes a file's content to use until that returns false. The chunks overlap, so that each pattern is whole in one.
func readInChunks(file *os.File, buffer []byte, use func(text []byte, offset int64) bool) error {
	kept, offset := 0, int64(0)
	for {
		n, err := file.Read(buffer[kept:])
		text := buffer[:kept+n]
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil || !use(text, offset) {
			return err
		}
		kept = copy(buffer, text[max(0, len(text)-maxPatternBytes):])
		offset += int64(len(text) - kept)
	}
}

// patternsInFiles is like patternsOf, but leaves out the fragments that different keys and configuration files have in common. In a log,
// a wrong match hides a few bytes. Here it would keep a cache from ever being saved, because libraries have keys in their test data.
func patternsInFiles(patterns []string, value string, lines []string, plain bool) []string {
	trimmed, short := strings.Trim(value, whitespace), len(value) <= maxShortValueBytes
	lines = collect.Filter(lines, func(line string) bool { return line == trimmed || looksGenerated(line) })
	isBinary := len(value) > maxEncodedValueBytes || !utf8.ValidString(value)
	for _, text := range withWhole(lines, trimmed) {
		for _, form := range formsOf(text, short && !plain, plain || isBinary) {
			patterns = appendWindows(patterns, form, 0, maxPatternBytes, maxPatternBytes)
		}
	}
	if plain && len(value) <= maxEncodedValueBytes {
		return patterns
	}
	for before := range 3 {
		text, _ := innerBase64(trimmed, before)
		patterns = appendWindows(patterns, text, 0, maxPatternBytes, maxPatternBytes)
	}
	wrapped := encodeBase64("", value)
	for at := 0; at+base64Line < len(wrapped); at += base64Line {
		if short || at >= 2*base64Line { // the first lines encode the header of a key
			patterns = append(patterns, wrapped[at:at+base64Line])
		}
	}
	return patterns
}

// looksGenerated reports whether a line has more letters and digits in a row than words have, and is not how every OpenSSH key starts.
func looksGenerated(line string) bool {
	runs := strings.FieldsFunc(line, func(r rune) bool { return !isAlphanumeric(r) })
	return slices.ContainsFunc(runs, func(run string) bool { return len(run) >= minTokenBytes }) && !strings.HasPrefix(line, "b3BlbnNzaC1rZXktdjE")
}
