package runlist

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/labels"

	"millrace/crds"
	"millrace/internal/cli/command"
	"millrace/internal/cli/describe"
)

// A Filter holds the flags that select runs. A run must match each flag that is set.
type Filter struct {
	pipeline, selector string
	statuses           []string
}

func allStatuses() []string { return []string{"queued", "running", "succeeded", "failed", "cancelled"} }

// statusOf returns the value of --status that selects a run in the given state.
func statusOf(state describe.State) string {
	switch state {
	case describe.Starting, describe.Retrying:
		return string(describe.Running)
	case describe.Ignored:
		return string(describe.Failed)
	default:
		return string(state)
	}
}

// AddFlags adds --pipeline, --status and --selector.
func (f *Filter) AddFlags(c *cobra.Command) {
	c.Flags().StringVar(&f.pipeline, "pipeline", "", "select the runs of this Pipeline, or of this check of Pipelines-as-Code")
	c.Flags().StringVarP(&f.selector, "selector", "l", "", "select runs by label, such as team=web or 'env in (dev,test)'")
	c.Flags().StringSliceVar(&f.statuses, "status", nil, "select runs by status, separated by commas: "+strings.Join(allStatuses(), ", "))
	c.Flags().Lookup("status").DefValue = "" // keep "(default [])" out of the help
	// Registration fails only if the flag is missing or already has a completion.
	_ = c.RegisterFlagCompletionFunc("status", cobra.FixedCompletions(allStatuses(), cobra.ShellCompDirectiveNoFileComp))
}

// Validate checks the parsed flags. It rejects an empty value, because an unset variable in a script would otherwise select more runs to delete.
func (f *Filter) Validate(flags *pflag.FlagSet) error {
	for name, value := range map[string]string{"pipeline": f.pipeline, "selector": f.selector, "status": strings.Join(f.statuses, "")} {
		if flags.Changed(name) && strings.TrimSpace(value) == "" {
			return command.Usagef("--%s is empty; give it a value, or remove it", name)
		}
	}
	if _, err := labels.Parse(f.selector); err != nil {
		return command.Usagef("--selector=%q is not a label selector; use a form such as team=web: %v", f.selector, err)
	}
	for i, status := range f.statuses {
		if f.statuses[i] = strings.ToLower(strings.TrimSpace(status)); !slices.Contains(allStatuses(), f.statuses[i]) {
			return command.Usagef("--status=%q is not a status; use one of %s", status, strings.Join(allStatuses(), ", "))
		}
	}
	return nil
}

// IsSet reports whether the filter can exclude a run.
func (f *Filter) IsSet() bool { return f.pipeline != "" || f.selector != "" || len(f.statuses) > 0 }

func (f *Filter) topLevelSelector() string {
	return strings.TrimSuffix("!"+crds.LabelPipelineTask+","+f.selector, ",")
}

// matches applies the flags that the API server cannot. A check of Pipelines-as-Code also matches the name of the Pipeline that it runs.
func (f *Filter) matches(run Run, runLabels map[string]string) bool {
	names := []string{run.Pipeline, run.Definition, runLabels[crds.LabelPipeline]}
	matchesPipeline := f.pipeline == "" || run.Kind == crds.KindPipelineRun && slices.Contains(names, f.pipeline)
	matchesStatus := len(f.statuses) == 0 || slices.Contains(f.statuses, statusOf(run.State))
	return matchesPipeline && matchesStatus
}
