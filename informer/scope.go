package informer

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"millrace/indexer"
	"millrace/reflector"
)

// This file decides which objects an informer watches. About any other object, its cache knows nothing.

// ErrNotWatched is wrapped by the error of a read that the cache cannot answer, such as one in a namespace that the
// informer does not watch. The object may exist; [Informer.Fetch] can tell.
var ErrNotWatched = errors.New("is not watched")

// namespaces returns the namespace of each pipeline, in order. It returns at least one, also with an error.
func (c Config) namespaces() ([]string, error) {
	names, field := slices.Compact(slices.Sorted(slices.Values(c.Namespaces))), "Config.Namespaces"
	switch single := c.Reflector.Namespace; {
	case len(names) == 0 && single == "":
		return []string{metav1.NamespaceAll}, nil
	case len(names) == 0:
		names, field = []string{single}, "Config.Reflector.Namespace"
	case single != "":
		return names, fmt.Errorf("move %q from Config.Reflector.Namespace to Config.Namespaces; only one of them may be set", single)
	}
	for _, name := range names {
		if len(validation.IsDNS1123Label(name)) > 0 {
			return names, fmt.Errorf("%s has %q, which is not the name of a namespace; give each name its own entry in Config.Namespaces, "+
				"or leave the list empty to watch all namespaces", field, name)
		}
	}
	return names, nil
}

// cacheOf returns the cache that holds a namespace, or nil.
func (s *stages) cacheOf(namespace string) *indexer.Indexer {
	for _, p := range s.pipelines {
		if p.namespace == namespace || p.namespace == metav1.NamespaceAll {
			return p.cache
		}
	}
	return nil
}

// checkWatched returns an error if the cache could not hold an object with this key. Without a name, it checks only the namespace.
func (s *stages) checkWatched(key types.NamespacedName) error {
	reason := s.checkScope(key)
	switch {
	case reason != nil:
	case s.cacheOf(key.Namespace) == nil:
		names := make([]string, len(s.pipelines))
		for n, p := range s.pipelines {
			names[n] = p.namespace
		}
		reason = fmt.Errorf("the informer's namespaces are %s; add %q to Config.Namespaces, or use Fetch", strings.Join(names, ", "), key.Namespace)
	case s.selectors.exclude(key):
		reason = fmt.Errorf("the informer's field selector is %s; use Fetch", s.selectors.fields)
	default:
		return nil
	}
	return fmt.Errorf("%s %s %w: %w", s.kind.Kind, key, ErrNotWatched, reason)
}

// checkScope returns an error if it knows that no object of the kind can have this key.
func (s *stages) checkScope(key types.NamespacedName) error {
	switch isNamespaced := s.isNamespaced.Load(); {
	case isNamespaced == nil || *isNamespaced == (key.Namespace != ""):
		return nil
	case *isNamespaced:
		return errors.New("the namespace is empty, and the kind is namespaced; set the namespace")
	default:
		return errors.New("the kind is cluster-scoped; remove the namespace")
	}
}

// selectors are the parsed selectors of a reflector.
type selectors struct {
	labels    labels.Selector
	fields    fields.Selector
	isSharded bool
}

func parseSelectors(cfg reflector.Config) (s selectors, err error) {
	s.isSharded = cfg.ShardSelector != ""
	if s.labels, err = labels.Parse(cfg.LabelSelector); err != nil {
		return s, fmt.Errorf("correct Config.Reflector.LabelSelector: %w", err)
	}
	if s.fields, err = fields.ParseSelector(cfg.FieldSelector); err != nil {
		return s, fmt.Errorf("correct Config.Reflector.FieldSelector: %w", err)
	}
	return s, nil
}

func (s selectors) selectAll() bool { return s.labels.Empty() && s.fields.Empty() && !s.isSharded }

// surelySelect reports whether the selectors include object. Only the server can evaluate a field or shard selector.
func (s selectors) surelySelect(object metav1.Object) bool {
	return s.fields.Empty() && !s.isSharded && s.labels.Matches(labels.Set(object.GetLabels()))
}

// exclude reports whether the field selector rules out the namespace or the name of key.
func (s selectors) exclude(key types.NamespacedName) bool {
	if s.fields.Empty() {
		return false
	}
	known := map[string]string{"metadata.namespace": key.Namespace, "metadata.name": key.Name}
	return slices.ContainsFunc(s.fields.Requirements(), func(r fields.Requirement) bool {
		value, mustDiffer := known[r.Field], r.Operator == selection.NotEquals
		return value != "" && (value == r.Value) == mustDiffer
	})
}
