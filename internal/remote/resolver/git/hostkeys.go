package git

import (
	"bytes"
	"crypto/fips140"
	"crypto/hmac"
	"crypto/sha1" //nolint:gosec // OpenSSH hashes host names with HMAC-SHA1
	"encoding/base64"
	"net"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"

	"millrace/internal/base/collect"
	"millrace/internal/network/egress"
)

// The markers of known_hosts lines.
const (
	markerNone      = ""
	markerAuthority = "@cert-authority"
	markerRevoked   = "@revoked"
)

// hostKeys holds the keys that a known_hosts file lists for one server, by marker (such as @revoked). Host names are matched as in OpenSSH.
// Go's knownhosts package is not used for this, because it rejects a whole file for one bad line and is stricter about case and ports.
type hostKeys map[string][]ssh.PublicKey

// findHostKeys returns the entries for address, which is a lower-case host:port.
func findHostKeys(knownHosts, address string) (hostKeys, error) {
	host, port, _ := net.SplitHostPort(address)
	names := []string{knownhosts.Normalize(address), "[" + host + "]:" + port, address}
	keys, withoutPort, hint := hostKeys{}, hostKeys{}, ""
	for line := range strings.Lines(strings.TrimPrefix(knownHosts, "\ufeff")) {
		fields := strings.Fields(line)
		if len(fields) == 0 || fields[0][0] == '#' {
			continue
		}
		switch marker, patterns, key := parseHostLine(fields); {
		case key == nil:
			hint = "; known_hosts has an invalid line: use the format that ssh-keyscan prints"
		case matchesHost(patterns, names):
			keys[marker] = append(keys[marker], key)
		case matchesHost(patterns, []string{host}):
			withoutPort[marker] = append(withoutPort[marker], key)
		}
	}
	for marker, more := range withoutPort {
		if len(keys[marker]) == 0 || marker == markerRevoked {
			keys[marker] = append(keys[marker], more...)
		}
	}
	if len(keys[markerNone])+len(keys[markerAuthority]) == 0 {
		return nil, egress.Errorf("known_hosts has no key for %.260s: add the server's verified host key%s", names[0], hint)
	}
	return keys, nil
}

// parseHostLine returns a nil key for a malformed line.
func parseHostLine(fields []string) (marker, patterns string, key ssh.PublicKey) {
	if fields[0] == markerAuthority || fields[0] == markerRevoked {
		marker, fields = fields[0], fields[1:]
	}
	if len(fields) < 3 {
		return "", "", nil
	}
	blob, err := base64.StdEncoding.DecodeString(fields[2])
	if err == nil {
		key, err = ssh.ParsePublicKey(blob)
	}
	if err != nil {
		return "", "", nil
	}
	return marker, fields[0], key
}

// matchesHost reports whether a hashed name or a list of patterns matches one of a server's names.
func matchesHost(patterns string, names []string) (matches bool) {
	if hashed, ok := strings.CutPrefix(patterns, "|1|"); ok {
		encodedSalt, want, _ := strings.Cut(hashed, "|")
		salt, err := base64.StdEncoding.DecodeString(encodedSalt)
		return err == nil && slices.ContainsFunc(names, func(name string) bool { return hashHostName(name, salt) == want })
	}
	for pattern := range strings.SplitSeq(strings.ToLower(patterns), ",") {
		pattern, negated := strings.CutPrefix(pattern, "!")
		if slices.ContainsFunc(names, wildcardMatcher(pattern)) {
			if negated {
				return false
			}
			matches = true
		}
	}
	return matches
}

// hashHostName hashes a host name as known_hosts does, with HMAC-SHA1. It is exempt from FIPS 140-only mode, because the hash
// is used only to look up an entry, not to authenticate the server.
func hashHostName(name string, salt []byte) (hash string) {
	fips140.WithoutEnforcement(func() {
		mac := hmac.New(sha1.New, salt)
		mac.Write([]byte(name))
		hash = base64.StdEncoding.EncodeToString(mac.Sum(nil))
	})
	return hash
}

func wildcardMatcher(pattern string) func(string) bool {
	if strings.ContainsAny(pattern, "*?") {
		if expression, err := regexp.Compile("^" + strings.NewReplacer(`\*`, ".*", `\?`, ".").Replace(regexp.QuoteMeta(pattern)) + "$"); err == nil {
			return expression.MatchString
		}
	}
	return func(name string) bool { return name == pattern }
}

func (k hostKeys) lists(marker string, key ssh.PublicKey) bool {
	return slices.ContainsFunc(k[marker], func(listed ssh.PublicKey) bool { return bytes.Equal(listed.Marshal(), key.Marshal()) })
}

// algorithms returns the host key algorithms of the keys in k. Offering only these makes the server present a type of key that known_hosts has.
func (k hostKeys) algorithms() (names []string) {
	if len(k[markerAuthority]) > 0 {
		names = slices.DeleteFunc(ssh.SupportedAlgorithms().HostKeys, func(name string) bool { return !strings.Contains(name, "-cert-") })
	}
	for _, key := range k[markerNone] {
		if key.Type() == ssh.KeyAlgoRSA {
			names = append(names, ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSASHA256)
		} else {
			names = append(names, key.Type())
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// withoutAlgorithmsOf returns a copy of algorithms without those for key's type, so that the server must present a key of another type.
func withoutAlgorithmsOf(key ssh.PublicKey, algorithms []string) []string {
	keyType := strings.NewReplacer(ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSA, ssh.KeyAlgoRSASHA256, ssh.KeyAlgoRSA)
	return collect.Filter(algorithms, func(name string) bool { return keyType.Replace(name) != key.Type() })
}

// check returns an error unless known_hosts lists key, or key is a valid certificate from a CA that known_hosts lists.
func (k hostKeys) check(address string, key ssh.PublicKey) error {
	trusted := k.lists(markerNone, key)
	if certificate, ok := key.(*ssh.Certificate); ok {
		checker := ssh.CertChecker{IsHostAuthority: func(ca ssh.PublicKey, _ string) bool {
			return k.lists(markerAuthority, ca) && !k.lists(markerRevoked, ca)
		}}
		trusted = !k.lists(markerRevoked, certificate.Key) && checker.CheckHostKey(address, nil, key) == nil
	}
	if !trusted || k.lists(markerRevoked, key) {
		return egress.Errorf("the host key %s does not match known_hosts or is revoked: verify the server's key and update known_hosts",
			ssh.FingerprintSHA256(key))
	}
	return nil
}
