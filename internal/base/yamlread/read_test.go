package yamlread

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/util/require"
)

var accepted = map[string]string{
	"":                                      `null`,
	"# only a comment\n---\n":               `null`,
	"---\n# empty\n---\na: 1\n---\n# end\n": `{"a":1}`,
	"\ufeffb: 1\r\na: |\r\n  x\r\n":         `{"a":"x\n","b":1}`,
	"\xff\xfea\x00:\x00 \x001\x00":          `{"a":1}`,
	"[yes, No, on, 'no', !!str y, ~, 010, 0x1f, 1_000, 1.10, 1e3, 2001-01-01, 1:30, !!binary aGk=, !x 1]": `[true,false,true,` +
		`"no","y",null,8,31,1000,1.1,1000,"2001-01-01","1:30","hi","1"]`,
	"{1: a, on: b, 1.50: c}":                                   `{"1":"a","1.5":"c","true":"b"}`,
	"a: &a {p: 1, q: 1}\nb: {<<: [{p: 2}, *a], q: 3}":          `{"a":{"p":1,"q":1},"b":{"p":2,"q":3}}`,
	"{\n\t\"b\": \"\\ud83d\\ude00\\/\", \"a\": [1.0, \"no\"]}": `{"a":[1,"no"],"b":"😀/"}`,
	`{"<<": {"a": 9007199254740993, "b": null, "c": false}}`:   `{"\u003c\u003c":{"a":9007199254740993,"b":null,"c":false}}`,
	nested(maxDepth, ""):                                       nested(maxDepth, ""),
}

func TestToJSONConvertsValidYAML(t *testing.T) {
	for input, want := range accepted {
		if got, err := ToJSON([]byte(input)); err != nil || string(got) != want {
			t.Errorf("ToJSON(%q) = %s, %v; want %s", input, got, err, want)
		}
	}
}

var rejected = map[string]string{
	"secret: 1\n---\nb: 2":             "line 2: a second YAML document starts here: remove it, or merge it into the first",
	"a:\n- secret: 1\n  secret: 2":     `line 3: a[0]: the key "secret" replaces the one on line 2: remove one of them`,
	"{\"secret\": 1,\n \"secret\": 2}": `line 2: the key "secret" replaces the one on line 1: remove one of them`,
	"1: a\n'1': b":                     `line 2: the key "1" replaces the one on line 1: remove one of them`,
	"a: *secret":                       "invalid YAML: unknown anchor 'secret' referenced",
	"a: 1\nsecret: b: c":               "line 2: invalid YAML: mapping values are not allowed in this context",
	"secret: {{ b }}":                  "line 1: secret: invalid YAML: a {{ placeholder }} is not quoted: put it in quotes, or render the template first",
	"```yaml\na: 1\n```":               "line 1: invalid YAML: found character that cannot start any token: remove the Markdown code fence",
	"a:\n\tb: 1":                       "line 2: invalid YAML: found character that cannot start any token: indent with spaces, not tabs",
	"a:\u00a01\nb: 2":                  "line 1: invalid YAML: mapping values are not allowed in this context: replace the no-break space with a plain space",
	"secret: .inf":                     "line 1: secret: the number is not finite: put the value in quotes",
	"a: !!int secret":                  "line 1: a: the value does not match its !! tag: remove the tag",
	"<<: secret":                       "line 1: invalid YAML: << merges only mappings: use a mapping or a list of mappings",
	"~: secret":                        "line 1: invalid YAML: a key is not a string: put it in quotes",
	"secret: \xff":                     "line 1: invalid YAML: this line is not UTF-8: save the file as UTF-8",
	"%TAG !a! secret\n---\nb: !a!c d":  "the %TAG directive is not supported: remove it",
}

func TestToJSONErrorsGiveTheLineAndCanBeRedacted(t *testing.T) {
	for input, want := range rejected {
		_, err := ToJSON([]byte(input))
		e, ok := errors.AsType[*Error](err)
		if !ok || e.Error() != want {
			t.Errorf("ToJSON(%q): %v; want %s", input, err, want)
		} else if strings.Contains(e.Redacted(), "secret") {
			t.Errorf("ToJSON(%q): the redacted message quotes the input: %s", input, e.Redacted())
		}
	}
}

// aliasInput returns 200 KB of YAML whose aliases expand to 200 MB.
func aliasInput() string {
	return `a: &a "` + strings.Repeat("x", 200_000) + "\"\nb: [" + strings.Repeat("*a,", 1000) + "]"
}

// doubling returns a "billion laughs" YAML document: each line aliases the previous line twice.
func doubling(format string) string {
	var text strings.Builder
	text.WriteString("a0: &a0 {k: v}\n")
	for i := range 40 {
		fmt.Fprintf(&text, "a%[1]d: &a%[1]d "+format+"\n", i+1, i)
	}
	return text.String()
}

func nested(levels int, inner string) string {
	return strings.Repeat("[", levels) + inner + strings.Repeat("]", levels)
}

func TestOversizedOrDeeplyNestedYAMLIsRejected(t *testing.T) {
	const expands, deep, dense = "expands to more than 4 MiB", "more than 200 levels", "more than 100000 YAML indicators"
	for name, c := range map[string]struct{ input, want string }{
		"aliases of a string": {aliasInput(), "line 2: the document " + expands},
		"nested aliases":      {doubling("[*a%[2]d, *a%[2]d]"), expands},
		"merge keys":          {doubling("{<<: [*a%[2]d, *a%[2]d]}"), expands},
		"escapes":             {"a: &a " + strings.Repeat("<", 100_000) + "\nb: [*a,*a,*a,*a,*a,*a,*a]", expands},
		"alias cycle":         {"&a [*a]", "contains it"},
		"merge cycle":         {"&a {<<: *a}", "contains it"},
		"deep aliases":        {"- &a " + nested(150, "") + "\n- " + nested(50, "*a"), deep},
		"deep JSON":           {nested(maxDepth+1, ""), deep},
		"deep YAML":           {strings.Repeat("- ", 20_000), deep},
		"flow list":           {"[" + strings.Repeat("a,", maxIndicators) + "]", dense},
		"block list":          {strings.Repeat("-\u0085", maxIndicators+1), dense},
		"empty documents":     {strings.Repeat("---\n", maxIndicators+1), dense},
		"size":                {strings.Repeat("x", MaxBytes+1), "larger than 4 MiB"},
	} {
		if _, err := ToJSON([]byte(c.input)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v; want %s", name, err, c.want)
		}
	}
}

func TestScriptNearTheObjectSizeLimitIsAccepted(t *testing.T) {
	const line, count = "curl --fail -o out https://example.test/a > log\n", 32_000
	var got struct {
		Script string `json:"script"`
	}
	if err := Decode([]byte("script: |\n"+strings.Repeat("  "+line, count)), &got); err != nil || got.Script != strings.Repeat(line, count) {
		t.Errorf("got %d bytes, %v; want %d", len(got.Script), err, len(line)*count)
	}
}

type named struct {
	Name string `json:"name"`
}

type task struct {
	named

	RunAfter []string          `json:"runAfter"`
	Retries  *int32            `json:"retries"`
	Enabled  bool              `json:"enabled"`
	Timeout  *metav1.Duration  `json:"timeout"`
	Labels   map[string]string `json:"labels"`
	Any      any               `json:"any"`
}

type spec struct {
	Tasks []task `json:"tasks"`
}

func TestDecodeFillsTypedAndEmbeddedFields(t *testing.T) {
	var got spec
	require.NoError(t, Decode([]byte("tasks: [{name: a, runAfter: [b], retries: 2, timeout: 5ns, labels: null, any: {k: 1}}]"), &got))
	want := task{named: named{"a"}, RunAfter: []string{"b"}, Retries: new(int32(2)), Timeout: &metav1.Duration{Duration: 5}, Any: map[string]any{"k": int64(1)}}
	require.Equal(t, got.Tasks, []task{want}, cmp.AllowUnexported(task{}))
}

func TestDecodeErrorNamesTheFieldAndTheFix(t *testing.T) {
	for field, want := range map[string]string{
		"runafter: [a]":       `runafter: unknown field: did you mean "runAfter"?`,
		"colour: red":         "colour: unknown field: remove it, or check its indentation",
		"runAfter: a":         `runAfter: must be a list, not a string: start each item with "- ", or put the items in [ ]`,
		"runAfter: [a, no]":   "runAfter[1]: must be a string, not a boolean: put the value in quotes",
		"labels: {v: 1}":      "labels.v: must be a string, not a number: put the value in quotes",
		"labels: [a]":         `labels: must be a mapping, not a list: write "key: value" on indented lines`,
		"retries: '1'":        "retries: must be a whole number, not a string: write one without quotes or a unit",
		"retries: 3000000000": "retries: the number does not fit: write a whole number from -2147483648 to 2147483647",
		"enabled: 'true'":     "enabled: must be a boolean, not a string: write true or false without quotes",
		"timeout: 5":          "timeout: must be a string, not a number: put the value in quotes",
		"timeout: soon":       `timeout: invalid value: time: invalid duration "soon"`,
	} {
		input, want := []byte("tasks:\n- {}\n- "+field), "tasks[1]."+want
		if err := Decode(input, new(spec)); err == nil || err.Error() != "line 3: "+want {
			t.Errorf("Decode(%s): %v; want line 3: %s", field, err, want)
		}
		raw, _ := ToJSON(input)
		if err := DecodeJSON(raw, new(spec)); err == nil || err.Error() != want {
			t.Errorf("DecodeJSON(%s): %v; want %s", raw, err, want)
		}
	}
}

func TestLenientDecodeWarnsAboutCoercedAndIgnoredInput(t *testing.T) {
	var got task
	warnings, err := DecodeLenient([]byte("NAME: 7\nlabels: {a: true, b: 1.10, no: c}\nretrys: 1\n---\nenabled: true"), &got)
	require.NoError(t, err)
	want := task{named: named{"7"}, Labels: map[string]string{"a": "true", "b": "1.1", "false": "c"}}
	require.Equal(t, got, want, cmp.AllowUnexported(task{}))
	if diff := cmp.Diff(`[line 4: a second YAML document starts here: remove it, or merge it into the first`+
		` line 2: labels.b: 1.10 is read as "1.1": put it in quotes`+
		` line 2: labels: no is read as "false": put it in quotes`+
		` line 3: retrys: unknown field: did you mean "retries"?]`, fmt.Sprint(warnings)); diff != "" {
		t.Error(diff)
	}
}

func BenchmarkAliasInput(b *testing.B) {
	input := []byte(aliasInput())
	b.ReportAllocs()
	for b.Loop() {
		if _, err := ToJSON(input); err == nil {
			b.Fatal("the input was accepted")
		}
	}
}

func TestLargeDocumentWithoutAliasesIsToldTheRealMeasure(t *testing.T) {
	_, err := Read([]byte(strings.Repeat("- a: b\n", 40_000)))
	if err == nil || strings.Contains(err.Error(), "alias") || !strings.Contains(err.Error(), "counts 32 bytes") {
		t.Errorf("got %v", err)
	}
}
