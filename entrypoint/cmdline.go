package main

import (
	"os"
	"strings"
	"unsafe"

	"millrace/internal/formats/podflag"
)

// hideFlagsFromCmdline returns a copy of the arguments and erases -script, -script_gzip and -mask,
// with their values, from the process's command line. Otherwise `pkill -f word` would match this
// process whenever the script or the path of a Secret contains the word.
func hideFlagsFromCmdline() []string {
	args := make([]string, len(os.Args))
	for i, arg := range os.Args {
		args[i] = strings.Clone(arg)
	}
	for i := 1; i+1 < len(args) && args[i] != podflag.Entrypoint; i++ {
		if args[i] == podflag.Script || args[i] == podflag.ScriptGzip || args[i] == podflag.Mask {
			for _, arg := range os.Args[i : i+2] { // on Linux, os.Args points into the memory that /proc/PID/cmdline shows
				clear(unsafe.Slice(unsafe.StringData(arg), len(arg))) //nolint:gosec // the memory is writable, and later code reads only copies
			}
		}
	}
	return args[1:]
}
