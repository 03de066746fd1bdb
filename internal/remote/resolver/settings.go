package resolver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/crds"
	"millrace/internal/engine/resolution"
)

// settingsTTL is how long a resolver ConfigMap is cached. The seven ConfigMaps are not watched,
// so that installations without them pay almost nothing.
const settingsTTL = 10 * time.Second

const featureFlagsConfigMap = "resolvers-feature-flags"

// settings are the contents of one ConfigMap. A missing ConfigMap has no keys.
type settings struct {
	configMapName string
	namespace     string // where the ConfigMap was found
	data          map[string]string
}

func (s *Service) loadSettings(ctx context.Context, name string) (settings, error) {
	cached, _ := s.configMaps.Get(name)
	if found, ok := cached.(settings); ok {
		return found, nil
	}
	found := settings{configMapName: name}
	configMap, err := ReadConfigMap(ctx, s.config.Core, name, cmp.Or(s.config.OverrideNamespace, s.config.Namespace), s.config.Namespace)
	if err != nil {
		return found, err
	}
	if configMap != nil {
		found.data, found.namespace = configMap.Data, configMap.Namespace
	}
	if s.config.Loaded != nil {
		s.config.Loaded(name, configMap)
	}
	s.configMaps.Set(name, found, settingsTTL)
	return found, nil
}

// missingRecheck is how often CheckSettingsUntil looks for a ConfigMap that did not exist.
const missingRecheck = 5 * time.Minute

// CheckSettingsUntil reads the ConfigMaps until ctx ends, so that Config.Loaded gets their changes even while no run needs them.
func (s *Service) CheckSettingsUntil(ctx context.Context) {
	due := map[string]time.Time{}
	for ctx.Err() == nil {
		for _, name := range ConfigMaps() {
			if time.Now().Before(due[name]) {
				continue
			}
			limited, cancel := context.WithTimeout(ctx, apiTimeout)
			found, err := s.loadSettings(limited, name)
			cancel()
			if err != nil || found.namespace == "" {
				due[name] = time.Now().Add(missingRecheck)
			}
		}
		select {
		case <-ctx.Done():
		case <-time.After(settingsTTL):
		}
	}
}

// ReadConfigMap returns one of the ConfigMaps from the first namespace that has it, or nil.
func ReadConfigMap(ctx context.Context, core typedcorev1.CoreV1Interface, name string, in ...string) (*corev1.ConfigMap, error) {
	for _, namespace := range slices.Compact(in) {
		configMap, err := core.ConfigMaps(namespace).Get(ctx, name, metav1.GetOptions{})
		if err == nil {
			return configMap, nil
		}
		if !apierrors.IsNotFound(err) { // do not fall back to the defaults, which could be more permissive
			return nil, apiError("ConfigMap", namespace+"/"+name, err)
		}
	}
	return nil, nil //nolint:nilnil // a missing ConfigMap is no error
}

func (s settings) get(key string) string { return strings.TrimSpace(s.data[key]) }

func (s settings) getList(key string) []string { return splitList(s.get(key)) }

func splitList(text string) []string { return strings.Fields(strings.ReplaceAll(text, ",", " ")) }

// profile returns the settings of one git configKey, which are the keys with the prefix "NAME.".
// Keys without a prefix belong to the profile "default".
func (s settings) profile(name string) (settings, error) {
	selected := settings{configMapName: s.configMapName, namespace: s.namespace, data: map[string]string{}}
	for key, value := range s.data {
		if bare, ok := strings.CutPrefix(key, name+"."); ok {
			selected.data[bare] = value
		} else if _, set := selected.data[key]; !set && name == "default" && !strings.Contains(key, ".") {
			selected.data[key] = value
		}
	}
	if name != "default" && len(selected.data) == 0 {
		return selected, fmt.Errorf("no git resolver configuration found for configKey %s: add it to %s", name, s.configMapName)
	}
	return selected, nil
}

// checkEnabled returns an error if the resolver's feature flag is false or not a valid boolean.
func checkEnabled(flags settings, resolver string) error {
	key := "enable-" + resolver + "-resolver"
	if on, _ := strconv.ParseBool(cmp.Or(flags.get(key), "true")); !on {
		return fmt.Errorf("the resolver is disabled: set %s to \"true\" in the ConfigMap %s", key, flags.configMapName)
	}
	return nil
}

// Checker returns a function that fails for a built-in resolver whose feature flag is off. The
// webhook calls Checker once per admission request, to produce warnings. If the feature flags
// cannot be read, every resolver passes.
func (s *Service) Checker(ctx context.Context, external func(resolver string) bool) func(resolver string) error {
	flags := sync.OnceValue(func() settings {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		found, _ := s.loadSettings(ctx, featureFlagsConfigMap)
		return found
	})
	return func(resolver string) error {
		if resolver != crds.ResolverCluster && external(resolver) {
			return nil
		}
		return checkEnabled(flags(), resolver)
	}
}

// clusterPolicy returns the cluster resolver's settings. If they cannot be read, it returns a
// retryable error for up to clusterSettingsGracePeriod. After that it disables the resolver, which
// fails the run.
func (s *Service) clusterPolicy(ctx context.Context) (resolution.ClusterPolicy, error) {
	limited, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	policy, err := s.readClusterPolicy(limited)
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case err == nil:
		s.clusterSettingsOutage = apiOutage{}
		return policy, nil
	case ctx.Err() != nil, errors.Is(err, errAPIServer) && s.clusterSettingsOutage.recordFailure(time.Now()) < clusterSettingsGracePeriod:
		return resolution.ClusterPolicy{}, err
	default:
		return resolution.ClusterPolicy{Disabled: fmt.Errorf("cluster resolver: %w", err)}, nil
	}
}

func (s *Service) readClusterPolicy(ctx context.Context) (resolution.ClusterPolicy, error) {
	flags, err := s.loadSettings(ctx, featureFlagsConfigMap)
	if err != nil {
		return resolution.ClusterPolicy{}, err
	}
	own, err := s.loadSettings(ctx, "cluster-resolver-config")
	return resolution.ClusterPolicy{
		Disabled:         checkEnabled(flags, crds.ResolverCluster),
		DefaultNamespace: own.get("default-namespace"),
		Allowed:          own.getList("allowed-namespaces"),
		Blocked:          own.getList("blocked-namespaces"),
	}, err
}

// A fetchPolicy holds the timeouts, retries and caching of one fetch.
type fetchPolicy struct {
	resolutionTimeout, fetchTimeout time.Duration
	backoff                         wait.Backoff
	cacheTTL                        time.Duration // how long the result is cached; 0 disables caching
	maxCacheEntries                 int
	unshared                        bool // the fetch is not shared with other runs
}

func newFetchPolicy(r *request, cache settings, immutable bool, timeout time.Duration) (fetchPolicy, error) {
	p := fetchPolicy{
		resolutionTimeout: timeout, fetchTimeout: time.Minute, cacheTTL: 5 * time.Minute, maxCacheEntries: 1000,
		backoff: wait.Backoff{Duration: 2 * time.Second, Factor: 2, Jitter: 0.1, Steps: 2, Cap: 10 * time.Second},
	}
	parseFloat := func(s string) (float64, error) { return strconv.ParseFloat(s, 64) }
	err := cmp.Or(
		overrideFromSetting(&p.maxCacheEntries, cache, "max-size", strconv.Atoi),
		overrideFromSetting(&p.cacheTTL, cache, "ttl", time.ParseDuration),
		overrideFromSetting(&p.cacheTTL, r.settings, "ttl", time.ParseDuration),
		overrideFromSetting(&p.fetchTimeout, r.settings, "fetch-timeout", time.ParseDuration),
		overrideFromSetting(&p.backoff.Duration, r.settings, "backoff-duration", time.ParseDuration),
		overrideFromSetting(&p.backoff.Cap, r.settings, "backoff-cap", time.ParseDuration),
		overrideFromSetting(&p.backoff.Factor, r.settings, "backoff-factor", parseFloat),
		overrideFromSetting(&p.backoff.Jitter, r.settings, "backoff-jitter", parseFloat),
		overrideFromSetting(&p.backoff.Steps, r.settings, "backoff-steps", strconv.Atoi),
	)
	switch mode := r.paramOrSetting("cache", "default-cache-mode", "auto"); mode {
	case "always":
	case "never":
		p.cacheTTL, p.unshared = 0, true
	case "auto":
		if !immutable {
			p.cacheTTL = 0
		}
	default:
		err = fmt.Errorf("invalid cache mode %q: use always, never or auto", mode)
	}
	return p, err
}

// overrideFromSetting parses the value of key and stores it in *into, if the key is set.
func overrideFromSetting[T int | float64 | time.Duration](into *T, s settings, key string, parse func(string) (T, error)) error {
	if s.get(key) == "" {
		return nil
	}
	value, err := parse(s.get(key))
	if err != nil || value < 0 {
		return fmt.Errorf("ConfigMap %s: %s: %q is invalid: use a value such as %v", s.configMapName, key, s.get(key), *into)
	}
	*into = value
	return nil
}
