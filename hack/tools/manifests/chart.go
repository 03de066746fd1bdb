package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"
)

const (
	// chartSource is the directory of the Helm chart's values and templates. It has no Kubernetes objects; those come from the rendered manifests.
	chartSource = "../../chart"
	// defaultNamespace is the namespace in the manifests. The chart's templates replace namespacePlaceholder with the release's namespace.
	defaultNamespace, namespacePlaceholder = "tekton-pipelines", "@NAMESPACE@"
)

type object = map[string]any

// writeChart writes the Helm chart to dir. rendered maps each name in Overlays to that overlay's rendered manifests.
func writeChart(dir string, rendered map[string][]byte, version string) error {
	if err := errors.Join(os.RemoveAll(dir), os.CopyFS(dir, os.DirFS(chartSource))); err != nil {
		return fmt.Errorf("copy the chart's source: %w", err)
	}
	metadata, err := os.ReadFile(filepath.Join(dir, "Chart.yaml"))
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, "Chart.yaml"), bytes.ReplaceAll(metadata, []byte("@VERSION@"), []byte(version)), 0o644); err != nil {
		return err
	}
	if err := writeValuesSchema(dir); err != nil {
		return fmt.Errorf("write the chart's schema: %w", err)
	}
	files, err := chartObjects(rendered, version)
	if err != nil {
		return fmt.Errorf("render the chart's objects: %w", err)
	}
	if err := os.Mkdir(filepath.Join(dir, "rendered"), 0o755); err != nil {
		return err
	}
	for name, objects := range files {
		text, err := json.Marshal(forHelm(objects))
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(dir, "rendered", name+".json"), text, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// chartObjects groups the chart's objects by file name: "crds", "monitoring", and one file for each install variant, such as "full" or
// "trial+ha+pruning". The CRDs are not repeated in each variant, because Helm stores the whole chart in a Secret of at most 1 MiB.
func chartObjects(rendered map[string][]byte, version string) (map[string][]object, error) {
	files := map[string][]object{}
	var err error
	if files["monitoring"], err = parseObjects(rendered["monitoring"]); err != nil {
		return nil, err
	}
	for mode, overlay := range map[string]string{"full": "single", "trial": "trial", "controller-only": "controller-only"} {
		objects, err := parseObjects(rendered[overlay])
		if err != nil {
			return nil, err
		}
		for _, o := range objects {
			if o["kind"] == "CustomResourceDefinition" {
				files["crds"] = append(files["crds"], o)
			} else {
				files[mode] = append(files[mode], o)
			}
		}
		for _, components := range [][]string{{"ha"}, {"pruning"}, {"ha", "pruning"}} {
			if files[mode+"+"+strings.Join(components, "+")], err = applyComponents(files[mode], components, version); err != nil {
				return nil, err
			}
		}
	}
	return files, nil
}

// applyComponents returns a copy of objects with the given kustomize components applied. Each component is "ha" or "pruning".
func applyComponents(objects []object, components []string, version string) ([]object, error) {
	dir, err := os.MkdirTemp("", "chart-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // a leftover temporary directory is harmless
	err = errors.Join(
		copyAsComponent(filepath.Join(dir, "ha"), filepath.Join(manifestsDir, "overlays", "ha")),
		copyAsComponent(filepath.Join(dir, "pruning"), filepath.Join(manifestsDir, "components", "pruning")),
		writeYAML(filepath.Join(dir, "objects.yaml"), object{"apiVersion": "v1", "kind": "List", "items": objects}),
		writeYAML(filepath.Join(dir, "kustomization.yaml"), types.Kustomization{
			Resources: []string{"objects.yaml"}, Components: components,
			Labels: []types.Label{{Pairs: map[string]string{"app.kubernetes.io/version": version}}},
		}))
	if err != nil {
		return nil, err
	}
	text, err := runKustomize(dir)
	if err != nil {
		return nil, err
	}
	return parseObjects(text)
}

// copyAsComponent copies a kustomization as a kustomize Component. It drops the resource ../../base, so that the copy works with any install mode.
func copyAsComponent(to, from string) error {
	if err := os.CopyFS(to, os.DirFS(from)); err != nil {
		return err
	}
	var k types.Kustomization
	file := filepath.Join(to, "kustomization.yaml")
	if err := readYAML(file, &k); err != nil {
		return err
	}
	k.APIVersion, k.Kind = types.ComponentVersion, types.ComponentKind
	k.Resources = slices.DeleteFunc(k.Resources, func(path string) bool { return path == "../../base" })
	return writeYAML(file, k)
}

// forHelm adapts objects for the Helm chart, and inserts namespacePlaceholder. It drops the release's Namespace, which must exist before the install.
func forHelm(objects []object) (kept []any) {
	for _, o := range objects {
		metadata, _ := o["metadata"].(object)
		if o["kind"] == "Namespace" && metadata["name"] == defaultNamespace {
			continue
		}
		kept = append(kept, replaceNamespace(o, false))
	}
	return kept
}

// replaceNamespace replaces defaultNamespace in namespace fields, namespace selectors and ServiceAccount user names.
// Elsewhere, as in a CRD's categories, that string is not a namespace.
func replaceNamespace(value any, isNamespace bool) any {
	switch v := value.(type) {
	case object:
		const nameLabel = "kubernetes.io/metadata.name"
		for key, field := range v {
			v[key] = replaceNamespace(field, key == "namespace" || key == nameLabel || key == "values" && v["key"] == nameLabel)
		}
	case []any:
		for i, item := range v {
			v[i] = replaceNamespace(item, isNamespace)
		}
	case string:
		if isNamespace && v == defaultNamespace {
			return namespacePlaceholder
		}
		return strings.ReplaceAll(v, "system:serviceaccount:"+defaultNamespace+":", "system:serviceaccount:"+namespacePlaceholder+":")
	}
	return value
}

func parseObjects(stream []byte) (objects []object, err error) {
	for doc := range bytes.SplitSeq(stream, []byte("\n---\n")) {
		var o object
		if err := yaml.Unmarshal(doc, &o); err != nil {
			return nil, fmt.Errorf("parse the rendered manifests: %w", err)
		}
		objects = append(objects, o)
	}
	return objects, nil
}

func readYAML(file string, into any) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return yaml.UnmarshalStrict(text, into)
}

func writeYAML(file string, value any) error {
	text, err := yaml.Marshal(value)
	if err != nil {
		return err
	}
	return os.WriteFile(file, text, 0o644)
}
