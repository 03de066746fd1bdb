package main

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"

	"millrace/test/util/require"
)

var update = flag.Bool("update", false, "run bash, dash, BusyBox and zsh, and rewrite "+recordedShells)

// recordedShells holds one quoted line for each of awkwardValues: what the shells print for it.
const recordedShells = "testdata/shells.txt"

// In each of awkwardValues, Q and Z mark the parts that must not be visible.
var awkwardValues = []string{
	"QtokenZ0123", "Q-a_b.c/d+e=Z", "Q\"$\\*?[]-_.:/@%+=,^~#!&|;<>(){}`Z", "'Q''a'Z'", `Q'"'Z\`, "#Q:~a=~Z", "~Q=abZ", "=QabcZ",
	"Qé€ç😀ܜZ", "Q'é $Z", "Qé\x1b\a\xff\rZ", "Q\tab\nZ", "Qline.one\nZ line two\n", `Q\t\\a\nZ`, "Q two  Z", "Q! if a=b 5% é it's Z", "Qé two Zé",
}

// printInShell returns what many constructs print for the variable V, in two locales.
func printInShell(t *testing.T, shell, value string) (outputs []string) {
	t.Helper()
	traced := []string{`: "$V"`, `: $V`, `: "-p$V;"`, `: --pass=$V`, `: -p$V@host`, `: "("$V")"`, `x=$V`, `export x="$V"`, `[ x = "$V" ]`,
		`case $V in "$V") esac`, `for x in "$V"; do :; done`}
	plain := []string{`echo "$V"`, `echo $V`}
	if shell == "bash" || shell == "zsh" {
		traced = append(traced, `[[ x != "$V" ]]`, `[[ x == *"$V"* ]]`, `[[ x = $V ]]`, `[[ -n $V ]]`, `[[ x =~ "$V" ]]`, `declare -a a=("$V")`)
		plain = append(plain, `printf %q "$V"`, `declare -p V`)
	} else {
		plain = append(plain, `unset PWD OLDPWD SHLVL LC_ALL PATH; export -p`)
	}
	if shell == "bash" {
		plain, traced = append(plain, `echo "${V@Q}"`), append(traced, `x=$(printf %q "$V")`)
	}
	for _, command := range traced {
		plain = append(plain, "set -x; "+command)
	}
	for _, locale := range []string{"C", "C.UTF-8"} {
		args := append(strings.Fields(shell), "-c", "PS4=; ("+strings.Join(plain, `); printf '\0'; (`)+"); :")
		cmd := exec.Command(args[0], args[1:]...)
		cmd.Dir, cmd.Env = t.TempDir(), []string{"V=" + value, "LC_ALL=" + locale}
		out, err := cmd.CombinedOutput()
		require.NoError(t, err)
		require.Equal(t, strings.Count(string(out), "\x00"), len(plain)-1)
		outputs = append(outputs, strings.Split(string(out), "\x00")...)
	}
	return outputs
}

func requireMasked(t *testing.T, value string, outputs []string) {
	t.Helper()
	require.Contains(t, strings.Join(outputs, ""), "Q", "Z")
	m := matcherFor(value)
	for _, out := range outputs {
		if got := maskWhole(m, out); strings.ContainsAny(got, "QZ") {
			t.Errorf("with the secret %q, the log has %q", value, got)
		}
	}
}

// The recording lets this test cover shells that are not installed.
func TestRecordedOutputOfShellsIsMasked(t *testing.T) {
	if *update {
		var recording strings.Builder
		for _, value := range awkwardValues {
			var outputs []string
			for _, shell := range shells() {
				outputs = append(outputs, printInShell(t, shell, value)...)
			}
			slices.Sort(outputs)
			fmt.Fprintf(&recording, "%+q\n", strings.Join(slices.Compact(outputs), "\x00"))
		}
		require.WriteFile(t, recordedShells, recording.String())
	}
	lines := slices.Collect(strings.Lines(require.ReadFile(t, recordedShells)))
	require.Equal(t, len(lines), len(awkwardValues))
	for i, line := range lines {
		outputs, err := strconv.Unquote(strings.TrimSpace(line))
		require.NoError(t, err)
		requireMasked(t, awkwardValues[i], strings.Split(outputs, "\x00"))
	}
}

func shells() []string {
	if *update {
		return []string{"bash", "dash", "busybox ash", "zsh"}
	}
	return []string{"bash"}
}

func TestLiveOutputOfShellsIsMasked(t *testing.T) {
	r, values := rand.New(rand.NewPCG(1, 1)), slices.Clone(awkwardValues)
	for range 10 * len(shells()) {
		const alphabet = "ant9é€  \t''\"$\\*?[]-_.:/@%+=,^~#!&|;<>(){}`"
		values = append(values, randomText(r, alphabet, r.IntN(2))+"Q"+randomText(r, alphabet, 8)+"Z"+randomText(r, alphabet, r.IntN(2)))
	}
	for _, shell := range shells() {
		t.Run(shell, func(t *testing.T) {
			for _, value := range values {
				requireMasked(t, value, printInShell(t, shell, value))
			}
		})
	}
}
