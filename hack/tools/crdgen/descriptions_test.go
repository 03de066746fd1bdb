package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

// `kubectl explain` must describe every field, including those of embedded Kubernetes types. The PipelineRun
// CRD is near the size limit, so its fields under spec.pipelineSpec or more than four levels deep are exempt.
func TestEveryFieldHasDescription(t *testing.T) {
	for _, file := range definitionFiles(t) {
		text, err := os.ReadFile(file)
		must(t, err)
		var definition apiextensionsv1.CustomResourceDefinition
		must(t, yaml.Unmarshal(text, &definition))
		root := *definition.Spec.Versions[0].Schema.OpenAPIV3Schema
		for name, top := range root.Properties {
			if name == "metadata" {
				continue // The API server supplies the description of metadata.
			}
			wantDescriptions(t, filepath.Base(file), "."+name, top)
		}
	}
}

func wantDescriptions(t *testing.T, file, path string, props apiextensionsv1.JSONSchemaProps) {
	t.Helper()
	if strings.ContainsAny(props.Description, externalMarker) {
		t.Errorf("%s: %s still has externalMarker in its description: %q", file, path, props.Description)
	}
	large := file == "tekton.dev_pipelineruns.yaml" && (strings.HasPrefix(path, ".spec.pipelineSpec.") || strings.Count(path, ".") > 4)
	if props.Description == "" && !large {
		t.Errorf("%s: %s has no description", file, path)
	}
	for name, property := range props.Properties {
		wantDescriptions(t, file, path+"."+name, property)
	}
	if props.Items == nil {
		return
	}
	for name, property := range props.Items.Schema.Properties {
		wantDescriptions(t, file, path+"[]."+name, property)
	}
}

func TestTypeSpecificFieldDescriptionOverridesGenericOne(t *testing.T) {
	w, err := parseDescriptions("# about it\n*\nname The name.\n\nVolume\nname What mounts call it.\n")
	must(t, err)
	for typeName, want := range map[string]string{"Volume": "What mounts call it.", "EnvVar": "The name."} {
		if got, _ := w.lookup(typeName, "name"); got != want {
			t.Errorf("description of %s.name = %q, want %q", typeName, got, want)
		}
	}
	if got, _ := w.lookup("Volume", "other"); got != "" {
		t.Errorf("description of an unlisted field = %q, want none", got)
	}
}

func TestDuplicateDescriptionIsAnError(t *testing.T) {
	if _, err := parseDescriptions("Volume\nname One.\nname Two.\n"); err == nil {
		t.Error("a duplicate description was accepted")
	}
}

func TestMissingDescriptionIsAnError(t *testing.T) {
	props := apiextensionsv1.JSONSchemaProps{Properties: map[string]apiextensionsv1.JSONSchemaProps{"new": {}}}
	if err := (descriptionTable{}).describe("Volume", &props, map[string]bool{}); err == nil || !strings.Contains(err.Error(), "Volume.new") {
		t.Errorf("got %v, want an error naming Volume.new", err)
	}
}
