package apiserver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
)

type linkKey struct{}

// Run serves until ctx is cancelled, and then waits for all handlers to return.
func (s *Server) Run(ctx context.Context) error {
	h := &http.Server{ //nolint:gosec // no timeouts, because simulated clients are slow on purpose
		Handler:  s,
		ErrorLog: log.New(io.Discard, "", 0),
		ConnContext: func(ctx context.Context, c net.Conn) context.Context {
			return context.WithValue(ctx, linkKey{}, c.(*conn).link) //nolint:forcetypeassert // Accept returns only *conn
		},
	}
	defer context.AfterFunc(ctx, func() { _ = h.Close() })()
	err := h.Serve(s.pipes)
	s.inFlight.end()
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return err
}

// ServeHTTP lets another HTTP server, in place of [Server.Run], pass in a request from this Link's client.
// The request bypasses the simulated network, so partitions and stalls do not affect it.
func (l *Link) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	l.server.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), linkKey{}, l)))
}

// call is a parsed HTTP request.
type call struct {
	Request

	link     *Link
	resource *Resource
	gv       schema.GroupVersion // from the URL; a resource may have several versions
	query    url.Values
	accept   string
	form     form // encoding of the response
	sent     time.Time
	verdict  Verdict

	body []byte
	made *body                  // the decoded object of a create
	bad  *apierrors.StatusError // the error from decoding the body of a create
}

// ServeHTTP answers one request.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if !s.inFlight.enter() {
		panic(http.ErrAbortHandler)
	}
	defer s.inFlight.leave()
	link := r.Context().Value(linkKey{}).(*Link) //nolint:forcetypeassert // ConnContext always stores a *Link under this key
	if r.URL.Path == "/version" {
		s.serveVersion(w)
		return
	}
	if r.URL.Path == "/apis/security.openshift.io" { // the controller requests this API group to detect OpenShift
		http.NotFound(w, r)
		return
	}
	raw, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	a := call{link: link, query: r.URL.Query(), accept: r.Header.Get("Accept"), sent: time.Now(), body: raw,
		Actor: link.Actor}
	refused := s.decodeRequest(r, &a)
	if refused != nil {
		refuse(w, a, refused)
		return
	}
	a.verdict = s.cfg.Interference.Request(a.Request)
	if !sleep(r.Context(), a.verdict.RequestDelay) || link.isCut() {
		return
	}
	s.dispatch(w, r, a)
}

// decodeRequest parses a request, and rejects unsupported paths, verbs and encodings.
func (s *Server) decodeRequest(r *http.Request, a *call) *apierrors.StatusError {
	parsed := s.parse(r, *a)
	if parsed == nil {
		s.cfg.OnUnknownPath(r.URL.Path)
		if strings.HasPrefix(r.URL.Path, "/api/") {
			return noResource()
		}
		return noPath()
	}
	*a = *parsed
	if refused := a.checkVerb(); refused != nil {
		if a.Subresource != "" {
			s.cfg.OnUnknownPath(r.URL.Path)
		}
		return refused
	}
	var ok bool
	if a.form, ok = negotiate(a.accept, a.resource.builtIn()); !ok {
		return notAcceptable(a.accept, a.resource.builtIn())
	}
	if a.Verb == "create" {
		if a.made, a.bad = s.bodies.read(*a, r.Header.Get("Content-Type"), a.body); a.bad == nil {
			a.Key.Name = a.made.GetName()
		}
	}
	a.Request = s.numbered(a.Request)
	return nil
}

// dispatch executes a request, and injects any faults that are planned for it.
func (s *Server) dispatch(w http.ResponseWriter, r *http.Request, a call) {
	s.injectAt(BeforeActing, r, a)
	if a.verdict.Reject != nil {
		s.note(a, int(a.verdict.Reject.ErrStatus.Code), string(a.verdict.Reject.ErrStatus.Reason))
		refuse(w, a, a.verdict.Reject)
		return
	}
	switch a.Verb {
	case "watch":
		s.watch(w, r, a)
		return
	case "list":
		s.list(w, r, a)
	case "get":
		s.get(w, r, a)
	case "deletecollection":
		s.deleteAll(w, r, a)
	default:
		s.write(w, r, a)
	}
	_ = http.NewResponseController(w).Flush()
	s.injectAt(AfterResponse, r, a)
}

// injectAt kills the client or drops the connection, if such a fault is planned for this phase of the request.
func (s *Server) injectAt(m Phase, r *http.Request, a call) {
	if a.verdict.Kill == m {
		if m == BeforeActing {
			s.note(a, 0, "")
		}
		a.link.Disconnect()
		s.cfg.OnKill(a.Actor)
		switch {
		case m == BeforeActing && a.verdict.Late > 0:
			sleep(context.WithoutCancel(r.Context()), a.verdict.Late) // ignore cancellation: the request must outlive the killed client
		case m != AfterResponse:
			panic(http.ErrAbortHandler)
		}
		return
	}
	if a.verdict.Lose != m {
		return
	}
	if m == BeforeActing {
		s.note(a, 0, "")
	}
	if a.verdict.Hang {
		<-r.Context().Done()
	}
	panic(http.ErrAbortHandler)
}

// note calls the OnExchange hook for a request that did not change the store.
func (s *Server) note(a call, code int, why string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	e := Exchange{Request: a.Request, Sent: a.sent, At: time.Now(), Code: code, Reason: why, Fault: a.verdict.Fault, Lost: a.lost()}
	if a.verdict.Reject != nil {
		e.Message = a.verdict.Reject.ErrStatus.Message
	}
	s.seenLocked(e)
}

func (a call) lost() bool {
	v := a.verdict
	return v.Lose == BeforeActing || v.Lose == BeforeResponse || v.Kill == BeforeActing || v.Kill == BeforeResponse
}

func (s *Server) get(w http.ResponseWriter, r *http.Request, a call) {
	version, refused := parseVersion(a.query.Get("resourceVersion"))
	s.mu.Lock()
	o := s.objects[a.Resource][a.Key]
	switch {
	case s.removed[a.Resource]:
		refused = noResource()
	case refused != nil:
		refused = asInternalError(refused)
	case version > s.version:
		refused = tooLarge(version, s.version)
	case o == nil:
		refused = apierrors.NewNotFound(a.resource.GroupResource(), a.Key.Name)
	}
	s.mu.Unlock()
	s.reply(w, r, a, o, refused)
}

// asInternalError converts an "invalid resource version" error to status 500, which is what a real server returns for a get or watch request.
func asInternalError(refused *apierrors.StatusError) *apierrors.StatusError {
	return status(http.StatusInternalServerError, "", strings.TrimPrefix(refused.ErrStatus.Message, "invalid resource version: "))
}

// reply calls the OnExchange hook for a read request and sends the response.
func (s *Server) reply(w http.ResponseWriter, r *http.Request, a call, o *Object, refused *apierrors.StatusError) {
	if refused != nil {
		s.note(a, int(refused.ErrStatus.Code), string(refused.ErrStatus.Reason))
	} else {
		s.note(a, http.StatusOK, "")
	}
	s.delayResponse(r, a)
	if refused == nil && a.readsLog() {
		_, _ = io.WriteString(w, s.cfg.PodLog)
		return
	}
	respond(w, a, outcome{object: o}, nil, refused)
}

func (s *Server) delayResponse(r *http.Request, a call) {
	if !sleep(r.Context(), a.verdict.ResponseDelay) {
		panic(http.ErrAbortHandler)
	}
	s.injectAt(BeforeResponse, r, a)
}

func (s *Server) write(w http.ResponseWriter, r *http.Request, a call) {
	act, unknown, refused := s.toWrite(r, a)
	var out outcome
	if refused != nil {
		s.note(a, int(refused.ErrStatus.Code), string(refused.ErrStatus.Reason))
	} else {
		out, refused = s.apply(act)
	}
	s.delayResponse(r, a)
	respond(w, a, out, *unknown, refused)
}

// toWrite parses an HTTP request into a write. The result unknown lists the object's unknown fields. For a patch, it stays empty until the patch is applied.
func (s *Server) toWrite(r *http.Request, a call) (act write, unknown *[]string, refused *apierrors.StatusError) {
	act = write{
		Request: a.Request, resource: a.resource, sent: a.sent, fault: a.verdict.Fault, lost: a.lost(),
		dryRun: a.query.Get("dryRun") == metav1.DryRunAll, gv: a.gv, manager: managerOf(r, a),
	}
	unknown = new([]string)
	take := func(b *body, refused *apierrors.StatusError) (*body, *apierrors.StatusError) {
		if refused != nil {
			return nil, refused
		}
		*unknown = b.unknown
		return b, b.matchPath(a)
	}
	if refused := s.writeOptions(&act, a, r.Header.Get("Content-Type")); refused != nil {
		return act, unknown, refused
	}
	b := a.made
	switch a.Verb {
	case "create":
		b, refused = take(b, a.bad)
	case "update":
		b, refused = take(s.bodies.read(a, r.Header.Get("Content-Type"), a.body))
	default:
		act.patch, act.patchType = a.body, types.PatchType(r.Header.Get("Content-Type"))
		act.read = func(raw []byte) (*body, *apierrors.StatusError) { return take(s.bodies.readJSON(a, raw)) }
		return act, unknown, nil
	}
	if refused == nil {
		act.object, act.invalid = b.Unstructured, b.invalid
	}
	return act, unknown, refused
}

// deleteAll serves deletecollection. It deletes the matching objects one by one and responds with their list.
func (s *Server) deleteAll(w http.ResponseWriter, r *http.Request, a call) {
	act := write{Request: a.Request, resource: a.resource, sent: a.sent, fault: a.verdict.Fault, lost: a.lost()}
	act.Verb = "delete"
	refused := s.writeOptions(&act, a, r.Header.Get("Content-Type"))
	var p page
	if refused == nil {
		p, refused = s.page(a)
	}
	for _, o := range p.objects {
		act.Key.Namespace, act.Key.Name = o.GetNamespace(), o.GetName()
		if _, err := s.apply(act); err != nil && !apierrors.IsNotFound(err) {
			refused = err
			break
		}
	}
	if refused != nil {
		s.reply(w, r, a, nil, refused)
		return
	}
	s.delayResponse(r, a)
	w.Header().Set("Content-Type", a.form.contentType())
	_, _ = w.Write(p.encoded(a))
}

// respond writes an object or an error in the negotiated encoding.
func respond(w http.ResponseWriter, a call, out outcome, unknown []string, refused *apierrors.StatusError) {
	if refused != nil {
		refuse(w, a, refused)
		return
	}
	if a.query.Get("fieldValidation") != metav1.FieldValidationIgnore {
		for _, each := range unknown {
			w.Header().Add("Warning", fmt.Sprintf("299 - %q", each))
		}
	}
	w.Header().Set("Content-Type", a.form.contentType())
	if out.created && a.Verb != "get" {
		w.WriteHeader(http.StatusCreated)
	}
	if out.gone && a.Verb == "delete" && a.Resource != "pods" {
		_, _ = w.Write(a.form.status(deletedStatus(a, out.object)))
		return
	}
	_, _ = w.Write(a.form.encoded(a.inRequestedVersion(out.object)))
}

// deletedStatus returns the Status response to a completed delete. It is not used for pods, where the response is the deleted pod.
func deletedStatus(a call, o *Object) metav1.Status {
	return metav1.Status{Status: metav1.StatusSuccess, Details: &metav1.StatusDetails{
		Name: o.GetName(), Group: a.resource.Group, Kind: a.resource.Resource, UID: o.GetUID(),
	}}
}

// inRequestedVersion returns the object with the apiVersion of the request's URL.
func (a call) inRequestedVersion(o *Object) *Object { return o.inVersion(a.gv) }

func refuse(w http.ResponseWriter, a call, refused *apierrors.StatusError) {
	if refused.ErrStatus.Status == "" && refused.ErrStatus.Code == http.StatusNotFound {
		http.Error(w, refused.ErrStatus.Message, http.StatusNotFound)
		return
	}
	if d := refused.ErrStatus.Details; d != nil && d.RetryAfterSeconds > 0 {
		w.Header().Set("Retry-After", strconv.Itoa(int(d.RetryAfterSeconds)))
	}
	f, _ := negotiate(a.accept, true)
	w.Header().Set("Content-Type", f.contentType())
	w.WriteHeader(int(refused.ErrStatus.Code))
	_, _ = w.Write(f.status(refused.ErrStatus)) //nolint:gosec // no XSS risk, because only test clients read the response
}

func (s *Server) serveVersion(w http.ResponseWriter) {
	w.Header().Set("Content-Type", runtime.ContentTypeJSON)
	_, _ = fmt.Fprintf(w, `{"major":"1","minor":"%d","gitVersion":"v1.%d.2"}`, s.cfg.Minor, s.cfg.Minor)
}

// sleep waits for d, and returns false if ctx is cancelled.
func sleep(ctx context.Context, d time.Duration) bool {
	if d > 0 {
		timer := time.NewTimer(d)
		defer timer.Stop()
		select {
		case <-timer.C:
		case <-ctx.Done():
		}
	}
	return ctx.Err() == nil
}

func (a call) binary() bool { return a.form.binary }
