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
	discovers    bool     // no flag names the YAML files
	testsTree    bool     // the working tree replaces the clone
	savedSecrets []string // the values of --secret that come from the file
}

func (f *projectFlags) addProjectFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&f.save, "save", false, "add NAME and the other flags to "+project.FileName+" in the repository's root, for later commands without -f")
	flags.BoolVar(&f.trust, "trust", false,
		"approve the flags in "+project.FileName+" that read secrets, select a cluster or name paths outside the repository; needed once for each flag")
}

// openProject applies the saved flags and settles which object runs. It is called once, before the first call of build.
func (o *runOptions) openProject(c *cobra.Command) (err error) {
	p, bare := &o.projectFlags, len(o.files) == 0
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
	applied, err := p.file.ApplyFilenames(p.trust)
	if err != nil {
		return err
	}
	if o.choice == "" && p.file.Run != "" {
		o.choice, applied = p.file.Run, append(applied, p.file.Run)
	}
	p.discovers = len(o.files) == 0
	name, all, err := o.chooseRun(c)
	if err == nil {
		typed := slices.Clone(o.local.secrets)
		var more []string
		more, err = p.file.Apply(name, all, p.trust)
		applied, p.savedSecrets = append(applied, more...), slices.Clone(o.local.secrets[:len(o.local.secrets)-len(typed)])
	}
	if len(applied) > 0 {
		c.PrintErrf("Using %s: %s\n", p.file.Path(), terminal.Plain(strings.Join(applied, " "), ""))
	}
	return err
}

// source returns what to read. It looks for the definitions again each time, because files may have been added.
func (o *runOptions) source(c *cobra.Command) (source run.Source, err error) {
	if o.discovers {
		o.files, err = o.project.Definitions(c.Context())
	}
	source = run.Source{Paths: o.files, Stdin: c.InOrStdin(), Choice: o.choice, Namespace: o.namespace}
	if o.testsTree {
		source.WorkingTree = o.project.Root()
	}
	return source, err
}

// chooseRun returns the name of the object to run, and the names of all objects that can run. If several match, it asks the user.
func (o *runOptions) chooseRun(c *cobra.Command) (name string, all []string, err error) {
	source, err := o.source(c)
	var matching, choices []run.Choice
	if err == nil {
		matching, choices, err = run.Choices(source)
	}
	if _, statErr := os.Stat(o.choice); len(matching) == 0 && statErr == nil {
		return "", nil, errFileWithoutFlag
	}
	for _, choice := range choices {
		all = append(all, choice.Name)
	}
	switch stdin, _ := c.InOrStdin().(*os.File); {
	case err != nil || len(matching) == 0: // build reports a name that matches nothing, with the lint errors that may explain it
		return "", all, err
	case len(matching) == 1:
		return matching[0].Name, all, nil
	case stdin != nil && isTerminal(stdin) && isTerminal(c.ErrOrStderr()):
		o.choice, err = askForRun(stdin, c.ErrOrStderr(), matching)
		return o.choice, all, err
	default:
		return "", nil, fmt.Errorf("the project has %d runs; name one, and add --save to make it the default:%s", len(matching),
			choiceLines(matching, func(_ int, name string) string { return "millrace run " + shellQuote(name) }))
	}
}

func choiceLines(choices []run.Choice, label func(i int, name string) string) string {
	var list strings.Builder
	width := 0
	for i, choice := range choices {
		width = max(width, len(label(i, choice.Name)))
	}
	for i, choice := range choices {
		list.WriteString("\n  " + terminal.Plain(fmt.Sprintf("%-*s  # %s in %s", width, label(i, choice.Name), choice.Kind, choice.File), ""))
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

// saveFlags implements --save. It is called once the flags are known to be valid, and saves them only the first time.
func (o *runOptions) saveFlags(c *cobra.Command, source run.Source) error {
	if !o.save {
		return nil
	}
	o.save = false
	name := o.choice
	if matching, _, _ := run.Choices(source); name != "" && len(matching) == 1 {
		name = matching[0].Name
	}
	warnings, err := o.file.Save(name)
	if printWarnings(c, warnings); err == nil {
		c.PrintErrln("Saved the flags in", o.file.Path())
	}
	return err
}
