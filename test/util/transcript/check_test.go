package transcript

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
)

func TestLayoutThatHidesACommandIsRejected(t *testing.T) {
	const noSeparator, noBlankLine = "1: the command needs a line ----", "1: the command's output has a line ---"
	for _, test := range []struct{ text, want string }{
		{"# comment\n\napply\na: 1\n---\nb: 2\n----\n\nget\n----\noutput", "<nil>"},
		{"pod\n\nget\n----\n", noSeparator},
		{"pod\n---\n\nget\n----\n", noSeparator},
		{"pod\n---- \n\nget\n----\n", noSeparator},
		{"pod", noSeparator},
		{"pod\n----\nget\n----\n", noBlankLine},
		{"pod\n----\noutput\nget\n---\n", noBlankLine},
		{"pod\n----\n----\n\nget\n----\n", noBlankLine},
	} {
		if got := fmt.Sprint(checkLayout(test.text)); !strings.HasPrefix(got, test.want) {
			t.Errorf("checking %q: got %q, want the prefix %q", test.text, got, test.want)
		}
	}
}

func TestTranscriptThatWouldNeverRunIsRejected(t *testing.T) {
	for _, test := range []struct {
		name, text string
		rejected   bool
	}{
		{"testdata/basics/a.txt", "get\n----\n", false},
		{"testdata/basics/a.yaml", "a: 1\n---\nb: 2\n", false},
		{"main.go", "package main\n", false},
		{"testdata/a.txt", "get\n", true},
		{"testdata/basics/more/a.txt", "get\n----\n", true},
		{"testdata/basics/a.text", "get\n----\n", true},
	} {
		err := checkNoStrays(fstest.MapFS{test.name: {Data: []byte(test.text)}}, "testdata/*/*.txt")
		if (err != nil) != test.rejected {
			t.Errorf("checking %s: got the error %v, want an error: %t", test.name, err, test.rejected)
		}
	}
}
