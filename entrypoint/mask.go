package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"millrace/internal/formats/podflag"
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
// A step's `kill -9 -1` or the OOM killer can end the filter. Another one then takes over, and the output waits in its pipes meanwhile.
// If no filter can run, the output is discarded. The command neither fails nor reveals a secret.
type logFilter struct {
	env     []string
	log     [2]int // the container's stdout and stderr
	outputs [2]int // the read ends of the command's stdout and stderr
	backup  [2]int // the sockets in which a filter leaves its state

	holdsOthersSecrets bool // the backup has secrets of earlier steps, and the node lets a command attach a debugger to its parent

	end    []byte // what the filter gets after the command; set before ended is closed
	ended  chan struct{}
	report chan string // receives the filter's last line, or "" if no filter could run
}

// A filter is restarted after restartDelay, which lets the kernel free the memory of an OOM victim. It has maxTries to get ready or to finish.
const (
	restartDelay = 20 * time.Millisecond
	maxTries     = 100
)

// startLogFilter starts the filter with these arguments.
func startLogFilter(args []string) (*logFilter, error) {
	var stdout, stderr [2]int // the read and the write end of each pipe
	for _, pipe := range []*[2]int{&stdout, &stderr} {
		if err := syscall.Pipe2(pipe[:], syscall.O_CLOEXEC); err != nil {
			return nil, err
		}
		_ = syscall.Fchmod(pipe[1], 0o622) // a command that changes its user may open /dev/stdout
	}
	writeEnds := [2]int{stdout[1], stderr[1]}
	if terminal, ok := openTerminalLike(1); ok {
		stdout, writeEnds = terminal, [2]int{terminal[1], terminal[1]}
	}
	f := &logFilter{env: takeFilterEnv(args), outputs: [2]int{stdout[0], stderr[0]}, ended: make(chan struct{}), report: make(chan string, 1)}
	var err error
	if f.backup, err = syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_DGRAM|syscall.SOCK_CLOEXEC, 0); err != nil {
		return nil, err
	}
	for i, writeEnd := range writeEnds {
		if f.log[i], err = syscall.Dup(i + 1); err == nil {
			syscall.CloseOnExec(f.log[i])
			err = syscall.Dup3(writeEnd, i+1, 0)
		}
		if err != nil {
			return nil, err
		}
	}
	started := make(chan struct{}, 2)
	go f.supervise(started)
	<-started
	return f, nil
}

func maskProgram() string { return filepath.Join(filepath.Dir(os.Args[0]), "mask") }

// takeFilterEnv returns the filter's environment, and removes the copies of secret variables from this process's.
func takeFilterEnv(args []string) []string {
	// The filter's memory counts toward the step's limit, and must not grow with the node's number of cores. The first value of a name counts.
	env := strings.Fields("GOMAXPROCS=1 GOGC=25 GOMEMLIMIT=off GODEBUG= GOTRACEBACK=none")
	for i, arg := range args { // in a command line, `pkill -f` would match the paths
		env = append(env, fmt.Sprintf("MILLRACE_MASK_ARG_%d=%s", i, arg))
	}
	for _, variable := range os.Environ() {
		env = append(env, variable)
		if name, _, _ := strings.Cut(variable, "="); isSecretCopy(name) {
			_ = os.Unsetenv(name) // never fails on Linux
		}
	}
	return env
}

// supervise runs filters until one has finished. It signals started when the first is ready or has failed. If no filter can run, it
// discards the output, so that the command does not block.
func (f *logFilter) supervise(started chan<- struct{}) {
	line, problem := f.runFilter(started)
	hasBackup := problem == killed // without it, another filter would lack the secrets of the earlier steps
	for tries := 0; hasBackup && restartMayHelp(problem) && tries < maxTries; tries++ {
		time.Sleep(restartDelay) //nolint:forbidigo // nothing may end this wait, because the log still needs a filter
		line, problem = f.runFilter(nil)
		select {
		case <-f.ended:
		default:
			if problem == killed { // it was ready, so it has made progress
				tries = 0
			}
		}
	}
	if problem != "" {
		_, _ = syscall.Write(f.log[1], []byte("entrypoint: the rest of the log is left out, because the process that masks secrets "+problem+"\n"))
		for _, fd := range f.outputs {
			go func() { _, _ = io.Copy(io.Discard, os.NewFile(uintptr(fd), "")) }()
		}
	}
	f.report <- line
	started <- struct{}{}
}

// These are the ways in which a filter ends early.
const (
	killed      = "was killed"
	killedEarly = "was killed as it started"
	failed      = "has failed" // it has logged the error, which another filter would have too
	cannotStart = "cannot start: "
)

func restartMayHelp(problem string) bool { return problem != "" && problem != failed }

// runFilter runs one filter until it exits, and returns its last line.
func (f *logFilter) runFilter(ready chan<- struct{}) (line, problem string) {
	// One socket carries the step's end to the filter, and the filter's progress back.
	ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return "", cannotStart + err.Error()
	}
	attr := &syscall.ProcAttr{Env: f.env, Sys: &syscall.SysProcAttr{Setpgid: true}}
	for _, fd := range []int{ends[1], f.log[0], f.log[1], f.outputs[0], f.outputs[1], f.backup[0], f.backup[1]} {
		attr.Files = append(attr.Files, uintptr(fd))
	}
	_, err = syscall.ForkExec(maskProgram(), []string{maskProgram()}, attr)
	_ = syscall.Close(ends[1])
	socket := os.NewFile(uintptr(ends[0]), "")
	defer socket.Close()
	if err != nil {
		return "", cannotStart + err.Error()
	}
	go func() {
		<-f.ended
		_, _ = socket.Write(f.end) // fails only if the filter has stopped
	}()
	const failedByte, protectByte = 1, 2
	first := make([]byte, 1)
	if n, _ := socket.Read(first); n == 0 {
		return "", killedEarly
	} else if first[0] == failedByte {
		return "", failed
	} else if ready != nil {
		f.holdsOthersSecrets = first[0] == protectByte
		ready <- struct{}{}
	}
	switch report, _ := io.ReadAll(socket); { // an error leaves the line incomplete
	case bytes.HasSuffix(report, []byte{failedByte}):
		return "", failed
	case bytes.HasSuffix(report, []byte("\n")):
		return string(report[:len(report)-1]), ""
	default:
		return "", killed
	}
}

// stop waits until the filter has copied all output and made its checks. It returns the filter's last line, or "".
// Later messages go straight to the log, because the controller must get an oversized termination message unchanged.
func (f *logFilter) stop(results []messageEntry, started int64) string {
	f.end = []byte(`{"results":` + string(encodeJSON(results)) + `,"started":` + strconv.FormatInt(started, 10) + "}")
	close(f.ended)
	line := <-f.report
	_, _ = syscall.Dup3(f.log[0], 1, 0), syscall.Dup3(f.log[1], 2, 0) // both descriptors are open
	return line
}

// A masker runs a step's logFilter, and has it check the step's results for secrets.
type masker struct {
	args    []string // the arguments of the filter; nil turns masking off
	layout  *stepLayout
	results *resultStore
	filter  *logFilter // nil until start has succeeded
}

func (m *masker) addFlags(f podflag.Set) {
	f.Func(podflag.Mask, "mask secrets in the log, with this `argument` for the program mask; may be repeated", repeatedFlag(&m.args))
}

// start sends all further output through the filter. It does nothing if the step has no -mask flag.
func (m *masker) start(hermetic bool, signals <-chan os.Signal) error {
	if m.args == nil {
		return nil
	}
	// Each filter takes the earlier steps' secrets from the one before it.
	err := m.layout.awaitPreviousStart(signals)
	if err != nil {
		return err
	}
	m.filter, err = startLogFilter(m.args)
	if err == nil && m.filter.holdsOthersSecrets && !hermetic { // a hermetic command is in another user namespace, so it cannot attach
		_, _, _ = syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_DUMPABLE, 0, 0) // it cannot fail with these arguments
	}
	return errors.Join(err, os.Setenv("MILLRACE_MASK", maskProgram()))
}

// stop adds to exit what the filter has found in the step's results, and in the files that have changed since started.
func (m *masker) stop(exit stepExit, started int64, terminationPath string) stepExit {
	if m.filter == nil {
		return exit
	}
	var results []messageEntry
	if exit.commandRan {
		results = m.newResults(terminationPath)
	}
	exit.secrets = m.filter.stop(results, started)
	marks, _, checked := strings.Cut(exit.secrets, "\t")
	exit.hasSecrets = marks != "" || !checked && len(results) > 0
	if exit.hasSecrets && m.results.inSidecar {
		_ = overwriteFile(m.layout.postFile+secretsSuffix, "") // if this fails, so does the post file, and the sidecar prints nothing
	}
	return exit
}

// newResults returns the results that the command has written, to files or to the termination message.
func (m *masker) newResults(terminationPath string) (results []messageEntry) {
	for _, file := range m.results.files() {
		content, _, err := m.results.readFile(file.path, file.symlinkCheckDepth)
		if err != nil {
			continue // recordExit reports the error
		}
		if isInherited := file.kind.isTaskLevel() && asUTF8(content) == m.results.inherited[file.name]; !isInherited {
			results = append(results, messageEntry{Key: file.name, Value: string(content)})
		}
	}
	message, _ := readRegularFile(terminationPath, maxCommandMessageBytes)
	written, _ := m.results.filterDeclared(message)
	return append(results, written...)
}
