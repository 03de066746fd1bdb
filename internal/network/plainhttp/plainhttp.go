// Package plainhttp decides which hosts may be contacted without TLS when workspace files are pushed or pulled.
package plainhttp

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Setting is the key in the ConfigMap config-defaults that holds a Policy.
const Setting = "workspace-plain-http"

// Auto is the default value of [Setting]. See [Policy] for the hosts that it allows.
const Auto = "auto"

const none = "none"

// A Policy lists the hosts that may be reached over plain HTTP. The zero value is "auto", which allows a registry at a
// private IPv4 or loopback address, and any host that a registry redirects to.
type Policy struct {
	onlyListed bool
	hosts      []string // HOST or HOST:PORT, in canonical form
}

// Parse parses a value of [Setting]. The value is "none", or a list in which each entry is a host or "auto".
func Parse(text string) (Policy, error) {
	entries := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
	p := Policy{onlyListed: !slices.Contains(entries, Auto)}
	for _, entry := range entries {
		if entry == Auto || entry == none && len(entries) == 1 {
			continue
		}
		host, port, err := net.SplitHostPort(entry)
		if err != nil {
			host = strings.TrimSuffix(strings.TrimPrefix(entry, "["), "]")
		}
		if number, portErr := strconv.ParseUint(port, 10, 16); err == nil && (portErr != nil || number == 0) || !isHost(host, port != "") {
			return Policy{}, fmt.Errorf("%q is not a host: want none by itself, auto, or hosts such as registry.ci.svc:5000 "+
				"and [fd00::1]:5000, without a scheme or path", entry)
		}
		p.hosts = append(p.hosts, canonical(host, port))
	}
	return p, nil
}

var dnsName = regexp.MustCompile(`^([a-z0-9_-]+\.)*[a-z][a-z0-9_-]*$`)

// isHost reports whether host is an IP address or DNS name. A name needs a dot or a port, so that a typo of "auto" or "none" is rejected.
func isHost(host string, hasPort bool) bool {
	_, err := netip.ParseAddr(host)
	return err == nil || dnsName.MatchString(host) && (hasPort || strings.Contains(host, "."))
}

func canonical(host, port string) string {
	if addr, err := netip.ParseAddr(host); err == nil {
		host = addr.String()
	}
	if host = strings.TrimSuffix(strings.ToLower(host), "."); port == "" {
		return host
	}
	return net.JoinHostPort(host, port)
}

// IsAuto reports whether the policy includes "auto", which allows plain HTTP to some hosts that are not listed (see [Policy]).
func (p Policy) IsAuto() bool { return !p.onlyListed }

// Lists reports whether the policy names a URL's host. An entry without a port matches every port.
func (p Policy) Lists(host string) bool {
	u := url.URL{Host: host}
	return slices.Contains(p.hosts, canonical(u.Hostname(), "")) || slices.Contains(p.hosts, canonical(u.Hostname(), cmp.Or(u.Port(), "80")))
}

// String returns the text that Parse accepts.
func (p Policy) String() string {
	entries := p.hosts
	if p.IsAuto() {
		entries = append([]string{Auto}, entries...)
	}
	return cmp.Or(strings.Join(entries, ","), none)
}
