package apiserver

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
)

// list serves one page of a list request.
func (s *Server) list(w http.ResponseWriter, r *http.Request, a call) {
	p, refused := s.page(a)
	if refused != nil {
		s.reply(w, r, a, nil, refused)
		return
	}
	a = s.dropIneffectiveFault(a, p)
	s.note(a, http.StatusOK, "")
	s.delayResponse(r, a)
	raw := p.encoded(a)
	if a.verdict.Corrupt != Intact {
		raw = corruptList(a, p)
	}
	w.Header().Set("Content-Type", a.form.contentType())
	writeThrottled(w, r, raw, a.verdict)
}

// writeThrottled writes a response no faster than the injected bandwidth limit, v.BytesPerSecond.
func writeThrottled(w http.ResponseWriter, r *http.Request, raw []byte, v Verdict) {
	bytesPerSecond := v.BytesPerSecond
	for bytesPerSecond > 0 && len(raw) > bytesPerSecond && v.Slow() {
		_, _ = w.Write(raw[:bytesPerSecond])
		_ = http.NewResponseController(w).Flush()
		raw = raw[bytesPerSecond:]
		if !sleep(r.Context(), time.Second) {
			panic(http.ErrAbortHandler)
		}
	}
	_, _ = w.Write(raw)
}

// page returns the objects for a list request, honouring its resourceVersion, selectors, limit and continue token.
func (s *Server) page(a call) (page, *apierrors.StatusError) {
	o, refused := s.listOptions(a)
	if refused != nil {
		return page{}, refused
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.removed[a.Resource] {
		return page{}, noResource()
	}
	version, start, refused := s.beginLocked(a, o)
	if refused != nil {
		return page{}, refused
	}
	which := selected(a, o)
	limit := int(min(o.Limit, int64(s.cfg.PageCap)))
	if o.ResourceVersion == "0" { // the watch cache does not paginate
		limit = 0
	}
	if _, one := which.fields.RequiresExactMatch("metadata.name"); one { // a lookup by name is not paginated
		limit, start = 0, ""
	}
	return paginate(s.sortedAsOfLocked(a.resource, a.Key.Namespace, version), which, version, start, limit), nil
}

// beginLocked returns the resourceVersion and the first key of a list page.
func (s *Server) beginLocked(a call, o internalversion.ListOptions) (version uint64, start string, refused *apierrors.StatusError) {
	switch {
	case o.Continue != "":
		return s.resumeLocked(o)
	case wantsExactVersion(o):
		version, refused = parseVersion(o.ResourceVersion)
		if refused == nil {
			refused = s.checkVersionLocked(version, "The resourceVersion for the provided list is too old.")
		}
		return version, "", refused
	}
	floor, refused := s.floorLocked(o)
	if refused != nil {
		return 0, "", refused
	}
	return s.lagLocked(a, floor), "", nil
}

// wantsExactVersion reports whether a list must be served at exactly the requested resourceVersion.
// As in Kubernetes, resourceVersionMatch defaults to Exact if the request has both a limit and a nonzero resourceVersion.
func wantsExactVersion(o internalversion.ListOptions) bool {
	return o.ResourceVersionMatch == metav1.ResourceVersionMatchExact ||
		o.ResourceVersionMatch == "" && o.Limit > 0 && o.ResourceVersion != "" && o.ResourceVersion != "0"
}

// resumeLocked returns the resourceVersion and the first key for a continue token.
func (s *Server) resumeLocked(o internalversion.ListOptions) (uint64, string, *apierrors.StatusError) {
	if o.ResourceVersion != "" && o.ResourceVersion != "0" {
		return 0, "", apierrors.NewBadRequest("specifying resource version is not allowed when using continue")
	}
	c, refused := parseContinuation(o.Continue)
	if refused != nil {
		return 0, "", refused
	}
	if c.Version < 0 {
		return s.version, c.Start, nil
	}
	refused = s.checkVersionLocked(uint64(c.Version), inconsistent)
	if refused != nil && refused.ErrStatus.Reason == metav1.StatusReasonExpired {
		refused.ErrStatus.Continue = continuation{Version: -1, Start: c.Start}.String()
	}
	return uint64(c.Version), c.Start, refused
}

const inconsistent = "The provided continue parameter is too old to display a consistent list result. " +
	"You can start a new list without the continue parameter, or use the continue token in this response to retrieve the remainder of the results. " +
	"Continuing with the provided token results in an inconsistent list - objects that were created, modified, " +
	"or deleted between the time the first chunk was returned and now may show up in the list."

// checkVersionLocked rejects a resourceVersion that is in the future or has been compacted.
func (s *Server) checkVersionLocked(version uint64, expired string) *apierrors.StatusError {
	switch {
	case version > s.version:
		return tooLarge(version, s.version)
	case version < s.compacted:
		return apierrors.NewResourceExpired(expired)
	default:
		return nil
	}
}

// A page is a part of a list.
type page struct {
	metav1.ListMeta

	objects []*Object
}

// paginate takes one page from objects sorted by key. Like a real server, it sets a continue token whenever objects
// remain, even if none of them matches the selector.
func paginate(all []*Object, which selection, version uint64, start string, limit int) page {
	p := page{ResourceVersion: fmt.Sprint(version)}
	for i, o := range all {
		key := "/" + o.GetName()
		if which.namespace == "" && !o.resource.global {
			key = "/" + o.GetNamespace() + key
		}
		if key < start || !which.has(o) {
			continue
		}
		p.objects = append(p.objects, o)
		if left := int64(len(all) - i - 1); len(p.objects) == limit && left > 0 {
			p.Continue = continuation{Version: int64(version), Start: key + "\x00"}.String()
			if which.everything() {
				p.RemainingItemCount = &left
			}
			break
		}
	}
	return p
}

// floorLocked returns the oldest resourceVersion that satisfies a list request: the requested one, or the latest if none is requested.
func (s *Server) floorLocked(o internalversion.ListOptions) (uint64, *apierrors.StatusError) {
	floor, refused := parseVersion(o.ResourceVersion)
	switch {
	case refused != nil:
		return 0, refused
	case o.ResourceVersion == "":
		return s.version, nil
	case floor > s.version:
		return 0, tooLarge(floor, s.version)
	default:
		return floor, nil
	}
}

// lagLocked returns the resourceVersion at which to serve a list. It is older than the latest if a stale-read fault is injected.
func (s *Server) lagLocked(a call, floor uint64) uint64 {
	if a.verdict.AsOf > 0 {
		return min(max(a.verdict.AsOf, s.compacted), s.version)
	}
	lagging := s.version - min(uint64(a.verdict.Lag), s.version)
	return min(max(floor, s.compacted, lagging), s.version)
}

// sortedAsOfLocked returns the objects at an uncompacted resourceVersion, sorted by key.
func (s *Server) sortedAsOfLocked(r *Resource, namespace string, version uint64) []*Object {
	objects := s.objects[r.Name()]
	if version < s.version {
		objects = s.rewoundLocked(r.Name(), version)
	}
	return sorted(objects, namespace)
}

// rewoundLocked reconstructs the objects at an earlier resourceVersion by undoing later changes.
func (s *Server) rewoundLocked(resource string, version uint64) map[types.NamespacedName]*Object {
	then := maps.Clone(s.objects[resource])
	for i := len(s.history) - 1; i >= 0 && s.history[i].version > version; i-- {
		c := s.history[i]
		if c.object().resource.Name() != resource {
			continue
		}
		key := c.object().Key()
		if c.before == nil {
			delete(then, key)
		} else {
			then[key] = c.before
		}
	}
	return then
}

func tooLarge(asked, version uint64) *apierrors.StatusError {
	err := apierrors.NewTimeoutError(fmt.Sprintf("Too large resource version: %d, current: %d", asked, version), 1)
	err.ErrStatus.Details.Causes = []metav1.StatusCause{{Type: metav1.CauseTypeResourceVersionTooLarge, Message: "Too large resource version"}}
	return err
}

// encoded encodes the page as the client requested: in JSON or protobuf, with whole objects or only their metadata.
func (p page) encoded(a call) []byte {
	switch {
	case a.form.partial:
		return p.metadata(a.form)
	case a.form.binary:
		return protoList(a.resource, p)
	default:
		return jsonList(a, p)
	}
}

func (p page) metadata(f form) []byte {
	list := &metav1.PartialObjectMetadataList{ListMeta: p.ListMeta, Items: []metav1.PartialObjectMetadata{}}
	list.SetGroupVersionKind(metav1.SchemeGroupVersion.WithKind("PartialObjectMetadataList"))
	for _, o := range p.objects {
		list.Items = append(list.Items, *o.metadata())
	}
	if f.binary {
		for i := range list.Items {
			list.Items[i].TypeMeta = metav1.TypeMeta{}
		}
		return encodeProto(list)
	}
	return must(json.Marshal(list))
}

// jsonList encodes a page as a real server does. The items of a built-in resource omit kind and apiVersion. A list of custom resources always has a continue
// field.
func jsonList(a call, p page) []byte {
	r := a.resource
	meta := must(json.Marshal(p.ListMeta))
	if !r.builtIn() && p.Continue == "" {
		meta = append(bytes.TrimSuffix(meta, []byte("}")), `,"continue":""}`...)
	}
	var out bytes.Buffer
	fmt.Fprintf(&out, `{"kind":"%sList","apiVersion":%q,"metadata":%s,"items":[`, r.Kind, a.gv, meta)
	for i, o := range p.objects {
		if i > 0 {
			out.WriteByte(',')
		}
		if !r.builtIn() {
			out.Write(a.inRequestedVersion(o).JSON())
			continue
		}
		bare := maps.Clone(o.Object)
		delete(bare, "kind")
		delete(bare, "apiVersion")
		out.Write(must(json.Marshal(bare)))
	}
	out.WriteString("]}\n")
	return out.Bytes()
}

func protoList(r *Resource, p page) []byte {
	items := make([]runtime.Object, len(p.objects))
	for i, o := range p.objects {
		items[i] = o.builtIn() // protobuf items carry no TypeMeta
	}
	list := r.list(p.ListMeta, items)
	list.GetObjectKind().SetGroupVersionKind(r.GroupVersion().WithKind(r.Kind + "List"))
	return encodeProto(list)
}
