package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
)

var errNotFound = errors.New("not found in the image")

// lookPath resolves a command like execvp: it searches path for a name that has no slash.
func lookPath(name, path string) (string, error) {
	if strings.ContainsRune(name, '/') {
		return name, checkExecutable(name)
	}
	var firstErr error
	for _, dir := range filepath.SplitList(path) {
		if dir == "" {
			dir = "." // POSIX: an empty element is the working directory
		}
		file := filepath.Join(dir, name)
		if !strings.ContainsRune(file, '/') {
			file = "./" + file
		}
		switch err := checkExecutable(file); {
		case err == nil:
			return file, nil
		case !errors.Is(err, errNotFound) && firstErr == nil:
			firstErr = err
		}
	}
	if firstErr != nil {
		return "", firstErr
	}
	return "", fmt.Errorf("command %q not found in the image's PATH=%s", name, path)
}

func checkExecutable(file string) error {
	info, err := os.Stat(file)
	switch {
	case errors.Is(err, syscall.EACCES):
		return fmt.Errorf("command %q: a parent directory is not accessible to user %d", file, os.Getuid())
	case err != nil: // missing file, symlink loop, or a parent that is not a directory
		return fmt.Errorf("command %q %w", file, errNotFound)
	case info.IsDir():
		return fmt.Errorf("command %q is a directory", file)
	}
	const executeOK = 1 // X_OK in access(2)
	if syscall.Access(file, executeOK) != nil {
		return fmt.Errorf("command %q is not executable for user %d: its mode is %v", file, os.Getuid(), info.Mode())
	}
	return nil
}

// explainExecError turns an execve error into a helpful message. The file is known to exist, so
// ENOENT means that its interpreter or dynamic loader is missing.
func explainExecError(file string, err error) error {
	interpreter, isScript := readShebang(file)
	switch {
	case errors.Is(err, syscall.ENOENT) && isScript && checkExecutable(interpreter) != nil:
		return fmt.Errorf("the script's first line asks for the interpreter %q, which the image does not have%s", interpreter, carriageReturnHint(interpreter))
	case errors.Is(err, syscall.ENOENT):
		return fmt.Errorf("command %q exists, but the image lacks the dynamic loader for it or its interpreter (a glibc binary in a musl image?)", file)
	case errors.Is(err, syscall.ENOEXEC):
		return fmt.Errorf("command %q is neither a program for %s nor a script with a #! line", file, runtime.GOARCH)
	case errors.Is(err, syscall.EACCES) && isScript:
		return fmt.Errorf("the script's first line asks for the interpreter %q, which cannot be executed", interpreter)
	default:
		return fmt.Errorf("starting %q: %w", file, err)
	}
}

// readShebang returns the interpreter in a file's #! line, and whether the file has such a line.
func readShebang(file string) (string, bool) {
	f, err := os.Open(file)
	if err != nil {
		return "", false
	}
	defer f.Close()
	// The kernel reads 256 bytes and does not require a newline.
	line, _ := bufio.NewReader(io.LimitReader(f, 256)).ReadString('\n')
	line, isScript := strings.CutPrefix(strings.TrimSuffix(line, "\n"), "#!")
	interpreter, _, _ := strings.Cut(strings.Trim(line, " \t"), " ")
	return interpreter, isScript
}

func carriageReturnHint(interpreter string) string {
	if strings.HasSuffix(interpreter, "\r") {
		return `: the script has Windows line endings; convert them from CRLF to LF`
	}
	return ""
}
