package settings

import "slices"

// ConfigArtifactStorage is Tekton's ConfigMap for storing the content of artifacts. Millrace supports none of its keys, and reads it
// only to report them.
const ConfigArtifactStorage = "config-artifact-storage"

// UnsupportedKeys lists the Tekton keys that Millrace ignores, by ConfigMap and key. Each has a
// list of values that need no warning, because Millrace already behaves that way. Nil means all
// values.
func UnsupportedKeys() map[string]map[string][]string {
	return map[string]map[string][]string{
		FeatureFlags: {
			"enable-concise-resolver-syntax": {"false"},
			"enable-step-actions":            {"true"},
			"enable-tekton-oci-bundles":      nil, // Tekton ignores it too
		},
		ConfigObservability: {
			"metrics-protocol": {"prometheus"}, "metrics.backend-destination": {"prometheus"}, "metrics-endpoint": {}, "metrics-export-interval": nil,
			"tracing-protocol": {"none"}, "tracing-endpoint": {}, "tracing-sampling-rate": nil,
			"runtime-profiling": {"disabled"}, "runtime-export-interval": nil,
		},
		ConfigArtifactStorage: {
			"enabled": {"false"}, "backend": {}, "inline-threshold": {}, "oci-repository": {}, "insecure": {},
			"oci.credentialsSecret": {}, "oci.attachReferrers": {}, "oci.tagPattern": {}, "oci.groupByPipelineRun": {},
		},
		ConfigDefaults: {
			"default-sidecar-log-polling-interval": nil, // Millrace does not poll, so any value is harmless
			"default-step-ref-concurrency-limit":   nil, // internal/remote/resolver has its own limits
		},
	}
}

// classifyIgnoredKey reports whether an ignored key is unknown or unsupported. It returns false if
// the key needs no warning.
func classifyIgnoredKey(configMap, key, value string) (Fault, bool) {
	accepted, known := UnsupportedKeys()[configMap][key]
	switch {
	case !known:
		return Unknown, true
	case accepted != nil && !slices.Contains(accepted, value):
		return NotServed, true
	default:
		return "", false
	}
}
