package config

import (
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"k8s.io/apimachinery/pkg/util/validation"

	"millrace/internal/egress"
	"millrace/internal/tracing"
	"millrace/reconcile/taskrun"
)

// check refuses what would fail later, or do nothing in silence: by the name of the flag,
// and with what to do.
func (c *Config) check() error {
	for _, check := range []func() error{c.checkNames, c.checkAddresses, c.checkImages, c.checkWork, c.checkLease, c.checkTracing} {
		if err := check(); err != nil {
			return err
		}
	}
	return nil
}

// checkNames refuses names that nobody can have: a watch of such a namespace is silent for
// ever.
func (c *Config) checkNames() error {
	if strings.Contains(c.WatchNamespace, ",") {
		return fmt.Errorf("--watch-namespace=%q: must be one namespace; install once for each of several", c.WatchNamespace)
	}
	if c.Namespace == "" {
		return errors.New("--namespace must not be empty: it is where the Lease and the ConfigMaps are")
	}
	for _, each := range []struct {
		flag, name, what string
		wrong            func(string) []string
	}{
		{"namespace", c.Namespace, "a namespace", validation.IsDNS1123Label},
		{"watch-namespace", c.WatchNamespace, "a namespace", validation.IsDNS1123Label},
		{"webhook-service", c.WebhookService, "a Service", validation.IsDNS1123Label},
		{"pod-name", c.PodName, "a pod", validation.IsDNS1123Subdomain},
	} {
		if wrong := each.wrong(each.name); each.name != "" && len(wrong) > 0 {
			return fmt.Errorf("--%s=%q is not a valid name for %s: %s", each.flag, each.name, each.what, wrong[0])
		}
	}
	if c.WebhookBind != "" && c.WebhookService == "" {
		return errors.New("--webhook-service must not be empty: the certificate is issued for this name; to disable the webhook, set --webhook-bind-address=")
	}
	return nil
}

// An address is what a flag has a port opened at.
type address struct{ flag, text, host, port string }

// checkAddresses refuses what no port can be opened at, and what is opened twice. Of /debug
// that would be a line in the log, and no more.
func (c *Config) checkAddresses() error {
	if c.Bind == "" {
		return errors.New("--bind-address must not be empty: kubelet's probes go there")
	}
	var taken []address
	for _, each := range []address{{flag: "bind-address", text: c.Bind}, {flag: "debug-bind-address", text: c.DebugBind}, {flag: "webhook-bind-address", text: c.WebhookBind}} {
		if each.text == "" {
			continue
		}
		var err error
		if each.host, each.port, err = net.SplitHostPort(each.text); err == nil {
			_, err = strconv.ParseUint(each.port, 10, 16)
		}
		if err != nil {
			return fmt.Errorf("--%s=%q: want host:port, or :port for all addresses of the machine", each.flag, each.text)
		}
		for _, other := range taken {
			if each.collides(other) {
				return fmt.Errorf("--%s=%s conflicts with --%s=%s; use a different port", each.flag, each.text, other.flag, other.text)
			}
		}
		taken = append(taken, each)
	}
	return nil
}

// collides tells whether both cannot be opened. Port 0 is any that is free.
func (a address) collides(b address) bool {
	return a.port == b.port && a.port != "0" && (a.host == b.host || a.everywhere() || b.everywhere())
}

func (a address) everywhere() bool {
	ip := net.ParseIP(a.host)
	return a.host == "" || ip != nil && ip.IsUnspecified()
}

func (c *Config) checkImages() error {
	if c.EntrypointImage != "" {
		if _, err := name.ParseReference(c.EntrypointImage); err != nil {
			return fmt.Errorf("--entrypoint-image=%q is not a valid name for an image: %w", c.EntrypointImage, err)
		}
	}
	if _, err := egress.ParsePolicy(c.ResolverHosts); err != nil {
		return fmt.Errorf("--resolver-allowed-hosts: %w", err)
	}
	if _, err := taskrun.NewRegistry(taskrun.RegistryConfig{Mirror: c.RegistryMirror}); err != nil {
		return fmt.Errorf("--registry-mirror=%s: %w", c.RegistryMirror, err)
	}
	return nil
}

func (c *Config) checkWork() error {
	switch {
	case c.Resync < 0:
		return fmt.Errorf("--resync-period=%s: must not be negative; 0 for never", c.Resync)
	case c.Drain <= 0:
		return fmt.Errorf("--drain-timeout=%s: must be positive", c.Drain)
	case c.PackAfter < 0:
		return fmt.Errorf("--pack-after=%s: must not be negative; 0 for never", c.PackAfter)
	case c.PruneInterval != 0 && c.PruneInterval < time.Second:
		return fmt.Errorf("--prune-interval=%s: must be at least 1s, or 0 to disable cleanup", c.PruneInterval)
	case len(c.ManagedBy) == 0:
		return errors.New("--managed-by must name at least one value")
	case c.Shards > 0 && !c.LeaderElect:
		return fmt.Errorf("--shards=%d needs --leader-elect=true: Leases keep the replicas apart", c.Shards)
	case c.Shards > 0 && c.WatchNamespace != "":
		return fmt.Errorf("--shards=%d: cannot shard a single namespace; remove it or --watch-namespace=%s", c.Shards, c.WatchNamespace)
	}
	return nil
}

func (c *Config) checkLease() error {
	switch {
	case !c.LeaderElect:
		return nil
	case c.LeaseDuration < time.Second:
		return fmt.Errorf("--leader-elect-lease-duration=%s: must be at least 1s, because a Lease stores whole seconds", c.LeaseDuration)
	case c.RenewDeadline >= c.LeaseDuration:
		return fmt.Errorf("--leader-elect-renew-deadline=%s must be less than --leader-elect-lease-duration=%s, or two leaders could overlap", c.RenewDeadline, c.LeaseDuration)
	case c.RetryPeriod <= 0:
		return fmt.Errorf("--leader-elect-retry-period=%s: must be positive", c.RetryPeriod)
	case float64(c.RetryPeriod)*1.2 >= float64(c.RenewDeadline):
		return fmt.Errorf("--leader-elect-retry-period=%s must be well below --leader-elect-renew-deadline=%s (by a fifth at least)", c.RetryPeriod, c.RenewDeadline)
	}
	return nil
}

// checkTracing looks at one flag after the other, so that the error can name it. Where
// nothing is traced, variables that are there for all programs of a cluster do no harm.
func (c *Config) checkTracing() error {
	if c.Tracing.Off() {
		return nil
	}
	for _, each := range []struct {
		flag string
		part tracing.Config
	}{
		{"tracing-endpoint", tracing.Config{Endpoint: c.Tracing.Endpoint}},
		{"tracing-traces-endpoint", tracing.Config{TracesEndpoint: c.Tracing.TracesEndpoint}},
		{"tracing-headers", tracing.Config{Headers: c.Tracing.Headers}},
		{"tracing-resource-attributes", tracing.Config{ResourceAttributes: c.Tracing.ResourceAttributes}},
	} {
		if err := each.part.Check(); err != nil {
			return fmt.Errorf("--%s: %w", each.flag, err)
		}
	}
	return nil
}

// CheckStart refuses what a controller cannot begin with, and whoever only asks for its
// settings can do without.
func (c *Config) CheckStart() error {
	if c.EntrypointImage == "" && c.PodName == "" {
		return errors.New("--entrypoint-image is needed outside a pod: set it to a Millrace image that the nodes can pull")
	}
	return nil
}
