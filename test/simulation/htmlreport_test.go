package simulation

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"millrace/test/util/golden"
)

// aTimeline returns a result with every kind of timeline line, in which a pod is created twice.
func aTimeline() *Result {
	at := func(ms int) time.Duration { return time.Duration(ms) * time.Millisecond }
	r := &Result{
		Plan: Plan{Seed: 7, Workload: Random, Chaos: 1,
			Only: map[string]bool{"user run: blue/a": true, "another webhook's No: millrace-0.1 create pods/blue/a-pod #1": true}},
		Lines: []Line{
			{At: at(300), Text: "millrace-0.1 starts", Actor: "millrace-0.1"},
			{At: at(310), Text: "millrace-1.1 starts", Actor: "millrace-1.1"},
			{At: at(400), Text: "millrace-0.1 get leases/tekton-pipelines/millrace-controller #1 → 404 NotFound", Actor: "millrace-0.1"},
			{At: at(5000), Text: "user create taskruns/blue/a #1 → 200 @1005", Actor: "user", Run: "blue/a"},
			{At: at(5100), Text: "user create taskruns/blue/b #1 → 200 @1006", Actor: "user", Run: "blue/b"},
			{At: at(5200), Text: "millrace-0.1 watch taskruns #1 is told ADDED blue/a@1005  ⚡ event twice", Actor: "millrace-0.1", Run: "blue/a"},
			{At: at(5300), Text: "millrace-0.1 create pods/blue/a-pod #1 → 400 BadRequest  ⚡ another webhook's No", Actor: "millrace-0.1", Run: "blue/a"},
			{At: at(5400), Text: "⚡ API server restarts, for 2s"},
			{At: at(7500), Text: "⚡ pods/blue/a-pod is in for: evicted", Actor: "kubelet", Run: "blue/a"},
			{At: at(3700000), Text: "millrace-1.1 create pods/blue/a-pod #2 → 200 @1010", Actor: "millrace-1.1", Run: "blue/a"},
			{At: at(3700000), Text: "✗ I3: blue/a-pod is made <twice>"},
			{At: at(3701000), Text: "garbage collector delete pods/blue/a-pod #1 → 200", Actor: "garbage collector", Run: "blue/a"},
		},
		Violations: []Violation{{"I3", at(3700000), "blue/a-pod is made <twice>"}},
		Duration:   time.Hour + 5*time.Minute,
		FirstFired: map[string]time.Duration{"user run: blue/a": at(5000), "another webhook's No: millrace-0.1 create pods/blue/a-pod #1": at(5300)},
	}
	r.Fired = []string{"another webhook's No: millrace-0.1 create pods/blue/a-pod #1", "user run: blue/a"}
	return r
}

func TestReportsMatchGoldenFiles(t *testing.T) {
	text, html := aTimeline().Report("abcdef1")
	golden.Compare(t, "testdata/timeline.txt", text)
	golden.Compare(t, "testdata/timeline.html", string(html))
}

func TestHTMLReportIsSelfContainedAndEscaped(t *testing.T) {
	_, html := aTimeline().Report("abcdef1")
	if found := regexp.MustCompile(`(?i)<script|<link|<img|<iframe|src=|url\(|@import|https?:|javascript:|<[^>]*\son[a-z]+=`).FindAll(html, -1); found != nil {
		t.Errorf("the report has scripts or external references: %q", found)
	}
	if bytes.Contains(html, []byte("<twice>")) || !bytes.Contains(html, []byte("&lt;twice&gt;")) {
		t.Error("the violation message is not HTML-escaped")
	}
	if bytes.Contains(html, []byte("ZgotmplZ")) {
		t.Error("html/template rejected an unsafe value (ZgotmplZ)")
	}
}

func TestHTMLReportLinksAndFiltersReferToExistingElements(t *testing.T) {
	_, raw := aTimeline().Report("abcdef1")
	html := string(raw)
	ids := map[string]int{}
	for _, id := range regexp.MustCompile(` id="([^"]+)"`).FindAllStringSubmatch(html, -1) {
		if ids[id[1]]++; ids[id[1]] > 1 {
			t.Errorf("duplicate id %s", id[1])
		}
	}
	links := regexp.MustCompile(`href="#([^"]*)"`).FindAllStringSubmatch(html, -1)
	if len(links) < 8 {
		t.Errorf("got %d links, want at least 8", len(links))
	}
	for _, link := range links {
		if ids[link[1]] == 0 {
			t.Errorf("link #%s has no target", link[1])
		}
	}
	for _, used := range regexp.MustCompile(`:has\(#([a-z0-9-]+):checked\)`).FindAllStringSubmatch(html, -1) {
		if ids[used[1]] == 0 {
			t.Errorf("the CSS refers to the missing filter %s", used[1])
		}
	}
	for _, of := range regexp.MustCompile(`data-run="(\d+)" style`).FindAllStringSubmatch(html, -1) {
		if ids["run-"+of[1]] == 0 {
			t.Errorf("no filter shows the lines of run %s", of[1])
		}
	}
}

func TestHTMLReportTagsAreBalanced(t *testing.T) {
	_, html := aTimeline().Report("abcdef1")
	html = regexp.MustCompile(`(?s)<style>.*?</style>`).ReplaceAllFunc(html, func(style []byte) []byte {
		if opened, closed := bytes.Count(style, []byte("{")), bytes.Count(style, []byte("}")); opened != closed {
			t.Errorf("the style opens %d braces and closes %d", opened, closed)
		}
		return nil
	})
	var open []string
	for _, tag := range regexp.MustCompile(`<(/?)([a-z0-9]+)[^>]*>`).FindAllSubmatch(html, -1) {
		name := string(tag[2])
		switch {
		case slices.Contains([]string{"meta", "input"}, name):
		case len(tag[1]) == 0:
			open = append(open, name)
		case len(open) == 0 || open[len(open)-1] != name:
			t.Fatalf("</%s> closes %q", name, open)
		default:
			open = open[:len(open)-1]
		}
	}
	if len(open) > 0 {
		t.Errorf("%q are left open", open)
	}
}

func TestHTMLReportHasSeparateColumnsForUsersAPIServerReplicasAndKubelets(t *testing.T) {
	p := aTimeline().page("abcdef1")
	var lanes []string
	for _, l := range p.Lanes {
		lanes = append(lanes, l.Name)
	}
	if want := []string{"users", "API server", "millrace-0", "millrace-1", "kubelets"}; !slices.Equal(lanes, want) {
		t.Errorf("lanes are %q", lanes)
	}
	for _, row := range p.Rows {
		lane := lanes[row.Column-1]
		ok := lane == "API server" && slices.Contains([]string{"API server", "garbage collector"}, row.Who) ||
			lane == "users" && row.Who == "user" || lane == "kubelets" && row.Who == "kubelet" || strings.HasPrefix(row.Who, lane+".")
		if !ok {
			t.Errorf("%q of %s is in the lane of %s", row.Text, row.Who, lane)
		}
	}
}

func TestHTMLReportShortensLongTimelineButKeepsInvariantViolation(t *testing.T) {
	r := aTimeline()
	for range maxRows {
		r.Lines = append(r.Lines, Line{At: time.Hour, Text: "user patch taskruns/blue/b #1 → 200", Actor: "user", Run: "blue/b"})
	}
	p := r.page("abcdef1")
	if len(p.Rows) > 20 || p.LeftOut < maxRows || len(p.Rows)+p.LeftOut != len(r.Lines) {
		t.Errorf("%d rows, %d left out, of %d lines", len(p.Rows), p.LeftOut, len(r.Lines))
	}
	if !slices.ContainsFunc(p.Rows, func(row row) bool { return row.Breach }) {
		t.Error("the report omits the violation")
	}
}

func TestFormatTimeOmitsZeroHours(t *testing.T) {
	for d, want := range map[time.Duration]string{
		0: "0:00.000000", 62*time.Second + 1234*time.Microsecond: "1:02.001234", time.Hour + 3*time.Second: "1:00:03.000000",
	} {
		if got := formatTime(d); got != want {
			t.Errorf("%s is %s, want %s", d, got, want)
		}
	}
}
