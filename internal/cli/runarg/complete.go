package runarg

import (
	"io"
	"maps"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"millrace/internal/cli/cluster"
	"millrace/internal/cli/complete"
	"millrace/internal/controller/config/option"
)

// RegisterFlagCompletions adds completions for the enum, namespace and context flags of c and its
// subcommands.
func RegisterFlagCompletions(c *cobra.Command) {
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		complete := cobra.CompletionFunc(nil)
		if v, ok := f.Value.(option.Value); ok && len(v.Words()) > 0 {
			complete = cobra.FixedCompletions(v.Words(), cobra.ShellCompDirectiveNoFileComp)
		}
		switch f.Name {
		case "namespace", "controller-namespace", "watch-namespace", "run-namespace":
			complete = completeNamespace
		case "context":
			complete = completeContext
		}
		if complete != nil {
			// Registration fails only if the flag is missing or already has a completion.
			_ = c.RegisterFlagCompletionFunc(f.Name, complete)
		}
	})
	for _, sub := range c.Commands() {
		RegisterFlagCompletions(sub)
	}
}

// Complete completes the argument RUN from the cluster.
func Complete(c *cobra.Command, args []string, word string) ([]cobra.Completion, cobra.ShellCompDirective) {
	return CompleteKind("")(c, args, word)
}

// CompleteKind is Complete for a command that accepts only one kind of run.
func CompleteKind(kind string) cobra.CompletionFunc {
	return func(c *cobra.Command, args []string, word string) ([]cobra.Completion, cobra.ShellCompDirective) {
		client, err := clusterFlagsOf(c.Flags()).ConnectCurrent(io.Discard) // a printed warning would corrupt the user's command line
		if err != nil || len(args) > 0 || flagValue(c.Flags(), "last") == "true" {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		words, isFullName := complete.Runs(c.Context(), client, flagValue(c.Flags(), "namespace"), kind, word)
		if !isFullName {
			return words, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
		}
		return words, cobra.ShellCompDirectiveNoFileComp
	}
}

func completeNamespace(c *cobra.Command, _ []string, word string) ([]cobra.Completion, cobra.ShellCompDirective) {
	client, err := clusterFlagsOf(c.Flags()).ConnectCurrent(io.Discard)
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return complete.Namespaces(c.Context(), client, word), cobra.ShellCompDirectiveNoFileComp
}

func completeContext(c *cobra.Command, _ []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	file, err := clusterFlagsOf(c.Flags()).ClientConfig().RawConfig()
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return slices.Sorted(maps.Keys(file.Contexts)), cobra.ShellCompDirectiveNoFileComp
}

// clusterFlagsOf returns the values of --kubeconfig and --context, or "" for an undefined flag.
func clusterFlagsOf(flags *pflag.FlagSet) cluster.Flags {
	return cluster.Flags{Kubeconfig: flagValue(flags, "kubeconfig"), Context: flagValue(flags, "context")}
}

func flagValue(flags *pflag.FlagSet, name string) string {
	if f := flags.Lookup(name); f != nil {
		return f.Value.String()
	}
	return ""
}
