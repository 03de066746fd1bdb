package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// serveScans answers each directory in requests with the reason why it must not be saved, or with "". Both are JSON strings.
func serveScans(known *secrets, requests io.Reader, answers io.Writer) error {
	dirs := make(chan string)
	go func() {
		defer close(dirs)
		for decoder, dir := json.NewDecoder(requests), ""; decoder.Decode(&dir) == nil; {
			dirs <- dir
		}
	}()
	unreadable := known.refresh() // once a value has been missed, no directory can be called clean
	for poll := time.Tick(refreshInterval); ; {
		var dir string
		open := true
		select {
		case <-poll:
		case dir, open = <-dirs:
		}
		if !open {
			return nil
		}
		if unreadable == nil {
			unreadable = known.refresh()
		}
		if dir == "" {
			continue
		}
		problem := ""
		if unreadable != nil {
			problem = fmt.Sprint("cannot check it for secrets: ", unreadable)
		} else if err := scanDir(known.matcher(), dir); err != nil {
			problem = string(new(stream).mask(known.matcher(), []byte(err.Error()), true)) // a file's name may be the secret
		}
		if err := json.NewEncoder(answers).Encode(problem); err != nil {
			return err
		}
	}
}

var errHoldsSecret = errors.New("a secret of the task is in")

// scanDir fails if a secret is in a file's name or content, or in a symlink's target.
func scanDir(m *matcher, dir string) error {
	buffer := make([]byte, maxPatternBytes+readSize)
	err := filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || file == dir {
			return err
		}
		name, target, found := file[len(dir)+1:], "", false
		if entry.Type() == fs.ModeSymlink {
			target, err = os.Readlink(file)
		} else if entry.Type().IsRegular() {
			found, err = fileContains(m, file, buffer)
		}
		if found || m.occursIn([]byte(name)) || m.occursIn([]byte(target)) {
			return fmt.Errorf("%w %s; cache a directory without that file", errHoldsSecret, name)
		}
		return err
	})
	if err != nil && !errors.Is(err, errHoldsSecret) {
		return fmt.Errorf("cannot check it for secrets: %w", err)
	}
	return err
}

func fileContains(m *matcher, name string, buffer []byte) (bool, error) {
	file, err := os.Open(name)
	if err != nil {
		return false, err
	}
	defer file.Close()
	for kept := 0; ; {
		n, err := file.Read(buffer[kept:])
		text := buffer[:kept+n]
		switch {
		case errors.Is(err, io.EOF):
			return false, nil
		case err != nil:
			return false, err
		case m.occursIn(text):
			return true, nil
		}
		kept = copy(buffer, text[max(0, len(text)-maxPatternBytes):]) // a pattern may span two reads
	}
}
