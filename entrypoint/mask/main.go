// Mask replaces secrets with *** in a step's log. It is separate from the entrypoint so that other
// steps do not load it, and so that the step's processes cannot read the secrets that it holds.
//
//	command ──stdout, stderr──▶ mask filter ──▶ the container's log
//
// The entrypoint starts the first form. A step runs the second, to register a value. The container that saves build caches
// runs the third, to look for the secrets of all steps in files; see serveScans.
//
//	mask filter [-last | -alone] [-message FILE] [-explain] [-all] [-value VALUE]... [-public PATH=COPY]... [PATH]...
//	mask < VALUE
//	mask scan -state DIRECTORY [-only_named] [-value VALUE]... [-public PATH=COPY]... [PATH]...
//
// The first and the third form get their arguments in the variables MILLRACE_MASK_ARG_0, MILLRACE_MASK_ARG_1 and so on,
// so that a step's `pkill -f` cannot match them.
//
// # Protocol
//
//  1. The secrets are the files at or below each PATH, the variables whose names start with
//     MILLRACE_SECRET_N_, each VALUE and the registered values. With -public, a file that has the same content
//     at or below COPY is no secret. Without -all, nor is what a [publicFinder] recognizes.
//  2. The filters of a pod start in the order of their steps, before any command runs. Each takes the
//     earlier steps' secrets from the state directory and leaves them, with its own, for the next
//     filter. With -last, it leaves nothing. With -alone, as in a sidecar, it does not use the state directory.
//  3. The filter copies descriptor 3 to its standard output, and 4 to its standard error. After each
//     read it looks for changed secrets, so a value is known before any output that contains it is
//     copied. It never forgets a value.
//  4. Standard input receives the step's results, as a termination message. At its end, the filter
//     copies the remaining output without waiting for background processes.
//  5. The filter writes one byte to descriptor 5 when it is ready. When it has copied all output, it writes a
//     line with the marks of the secrets in the results; see package secretmarks. After an error it copies nothing more.
//  6. The filter adds its own remarks to the log only with -explain.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"millrace/internal/base/secretmarks"
)

// The descriptors that the entrypoint passes to the filter.
const (
	commandStdoutFD = 3
	commandStderrFD = 4
	progressFD      = 5
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		logf("%v", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	stateDir := filepath.Join(program, "../../mask") // /tekton/mask, for /tekton/bin/mask
	if len(args) > 0 {
		return errors.New(`$MILLRACE_MASK takes no arguments; pass the value on standard input, as in: token=$(get-token | "$MILLRACE_MASK")`)
	}
	if args = argsFromEnvironment(); len(args) > 0 && args[0] == "filter" {
		return runFilter(stateDir, args[1:])
	} else if len(args) > 0 && args[0] == "scan" {
		return runScan(args[1:])
	}
	return register(stateDir, os.Stdin, os.Stdout)
}

func argsFromEnvironment() (args []string) {
	for {
		arg, ok := os.LookupEnv(fmt.Sprintf("MILLRACE_MASK_ARG_%d", len(args)))
		if !ok {
			return args
		}
		args = append(args, arg)
	}
}

func runFilter(stateDir string, args []string) error {
	// A step may signal every process in its container, and the log may be closed.
	signal.Ignore(syscall.SIGTERM, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGHUP, syscall.SIGPIPE)
	// This process holds secrets that its own step was not given. Reading its memory now needs CAP_SYS_PTRACE.
	if err := unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0); err != nil {
		return os.NewSyscallError("prctl", err)
	}
	flags := flag.NewFlagSet("filter", flag.ContinueOnError)
	last := flags.Bool("last", false, "this is the pod's last step")
	alone := flags.Bool("alone", false, "share no secrets with the steps")
	explain := flags.Bool("explain", false, "log what is not masked")
	all := flags.Bool("all", false, "also mask user names, host names and the other parts of a Secret that are usually public")
	message := flags.String("message", "", "a sidecar's termination message, which is masked at the end")
	given, err := parseSources(flags, args)
	if err != nil {
		return err
	}
	if *alone {
		stateDir = ""
	}
	known := newSecrets(stateDir)
	known.explain, known.public.disabled = *explain, *all
	given.addTo(known)
	if err := known.load(*last); err != nil {
		return err
	}
	if _, err := unix.Write(progressFD, []byte{0}); err != nil {
		return err
	}
	inResults, err := filterOutput(known)
	if err != nil {
		return err
	}
	if err := maskMessage(*message, known); err != nil {
		return err
	}
	_, err = fmt.Fprintln(os.NewFile(progressFD, "progress"), secretmarks.Of(inResults...))
	return err
}

func runScan(args []string) error {
	flags := flag.NewFlagSet("scan", flag.ContinueOnError)
	stateDir := flags.String("state", "", "the `directory` with the registered values")
	onlyNamed := flags.Bool("only_named", false, "look only at the files that a request names")
	given, err := parseSources(flags, args)
	if err != nil {
		return err
	}
	for _, v := range given.volumes {
		v.foreign = true
	}
	known := newSecrets(*stateDir)
	known.patternsOf = patternsInFiles
	given.addTo(known)
	return serveScans(known, *onlyNamed, os.Stdin, os.Stdout)
}

// sources holds the secrets that the arguments name.
type sources struct {
	values  []string
	volumes []*volume
}

// addTo adds these secrets and those in the environment.
func (given sources) addTo(known *secrets) {
	known.volumes = given.volumes
	known.addVariables(os.Environ())
	for _, value := range given.values {
		known.add("", value)
	}
}

// parseSources parses the arguments with the flags -value and -public added.
func parseSources(flags *flag.FlagSet, args []string) (given sources, _ error) {
	publicCopies := map[string]string{}
	flags.Func("value", "a `secret` from an earlier task's result", func(value string) error {
		given.values = append(given.values, value)
		return nil
	})
	flags.Func("public", "`PATH=COPY`: the files of PATH that are also in COPY are not secret", func(value string) error {
		original, duplicate, ok := strings.CutLast(value, "=")
		if !ok {
			return errors.New("want PATH=COPY")
		}
		publicCopies[original] = duplicate
		return nil
	})
	if err := flags.Parse(args); err != nil {
		return given, err
	}
	for _, path := range flags.Args() {
		given.volumes = append(given.volumes, &volume{path: path, publicCopy: publicCopies[path]})
	}
	return given, nil
}

// logf writes to the step's log, with the entrypoint's prefix.
func logf(format string, args ...any) {
	fmt.Fprintf(os.Stderr, "entrypoint: "+format+"\n", args...)
}
