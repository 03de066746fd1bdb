package inspect

import (
	"bytes"
	_ "embed" // the page
	"net/http"
	"time"
)

//go:embed page/pipeline.html
var pageHTML []byte

//go:embed page/pipeline.css
var pageCSS []byte

//go:embed page/pipeline.js
var pageJS []byte

// pageHandlers serves the three files of the live page. They use relative links so that they also
// work behind a proxy.
func pageHandlers() map[string]http.Handler {
	return map[string]http.Handler{
		"/debug/pipeline":     staticFileHandler("text/html; charset=utf-8", pageHTML),
		"/debug/pipeline.css": staticFileHandler("text/css; charset=utf-8", pageCSS),
		"/debug/pipeline.js":  staticFileHandler("text/javascript; charset=utf-8", pageJS),
	}
}

// contentSecurityPolicy allows only same-origin resources, so a crafted object name cannot make the
// browser contact another host.
const contentSecurityPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; " +
	"img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

func staticFileHandler(contentType string, content []byte) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		header := w.Header()
		header.Set("Content-Type", contentType)
		header.Set("Content-Security-Policy", contentSecurityPolicy)
		header.Set("X-Content-Type-Options", "nosniff")
		header.Set("Referrer-Policy", "no-referrer")
		header.Set("Cache-Control", "no-cache")
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(content))
	})
}
