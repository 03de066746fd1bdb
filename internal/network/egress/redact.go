package egress

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// credentialParam matches the names of query parameters that carry tokens or URL signatures.
var credentialParam = regexp.MustCompile(
	`(?i)token|secret|passw|credential|signature|authorization|(api|access|private)[-_]?key|^(sig|key|auth|jwt|code|pwd|pass)$`)

// WithoutCredentials removes the user info and the credentials in the query from a URL.
// It keeps the user name of an SSH URL, which is no secret, and changes nothing else.
func WithoutCredentials(address string) string {
	scheme, rest, isURL := strings.Cut(address, "://")
	if !isURL {
		return address
	}
	end := strings.IndexAny(rest+"/", "/?#")
	authority, rest := rest[:end], rest[end:]
	if at := strings.LastIndex(authority, "@"); at >= 0 {
		user, _, _ := strings.Cut(authority[:at], ":")
		if authority = authority[at+1:]; strings.HasSuffix(strings.ToLower(scheme), "ssh") {
			authority = user + "@" + authority
		}
	}
	if path, query, found := strings.Cut(rest, "?"); found {
		kept := slices.DeleteFunc(strings.Split(query, "&"), func(param string) bool {
			name, _, _ := strings.Cut(param, "=")
			name, err := url.QueryUnescape(name)
			return err != nil || credentialParam.MatchString(name)
		})
		if rest = path; len(kept) > 0 {
			rest += "?" + strings.Join(kept, "&")
		}
	}
	return scheme + "://" + authority + rest
}
