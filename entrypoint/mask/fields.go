package main

import (
	"encoding/base64"
	"encoding/json"
	"net/url"
	"slices"
	"strings"
)

// credentialsIn returns the passwords and tokens inside a value that is a configuration file or a URL. Tools print these without
// the text around them.
func credentialsIn(value string) (found []string) {
	var document any
	if strings.HasPrefix(strings.TrimLeft(value, whitespace), "{") && json.Unmarshal([]byte(value), &document) == nil {
		return appendJSONCredentials(nil, "", document)
	}
	for line := range strings.Lines(value) {
		for _, separator := range []string{"=", ": "} { // .env, .npmrc and INI files; YAML
			if name, field, ok := strings.Cut(line, separator); ok && namesCredential(strings.TrimSpace(name)) {
				found = append(found, strings.Trim(field, whitespace+`"'`))
			}
		}
		found = appendURLPassword(found, line)
	}
	return found
}

func namesCredential(name string) bool {
	name = strings.ToLower(name)
	return slices.ContainsFunc([]string{"password", "secret", "token", "key", "auth"}, func(word string) bool { return strings.HasSuffix(name, word) })
}

func appendJSONCredentials(found []string, name string, node any) []string {
	switch node := node.(type) {
	case map[string]any:
		for name, child := range node {
			found = appendJSONCredentials(found, name, child)
		}
	case []any:
		for _, child := range node {
			found = appendJSONCredentials(found, name, child)
		}
	case string:
		if namesCredential(name) {
			found = append(found, node)
		}
		if login, err := base64.StdEncoding.DecodeString(node); err == nil && name == "auth" { // a Docker config's user:password
			_, password, _ := strings.Cut(string(login), ":")
			found = append(found, password)
		}
		found = appendURLPassword(found, node)
	}
	return found
}

// appendURLPassword appends the password of the first URL in text, as written and decoded.
func appendURLPassword(found []string, text string) []string {
	_, rest, _ := strings.Cut(text, "://")
	authority, _, _ := strings.Cut(rest, "/")
	_, password, ok := strings.Cut(authority[:max(0, strings.LastIndexByte(authority, '@'))], ":")
	if !ok {
		return found
	}
	if decoded, err := url.PathUnescape(password); err == nil {
		found = append(found, decoded)
	}
	return append(found, password)
}
