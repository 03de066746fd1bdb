package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	conversion "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	crdvalidation "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/validation"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel/model"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	schemavalidation "k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"k8s.io/apiserver/pkg/cel/common"
	"sigs.k8s.io/yaml"
)

// server prunes and validates custom resources with the API server's own libraries.
type server struct {
	structural *structuralschema.Structural
	validator  schemavalidation.SchemaValidator
	rules      *cel.Validator
}

// newServer returns a server for the storage version of a kind in the tekton.dev group.
func newServer(t *testing.T, kind string) server {
	t.Helper()
	return newServerOf(t, "tekton.dev_"+strings.ToLower(kind)+"s.yaml", 0)
}

// newServerOf returns a server for the version at index i of a CRD file.
func newServerOf(t *testing.T, file string, i int) server {
	t.Helper()
	definition := internalDefinition(t, filepath.Join(folder, file))
	schema := definition.Spec.Versions[i].Schema
	if schema == nil {
		schema = definition.Spec.Validation
	}
	structural, err := structuralschema.NewStructural(schema.OpenAPIV3Schema)
	must(t, err)
	validator, _, err := schemavalidation.NewSchemaValidator(schema.OpenAPIV3Schema)
	must(t, err)
	return server{structural, validator, cel.NewValidator(structural, true, celconfig.PerCallLimit)}
}

// create returns the schema and CEL validation errors of a new object, and the paths of its pruned fields.
func (s server) create(object map[string]any) (errs field.ErrorList, unknown []string) {
	errs, unknown = s.validateSchema(object)
	ruleErrs, _ := s.rules.Validate(context.Background(), nil, s.structural, object, nil, celconfig.RuntimeCELCostBudget)
	return append(errs, ruleErrs...), unknown
}

// validateSchema prunes and validates an object without evaluating CEL rules.
func (s server) validateSchema(object map[string]any) (errs field.ErrorList, unknown []string) {
	unknown = pruning.PruneWithOptions(object, s.structural, true,
		structuralschema.UnknownFieldPathOptions{TrackUnknownFieldPaths: true})
	defaulting.PruneNonNullableNullsWithoutDefaults(object, s.structural)
	return schemavalidation.ValidateCustomResource(nil, object, s.validator), unknown
}

// update validates an update with ratcheting: errors in unchanged fields are ignored.
func (s server) update(now, old map[string]any) field.ErrorList {
	both := common.NewCorrelatedObject(now, old, &model.Structural{Structural: s.structural})
	errs := schemavalidation.ValidateCustomResourceUpdate(nil, now, old, s.validator, schemavalidation.WithRatcheting(both))
	ruleErrs, _ := s.rules.Validate(context.Background(), nil, s.structural, now, old, celconfig.RuntimeCELCostBudget, cel.WithRatcheting(both))
	return append(errs, ruleErrs...)
}

func TestAPIServerAcceptsCRDs(t *testing.T) {
	for _, file := range definitionFiles(t) {
		t.Run(filepath.Base(file), func(t *testing.T) {
			definition := internalDefinition(t, file)
			// The API server sets status.storedVersions before it validates a CRD.
			for _, version := range definition.Spec.Versions {
				if version.Storage {
					definition.Status.StoredVersions = []string{version.Name}
				}
			}
			for _, err := range crdvalidation.ValidateCustomResourceDefinition(t.Context(), definition) {
				t.Error(err)
			}
		})
	}
}

func definitionFiles(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(folder, "*tekton.dev_*.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("found no CRD files: %v", err)
	}
	return files
}

func internalDefinition(t *testing.T, file string) *apiextensions.CustomResourceDefinition {
	t.Helper()
	text, err := os.ReadFile(file)
	must(t, err)
	var external apiextensionsv1.CustomResourceDefinition
	must(t, yaml.UnmarshalStrict(text, &external))
	apiextensionsv1.SetDefaults_CustomResourceDefinition(&external)
	apiextensionsv1.SetDefaults_CustomResourceDefinitionSpec(&external.Spec)
	var internal apiextensions.CustomResourceDefinition
	if err := conversion.Convert_v1_CustomResourceDefinition_To_apiextensions_CustomResourceDefinition(&external, &internal, nil); err != nil {
		t.Fatal(fmt.Errorf("convert %s: %w", file, err))
	}
	return &internal
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
