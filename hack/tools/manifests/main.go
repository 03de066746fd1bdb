// Command manifests renders the YAML files of a release:
//
//	manifests/overlays/* ────────────▶ OUT/<overlay>.yaml
//	manifests/components/monitoring ─▶ OUT/monitoring.yaml, millrace.rules, rules_test.yaml
//	crds ────────────────────────────▶ OUT/crds.yaml
//	hack/chart and the above ────────▶ OUT/chart, the Helm chart
//
// With -schemas, it instead converts the CRDs to JSON Schemas for editors.
//
// Its tests check the manifests against the API types, and the alerts and dashboard against
// the exported metrics. `make rules` runs the alerts' promtool tests.
//
// It is a separate module, so that Millrace depends on neither kustomize nor Prometheus.
package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
)

func main() {
	out := flag.String("out", filepath.Join("..", "..", "..", ".build", "manifests"), "folder for the rendered files")
	version := flag.String("version", "0.0.0-unknown", "version of the chart, and value of the label app.kubernetes.io/version")
	runbooks := flag.String("runbooks", "", "URL of docs/operate/monitoring.md, for the links of alerts (default: its path in the repository)")
	image := flag.String("image", "", "controller image reference to put in the manifests (default: millrace:VERSION)")
	schemas := flag.Bool("schemas", false, "write only the JSON Schemas for editors")
	flag.Parse()
	if *image == "" {
		*image = "millrace:" + *version
	}
	var err error
	if *schemas {
		err = writeSchemas(*out)
	} else {
		err = run(*out, Release{Image: *image, Version: *version, Runbooks: *runbooks})
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "manifests:", err)
		os.Exit(1)
	}
}

func run(out string, release Release) error {
	if err := os.MkdirAll(out, 0o755); err != nil {
		return fmt.Errorf("create the output directory: %w", err)
	}
	overlays, err := Overlays(manifestsDir)
	if err != nil {
		return err
	}
	rendered := map[string][]byte{}
	for name, root := range overlays {
		text, err := Render(root, release)
		if err != nil {
			return err
		}
		rendered[name] = text
		file := filepath.Join(out, name+".yaml")
		if err := os.WriteFile(file, text, 0o644); err != nil {
			return fmt.Errorf("write %s: %w", file, err)
		}
		fmt.Println(file)
		if name != "monitoring" {
			continue
		}
		files, err := writeRules(out, text, release)
		if err != nil {
			return err
		}
		for _, file := range files {
			fmt.Println(file)
		}
	}
	chart := filepath.Join(out, "chart")
	if err := writeChart(chart, rendered, release.Version); err != nil {
		return err
	}
	fmt.Println(chart)
	return nil
}
