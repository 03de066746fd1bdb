package resolver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"millrace/reconcile/resolution"
)

// settingsTTL is how long a ConfigMap is reused. They are read on demand, because seven
// watches would cost every installation, including those that use no resolver.
const settingsTTL = 10 * time.Second

const featureFlags = "resolvers-feature-flags"

// settings are the contents of one ConfigMap. A missing ConfigMap has no keys.
type settings struct {
	name string
	data map[string]string
}

func (s *Service) settings(ctx context.Context, name string) (settings, error) {
	cached, _ := s.configMaps.Get(name)
	if found, ok := cached.(settings); ok {
		return found, nil
	}
	found := settings{name: name}
	switch configMap, err := s.config.Core.ConfigMaps(s.config.Namespace).Get(ctx, name, metav1.GetOptions{}); {
	case err == nil:
		found.data = configMap.Data
	case !apierrors.IsNotFound(err): // do not fall back to the defaults, which could be more permissive
		return found, apiError("ConfigMap", s.config.Namespace+"/"+name, err)
	}
	s.configMaps.Set(name, found, settingsTTL)
	return found, nil
}

func (s settings) get(key string) string { return strings.TrimSpace(s.data[key]) }

func (s settings) list(key string) []string {
	return strings.Fields(strings.ReplaceAll(s.get(key), ",", " "))
}

// profile returns the keys written as NAME.key. Bare keys belong to the profile "default".
func (s settings) profile(name string) (settings, error) {
	selected := settings{name: s.name, data: map[string]string{}}
	for key, value := range s.data {
		if bare, ok := strings.CutPrefix(key, name+"."); ok {
			selected.data[bare] = value
		} else if _, set := selected.data[key]; !set && name == "default" && !strings.Contains(key, ".") {
			selected.data[key] = value
		}
	}
	if name != "default" && len(selected.data) == 0 {
		return selected, fmt.Errorf("no git resolver configuration found for configKey %s: add it to %s", name, s.name)
	}
	return selected, nil
}

// checkEnabled treats an invalid flag as off.
func checkEnabled(flags settings, resolver string) error {
	key := "enable-" + resolver + "-resolver"
	if on, _ := strconv.ParseBool(cmp.Or(flags.get(key), "true")); !on {
		return fmt.Errorf("the resolver is disabled: set %s to \"true\" in the ConfigMap %s", key, flags.name)
	}
	return nil
}

// Checker returns a function that reports why a built-in resolver is disabled. It is for
// the warnings of one admission request, so it reports nothing if the flags are unavailable.
func (s *Service) Checker(ctx context.Context, external func(resolver string) bool) func(resolver string) error {
	flags := sync.OnceValue(func() settings {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		found, _ := s.settings(ctx, featureFlags)
		return found
	})
	return func(resolver string) error {
		if resolver != resolution.ClusterResolver && external(resolver) {
			return nil
		}
		return checkEnabled(flags(), resolver)
	}
}

// clusterPolicy disables the cluster resolver if its settings cannot be read, which
// fails the run. It returns a transient error only at the start of an outage.
func (s *Service) clusterPolicy(ctx context.Context) (resolution.ClusterPolicy, error) {
	limited, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	policy, err := s.readClusterPolicy(limited)
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case err == nil:
		s.clusterOutage = outage{}
		return policy, nil
	case ctx.Err() != nil, errors.Is(err, errAPIServer) && s.clusterOutage.extend(time.Now()) < clusterGracePeriod:
		return resolution.ClusterPolicy{}, err
	default:
		return resolution.ClusterPolicy{Disabled: fmt.Errorf("cluster resolver: %w", err)}, nil
	}
}

func (s *Service) readClusterPolicy(ctx context.Context) (resolution.ClusterPolicy, error) {
	flags, err := s.settings(ctx, featureFlags)
	if err != nil {
		return resolution.ClusterPolicy{}, err
	}
	own, err := s.settings(ctx, "cluster-resolver-config")
	_, hasDefault := own.data["default-namespace"]
	return resolution.ClusterPolicy{
		Disabled:         checkEnabled(flags, resolution.ClusterResolver),
		DefaultKind:      own.get("default-kind"),
		DefaultNamespace: own.get("default-namespace"),
		RequireNamespace: hasDefault,
		Allowed:          own.list("allowed-namespaces"),
		Blocked:          own.list("blocked-namespaces"),
	}, err
}

// A policy holds the timeouts, retries and caching of one fetch.
type policy struct {
	timeout, fetchTimeout time.Duration
	backoff               wait.Backoff
	ttl                   time.Duration // 0: not cached
	maxEntries            int
	exclusive             bool // not merged with the fetches of other runs
}

func newPolicy(r *request, cache settings, pinned bool, timeout time.Duration) (policy, error) {
	p := policy{
		timeout: timeout, fetchTimeout: time.Minute, ttl: 5 * time.Minute, maxEntries: 1000,
		backoff: wait.Backoff{Duration: 2 * time.Second, Factor: 2, Jitter: 0.1, Steps: 2, Cap: 10 * time.Second},
	}
	parseFloat := func(s string) (float64, error) { return strconv.ParseFloat(s, 64) }
	err := cmp.Or(
		override(&p.maxEntries, cache, "max-size", strconv.Atoi),
		override(&p.ttl, cache, "ttl", time.ParseDuration),
		override(&p.ttl, r.settings, "ttl", time.ParseDuration),
		override(&p.fetchTimeout, r.settings, "fetch-timeout", time.ParseDuration),
		override(&p.backoff.Duration, r.settings, "backoff-duration", time.ParseDuration),
		override(&p.backoff.Cap, r.settings, "backoff-cap", time.ParseDuration),
		override(&p.backoff.Factor, r.settings, "backoff-factor", parseFloat),
		override(&p.backoff.Jitter, r.settings, "backoff-jitter", parseFloat),
		override(&p.backoff.Steps, r.settings, "backoff-steps", strconv.Atoi),
	)
	switch mode := r.value("cache", "default-cache-mode", "auto"); mode {
	case "always":
	case "never":
		p.ttl, p.exclusive = 0, true
	case "auto":
		if !pinned {
			p.ttl = 0
		}
	default:
		err = fmt.Errorf("invalid cache mode %q: use always, never or auto", mode)
	}
	return p, err
}

// override replaces a default with the value of a key, if the key is set.
func override[T int | float64 | time.Duration](into *T, s settings, key string, parse func(string) (T, error)) error {
	if s.get(key) == "" {
		return nil
	}
	value, err := parse(s.get(key))
	if err != nil || value < 0 {
		return fmt.Errorf("ConfigMap %s: %s: %q is invalid: use a value such as %v", s.name, key, s.get(key), *into)
	}
	*into = value
	return nil
}
