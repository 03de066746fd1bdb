package cli

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"millrace/internal/cli/lint"
	"millrace/internal/cli/run"
	"millrace/internal/cli/terminal"
)

// runOptions holds the flags of millrace run.
type runOptions struct {
	runFlags
	followFlags
	projectFlags

	local         localFlags
	getenv        func(string) string
	files         []string
	choice        string // the argument NAME
	args          run.Arguments
	disabledRules []string

	// printed holds what the previous build has reported, so that --watch repeats only the errors.
	printed struct {
		findings             []lint.Finding
		substitutions, notes []string
	}
}

var errFileWithoutFlag = errors.New("put -f before each file or directory, and name at most one object to run")

func runCommand(getenv func(string) string) *cobra.Command {
	o := runOptions{getenv: getenv}
	c := &cobra.Command{
		Use:   "run [NAME] [-f FILE|DIR|-] [flags]",
		Short: "run a Pipeline or Task from local files",
		Long: "millrace run lints the files and creates one run, with the local definitions embedded. It\n" +
			"follows the logs, prints a summary, and exits with 1 unless the run succeeds.\n" +
			"It runs the only PipelineRun or TaskRun in the files, or else the only top-level Pipeline, or\n" +
			"else the only Task. NAME or KIND/NAME selects among several. Ctrl-C offers to cancel the run.\n" +
			"An error in an object that the run does not use is only a warning. An exported run starts fresh.\n\n" +
			projectHelp + "\n\n" + localHelp,
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 1 {
				return &usageError{errFileWithoutFlag}
			}
			o.choice = strings.Join(args, "")
			if err := o.openProject(c); err != nil {
				return invalidInput(c, err)
			}
			return o.run(c)
		},
	}
	c.Flags().StringArrayVarP(&o.files, "filename", "f", nil, "YAML file or directory to read, or - for stdin; repeatable")
	c.Flags().StringArrayVarP(&o.args.Params, "param", "p", nil,
		"set a param as NAME=VALUE; an array is a,b or JSON, and an object is NAME.KEY=VALUE or JSON; repeatable")
	c.Flags().StringArrayVarP(&o.args.Workspaces, "workspace", "w", nil,
		"bind a workspace as NAME=SOURCE[,subPath=DIR], where SOURCE is "+run.WorkspaceSources+"; repeatable")
	c.Flags().StringArrayVar(&o.args.Skip, "skip", nil,
		"leave out a pipeline task; the others keep their order, and what only this task uses is not required; repeatable")
	c.Flags().StringArrayVar(&o.args.Only, "only", nil, "run this pipeline task and leave out the others, including finally; repeatable")
	c.Flags().StringArrayVar(&o.args.CloneTasks, "clone-task", nil,
		"the TASK or TASK/STEP that your working tree replaces; auto guesses it, and none runs the files as written; repeatable (default: auto without -f)")
	c.Flags().BoolVar(&o.args.AllowClone, "allow-clone", false,
		"run a task that looks like a clone on an uploaded workspace, without an error or a warning")
	c.Flags().StringArrayVar(&o.args.Results, "result", nil,
		"supply a result of a task that is left out as TASK.NAME=VALUE, with arrays and objects as for -p; "+
			"TASK.status and TASK.reason supply those variables; repeatable")
	c.Flags().StringArrayVar(&o.args.Placeholders, "placeholder", nil,
		"replace {{ NAME }} in the files, as NAME=VALUE; in a Pipelines-as-Code run, revision, repo_url, source_url, repo_owner, repo_name, "+
			"source_branch, target_branch and git_tag default to the git checkout, and target_namespace to -n; repeatable")
	c.Flags().StringVar(&o.args.ServiceAccount, "service-account", "", "ServiceAccount of the run; a task keeps one that taskRunSpecs sets")
	c.Flags().StringSliceVar(&o.disabledRules, "disable", nil, "lint rules to switch off, separated by commas")
	for _, name := range []string{"filename", "param", "workspace", "skip", "only", "result", "placeholder", "disable", "clone-task"} {
		c.Flags().Lookup(name).DefValue = "" // keep "(default [])" out of the help
	}
	o.addFollowFlags(c.Flags())
	o.local.addFlags(c.Flags())
	o.addProjectFlags(c.Flags())
	o.addNamespaceFlags(c.Flags())
	return c
}

// build lints the files and returns the run to create. It reports its problems on stderr.
func (o *runOptions) build(c *cobra.Command) (*run.Run, error) {
	disabled, err := parseLintRules(o.disabledRules)
	if err != nil {
		return nil, &usageError{err}
	}
	source, err := o.source(c)
	if err != nil {
		return nil, invalidInput(c, err)
	}
	source.Disabled = disabled
	loaded, err := run.Load(c.Context(), source, o.args)
	if o.noteDefinitions(source.Paths, loaded); loaded == nil {
		return nil, &usageError{err}
	}
	report := loaded.Report
	report.Findings = slices.DeleteFunc(slices.Clone(report.Findings), func(f lint.Finding) bool {
		return f.Severity == lint.Warning && slices.Contains(o.printed.findings, f)
	})
	o.printed.findings = loaded.Report.Findings
	if err := printFindings(c.ErrOrStderr(), "text", report); err != nil {
		return nil, err
	}
	if err == nil && loaded.Report.Errors > 0 {
		err = errors.New("nothing was created; fix the errors above")
	}
	if err == nil {
		err = o.checkChosenKind(loaded.Target)
	}
	var r *run.Run
	if err == nil {
		if r, err = o.newRun(loaded); o.testsTree {
			printChanged(c, &o.printed.substitutions, loaded.Substitutions())
		}
	}
	if err != nil {
		return nil, invalidInput(c, err)
	}
	var notes []string
	for _, warning := range r.Warnings {
		notes = append(notes, "millrace: warning: "+warning)
	}
	if len(loaded.FromCheckout) > 0 && !o.testsTree {
		notes = append(notes, "Placeholders from the git checkout: "+strings.Join(loaded.FromCheckout, ", "))
	}
	if len(r.External) > 0 {
		notes = append(notes, "Not in the files, so resolved in the cluster: "+strings.Join(r.External, ", "))
	}
	printChanged(c, &o.printed.notes, notes)
	o.namespace = cmp.Or(o.namespace, r.Object.GetNamespace())
	r.Object.SetNamespace(o.namespace)
	return r, nil
}

// printChanged prints the lines that are not in previous, and then replaces previous with lines.
func printChanged(c *cobra.Command, previous *[]string, lines []string) {
	for _, line := range lines {
		if !slices.Contains(*previous, line) {
			c.PrintErrln(terminal.Plain(line, ""))
		}
	}
	*previous = lines
}

// invalidInput prints err, and returns the error that makes the command exit with exitUsage.
func invalidInput(c *cobra.Command, err error) error {
	c.PrintErrln("millrace:", terminal.Plain(err.Error(), "\n"))
	return errInvalidInput
}

func printWarnings(c *cobra.Command, warnings []string) {
	for _, warning := range warnings {
		c.PrintErrln("millrace: warning:", terminal.Plain(warning, ""))
	}
}
