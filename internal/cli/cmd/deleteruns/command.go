// Package deleteruns implements the command millrace delete.
//
// The command deletes only the runs. Kubernetes' garbage collector then deletes each object that has no other owner, so an object that a
// rerun or a later upload shares stays.
package deleteruns

import (
	"bufio"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/runarg"
	"millrace/internal/cli/runlist"
)

// A deleter holds the command's flags and its connection.
type deleter struct {
	command.Streams

	client                       *cluster.Client
	target                       runarg.Flags
	filter                       runlist.Filter
	all, unfinished, yes, dryRun bool
	keep                         int
}

// New returns "millrace delete", which deletes runs with their pods, PVCs and Secrets.
func New(streams command.Streams) *cobra.Command {
	d := &deleter{Streams: streams}
	c := &cobra.Command{
		Use:   "delete [RUN...] [flags]",
		Short: "delete runs, with their pods, PVCs and Secrets",
		Long: "millrace delete deletes runs with what they own: child runs, pods and their logs, PVCs, and the\n" +
			"Secrets of millrace run --secret. A PVC stays if another run still uses it.\n" +
			"With --all or a filter, the command shows the runs and asks first. It deletes an unfinished run only\n" +
			"if you name it or pass --unfinished." + runarg.Help,
		Example: "  millrace delete ci-x7k2p\n  millrace delete --pipeline ci --status failed --dry-run\n" +
			"  # Delete all completed runs but the latest five.\n  millrace delete --all --keep 5",
		SuggestFor: []string{"rm", "remove", "clean"},
		ValidArgsFunction: func(c *cobra.Command, _ []string, word string) ([]cobra.Completion, cobra.ShellCompDirective) {
			return runarg.Complete(c, nil, word)
		},
		RunE: func(c *cobra.Command, args []string) error {
			if err := d.filter.Validate(c.Flags()); err != nil {
				return err
			}
			switch named, filtered := len(args) > 0 || d.target.Last(), d.all || d.filter.IsSet(); {
			case d.keep < 0:
				return command.Usagef("--keep=%d is negative; use a number of runs", d.keep)
			case named && (filtered || c.Flags().Changed("keep")):
				return command.Usagef("RUN and --last cannot be combined with --all, --keep, --pipeline, --status or --selector; remove one")
			case named:
				return d.deleteNamed(c.Context(), args)
			case filtered:
				return d.deleteMatching(c.Context())
			default:
				return command.Usagef("no run was specified; pass names, --last, --all, --pipeline, --status or --selector")
			}
		},
	}
	c.Flags().BoolVar(&d.all, "all", false, "select every completed run in the namespace")
	c.Flags().IntVar(&d.keep, "keep", 0, "keep this many of the latest completed runs that --all or the filters select")
	c.Flags().BoolVar(&d.unfinished, "unfinished", false, "also delete unfinished runs, which stops them without their finally tasks")
	c.Flags().BoolVarP(&d.yes, "yes", "y", false, "do not ask; required with --all or a filter if standard input is not a terminal")
	c.Flags().BoolVar(&d.dryRun, "dry-run", false, "show the runs without deleting them")
	d.filter.AddFlags(c)
	d.target.AddFlags(c.Flags())
	return c
}

// deleteNamed reads every run before it deletes one, so that a mistyped name deletes nothing. Without names, it uses --last.
func (d *deleter) deleteNamed(ctx context.Context, names []string) error {
	var runs []runlist.Run
	seen := map[types.UID]bool{}
	for i := range max(len(names), 1) {
		stored, err := d.target.Get(ctx, d.Streams, names[i:min(i+1, len(names))])
		switch {
		case err != nil:
			return err
		case d.client != nil && d.client.Namespace != stored.Client.Namespace:
			return command.Usagef("the runs are in the namespaces %s and %s; use one command for each", d.client.Namespace, stored.Client.Namespace)
		case len(names) == 0 && !stored.Run.IsDone() && !d.unfinished:
			return fmt.Errorf("%s is unfinished; to delete it anyway, add --unfinished", stored)
		case !seen[stored.Run.GetUID()]:
			d.client, seen[stored.Run.GetUID()], runs = stored.Client, true, append(runs, runlist.NewRun(stored.Run))
		}
	}
	if d.dryRun {
		return d.show(runs)
	}
	return d.deleteRuns(ctx, runs)
}

func (d *deleter) deleteMatching(ctx context.Context) (err error) {
	if d.client, err = d.target.ConnectToProject(ctx, d.Streams, false); err != nil {
		return err
	}
	runs, err := runlist.List(ctx, d.client, &d.filter)
	if err != nil {
		return err
	}
	completed, unfinished := 0, 0
	runs = slices.DeleteFunc(runs, func(run runlist.Run) bool {
		if run.Done {
			completed++
			return completed <= d.keep
		}
		unfinished++
		return !d.unfinished
	})
	if unfinished > 0 && !d.unfinished {
		d.Printf("Keeping %s; --unfinished deletes those too\n", count(unfinished, "unfinished run"))
	}
	if len(runs) == 0 {
		d.Println(d.client.Place(), "has no runs to delete")
		return nil
	}
	if err := d.show(runs); err != nil || d.dryRun {
		return err
	}
	if err := d.confirm(len(runs)); err != nil {
		return err
	}
	return d.deleteRuns(ctx, runs)
}

func (d *deleter) show(runs []runlist.Run) error {
	err := runlist.Table{Header: true}.Print(d.Out, runs, time.Now())
	if d.dryRun {
		d.Printf("Would delete %s in namespace %s\n", count(len(runs), "run"), d.client.Namespace)
	}
	return err
}

func (d *deleter) confirm(runs int) error {
	if d.yes {
		return nil
	} else if d.Keyboard() == nil {
		return command.Usagef("standard input is not a terminal, so the command cannot ask; add --yes to delete %s", count(runs, "run"))
	}
	d.Printf("Delete %s in namespace %s? [y/N] ", count(runs, "run"), d.client.Namespace)
	answer, _ := bufio.NewReader(d.In).ReadString('\n') // the end of the input means no
	if word := strings.ToLower(strings.TrimSpace(answer)); word != "y" && word != "yes" {
		d.Println("Nothing was deleted")
		return command.ErrReported
	}
	return nil
}

func (d *deleter) deleteRuns(ctx context.Context, runs []runlist.Run) error {
	claims, err := d.prepareClaims(ctx, runs)
	if err != nil {
		return fmt.Errorf("nothing was deleted: %w", err)
	}
	for _, run := range runs {
		if err := d.deleteRun(ctx, run); err != nil {
			return err
		}
	}
	d.awaitClaims(ctx, claims)
	return nil
}

func (d *deleter) deleteRun(ctx context.Context, run runlist.Run) error {
	options := &metav1.DeleteOptions{Preconditions: metav1.NewUIDPreconditions(run.UID), PropagationPolicy: new(metav1.DeletePropagationBackground)}
	request := d.client.RunRequest(d.client.API.Delete(), run.Kind).Name(run.Name).Body(options)
	left, err := cluster.Read[struct{ Metadata metav1.ObjectMeta }](ctx, request) // the response is a Status, or the run if it still exists
	switch {
	case apierrors.IsConflict(err):
		return fmt.Errorf("%s was not deleted, because a new run has taken its name; repeat the command if you want to delete that run", run.Argument())
	case err != nil && !apierrors.IsNotFound(err):
		return fmt.Errorf("delete %s: %w", run.Argument(), err)
	case len(left.Metadata.Finalizers) > 0:
		d.Printf("%s will be deleted when its finalizers are removed: %s\n", run.Argument(), strings.Join(left.Metadata.Finalizers, ", "))
	default:
		d.Println("Deleted", run.Argument())
	}
	return nil
}

func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
