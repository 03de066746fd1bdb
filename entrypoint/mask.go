package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// isSecretCopy reports whether a variable's name starts with MILLRACE_SECRET_N_. Only the log filter may get those variables.
func isSecretCopy(name string) bool {
	numbered, ok := strings.CutPrefix(name, "MILLRACE_SECRET_")
	rest := strings.TrimLeft(numbered, "0123456789")
	return ok && rest != numbered && strings.HasPrefix(rest, "_")
}

var errFilterStopped = errors.New("the process that masks secrets has stopped, so the log may be incomplete")

// A logFilter is the process that masks secrets in the log; see the program entrypoint/mask. While it runs, this process's
// stdout and stderr lead to it. It therefore also gets the entrypoint's own messages and the copies of -stdout_path.
type logFilter struct {
	log      [2]int // the container's stdout and stderr
	results  *os.File
	progress *os.File
}

// startLogFilter returns nil if the step has no -mask flag.
func (s stepRunner) startLogFilter(signals <-chan os.Signal) (*logFilter, error) {
	if s.maskArgs == nil {
		return nil, nil //nolint:nilnil // stopLogFilter accepts nil
	}
	// Each filter takes the earlier steps' secrets from the one before it.
	if err := s.awaitPreviousStart(signals); err != nil {
		return nil, err
	}
	var stdout, stderr, results, progress [2]int // the read and the write end of each pipe
	for _, pipe := range []*[2]int{&stdout, &stderr, &results, &progress} {
		if err := syscall.Pipe2(pipe[:], syscall.O_CLOEXEC); err != nil {
			return nil, err
		}
	}
	program := filepath.Join(filepath.Dir(os.Args[0]), "mask")
	// The filter's memory counts toward the step's limit, and must not grow with the node's number of cores.
	attr := &syscall.ProcAttr{Env: []string{"GOMAXPROCS=1", "GOGC=25"}, Sys: &syscall.SysProcAttr{Setpgid: true}}
	for _, fd := range []int{results[0], 1, 2, stdout[0], stderr[0], progress[1]} {
		attr.Files = append(attr.Files, uintptr(fd))
	}
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); isSecretCopy(name) {
			attr.Env = append(attr.Env, variable)
			_ = os.Unsetenv(name) // never fails on Linux
		}
	}
	for i, arg := range s.maskArgs { // in a command line, `pkill -f` would match the paths
		attr.Env = append(attr.Env, fmt.Sprintf("MILLRACE_MASK_ARG_%d=%s", i, arg))
	}
	_, err := syscall.ForkExec(program, []string{program}, attr) //nolint:gosec // our own binary
	for _, fd := range []int{results[0], stdout[0], stderr[0], progress[1]} {
		_ = syscall.Close(fd) // only the filter uses these ends
	}
	if err != nil {
		return nil, fmt.Errorf("masking secrets: starting %s: %w", program, err)
	}
	f := &logFilter{results: os.NewFile(uintptr(results[1]), ""), progress: os.NewFile(uintptr(progress[0]), "")}
	if !f.reportsProgress() {
		return nil, errors.New("its secrets cannot be masked")
	}
	for i, pipe := range []int{stdout[1], stderr[1]} {
		if f.log[i], err = syscall.Dup(i + 1); err == nil {
			syscall.CloseOnExec(f.log[i])
			err = syscall.Dup3(pipe, i+1, 0)
		}
		if err != nil {
			return nil, err
		}
	}
	return f, os.Setenv("MILLRACE_MASK", program)
}

func (f *logFilter) reportsProgress() bool {
	n, _ := f.progress.Read(make([]byte, 1))
	return n == 1
}

// stopLogFilter waits until the filter has copied all output and checked the results. It fails the step if output may be lost.
// Later messages go straight to the log, because the controller must get an oversized termination message unchanged.
func (s stepRunner) stopLogFilter(f *logFilter, exit stepExit) stepExit {
	if f == nil {
		return exit
	}
	var results []messageEntry
	for _, file := range s.resultFiles() {
		content, _, err := s.readResultFile(file.path, file.symlinkCheckDepth) // recordExit reports the error
		if err == nil && exit.commandRan && (!file.kind.isTaskLevel() || asUTF8(content) != s.inheritedResultValues[file.name]) {
			results = append(results, messageEntry{Key: file.name, Value: string(content)})
		}
	}
	if message, _ := readRegularFile(s.terminationPath, maxCommandMessageBytes); exit.commandRan { // a command can write results there too
		written, _ := s.filterDeclaredResults(message)
		results = append(results, written...)
	}
	_, err := f.results.Write(encodeJSON(results))
	finished := errors.Join(err, f.results.Close()) == nil && f.reportsProgress()
	if err := errors.Join(syscall.Dup3(f.log[0], 1, 0), syscall.Dup3(f.log[1], 2, 0)); err != nil || !finished {
		logf("%v", errors.Join(errFilterStopped, err))
		if exit.exitCode == 0 {
			exit.exitCode = exitFailed
		}
	}
	return exit
}
