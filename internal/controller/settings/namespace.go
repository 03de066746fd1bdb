package settings

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/api/validation"
)

// The ConfigMaps in which a namespace overrides FeatureFlags and ConfigDefaults.
const (
	NamespaceFeatureFlags   = namespacePrefix + FeatureFlags
	NamespaceConfigDefaults = namespacePrefix + ConfigDefaults

	namespacePrefix = "tekton-"
)

// NamespaceNames returns the names of a namespace's ConfigMaps. If both set the same annotation, the first wins.
func NamespaceNames() []string { return []string{NamespaceFeatureFlags, NamespaceConfigDefaults} }

// NamespaceLabel marks a ConfigMap as one that holds settings of its namespace.
const NamespaceLabel = "tekton.dev/pipeline-config"

// IsMisnamed reports whether a ConfigMap has NamespaceLabel, but none of the names that go with it.
func IsMisnamed(c *corev1.ConfigMap) bool {
	return c.Labels[NamespaceLabel] != "" && !slices.Contains(NamespaceNames(), c.Name) && c.Name != ConfigArtifactStorage
}

// NamespaceLabels returns the labels without which a namespace's ConfigMap has no effect.
func NamespaceLabels() labels.Set {
	return labels.Set{NamespaceLabel: "true", "app.kubernetes.io/part-of": "tekton-pipelines"}
}

// DefaultsAccount is the ServiceAccount whose annotations are defaults for the runs of its namespace. Every namespace has one,
// its team can edit it, and the controller has it cached before any run starts.
const DefaultsAccount = "default"

// A Namespace holds the effective settings of one namespace. It is immutable.
//
// A namespace's ConfigMaps take precedence over the annotations of its DefaultsAccount, and both over the cluster's settings.
type Namespace struct {
	Values *Values
	// Overrides has the valid entries that the namespace sets, by key.
	Overrides map[string]Override
	// Problems has the entries that are ignored, in whole or in part.
	Problems []Problem
}

// A Source is an object that holds settings of its namespace.
type Source struct{ Kind, Name string }

func (s Source) String() string { return s.Kind + " " + s.Name }

// An Override is a value that a namespace has set.
type Override struct {
	Source Source
	Value  string
}

// A Problem explains why an entry of a namespace is ignored. Key is empty if the whole object is.
type Problem struct {
	Source       Source
	Key, Message string
}

// InNamespace applies the ConfigMaps of one namespace to the cluster's values. It skips those that hold no settings.
// Unlike Tekton, it applies the valid entries even if another entry is invalid.
func (v *Values) InNamespace(configMaps []corev1.ConfigMap, systemNamespace string) *Namespace {
	n := &Namespace{Values: v}
	if len(configMaps) == 0 {
		return n
	}
	n.Values, n.Overrides = new(Values), map[string]Override{}
	keys := n.Values.bindKeys()
	*n.Values = *v // a parser replaces a whole field, so the copy may share maps and slices with v
	for _, name := range NamespaceNames() {
		i := slices.IndexFunc(configMaps, func(c corev1.ConfigMap) bool { return c.Name == name })
		if i < 0 {
			continue
		}
		source, data := Source{Kind: "ConfigMap", Name: name}, configMaps[i].Data
		if why := v.whyIgnored(&configMaps[i], systemNamespace); why != "" {
			n.addProblemf(source, "", "it has no effect: %s", why)
			continue
		}
		for _, key := range slices.Sorted(maps.Keys(data)) {
			if !isDocumentation(key) {
				n.applyEntry(source, key, data[key], keys)
			}
		}
	}
	for i := range configMaps {
		if c := &configMaps[i]; IsMisnamed(c) {
			n.addProblemf(Source{Kind: "ConfigMap", Name: c.Name}, "", "it has no effect: name it %s", strings.Join(NamespaceNames(), " or "))
		}
	}
	return n
}

// whyIgnored returns why none of the entries of a namespace's ConfigMap apply, or "".
func (v *Values) whyIgnored(c *corev1.ConfigMap, systemNamespace string) string {
	switch {
	case !NamespaceLabels().AsSelector().Matches(labels.Set(c.Labels)):
		return "add the labels " + strings.ReplaceAll(NamespaceLabels().String(), ",", " and ")
	case c.Namespace == systemNamespace, c.Namespace == metav1.NamespaceSystem, c.Namespace == metav1.NamespacePublic:
		return "this namespace always has the cluster's settings, so create the runs in another one"
	case !v.PerNamespace:
		return `set per-namespace-configuration to "true" in the cluster's feature-flags`
	default:
		return ""
	}
}

func (n *Namespace) applyEntry(source Source, key, text string, keys []Key) {
	if _, ok := annotationKinds()[crds.KeyPrefix+key]; ok {
		n.applyAnnotation(source, key, strings.TrimSpace(text))
		return
	}
	i := slices.IndexFunc(keys, func(k Key) bool { return k.Name == key })
	switch {
	case i < 0 && !isKnownKey(key):
		n.addProblemf(source, key, "%s is not a known setting: check its spelling", key)
	case i < 0 || !keys[i].Overridable():
		n.addProblemf(source, key, "%s has no effect: a namespace cannot set it, so remove it", key)
	case source.Name != namespacePrefix+keys[i].ConfigMap:
		n.addProblemf(source, key, "%s has no effect: move it to the ConfigMap %s", key, namespacePrefix+keys[i].ConfigMap)
	case n.Values.isLocked(key):
		n.addLocked(source, key)
	default:
		text = trimValue(keys[i], text)
		err := keys[i].value.Set(text)
		if err != nil {
			n.addProblemf(source, key, "%s: %.100q is not valid: %.200s", key, text, err)
		}
		if err == nil || errors.Is(err, errPartlyApplied) {
			n.Overrides[key] = Override{Source: source, Value: keys[i].Text()}
		}
	}
}

// applyAnnotation records the default of an annotation, unless a source with precedence has one.
func (n *Namespace) applyAnnotation(source Source, key, value string) {
	if n.Values.isLocked(key) {
		n.addLocked(source, key)
		return
	}
	if problem := checkAnnotation(crds.KeyPrefix+key, value); problem != "" {
		if source.Kind == "ConfigMap" {
			problem = key + " is not a valid default for the annotation: " + problem
		}
		n.addProblemf(source, key, "%s", problem)
		if crds.KeyPrefix+key != crds.AnnotationMaskSecrets {
			return
		}
		value = "true" // fail closed
	}
	switch earlier, set := n.Overrides[key]; {
	case !set:
		n.Overrides[key] = Override{Source: source, Value: value}
	case earlier.Source.Kind == source.Kind && earlier.Value != value:
		n.addProblemf(source, key, "%s has no effect, because %s sets it too: remove one of the two", key, earlier.Source)
	}
}

func (n *Namespace) addLocked(source Source, key string) {
	n.addProblemf(source, key, "%s has no effect, because the cluster's non-overridable-fields lists it: remove it, or ask the cluster's operator", key)
}

func (n *Namespace) addProblemf(source Source, key, format string, args ...any) {
	n.Problems = append(n.Problems, Problem{Source: source, Key: key, Message: fmt.Sprintf(format, args...)})
}

// WithAccount returns a copy of n that also has the defaults in the annotations of the DefaultsAccount.
func (n *Namespace) WithAccount(annotations map[string]string) *Namespace {
	out := &Namespace{Values: n.Values, Overrides: map[string]Override{}, Problems: slices.Clone(n.Problems)}
	maps.Copy(out.Overrides, n.Overrides)
	source := Source{Kind: "ServiceAccount", Name: DefaultsAccount}
	for _, name := range slices.Sorted(maps.Keys(annotations)) {
		if kinds := annotationKinds(); kinds[name] != "" {
			out.applyAnnotation(source, strings.TrimPrefix(name, crds.KeyPrefix), annotations[name])
		} else if validation.ChecksKey(name) {
			out.addProblemf(source, name, "%s has no effect: use one of %s", name, strings.Join(slices.Sorted(maps.Keys(kinds)), ", "))
		}
	}
	return out
}

// ForNewRun returns the default annotations for a kind of run, and a warning for each Problem. It includes the DefaultsAccount.
func (n *Namespace) ForNewRun(getAccount func(types.NamespacedName) (corev1.ServiceAccount, bool, error), namespace, kind string,
) (annotations map[string]string, warnings []string, _ error) {
	account, _, err := getAccount(types.NamespacedName{Namespace: namespace, Name: DefaultsAccount})
	if err != nil {
		return nil, nil, err
	}
	if len(account.Annotations) > 0 {
		n = n.WithAccount(account.Annotations)
	}
	for _, p := range n.Problems {
		warnings = append(warnings, p.Source.String()+": "+p.Message)
	}
	if len(n.Overrides) == 0 {
		return nil, warnings, nil
	}
	annotations = map[string]string{}
	for name, suits := range annotationKinds() {
		if o, set := n.Overrides[strings.TrimPrefix(name, crds.KeyPrefix)]; set && (suits == kind || name == crds.AnnotationCacheBranch) {
			annotations[name] = o.Value
		}
	}
	return annotations, warnings, nil
}
