package main

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"math/rand/v2"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"millrace/test/util/require"
)

func matcherFor(values ...string) *matcher {
	known := newSecrets("")
	for _, value := range values {
		known.add("", value)
	}
	return known.matcher()
}

// maskInChunks masks text, which it cuts into chunks of the sizes that nextSize returns.
func maskInChunks(m *matcher, text string, nextSize func() int) string {
	var s stream
	var out []byte
	for text != "" {
		n := min(len(text), nextSize())
		out = append(out, s.mask(m, []byte(text[:n]), false)...)
		text = text[n:]
	}
	return string(append(out, s.mask(m, nil, true)...))
}

func maskWhole(m *matcher, text string) string {
	return maskInChunks(m, text, func() int { return len(text) })
}

// maskNaively replaces each run of bytes that belong to an occurrence of a pattern.
func maskNaively(patterns []string, text string) string {
	secret := make([]bool, len(text))
	for _, p := range patterns {
		for at := 0; ; at++ {
			i := strings.Index(text[at:], p)
			if i < 0 {
				break
			}
			at += i
			for j := range len(p) {
				secret[at+j] = true
			}
		}
	}
	var out strings.Builder
	for i := range len(text) {
		if !secret[i] {
			out.WriteByte(text[i])
		} else if i == 0 || !secret[i-1] {
			out.WriteString("***")
		}
	}
	return out.String()
}

var decorationPattern = regexp.MustCompile("\x00+|\x1b\\[[0-9:;?]{0,61}[A-Za-z]")

// leaksOf returns the value in the forms that the standard library's encoders give it.
func leaksOf(value string) []string {
	quoted, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	escaped := string(quoted[1 : len(quoted)-1])
	if !strings.Contains(value, "\uFFFD") {
		escaped = strings.ReplaceAll(escaped, "\uFFFD", `\ufffd`) // how a program that was built before Go 1.27 writes an invalid byte
	}
	return []string{
		escaped, value, url.QueryEscape(value), url.PathEscape(value), url.UserPassword("", value).String()[1:], string(quoted[1 : len(quoted)-1]),
		base64.StdEncoding.EncodeToString([]byte(value)), base64.URLEncoding.EncodeToString([]byte(value)),
		base64.StdEncoding.EncodeToString([]byte(value + "\n")), base64.StdEncoding.EncodeToString([]byte("user:" + value)),
	}
}

func hasPublicLine(value string) bool {
	_, hasPublic := newPublicFinder().secretLines(value)
	return hasPublic
}

// checkMasking masks filler and the values' encodings, in chunks that the seed chooses.
func checkMasking(t *testing.T, values []string, filler string, seed uint64) {
	t.Helper()
	r := rand.New(rand.NewPCG(seed, 0))
	var leaks []string
	for _, value := range values {
		// A value with an asterisk could reappear around a replacement.
		if value = strings.Trim(value, whitespace); isMaskable(withoutDecorations(value)) && !strings.Contains(value, "*") && !hasPublicLine(value) {
			leaks = append(leaks, leaksOf(value)...)
		}
	}
	text := filler
	for _, leak := range leaks {
		at := r.IntN(len(filler) + 1)
		text += leak + filler[:at] + leak[:r.IntN(len(leak))] + filler[at:]
	}
	m := matcherFor(values...)
	for _, p := range m.patterns {
		if len(p) < minPatternBytes || len(p) > maxPatternBytes {
			t.Fatalf("the pattern %q has %d bytes", p, len(p))
		}
	}
	want := maskWhole(m, text)
	decorations := strings.Join(decorationPattern.FindAllString(text, -1), "")
	if plain := maskNaively(m.patterns, decorationPattern.ReplaceAllString(text, "")); len(want) != len(plain)+len(decorations) ||
		!strings.Contains(text, "\x1b") && strings.ReplaceAll(want, "\x00", "") != plain {
		t.Fatalf("values %q:\ntext %q\n got %q\nwant %q and the decorations", values, text, want, plain)
	}
	for _, maxChunk := range []int{1, 7, 300, 3000, 1 << 20} {
		got := maskInChunks(m, text, func() int { return 1 + r.IntN(maxChunk) })
		if got != want {
			t.Fatalf("values %q in chunks of up to %d bytes:\ntext %q\n got %q\nwant %q", values, maxChunk, text, got, want)
		}
	}
	for _, leak := range leaks {
		if strings.Contains(want, leak) {
			t.Fatalf("values %q: %q survives in %q", values, leak, want)
		}
	}
}

func randomText(r *rand.Rand, alphabet string, length int) string {
	runes := []rune(alphabet)
	var text strings.Builder
	for range length {
		text.WriteRune(runes[r.IntN(len(runes))])
	}
	return text.String()
}

func TestNoSecretSurvivesAndOtherOutputIsUnchanged(t *testing.T) {
	// Small alphabets make values that overlap, repeat and start with each other.
	alphabets := []string{"ab", "ab\n", "abcdefghijklmnopqrstuvwxyzABCDEF0123456789", "a/+= &%?:@'\"\\<$\t\r\n\x00é😀"}
	seeds := uint64(300)
	if testing.Short() {
		seeds = 75
	}
	for seed := range seeds {
		r := rand.New(rand.NewPCG(seed, 1))
		alphabet := alphabets[r.IntN(len(alphabets))]
		values := make([]string, 1+r.IntN(4))
		for i := range values {
			values[i] = randomText(r, alphabet, []int{4, 6, 9, 20, 70, 300, 600}[r.IntN(7)]+r.IntN(4))
		}
		checkMasking(t, values, randomText(r, alphabet, r.IntN(60)), seed)
	}
}

func FuzzMask(f *testing.F) {
	f.Add("hunter2!", "line one\nline two\n", "+ curl -u ", uint64(1))
	f.Add(`{"auths":{"r":{"auth":"dTpwYXNzd29yZDE="}}}`, "TOKEN='abc def'\nhttps://u:p%40ssword@h/", "abc", uint64(2))
	f.Add("aaaaaa", "aaaaaaab", "aaaaa", uint64(3))
	f.Add("\xff\xfebinary\x00", " \r\n", "", uint64(4))
	f.Add("0&000\x89", "0", "0", uint64(5))
	f.Add("key: |\n  dG9rZW46IGFiY2RlZg==\nA={\"auth\":\"YTpi\"}", "https://Zq7%2Bt0ken:x@h é''\\t", "", uint64(6))
	f.Fuzz(func(t *testing.T, first, second, filler string, seed uint64) {
		if len(first)+len(second)+len(filler) > 2000 {
			t.Skip("the reference is too slow")
		}
		checkMasking(t, []string{first, second}, filler, seed)
	})
}

// Unlike the property test, this one does not take the patterns on trust.
func TestOutputWithoutASecretIsUnchanged(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	values := make([]string, 100)
	var text []byte
	for i := range values {
		values[i] = randomText(r, "abcdefghijklmnopqrstuvwxyzABCDEF0123456789/+", 8+r.IntN(40))
		text = append(text, " "+values[i][1:]+" "+values[i][:len(values[i])-1]+"\n"...)
		for range 1000 {
			text = append(text, byte(r.Uint32()))
		}
	}
	if got := maskInChunks(matcherFor(values...), string(text), func() int { return 1 + r.IntN(5000) }); !bytes.Equal([]byte(got), text) {
		t.Error("the output has changed")
	}
}

func TestDecorationsDoNotHideASecretFromTheFilter(t *testing.T) {
	const red, reset = "\x1b[01;31m\x1b[K", "\x1b[m\x1b[K"
	m := matcherFor("ghp_0123456789abcdef")
	for text, want := range map[string]string{
		"T=" + red + "ghp_" + reset + "0123456789abcdef\n":                "T=" + red + "***" + reset + "\n",
		strings.Join(strings.Split("<ghp_0123456789abcdef>", ""), "\x00"): "<\x00***" + strings.Repeat("\x00", 20) + ">",
		red + "ghp_" + reset + "other \x1b \x1b[1":                        red + "ghp_" + reset + "other \x1b \x1b[1",
	} {
		for _, size := range []int{1, 2, 5, 1000} {
			if got := maskInChunks(m, text, func() int { return size }); got != want {
				t.Errorf("%q in chunks of %d bytes: got %q, want %q", text, size, got, want)
			}
		}
	}
}

func TestEndlessDecorationsAreNotHeldBack(t *testing.T) {
	m, s, written := matcherFor("hunter2-is-secret"), &stream{}, 0
	s.mask(m, []byte("hunter"), false)
	for range 100 {
		written += len(s.mask(m, make([]byte, readSize), false))
	}
	require.Equal(t, written, len("hunter")+100*readSize)
}

func TestOnlyTheStartOfASecretIsHeldBack(t *testing.T) {
	m := matcherFor("hunter2-is-secret")
	var s stream
	var log []string
	write := func(chunk string) { log = append(log, string(s.mask(m, []byte(chunk), false))) }
	pause := func() {
		if s.canRelease() {
			log = append(log, "released "+string(s.release()))
		}
	}
	write("Continue? ")
	pause()
	write("50% of the h")
	pause()
	write("ash\n")
	write("hun")
	pause()
	write("t")
	pause()
	write("er2-is-")
	pause()
	write("secret")
	write("!")
	want := []string{"Continue? ", "50% of the ", "released h", "ash\n", "", "released hun", "", "", "***", "!"}
	if !slices.Equal(log, want) {
		t.Errorf("got %q, want %q", log, want)
	}
	require.Equal(t, string(s.mask(m, []byte("hunter2"), true)), "hunter2")
}
