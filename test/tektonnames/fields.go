package tektonnames

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/api/conversion"
)

// An apiChecker compares Tekton's versions and fields with Millrace's.
type apiChecker struct {
	tekton   map[string][]string // the fields of each object, by path
	versions map[string]crdVersion
}

func newAPIChecker(lines []string, crdFolder string) (*apiChecker, error) {
	files, err := filepath.Glob(filepath.Join(crdFolder, "*.dev_*.yaml"))
	if err != nil {
		return nil, err
	}
	ours := make([]crd, len(files))
	for i, file := range files {
		text, err := os.ReadFile(file)
		if err = errors.Join(err, yaml.Unmarshal(text, &ours[i])); err != nil {
			return nil, fmt.Errorf("reading %s: %w", file, err)
		}
	}
	c := &apiChecker{tekton: map[string][]string{}, versions: versionsByName(ours)}
	for _, line := range lines {
		if words := strings.Fields(line); len(words) > 1 && words[0] == "fields" {
			c.tekton[words[1]] = words[2:]
		}
	}
	return c, nil
}

// checkVersion checks that Millrace also serves or stores a version such as Task/v1, and that it has the fields of a served one.
func (c *apiChecker) checkVersion(version, use string) []Finding {
	switch ours, served := c.versions[version]; {
	case !served, use == "stored" && !ours.Storage:
		return []Finding{{"version " + version + " " + use, "Millrace's CRD does not have this version as " + use}}
	case use == "served":
		return c.checkFields(version, nil, []string{version})
	default:
		return nil
	}
}

// checkFields checks the fields of the object at path. The last of the enclosing objects is that object's entry in c.tekton.
func (c *apiChecker) checkFields(version string, path, enclosing []string) (findings []Finding) {
	object := enclosing[len(enclosing)-1]
	for _, entry := range c.tekton[object] {
		field, listedAt, isReference := strings.Cut(entry, "=")
		if !isReference {
			listedAt = object + "." + field
		}
		path := append(slices.Clone(path), field)
		if problem := c.problemOf(version, path); problem != "" {
			findings = append(findings, Finding{"field " + version + "." + strings.Join(path, "."), problem})
		} else if !slices.Contains(enclosing, listedAt) {
			findings = append(findings, c.checkFields(version, path, append(slices.Clone(enclosing), listedAt))...)
		}
	}
	return findings
}

// marker is the value of the field under test, by which it is found again after conversion.
const marker = "marker"

// problemOf follows a field from the API server through conversion into the Go types, and returns where it is lost.
// The Go types stand for the field table, because a test in test/lint gives each of their fields a row and a status there.
func (c *apiChecker) problemOf(version string, path []string) string {
	if isPruned(c.versions[version].Schema.OpenAPIV3Schema, path) {
		return "Millrace's CRD prunes the field"
	}
	kind, name, _ := strings.Cut(version, "/")
	goType, known := goTypes()[kind]
	if !known {
		return "Millrace has no Go type for the kind"
	}
	if len(path) == 1 { // every kind has metadata, spec and status
		return ""
	}
	object := objectWith(path)
	if name == "v1beta1" && slices.Contains([]string{crds.KindTask, crds.KindTaskRun, crds.KindPipeline, crds.KindPipelineRun}, kind) {
		object["apiVersion"], object["kind"], object["metadata"] = crds.Group+"/"+name, kind, map[string]any{"name": "probe"}
		var err error
		if object, err = conversion.Convert(object, crds.APIVersion); err != nil {
			return err.Error()
		}
		delete(object, "metadata") // conversion moves the fields that v1 has removed into an annotation, by name
	}
	if losesMarker(object, goType) {
		return "the field is not in Millrace's API types, and so has no row in the field table"
	}
	return ""
}

func goTypes() map[string]reflect.Type {
	return map[string]reflect.Type{
		crds.KindTask: reflect.TypeFor[crds.Task](), crds.KindTaskRun: reflect.TypeFor[crds.TaskRun](),
		crds.KindPipeline: reflect.TypeFor[crds.Pipeline](), crds.KindPipelineRun: reflect.TypeFor[crds.PipelineRun](),
		crds.KindStepAction: reflect.TypeFor[crds.StepAction](), crds.KindCustomRun: reflect.TypeFor[crds.CustomRun](),
		crds.KindResolutionRequest: reflect.TypeFor[crds.ResolutionRequest](), crds.KindVerificationPolicy: reflect.TypeFor[crds.VerificationPolicy](),
	}
}

// isPruned reports whether the API server drops the field at path.
func isPruned(s *schema, path []string) bool {
	for _, field := range path {
		child, listed := s.Properties[strings.TrimRight(field, "[]{}")]
		if !listed {
			return !s.KeepsUnknownFields
		}
		s, _ = child.element()
	}
	return false
}

// objectWith returns an object that has only the field at path, with the marker as its value.
func objectWith(path []string) map[string]any {
	var value any = marker
	if len(path) > 1 {
		value = objectWith(path[1:])
	}
	switch {
	case strings.HasSuffix(path[0], "[]"):
		value = []any{value}
	case strings.HasSuffix(path[0], "{}"):
		value = map[string]any{"key": value}
	}
	return map[string]any{strings.TrimRight(path[0], "[]{}"): value}
}

// losesMarker reports whether a JSON value has the marker in a field that the Go type lacks.
func losesMarker(value any, t reflect.Type) bool {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	switch value := value.(type) {
	case []any:
		return slices.ContainsFunc(value, func(item any) bool { return losesMarker(item, t) })
	case map[string]any:
		for name, member := range value {
			if memberType, exists := typeOfMember(t, name); !exists && hasMarker(member) || exists && losesMarker(member, memberType) {
				return true
			}
		}
	}
	return false
}

func hasMarker(value any) bool {
	text, err := json.Marshal(value)
	return err == nil && strings.Contains(string(text), `"`+marker+`"`)
}

// typeOfMember returns the Go type of a JSON object's member.
func typeOfMember(t reflect.Type, name string) (member reflect.Type, exists bool) {
	if t.Kind() == reflect.Map {
		return t.Elem(), true
	}
	if t.Kind() != reflect.Struct { // raw JSON, which keeps every member
		return t, true
	}
	for _, field := range reflect.VisibleFields(t) {
		if jsonName, _, _ := strings.Cut(field.Tag.Get("json"), ","); jsonName == name {
			return field.Type, true
		}
	}
	return nil, false
}
