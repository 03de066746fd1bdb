package main

import (
	"slices"
	"strings"
)

// minTokenBytes is more than most user names have, and less than most tokens.
const minTokenBytes = 16

// isToken reports whether the user of a login looks generated. A user without a password is more likely to be a token.
func (f credentialFinder) isToken(user string, withoutPassword bool) bool {
	long, words := len(user) >= minTokenBytes, f.userName.MatchString(user)
	if withoutPassword {
		return long || !words
	}
	return long && !words
}

// tokensIn returns the words that look generated, such as the items of a list of keys or the end of a webhook's URL.
func tokensIn(lines []string) (tokens []string) {
	for _, line := range lines {
		if len(line) > maxPatternBytes || !strings.ContainsAny(line, " :") { // it is a token itself, or part of a key
			continue
		}
		if item, ok := strings.CutPrefix(line, "- "); ok && !strings.ContainsAny(item, " :") && strings.ContainsAny(item, "0123456789") {
			tokens = append(tokens, strings.Trim(item, `"'`))
		}
		for word := range strings.FieldsFuncSeq(line, func(r rune) bool { return !isAlphanumeric(r) && r != '_' && r != '-' }) {
			if looksGenerated(word) && strings.ContainsAny(word, "0123456789") {
				tokens = append(tokens, word)
			}
		}
	}
	return tokens
}

// isPlaceholder reports whether password is one that servers expect when the user is a token.
func isPlaceholder(password string) bool {
	return slices.Contains([]string{"", "x", "X", "x-oauth-basic"}, password)
}

// findLogin emits the secret of a header, a .pgpass line or user:password.
func (f credentialFinder) findLogin(text string) {
	if match := f.login.FindStringSubmatch(text); match != nil {
		f.emit(credential{texts: match[1:]})
		f.findEncoded(match[1])
	}
}

// findURLLogins emits the password of each URL in line, and each user that is a token.
func (f credentialFinder) findURLLogins(line string) {
	parts := strings.Split(line, "://")
	for i, rest := range parts[1:] {
		authority, _, _ := strings.Cut(rest, "/")
		if match := f.slashedPassword.FindStringSubmatch(rest); match != nil {
			f.emitCredential("password", match[1])
		}
		// An @ may also be in the password, or in text after the URL.
		for _, end := range []int{strings.IndexByte(authority, '@'), strings.LastIndexByte(authority, '@')} {
			user, password, _ := strings.Cut(authority[:max(0, end)], ":")
			if !strings.ContainsAny(user, " ?\"") && f.isToken(percentDecode(user), isPlaceholder(password) && !strings.HasSuffix(parts[i], "ssh")) {
				f.emitCredential("", user)
			}
			if isMaskable(password) || !isPlaceholder(password) && end == strings.LastIndexByte(authority, '@') {
				f.emitCredential("password", password)
			}
		}
	}
}
