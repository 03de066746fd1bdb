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

	"millrace/internal/controller/tracing"
	"millrace/internal/network/egress"
	"millrace/internal/network/imagelookup"
)

// validate rejects settings that would fail later or silently do nothing. Errors name the flag.
func (c *Config) validate() error {
	for _, check := range []func() error{c.validateNames, c.validateAddresses, c.validateImages, c.validateWorkers, c.validateLease, c.validateTracing} {
		if err := check(); err != nil {
			return err
		}
	}
	return nil
}

// validateNames rejects invalid object names. Otherwise a watch on an invalid namespace would
// silently return nothing.
func (c *Config) validateNames() error {
	if strings.Contains(c.WatchNamespace, ",") {
		return fmt.Errorf("--watch-namespace=%q: must be one namespace; install Millrace once per namespace to watch several", c.WatchNamespace)
	}
	if c.Namespace == "" {
		return errors.New("--namespace must not be empty: set it to the namespace of Millrace's Lease and ConfigMaps")
	}
	for _, field := range []struct {
		flag, name, kind string
		validate         func(string) []string
	}{
		{"namespace", c.Namespace, "a namespace", validation.IsDNS1123Label},
		{"watch-namespace", c.WatchNamespace, "a namespace", validation.IsDNS1123Label},
		{"webhook-service", c.WebhookService, "a Service", validation.IsDNS1123Label},
		{"pod-name", c.PodName, "a pod", validation.IsDNS1123Subdomain},
	} {
		if problems := field.validate(field.name); field.name != "" && len(problems) > 0 {
			return fmt.Errorf("--%s=%q is not a valid name for %s: %s", field.flag, field.name, field.kind, problems[0])
		}
	}
	if c.WebhookBind != "" && c.WebhookService == "" {
		return errors.New("--webhook-service must not be empty: the certificate is issued for this name; to disable the webhook, set --webhook-bind-address=")
	}
	return nil
}

type listenAddress struct{ flagName, hostPort, host, port string }

func (c *Config) validateAddresses() error {
	if c.Bind == "" {
		return errors.New("--bind-address must not be empty: it serves the liveness and readiness probes")
	}
	var taken []listenAddress
	for _, addr := range []listenAddress{{flagName: "bind-address", hostPort: c.Bind}, {flagName: "debug-bind-address", hostPort: c.DebugBind},
		{flagName: "webhook-bind-address", hostPort: c.WebhookBind}} {
		if addr.hostPort == "" {
			continue
		}
		var err error
		if addr.host, addr.port, err = net.SplitHostPort(addr.hostPort); err == nil {
			_, err = strconv.ParseUint(addr.port, 10, 16)
		}
		if err != nil {
			return fmt.Errorf("--%s=%q: want host:port, or :port for all addresses of the machine", addr.flagName, addr.hostPort)
		}
		for _, other := range taken {
			if addr.conflictsWith(other) {
				return fmt.Errorf("--%s=%s conflicts with --%s=%s; use a different port", addr.flagName, addr.hostPort, other.flagName, other.hostPort)
			}
		}
		taken = append(taken, addr)
	}
	return nil
}

// conflictsWith reports whether a and b need the same port. Port 0 selects any free port.
func (a listenAddress) conflictsWith(b listenAddress) bool {
	return a.port == b.port && a.port != "0" && (a.host == b.host || a.isWildcard() || b.isWildcard())
}

func (a listenAddress) isWildcard() bool {
	ip := net.ParseIP(a.host)
	return a.host == "" || ip != nil && ip.IsUnspecified()
}

func (c *Config) validateImages() error {
	if c.EntrypointImage != "" {
		if _, err := name.ParseReference(c.EntrypointImage); err != nil {
			return fmt.Errorf("--entrypoint-image=%q is not a valid name for an image: %w", c.EntrypointImage, err)
		}
	}
	if _, err := egress.ParsePolicy(c.ResolverHosts); err != nil {
		return fmt.Errorf("--resolver-allowed-hosts: %w", err)
	}
	if _, err := imagelookup.NewRegistry(imagelookup.RegistryConfig{Mirror: c.RegistryMirror}); err != nil {
		return fmt.Errorf("--registry-mirror=%s: %w", c.RegistryMirror, err)
	}
	return nil
}

func (c *Config) validateWorkers() error {
	switch {
	case c.Resync < 0:
		return fmt.Errorf("--resync-period=%s: must not be negative; use 0 to disable it", c.Resync)
	case c.Drain <= 0:
		return fmt.Errorf("--drain-timeout=%s: must be positive", c.Drain)
	case c.PackAfter < 0:
		return fmt.Errorf("--pack-after=%s: must not be negative; use 0 to disable it", c.PackAfter)
	case c.PruneInterval != 0 && c.PruneInterval < time.Second:
		return fmt.Errorf("--prune-interval=%s: must be at least 1s, or 0 to disable cleanup", c.PruneInterval)
	case len(c.ManagedBy) == 0:
		return errors.New("--managed-by must name at least one value")
	case c.Mode != ModeFull && (c.Shards > 0 || c.WatchNamespace != ""):
		return fmt.Errorf("--mode=%s works with neither --shards nor --watch-namespace; remove those flags", c.Mode)
	case c.Shards > 0 && !c.LeaderElect:
		return fmt.Errorf("--shards=%d needs --leader-elect=true, because shards coordinate through Leases", c.Shards)
	case c.Shards > 0 && c.WatchNamespace != "":
		return fmt.Errorf("--shards=%d: cannot shard a single namespace; remove either --shards or --watch-namespace=%s", c.Shards, c.WatchNamespace)
	}
	return nil
}

func (c *Config) validateLease() error {
	switch {
	case !c.LeaderElect:
		return nil
	case c.LeaseDuration < time.Second:
		return fmt.Errorf("--leader-elect-lease-duration=%s: must be at least 1s, because a Lease stores whole seconds", c.LeaseDuration)
	case c.RenewDeadline >= c.LeaseDuration:
		return fmt.Errorf("--leader-elect-renew-deadline=%s must be less than --leader-elect-lease-duration=%s, or two leaders could overlap",
			c.RenewDeadline, c.LeaseDuration)
	case c.RetryPeriod <= 0:
		return fmt.Errorf("--leader-elect-retry-period=%s: must be positive", c.RetryPeriod)
	case float64(c.RetryPeriod)*1.2 >= float64(c.RenewDeadline):
		return fmt.Errorf("--leader-elect-retry-period=%s times 1.2 must be less than --leader-elect-renew-deadline=%s", c.RetryPeriod, c.RenewDeadline)
	}
	return nil
}

// validateTracing checks each tracing flag separately, so that the error can name the flag. If
// tracing is off it checks nothing, because OpenTelemetry variables may be set cluster-wide.
func (c *Config) validateTracing() error {
	if c.Tracing.Off() {
		return nil
	}
	for _, field := range []struct {
		flag   string
		config tracing.Config
	}{
		{"tracing-endpoint", tracing.Config{Endpoint: c.Tracing.Endpoint}},
		{"tracing-traces-endpoint", tracing.Config{TracesEndpoint: c.Tracing.TracesEndpoint}},
		{"tracing-headers", tracing.Config{Headers: c.Tracing.Headers}},
		{"tracing-resource-attributes", tracing.Config{ResourceAttributes: c.Tracing.ResourceAttributes}},
	} {
		if err := field.config.Check(); err != nil {
			return fmt.Errorf("--%s: %w", field.flag, err)
		}
	}
	return nil
}

// CheckStart validates the settings that only a running controller needs.
func (c *Config) CheckStart() error {
	if c.EntrypointImage == "" && c.PodName == "" {
		return errors.New("--entrypoint-image is needed outside a pod: set it to a Millrace image that the nodes can pull")
	}
	return nil
}
