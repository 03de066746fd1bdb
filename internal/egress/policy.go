// Package egress is the HTTP client for URLs that tenants choose. It restricts the
// addresses it connects to, bounds responses, and keeps them out of errors.
package egress

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

// A Policy lists the hosts that may be contacted. The zero value allows any host
// except at loopback, link-local and cloud metadata addresses.
type Policy struct {
	names    []string
	networks []netip.Prefix
}

// ParsePolicy accepts host names, *.domain, *, IP addresses and CIDR ranges.
func ParsePolicy(entries []string) (Policy, error) {
	var p Policy
	for _, entry := range entries {
		entry = strings.ToLower(entry)
		if addr, err := netip.ParseAddr(entry); err == nil {
			entry = netip.PrefixFrom(addr, addr.BitLen()).String()
		}
		switch network, err := netip.ParsePrefix(entry); {
		case err == nil:
			p.networks = append(p.networks, network.Masked())
		case entry == "*" || len(validation.IsDNS1123Subdomain(strings.TrimPrefix(entry, "*."))) == 0:
			p.names = append(p.names, entry)
		default:
			return p, fmt.Errorf("%q: use a host name, *.domain, an IP address or a CIDR range, without scheme or port", entry)
		}
	}
	return p, nil
}

func (p Policy) allowsName(host string) bool {
	host = strings.TrimSuffix(strings.ToLower(host), ".")
	return len(p.names)+len(p.networks) == 0 || slices.ContainsFunc(p.names, func(name string) bool {
		suffix, wildcard := strings.CutPrefix(name, "*")
		return name == host || wildcard && strings.HasSuffix(host, suffix)
	})
}

// allows reports whether host may be contacted at addr. Neither a name nor a wide
// range such as 0.0.0.0/0 opens a restricted address.
func (p Policy) allows(host string, addr netip.Addr) bool {
	addr = addr.Unmap().WithZone("")
	for _, network := range p.networks {
		if network.Contains(addr) && (!isRestricted(addr) || network.Bits() >= 8 && isRestricted(network.Addr())) {
			return true
		}
	}
	return !isRestricted(addr) && p.allowsName(host)
}

// allowsProxied checks a host whose name only the proxy resolves.
func (p Policy) allowsProxied(host string) bool {
	if addr, err := netip.ParseAddr(host); err == nil {
		return p.allows(host, addr)
	}
	return p.allowsName(host)
}

func isRestricted(addr netip.Addr) bool {
	// The metadata services of AWS and Google over IPv6, and Alibaba's, are not link-local.
	return !addr.IsGlobalUnicast() || slices.Contains([]string{"fd00:ec2::254", "fd20:ce::254", "100.100.100.200"}, addr.String())
}

func deniedError(host string) error {
	return Errorf("host %.253q is not allowed: add it to --resolver-allowed-hosts (loopback and link-local hosts by address)", host)
}
