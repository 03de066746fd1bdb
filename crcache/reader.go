package crcache

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"reflect"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/selection"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"millrace/indexer"
)

func (i *informer) get(ctx context.Context, key client.ObjectKey, out client.Object, opts *client.GetOptions) error {
	if !i.namespaced {
		key.Namespace = ""
	}
	s := i.sourceOf(key.Namespace)
	if s == nil {
		return fmt.Errorf("unable to get: %v because of unknown namespace for the cache", key)
	}
	if err := i.awaitReadable(ctx, s.synced); err != nil {
		return err
	}
	i.mu.RLock()
	g, ok := i.store.Glance(key)
	i.mu.RUnlock()
	if !ok {
		return apierrors.NewNotFound(schema.GroupResource{Group: i.gvk.Group, Resource: i.gvk.Kind}, key.Name)
	}
	if reflect.TypeOf(out) != reflect.PointerTo(i.goType) {
		return fmt.Errorf("cache had type *%s, but %T was asked for", i.goType, out)
	}
	value, err := i.read(g, true, opts.UnsafeDisableDeepCopy)
	if err == nil {
		reflect.ValueOf(out).Elem().Set(reflect.ValueOf(value).Elem())
	}
	return err
}

func (i *informer) awaitReadable(ctx context.Context, synced <-chan struct{}) error {
	if !i.started.Load() {
		return &cache.ErrCacheNotStarted{}
	}
	return i.await(ctx, synced)
}

// read returns an object for a caller of Get or List. If keep is true, the object stays decoded for later reads.
func (i *informer) read(g indexer.Glance, keep bool, noCopy *bool) (runtime.Object, error) {
	v, shared, err := i.load(object{stored: g})
	if err != nil {
		return nil, err
	}
	if keep && !shared {
		i.decoded.put(v)
	}
	var value runtime.Object = v.value
	if noCopy != nil && *noCopy || *i.sourceOf(g.Key().Namespace).config.UnsafeDisableDeepCopy {
		return value, nil
	}
	if keep || shared {
		value = value.DeepCopyObject()
	}
	value.GetObjectKind().SetGroupVersionKind(i.gvk)
	return value, nil
}

func (i *informer) list(ctx context.Context, out client.ObjectList, opts *client.ListOptions) error {
	synced := i.synced
	if opts.Namespace != "" {
		s := i.sourceOf(opts.Namespace)
		if s == nil {
			return fmt.Errorf("unable to list: %v because of unknown namespace for the cache", opts.Namespace)
		}
		synced = s.synced
	}
	if err := i.awaitReadable(ctx, synced); err != nil {
		return err
	}
	selected, err := i.selectObjects(opts)
	if err != nil {
		return err
	}
	size := 0
	for _, g := range selected {
		size += decodedSize(g.PlainSize())
	}
	items := make([]runtime.Object, len(selected))
	for n, g := range selected {
		// A list that does not fit would only displace the objects that are in use.
		if items[n], err = i.read(g, size <= i.decoded.maxBytes/2, opts.UnsafeDisableDeepCopy); err != nil {
			return err
		}
	}
	if err := meta.SetList(out, items); err != nil {
		return err
	}
	out.SetContinue("continue-not-supported")
	return nil
}

// selectObjects applies the list options without decompressing or decoding any object.
func (i *informer) selectObjects(opts *client.ListOptions) (selected []indexer.Glance, _ error) {
	if opts.Continue != "" {
		return nil, errors.New("continue list option is not supported by the cache")
	}
	candidates, err := i.candidates(opts.Namespace, opts.FieldSelector)
	if err != nil {
		return nil, err
	}
	var labels storedLabels
	for labels.Glance = range candidates {
		if opts.LabelSelector != nil && !opts.LabelSelector.Matches(&labels) {
			continue
		}
		if selected = append(selected, labels.Glance); int64(len(selected)) == opts.Limit {
			break
		}
	}
	return selected, nil
}

// candidates returns a snapshot of the objects in a namespace that the field indexes select.
func (i *informer) candidates(namespace string, selector fields.Selector) (iter.Seq[indexer.Glance], error) {
	i.mu.RLock()
	defer i.mu.RUnlock()
	if selector == nil {
		return i.store.Glances(namespace), nil
	}
	terms := selector.Requirements()
	isInexact := func(r fields.Requirement) bool {
		return r.Operator != selection.Equals && r.Operator != selection.DoubleEquals
	}
	if len(terms) == 0 || slices.ContainsFunc(terms, isInexact) {
		return nil, errors.New("non-exact field matches are not supported by the cache")
	}
	var found []indexer.Glance
	for n, term := range terms {
		index := i.indexes[fieldIndexName(term.Field)]
		if index == nil {
			return nil, fmt.Errorf("Index with name %s does not exist", fieldIndexName(term.Field)) //nolint:staticcheck // This is client-go's text.
		}
		if failed := index.Glances(unindexed(namespace)); len(failed) > 0 { // they may match, so a result without them would mislead
			return nil, fmt.Errorf("cannot list by %s, because %s could not be indexed; the log has the reason", term.Field, failed[0].Key())
		}
		if matches := index.Glances(fieldIndexValue(namespace, term.Value)); n == 0 {
			found = matches
		} else {
			found = intersect(found, matches)
		}
		if len(found) == 0 {
			break
		}
	}
	return slices.Values(found), nil
}

func intersect(a, b []indexer.Glance) []indexer.Glance {
	if len(a) > len(b) {
		a, b = b, a
	}
	inA := make(map[types.NamespacedName]bool, len(a))
	for _, g := range a {
		inA[g.Key()] = true
	}
	return slices.DeleteFunc(b, func(g indexer.Glance) bool { return !inA[g.Key()] })
}

// storedLabels implements labels.Labels.
type storedLabels struct{ indexer.Glance }

func (l *storedLabels) Lookup(key string) (string, bool) { return l.Label(key) }

func (l *storedLabels) Has(key string) bool {
	_, ok := l.Label(key)
	return ok
}

func (l *storedLabels) Get(key string) string {
	value, _ := l.Label(key)
	return value
}
