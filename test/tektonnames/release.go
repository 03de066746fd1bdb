package tektonnames

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

var (
	documentSeparator = regexp.MustCompile(`(?m)^---.*$`)
	// These match a key that is only shown in a comment: among a ConfigMap's data, and in its _example. Prose starts with a capital letter.
	keyInDataComment    = regexp.MustCompile(`(?m)^  # ([a-z][\w.-]*):(?: |$)`)
	keyInExampleComment = regexp.MustCompile(`(?m)^# (?:Example: )?([a-z][\w.-]*):(?: |$)`)
)

// Read returns the names in a release's YAML, as the lines that the package comment describes.
func Read(release []byte) (lines []string, err error) {
	var crds []crd
	var settings []string
	version := ""
	for _, document := range documentSeparator.Split(string(release), -1) {
		var object metav1.PartialObjectMetadata
		if err := yaml.Unmarshal([]byte(document), &object); err != nil {
			return nil, fmt.Errorf("reading the release: %w", err)
		}
		switch object.Kind {
		case "CustomResourceDefinition":
			var c crd
			err = yaml.Unmarshal([]byte(document), &c)
			crds, version = append(crds, c), object.Labels["pipeline.tekton.dev/release"]
		case "ConfigMap":
			var more []string
			more, err = configMapLines(document)
			settings = append(settings, more...)
		}
		if err != nil {
			return nil, fmt.Errorf("reading the %s %s: %w", object.Kind, object.Name, err)
		}
	}
	if len(crds) == 0 || len(settings) == 0 {
		return nil, errors.New("the file has no CRD or no ConfigMap; use the release.yaml of Tekton Pipelines")
	}
	slices.Sort(settings)
	return slices.Concat([]string{"release " + version}, crdLines(crds), slices.Compact(settings)), nil
}

// configMapLines returns a ConfigMap's lines "configmap" and "default".
func configMapLines(document string) (lines []string, err error) {
	var configMap corev1.ConfigMap
	if err := yaml.Unmarshal([]byte(document), &configMap); err != nil {
		return nil, err
	}
	example, values := configMap.Data["_example"], map[string]string{}
	if err := yaml.Unmarshal([]byte(example), &values); err != nil {
		return nil, fmt.Errorf("_example: %w", err)
	}
	if values == nil { // the example is empty, or has only comments
		values = map[string]string{}
	}
	maps.Copy(values, configMap.Data)
	delete(values, "_example")
	keys := slices.Collect(maps.Keys(values))
	for _, match := range slices.Concat(keyInDataComment.FindAllStringSubmatch(document, -1), keyInExampleComment.FindAllStringSubmatch(example, -1)) {
		keys = append(keys, match[1])
	}
	slices.Sort(keys)
	lines = append(lines, strings.Join(append([]string{"configmap", configMap.Name}, slices.Compact(keys)...), " "))
	for key, value := range values {
		if value != "" && !strings.Contains(value, "\n") {
			lines = append(lines, "default "+configMap.Name+" "+key+" "+value)
		}
	}
	return lines, nil
}
