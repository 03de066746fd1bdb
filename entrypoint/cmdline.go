package main

import (
	"os"
	"strings"
	"unsafe"
)

// hideScriptFromCmdline returns a copy of the arguments and erases the values of -script and
// -script_gzip from the process's command line. Otherwise `pgrep -f word` in a script would match
// this process whenever the script contains the word.
func hideScriptFromCmdline() []string {
	args := make([]string, len(os.Args))
	for i, arg := range os.Args {
		args[i] = strings.Clone(arg)
	}
	for i := 1; i+1 < len(args) && args[i] != "-entrypoint"; i++ {
		if args[i] == "-script" || args[i] == "-script_gzip" {
			// On Linux, os.Args points into the memory that /proc/PID/cmdline shows.
			clear(unsafe.Slice(unsafe.StringData(os.Args[i+1]), len(os.Args[i+1]))) //nolint:gosec // the memory is writable, and later code reads only copies
		}
	}
	return args[1:]
}
