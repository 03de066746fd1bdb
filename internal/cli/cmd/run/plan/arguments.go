package plan

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/base/collect"
	"millrace/internal/engine/variables"
)

// WorkspaceSources lists the sources that -w accepts, for help and error messages.
const WorkspaceSources = "./DIR to upload a directory, new-pvc:SIZE, pvc:NAME, emptyDir (not shared between tasks), configMap:NAME or secret:NAME"

// declarations holds the params and workspaces that a run's Pipeline or Task declares.
type declarations struct {
	owner      string // the declaring object, for messages
	external   bool   // the definition is not local, so its declarations are unknown
	params     crds.ParamSpecs
	workspaces []crds.PipelineWorkspaceDeclaration
}

// bind applies -p and -w over a run's own values.
func (d declarations) bind(params *crds.Params, bindings *[]crds.WorkspaceBinding, args Arguments) error {
	return errors.Join(d.bindParams(params, args.Params), d.bindWorkspaces(bindings, args.Workspaces))
}

func (d declarations) bindParams(params *crds.Params, assignments []string) error {
	specs := visibleParams(d.params, *params)
	seen := map[string]bool{}
	for _, assignment := range assignments {
		name, text, ok := strings.Cut(assignment, "=")
		if !ok {
			return fmt.Errorf("-p %s: use NAME=VALUE", name)
		}
		if seen[name] {
			return fmt.Errorf("-p %s is repeated; pass it once, and separate an array's elements with commas", name)
		}
		seen[name] = true
		param, err := d.parseParam(specs, name, text)
		if err != nil {
			return fmt.Errorf("-p %s: %w", name, err)
		}
		if i := slices.IndexFunc(*params, func(p crds.Param) bool { return p.Name == param.Name }); i >= 0 {
			(*params)[i].Value = variables.Values(crds.ParamSpecs{{Name: param.Name, Default: &(*params)[i].Value}}, crds.Params{param})[param.Name]
		} else {
			*params = append(*params, param)
		}
	}
	return nil
}

// checkRequired returns an error that names each required param and workspace that a run lacks.
func (e *embedder) checkRequired(d declarations, params crds.Params, bindings []crds.WorkspaceBinding) error {
	var errs []error
	values, passed := variables.Values(d.params, params), map[string]crds.Params{}
	for _, p := range params {
		passed[p.Name] = append(passed[p.Name], p)
	}
	for _, spec := range d.params {
		value, ok := values[spec.Name]
		switch kind := defaulting.ParamType(spec); {
		case kind == crds.ParamTypeObject && len(spec.Properties) > 0:
			for _, key := range slices.Sorted(maps.Keys(spec.Properties)) {
				if _, ok := value.ObjectVal[key]; !ok {
					errs = append(errs, fmt.Errorf("%s requires the key %q of the param %q; pass -p %s.%s=VALUE", d.owner, key, spec.Name, spec.Name, key))
				}
			}
		case !ok:
			errs = append(errs, fmt.Errorf("%s requires the param %q; pass -p %s=VALUE", d.owner, spec.Name, spec.Name))
		case variables.Check(crds.ParamSpecs{spec}, passed[spec.Name]) != nil:
			errs = append(errs, fmt.Errorf("%s requires a value of type %s for the param %q%s",
				d.owner, kind, spec.Name, cmp.Or(variables.QuoteHint(value), "; change the value or the type")))
		}
	}
	bound := collect.Map(bindings, bindingName)
	for _, w := range d.workspaces {
		if !w.Optional && !slices.Contains(bound, w.Name) {
			errs = append(errs, fmt.Errorf("%s requires the workspace %q; pass -w %s=SOURCE, where SOURCE is %s", d.owner, w.Name, w.Name, WorkspaceSources))
		}
	}
	return errors.Join(errs...)
}

// parseParam parses the value of -p NAME or -p NAME.KEY by the param's declared type.
func (d declarations) parseParam(specs crds.ParamSpecs, name, text string) (crds.Param, error) {
	var value crds.ParamValue
	object, key, _ := strings.Cut(name, ".")
	spec := findParam(specs, name)
	if spec != nil {
		var err error
		if value, err = parseValue(*spec, text); err != nil {
			return crds.Param{}, err
		}
	} else if spec = findParam(specs, object); spec != nil && defaulting.ParamType(*spec) == crds.ParamTypeObject {
		value = crds.NewObject(map[string]string{key: text})
	} else {
		return crds.Param{}, d.unknown("param", collect.Map(specs, func(s crds.ParamSpec) string { return s.Name }))
	}
	for _, key := range slices.Sorted(maps.Keys(value.ObjectVal)) {
		if _, ok := spec.Properties[key]; !ok && spec.Properties != nil {
			return crds.Param{}, fmt.Errorf("the param has no key %q; use %s", key, strings.Join(slices.Sorted(maps.Keys(spec.Properties)), ", "))
		}
	}
	return crds.Param{Name: spec.Name, Value: value}, nil
}

func parseValue(spec crds.ParamSpec, text string) (crds.ParamValue, error) {
	switch defaulting.ParamType(spec) {
	case crds.ParamTypeArray:
		var elements []string
		if strings.HasPrefix(strings.TrimSpace(text), "[") {
			if json.Unmarshal([]byte(text), &elements) != nil {
				return crds.ParamValue{}, errors.New(`the value must be an array; use a,b or a JSON array of strings, such as '["a","b"]'`)
			}
		} else if text != "" {
			elements = strings.Split(text, ",")
		}
		return crds.NewArray(elements...), nil
	case crds.ParamTypeObject:
		var keys map[string]string
		if json.Unmarshal([]byte(text), &keys) != nil || keys == nil {
			return crds.ParamValue{},
				fmt.Errorf(`the value must be an object; use %s.KEY=VALUE, or a JSON object of strings, such as '{"KEY":"VALUE"}'`, spec.Name)
		}
		return crds.NewObject(keys), nil
	default:
		if len(spec.Enum) > 0 && !slices.Contains(spec.Enum, text) {
			return crds.ParamValue{}, fmt.Errorf("%q is not allowed; use %s", text, strings.Join(spec.Enum, ", "))
		}
		return crds.NewString(text), nil
	}
}

func (d declarations) bindWorkspaces(bindings *[]crds.WorkspaceBinding, assignments []string) error {
	known := slices.Concat(collect.Map(d.workspaces, workspaceName), collect.Map(*bindings, bindingName))
	seen := map[string]bool{}
	for _, assignment := range assignments {
		name, source, _ := strings.Cut(assignment, "=")
		if !slices.Contains(known, name) {
			return fmt.Errorf("-w %s: %w", name, d.unknown("workspace", known))
		}
		if seen[name] {
			return fmt.Errorf("-w %s is repeated; pass it once", name)
		}
		seen[name] = true
		binding, err := parseBinding(name, source)
		if err != nil {
			return fmt.Errorf("-w %s: %w", assignment, err)
		}
		*bindings = append(slices.DeleteFunc(*bindings, func(b crds.WorkspaceBinding) bool { return b.Name == name }), binding)
	}
	return nil
}

func workspaceName(w crds.PipelineWorkspaceDeclaration) string { return w.Name }

func bindingName(b crds.WorkspaceBinding) string { return b.Name }

// parseBinding parses SOURCE[,subPath=DIR].
func parseBinding(name, text string) (crds.WorkspaceBinding, error) {
	source, subPath, _ := strings.Cut(text, ",subPath=")
	binding := crds.WorkspaceBinding{Name: name, SubPath: subPath}
	kind, value, _ := strings.Cut(source, ":")
	isName := len(validation.IsDNS1123Subdomain(value)) == 0
	switch {
	case source == "emptyDir":
		binding.EmptyDir = &corev1.EmptyDirVolumeSource{}
	case kind == "pvc" && isName:
		binding.PersistentVolumeClaim = &corev1.PersistentVolumeClaimVolumeSource{ClaimName: value}
	case kind == "configMap" && isName:
		binding.ConfigMap = &corev1.ConfigMapVolumeSource{Name: value}
	case kind == "secret" && isName:
		binding.Secret = &corev1.SecretVolumeSource{SecretName: value}
	case kind == "new-pvc":
		size, err := resource.ParseQuantity(value)
		if err != nil || size.Sign() <= 0 {
			return binding, errors.New("specify a size, such as new-pvc:1Gi")
		}
		binding.VolumeClaimTemplate = &corev1.PersistentVolumeClaim{Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: size}},
		}}
	default:
		return binding, errors.New("use NAME=SOURCE[,subPath=DIR], where SOURCE is " + WorkspaceSources)
	}
	return binding, nil
}

// unknown returns the error for a param or workspace that is not among the known names.
func (d declarations) unknown(what string, known []string) error {
	known = slices.Compact(slices.Sorted(slices.Values(known)))
	switch {
	case d.external:
		return fmt.Errorf("%s does not set this %s, and the files do not define the Pipeline or Task that it runs; "+
			"add the %s to spec.%ss, or add the definition with -f",
			d.owner, what, what, what)
	case len(known) == 0:
		return fmt.Errorf("%s has no %ss; remove the flag", d.owner, what)
	default:
		return fmt.Errorf("%s has no such %s; use %s", d.owner, what, strings.Join(known, ", "))
	}
}

// visibleParams returns the declared params, and a declaration for each other passed param, because
// an embedded spec can use those too.
func visibleParams(declared crds.ParamSpecs, passed crds.Params) crds.ParamSpecs {
	specs, known := slices.Clone(declared), indexParams(declared)
	for _, p := range passed {
		if known[p.Name] != nil {
			continue
		}
		spec := crds.ParamSpec{Name: p.Name, Type: defaulting.ValueType(p.Value)}
		if spec.Type == crds.ParamTypeObject {
			spec.Properties = map[string]crds.PropertySpec{}
			for key := range p.Value.ObjectVal {
				spec.Properties[key] = crds.PropertySpec{}
			}
		}
		specs, known[p.Name] = append(specs, spec), &spec
	}
	return specs
}

// A paramIndex holds params by name. Its values point into the list that it was built from.
type paramIndex map[string]*crds.ParamSpec

// indexParams returns the index of specs. As for findParam, the first param of a name counts.
func indexParams(specs crds.ParamSpecs) paramIndex {
	index := make(paramIndex, len(specs))
	for i := range slices.Backward(specs) {
		index[specs[i].Name] = &specs[i]
	}
	return index
}

func findParam(specs crds.ParamSpecs, name string) *crds.ParamSpec {
	if i := slices.IndexFunc(specs, func(s crds.ParamSpec) bool { return s.Name == name }); i >= 0 {
		return &specs[i]
	}
	return nil
}
