package cli

import (
	"fmt"

	"github.com/spf13/pflag"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"millrace/internal/config/option"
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

func (a clusterFlags) clientConfig() clientcmd.ClientConfig {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = a.kubeconfig
	return clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, &clientcmd.ConfigOverrides{CurrentContext: a.context})
}

// restConfig returns the client config of the selected cluster. Client-side rate limiting is off,
// because millrace logs sends two requests per task at once. The API server enforces its own
// limits.
func (a clusterFlags) restConfig() (*rest.Config, error) {
	rc, err := a.clientConfig().ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("load cluster configuration: %w", err)
	}
	rc.QPS = -1
	return rc, nil
}
