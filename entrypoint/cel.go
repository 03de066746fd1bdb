package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
)

// exitCELFalse is the exit status of the CEL evaluator for a false expression.
const exitCELFalse = 3

// evaluateCEL evaluates an expression by running the cel binary next to this program. parts
// alternates between expression text and result values.
func evaluateCEL(parts []string) (bool, error) {
	program := filepath.Join(filepath.Dir(os.Args[0]), "cel")
	pid, err := syscall.ForkExec(program, append([]string{program}, parts...), &syscall.ProcAttr{Files: []uintptr{0, 1, 2}}) //nolint:gosec // our own binary
	if err != nil {
		return false, fmt.Errorf("when.cel: starting %s: %w", program, err)
	}
	switch waitAndReapOrphans(pid).ExitStatus() {
	case 0:
		return true, nil
	case exitCELFalse:
		return false, nil
	default:
		return false, errors.New("when.cel: the expression could not be evaluated")
	}
}
