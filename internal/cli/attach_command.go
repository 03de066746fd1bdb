package cli

import (
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"millrace/crds"
	"millrace/internal/cli/local"
	"millrace/internal/cli/logs"
)

func attachCommand(getenv func(string) string) *cobra.Command {
	var target runFlags
	c := &cobra.Command{
		Use:   "attach RUN [flags]",
		Short: "open a shell in a step that millrace run --debug has paused",
		Long: "millrace attach continues a millrace run --debug that was killed or lost its connection. It\n" +
			"follows the logs, opens a shell in each step that is or becomes paused, and exits with 1 unless\n" +
			"the run succeeds. Ctrl-C outside the shell leaves the run as it is." + runArgumentHelp,
		ValidArgsFunction: completeRun,
		RunE: func(c *cobra.Command, args []string) error {
			r, err := target.get(c, args)
			if err != nil {
				return err
			}
			stdin, _ := c.InOrStdin().(*os.File)
			switch argument := r.argument(target.clusterFlags); {
			case r.object.IsDone():
				return fmt.Errorf("%s has completed, so no step is paused; to see its output, run millrace logs %s", r, argument)
			case r.object.GetAnnotations()[crds.AnnotationDebug] != "true":
				return fmt.Errorf("%s was not started by millrace run --debug; to follow it, run millrace logs %s -f", r, argument)
			case stdin == nil || !isTerminal(stdin):
				return &usageError{errors.New("attach opens a shell, so standard input must be a terminal; remove the redirection")}
			}
			plan, _, err := local.NewPlan(nil, nil, true)
			if err != nil {
				return err
			}
			api, err := logs.NewAPI(r.config)
			if err != nil {
				return err
			}
			ctx, stop := interruptContext(c) // lets an open shell restore the terminal
			defer stop()
			config := r.sessionConfig(c, target.clusterFlags)
			config.Stdin = stdin
			session := local.NewSession(plan, config)
			follow := logs.Config{
				Kind: r.Kind, Follow: true, ExitStatus: true, Progress: session.Share(config.Stderr), Colour: useColour(getenv, config.Stdout),
			}
			if err = logs.Print(ctx, session.WatchLogs(api), r.Key, follow, session.Share(config.Stdout)); err != nil && ctx.Err() != nil {
				c.PrintErrf("\n%s", farewell(c.Context(), r.api, r.runRef, "To cancel:\n  millrace cancel "+r.argument(target.clusterFlags)+"\n"))
				return interruption(ctx)
			}
			return err
		},
	}
	target.addFlags(c.Flags())
	return c
}
