package cachespec

import (
	"fmt"
	"strings"
	"testing"
)

func TestAnnotationIsParsed(t *testing.T) {
	for text, want := range map[string]string{
		"a=/a, b = /b c/,\r\n\r\n# comment\nx, y: c=$(workspaces.w.path)/c # d=/d": "[{a /a []} {b /b c/ []} {c $(workspaces.w.path)/c [x y]}]",
		"a=/tekton/home/.m2": "[{a /tekton/home/.m2 []}]",
		"/root/.npm":         "use NAME=DIRECTORY",
		"npm: /root/.npm":    "use NAME=DIRECTORY",
		"a=/a b=/b":          "use NAME=DIRECTORY",
		"a=~/.npm":           "use an absolute path",
		"a=$HOME/.npm":       "use an absolute path",
		"a=/a/../tekton/run": "is reserved",
		"a=/tekton/home":     "is reserved",
	} {
		if got := fmt.Sprint(Parse(text)); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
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
