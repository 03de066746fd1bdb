package manager

import (
	"cmp"
	"context"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/klog/v2"

	"millrace/internal/controller/config"
	"millrace/internal/remote/resolver"
	"millrace/reconcile/call"
)

// resolverOverrideNamespace returns the namespace whose resolver ConfigMaps take precedence, or "". Tekton's operator keeps them in Tekton's own.
func resolverOverrideNamespace(cfg config.Config) string {
	if cfg.Mode == config.ModeFull {
		return ""
	}
	return cfg.Namespace
}

// GetResolverConfigMaps reads the ConfigMaps that the resolvers would use, omitting missing ones.
func GetResolverConfigMaps(ctx context.Context, cfg config.Config, core typedcorev1.CoreV1Interface) (found []*corev1.ConfigMap, _ error) {
	for _, name := range resolver.ConfigMaps() {
		configMap, err := resolver.ReadConfigMap(ctx, core, name, cmp.Or(resolverOverrideNamespace(cfg), cfg.ResolversNamespace()), cfg.ResolversNamespace())
		if err != nil {
			return nil, err
		}
		if configMap != nil {
			found = append(found, configMap)
		}
	}
	return found, nil
}

// reportResolverMistakes returns a resolver.Config.Loaded that reports each mistake once, in the log, a metric and an Event.
func reportResolverMistakes(gauge func(configMap, key string, invalid bool), recorder call.Recorder) func(string, *corev1.ConfigMap) {
	var mu sync.Mutex
	reported := map[string][]resolver.Mistake{}
	return func(name string, found *corev1.ConfigMap) {
		found = cmp.Or(found, &corev1.ConfigMap{})
		mistakes := resolver.CheckSettings(name, found.Data)
		mu.Lock()
		defer mu.Unlock()
		for _, m := range reported[name] {
			if !slices.Contains(mistakes, m) {
				gauge(name, m.Key, false)
			}
		}
		for _, m := range mistakes {
			if !slices.Contains(reported[name], m) {
				klog.Background().Info("Warning: a setting of the resolvers is wrong", "configMap", name, "key", m.Key, "problem", m.Problem)
				gauge(name, m.Key, true)
				subject := &corev1.ObjectReference{APIVersion: "v1", Kind: "ConfigMap", Namespace: found.Namespace, Name: name, UID: found.UID}
				recorder.Event(subject, corev1.EventTypeWarning, "InvalidSetting", m.Key+": "+m.Problem)
			}
		}
		reported[name] = mistakes
	}
}
