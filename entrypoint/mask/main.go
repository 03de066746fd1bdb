// Mask replaces secrets with *** in a step's log. It is separate from the entrypoint so that other
// steps do not load it, and so that the step's processes cannot read the secrets that it holds.
//
//	command ──stdout, stderr──▶ mask filter ──▶ the container's log
//
// The entrypoint starts the first form. A step runs the second, to register a value. The container that saves build caches
// runs the third, to look for the secrets of all steps in files; see serveScans.
//
//	mask filter [-last | -alone] [-message FILE] [-explain] [-all] [-shared DIRECTORY=SUBPATH]... [-earlier LIST] [-search [-all_files]] SOURCES
//	mask < VALUE
//	mask scan -state DIRECTORY [-only_named] [-incomplete REASON] SOURCES
//
// SOURCES is [-value VALUE]... [-variables NAMES]... [-public PATH=COPY]... [PATH]...
//
// The first and the third form get their arguments in the variables MILLRACE_MASK_ARG_0, MILLRACE_MASK_ARG_1 and so on,
// so that a step's `pkill -f` cannot match them.
//
// # Protocol
//
//  1. The secrets are the files at or below each PATH, the variables in NAMES and those whose names start with
//     MILLRACE_SECRET_N_, each VALUE and the registered values. With -public, a file that has the same content
//     at or below COPY is no secret. Without -all, nor is what a [publicFinder] recognizes.
//     LIST locates further secrets in the -shared directories; see package secretfiles.
//  2. The filters of a pod start in the order of their steps, before any command runs. Each takes the
//     earlier steps' secrets from the state directory and leaves them, with its own, for the next
//     filter. With -last, it leaves nothing. With -alone, as in a sidecar, it does not use the state directory.
//  3. The filter copies descriptor 3 to its standard output, and 4 to its standard error. After each
//     read it looks for changed secrets, so a value is known before any output that contains it is
//     copied. It never forgets a value.
//  4. Standard input is a socket, and receives a [stepEnd]. The filter then copies the remaining output without waiting for background processes.
//  5. The filter writes a 0 to that socket when it is ready, or a 2 if the entrypoint must also make itself undumpable, and a 1
//     after an error. When it has copied all output, it writes a line with the marks
//     of the secrets in the results (see package secretmarks), a tab and, with -search, the locations of those in the changed files.
//  6. Descriptors 5 and 6 are a pair of sockets, which hold a [backup]. If a filter is killed, the next one continues from there.
//     It loses no secret and no output, but may repeat the output of the last read.
//  7. The filter adds its own remarks to the log only with -explain.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"millrace/internal/formats/podflag"
	"millrace/internal/formats/secretfiles"
	"millrace/internal/formats/secretmarks"
)

// The descriptors that the entrypoint passes to the filter.
const (
	entrypointFD    = 0
	commandStdoutFD = 3
	commandStderrFD = 4
	backupSendFD    = 5
	backupReceiveFD = 6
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
		if err = runFilter(stateDir, args[1:]); err != nil {
			logf("%v", err)
			_, _ = unix.Write(entrypointFD, []byte{1}) // otherwise the entrypoint only restarts the filter in vain
			os.Exit(1)
		}
		return nil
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
	var last, alone, explain, all bool
	var message string
	flags := podflag.NewSet("filter")
	flags.BoolVar(&last, podflag.MaskLast, false, "this is the pod's last step")
	flags.BoolVar(&alone, podflag.MaskAlone, false, "share no secrets with the steps")
	flags.BoolVar(&explain, podflag.MaskExplain, false, "log what is not masked")
	flags.BoolVar(&all, podflag.MaskAll, false, "also mask user names, host names and the other parts of a Secret that are usually public")
	flags.StringVar(&message, podflag.MaskMessage, "", "a sidecar's termination message, which is masked at the end")
	shared := defineWorkspaceFlags(flags)
	given, err := parseSources(flags, args)
	if err != nil {
		return err
	}
	if alone {
		stateDir = ""
	}
	known := newSecrets(stateDir)
	known.explain, known.public.disabled = explain, all
	if err := loadSecrets(known, given, shared, last); err != nil {
		return err
	}
	outputs, err := openOutputs(known)
	if err != nil {
		return err
	}
	ready := []byte{0}
	if len(known.borrowed) > 0 && childrenMayTrace() {
		ready[0] = 2
	}
	if _, err := unix.Write(entrypointFD, ready); err != nil {
		return err
	}
	if err := filterOutput(outputs, known); err != nil {
		return err
	}
	if err := maskMessage(message, known); err != nil {
		return err
	}
	return reportEnd(known, shared, last)
}

// childrenMayTrace reports whether the step's command could attach a debugger to the entrypoint, and so get the backup.
func childrenMayTrace() bool {
	scope, _ := os.ReadFile("/proc/sys/kernel/yama/ptrace_scope") // a kernel without Yama lacks the file
	return len(scope) == 0 || scope[0] == '0'
}

// loadSecrets gives known its secrets and its backup.
func loadSecrets(known *secrets, given sources, shared *workspaces, last bool) error {
	earlier, err := openBackup()
	if err != nil {
		return err
	}
	if earlier != nil {
		defer func(explain bool) { known.explain = explain }(known.explain)
		known.explain, known.backup = false, earlier                 // the first filter has made the remarks
		shared.allFiles = shared.allFiles || len(shared.earlier) > 0 // the step may have moved those files
		err := earlier.restore(known)
		given.addTo(known)
		return errors.Join(err, known.refresh())
	}
	given.addTo(known)
	shared.readEarlier(known)
	if err := known.load(last); err != nil {
		return err
	}
	if known.backup, err = createBackup(); err != nil {
		return err
	}
	if err := known.refresh(); err != nil {
		return err
	}
	return known.backup.publish()
}

// A stepEnd is what the entrypoint reports when the command has exited.
type stepEnd struct {
	Results []result `json:"results"`
	Started int64    `json:"started"` // when the command could start, in seconds since the epoch; 0 if it did not run
}

func reportEnd(known *secrets, shared *workspaces, last bool) error {
	var end stepEnd
	if err := json.NewDecoder(os.Stdin).Decode(&end); err != nil {
		return fmt.Errorf("reading the step's results: %w", err)
	}
	marks, locations := secretmarks.Of(secretsIn(end.Results, known)...), ""
	if shared.search && end.Started != 0 {
		locations = shared.report(known, time.Unix(end.Started, 0))
	}
	if last { // the container that saves caches needs these values, and no further command can read them
		for _, value := range known.located {
			if err := appendRegistered(known.stateDir, value); err != nil {
				return err
			}
		}
	}
	_, err := fmt.Fprintf(os.Stdin, "%s\t%s\n", marks, locations)
	return err
}

func defineWorkspaceFlags(flags podflag.Set) *workspaces {
	w := &workspaces{}
	flags.BoolVar(&w.search, podflag.MaskSearch, false, "report where the step leaves secrets in the shared directories")
	flags.BoolVar(&w.allFiles, podflag.MaskAllFiles, false, "also search the files that the step has not changed")
	flags.Func(podflag.MaskShared, "`DIRECTORY=SUBPATH`: a mount of a volume that other tasks use, with = in SUBPATH as %3D", func(value string) error {
		dir, subPath, _ := strings.CutLast(value, "=")
		w.mounts = append(w.mounts, mount{dir: filepath.Clean(dir), subPath: strings.ReplaceAll(subPath, "%3D", "=")})
		return nil
	})
	flags.Func(podflag.MaskEarlier, "the `list` of the secrets that earlier tasks have left", func(value string) error {
		w.earlier = secretfiles.Locations(value)
		return nil
	})
	return w
}

func runScan(args []string) error {
	var stateDir, incomplete string
	var onlyNamed bool
	flags := podflag.NewSet("scan")
	flags.StringVar(&stateDir, podflag.MaskState, "", "the `directory` with the registered values")
	flags.BoolVar(&onlyNamed, podflag.MaskOnlyNamed, false, "look only at the files that a request names")
	flags.StringVar(&incomplete, podflag.MaskIncomplete, "", "the `reason` why the files may have secrets that the sources do not show")
	given, err := parseSources(flags, args)
	if err != nil {
		return err
	}
	var unreadable error
	if incomplete != "" {
		unreadable = errors.New(incomplete)
	}
	for _, v := range given.volumes {
		v.foreign = true
	}
	known := newSecrets(stateDir)
	known.patternsOf = patternsInFiles
	given.addTo(known)
	return serveScans(known, onlyNamed, unreadable, os.Stdin, os.Stdout)
}

// sources holds the secrets that the arguments name.
type sources struct {
	values    []string
	variables []string
	volumes   []*volume
}

// addTo adds these secrets and those in the environment.
func (given sources) addTo(known *secrets) {
	known.volumes = given.volumes
	known.addVariables(os.Environ(), given.variables...)
	for _, value := range given.values {
		known.add("", value)
	}
}

// parseSources parses the arguments with the flags of SOURCES added.
func parseSources(flags podflag.Set, args []string) (given sources, _ error) {
	publicCopies := map[string]string{}
	flags.Func(podflag.MaskValue, "a `secret` from an earlier task's result", func(value string) error {
		given.values = append(given.values, value)
		return nil
	})
	flags.Func(podflag.MaskVariables, "the `names` of secret variables, as NAME or NAME..KEY and separated by =", func(value string) error {
		given.variables = append(given.variables, strings.Split(value, "=")...)
		return nil
	})
	flags.Func(podflag.MaskPublic, "`PATH=COPY`: the files of PATH that are also in COPY are not secret", func(value string) error {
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
