package cputime_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"millrace/test/util/cputime"
)

// stdoutTB is a testing.TB that prints errors to stdout.
type stdoutTB struct{ testing.TB }

func (stdoutTB) Helper()                           {}
func (stdoutTB) Errorf(format string, args ...any) { fmt.Printf(format+"\n", args...) }

// This example limits the CPU time for scanning a megabyte of unclosed variable references.
func ExampleWithin() {
	text := strings.Repeat("$(", 1<<19)
	cputime.Within(stdoutTB{}, 2*time.Second, "a megabyte of brackets", func() { fmt.Println(strings.Count(text, "$(")) })
	// Output: 524288
}
