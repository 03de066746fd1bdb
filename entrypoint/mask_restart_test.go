package main

import (
	"crypto/rand"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"millrace/test/util/race"
)

// killFilter is shell code that kills the log filter, if one runs, as `kill -9 -1` and the OOM killer do.
const killFilter = `kill -9 ` + filterPID + ` 2>/dev/null || true; `

// awaitFilter is shell code that waits until a filter has logged a word. The step needs logToFile.
func awaitFilter(word string) string {
	return `echo ` + word + `; until grep -q ` + word + ` $POD/log; do sleep 0.01; done; `
}

// distinctLines drops repeated lines, because a restarted filter may repeat what it read last.
func distinctLines(log string) (lines []string) {
	for line := range strings.SplitSeq(strings.TrimSpace(log), "\n") {
		if !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return lines
}

func TestRestartedFilterKnowsEverySecret(t *testing.T) {
	p := newMaskedPod(t, 2)
	p.project("secret", "key", "first-value")
	first := p.masked(`echo $TOKEN >file`, token).start()
	second := p.masked(`echo obtained-later | $MILLRACE_MASK >/dev/null; touch started; until grep -q second $POD/secret/key; do sleep 0.01; done
		echo testing; `+killFilter+awaitFilter("again")+killFilter+`echo "3 tests failed: $(cat file) $OWN first-value second-value obtained-later"
		printf $OWN >$POD/results/r; `+killFilter+`exit 3`, []string{"OWN=own-value"}, "-results", "r").logToFile().start()
	p.waitForFile("workspace", "started")
	p.project("secret", "key", "second-value")
	equal(t, "exit codes", fmt.Sprint(first.exit(), second.exit()), "0 3")
	equal(t, "log", strings.Join(distinctLines(p.read("log")), "|"), "testing|again|3 tests failed: *** *** *** *** ***")
	second.wantStderr("result r contains a secret")
}

func TestSecretIsMaskedIfTheFilterIsKilledInItsMiddle(t *testing.T) {
	p := newMaskedPod(t, 1)
	p.masked(`printf 'seen hunter2'; until grep -q seen $POD/log; do sleep 0.01; done; sleep 0.2; `+killFilter+`echo -token`, token).logToFile().wantExit(0)
	equal(t, "log", p.read("log"), "seen ***\n")
}

func TestKilledFiltersLoseNoLine(t *testing.T) {
	const lines = 150
	p := newMaskedPod(t, 1)
	p.masked(fmt.Sprintf(`for i in $(seq %d); do echo $i $TOKEN; %s sleep 0.01; done`, lines, killFilter), token).logToFile().wantExit(0)
	var want []string
	for i := range lines {
		want = append(want, fmt.Sprint(i+1, " ***"))
	}
	equal(t, "log", strings.Join(distinctLines(p.read("log")), "|"), strings.Join(want, "|"))
}

func TestStepCannotOpenTheFiltersBackup(t *testing.T) {
	p := newMaskedPod(t, 2)
	first := p.masked(`true`, token).start()
	p.masked(`for fd in /proc/$PPID/fd/*; do if [ -f $fd ]; then grep -l hunter2 $fd || true; fi; done; ls -l /proc/$PPID/fd | grep -c memfd || true`, nil).
		wantExit(0).wantLog("0\n", "")
	equal(t, "exit code", first.exit(), 0)
}

// The controller adds 16 MiB to a small memory limit.
func TestFilterNeedsLittleMemoryForALargeSecret(t *testing.T) {
	if race.Enabled {
		t.Skip("the race detector needs memory")
	}
	for name, c := range map[string]struct {
		start, item, end string
		tokenBytes       int
	}{
		"a JSON list":     {"[\n", " {\n  \"id\": 12345,\n  \"token\": \"%s\"\n },\n", " {}\n]\n", 26},
		"one JSON line":   {"[", `{"key":"%s"},`, "{}]", 8},
		"variables":       {"", "TOKEN=%s\n", "", 20},
		"logins":          {"", "u:%s\n", "", 8},
		"a list of words": {"", "%s\n", "", 8},
	} {
		t.Run(name, func(t *testing.T) {
			content, last := []byte(c.start), ""
			for len(content) < 1<<20-100 {
				last = rand.Text()[:c.tokenBytes]
				content = fmt.Appendf(content, c.item, last)
			}
			p := newMaskedPod(t, 1)
			p.project("secret", "accounts", string(content)+c.end)
			step := p.masked(`echo `+last+` $(printf $TOKEN | base64); `+awaitFilter("done")+`cat /proc/`+filterPID+`/status >&2`, token).logToFile()
			i := slices.Index(step.Args, "-explain")
			step.Args = slices.Delete(step.Args, i-1, i+1)
			step.wantExit(0)
			equal(t, "log", p.read("log"), "*** ***\ndone\n")
			kib := func(field string) int {
				n, err := strconv.Atoi(regexp.MustCompile(field + `:\s+(\d+)`).FindStringSubmatch(step.stderr.String())[1])
				must(t, err)
				return n
			}
			peak := float64(kib("VmHWM")-kib("RssFile")+len(content)>>10) / 1024 // the kernel can drop the program's pages, but not the backup
			if t.Logf("%.1f MiB", peak); peak > 16 {
				t.Fail()
			}
		})
	}
}

func TestVariableIsMaskedByItsName(t *testing.T) {
	c := newMaskedPod(t, 1).masked(`echo $A $B $C`, nil)
	c.Args = slices.Insert(c.Args, slices.Index(c.Args, "-explain")+1, "-mask", "-variables=A=B..username")
	c.Env = append(c.Env, "A=hunter2-token", "B=release-bot", "C=no-secret", "GOGC=off")
	c.wantExit(0).wantLog("*** release-bot no-secret\n", "")
}
