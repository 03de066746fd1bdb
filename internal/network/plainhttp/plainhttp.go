// Package plainhttp decides which hosts may be sent a login or a file without TLS.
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

// None is the default value of [Setting].
const None = "none"

// auto is an entry that ConfigMaps of earlier releases may hold. It names no host, so it allows none.
const auto = "auto"

// A Policy lists the hosts that may be reached over plain HTTP. The zero value lists none.
type Policy struct {
	hosts []string // HOST or HOST:PORT, in canonical form
}

// Parse parses a value of [Setting]. The value is "none", or a list of hosts.
func Parse(text string) (Policy, error) {
	entries := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
	var p Policy
	for _, entry := range entries {
		if entry == auto || entry == None && len(entries) == 1 {
			continue
		}
		host, port, err := net.SplitHostPort(entry)
		if err != nil {
			host = strings.TrimSuffix(strings.TrimPrefix(entry, "["), "]")
		}
		if number, portErr := strconv.ParseUint(port, 10, 16); err == nil && (portErr != nil || number == 0) || !isHost(host, port != "") {
			return Policy{}, fmt.Errorf("%q is not a host: want none by itself, or hosts such as registry.ci.svc:5000 "+
				"and [fd00::1]:5000, without a scheme or path", entry)
		}
		p.hosts = append(p.hosts, canonical(host, port))
	}
	return p, nil
}

var dnsName = regexp.MustCompile(`^([a-z0-9_-]+\.)*[a-z][a-z0-9_-]*$`)

// isHost reports whether host is an IP address or DNS name. A name needs a dot or a port, so that a typo of "none" is rejected.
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

// Lists reports whether the policy names a URL's host. An entry without a port matches every port.
func (p Policy) Lists(host string) bool {
	u := url.URL{Host: host}
	return slices.Contains(p.hosts, canonical(u.Hostname(), "")) || slices.Contains(p.hosts, canonical(u.Hostname(), cmp.Or(u.Port(), "80")))
}

// String returns the text that Parse accepts.
func (p Policy) String() string { return cmp.Or(strings.Join(p.hosts, ","), None) }

// Remedy returns the end of an error message about a URL's host that the policy does not list.
func (p Policy) Remedy(host string) string {
	u := url.URL{Host: host}
	entries := append(slices.Clone(p.hosts), canonical(u.Hostname(), cmp.Or(u.Port(), "80")))
	return fmt.Sprintf("serve it with TLS, or allow plain HTTP with this line in the ConfigMap config-defaults of Millrace's namespace: %s: %q",
		Setting, strings.Join(entries, ","))
}
