package main

import (
	"encoding/base64"
	"encoding/json"
	"net/url"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// A credential is a password or token inside a value. Tools print it without the text around it.
type credential struct {
	name  string   // of the field; empty if the text only may be a credential
	texts []string // the value's format is unknown, so there can be several readings
}

// A credentialFinder finds credentials in configuration files, URLs and connection strings.
type credentialFinder struct {
	secretName, publicName, assignment, netrc, login *regexp.Regexp
}

func newCredentialFinder() credentialFinder {
	return credentialFinder{
		secretName: regexp.MustCompile(`(?i)passw|passphrase|secret|token|(pass|pwd|key|auth|key-data)$`),
		publicName: regexp.MustCompile(`(?i)(name|uri|url|type|file|path|id|ref)$`),
		assignment: regexp.MustCompile(`([\w.-]+)["']?[ \t]*(=|:[ \t]|>)[ \t]*`), // .env, INI and connection strings; YAML; XML
		netrc:      regexp.MustCompile(`\spassword\s+(\S+)`),
		login:      regexp.MustCompile(`^(?:(?i:bearer|basic|token) |(?:[^:\s]+:){4}|[^:\s]+:)([^/\s]\S*)$`), // a header, .pgpass or user:password
	}
}

func (f credentialFinder) isSecretName(name string) bool {
	return f.secretName.MatchString(name) && !f.publicName.MatchString(name)
}

// find returns the credentials in value. If value is base64, those include the decoded text and its credentials.
func (f credentialFinder) find(value string) []credential {
	found := f.findInText(value)
	if decoded, ok := decodeBase64Text(value); ok {
		found = append(append(found, credential{texts: []string{decoded}}), f.findInText(decoded)...)
	}
	return found
}

func decodeBase64Text(value string) (string, bool) {
	decoded, err := base64.StdEncoding.DecodeString(strings.Trim(value, whitespace))
	text := string(decoded)
	return text, err == nil && utf8.ValidString(text) && !strings.ContainsFunc(text, func(r rune) bool { return unicode.IsControl(r) && !unicode.IsSpace(r) })
}

func (f credentialFinder) findInText(text string) (found []credential) {
	var document any
	switch {
	case !utf8.ValidString(text):
		return nil
	case strings.HasPrefix(strings.TrimLeft(text, whitespace), "{") && json.Unmarshal([]byte(text), &document) == nil:
		return f.appendJSON(nil, "", document)
	case strings.Contains(text, "machine ") || strings.HasPrefix(text, "default"):
		for _, match := range f.netrc.FindAllStringSubmatch(text, -1) {
			found = append(found, credential{"password", match[1:]})
		}
	}
	for line := range strings.Lines(text) {
		found = f.appendLine(found, strings.Trim(line, whitespace))
	}
	return found
}

// maxFieldsPerLine bounds the work for a line, because each field's text may extend to the end of the line.
const maxFieldsPerLine = 32

func (f credentialFinder) appendLine(found []credential, line string) []credential {
	if !strings.ContainsAny(line, "=:> ") { // as in most lines of a key
		return found
	}
	for _, at := range f.assignment.FindAllStringSubmatchIndex(line, maxFieldsPerLine) {
		if name, rest := line[at[2]:at[3]], line[at[1]:]; f.isSecretName(name) && strings.Trim(rest, "|>-+={[") != "" { // not a YAML block or padding
			found = append(found, credential{name, readingsOf(rest, line[at[1]-1] == '=')})
		}
	}
	if match := f.login.FindStringSubmatch(line); match != nil {
		found = append(found, credential{texts: match[1:]})
	}
	return appendURLPassword(found, line)
}

// readingsOf returns the possible values of a field that starts text. If endsAtSpace is set, another field may follow after a space.
func readingsOf(text string, endsAtSpace bool) []string {
	if quote := text[0]; quote == '"' || quote == '\'' {
		first, _, _ := strings.Cut(text[1:], string(quote))
		last := text[1:max(1, strings.LastIndexByte(text, quote))]
		return []string{first, last, strings.NewReplacer(`\"`, `"`, `\\`, `\`, `\$`, `$`, `'\''`, `'`, `''`, `'`).Replace(last)}
	}
	text, _, _ = strings.Cut(text, " #")
	readings := []string{text}
	for _, end := range []string{";", "&", ",", "}", "</", " "} {
		if before, _, ok := strings.Cut(text, end); ok && (end != " " || endsAtSpace) {
			readings = append(readings, before)
		}
	}
	return readings
}

func (f credentialFinder) appendJSON(found []credential, name string, node any) []credential {
	switch node := node.(type) {
	case map[string]any:
		for name, child := range node {
			found = f.appendJSON(found, name, child)
		}
	case []any:
		for _, child := range node {
			found = f.appendJSON(found, name, child)
		}
	case string:
		if f.isSecretName(name) {
			found = append(found, credential{name, []string{node}})
		}
		if login, ok := decodeBase64Text(node); ok && name == "auth" { // a Docker config's user:password
			_, password, _ := strings.Cut(login, ":")
			found = append(found, credential{"password", []string{password}})
		}
		found = appendURLPassword(found, node)
	}
	return found
}

// appendURLPassword appends the password of the first URL in text, as written and decoded.
func appendURLPassword(found []credential, text string) []credential {
	_, rest, _ := strings.Cut(text, "://")
	authority, _, _ := strings.Cut(rest, "/")
	_, password, ok := strings.Cut(authority[:max(0, strings.LastIndexByte(authority, '@'))], ":")
	if !ok {
		return found
	}
	decoded, _ := url.PathUnescape(password) // empty if the password is not encoded
	return append(found, credential{"password", []string{password, decoded}})
}
