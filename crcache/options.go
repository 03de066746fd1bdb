package crcache

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
)

// withClients fills in the options that a manager sets, so that both caches share them if there is no manager.
func withClients(config *rest.Config, opts cache.Options) (_ cache.Options, err error) {
	config = rest.CopyConfig(config)
	config.UserAgent = cmp.Or(config.UserAgent, rest.DefaultKubernetesUserAgent())
	opts.Scheme = cmp.Or(opts.Scheme, scheme.Scheme)
	if opts.HTTPClient == nil {
		if opts.HTTPClient, err = rest.HTTPClientFor(config); err != nil {
			return opts, fmt.Errorf("crcache: create an HTTP client: %w", err)
		}
	}
	if opts.Mapper == nil {
		if opts.Mapper, err = apiutil.NewDynamicRESTMapper(config, opts.HTTPClient); err != nil {
			return opts, fmt.Errorf("crcache: create a RESTMapper: %w", err)
		}
	}
	return opts, nil
}

// watchConfigs returns the complete settings for each namespace in which a kind is watched.
// The key cache.AllNamespaces stands for the namespaces that have no key of their own.
func watchConfigs(opts cache.Options, gvk schema.GroupVersionKind, namespaced bool) map[string]cache.Config {
	var by cache.ByObject
	for object, each := range opts.ByObject {
		if other, err := apiutil.GVKForObject(object, opts.Scheme); err == nil && other == gvk {
			by = each
		}
	}
	forKind := cache.Config{
		LabelSelector: by.Label, FieldSelector: by.Field, Transform: by.Transform, UnsafeDisableDeepCopy: by.UnsafeDisableDeepCopy, SyncPeriod: by.SyncPeriod,
	}
	forAll := cache.Config{
		LabelSelector: opts.DefaultLabelSelector, FieldSelector: opts.DefaultFieldSelector, Transform: opts.DefaultTransform,
		UnsafeDisableDeepCopy: opts.DefaultUnsafeDisableDeepCopy, SyncPeriod: opts.SyncPeriod,
	}
	namespaces := by.Namespaces
	if namespaces == nil {
		namespaces = opts.DefaultNamespaces
	}
	if !namespaced || len(namespaces) == 0 {
		return map[string]cache.Config{cache.AllNamespaces: firstSet(forKind, forAll)}
	}
	configs := map[string]cache.Config{}
	for namespace, c := range namespaces {
		// As in the stock cache, DefaultNamespaces overrides ByObject if ByObject names no namespaces.
		c = firstSet(c, forKind, opts.DefaultNamespaces[namespace], forAll)
		if namespace == cache.AllNamespaces {
			c.FieldSelector = excluding(slices.Sorted(maps.Keys(namespaces))[1:], c.FieldSelector)
		}
		configs[namespace] = c
	}
	return configs
}

// firstSet takes each setting from the first config that has it, or else uses controller-runtime's default.
func firstSet(configs ...cache.Config) (result cache.Config) {
	defaults := cache.Config{
		LabelSelector: labels.Everything(), FieldSelector: fields.Everything(), UnsafeDisableDeepCopy: new(false), SyncPeriod: new(10 * time.Hour),
	}
	for _, c := range append(configs, defaults) {
		if result.LabelSelector == nil {
			result.LabelSelector = c.LabelSelector
		}
		if result.FieldSelector == nil {
			result.FieldSelector = c.FieldSelector
		}
		if result.Transform == nil {
			result.Transform = c.Transform
		}
		result.UnsafeDisableDeepCopy = cmp.Or(result.UnsafeDisableDeepCopy, c.UnsafeDisableDeepCopy)
		result.SyncPeriod = cmp.Or(result.SyncPeriod, c.SyncPeriod)
	}
	return result
}

// excluding narrows a selector to the objects outside some namespaces.
func excluding(namespaces []string, selector fields.Selector) fields.Selector {
	var terms []fields.Selector
	for _, namespace := range namespaces {
		terms = append(terms, fields.OneTermNotEqualSelector("metadata.namespace", namespace))
	}
	if !selector.Empty() {
		terms = append(terms, selector)
	}
	return fields.AndSelectors(terms...)
}
