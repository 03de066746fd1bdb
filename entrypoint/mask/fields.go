package main

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// A credential is a password or token inside a value. Tools print it without the text around it.
type credential struct {
	name    string   // of the field, for the log; may be empty
	texts   []string // the value's format is unknown, so there can be several readings
	certain bool     // a field name or a format marks the text as a secret
}

// A credentialFinder finds credentials in configuration files, URLs and connection strings.
type credentialFinder struct {
	secretName, publicName, assignment, netrc, login, userName, slashedPassword, namedValue *regexp.Regexp

	depth int // how many encodings and JSON strings enclose the text
}

// maxDepth bounds the work for a value. A password in a Docker config in an encoded Secret manifest has a depth of 3.
const maxDepth = 5

func newCredentialFinder() credentialFinder {
	return credentialFinder{
		userName:   regexp.MustCompile(`^` + words + `$`),
		secretName: regexp.MustCompile(`(?i)passw|passphrase|secret|token|(pass|pwd|key|auth|authorization|^sig)([-_]?(data|b64|base64))?$`),
		publicName: regexp.MustCompile(`(?i)(name|uri|url|type|file|path|id|ref)$`),
		assignment: regexp.MustCompile(`([\w.-]+)["']?[ \t]*(=|:[ \t]|>)[ \t]*`), // .env, INI and connection strings; YAML; XML
		netrc:      regexp.MustCompile(`\spassword\s+(\S+)`),
		login:      regexp.MustCompile(`^(?:(?i:bearer|basic|token) |(?:[^:\s]+:){4}|[^:\s]+:)([^/\s]\S*)$`), // a header, .pgpass or user:password

		slashedPassword: regexp.MustCompile(`^[\w.%-]*:((?:\d*[^\d/@\s][^/@\s]*)?/[^@\s]*)@`),      // in a URL, unescaped; digits alone are a port
		namedValue:      regexp.MustCompile(`name: +["']?([\w.-]+)["']?,?\s+value: +(\S[^\r\n]*)`), // as in a kubeconfig's exec.env
	}
}

func (f credentialFinder) isSecretName(name string) bool {
	return f.secretName.MatchString(name) && !f.publicName.MatchString(name)
}

// find returns the credentials in value. If value is base64, those include the decoded text and its credentials.
func (f credentialFinder) find(value string) []credential {
	if f.depth++; f.depth > maxDepth || !utf8.ValidString(value) {
		return nil
	}
	return f.appendDecoded(f.findInText(value), value)
}

// appendDecoded appends the text that encoded holds in base64, if any, and the credentials in that text.
func (f credentialFinder) appendDecoded(found []credential, encoded string) []credential {
	if text := decodeBase64(encoded); isText(text) {
		return append(append(found, credential{texts: []string{text}}), f.find(text)...)
	}
	return found
}

// appendCredential appends a credential, what it decodes to, and the secret part of a credential such as "Bearer X".
func (f credentialFinder) appendCredential(found []credential, name string, readings ...string) []credential {
	readings = withUnescaped(readings)
	first := len(found)
	found = append(found, credential{name: name, texts: readings})
	for _, text := range readings {
		found = f.appendLogin(f.appendDecoded(found, text), text)
		if login := decodeBase64(text); strings.HasSuffix(name, "auth") && isText(login) { // user:password, for Docker or npm
			_, password, _ := strings.Cut(login, ":")
			found = append(append(found, credential{name: "password", texts: []string{password}}), f.find(password)...)
		}
	}
	for i := first; i < len(found); i++ {
		found[i].certain = true
	}
	return found
}

// appendNested appends the credentials in a field that is not itself a secret. It leaves out guesses, such as the tag of image:tag.
func (f credentialFinder) appendNested(found []credential, text string) []credential {
	return append(found, slices.DeleteFunc(f.find(text), func(c credential) bool { return !c.certain })...)
}

func (f credentialFinder) findInText(text string) (found []credential) {
	switch trimmed := strings.Trim(text, whitespace); {
	case strings.IndexAny(trimmed, "{[") == 0 && json.Valid([]byte(text)):
		return f.appendJSON(nil, "", decodeJSON(text))
	case strings.HasPrefix(trimmed, "-----BEGIN ") && strings.Contains(text, "PRIVATE KEY"):
		found = append(found, credential{texts: []string{text}, certain: true})
	case strings.Contains(text, "machine ") || strings.HasPrefix(text, "default"):
		for _, match := range f.netrc.FindAllStringSubmatch(text, -1) {
			found = f.appendCredential(found, "password", match[1], strings.Trim(match[1], `"`))
		}
	default:
		if user, password, ok := strings.Cut(trimmed, ":"); ok && isPlaceholder(password) && f.isToken(user, true) {
			found = append(found, credential{texts: []string{user}})
		}
	}
	for _, match := range f.namedValue.FindAllStringSubmatch(text, -1) {
		if f.isSecretName(match[1]) {
			found = f.appendCredential(found, match[1], readingsOf(match[2], false)...)
		}
	}
	for line := range strings.Lines(text) {
		text = text[len(line):]
		found = f.appendLine(found, strings.Trim(line, whitespace), text)
	}
	return found
}

// maxFieldsPerLine bounds the work for a line, because each field's text may extend to the end of the line.
const maxFieldsPerLine = 32

func (f credentialFinder) appendLine(found []credential, line, nextLines string) []credential {
	if !strings.ContainsAny(line, "=:> ") { // as in most lines of a key
		return found
	}
	for _, at := range f.assignment.FindAllStringSubmatchIndex(line, maxFieldsPerLine) {
		switch name, rest := line[at[2]:at[3]], line[at[1]:]; {
		case !f.isSecretName(name):
			if text := decodeBase64(strings.Trim(rest, `"',`)); isText(text) {
				found = f.appendNested(found, text)
			}
		case strings.Trim(rest, "|>-+={[") != "": // not a YAML block or padding
			found = f.appendCredential(found, name, readingsOf(rest, line[at[1]-1] == '=')...)
		case strings.ContainsAny(rest, "|>"):
			found = f.appendCredential(found, name, decodeYAMLBlock(nextLines))
		}
	}
	if at := strings.Index(line, `{"`); at >= 0 {
		found = f.appendJSON(found, "", decodeJSON(line[at:]))
	}
	return f.appendURLLogins(f.appendLogin(found, line), line)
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
			if variable, ok := node["name"].(string); ok && name == "value" {
				name = variable
			}
			found = f.appendJSON(found, name, child)
		}
	case []any:
		for _, child := range node {
			found = f.appendJSON(found, name, child)
		}
	case json.Number:
		if f.isSecretName(name) {
			found = append(found, credential{texts: []string{node.String()}})
		}
	case string:
		if f.isSecretName(name) {
			found = f.appendCredential(found, name, node)
		}
		found = f.appendNested(found, node)
	}
	return found
}
