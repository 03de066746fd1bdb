package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/cli/describe"
	"millrace/internal/cli/live"
	"millrace/internal/cli/local"
	"millrace/internal/cli/logs"
	"millrace/internal/cli/run"
	"millrace/internal/cli/terminal"
)

// followFlags holds the "millrace run" flags that select what happens with a run once it is built.
type followFlags struct {
	dryRun, plain, watch bool
	tasks                []string

	definitions []string // the files and directories that build has read
}

func (f *followFlags) addFollowFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&f.dryRun, "dry-run", false, "print the run as YAML, without contacting the cluster")
	flags.BoolVar(&f.plain, "plain", false, "print every log line instead of the live view, as when the output is not a terminal")
	flags.BoolVar(&f.watch, "watch", false, "run again whenever an uploaded file or a definition changes, and cancel the previous run")
	flags.StringArrayVar(&f.tasks, "task", nil, "print the whole log of this pipeline task, and no other logs; all tasks still run; repeatable")
	flags.Lookup("task").DefValue = "" // keep "(default [])" out of the help
}

// checkFollowFlags rejects the combinations of flags that cannot work.
func (o *runOptions) checkFollowFlags() error {
	var problem string
	switch {
	case o.watch && o.dryRun:
		problem = "--dry-run starts no run to repeat; remove --watch"
	case o.watch && slices.Contains(o.files, "-"):
		problem = "--watch cannot read standard input again; pass a file to -f"
	case o.watch && o.local.debug:
		problem = "--watch would close the shell of --debug whenever you save a file; remove one of them"
	case len(o.tasks) > 0 && o.local.debug:
		problem = "--debug needs the logs of all tasks to find a paused step; remove --task"
	default:
		return nil
	}
	return &usageError{errors.New(problem)}
}

// run builds the run, and then prints or starts it.
func (o *runOptions) run(c *cobra.Command) error {
	if err := o.checkFollowFlags(); err != nil {
		return err
	}
	first := firstBuild{started: time.Now(), namespace: o.namespace, saves: o.save}
	r, err := o.buildAndCheck(c)
	switch {
	case err != nil && (!o.watch || !errors.Is(err, errInvalidInput)): // --watch waits for the user to correct a file
		return err
	case o.dryRun && err == nil:
		return printJSONOrYAML(c.OutOrStdout(), "yaml", r.Object)
	}
	ctx, stop := interruptContext(c)
	defer stop()
	screen := o.newScreen(c)
	if screen != nil {
		defer screen.Close()
	}
	if o.watch {
		err = o.watchFiles(ctx, c, screen, r, first)
	} else {
		err = (&execution{runOptions: o, c: c, r: r, screen: screen}).execute(ctx)
	}
	if err != nil && ctx.Err() != nil && !errors.Is(err, errAlreadyReported) {
		return interruption(ctx)
	}
	return err
}

// buildAndCheck is like build, but also checks the flags that build may have set, and those that depend on the run.
func (o *runOptions) buildAndCheck(c *cobra.Command) (*run.Run, error) {
	r, err := o.build(c)
	if err := cmp.Or(o.checkFollowFlags(), err); err != nil {
		return nil, err
	}
	if err := logs.CheckTasks(r.Object, o.tasks); err != nil {
		return nil, &usageError{err}
	}
	return o.saveFlags(c, r)
}

// newScreen returns the screen for the live view, or nil if the output must be plain lines.
func (o *runOptions) newScreen(c *cobra.Command) *live.Screen {
	out, ok := c.OutOrStdout().(*os.File)
	width, height := terminalSize(c.OutOrStdout())
	if !ok || width == 0 || height == 0 || o.plain || o.local.debug || o.getenv("TERM") == "dumb" || live.InBackground(out) {
		return nil
	}
	return live.NewScreen(out)
}

// An execution creates one run, and follows it until it completes or the user interrupts.
type execution struct {
	*runOptions

	c      *cobra.Command
	r      *run.Run
	screen *live.Screen   // nil for plain lines
	files  *local.Watcher // nil without --watch

	session *local.Session
	view    *live.View // nil for plain lines
}

func (e *execution) key() types.NamespacedName {
	return types.NamespacedName{Namespace: e.r.Object.GetNamespace(), Name: e.r.Object.GetName()}
}

func (e *execution) execute(ctx context.Context) error {
	if err := e.connect(); err != nil {
		return err
	}
	current, stopWatching := cancelOnChange(ctx, e.files)
	defer stopWatching()
	if err := e.start(current); err != nil {
		return cmp.Or(outdated(current), err)
	}
	condition, err := e.follow(current)
	if err != nil {
		return e.leave(ctx, cmp.Or(outdated(current), err))
	}
	stopWatching() // the download's own writes are not changes
	if err := outdated(current); err != nil {
		e.session.Release(ctx, e.r.Completed())
		return err
	}
	downloadErr := e.session.Download(ctx, e.r.Object)
	if downloadErr == nil { // after a failed download, keep the PVC: it has the only copy of the files
		e.session.Release(ctx, e.r.Completed())
	}
	warnings, err := e.r.VerifyCompleted(e.c.Context(), e.session.API)
	printWarnings(e.c, warnings) // repeat the warnings, because a long log scrolls the first ones out of view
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

// connect sets e.session, and e.view if there is a screen.
func (e *execution) connect() error {
	stdin, err := e.local.terminalInput(e.c.InOrStdin())
	if err != nil {
		return err
	}
	namespace, err := e.currentNamespace()
	if err != nil {
		return err
	}
	rc, err := e.restConfig()
	if err != nil {
		return err
	}
	config := local.Config{
		REST: rc, Namespace: namespace, KubectlFlags: e.commandLine(),
		Stdin: stdin, Stdout: e.c.OutOrStdout(), Stderr: e.c.ErrOrStderr(), ProgressBar: isTerminal(e.c.ErrOrStderr()),
	}
	if e.screen != nil {
		e.view = live.NewView(e.screen, useColour(e.getenv, config.Stdout))
		config.Stdout, config.ShowProgress = e.screen, e.view.SetStatus
		if config.ProgressBar { // stderr is a terminal too
			config.Stderr = e.screen
		}
	}
	rc.WarningHandler = policyWarnings{newWarningPrinter(config.Stderr)}
	core, err := typedcorev1.NewForConfig(rc)
	if err != nil {
		return err
	}
	config.API = core.RESTClient()
	e.session = local.NewSession(e.local.plan, config)
	return nil
}

// start creates the run, uploads its files and starts it. If it succeeds, the live view is on the screen.
func (e *execution) start(ctx context.Context) error {
	e.r.Object.SetNamespace(e.session.Namespace)
	if err := cmp.Or(e.session.Prepare(ctx, e.r.Object), ctx.Err()); err != nil {
		return err
	}
	key, err := e.r.Create(e.c.Context(), e.session.API) // the first signal does not cancel the request, so that the user learns the name
	if err != nil {
		return plainError(err)
	}
	e.c.PrintErrf("Created %s %s\n", e.r.Kind, key)
	if e.view != nil {
		if table, err := describe.NewLive(e.session.REST, e.r.Object); err != nil {
			e.view = nil // plain lines need no table
		} else {
			e.view.Show(ctx, table)
		}
	}
	if err := e.session.Start(ctx, e.r.Object); err != nil { // Start may recreate the run under a new name
		e.view.Close()
		return plainError(err)
	}
	return nil
}

// follow prints the run's logs and summary, and returns its final condition. Failing to print either
// is only a warning, so that the exit code is still the run's result.
func (e *execution) follow(ctx context.Context) (crds.Condition, error) {
	defer e.view.Close()
	session, out, key := e.session, e.c.OutOrStdout(), e.key()
	target := describe.Target{Kind: e.r.Kind, Namespace: key.Namespace, Name: key.Name}
	warn := func(err error) {
		if err != nil && ctx.Err() == nil {
			_, _ = fmt.Fprintln(session.Stderr, "millrace: warning:", terminal.Plain(err.Error(), "\n")) // there is nowhere else to report the error
		}
	}
	api, err := logs.NewAPI(session.REST)
	if err == nil {
		config := logs.Config{Kind: e.r.Kind, Follow: true, Tasks: e.tasks, Progress: session.Share(session.Stderr), Colour: useColour(e.getenv, out)}
		config.Explain, config.Hint = session.ExplainWaits(e.r.Object), secretHint
		cluster := session.WatchLogs(api)
		if e.view != nil {
			cluster = e.view.Follow(ctx, target, cluster, &config)
		}
		err = logs.Print(ctx, cluster, key, config, session.Share(session.Stdout))
	}
	// With --debug, a log error is fatal while the run is unfinished, because paused steps are detected only through their logs.
	if errors.As(err, new(local.StorageError)) || errors.As(err, new(logs.UnknownTaskError)) || errors.Is(err, logs.ErrUnreachable) ||
		err != nil && e.local.debug && !e.r.IsDone(ctx, session.API) {
		return crds.Condition{}, err
	}
	warn(err)
	condition, err := e.r.Wait(ctx, session.API, key.Name)
	if err != nil {
		return crds.Condition{}, err
	}
	e.view.Close()
	_, err = fmt.Fprintln(out)
	warn(err)
	options := describeOptions(e.getenv, out)
	options.ClusterFlags = e.commandLine()
	warn(describe.Print(ctx, session.REST, target, options, out))
	if e.view.Omitted() {
		_, err = fmt.Fprintf(out, "\nAll logs: millrace logs %s\n", e.argument())
		warn(err)
	}
	return condition, nil
}

// leave is called when the command stops following an unfinished run. Normally the run continues, unless the user chooses to cancel it.
// With --debug, or if a PVC or StorageClass is missing, the run would hang until its timeout, so leave cancels it.
func (e *execution) leave(ctx context.Context, cause error) error {
	name := e.r.Kind + " " + e.key().String()
	if apierrors.IsNotFound(cause) {
		return fmt.Errorf("%s was deleted before its result could be read", name)
	}
	defer e.session.Release(ctx, e.r.Object)
	stalled, replaced := errors.As(cause, new(local.StorageError)), errors.Is(cause, errOutdated)
	if !e.local.debug && !stalled && !replaced && ctx.Err() == nil && !errors.As(cause, new(logs.UnknownTaskError)) {
		return fmt.Errorf("read the result of %s, which may still be running: %w\n%s", name, cause, strings.TrimSuffix(e.detachHelp(), "\n"))
	}
	if !e.local.debug && !stalled && !replaced && !confirmAfterInterrupt(ctx, e.c, e.cancelQuestion(name)) {
		e.c.PrintErrf("\n%s", farewell(e.c.Context(), e.session.API, runRef{e.r.Kind, e.key()}, e.detachHelp()))
		return plainError(cause)
	}
	switch err := e.r.Cancel(e.c.Context(), e.session.API); {
	case err == nil && replaced:
		e.c.PrintErrf("\n%s is cancelled, because files have changed.\n", name)
		e.session.Supersede(ctx)
		// After a timeout the next run starts anyway, but it needs another PVC.
		_ = wait.PollUntilContextTimeout(ctx, 250*time.Millisecond, cancelPatience, false, func(ctx context.Context) (bool, error) {
			return e.r.IsDone(ctx, e.session.API), nil
		})
	case err == nil:
		e.c.PrintErrf("\n%s is cancelled.\n", name)
	case e.r.IsDone(e.c.Context(), e.session.API):
		e.c.PrintErrf("\n%s has already completed.\n", name)
	default:
		e.c.PrintErrf("\n%s may still be running, because it could not be cancelled: %v\n%s", name, plainError(err), e.detachHelp())
	}
	if replaced {
		return cause
	}
	return plainError(cause)
}

// farewell reads a run that the command has stopped following, and returns its state as a message. It appends help unless the run is gone.
func farewell(ctx context.Context, api rest.Interface, ref runRef, help string) string {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	name := ref.Kind + " " + ref.Key.String()
	switch object, err := getRun(ctx, api, ref); {
	case apierrors.IsNotFound(err):
		return name + " has been deleted.\n"
	case err != nil:
		return fmt.Sprintf("%s may still be running; its state cannot be read: %v\n%s", name, plainError(err), help)
	case object.IsDone():
		return name + " has already completed.\n" + help
	default:
		return name + " keeps running.\n" + help
	}
}

// missingSecret matches the kubelet's message about a Secret that a variable or a volume needs.
var missingSecret = regexp.MustCompile(`\bsecrets? "([a-z0-9.-]+)" not found`)

// secretHint is the logs.Config.Hint of millrace run.
func secretHint(message string) string {
	match := missingSecret.FindStringSubmatch(message)
	if match == nil {
		return ""
	}
	return fmt.Sprintf("Create the Secret %q, or pass each of its keys to millrace run with --secret %[1]s/KEY=env:VARIABLE", match[1])
}

// cancelPatience is how long --watch waits for a cancelled run to complete.
const cancelPatience = 30 * time.Second

func (e *execution) cancelQuestion(name string) string {
	if e.watch {
		return "Stopped watching. Cancel " + name + "?"
	}
	return "Cancel " + name + "?"
}

// policyWarnings drops admission's warnings about fields of the spec, which lint has already printed
// with their positions, and passes on the others, such as those of admission policies.
type policyWarnings struct{ rest.WarningHandler }

func (w policyWarnings) HandleWarningHeader(code int, agent, text string) {
	if !strings.HasPrefix(text, "spec.") {
		w.WarningHandler.HandleWarningHeader(code, agent, text)
	}
}

// argument returns the words that select the run in a suggested command.
func (e *execution) argument() string {
	return (&storedRun{runRef: runRef{e.r.Kind, e.key()}}).argument(e.clusterFlags)
}

// detachHelp returns the commands for a run that keeps running.
func (e *execution) detachHelp() string {
	help := fmt.Sprintf("To reattach:\n  millrace logs %s -f\nTo cancel:\n  millrace cancel %[1]s\n", e.argument())
	if e.local.debug {
		help += fmt.Sprintf("To open a shell in a paused step:\n  millrace attach %s\n", e.argument())
	}
	if len(e.local.outputs) > 0 {
		outputs := make([]string, len(e.local.outputs))
		for i, output := range e.local.outputs {
			outputs[i] = shellQuote(output)
		}
		help += fmt.Sprintf("To download the files of --out after it completes:\n  millrace download %s %s\n", e.argument(), strings.Join(outputs, " "))
	}
	return help
}

var shellSafe = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

func shellQuote(word string) string {
	if shellSafe.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
