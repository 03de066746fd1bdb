package inspect

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/pprof"
	"strings"

	"k8s.io/apimachinery/pkg/types"
)

// These phrases tell two errors with the status 404 from that of a proxy. millrace why reads them, also from other releases.
const (
	UnknownKey        = "knows no such key"
	UnknownController = "there is none of that name"
)

// Handler serves /debug/pipeline, /debug/key, /debug/events and /debug/pprof. It does no
// authentication; see package guard.
func (i *Inspector) Handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /debug/key", i.serveKey)
	mux.HandleFunc("GET /debug/events", i.serveEvents)
	for path, file := range pageHandlers() {
		mux.Handle("GET "+path, file)
	}
	mux.Handle("GET /{$}", http.RedirectHandler("debug/pipeline", http.StatusFound))
	mux.Handle("GET /debug/{$}", http.RedirectHandler("pipeline", http.StatusFound))
	mux.HandleFunc("GET /debug/pprof/", pprof.Index)
	mux.HandleFunc("GET /debug/pprof/cmdline", pprof.Cmdline)
	mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("GET /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	return mux
}

// serveKey serves a key's Report as JSON, or as text if the client accepts only text.
func (i *Inspector) serveKey(w http.ResponseWriter, r *http.Request) {
	c, key, code, err := i.parseKeyQuery(r)
	if err != nil {
		http.Error(w, err.Error(), code)
		return
	}
	report, known := i.Explain(c, key)
	if !known {
		http.Error(w, fmt.Sprintf("parameter key=%s: controller %s "+UnknownKey+": it is neither in the cache of %s nor in the queue, and it has no history",
			key, c.name, c.resource), http.StatusNotFound)
		return
	}
	w.Header().Set("Cache-Control", "no-store")
	if wantsText(r.Header.Get("Accept")) {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		report.WriteText(w) //nolint:errcheck // A write error means that the client disconnected.
		return
	}
	text, err := json.MarshalIndent(report, "", "  ")
	if err != nil {
		http.Error(w, fmt.Sprintf("encode the report: %v", err), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.Write(append(text, '\n')) //nolint:errcheck // A write error means that the client disconnected.
}

// parseKeyQuery parses the query parameters "controller" and "key". An error names the bad
// parameter.
func (i *Inspector) parseKeyQuery(r *http.Request) (c *Controller, key types.NamespacedName, code int, err error) {
	name := r.URL.Query().Get("controller")
	if name == "" {
		return nil, key, http.StatusBadRequest, fmt.Errorf("parameter controller is missing; use one of: %s", strings.Join(i.controllerNames(), ", "))
	}
	c, ok := i.findController(name)
	if !ok {
		return nil, key, http.StatusNotFound, fmt.Errorf("parameter controller=%s: "+UnknownController+"; use one of: %s",
			name, strings.Join(i.controllerNames(), ", "))
	}
	keyParam := r.URL.Query().Get("key")
	namespace, name, ok := strings.Cut(keyParam, "/")
	switch {
	case keyParam == "":
		return nil, key, http.StatusBadRequest, fmt.Errorf("parameter key is missing; use namespace/name")
	case !ok || namespace == "" || name == "" || strings.Contains(name, "/"):
		return nil, key, http.StatusBadRequest, fmt.Errorf("parameter key=%s: it must be namespace/name", keyParam)
	}
	return c, types.NamespacedName{Namespace: namespace, Name: name}, http.StatusOK, nil
}

func wantsText(accept string) bool {
	return strings.Contains(accept, "text/plain") && !strings.Contains(accept, "json")
}
