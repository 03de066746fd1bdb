package main

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// bashSpecial holds the characters that make bash quote a word.
const bashSpecial = " \t\n'\"\\|&;()<>!{}*[?]^$`"

// shellForms returns the ways in which bash, dash, BusyBox ash and zsh print text, without the quotes around it. They may repeat.
func shellForms(text string) []string {
	if !strings.ContainsFunc(text, func(r rune) bool { return !isAlphanumeric(r) && !strings.ContainsRune("-_/%=", r) }) {
		return []string{asciiLocale.escape(text, bashPattern)}
	}
	forms := []string{bashQuoted(text), ashQuoted(text), zshQuoted(text), echoed(text), asciiLocale.escape(text, zshInternal)}
	if strings.Contains(text, "'") { // quotes at the ends merge with those around the word
		forms = append(forms, strings.Trim(ashQuoted(text), "'"), strings.Trim(zshQuoted(text), "'"), strings.ReplaceAll(text, `'`, `'"'"'`))
	}
	for _, l := range localesFor(text) {
		for _, style := range []escapeStyle{bashPattern, bashRegexp, bashDeclare, zshPattern, zshPrintf, zshANSIC} {
			forms = append(forms, l.escape(text, style))
		}
		printed := l.escape(text, bashPrintf)
		for _, form := range []string{printed, strings.ReplaceAll(strings.ReplaceAll(printed, ":~", `:\~`), "=~", `=\~`), l.escape(text, bashANSIC)} {
			forms = append(forms, form, bashQuoted(form)) // the trace of x=$(printf %q "$V") quotes it again
		}
	}
	return slices.DeleteFunc(append(forms, splitForms(text)...), func(form string) bool { return form == text || !isMaskable(form) })
}

// A locale decides whether a shell reads text as bytes or as UTF-8.
type locale int

const (
	asciiLocale locale = iota
	utf8Locale
)

func localesFor(text string) []locale {
	if utf8.RuneCountInString(text) == len(text) {
		return []locale{asciiLocale}
	}
	return []locale{asciiLocale, utf8Locale}
}

// An escapeStyle returns what a shell prints for one character.
type escapeStyle func(char string) string

func (l locale) escape(text string, style escapeStyle) string {
	out := make([]byte, 0, maxPatternBytes)
	for size := 1; text != ""; text = text[size:] {
		if l == utf8Locale {
			_, size = utf8.DecodeRuneInString(text)
		}
		out = append(out, style(text[:size])...)
	}
	return string(out)
}

func isPrintable(char string) bool {
	r, _ := utf8.DecodeRuneInString(char)
	return utf8.ValidString(char) && !unicode.IsControl(r)
}

func backslashIf(char, special string) string {
	if strings.Contains(special, char) {
		return `\` + char
	}
	return char
}

// bashPattern is for the trace of [[ x == "$V" ]].
func bashPattern(char string) string {
	if char == "\x01" || char == "\x7f" {
		return char
	}
	return `\` + char
}

func bashRegexp(char string) string  { return backslashIf(char, `$\*?[.+^|(){`) }  // the trace of [[ x =~ "$V" ]]
func bashDeclare(char string) string { return backslashIf(char, "\\\"$`") }        // declare -p and export -p
func bashPrintf(char string) string  { return backslashIf(char, bashSpecial+",") } // printf %q

// bashANSIC is for the inside of $'…', which bash prints for a word that its locale cannot show.
func bashANSIC(char string) string {
	if isPrintable(char) {
		return backslashIf(char, `'\`)
	}
	if i := strings.Index("\a\b\x1b\f\n\r\t\v", char); i >= 0 {
		return `\` + "abEfnrtv"[i:i+1]
	}
	return asciiLocale.escape(char, func(c string) string { return fmt.Sprintf(`\%03o`, c[0]) })
}

// zshPattern is for the trace of [[ x == $V ]] and of a pattern in case.
func zshPattern(char string) string {
	if strings.ContainsAny(char, "\t\n\r\f\v") {
		return zshPrintf(char)
	}
	return backslashIf(char, ` $\*?[]^~#|<>()`)
}

// zshInternal is for the trace of case and for, in which zsh prints some bytes as it stores them.
func zshInternal(char string) string {
	if c := char[0]; 0x83 <= c && c <= 0xa2 {
		return string([]byte{0x83, c ^ 0x20})
	}
	return char
}

// zshPrintf is for printf %q.
func zshPrintf(char string) string {
	if isPrintable(char) {
		return backslashIf(char, " '\"$\\*?[]^#&|;<>(){}`")
	}
	return "$'" + strings.ReplaceAll(bashANSIC(char), `\E`, `\033`) + "'"
}

// zshANSIC is like bashANSIC.
func zshANSIC(char string) string {
	switch c := char[len(char)-1]; {
	case isPrintable(char), c == '\t', c == '\n':
		return bashANSIC(char)
	case c < utf8.RuneSelf:
		return `\C-` + string(rune(c^0x40))
	case isPrintable(string(rune(c - utf8.RuneSelf))):
		return `\M-` + string(rune(c-utf8.RuneSelf))
	default:
		return `\M-` + zshANSIC(string(rune(c-utf8.RuneSelf)))
	}
}

// bashQuoted returns the inside of '…'. The other shells differ only in how they write single quotes.
func bashQuoted(text string) string { return strings.ReplaceAll(text, `'`, `'\''`) }
func ashQuoted(text string) string  { return replaceQuotes(text, `'"`, `'`, `"'`) }
func zshQuoted(text string) string  { return replaceQuotes(text, `'`, `\'`, `'`) }

// replaceQuotes replaces every single quote with each, and puts before and after around every run of them.
func replaceQuotes(text, before, each, after string) string {
	var out strings.Builder
	for {
		plain, rest, found := strings.Cut(text, "'")
		if out.WriteString(plain); !found {
			return out.String()
		}
		text = strings.TrimLeft(rest, "'")
		out.WriteString(before + strings.Repeat(each, 1+len(rest)-len(text)) + after)
	}
}

// echoed returns text as echo prints it in dash and zsh, which interpret escapes such as \t.
func echoed(text string) string {
	if !strings.Contains(text, `\`) {
		return text
	}
	return strings.NewReplacer(`\\`, `\`, `\a`, "\a", `\b`, "\b", `\e`, "\x1b", `\f`, "\f", `\n`, "\n", `\r`, "\r", `\t`, "\t", `\v`, "\v").Replace(text)
}

// splitForms returns the forms of a variable without quotes, which the shell splits into words.
func splitForms(text string) []string {
	words := strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || r == '\t' || r == '\n' })
	if len(words) < 2 {
		return nil
	}
	forms := appendTraces([]string{strings.Join(words, " "), echoed(strings.Join(words, " "))}, words, ashWord)
	for _, l := range localesFor(text) {
		forms = appendTraces(forms, words, l.bashWord)
	}
	return forms
}

// appendTraces appends the traces of words. Text next to the variable can make the shell quote the first or the last word.
func appendTraces(forms, words []string, quote func(word string) string) []string {
	first, last := words[0], words[len(words)-1]
	var middle strings.Builder
	for _, word := range words[1 : len(words)-1] {
		middle.WriteString(quote(word) + " ")
	}
	for _, start := range []string{quote(first), strings.TrimPrefix(quote(first), "$'"), strings.TrimPrefix(quote("*"+first), "'*")} {
		for _, end := range []string{quote(last), strings.TrimSuffix(quote(last), "'"), strings.TrimSuffix(quote(last+"*"), "*'")} {
			forms = append(forms, start+" "+middle.String()+end)
		}
	}
	return forms
}

func (l locale) bashWord(word string) string {
	startsComment := word[0] == '#'
	expandsTilde := word[0] == '~' || strings.Contains(word, "=~") || strings.Contains(word, ":~")
	if strings.ContainsAny(word, bashSpecial) || startsComment || expandsTilde {
		return "'" + bashQuoted(word) + "'"
	}
	if escaped := l.escape(word, bashANSIC); escaped != word {
		return "$'" + escaped + "'"
	}
	return word
}

func ashWord(word string) string {
	const keywords = " case do done elif else esac fi for function if in then until while "
	keyword := strings.Contains(keywords, " "+word+" ")
	if !keyword && !strings.ContainsFunc(word, func(r rune) bool { return !isAlphanumeric(r) && !strings.ContainsRune("+,-./:@]^_", r) }) {
		return word
	}
	return strings.TrimSuffix("'"+ashQuoted(word)+"'", "''")
}
