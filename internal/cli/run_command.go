package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/cli/describe"
	"millrace/internal/cli/logs"
	"millrace/internal/cli/run"
	"millrace/internal/cli/terminal"
)

// runOptions holds the flags of millrace run.
type runOptions struct {
	runFlags

	getenv        func(string) string
	files         []string
	args          run.Arguments
	disabledRules []string
	dryRun        bool
}

func runCommand(getenv func(string) string) *cobra.Command {
	o := runOptions{getenv: getenv}
	c := &cobra.Command{
		Use:   "run -f FILE|DIR|- [NAME] [flags]",
		Short: "run a Pipeline or Task from local files",
		Long: "millrace run lints the files and creates one run, with the local definitions embedded. It\n" +
			"follows the logs, prints a summary, and exits with 1 unless the run succeeds.\n" +
			"It runs the only PipelineRun or TaskRun in the files, or else the only top-level Pipeline, or\n" +
			"else the only Task. NAME or KIND/NAME selects among several. Ctrl-C leaves the run running.",
		RunE: func(c *cobra.Command, args []string) error {
			if len(o.files) == 0 || len(args) > 1 {
				return &usageError{errors.New("put -f before each file or directory, and name at most one object to run")}
			}
			r, err := o.build(c, strings.Join(args, ""))
			if err != nil {
				return err
			}
			if o.dryRun {
				return printJSONOrYAML(c.OutOrStdout(), "yaml", r.Object)
			}
			return o.start(c, r)
		},
	}
	c.Flags().StringArrayVarP(&o.files, "filename", "f", nil, "YAML file or directory to read, or - for stdin; repeatable")
	c.Flags().StringArrayVarP(&o.args.Params, "param", "p", nil,
		"set a param as NAME=VALUE; an array is a,b or JSON, and an object is NAME.KEY=VALUE or JSON; repeatable")
	c.Flags().StringArrayVarP(&o.args.Workspaces, "workspace", "w", nil,
		"bind a workspace as NAME=SOURCE[,subPath=DIR], where SOURCE is "+run.WorkspaceSources+"; repeatable")
	c.Flags().StringSliceVar(&o.disabledRules, "disable", nil, "lint rules to switch off, separated by commas")
	for _, name := range []string{"filename", "param", "workspace", "disable"} {
		c.Flags().Lookup(name).DefValue = "" // keep "(default [])" out of the help
	}
	c.Flags().BoolVar(&o.dryRun, "dry-run", false, "print the run as YAML, without contacting the cluster")
	o.addNamespaceFlags(c.Flags())
	return c
}

// build lints the files and returns the run to create. It reports its problems on stderr.
func (o *runOptions) build(c *cobra.Command, choice string) (*run.Run, error) {
	disabled, err := parseLintRules(o.disabledRules)
	if err != nil {
		return nil, &usageError{err}
	}
	in, err := run.Load(o.files, c.InOrStdin(), disabled)
	if err != nil {
		return nil, &usageError{err}
	}
	if err := printFindings(c.ErrOrStderr(), "text", in.Report); err != nil {
		return nil, err
	}
	if in.Report.Errors > 0 {
		c.PrintErrln("millrace: nothing was created; fix the errors above")
		return nil, errInvalidInput
	}
	var r *run.Run
	target, err := run.Select(in, choice)
	if err == nil {
		r, err = run.New(in, target, o.args)
	}
	if err != nil {
		c.PrintErrln("millrace:", terminal.Plain(err.Error(), "\n"))
		return nil, errInvalidInput
	}
	for _, warning := range r.Warnings {
		c.PrintErrln("millrace: warning:", terminal.Plain(warning, ""))
	}
	if len(r.External) > 0 {
		c.PrintErrln("Not in the files, so resolved in the cluster:", terminal.Plain(strings.Join(r.External, ", "), ""))
	}
	o.namespace = cmp.Or(o.namespace, r.Object.GetNamespace())
	r.Object.SetNamespace(o.namespace)
	return r, nil
}

// start creates the run and follows it until it completes or the user interrupts.
func (o *runOptions) start(c *cobra.Command, r *run.Run) error {
	namespace, err := o.currentNamespace()
	if err != nil {
		return err
	}
	r.Object.SetNamespace(namespace)
	rc, err := o.restConfig()
	if err != nil {
		return err
	}
	rc.WarningHandler = policyWarnings{rest.NewWarningWriter(c.ErrOrStderr(), rest.WarningWriterOptions{Deduplicate: true})}
	core, err := typedcorev1.NewForConfig(rc)
	if err != nil {
		return err
	}
	ctx, stop := signalContext(c.Context())
	defer stop()
	key, err := r.Create(c.Context(), core.RESTClient()) // the first signal does not cancel the request, so that the user learns the name
	if err != nil {
		return errors.New(terminal.Plain(err.Error(), "\n"))
	}
	c.PrintErrf("Created %s %s\n", r.Kind, key)

	condition, err := o.follow(ctx, c, rc, core.RESTClient(), r, key)
	switch {
	case ctx.Err() != nil && condition.Status == "":
		c.PrintErrf("\n%s %s keeps running.\n%s", r.Kind, key, o.detachHelp(r.Kind, key))
		return errInterrupted
	case apierrors.IsNotFound(err):
		return fmt.Errorf("%s %s was deleted before its result could be read", r.Kind, key)
	case err != nil:
		return fmt.Errorf("read the result of %s %s, which may still be running: %w\n%s", r.Kind, key, err, strings.TrimSuffix(o.detachHelp(r.Kind, key), "\n"))
	case condition.Status != corev1.ConditionTrue:
		return errAlreadyReported
	default:
		return nil
	}
}

// follow prints the run's logs and summary, and returns its final condition. Failing to print either
// is only a warning, so that the exit code is still the run's result.
func (o *runOptions) follow(ctx context.Context, c *cobra.Command, rc *rest.Config, client rest.Interface,
	r *run.Run, key types.NamespacedName) (crds.Condition, error) {
	out := c.OutOrStdout()
	warn := func(err error) {
		if err != nil && ctx.Err() == nil {
			c.PrintErrln("millrace: warning:", terminal.Plain(err.Error(), "\n"))
		}
	}
	api, err := logs.NewAPI(rc)
	if err == nil {
		err = logs.Print(ctx, api, key, logs.Config{Kind: r.Kind, Follow: true, Progress: c.ErrOrStderr(), Colour: useColour(o.getenv, out)}, out)
	}
	warn(err)
	condition, err := r.Wait(ctx, client, key.Name)
	if err != nil {
		return crds.Condition{}, err
	}
	_, err = fmt.Fprintln(out)
	warn(err)
	options := describeOptions(o.getenv, out)
	warn(describe.Print(ctx, rc, describe.Target{Kind: r.Kind, Namespace: key.Namespace, Name: key.Name}, options, out))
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
	target := fmt.Sprintf("%s/%s -n %s", strings.ToLower(kind), key.Name, key.Namespace)
	if o.kubeconfig != "" {
		target += " --kubeconfig " + shellQuote(o.kubeconfig)
	}
	if o.context != "" {
		target += " --context " + shellQuote(o.context)
	}
	status := string(crds.PipelineRunSpecStatusCancelled)
	if kind == crds.KindTaskRun {
		status = string(crds.TaskRunSpecStatusCancelled)
	}
	return fmt.Sprintf("To reattach:\n  millrace logs %s -f\nTo cancel:\n  kubectl patch %s --type=merge -p '{\"spec\":{\"status\":%q}}'\n",
		target, target, status)
}

var shellSafe = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

func shellQuote(word string) string {
	if shellSafe.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
