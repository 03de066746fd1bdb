package tektonnames

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"millrace/internal/controller/settings"
	"millrace/internal/engine/taskrun"
	"millrace/internal/remote/resolver"
)

// checkConfigMap checks that Millrace reads a ConfigMap and knows its keys. A known key is implemented, or is reported as unsupported.
func checkConfigMap(name string, keys []string) (findings []Finding) {
	if !slices.Contains(settings.Names(), name) && !slices.Contains(resolver.ConfigMaps(), name) {
		return []Finding{{"configmap " + name, "Millrace's settings do not include this ConfigMap; its keys are: " + strings.Join(keys, ", ")}}
	}
	for _, key := range keys {
		if !isKnownKey(name, key) {
			findings = append(findings, Finding{"key " + name + " " + key, "Millrace takes the key for a typo"})
		}
	}
	return findings
}

func isKnownKey(configMap, key string) bool {
	if slices.Contains(resolver.ConfigMaps(), configMap) {
		// A key can reject some of these values. Only an unknown key has a mistake with each of them.
		return slices.ContainsFunc([]string{"1", "1s", "true", "auto", "github", "tekton", "- https://hub.test"}, func(value string) bool {
			return len(resolver.CheckSettings(configMap, map[string]string{key: value})) == 0
		})
	}
	complaints := withSettings(configMap, map[string]string{key: marker}).Complaints()
	return !slices.ContainsFunc(complaints, func(c settings.Complaint) bool { return c.Fault == settings.Unknown })
}

func withSettings(configMap string, data map[string]string) *settings.Settings {
	s := settings.New(settings.Trace{})
	s.Take(configMap, "", data)
	return s
}

// checkDefault checks that Millrace accepts a key's value in Tekton's release, and that setting the value changes nothing.
// For the resolvers, which have no table of defaults, it checks only the first.
func checkDefault(configMap, key, value string) []Finding {
	data, name := map[string]string{key: value}, "default "+configMap+" "+key+" "+value
	if len(checkConfigMap(configMap, []string{key})) > 0 {
		return nil // reported for the line "configmap"
	}
	if slices.Contains(resolver.ConfigMaps(), configMap) {
		if mistakes := resolver.CheckSettings(configMap, data); len(mistakes) > 0 {
			return []Finding{{name, mistakes[0].Problem}}
		}
		return nil
	}
	s := withSettings(configMap, data)
	if complaints := s.Complaints(); len(complaints) > 0 {
		return []Finding{{name, "on Millrace, the value " + string(complaints[0].Fault)}}
	}
	inForce := s.InForce()
	for i, k := range settings.Keys() {
		if inForce[i] != k.Text() {
			return []Finding{{name, fmt.Sprintf("Millrace's default is %q", k.Text())}}
		}
	}
	return nil
}

// allFlagsOn returns the release's feature flags, with true in place of each false.
func allFlagsOn(lines []string) map[string]string {
	flags := map[string]string{}
	for _, line := range lines {
		if setting, isFlag := strings.CutPrefix(line, "default "+settings.FeatureFlags+" "); isFlag {
			key, value, _ := strings.Cut(setting, " ")
			if flags[key] = value; value == "false" {
				flags[key] = "true"
			}
		}
	}
	return flags
}

// ourProvenance returns what a run on Millrace records in status.provenance.featureFlags.
func ourProvenance(flags map[string]string) map[string]any {
	var config taskrun.Config
	withSettings(settings.FeatureFlags, flags).Now().TaskRuns(&config)
	return config.Provenance.FeatureFlags
}

// flagPairs formats recorded flags as sorted FLAG=VALUE pairs.
func flagPairs(recorded map[string]any) (pairs []string) {
	for _, flag := range slices.Sorted(maps.Keys(recorded)) {
		pairs = append(pairs, fmt.Sprint(flag, "=", recorded[flag]))
	}
	return pairs
}

// checkDefaultProvenance compares the defaults that are compiled into both engines. Neither records a flag that is off.
func checkDefaultProvenance(tekton []string) (findings []Finding) {
	ours := flagPairs(ourProvenance(nil))
	for _, pair := range slices.Concat(tekton, ours) {
		if !slices.Contains(ours, pair) {
			findings = append(findings, Finding{"provenance default " + pair, "only Tekton records this if no feature flag is set"})
		} else if !slices.Contains(tekton, pair) {
			findings = append(findings, Finding{"provenance default " + pair, "only Millrace records this if no feature flag is set"})
		}
	}
	return findings
}

func checkProvenanceNames(tekton []string, flags map[string]string) (findings []Finding) {
	ours := ourProvenance(flags)
	for _, flag := range tekton {
		if ours[flag] == nil {
			findings = append(findings, Finding{"provenance all " + flag, "only Tekton records this flag"})
		}
	}
	return findings
}
