package config

import (
	"strings"
	"testing"

	"millrace/internal/controller/settings"
	"millrace/test/util/golden"
)

// hack/tools/manifests builds the chart's schema for settings from this list.
func TestConfigKeysMatchGoldenList(t *testing.T) {
	entries := []string{"file apiVersion: " + APIVersion, "file kind: " + Kind}
	for _, r := range new(Config).Rows() {
		for name := range strings.SplitSeq(r.Env, ", ") {
			entries = append(entries, "env "+name)
		}
		if r.Field != "" {
			entries = append(entries, "file "+r.Field)
		}
	}
	for _, k := range settings.Keys() {
		entries = append(entries, "configmap "+k.ConfigMap+" "+k.Name)
	}
	golden.CompareList(t, "testdata/keys.txt", entries)
}
