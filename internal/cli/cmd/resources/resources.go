// Package resources implements the command millrace resources.
package resources

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/identity"
	"millrace/internal/cli/project"
	"millrace/internal/cli/runarg"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/terminal"
	"millrace/internal/cli/usage"
	"millrace/internal/controller/config/option"
	"millrace/reconcile/call"
)

// New returns "millrace resources", which advises CPU and memory for a pipeline's steps.
func New(streams command.Streams) *cobra.Command {
	var target runarg.Flags
	var format string
	c := &cobra.Command{
		Use:   "resources PIPELINE [flags]",
		Short: "advise CPU and memory for a pipeline's steps",
		Long: "millrace resources combines what the steps used in the kept runs of one repository's pipeline, and prints resources to paste\n" +
			"into a PipelineRun. PIPELINE names a Pipeline, a check of Pipelines-as-Code, or one of the runs. It changes nothing.",
		Example: "  millrace resources ci\n  millrace resources pipelinerun/ci-x7k2p -o json",
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) != 1 {
				return command.Usagef("name one pipeline, or one of its runs; millrace list shows the runs")
			}
			name := strings.TrimPrefix(strings.TrimPrefix(args[0], "pipelinerun/"), "pipeline/")
			if name == "" || len(content.IsLabelValue(name)) > 0 {
				return command.Usagef("%q is not the name of a pipeline or a PipelineRun; %s", args[0], elsewhere)
			}
			client, err := target.ConnectToProject(c.Context(), streams, false)
			if err != nil {
				return err
			}
			return advise(c.Context(), streams, client, name, format)
		},
	}
	c.Flags().VarP(option.Choice(&format, "text", "json", "yaml"), "output", "o", "output format: text, json or yaml")
	target.AddNamespaceFlags(c.Flags())
	return c
}

func advise(ctx context.Context, streams command.Streams, client *cluster.Client, name, format string) error {
	runs, err := findRuns(ctx, streams, client, name)
	if err != nil {
		return err
	}
	taskRuns, err := listTaskRuns(ctx, client, runs)
	if err != nil {
		return err
	}
	var histories []usage.History
	var adviser usage.Adviser
	if len(taskRuns) > 0 {
		request := client.RunRequest(client.API.Get(), crds.KindPipelineRun).Name(taskRuns[len(taskRuns)-1].Labels[crds.LabelPipelineRun])
		latest, err := call.Get[crds.PipelineRun](ctx, request, crds.KindPipelineRun)
		if err != nil {
			return err
		}
		adviser.Specs = latest.Spec.TaskRunSpecs
		byTask := map[string][]*crds.TaskRun{}
		for _, tr := range taskRuns {
			task := tr.Labels[crds.LabelPipelineTask]
			byTask[task] = append(byTask[task], tr)
		}
		spec := cmp.Or(latest.Status.PipelineSpec, &crds.PipelineSpec{})
		for _, task := range slices.Concat(spec.Tasks, spec.Finally) { // a PipelineRun fails if its taskRunSpecs name another task
			if task.PipelineRef != nil || task.PipelineSpec != nil {
				streams.Warn(fmt.Sprintf("taskRunSpecs cannot reach the steps of the nested pipeline %q; millrace describe shows what they used", task.Name))
			}
			histories = append(histories, usage.Histories(task.Name, byTask[task.Name])...)
		}
	}
	if len(histories) == 0 {
		return fmt.Errorf("no step of %s has been measured; wait for a task to complete on Millrace 0.7.0 or later", name)
	}
	if adviser.LimitRanges, err = cluster.List[corev1.LimitRange](ctx, client.API.Get().Namespace(client.Namespace).Resource("limitranges")); err != nil {
		streams.Warn("cannot list the namespace's LimitRanges, so check the advice against them yourself: " + err.Error())
	}
	if format != "text" {
		return command.PrintJSONOrYAML(streams.Out, format, collect.Map(histories, adviser.Report))
	}
	rows := collect.Map(histories, func(h usage.History) usage.Row {
		return usage.Row{Step: h.Combined(), Label: fmt.Sprintf("%s : %s (%d)", h.Task, h.Samples[0].Name, len(h.Samples))}
	})
	lines := slices.Concat(usage.Table(rows), []string{"", legend}, adviser.Advice(histories))
	_, err = io.WriteString(streams.Out, strings.Join(lines, "\n")+"\n")
	return err
}

const (
	legend    = "(N) is the number of measurements. A step without one is not listed."
	elsewhere = "for a TaskRun or a nested pipeline, millrace describe shows what the steps used"
)

type run = metav1.PartialObjectMetadata

// findRuns returns the top-level runs of a pipeline in one repository. name may also be that of a run.
func findRuns(ctx context.Context, streams command.Streams, client *cluster.Client, name string) (runs []*run, _ error) {
	if err := cluster.EachTopLevel(ctx, client, []string{crds.KindPipelineRun}, func(_ string, r *run) { runs = append(runs, r) }); err != nil {
		return nil, err
	}
	repository := project.Identity(ctx, ".", streams.Getenv).Repository
	if i := slices.IndexFunc(runs, func(r *run) bool { return r.Name == name }); i >= 0 {
		name, repository = runspec.PipelineName(runs[i]), identity.Of(runs[i]).Repository
	}
	if runs = slices.DeleteFunc(runs, func(r *run) bool { return runspec.PipelineName(r) != name }); len(runs) == 0 {
		return nil, fmt.Errorf("namespace %s has no top-level pipeline named %s: pass a PipelineRun that millrace list shows; %s",
			client.Namespace, name, elsewhere)
	}
	byRepository := map[string][]*run{}
	for _, r := range runs {
		of := identity.Of(r).Repository
		byRepository[of] = append(byRepository[of], r)
	}
	switch own := byRepository[repository]; {
	case len(byRepository) == 1:
		return runs, nil
	case len(own) > 0:
		streams.Printf("Using only the runs of %s (%d of %d)\n", terminal.Plain(cmp.Or(repository, "no known repository"), ""), len(own), len(runs))
		return own, nil
	default:
		return nil, fmt.Errorf("several repositories have a pipeline named %s; pass one of the runs that millrace list --pipeline %[1]s %s shows",
			name, client.ScopeFlags())
	}
}

// listTaskRuns returns the runs' TaskRuns, oldest first.
func listTaskRuns(ctx context.Context, client *cluster.Client, runs []*run) (all []*crds.TaskRun, _ error) {
	owners := sets.New(collect.Map(runs, (*run).GetUID)...)
	err := cluster.EachChild(ctx, client, crds.KindTaskRun, collect.Map(runs, (*run).GetName), func(tr *crds.TaskRun) {
		if owner := metav1.GetControllerOfNoCopy(tr); owner != nil && owners.Has(owner.UID) {
			all = append(all, tr)
		}
	})
	slices.SortStableFunc(all, func(a, b *crds.TaskRun) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	return all, err
}
