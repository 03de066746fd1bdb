package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/cli/describe"
	"millrace/internal/cli/local"
	"millrace/internal/cli/logs"
	"millrace/internal/cli/run"
	"millrace/internal/cli/terminal"
)

// followFlags holds the "millrace run" flags that select what happens with a run once it is built.
type followFlags struct {
	dryRun bool
}

func (f *followFlags) add(flags *pflag.FlagSet) {
	flags.BoolVar(&f.dryRun, "dry-run", false, "print the run as YAML, without contacting the cluster")
}

// run builds the run, and then prints or starts it.
func (o *runOptions) run(c *cobra.Command) error {
	r, err := o.build(c)
	if err != nil {
		return err
	}
	if o.dryRun {
		return printJSONOrYAML(c.OutOrStdout(), "yaml", r.Object)
	}
	return o.start(c, r)
}

// start creates the run and follows it until it completes or the user interrupts.
func (o *runOptions) start(c *cobra.Command, r *run.Run) error {
	ctx, stop := interruptContext(c)
	defer stop()
	err := o.execute(ctx, c, r)
	if err != nil && ctx.Err() != nil && !errors.Is(err, errAlreadyReported) {
		return interruption(ctx)
	}
	return err
}

func (o *runOptions) execute(ctx context.Context, c *cobra.Command, r *run.Run) error {
	session, err := o.newSession(c)
	if err != nil {
		return err
	}
	r.Object.SetNamespace(session.Namespace)
	if err := cmp.Or(session.Prepare(ctx, r.Object), ctx.Err()); err != nil {
		return err
	}
	key, err := r.Create(c.Context(), session.API) // the first signal does not cancel the request, so that the user learns the name
	if err != nil {
		return plainError(err)
	}
	c.PrintErrf("Created %s %s\n", r.Kind, key)
	if err := session.Start(ctx, r.Object); err != nil {
		return plainError(err)
	}
	key.Name = r.Object.GetName() // Start may have recreated the run under a new name

	condition, err := o.follow(ctx, c, session, r, key)
	if err != nil {
		return o.leave(ctx, c, session, r, err)
	}
	downloadErr := session.Download(ctx, r.Object)
	if downloadErr == nil { // after a failed download, keep the PVC: it has the only copy of the files
		session.Release(ctx, r.Completed())
	}
	warnings, err := r.VerifyCompleted(c.Context(), session.API)
	printWarnings(c, warnings) // repeat the warnings, because a long log scrolls the first ones out of view
	switch err = errors.Join(downloadErr, err); {
	case err != nil:
		return plainError(err)
	case condition.Status != corev1.ConditionTrue:
		return errAlreadyReported
	default:
		return nil
	}
}

func plainError(err error) error { return errors.New(terminal.Plain(err.Error(), "\n")) }

func (o *runOptions) newSession(c *cobra.Command) (*local.Session, error) {
	stdin, err := o.local.terminalInput(c.InOrStdin())
	if err != nil {
		return nil, err
	}
	namespace, err := o.currentNamespace()
	if err != nil {
		return nil, err
	}
	rc, err := o.restConfig()
	if err != nil {
		return nil, err
	}
	rc.WarningHandler = policyWarnings{newWarningPrinter(c.ErrOrStderr())}
	core, err := typedcorev1.NewForConfig(rc)
	if err != nil {
		return nil, err
	}
	return local.NewSession(o.local.plan, local.Config{
		REST: rc, API: core.RESTClient(), Namespace: namespace, KubectlFlags: o.commandLine(),
		Stdin: stdin, Stdout: c.OutOrStdout(), Stderr: c.ErrOrStderr(), ProgressBar: isTerminal(c.ErrOrStderr()),
	}), nil
}

// leave is called when the command stops following an unfinished run. Normally the run continues. With --debug, or if a PVC or
// StorageClass is missing, the run would hang until its timeout, so leave cancels it.
func (o *runOptions) leave(ctx context.Context, c *cobra.Command, session *local.Session, r *run.Run, cause error) error {
	key := types.NamespacedName{Namespace: r.Object.GetNamespace(), Name: r.Object.GetName()}
	if apierrors.IsNotFound(cause) {
		return fmt.Errorf("%s %s was deleted before its result could be read", r.Kind, key)
	}
	defer session.Release(ctx, r.Object)
	stalled := errors.As(cause, new(local.StorageError))
	switch {
	case (o.local.debug || stalled) && r.Cancel(c.Context(), session.API) == nil:
		c.PrintErrf("\n%s %s is cancelled.\n", r.Kind, key)
	case ctx.Err() != nil || stalled:
		c.PrintErrf("\n%s %s keeps running.\n%s", r.Kind, key, o.detachHelp(r.Kind, key))
		if len(o.local.outputs) > 0 {
			c.PrintErrln("Reattaching does not download the files of --out.")
		}
	default:
		return fmt.Errorf("read the result of %s %s, which may still be running: %w\n%s",
			r.Kind, key, cause, strings.TrimSuffix(o.detachHelp(r.Kind, key), "\n"))
	}
	return plainError(cause)
}

// follow prints the run's logs and summary, and returns its final condition. Failing to print either
// is only a warning, so that the exit code is still the run's result.
func (o *runOptions) follow(ctx context.Context, c *cobra.Command, session *local.Session, r *run.Run, key types.NamespacedName) (crds.Condition, error) {
	out := c.OutOrStdout()
	warn := func(err error) {
		if err != nil && ctx.Err() == nil {
			c.PrintErrln("millrace: warning:", terminal.Plain(err.Error(), "\n"))
		}
	}
	api, err := logs.NewAPI(session.REST)
	if err == nil {
		config := logs.Config{Kind: r.Kind, Follow: true, Progress: session.Share(c.ErrOrStderr()), Colour: useColour(o.getenv, out)}
		config.Explain = session.ExplainWaits(r.Object)
		err = logs.Print(ctx, session.WatchLogs(api), key, config, session.Share(out))
	}
	// With --debug, a log error is fatal while the run is unfinished, because paused steps are detected only through their logs.
	if errors.As(err, new(local.StorageError)) || err != nil && o.local.debug && !r.IsDone(ctx, session.API) {
		return crds.Condition{}, err
	}
	warn(err)
	condition, err := r.Wait(ctx, session.API, key.Name)
	if err != nil {
		return crds.Condition{}, err
	}
	_, err = fmt.Fprintln(out)
	warn(err)
	options := describeOptions(o.getenv, out)
	options.ClusterFlags = o.commandLine()
	warn(describe.Print(ctx, session.REST, describe.Target{Kind: r.Kind, Namespace: key.Namespace, Name: key.Name}, options, out))
	return condition, nil
}

// policyWarnings drops admission's warnings about fields of the spec, which lint has already printed
// with their positions, and passes on the others, such as those of admission policies.
type policyWarnings struct{ rest.WarningHandler }

func (w policyWarnings) HandleWarningHeader(code int, agent, text string) {
	if !strings.HasPrefix(text, "spec.") {
		w.WarningHandler.HandleWarningHeader(code, agent, text)
	}
}

// detachHelp returns the commands that reattach to a run and cancel it.
func (o *runOptions) detachHelp(kind string, key types.NamespacedName) string {
	target := strings.TrimSpace(fmt.Sprintf("%s/%s -n %s %s", strings.ToLower(kind), key.Name, key.Namespace, o.commandLine()))
	return fmt.Sprintf("To reattach:\n  millrace logs %s -f\nTo cancel:\n  kubectl patch %s --type=merge -p '%s'\n", target, target, run.CancelPatch(kind))
}

var shellSafe = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

func shellQuote(word string) string {
	if shellSafe.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
