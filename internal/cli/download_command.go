package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"millrace/internal/cli/local"
)

func downloadCommand() *cobra.Command {
	var target runFlags
	c := &cobra.Command{
		Use:   "download RUN WORKSPACE:PATH=DIR... [flags]",
		Short: "copy files from a completed run's workspace",
		Long: "millrace download copies a file or a directory's contents from a workspace into the local\n" +
			"directory DIR, as millrace run --out does. It keeps the local files that have changed since the\n" +
			"run was created, and backs up the others before it replaces them." + runArgumentHelp,
		ValidArgsFunction: completeRun,
		RunE: func(c *cobra.Command, args []string) error {
			first := slices.IndexFunc(args, func(arg string) bool { return strings.ContainsAny(arg, ":=") }) // a run's name has neither
			if first < 0 {
				return &usageError{errors.New("say what to copy as WORKSPACE:PATH=DIR, such as source:build/reports=./reports")}
			}
			plan, err := local.NewDownloadPlan(args[first:])
			if err != nil {
				return &usageError{err}
			}
			r, err := target.get(c, args[:first])
			if err != nil {
				return err
			} else if !r.object.IsDone() {
				return fmt.Errorf("%s has not completed; to wait for it, run millrace logs %s -f", r, r.argument(target.clusterFlags))
			}
			ctx, stop := interruptContext(c)
			defer stop()
			switch err = local.NewSession(plan, r.sessionConfig(c, target.clusterFlags)).DownloadLater(ctx, r.object); {
			case err == nil:
				return nil
			case ctx.Err() != nil:
				return interruption(ctx)
			default:
				return plainError(err)
			}
		},
	}
	target.addFlags(c.Flags())
	return c
}
