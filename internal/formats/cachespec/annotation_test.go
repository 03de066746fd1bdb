package cachespec

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

func TestAnnotationIsParsed(t *testing.T) {
	for text, want := range map[string]string{
		"a=/a, b = /b c/,\r\n\r\n# comment\nx, y: c=$(workspaces.w.path)/c # d=/d": "[{a /a [] } {b /b c/ [] } {c $(workspaces.w.path)/c [x y] }]",
		"a=/tekton/home/.m2":     "[{a /tekton/home/.m2 [] }]",
		"x, y: go, a=/a":         "[{go-build /tekton/caches/go-build [x y] go} {go-mod /tekton/caches/go-mod [x y] go} {a /a [x y] }]",
		"npm=/tekton/caches/npm": "is reserved",
		"/root/.npm":             "use NAME=DIRECTORY",
		"npm: /root/.npm":        "use NAME=DIRECTORY",
		"a=/a b=/b":              "use NAME=DIRECTORY",
		"a=~/.npm":               "use an absolute path",
		"a=$HOME/.npm":           "use an absolute path",
		"a=/a/../tekton/run":     "is reserved",
		"a=/tekton/home":         "is reserved",
	} {
		if got := fmt.Sprint(Parse(text)); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func TestInvalidEntriesLeaveTheOthers(t *testing.T) {
	caches, err := Parse("a=/a, B=/b, c=~/c, d=/d\nx: e=/proc, f=/f, /g\nh=/h")
	if got, want := fmt.Sprint(caches), "[{a /a [] } {d /d [] } {f /f [x] } {h /h [] }]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	for _, want := range []string{`"B=/b", "/g": use NAME=DIRECTORY`, `"c=~/c": use an absolute path`, `"e=/proc": this directory is reserved`} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("the error %q lacks %q", err, want)
		}
	}
}

func TestMisspeltToolIsAnErrorThatListsTheNames(t *testing.T) {
	for text, want := range map[string]bool{"golang": true, "Go": true, "go npm": true, "test:go": true, "a=~, mvn": true, "/go": false, "{{ tool }}": false} {
		_, err := Parse(text)
		if got := errors.As(err, new(UnknownToolError)); err == nil || got != want ||
			strings.Contains(err.Error(), "cargo, ccache, go, gradle, maven, npm, pip") != want {
			t.Errorf("%q: got %#v", text, err)
		}
	}
}

// The error goes into an annotation of the pod, and the API server rejects a pod with 256 KiB of annotations.
func TestErrorAboutManyEntriesStaysSmall(t *testing.T) {
	if _, err := Parse(strings.Repeat("\x00,", 2048)); err == nil || len(err.Error()) > 20_000 {
		t.Errorf("the error has %d bytes", len(fmt.Sprint(err)))
	}
}

func FuzzParse(f *testing.F) {
	f.Add("x y: a=/a, b=$(params.b) # c")
	f.Fuzz(func(t *testing.T, text string) {
		caches, _ := Parse(text)
		for _, c := range caches {
			if strings.ContainsAny(c.Name, "/ ") || !strings.HasPrefix(c.Dir, "/") && !strings.HasPrefix(c.Dir, "$(") {
				t.Errorf("%q gives %+v", text, c)
			}
		}
	})
}

func TestEachParamValueHasItsOwnCache(t *testing.T) {
	for text, want := range map[string]string{
		"m=/c/$(params.arch)": "m-arm", "m-$(params.arch)=/$(params.arch)": "m-arm", "m-$(params.other)=/c": "m-default",
		"$(params.image)=/c": "node-20-194b23bd",
	} {
		caches, err := Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		if got := caches[0].NameFor(map[string]string{"arch": "arm", "image": "node:20"}); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}
