package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"

	"sigs.k8s.io/yaml"
)

// writeRules writes the PrometheusRule's spec as a plain rules file, and its promtool tests next to
// it.
func writeRules(out string, monitoring []byte, release Release) ([]string, error) {
	rules, err := ruleSpec(monitoring)
	if err != nil {
		return nil, err
	}
	tests, err := os.ReadFile(filepath.Join("testdata", "rules.yaml"))
	if err != nil {
		return nil, fmt.Errorf("read the alert rule tests: %w", err)
	}
	if release.Runbooks != "" {
		tests = bytes.ReplaceAll(tests, []byte(" docs/operate/monitoring.md#"), []byte(" "+release.Runbooks+"#"))
	}
	var files []string
	for _, output := range []struct {
		name string
		text []byte
	}{{"millrace.rules", rules}, {"rules_test.yaml", tests}} {
		file := filepath.Join(out, output.name)
		if err := os.WriteFile(file, output.text, 0o644); err != nil {
			return nil, fmt.Errorf("write %s: %w", file, err)
		}
		files = append(files, file)
	}
	return files, nil
}

// ruleSpec returns the spec of the PrometheusRule among the rendered objects.
func ruleSpec(rendered []byte) ([]byte, error) {
	for doc := range bytes.SplitSeq(rendered, []byte("\n---\n")) {
		var object struct {
			Kind string `json:"kind"`
			Spec any    `json:"spec"`
		}
		if err := yaml.Unmarshal(doc, &object); err != nil {
			return nil, fmt.Errorf("parse the rendered manifests: %w", err)
		}
		if object.Kind != "PrometheusRule" {
			continue
		}
		spec, err := yaml.Marshal(object.Spec)
		if err != nil {
			return nil, fmt.Errorf("encode the alert rules: %w", err)
		}
		return spec, nil
	}
	return nil, fmt.Errorf("no PrometheusRule was rendered")
}
