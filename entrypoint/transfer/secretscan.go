package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"sync"
)

// A secretScanner is the process "mask scan"; see the program entrypoint/mask. It runs as long as the steps, so that it
// also knows the earlier values of a Secret that changes.
type secretScanner struct {
	mu       sync.Mutex
	process  *exec.Cmd
	requests io.WriteCloser
	answers  *json.Decoder
	err      error
}

// startSecretScanner runs a program with arguments. It returns nil, which accepts every directory, if there are none.
func startSecretScanner(ctx context.Context, command []string) *secretScanner {
	if len(command) == 0 {
		return nil
	}
	s := &secretScanner{process: exec.CommandContext(ctx, command[0])}
	s.process.Env, s.process.Stderr = append(os.Environ(), "GOMAXPROCS=1", "GOGC=25"), os.Stderr
	for i, arg := range command[1:] {
		s.process.Env = append(s.process.Env, fmt.Sprintf("MILLRACE_MASK_ARG_%d=%s", i, arg))
	}
	requests, inErr := s.process.StdinPipe()
	answers, outErr := s.process.StdoutPipe()
	if s.err = errors.Join(inErr, outErr); s.err == nil {
		s.requests, s.answers, s.err = requests, json.NewDecoder(answers), s.process.Start()
	}
	return s
}

// check fails if one of the named files in dir contains a secret, or if that cannot be ruled out.
func (s *secretScanner) check(ctx context.Context, dir string, names []string) error {
	if s == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	problem, request := "", []string{dir}
	for _, name := range names {
		request = append(request, strconv.Quote(name))
	}
	if s.err == nil {
		defer context.AfterFunc(ctx, func() { _ = s.process.Process.Kill() })()
		if s.err = json.NewEncoder(s.requests).Encode(request); s.err == nil {
			s.err = s.answers.Decode(&problem)
		}
	}
	switch {
	case s.err != nil:
		return fmt.Errorf("cannot check it for secrets: %w", errors.Join(ctx.Err(), s.err))
	case problem != "":
		return errors.New(problem)
	}
	return nil
}

func (s *secretScanner) stop() {
	if s != nil && s.process.Process != nil {
		_, _ = s.requests.Close(), s.process.Wait() // check has reported any error that matters
	}
}
