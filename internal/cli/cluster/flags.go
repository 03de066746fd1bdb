package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/validation"
	_ "k8s.io/client-go/plugin/pkg/client/auth" // as in kubectl: supports auth-provider oidc, and explains what replaced gcp and azure
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"millrace/internal/base/collect"
	"millrace/internal/cli/command"
	"millrace/internal/cli/terminal"
	"millrace/internal/controller/config/option"
)

// Flags select a cluster and a namespace, as in kubectl.
type Flags struct {
	Kubeconfig, Context, Namespace string

	Linted bool // the command has printed lint's findings, which admission's warnings would repeat
}

// AddFlags adds --kubeconfig and --context.
func (a *Flags) AddFlags(flags *pflag.FlagSet) {
	flags.Var(option.Text(&a.Kubeconfig, ""), "kubeconfig", "path to the kubeconfig file (default: the same as kubectl)")
	flags.Var(option.Text(&a.Context, ""), "context", "kubeconfig context (default: the current context)")
}

// AddNamespaceFlags is like AddFlags, but also adds --namespace.
func (a *Flags) AddNamespaceFlags(flags *pflag.FlagSet) {
	a.AddFlags(flags)
	flags.VarP(option.Text(&a.Namespace, ""), "namespace", "n", "namespace of the run (default: that of the kubeconfig context)")
}

// CurrentNamespace returns --namespace, or else the namespace of the kubeconfig context.
func (a Flags) CurrentNamespace() (string, error) {
	if a.Namespace != "" {
		if len(validation.IsDNS1123Label(a.Namespace)) > 0 {
			return "", command.Usagef("--namespace=%q is not a namespace name; use lower-case letters, digits and '-'", a.Namespace)
		}
		return a.Namespace, nil
	}
	namespace, _, err := a.ClientConfig().Namespace()
	if err != nil {
		return "", a.explain(err)
	}
	return namespace, nil
}

// CommandLine returns the --kubeconfig and --context flags, quoted for a shell. They are added to commands that the CLI suggests to the user.
func (a Flags) CommandLine() string {
	var words []string
	if a.Kubeconfig != "" {
		words = append(words, "--kubeconfig", command.ShellQuote(a.Kubeconfig))
	}
	if a.Context != "" {
		words = append(words, "--context", command.ShellQuote(a.Context))
	}
	return strings.Join(words, " ")
}

// ClientConfig returns the selected kubeconfig.
func (a Flags) ClientConfig() clientcmd.ClientConfig {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = a.Kubeconfig
	return clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, &clientcmd.ConfigOverrides{CurrentContext: a.Context})
}

// RESTConfig returns the client config of the selected cluster. Client-side rate limiting is off,
// because millrace logs sends two requests per task at once. The API server enforces its own
// limits. The API server's warnings go to stderr.
func (a Flags) RESTConfig(stderr io.Writer) (*rest.Config, error) {
	rc, err := a.ClientConfig().ClientConfig()
	if err != nil {
		return nil, a.explain(err)
	}
	rc.QPS, rc.WarningHandler = -1, NewWarningPrinter(stderr)
	return rc, nil
}

// explain turns an error from loading the kubeconfig into one that says what to do.
func (a Flags) explain(err error) error {
	const chooseFile = "set KUBECONFIG or pass --kubeconfig"
	file, readErr := a.ClientConfig().RawConfig()
	name, contexts := cmp.Or(a.Context, file.CurrentContext), terminal.Plain(collect.List(slices.Sorted(maps.Keys(file.Contexts))), "")
	switch {
	case readErr != nil, file.Contexts[name] != nil && !clientcmd.IsEmptyConfig(err):
		return fmt.Errorf("load cluster configuration: %w", err)
	case len(file.Contexts) == 0:
		return errors.New("no cluster is configured; " + chooseFile)
	case name == "":
		return fmt.Errorf("the kubeconfig has no current context; pass --context (it has %s), or %s", contexts, chooseFile)
	case file.Contexts[name] == nil:
		return fmt.Errorf("the context %q does not exist; pass another with --context (the kubeconfig has %s), or %s", name, contexts, chooseFile)
	default:
		return fmt.Errorf("no cluster is configured for the context %q; pass another with --context, or %s", name, chooseFile)
	}
}

// A warningPrinter prints each distinct warning from the API server as a "Warning: ..." line, with control characters escaped.
// It replaces client-go's default handler, which logs warnings through klog.
type warningPrinter struct{ writer rest.WarningHandler }

// NewWarningPrinter returns the handler for rest.Config.WarningHandler. It writes to out, which is usually standard error.
func NewWarningPrinter(out io.Writer) rest.WarningHandler {
	return warningPrinter{rest.NewWarningWriter(out, rest.WarningWriterOptions{Deduplicate: true})}
}

func (w warningPrinter) HandleWarningHeader(code int, agent, text string) {
	w.writer.HandleWarningHeader(code, agent, terminal.Plain(text, ""))
}

// policyWarnings drops admission's warnings about fields of the spec, which lint has already printed
// with their positions, and passes on the others, such as those of admission policies.
type policyWarnings struct{ rest.WarningHandler }

func (w policyWarnings) HandleWarningHeader(code int, agent, text string) {
	if !strings.HasPrefix(text, "spec.") {
		w.WarningHandler.HandleWarningHeader(code, agent, text)
	}
}
