package run

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/cmd/run/settings"
	"millrace/internal/cli/command"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
)

// registerCompletions makes the shell complete the names of tasks and params from the local files.
func registerCompletions(c *cobra.Command, flags *settings.Flags, getenv func(string) string) {
	register := func(flag string, names func(*definitions.Set) []string, directive cobra.ShellCompDirective) {
		// Registration fails only if the flag is missing or already has a completion.
		_ = c.RegisterFlagCompletionFunc(flag, func(c *cobra.Command, args []string, word string) (words []cobra.Completion, _ cobra.ShellCompDirective) {
			if set := loadQuietly(c, flags, getenv, strings.Join(args, "")); set != nil && set.Target != nil {
				words = slices.DeleteFunc(names(set), func(name string) bool {
					return !strings.HasPrefix(name, word) || command.ShellQuote(name) != name // the files may be invalid, or someone else's
				})
			}
			return slices.Compact(slices.Sorted(slices.Values(words))), directive | cobra.ShellCompDirectiveNoFileComp
		})
	}
	for _, flag := range []string{"only", "skip", "task"} {
		register(flag, taskNames, cobra.ShellCompDirectiveDefault)
	}
	register("param", paramPrefixes, cobra.ShellCompDirectiveNoSpace)
}

// loadQuietly reads the definitions that the command line selects, or returns nil. It prints, asks and saves nothing.
func loadQuietly(c *cobra.Command, flags *settings.Flags, getenv func(string) string, name string) *definitions.Set {
	streams := command.Streams{In: strings.NewReader(""), Out: io.Discard, Err: io.Discard, Getenv: getenv}
	flags.Save, flags.Trust = false, false
	for _, list := range []*[]string{&flags.Files, &flags.Placeholders} { // cobra parses the flags twice for a completion
		*list = slices.Compact(slices.Sorted(slices.Values(*list)))
	}
	s, err := settings.Resolve(c.Context(), streams, flags, c.Flags(), name)
	if err != nil {
		return nil
	}
	source, err := s.Definitions(c.Context(), streams.In)
	if err != nil {
		return nil
	}
	set, _ := definitions.Load(c.Context(), source) // nil after an error
	return set
}

func pipelineOf(set *definitions.Set) *crds.PipelineSpec {
	return definitions.PipelineSpecOf(cmp.Or(definitions.PipelineOf(set.Inputs, set.Target), set.Target))
}

func taskNames(set *definitions.Set) []string {
	return collect.Map(runspec.Tasks(pipelineOf(set)), func(t *crds.PipelineTask) string { return t.Name })
}

// paramPrefixes returns "NAME=" for each param that the run declares or passes.
func paramPrefixes(set *definitions.Set) []string {
	declared, passed, task := pipelineOf(set).Params, crds.Params(nil), set.Target
	switch run := set.Target.Typed.(type) {
	case *crds.PipelineRun:
		passed = run.Spec.Params
	case *crds.TaskRun:
		declared, passed = cmp.Or(run.Spec.TaskSpec, &crds.TaskSpec{}).Params, run.Spec.Params
		task, _ = set.Resolve(set.Target, crds.KindTask, cmp.Or(run.Spec.TaskRef, &crds.TaskRef{}).Name) // nil after an error
	}
	if task, ok := cmp.Or(task, &lint.Object{}).Typed.(*crds.Task); ok {
		declared = task.Spec.Params
	}
	return append(collect.Map(declared, func(p crds.ParamSpec) string { return p.Name + "=" }),
		collect.Map(passed, func(p crds.Param) string { return p.Name + "=" })...)
}
