package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"millrace/internal/base/pure"
	"millrace/internal/cli/terminal"
	"millrace/internal/controller/config/option"
)

// clusterFlags holds --kubeconfig and --context, which select a cluster as in kubectl.
type clusterFlags struct{ kubeconfig, context string }

func (a *clusterFlags) addFlags(flags *pflag.FlagSet) {
	flags.Var(option.Text(&a.kubeconfig, ""), "kubeconfig", "path to the kubeconfig file (default: the same as kubectl)")
	flags.Var(option.Text(&a.context, ""), "context", "kubeconfig context (default: the current context)")
}

// clusterFlagsOf returns the values of --kubeconfig and --context, or "" for an undefined flag.
func clusterFlagsOf(flags *pflag.FlagSet) clusterFlags {
	return clusterFlags{flagValue(flags, "kubeconfig"), flagValue(flags, "context")}
}

func flagValue(flags *pflag.FlagSet, name string) string {
	if f := flags.Lookup(name); f != nil {
		return f.Value.String()
	}
	return ""
}

// commandLine returns the --kubeconfig and --context flags, quoted for a shell. They are added to commands that the CLI suggests to the user.
func (a clusterFlags) commandLine() string {
	var words []string
	if a.kubeconfig != "" {
		words = append(words, "--kubeconfig", shellQuote(a.kubeconfig))
	}
	if a.context != "" {
		words = append(words, "--context", shellQuote(a.context))
	}
	return strings.Join(words, " ")
}

func (a clusterFlags) clientConfig() clientcmd.ClientConfig {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = a.kubeconfig
	return clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, &clientcmd.ConfigOverrides{CurrentContext: a.context})
}

// restConfig returns the client config of the selected cluster. Client-side rate limiting is off,
// because millrace logs sends two requests per task at once. The API server enforces its own
// limits. The API server's warnings go to stderr.
func (a clusterFlags) restConfig() (*rest.Config, error) {
	rc, err := a.clientConfig().ClientConfig()
	if err != nil {
		return nil, a.explain(err)
	}
	rc.QPS, rc.WarningHandler = -1, newWarningPrinter(os.Stderr)
	return rc, nil
}

// explain turns an error from loading the kubeconfig into one that says what to do.
func (a clusterFlags) explain(err error) error {
	const chooseFile = "set KUBECONFIG or pass --kubeconfig"
	file, readErr := a.clientConfig().RawConfig()
	name, contexts := cmp.Or(a.context, file.CurrentContext), terminal.Plain(pure.List(slices.Sorted(maps.Keys(file.Contexts))), "")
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

func newWarningPrinter(out io.Writer) warningPrinter {
	return warningPrinter{rest.NewWarningWriter(out, rest.WarningWriterOptions{Deduplicate: true})}
}

func (w warningPrinter) HandleWarningHeader(code int, agent, text string) {
	w.writer.HandleWarningHeader(code, agent, terminal.Plain(text, ""))
}
