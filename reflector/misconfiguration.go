package reflector

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"millrace/wire"
)

// errKindUnconfirmed abandons a streaming list that starts with an object of an unexpected kind.
// Either that object or the configuration is wrong, and the kind of a paged list shows which.
var errKindUnconfirmed = errors.New("the first object of the streaming list has an unexpected kind")

// checkFinalBookmark checks the configuration against the bookmark that ends a streaming list, which
// has the resource's kind.
func (l *listProgress) checkFinalBookmark(bookmark *wire.Object) {
	if !l.checkPending {
		return
	}
	if o, err := wire.Decode[metav1.PartialObjectMetadata](bookmark); err == nil {
		l.checkConfig(o.TypeMeta, bookmark.Format())
	}
}

// checkFirstPage checks the configuration against the first page of a list. If it is valid, the
// items of another kind are rejected one by one.
func (l *listProgress) checkFirstPage(ctx context.Context, s *responseStream) error {
	itemType, err := l.reflector.itemTypeOf(ctx, s.listType)
	if err != nil {
		return err
	}
	l.checkConfig(itemType, s.detectedFormat)
	if fatal := l.reflector.fatalErr.Load(); fatal != nil {
		return *fatal
	}
	for _, err := range l.wrongKindErrs {
		l.skipItem(err)
	}
	l.wrongKindErrs = nil
	return nil
}

// checkConfig ends Run if Config.Kind, a facet or the sink's transform cannot work for objects of
// type t. It checks nothing if the server did not state the kind.
func (l *listProgress) checkConfig(t metav1.TypeMeta, format wire.Format) {
	l.checkPending = false
	r := l.reflector
	if t.Kind == "" {
		return
	}
	if r.cfg.Kind != "" && r.cfg.Kind != t.Kind {
		r.stopWithError(fmt.Errorf("%w: Config.Kind is %q, but the resource has kind %.100q; correct Config.Kind or the resource name",
			wire.ErrWrongKind, r.cfg.Kind, t.Kind))
	} else if err := r.scanner.CheckType(t.APIVersion, t.Kind); err != nil {
		r.stopWithError(fmt.Errorf("check Config.Facets: %w", err))
	} else if format == wire.Protobuf && !l.deliveredItem {
		r.checkSinkWithSample(t)
	}
}

// itemTypeOf returns the type of a list's items, with an empty kind if that is unknown. The kind of
// a list is normally the item kind plus "List", but a CRD can choose any listKind. A mismatch in a
// group that a CRD can have is therefore confirmed with the discovery API.
func (r *Reflector) itemTypeOf(ctx context.Context, list metav1.TypeMeta) (metav1.TypeMeta, error) {
	kind, hasSuffix := strings.CutSuffix(list.Kind, "List")
	item := metav1.TypeMeta{APIVersion: list.APIVersion}
	if hasSuffix {
		item.Kind = kind
	}
	if !strings.Contains(list.APIVersion, ".") || r.scanner.CheckType(list.APIVersion, kind) == nil {
		return item, nil
	}
	discovered, err := r.discoverKind(ctx)
	if err != nil && classify(err) != endNotFound && classify(err) != endForbidden {
		return item, fmt.Errorf("discover the resource's kind: %w", err)
	}
	if discovered != "" {
		item.Kind = discovered
	}
	return item, nil
}

// discoverKind returns the resource's kind according to the discovery API, or "" if it is not listed.
func (r *Reflector) discoverKind(ctx context.Context) (string, error) {
	s, err := r.openStream(ctx, r.client.Get().SetHeader("Accept", mediaTypeJSON).MaxRetries(0), metav1.ListOptions{})
	if err != nil {
		return "", err
	}
	defer s.close()
	var list metav1.APIResourceList
	if err := json.NewDecoder(io.LimitReader(s, wire.MaxFrame)).Decode(&list); err != nil {
		return "", s.cancelCauseOr(err)
	}
	for _, resource := range list.APIResources {
		if resource.Name == r.resource {
			return resource.Kind, nil
		}
	}
	return "", nil
}

// objectChecker is an optional interface of a Sink. Check validates an object without storing it.
type objectChecker interface{ Check(o *wire.Object) error }

// checkSinkWithSample runs the sink's transform on an empty object of type t. If a protobuf list is
// empty, no real object would show that the transform cannot handle this kind in protobuf.
func (r *Reflector) checkSinkWithSample(t metav1.TypeMeta) {
	if sink, ok := r.sink.(objectChecker); ok {
		if o, err := protobufSample(t); err == nil {
			r.stopIfMisconfigured(sink.Check(o))
		}
	}
}

// protobufSample returns an object of type t that has only a name.
func protobufSample(t metav1.TypeMeta) (*wire.Object, error) {
	body, err := (&metav1.PartialObjectMetadata{Name: "sample"}).Marshal()
	if err != nil {
		return nil, err
	}
	envelope := runtime.Unknown{APIVersion: t.APIVersion, Kind: t.Kind, Raw: body}
	raw, err := envelope.Marshal()
	if err != nil {
		return nil, err
	}
	return wire.Scan(wire.Protobuf, append([]byte("k8s\x00"), raw...))
}

// stopIfMisconfigured ends Run if err shows that the sink will reject every object.
func (r *Reflector) stopIfMisconfigured(err error) {
	if errors.Is(err, wire.ErrPath) || errors.Is(err, wire.ErrNoUnmarshal) {
		r.stopWithError(err)
	}
}

// stopWithError ends Run, which returns the first such error.
func (r *Reflector) stopWithError(err error) {
	r.fatalErr.CompareAndSwap(nil, &err)
	r.cancelRun()
}
