package main

import (
	_ "embed"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"
)

// A publicFinder recognizes the parts of a Secret that are known not to be secret. Masking them would make logs unreadable, because
// tools print them for other reasons. A value must have both the name and the form of such a part.
type publicFinder struct {
	nameKey, hostKey, urlKey   *regexp.Regexp
	words, host, url           *regexp.Regexp
	structure, field, sshEntry *regexp.Regexp
	passwordKey                *regexp.Regexp
	commonWords                func() []string

	disabled bool // nothing is public, because the user has asked to mask every value
}

// words matches a name that a person has chosen, such as ci-bot2.
const words = `([A-Z]?[a-z]{0,15}\d{0,2}([-_.@+$]|$))+`

func newPublicFinder() publicFinder {
	return publicFinder{
		nameKey: regexp.MustCompile(`(?i)(name|email|namespace|region|database|bucket|project|policy|cluster|context|kind|type|version|helper)$`),
		hostKey: regexp.MustCompile(`(?i)(host|hostname|server|registry|domain)$`),
		urlKey:  regexp.MustCompile(`(?i)(url|uri|endpoint)$`),
		words:   regexp.MustCompile(`^` + words + `$|^([A-Z][a-z]{1,15}){2,4}$`),
		host:    regexp.MustCompile(`^([a-z]+://)?([a-z-]+|[a-z0-9-]+(\.[a-z0-9-]+)+)(:\d{1,5})?(/[a-z-]*\d?)*$`),
		url:     regexp.MustCompile(`^[a-z]+://[a-z-]+(\.[a-z-]+)*(:\d{1,5})?/?$`), // a webhook's path or generated host name is its password

		commonWords: sync.OnceValue(func() []string { return strings.Fields(wordsFile) }),
		passwordKey: regexp.MustCompile(`(?i)pass|pwd?([-_.]|$)|secret|token|cred|(api|access|private|encryption|signing)[-_.]?key`),

		structure: regexp.MustCompile(`^(- )?["'\[<]?/?[A-Za-z][A-Za-z_.-]{0,40}(["']?:( *[{\[|>][-\]}]?,?)?|[\]>])$`), // a key, a section or a tag
		field:     regexp.MustCompile(`^(?:- |export )?["']?([\w.-]+)["']? *[:=] *["']?([^"']+?)["']?,?$`),
		sshEntry:  regexp.MustCompile(`^(\S+ ){0,2}(ssh-rsa|ssh-ed25519|ecdsa-sha2-\w+) AAAA[\w+/=]+( \S+)?$|^# \S+ SSH-2\.0-`), // as in known_hosts
	}
}

// wordsFile has the words that are frequent in source code and its documentation, in lower case and sorted.
//
//go:embed words.txt
var wordsFile string

// isCommonWord reports whether text is a word that logs print for other reasons, and none of its names says that it is a password.
func (f publicFinder) isCommonWord(text string, names ...string) bool {
	const maxBytes = 16
	hasWordLength := minPatternBytes <= len(text) && len(text) <= maxBytes
	if f.disabled || !hasWordLength || strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) }) {
		return false
	}
	lower := strings.ToLower(text)
	_, isListed := slices.BinarySearch(f.commonWords(), lower)
	hasUsualCase := text[1:] == lower[1:] || text == strings.ToUpper(text)
	return isListed && hasUsualCase && !slices.ContainsFunc(names, func(name string) bool { return f.passwordKey.MatchString(path.Base(name)) })
}

// isPublicValue reports whether text is a user, a host or a similar name, and key says so.
func (f publicFinder) isPublicValue(key, text string) bool {
	if f.disabled {
		return false
	}
	lower := strings.ToLower(key)
	if strings.HasSuffix(lower, "known_hosts") {
		return !strings.Contains(text, "PRIVATE KEY")
	}
	if strings.HasSuffix(lower, "user") || strings.HasSuffix(lower, "username") { // a user can be DOMAIN\name, or too short for a token
		return !strings.ContainsAny(text, ":\n") && len(text) < minTokenBytes || f.words.MatchString(strings.ReplaceAll(text, `\`, "."))
	}
	return f.nameKey.MatchString(key) && f.words.MatchString(text) ||
		f.hostKey.MatchString(key) && f.host.MatchString(text) ||
		f.urlKey.MatchString(key) && f.url.MatchString(text)
}

// secretLines returns the lines of value that can be masked, without certificates, public keys and the structure of a configuration file.
// hasPublic reports whether it has left out any of those.
func (f publicFinder) secretLines(value string) (lines []string, hasPublic bool) {
	value = strings.Trim(value, whitespace)
	lines = make([]string, 0, countLines(value))
	inPublicBlock, isText, inFile := false, utf8.ValidString(value), strings.ContainsAny(value, "\r\n")
	for line := range strings.FieldsFuncSeq(value, func(r rune) bool { return r == '\n' || r == '\r' }) {
		line = strings.Trim(line, whitespace)
		isArmor := strings.HasPrefix(line, "-----")
		public := isArmor && (strings.HasSuffix(line, " CERTIFICATE-----") || strings.HasSuffix(line, " PUBLIC KEY-----"))
		if isArmor {
			inPublicBlock = public && strings.HasPrefix(line, "-----BEGIN ")
		}
		isPublicPEM := public || inPublicBlock && !strings.ContainsAny(line, " :-_")
		isPublic := isPublicPEM || isText && f.isPublicLine(line, inFile)
		if isPublic && !f.disabled {
			hasPublic = true
		} else if isMaskable(line) {
			lines = append(lines, line)
		}
	}
	return lines, hasPublic
}

// isPublicLine takes a line for part of a file's structure only if inFile is set, because a password can have any form.
func (f publicFinder) isPublicLine(line string, inFile bool) bool {
	if (strings.Contains(line, " AAAA") || strings.Contains(line, " SSH-")) && f.sshEntry.MatchString(line) {
		return true
	}
	if inFile && f.isCommonWord(strings.TrimPrefix(line, "- ")) {
		return true
	}
	const maxBytes = 200 // spares the expressions from the lines of a key
	if !inFile || len(line) > maxBytes || !strings.ContainsAny(strings.TrimRight(line, "="), ":=[<") {
		return false
	}
	match := f.field.FindStringSubmatch(line)
	return match != nil && f.isPublicValue(match[1], match[2]) || f.structure.MatchString(line)
}
