package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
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

// A logFilter is the process that masks secrets in the log; see the program entrypoint/mask. While it runs, this process's
// stdout and stderr lead to it. It therefore also gets the entrypoint's own messages and the copies of -stdout_path.
//
// If the filter cannot start or is killed, the output is discarded. The command neither fails nor reveals a secret.
type logFilter struct {
	log     [2]int // the container's stdout and stderr
	results *os.File
	marks   chan string // receives the filter's last line, or "" if it has stopped early
}

// startLogFilter starts the filter with these arguments.
func startLogFilter(args []string) (*logFilter, error) {
	var stdout, stderr, results, progress [2]int // the read and the write end of each pipe
	for _, pipe := range []*[2]int{&stdout, &stderr, &results, &progress} {
		if err := syscall.Pipe2(pipe[:], syscall.O_CLOEXEC); err != nil {
			return nil, err
		}
		_ = syscall.Fchmod(pipe[1], 0o622) // a command that changes its user may open /dev/stdout
	}
	outputs := [2]int{stdout[1], stderr[1]}
	if terminal, ok := openTerminalLike(1); ok {
		stdout, outputs = terminal, [2]int{terminal[1], terminal[1]}
	}
	startErr := spawnLogFilter(args, results[0], 1, 2, stdout[0], stderr[0], progress[1])
	_, _ = syscall.Close(results[0]), syscall.Close(progress[1]) // only the filter uses these ends
	f := &logFilter{results: os.NewFile(uintptr(results[1]), ""), marks: make(chan string, 1)}
	reports := os.NewFile(uintptr(progress[0]), "")
	_, _ = reports.Read(make([]byte, 1)) // the filter is ready, or has stopped
	for i, output := range outputs {
		var err error
		if f.log[i], err = syscall.Dup(i + 1); err == nil {
			syscall.CloseOnExec(f.log[i])
			err = syscall.Dup3(output, i+1, 0)
		}
		if err != nil {
			return nil, err
		}
	}
	go f.watch(reports, startErr, stdout[0], stderr[0])
	return f, nil
}

func maskProgram() string { return filepath.Join(filepath.Dir(os.Args[0]), "mask") }

func spawnLogFilter(args []string, fds ...int) error {
	// The filter's memory counts toward the step's limit, and must not grow with the node's number of cores.
	attr := &syscall.ProcAttr{Env: []string{"GOMAXPROCS=1", "GOGC=25"}, Sys: &syscall.SysProcAttr{Setpgid: true}}
	for _, fd := range fds {
		attr.Files = append(attr.Files, uintptr(fd))
	}
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); isSecretCopy(name) {
			attr.Env = append(attr.Env, variable)
			_ = os.Unsetenv(name) // never fails on Linux
		}
	}
	for i, arg := range args { // in a command line, `pkill -f` would match the paths
		attr.Env = append(attr.Env, fmt.Sprintf("MILLRACE_MASK_ARG_%d=%s", i, arg))
	}
	_, err := syscall.ForkExec(maskProgram(), []string{maskProgram()}, attr)
	return err
}

// watch waits until the filter exits. If that is too early, it discards the output, so that the command does not block.
func (f *logFilter) watch(reports *os.File, startErr error, outputs ...int) {
	line, _ := io.ReadAll(reports) // an error leaves the line incomplete
	if bytes.HasSuffix(line, []byte("\n")) {
		f.marks <- string(line)
		return
	}
	cause := "has stopped"
	if startErr != nil {
		cause = "cannot start: " + startErr.Error()
	}
	_, _ = syscall.Write(f.log[1], []byte("entrypoint: the rest of the log is left out, because the process that masks secrets "+cause+"\n"))
	for _, fd := range outputs {
		go func() { _, _ = io.Copy(io.Discard, os.NewFile(uintptr(fd), "")) }()
	}
	f.marks <- ""
}

// stop waits until the filter has copied all output and checked the results. It returns the marks of their secrets, if it could check them.
// Later messages go straight to the log, because the controller must get an oversized termination message unchanged.
func (f *logFilter) stop(results []messageEntry) (marks string, checked bool) {
	_, _ = f.results.Write(encodeJSON(results)) // the writes fail only if the filter has stopped
	_ = f.results.Close()
	line := <-f.marks
	_, _ = syscall.Dup3(f.log[0], 1, 0), syscall.Dup3(f.log[1], 2, 0) // both descriptors are open
	return strings.TrimSpace(line), line != ""
}

// startMasking returns nil if the step has no -mask flag.
func (s *stepRunner) startMasking(signals <-chan os.Signal) (*logFilter, error) {
	if s.maskArgs == nil {
		return nil, nil //nolint:nilnil // stopMasking accepts nil
	}
	// Each filter takes the earlier steps' secrets from the one before it.
	if err := s.awaitPreviousStart(signals); err != nil {
		return nil, err
	}
	f, err := startLogFilter(s.maskArgs)
	return f, errors.Join(err, os.Setenv("MILLRACE_MASK", maskProgram()))
}

// stopMasking adds to exit what the filter has found in the step's results.
func (s *stepRunner) stopMasking(f *logFilter, exit stepExit) stepExit {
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
	marks, checked := f.stop(results)
	exit.secretMarks, exit.hasSecrets = marks, marks != "" || !checked && len(results) > 0
	if exit.hasSecrets && s.resultsInSidecar {
		_ = overwriteFile(s.postFile+secretsSuffix, "") // if this fails, so does the post file, and the sidecar prints nothing
	}
	return exit
}
