package cli

import (
	"maps"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"millrace/internal/cli/complete"
	"millrace/internal/controller/config/option"
)

// A completionFunc returns the shell completions for a partly typed argument.
type completionFunc = func(c *cobra.Command, args []string, word string) ([]cobra.Completion, cobra.ShellCompDirective)

// registerFlagCompletions adds completions for the enum, namespace and context flags of c and its
// subcommands.
func registerFlagCompletions(c *cobra.Command) {
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		complete := completionFunc(nil)
		if v, ok := f.Value.(option.Value); ok && len(v.Words()) > 0 {
			complete = cobra.FixedCompletions(v.Words(), cobra.ShellCompDirectiveNoFileComp)
		}
		switch f.Name {
		case "namespace", "controller-namespace", "watch-namespace":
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
		registerFlagCompletions(sub)
	}
}

// completeRun completes the argument RUN from the cluster.
func completeRun(c *cobra.Command, args []string, word string) ([]cobra.Completion, cobra.ShellCompDirective) {
	return completeRunOfKind("")(c, args, word)
}

// completeRunOfKind is completeRun for a command that accepts only one kind of run.
func completeRunOfKind(kind string) completionFunc {
	return func(c *cobra.Command, args []string, word string) ([]cobra.Completion, cobra.ShellCompDirective) {
		cluster := completionCluster(c)
		if cluster == nil || len(args) > 0 || flagValue(c.Flags(), "last") == "true" {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		words, isFullName := cluster.Runs(c.Context(), complete.Scope{Namespace: flagValue(c.Flags(), "namespace"), Kind: kind}, word)
		if !isFullName {
			return words, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
		}
		return words, cobra.ShellCompDirectiveNoFileComp
	}
}

func completeNamespace(c *cobra.Command, _ []string, word string) ([]cobra.Completion, cobra.ShellCompDirective) {
	cluster := completionCluster(c)
	if cluster == nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return cluster.Namespaces(c.Context(), word), cobra.ShellCompDirectiveNoFileComp
}

func completeContext(c *cobra.Command, _ []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	file, err := clusterFlagsOf(c.Flags()).clientConfig().RawConfig()
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return slices.Sorted(maps.Keys(file.Contexts)), cobra.ShellCompDirectiveNoFileComp
}

// completionCluster returns a client for the cluster that c's flags select, or nil on error.
func completionCluster(c *cobra.Command) *complete.Cluster {
	config := clusterFlagsOf(c.Flags()).clientConfig()
	rc, err := config.ClientConfig()
	if err != nil {
		return nil
	}
	defaultNamespace, _, err := config.Namespace()
	if err != nil {
		return nil
	}
	cluster, err := complete.New(rc, defaultNamespace)
	if err != nil {
		return nil
	}
	return cluster
}
