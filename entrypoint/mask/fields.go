package main

import (
	"encoding/json/jsontext"
	"iter"
	"regexp"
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

	depth int              // how many encodings and JSON strings enclose the text
	emit  func(credential) // a large Secret has too many credentials to collect them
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

// each passes the credentials in value to emit. If value is base64, those include the decoded text and its credentials.
func (f credentialFinder) each(value string, emit func(credential)) {
	f.emit = emit
	f.find(value)
}

func (f credentialFinder) find(value string) {
	if f.depth++; f.depth <= maxDepth && utf8.ValidString(value) {
		f.findInText(value)
		f.findEncoded(value)
	}
}

// findEncoded emits the text that encoded holds in base64, if any, and the credentials in that text.
func (f credentialFinder) findEncoded(encoded string) {
	if text := decodeBase64(encoded); isText(text) {
		f.emit(credential{texts: []string{text}})
		f.find(text)
	}
}

// emitCredential emits a credential, what it decodes to, and the secret part of a credential such as "Bearer X".
func (f credentialFinder) emitCredential(name string, readings ...string) {
	emit := f.emit
	f.emit = func(c credential) {
		c.certain = true
		emit(c)
	}
	readings = withUnescaped(readings)
	f.emit(credential{name: name, texts: readings})
	for _, text := range readings {
		f.findEncoded(text)
		f.findLogin(text)
		if login := decodeBase64(text); strings.HasSuffix(name, "auth") && isText(login) { // user:password, for Docker or npm
			_, password, _ := strings.Cut(login, ":")
			f.emit(credential{name: "password", texts: []string{password}})
			f.find(password)
		}
	}
}

// findNested emits the credentials in a field that is not itself a secret. It leaves out guesses, such as the tag of image:tag.
func (f credentialFinder) findNested(text string) {
	f.each(text, func(c credential) {
		if c.certain {
			f.emit(c)
		}
	})
}

func (f credentialFinder) findInText(text string) {
	switch trimmed := strings.Trim(text, whitespace); {
	case strings.IndexAny(trimmed, "{[") == 0 && isJSON(trimmed):
		f.findInJSON("", jsonDecoder(trimmed))
		return
	case strings.HasPrefix(trimmed, "-----BEGIN ") && strings.Contains(text, "PRIVATE KEY"):
		f.emit(credential{texts: []string{text}, certain: true})
	case strings.Contains(text, "machine ") || strings.HasPrefix(text, "default"):
		for match := range submatches(f.netrc, text) {
			f.emitCredential("password", match[1], strings.Trim(match[1], `"`))
		}
	default:
		if user, password, ok := strings.Cut(trimmed, ":"); ok && isPlaceholder(password) && f.isToken(user, true) {
			f.emit(credential{texts: []string{user}})
		}
	}
	for match := range submatches(f.namedValue, text) {
		if f.isSecretName(match[1]) {
			f.emitCredential(match[1], readingsOf(match[2], false)...)
		}
	}
	for line := range strings.Lines(text) {
		text = text[len(line):]
		f.findInLine(strings.Trim(line, whitespace), text)
	}
}

// submatches is like FindAllStringSubmatch, without holding all matches. The expression must not match an empty text.
func submatches(re *regexp.Regexp, text string) iter.Seq[[]string] {
	return func(yield func([]string) bool) {
		for at := re.FindStringIndex(text); at != nil && yield(re.FindStringSubmatch(text[at[0]:at[1]])); at = re.FindStringIndex(text) {
			text = text[at[1]:]
		}
	}
}

// maxFieldsPerLine bounds the work for a line, because each field's text may extend to the end of the line.
const maxFieldsPerLine = 32

func (f credentialFinder) findInLine(line, nextLines string) {
	if !strings.ContainsAny(line, "=:> ") { // as in most lines of a key
		return
	}
	for _, at := range f.assignment.FindAllStringSubmatchIndex(line, maxFieldsPerLine) {
		switch name, rest := line[at[2]:at[3]], line[at[1]:]; {
		case !f.isSecretName(name):
			if text := decodeBase64(strings.Trim(rest, `"',`)); isText(text) {
				f.findNested(text)
			}
		case strings.Trim(rest, "|>-+={[") != "": // not a YAML block or padding
			f.emitCredential(name, readingsOf(rest, line[at[1]-1] == '=')...)
		case strings.ContainsAny(rest, "|>"):
			f.emitCredential(name, decodeYAMLBlock(nextLines))
		}
	}
	if at := strings.Index(line, `{"`); at >= 0 {
		f.findInJSON("", jsonDecoder(line[at:]))
	}
	f.findLogin(line)
	f.findURLLogins(line)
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

// findInJSON reads the decoder's next value, which is that of the field name. It stops at the first error.
func (f credentialFinder) findInJSON(name string, d *jsontext.Decoder) (ok bool) {
	token, err := d.ReadToken()
	if err != nil {
		return false
	}
	switch token.Kind() {
	case '{':
		return f.findInObject(d)
	case '[':
		for d.PeekKind() != ']' {
			if !f.findInJSON(name, d) {
				return false
			}
		}
		_, err = d.ReadToken()
	case '0':
		if f.isSecretName(name) {
			f.emit(credential{texts: []string{token.String()}})
		}
	case '"':
		text := token.String()
		if f.isSecretName(name) {
			f.emitCredential(name, text)
		}
		f.findNested(text)
	default: // null and booleans
	}
	return err == nil
}

// findInObject reads an object after its opening brace. Its field "name" says what its field "value" is, in either order.
func (f credentialFinder) findInObject(d *jsontext.Decoder) (ok bool) {
	variable, value := "value", ""
	for {
		token, err := d.ReadToken()
		if err != nil || token.Kind() == '}' {
			if value != "" {
				f.findInJSON(variable, jsonDecoder(value))
			}
			return err == nil
		}
		switch name := token.String(); {
		case name == "name" && d.PeekKind() == '"':
			token, _ = d.ReadToken() // the next read repeats an error
			variable = token.String()
			f.findNested(variable)
		case name == "value" && d.PeekKind() != '{':
			raw, _ := d.ReadValue()
			value = string(raw)
		case !f.findInJSON(name, d):
			return false
		}
	}
}
