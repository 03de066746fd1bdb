package inspect

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func served(t *testing.T, path string) string {
	t.Helper()
	w := httptest.NewRecorder()
	New("v1", func() bool { return true }).Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
	if w.Code != http.StatusOK || w.Body.Len() == 0 {
		t.Fatalf("GET %s returned %d with %d bytes, want 200 and a body", path, w.Code, w.Body.Len())
	}
	if csp := w.Header().Get("Content-Security-Policy"); !strings.Contains(csp, "default-src 'none'") || strings.Contains(csp, "unsafe") {
		t.Errorf("%s may load: %q", path, csp)
	}
	return w.Body.String()
}

// Guarantee 5: the debug page loads nothing from other hosts.
// The SVG namespace URL is only an identifier; browsers do not fetch it.
func TestPageLoadsNoExternalResources(t *testing.T) {
	for path := range pageHandlers() {
		text := strings.ReplaceAll(served(t, path), `"http://www.w3.org/2000/svg"`, "")
		if found := regexp.MustCompile(`(?i)(?:https?:|wss?:)?//[a-z0-9]|@import|url\(|<script>|<style|\son[a-z]+=|javascript:`).
			FindAllString(text, -1); found != nil {
			t.Errorf("%s has %q", path, found)
		}
	}
}

// Guarantee 5: the debug page's script renders data only as text, which prevents cross-site scripting.
func TestDebugPageJavaScriptNeverInsertsRawHTML(t *testing.T) {
	js := served(t, "/debug/pipeline.js")
	if found := regexp.MustCompile(`innerHTML|outerHTML|insertAdjacentHTML|document\.write|eval\(|new Function|DOMParser`).FindAllString(js, -1); found != nil {
		t.Errorf("the script uses %q", found)
	}
}

// Every element ID that the HTML, CSS or script refers to must be defined exactly once.
func TestEveryElementIDThatThePageReferencesIsDefinedOnce(t *testing.T) {
	html, css, js := served(t, "/debug/pipeline"), served(t, "/debug/pipeline.css"), served(t, "/debug/pipeline.js")
	ids := map[string]int{}
	for _, id := range regexp.MustCompile(` id="([^"]+)"`).FindAllStringSubmatch(html, -1) {
		ids[id[1]]++
	}
	used := 0
	for _, re := range []*regexp.Regexp{
		regexp.MustCompile(`\$\("([^"]+)"\)`), regexp.MustCompile(`aria-labelledby="([^"]+)"`),
		regexp.MustCompile(`href="#([^"]+)"`), regexp.MustCompile(`#([a-z]+) \{`),
	} {
		for _, m := range re.FindAllStringSubmatch(html+css+js, -1) {
			if used++; ids[m[1]] != 1 {
				t.Errorf("%s: there are %d of #%s", m[0], ids[m[1]], m[1])
			}
		}
	}
	if used < 20 {
		t.Errorf("only %d uses of ids were found", used)
	}
	for _, file := range regexp.MustCompile(`(?:href|src)="([a-z.]+)"`).FindAllStringSubmatch(html, -1) {
		if pageHandlers()["/debug/"+file[1]] == nil {
			t.Errorf("%s is not served", file[1])
		}
	}
}

// Every JSON field that the page's script reads must exist in the corresponding Go type.
func TestPageScriptReadsOnlyJSONFieldsThatTheGoTypesDefine(t *testing.T) {
	js := served(t, "/debug/pipeline.js")
	for prefix, fields := range map[string][]string{
		"c": append(tags[ControllerSnapshot](), "source", "event", "name", "oldRV", "newRV", "count"), // In the script, c can also be a Cause.
		"r": append(tags[ResourceSnapshot](), tags[Report]()...),
		"q": append(tags[Quarantine](), tags[Standing]()...),
		"a": tags[Alarm](), "k": tags[HotKey](), "snapshot": tags[Snapshot](),
	} {
		fields = append(fields, "textContent", "className", "length") // The script uses the same variable names for DOM elements.
		for _, m := range regexp.MustCompile(`\b`+prefix+`\.([a-zA-Z]+)\b`).FindAllStringSubmatch(js, -1) {
			if !slices.Contains(fields, m[1]) {
				t.Errorf("%s: there is no such field", m[0])
			}
		}
	}
}

func TestPageTagsAreBalanced(t *testing.T) {
	var open []string
	for _, tag := range regexp.MustCompile(`<(/?)([a-z0-9]+)[^>]*>`).FindAllStringSubmatch(served(t, "/debug/pipeline"), -1) {
		switch {
		case slices.Contains([]string{"meta", "input", "link"}, tag[2]):
		case tag[1] == "":
			open = append(open, tag[2])
		case len(open) == 0 || open[len(open)-1] != tag[2]:
			t.Fatalf("</%s> closes %q", tag[2], open)
		default:
			open = open[:len(open)-1]
		}
	}
	if len(open) > 0 {
		t.Errorf("%q are left open", open)
	}
}

// Both themes must define the same colour variables, and animations must respect prefers-reduced-motion.
func TestStyleSupportsDarkModeAndReducedMotion(t *testing.T) {
	css := served(t, "/debug/pipeline.css")
	roots := regexp.MustCompile(`:root \{([^}]*)\}`).FindAllStringSubmatch(css, -1)
	if len(roots) != 2 {
		t.Fatalf("%d sets of colours", len(roots))
	}
	names := func(set string) (all []string) {
		for _, m := range regexp.MustCompile(`(--[a-z-]+):`).FindAllStringSubmatch(set, -1) {
			all = append(all, m[1])
		}
		slices.Sort(all)
		return all
	}
	if light, dark := names(roots[0][1]), names(roots[1][1]); !slices.Equal(light, dark) {
		t.Errorf("light has %q, dark %q", light, dark)
	}
	for _, m := range regexp.MustCompile(`var\((--[a-z-]+)\)`).FindAllStringSubmatch(css, -1) {
		if !slices.Contains(names(roots[0][1]), m[1]) {
			t.Errorf("%s is no colour", m[1])
		}
	}
	outside := regexp.MustCompile(`(?s)@media \(prefers-reduced-motion: no-preference\) \{.*?\n\}`).ReplaceAllString(css, "")
	if strings.Contains(outside, "animation:") || strings.Contains(outside, "transition") {
		t.Error("an animation ignores prefers-reduced-motion")
	}
}
