package main

import (
	"os"
	"strconv"
	"strings"
	"testing"
)

// writeResults runs a shell command as the first step, inside that step's results directory.
func (p *pod) writeResults(line string) {
	p.t.Helper()
	p.sh("cd " + p.status(0, "results") + " && " + line).wantExit(0)
}

// A step can reference an earlier step's string result, array element, object key or whole array (rule 14 in doc.go).
func TestStepResultsAreSubstituted(t *testing.T) {
	p := newPod(t)
	p.writeResults(`printf foo > text; printf '["a b","$(x)"]' > list; printf '{"url":"example.com"}' > object`)
	t.Setenv("RESULT", "is $(m=step-0/text)")
	c := p.step([]string{"-marker", "m", "-env", "RESULT"}, "sh", "-c", `printf '%s\n' "$0" "$@" "$RESULT"`,
		"<$(m=step-0/text)>", "$(m=step-0/list[*])", "$(m=step-0/list[1])$(m=step-0/object[url])", "last")
	c.wantExit(0)
	equal(t, "arguments", c.stdout.String(), "<foo>\na b\n$(x)\n$(x)example.com\nlast\nis foo\n")
}

func TestResultWithoutAnIndexOrKeyIsTheFilesText(t *testing.T) {
	for _, text := range []string{`"v1.2"`, `"a\tb"` + "\n", "null", "1.50", "[]", "{}", ` ["a"]`, `{"k":"v"}`} {
		p := newPod(t)
		t.Setenv("TEXT", text)
		p.writeResults(`printf %s "$TEXT" >r`)
		const ref = "$(m=step-0/r)"
		t.Setenv("RESULT", ref)
		quoted := strconv.Quote(text)
		when := `[{"input":"` + ref + `","operator":"in","values":[` + quoted + `]},{"input":` + quoted + `,"operator":"in","values":["` + ref + `"]}]`
		c := p.step([]string{"-marker", "m", "-env", "RESULT", "-when", when}, "sh", "-c", `printf '%s|%s' "$0" "$RESULT"`, ref)
		equal(t, "output", c.wantExit(0).stdout.String(), text+"|"+text)
	}
}

// The result's JSON type decides whether [0] is an array index or an object key.
func TestObjectResultAllowsNumericKeys(t *testing.T) {
	p := newPod(t)
	p.writeResults(`printf ' {"0":"zero","-1":"below"}' > object; printf '["first"]' > list; printf 0 > text`)
	c := p.step([]string{"-marker", "m"}, "echo", "$(m=step-0/object[0])$(m=step-0/object[-1])$(m=step-0/list[0])")
	c.wantExit(0)
	equal(t, "output", c.stdout.String(), "zerobelowfirst\n")
	p.step([]string{"-marker", "m"}, "echo", "$(m=step-0/object[1])").wantExit(0)
	p.step([]string{"-marker", "m"}, "echo", "$(m=step-0/text[0])").wantExit(exitFailed)
}

func TestSubstitutionIsNotRecursive(t *testing.T) {
	p := newPod(t)
	p.writeResults(`printf secret > token; printf '$(steps.0.results.token) $(m=step-0/token)' > sly`)
	c := p.step([]string{"-marker", "m"}, "echo", "$(m=step-0/sly)")
	c.wantExit(0)
	equal(t, "output", c.stdout.String(), "$(steps.0.results.token) $(m=step-0/token)\n")
}

func TestStepResultsAreSubstitutedOnlyInListedEnvVars(t *testing.T) {
	const lookalikes = " $(steps.0.results.text) $(n=step-0/text) $(=step-0/text)"
	p := newPod(t)
	p.writeResults(`printf foo > text`)
	t.Setenv("RESULT", "is $(m=step-0/text)"+lookalikes)
	t.Setenv("UNLISTED", "$(m=step-0/text)")
	c := p.sh(`echo "$RESULT" "$UNLISTED" "${UNSET-unset}"`, "-marker", "m", "-env", "RESULT", "-env", "UNSET")
	c.wantExit(0)
	equal(t, "output", c.stdout.String(), "is foo"+lookalikes+" $(m=step-0/text) unset\n")
}

func TestStepFailsIfAResultSubstitutedIntoAnEnvVarContainsNUL(t *testing.T) {
	p := newPod(t)
	p.writeResults(`printf 'a\0b' > text`)
	t.Setenv("RESULT", "$(m=step-0/text)")
	p.sh("true", "-marker", "m", "-env", "RESULT").wantExit(exitFailed).wantStderr("variable RESULT cannot hold a result that contains NUL")
}

// A step fails if it references a result of the wrong type (rule 14 in doc.go).
func TestInvalidSubstitutionFailsStep(t *testing.T) {
	for ref, wantStderr := range map[string]string{
		"step-0/text[*]":   "is not a JSON array of strings",
		"step-0/text[0]":   "is not a JSON array of strings",
		"step-0/text[key]": "is not a JSON object of strings",
		"step-0/list[7]":   "the array has 1 elements",
		"step-0/link":      "it is a link",
	} {
		p := newPod(t)
		p.must(os.WriteFile(p.path("secret"), []byte("token"), 0o600))
		p.writeResults(`printf foo > text; printf '["a"]' > list; printf '{"a":"b"}' > object; ln -s ../../../../secret link`)
		c := p.step([]string{"-marker", "m"}, "echo", "$(m="+ref+")")
		c.wantExit(exitFailed).wantMessage().wantStderr(wantStderr)
		equal(t, ref+" posted", c.posted(), "out.err")
	}
}

// A malicious step replaces its results directory with a symlink, to make the next step read a private file.
func TestResultsDirectorySymlinkIsRejected(t *testing.T) {
	p := newPod(t)
	p.must(os.Mkdir(p.path("private"), 0o700))
	p.must(os.WriteFile(p.path("private", "token"), []byte("secret"), 0o600))
	p.sh("cd " + p.status(0) + " && rmdir results && ln -s ../../../private results").wantExit(0)
	p.step([]string{"-marker", "m"}, "echo", "$(m=step-0/token)").wantExit(exitFailed).wantStderr("results must be a directory, but it is a link")
}

func TestReferencesRejectPathTraversal(t *testing.T) {
	for _, ref := range []string{"../x", "x", "x/", "/x", "step-0/../x", "step-0/..", "./x", "step-0/a/b"} {
		newPod(t).step([]string{"-marker", "m"}, "echo", "$(m="+ref+")").wantExit(exitFailed).wantStderr("want the format STEP/RESULT")
	}
}

// A step whose when expressions are false is skipped, and later steps still run (rule 13 in doc.go).
func TestStepRunsOnlyIfAllWhenExpressionsAreTrue(t *testing.T) {
	for when, runs := range map[string]bool{
		`[]`: true,
		`[{"input":"a","operator":"in","values":["b","a"]}]`:                                                                                   true,
		`[{"input":"a","operator":"notin","values":["a"]}]`:                                                                                    false,
		`[{"input":"$(m=step-0/text)","operator":"in","values":["foo"]}]`:                                                                      true,
		`[{"input":"b","operator":"in","values":["$(m=step-0/list[*])"]}]`:                                                                     true,
		`[{"input":"$(steps.0.results.text)","operator":"in","values":["foo"]}]`:                                                               false,
		`[{"input":"a","operator":"in","values":["a"]},{"input":"a","operator":"in","values":["b"]}]`:                                          false,
		`[{"input":"x","operator":"notin","values":["$(m=step-0/text)"]},{"input":"is $(m=step-0/text)","operator":"in","values":["is foo"]}]`: true,
	} {
		p := newPod(t)
		p.writeResults(`printf foo > text; printf '["a","b"]' > list`)
		c := p.sh("echo runs", "-marker", "m", "-when", when)
		next := p.sh("echo next")
		c.wantExit(0)
		equal(t, when+" runs", c.stdout.String() == "runs\n", runs)
		if !runs {
			c.wantMessage("3/Reason", reasonSkipped)
		}
		equal(t, "posted", c.posted(), "out")
		next.wantExit(0)
	}
}

func TestQuotesInAWhenExpressionInputCannotInjectJSON(t *testing.T) {
	p := newPod(t)
	p.writeResults(`printf foo > text`)
	c := p.sh("echo runs", "-marker", "m", "-when", `[{"input":"`, "-when_text", `","x":"\ $(m=step-0/text)`, "-when",
		`","operator":"in","values":["\",\"x\":\"\\ foo"]}]`)
	equal(t, "output", c.wantExit(0).stdout.String(), "runs\n")
}

func TestWhenExpressionsCanBeSplitAcrossSeveralFlags(t *testing.T) {
	long := strings.Repeat("x", 100<<10)
	conditions := `[{"input":"` + long + `","operator":"in","values":["` + long + `"]}]`
	c := newPod(t).sh("echo runs", "-marker", "m", "-when", conditions[:90<<10], "-when", conditions[90<<10:180<<10], "-when", conditions[180<<10:])
	c.wantExit(0)
	equal(t, "output", c.stdout.String(), "runs\n")
}

func TestInvalidWhenExpressionFailsStep(t *testing.T) {
	p := newPod(t)
	p.writeResults("printf [] > list")
	p.sh("true", "-marker", "m", "-when", `[{"input":"$(m=step-0/list[0])","operator":"in","values":["a"]}]`).
		wantExit(exitFailed).wantMessage().wantStderr("has 0 elements")
	for _, wrong := range []string{"{", `[{"operator":"is"}]`, `[{"input":"$(m=../x)","operator":"in"}]`} {
		newPod(t).sh("true", "-marker", "m", "-when", wrong).wantExit(exitUsage)
	}
}
