package cli

import (
	"errors"
	"os"
	"slices"

	"github.com/spf13/pflag"

	"millrace/internal/cli/lint"
	"millrace/internal/cli/local"
	"millrace/internal/cli/run"
)

// localHelp is the help text that "millrace run" shows about uploads and downloads.
const localHelp = "-w NAME=./DIR[,into=SUBDIR][,size=SIZE][,git=true] uploads a directory to a PVC before the tasks start,\n" +
	"without .git and the files that git ignores. git=true adds enough of .git for git describe and git diff,\n" +
	"without credentials or hooks. The PVC follows the run's own volumeClaimTemplate, or\n" +
	"has 1Gi plus about four times the upload. An upload or download may take up to an hour.\n" +
	"A second run sends only the files that have changed, and still starts from exactly the local files.\n" +
	"A later upload reuses or deletes the PVC, unless the run is one of the two latest failures of its name."

// localFlags holds the "millrace run" flags that need the user's machine during the run.
type localFlags struct {
	outputs []string
	secrets []string
	caches  []string
	debug   bool

	plan *local.Plan // set by newRun
}

func (f *localFlags) addFlags(flags *pflag.FlagSet) {
	flags.StringArrayVar(&f.outputs, "out", nil,
		"copy a file or a directory's contents back as WORKSPACE:PATH=DIR when the run completes, even if it fails; repeatable")
	flags.StringArrayVar(&f.secrets, "secret", nil,
		"give the run its own copy of a Secret that it names, as NAME/KEY=env:VARIABLE or NAME/KEY=file:PATH; repeatable")
	flags.StringArrayVar(&f.caches, "cache", nil,
		"keep this directory from the previous run, such as node_modules; it is relative to the uploaded directory; repeatable")
	for _, name := range []string{"out", "cache", "secret"} {
		flags.Lookup(name).DefValue = "" // keep "(default [])" out of the help
	}
	flags.BoolVar(&f.debug, "debug", false, "open a shell in each step that fails, and then ask whether to continue; Ctrl-C outside the shell cancels the run")
}

// newRun calls run.New, and adds support for local directories as workspaces, and for the flags in f.
func (f *localFlags) newRun(in *lint.Inputs, target *lint.Object, args run.Arguments, getenv func(string) string) (r *run.Run, err error) {
	if f.plan, args.Workspaces, err = local.NewPlan(args.Workspaces, f.outputs, f.debug); err != nil {
		return nil, err
	}
	if err := f.plan.KeepCaches(f.caches); err != nil {
		return nil, err
	}
	if r, err = run.New(in, target, args); err != nil {
		return nil, err
	}
	if err := f.plan.Apply(r.Object, target.Typed); err != nil {
		return nil, err
	}
	if err := f.plan.AddSecrets(r.Object, f.secrets, getenv); err != nil {
		return nil, err
	}
	doubts, err := r.Verify(f.plan.Uploads())
	r.Warnings = slices.Concat(r.Warnings, f.plan.Warnings, doubts)
	return r, err
}

// terminalInput returns the terminal for --debug, or nil without that flag.
func (f *localFlags) terminalInput(stdin any) (*os.File, error) {
	if !f.debug {
		return nil, nil //nolint:nilnil // no terminal is needed
	}
	if file, ok := stdin.(*os.File); ok && isTerminal(file) {
		return file, nil
	}
	return nil, &usageError{errors.New("--debug opens a shell, so standard input must be a terminal; remove the flag or the redirection")}
}
