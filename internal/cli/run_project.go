package cli

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"millrace/internal/cli/lint"
	"millrace/internal/cli/project"
	"millrace/internal/cli/run"
	"millrace/internal/cli/terminal"
)

// projectHelp is the help text that "millrace run" shows about running without -f.
const projectHelp = "Without -f, it tests your working tree. It reads .tekton, tekton or the current directory, uploads the\n" +
	"repository in place of the task that clones it, and takes that task's results from your checkout. It\n" +
	"prints what it guessed. It also reads the flags that --save wrote to " + project.FileName + "."

// projectFlags holds the "millrace run" flags and state that concern the project in the current directory.
type projectFlags struct {
	save, trust bool

	// The other fields are set by openProject.
	project      *project.Project // nil if the command needs none
	file         *project.File
	chosen       run.Choice // set only if bare
	bare         bool       // the command line has no -f
	discovers    bool       // no flag names the YAML files
	testsTree    bool       // the working tree replaces the clone
	savedSecrets []string   // the values of --secret that come from the file
}

func (f *projectFlags) addProjectFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&f.save, "save", false, "add NAME and the other flags to "+project.FileName+" in the repository's root, for later commands without -f")
	flags.BoolVar(&f.trust, "trust", false,
		"approve the flags in "+project.FileName+" that read secrets, select a cluster or name paths outside the repository; needed once for each flag")
}

// openProject applies the saved flags and settles which object runs. It is called once, before the first call of build.
func (o *runOptions) openProject(c *cobra.Command) (err error) {
	p, bare := &o.projectFlags, len(o.files) == 0
	p.bare = bare
	if p.testsTree = bare || len(o.args.CloneTasks) > 0; !p.testsTree && !p.save {
		return nil
	}
	if p.save && slices.Contains(o.files, "-") {
		return errors.New("--save cannot remember standard input; write the YAML to a file, and name that file with -f")
	}
	if p.project, err = project.Find(c.Context(), o.getenv); err != nil || !bare && !p.save {
		return err
	}
	if p.file, err = p.project.Open(c.Flags()); err != nil || !bare {
		return err
	}
	typedFlags := quoteFlags(c.Flags())
	applied, err := p.file.ApplyFilenames(p.trust)
	if err != nil {
		return err
	}
	if o.choice == "" && p.file.Run != "" {
		o.choice, applied = p.file.Run, append(applied, p.file.Run)
	}
	p.discovers = len(o.files) == 0
	all, err := o.chooseRun(c, typedFlags)
	if err == nil {
		typed := slices.Clone(o.local.secrets)
		var more []string
		more, err = p.file.Apply(p.chosen.Name, all, p.trust)
		applied, p.savedSecrets = append(applied, more...), slices.Clone(o.local.secrets[:len(o.local.secrets)-len(typed)])
	}
	printSavedFlags(c, p.file, applied)
	return err
}

func printSavedFlags(c *cobra.Command, file *project.File, applied []string) {
	if len(applied) > 0 {
		c.PrintErrf("Using %s: %s\n", file.Path(), terminal.Plain(strings.Join(applied, " "), ""))
	}
}

// source returns what to read. It looks for the definitions again each time, because files may have been added.
func (o *runOptions) source(c *cobra.Command) (source run.Source, err error) {
	if o.discovers {
		o.files, err = o.project.Definitions(c.Context())
	}
	source = run.Source{Paths: o.files, Stdin: c.InOrStdin(), Choice: o.choice, Namespace: o.namespace, FromProject: o.bare}
	if o.testsTree {
		source.WorkingTree = o.project.Root()
	}
	return source, err
}

// chooseRun sets o.chosen, and returns the names of all objects that can run, or nil if they are not known. If several match, it asks the user.
// typedFlags is added to the commands that it suggests.
func (o *runOptions) chooseRun(c *cobra.Command, typedFlags string) (all []string, err error) {
	source, err := o.source(c)
	if err != nil {
		return nil, err
	}
	matching, choices, err := run.Choices(source, o.args.Placeholders)
	for _, choice := range choices {
		all = append(all, choice.Name)
	}
	switch stdin, _ := c.InOrStdin().(*os.File); {
	case err != nil:
	case len(matching) == 1:
		o.chosen = matching[0]
	case stdin != nil && isTerminal(stdin) && isTerminal(c.ErrOrStderr()):
		if o.choice, err = askForRun(stdin, c.ErrOrStderr(), matching); err == nil {
			o.chosen = matching[slices.IndexFunc(matching, func(choice run.Choice) bool { return choice.Name == o.choice })]
		}
	default:
		err = fmt.Errorf("the project has %d runs; name one, and add --save to make it the default:%s", len(matching),
			choiceLines(matching, func(_ int, name string) string { return "millrace run " + shellQuote(name) + typedFlags }))
	}
	return all, err
}

// quoteFlags returns the flags that are set, quoted for a shell and without secrets. Each starts with a space.
func quoteFlags(flags *pflag.FlagSet) string {
	var line strings.Builder
	flags.Visit(func(flag *pflag.Flag) {
		values := []string{flag.Value.String()}
		if list, ok := flag.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		for _, value := range values {
			switch value = shellQuote(project.Redact(flag.Name, value)); {
			case value == flag.NoOptDefVal:
				line.WriteString(" --" + flag.Name)
			case flag.Shorthand != "":
				line.WriteString(" -" + flag.Shorthand + " " + value)
			default:
				line.WriteString(" --" + flag.Name + "=" + value)
			}
		}
	})
	return line.String()
}

func choiceLines(choices []run.Choice, label func(i int, name string) string) string {
	var list strings.Builder
	width := 0
	for i, choice := range choices {
		width = max(width, len(label(i, choice.Name)))
	}
	for i, choice := range choices {
		comment := choice.Kind + " in " + choice.File
		if choice.Problem != "" {
			comment = choice.Kind + " with an error: " + choice.Problem
		}
		list.WriteString("\n  " + terminal.Plain(fmt.Sprintf("%-*s  # %s", width, label(i, choice.Name), comment), ""))
	}
	return list.String()
}

// askForRun shows a numbered list, and repeats its question until the user types a number or a name from the list.
func askForRun(in io.Reader, out io.Writer, choices []run.Choice) (string, error) {
	question := "The project has several runs:" + choiceLines(choices, func(i int, name string) string { return fmt.Sprintf("%d) %s", i+1, name) }) + "\n"
	for ; ; question = "" {
		if _, err := fmt.Fprintf(out, "%sWhich one? [1-%d] ", question, len(choices)); err != nil {
			return "", err
		}
		answer, err := readLine(in)
		for i, choice := range choices {
			if answer == strconv.Itoa(i+1) || answer == choice.Name {
				return choice.Name, nil
			}
		}
		if err != nil {
			return "", errors.New("no run was chosen; name one as an argument")
		}
	}
}

// readLine reads one byte at a time, so that it leaves later input for the debug shell.
func readLine(in io.Reader) (string, error) {
	var line []byte
	for next := []byte{0}; ; line = append(line, next[0]) {
		if _, err := io.ReadFull(in, next); err != nil || next[0] == '\n' {
			return strings.TrimSpace(string(line)), err
		}
	}
}

// newRun calls localFlags.newRun. It ignores a saved --secret that only the tasks that --skip or --only leaves out refer to.
func (o *runOptions) newRun(loaded *run.Loaded) (*run.Run, error) {
	if len(o.savedSecrets) > 0 && len(o.args.Skip)+len(o.args.Only) > 0 {
		args, all := loaded.Arguments, o.local.secrets
		defer func() { o.local.secrets = all }()
		args.Workspaces = nil                                   // New does not accept uploads
		draft, _ := run.New(loaded.Inputs, loaded.Target, args) // localFlags.newRun reports the errors
		text, err := json.Marshal([]any{cmp.Or(draft, &run.Run{}).Object, o.args.Workspaces})
		if err != nil {
			return nil, err
		}
		o.local.secrets = slices.DeleteFunc(slices.Clone(all), func(flag string) bool {
			name, _, _ := strings.Cut(flag, "/")
			return slices.Contains(o.savedSecrets, flag) && !strings.Contains(string(text), `"`+name+`"`) && !strings.Contains(string(text), "=secret:"+name)
		})
	}
	return o.local.newRun(loaded.Inputs, loaded.Target, loaded.Arguments, o.getenv)
}

// checkChosenKind returns an error if a round of --watch selects another kind of object than the command started with. That happens if the run
// is removed from its file, which leaves its Pipeline.
func (o *runOptions) checkChosenKind(target *lint.Object) error {
	if o.chosen.Kind != "" && target.Kind != o.chosen.Kind {
		return fmt.Errorf("the files now select a %s instead of the %s in %s; undo the change, or start the command again",
			target.Kind, o.chosen.Kind, o.chosen.File)
	}
	return nil
}

// saveFlags implements --save, and returns r unless it fails. It is called once the run is known to be valid, and saves only the first time.
// It first makes the checks that otherwise come just before the command connects to the cluster.
func (o *runOptions) saveFlags(c *cobra.Command, r *run.Run) (_ *run.Run, err error) {
	if !o.save {
		return r, nil
	}
	if o.namespace != "" {
		_, err = o.currentNamespace()
	}
	if err == nil && !o.dryRun {
		_, err = o.local.terminalInput(c.InOrStdin())
	}
	if err == nil && (!o.dryRun || o.context != "") {
		_, err = o.restConfig()
	}
	if err != nil {
		return nil, err
	}
	o.save = false
	name := cmp.Or(o.chosen.Name, o.choice)
	if source, err := o.source(c); err == nil && !o.bare {
		if matching, _, _ := run.Choices(source, o.args.Placeholders); len(matching) == 1 {
			name = matching[0].Name
		}
	}
	warnings, err := o.file.Save(name, o.choice != "")
	if printWarnings(c, warnings); err != nil {
		return nil, err
	}
	c.PrintErrln("Saved the flags in", o.file.Path())
	return r, nil
}
