// Local is the pod's side of millrace run. The command line runs it with exec, to copy files and to debug a step. Git runs it as a proxy.
// It is separate from the entrypoint, which every step loads.
//
//	local idle           keeps a container running until a signal arrives, or until local stop
//	local stop           ends the container's idle command
//	local unpack DIR     extracts standard input into DIR, and then prints the number of files
//	local blank DIR      describes an empty volume as JSON, and fails if DIR has files
//	local sync DIR SEED  makes DIR equal to a list on standard input, asking for the files that DIR and the optional SEED lack
//	local share DIR      makes DIR writable by every user
//	local pack PATH      writes a file or a directory's contents to standard output
//	local paused         succeeds if this container's step is paused after a failure
//	local shell ADVICE   starts a shell in the paused step's environment, or prints ADVICE if there is none
//	local continue       resumes the paused step as if it had succeeded
//	local fail           resumes the paused step with its failure
//	local HOST PORT      serves the uploaded repository to git; see package redirect
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/term"

	"millrace/internal/files/uploads"
	"millrace/internal/formats/redirect"
	"millrace/internal/formats/steplog"
)

// pauseDir is the value of the entrypoint's flag -pause_dir.
const pauseDir = "/tekton/pause"

func main() {
	if err := run(os.Args[1:], pauseDir, os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string, pauseDir string, stdin io.Reader, stdout io.Writer) error {
	command, argument := "", ""
	if len(args) > 0 {
		command, argument = args[0], strings.Join(args[1:], " ")
	}
	switch command {
	case "idle":
		return idle()
	case "stop":
		return os.WriteFile(stopFile, nil, 0o644)
	case "unpack":
		extracted, err := uploads.Extract(stdin, argument, uploads.Trusted)
		if err == nil {
			_, err = fmt.Fprint(stdout, extracted.Files)
		}
		return err
	case "blank":
		blank, err := uploads.DescribeBlank(argument)
		if err != nil {
			return err
		}
		return json.NewEncoder(stdout).Encode(blank)
	case "sync":
		dirs := slices.Concat(args[1:], []string{"", ""})
		return uploads.Receive(stdin, stdout, dirs[0], dirs[1])
	case "share":
		return os.Chmod(argument, 0o777)
	case "pack":
		tree, err := uploads.Scan(argument, nil)
		if err != nil {
			return err
		}
		return tree.Write(stdout, nil)
	case redirect.Host:
		return serveGit(os.Getenv(redirect.DirVariable), os.Getenv(redirect.FetchedVariable), stdin, stdout)
	case "paused", "shell", "continue", "fail":
		return debug(command, argument, pauseDir)
	default:
		return errors.New("usage: local idle | stop | unpack DIR | blank DIR | sync DIR [SEED] | share DIR | pack PATH | " +
			"paused | shell ADVICE | continue | fail")
	}
}

// stopFile is the file that the subcommand "stop" creates to make the subcommand "idle" exit. Every user can write to the volume that holds it.
const stopFile = "/tekton/home/.stop-idle"

func idle() error {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	for {
		if _, err := os.Stat(stopFile); err == nil {
			return nil
		}
		select {
		case <-signals:
			return errors.New("stopped by a signal")
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// debug runs a subcommand, such as "shell" or "continue", for a paused step. The file "state" in pauseDir holds the step's working directory
// and environment, separated by NUL bytes. The step stays paused until that file is renamed to "resume" or "resume.err".
func debug(command, advice, pauseDir string) error {
	stateFile := filepath.Join(pauseDir, "state")
	state, err := os.ReadFile(stateFile)
	if err != nil {
		return fmt.Errorf("this step is %s: %w", steplog.NotPaused, err)
	}
	switch command {
	case "continue":
		return os.Rename(stateFile, filepath.Join(pauseDir, "resume"))
	case "fail":
		return os.Rename(stateFile, filepath.Join(pauseDir, "resume.err"))
	case "shell":
		fields := strings.Split(string(state), "\x00")
		return startShell(fields[0], fields[1:], advice)
	default:
		return nil
	}
}

func startShell(dir string, env []string, advice string) error {
	if err := os.Chdir(dir); err != nil {
		fmt.Fprintln(os.Stderr, "cannot enter the step's working directory:", err)
	}
	for name, value := range map[string]string{"TERM=": os.Getenv("TERM"), "PS1=": "$PWD> "} {
		if !slices.ContainsFunc(env, func(v string) bool { return strings.HasPrefix(v, name) }) {
			env = append(env, name+value)
		}
	}
	// The terminal's size arrives just after the command starts. A shell that starts earlier draws its prompt twice.
	for range 100 {
		if width, _, err := term.GetSize(int(os.Stdin.Fd())); err != nil || width > 0 {
			break
		}
		<-time.After(20 * time.Millisecond)
	}
	for _, name := range []string{"bash", "sh", "/bin/sh", "/busybox/sh"} {
		if shell, err := exec.LookPath(name); err == nil {
			return syscall.Exec(shell, []string{name}, env)
		}
	}
	return errors.New(advice)
}
