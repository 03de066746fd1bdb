package main

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

// FuzzDeclared checks that only declared results are kept from a termination message written by the step's command.
func FuzzDeclared(f *testing.F) {
	for _, seed := range []string{
		"", "null", "[]", "{}", "[7]", "[[]]", "[null]",
		`[{"key":"r","value":"x","type":1}]`,
		`[{"key":"r","value":"x","type":4},{"key":"Reason","value":"Skipped","type":3}]`,
		`[{"KEY":"r","Value":"\u0000\ud800","TYPE":1,"more":{}}]`,
		`[{"key":"r","value":1,"type":1}]`, `[{"key":"r","value":"x","type":"1"}]`,
		strings.Repeat("[", 20000),
	} {
		f.Add([]byte(seed))
	}
	s := resultStore{taskNames: []string{"r"}, stepNames: []string{"s"}}
	f.Fuzz(func(t *testing.T, message []byte) {
		kept, _ := s.filterDeclared(message)
		for _, e := range kept {
			if !(e.Type == taskResultEntry && e.Key == "r" || e.Type == stepResultEntry && e.Key == "s") {
				t.Fatalf("kept %+v", e)
			}
		}
		again, all := s.filterDeclared(encodeJSON(kept))
		if !slices.Equal(again, kept) || !all {
			t.Fatalf("kept %+v, then %+v", kept, again)
		}
	})
}

// FuzzEncode checks that encoding/json can decode any result that encodeJSON writes.
func FuzzEncode(f *testing.F) {
	f.Add("r", "plain")
	f.Add("r", "\x00\x1f\"\\</script>&\u2028\u2029\n")
	f.Add("r", "\xff\xfe\xed\xa0\x80")
	f.Fuzz(func(t *testing.T, key, value string) {
		var got []messageEntry
		must(t, json.Unmarshal(encodeJSON([]messageEntry{{key, value, taskResultEntry}}), &got))
		if utf8.ValidString(value) && got[0].Value != value {
			t.Fatalf("wrote %q, read %q", value, got[0].Value)
		}
		if want := strings.ToValidUTF8(value, "\ufffd"); strings.ReplaceAll(got[0].Value, "\ufffd", "") != strings.ReplaceAll(want, "\ufffd", "") {
			t.Fatalf("wrote %q, read %q", value, got[0].Value)
		}
	})
}

// FuzzParseStep checks that parseStepFlags never panics or accepts an invalid command, timeout or result name.
func FuzzParseStep(f *testing.F) {
	f.Add("-results\x00a,b\x00-entrypoint\x00sh\x00--\x00-c\x00exit")
	f.Add("-script\x00#!\x00-script_file\x00f\x00-timeout\x00-1h\x00-h")
	f.Add("-wait_file_content=maybe")
	f.Fuzz(func(t *testing.T, line string) {
		s, err := parseStepFlags(strings.Split(line, "\x00"))
		if err != nil {
			return
		}
		if len(s.process.command) == 0 || s.process.command[0] == "" || s.process.timeout < 0 {
			t.Fatalf("accepted %+v", s)
		}
		for _, name := range append(s.results.taskNames, s.results.stepNames...) {
			if name == "" || name == ".." || strings.Contains(name, "/") {
				t.Fatalf("accepted result %q", name)
			}
		}
	})
}

func TestDedupEntriesKeepsLastValue(t *testing.T) {
	got := dedupEntries([]messageEntry{{"a", "1", taskResultEntry}, {"b", "2", taskResultEntry}, {"a", "3", stepResultEntry}, {"a", "4", taskResultEntry}})
	want := []messageEntry{{"b", "2", taskResultEntry}, {"a", "3", stepResultEntry}, {"a", "4", taskResultEntry}}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestStepResultThatIsOnlyPassedOnNeedNotFit(t *testing.T) {
	for name, c := range map[string]struct {
		limit, size int
		optional    []string
		want        string // the keys of the message; empty if it is too large
	}{
		"four steps":            {12 << 10 / 5, 3000, []string{"small", "token"}, "task small"},
		"ten steps":             {12 << 10 / 11, 1200, []string{"small", "token"}, "task small"},
		"it fits":               {4096, 1200, []string{"small", "token"}, "task small token"},
		"larger than an object": {4096, maxKubernetesObjectBytes + 1, []string{"token"}, "task small"},
		"a task result":         {12 << 10 / 11, 1200, []string{"small"}, ""},
	} {
		s := newStepRunner()
		s.message.maxBytes, s.results.dir, s.layout.metadataDir = c.limit, t.TempDir(), t.TempDir()
		s.results.taskNames, s.results.stepNames, s.results.optionalNames = []string{"task"}, []string{"small", "token"}, c.optional
		stepDir := s.layout.metadataDir + "/results"
		must(t, os.Mkdir(stepDir, 0o755))
		for file, size := range map[string]int{s.results.dir + "/task": 1, stepDir + "/small": 1, stepDir + "/token": c.size} {
			must(t, os.WriteFile(file, []byte(strings.Repeat("x", size)), 0o644))
		}
		entries, _, err := s.message.withResultEntries(nil, stepExit{commandRan: true})
		keys := make([]string, len(entries))
		for i, e := range entries {
			keys[i] = e.Key
		}
		if got := strings.Join(keys, " "); got != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%s: got %q and the error %v, want %q", name, got, err, c.want)
		}
	}
}
