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
	o := i.lookup(key)
	i.mu.RUnlock()
	if !o.exists() {
		return apierrors.NewNotFound(schema.GroupResource{Group: i.gvk.Group, Resource: i.gvk.Kind}, key.Name)
	}
	value, err := i.read(o, true, opts.UnsafeDisableDeepCopy)
	if err != nil {
		return err
	}
	if reflect.TypeOf(out) != reflect.TypeOf(value) {
		return fmt.Errorf("cache had type %T, but %T was asked for", value, out)
	}
	reflect.ValueOf(out).Elem().Set(reflect.ValueOf(value).Elem())
	return nil
}

func (i *informer) awaitReadable(ctx context.Context, synced <-chan struct{}) error {
	if !i.started.Load() {
		return &cache.ErrCacheNotStarted{}
	}
	return i.await(ctx, synced)
}

// read returns an object for a caller of Get or List. If keep is true, the object stays decoded for later reads.
func (i *informer) read(o object, keep bool, noCopy *bool) (runtime.Object, error) {
	decoded, shared, err := i.load(o)
	if err != nil {
		return nil, err
	}
	if keep && !shared {
		i.decoded.put(object{stored: o.stored, value: decoded})
	}
	var value runtime.Object = decoded
	if noCopy != nil && *noCopy || *i.sourceOf(o.key().Namespace).config.UnsafeDisableDeepCopy {
		return value, nil
	}
	if keep || shared || !i.standard { // a custom type's copy may differ from the original, and the stock cache returns the copy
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
	for _, o := range selected {
		size += o.decodedSize()
	}
	keep := i.decoded.fits(size) // a list that does not fit would only displace the objects that are in use
	items := make([]runtime.Object, len(selected))
	for n, o := range selected {
		if items[n], err = i.read(o, keep, opts.UnsafeDisableDeepCopy); err != nil {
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
func (i *informer) selectObjects(opts *client.ListOptions) (selected []object, _ error) {
	if opts.Continue != "" {
		return nil, errors.New("continue list option is not supported by the cache")
	}
	candidates, err := i.candidates(opts.Namespace, opts.FieldSelector)
	if err != nil {
		return nil, err
	}
	var labels objectLabels
	for labels.object = range candidates {
		if opts.LabelSelector != nil && !opts.LabelSelector.Matches(&labels) {
			continue
		}
		if selected = append(selected, labels.object); int64(len(selected)) == opts.Limit {
			break
		}
	}
	return selected, nil
}

// candidates returns a snapshot of the objects in a namespace that the field indexes select.
func (i *informer) candidates(namespace string, selector fields.Selector) (iter.Seq[object], error) {
	i.mu.RLock()
	defer i.mu.RUnlock()
	if selector == nil {
		return i.snapshot(namespace), nil
	}
	terms := selector.Requirements()
	isInexact := func(r fields.Requirement) bool {
		return r.Operator != selection.Equals && r.Operator != selection.DoubleEquals
	}
	if len(terms) == 0 || slices.ContainsFunc(terms, isInexact) {
		return nil, errors.New("non-exact field matches are not supported by the cache")
	}
	var found []object
	for n, term := range terms {
		index := fieldIndexName(term.Field)
		if i.indexes[index] == nil {
			return nil, fmt.Errorf("Index with name %s does not exist", index) //nolint:staticcheck // This is client-go's text.
		}
		if failed := i.indexedLocked(index, unindexed(namespace)); len(failed) > 0 { // they may match, so a result without them would mislead
			return nil, fmt.Errorf("cannot list by %s, because %s could not be indexed; the log has the reason", term.Field, failed[0].key())
		}
		if matches := i.indexedLocked(index, fieldIndexValue(namespace, term.Value)); n == 0 {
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

func intersect(a, b []object) []object {
	if len(a) > len(b) {
		a, b = b, a
	}
	inA := make(map[types.NamespacedName]bool, len(a))
	for _, o := range a {
		inA[o.key()] = true
	}
	return slices.DeleteFunc(b, func(o object) bool { return !inA[o.key()] })
}

// objectLabels implements labels.Labels.
type objectLabels struct{ object }

func (l *objectLabels) Lookup(key string) (string, bool) {
	if l.isStored() {
		return l.stored.Label(key)
	}
	value, ok := l.value.GetLabels()[key]
	return value, ok
}

func (l *objectLabels) Has(key string) bool {
	_, ok := l.Lookup(key)
	return ok
}

func (l *objectLabels) Get(key string) string {
	value, _ := l.Lookup(key)
	return value
}
