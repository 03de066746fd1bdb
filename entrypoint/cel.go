package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
)

// exitFalse is the exit status of the CEL evaluator for a false expression.
const exitFalse = 3

// evaluateCEL runs the cel binary next to this program. Its package documentation describes parts.
func evaluateCEL(parts []string) (bool, error) {
	program := filepath.Join(filepath.Dir(os.Args[0]), "cel")
	pid, err := syscall.ForkExec(program, append([]string{program}, parts...), &syscall.ProcAttr{Files: []uintptr{0, 1, 2}}) //nolint:gosec // our own program, started without a shell
	if err != nil {
		return false, fmt.Errorf("when.cel: starting %s: %w", program, err)
	}
	switch reap(pid).ExitStatus() {
	case 0:
		return true, nil
	case exitFalse:
		return false, nil
	default:
		return false, errors.New("when.cel: the expression could not be evaluated")
	}
}
