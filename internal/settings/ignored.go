package settings

import "slices"

// unserved are Tekton's keys that nobody here reads, with the values that ask for
// nothing but what is done anyway; without any, all do. The ConfigMaps that come
// with Tekton have every key in them, and need no word about it.
func unserved() map[string]map[string][]string {
	return map[string]map[string][]string{
		FeatureFlags: {
			"enable-concise-resolver-syntax":  {"false"},
			"enable-step-actions":             {"true"},
			"enable-tekton-oci-bundles":       nil, // Tekton ignores it too
			"enable-wait-exponential-backoff": nil, // nothing waits by looking again
		},
		ConfigObservability: {
			"metrics-protocol": {"prometheus"}, "metrics.backend-destination": {"prometheus"}, "metrics-endpoint": {}, "metrics-export-interval": nil,
			"tracing-protocol": {"none"}, "tracing-endpoint": {}, "tracing-sampling-rate": nil,
			"runtime-profiling": {"disabled"}, "runtime-export-interval": nil,
		},
		ConfigDefaults: {
			"default-sidecar-log-polling-interval": nil, // nobody polls
			"default-step-ref-concurrency-limit":   nil, // internal/resolver has its own limits
		},
	}
}

// ignored tells what is to be said of a key that is not served; nothing for one whose
// value asks for what is done anyway.
func ignored(configMap, key, value string) (Fault, bool) {
	fine, known := unserved()[configMap][key]
	switch {
	case !known:
		return Unknown, true
	case fine != nil && !slices.Contains(fine, value):
		return NotServed, true
	default:
		return "", false
	}
}
