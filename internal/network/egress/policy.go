// Package egress is the HTTP client for URLs that tenants choose. It restricts the addresses that
// it connects to, limits response sizes, and keeps response bodies out of error messages.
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
	allowedHosts    []string
	allowedNetworks []netip.Prefix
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
			p.allowedNetworks = append(p.allowedNetworks, network.Masked())
		case entry == "*" || len(validation.IsDNS1123Subdomain(strings.TrimPrefix(entry, "*."))) == 0:
			p.allowedHosts = append(p.allowedHosts, entry)
		default:
			return p, fmt.Errorf("%q: use a host name, *.domain, an IP address or a CIDR range, without scheme or port", entry)
		}
	}
	return p, nil
}

func (p Policy) allowsName(host string) bool {
	host = strings.TrimSuffix(strings.ToLower(host), ".")
	return len(p.allowedHosts)+len(p.allowedNetworks) == 0 || slices.ContainsFunc(p.allowedHosts, func(name string) bool {
		suffix, wildcard := strings.CutPrefix(name, "*")
		return name == host || wildcard && strings.HasSuffix(host, suffix)
	})
}

// allowsAddress reports whether host may be contacted at addr. A restricted address, such as
// loopback, must be listed explicitly. A host name or a wide range like 0.0.0.0/0 does not allow
// it.
func (p Policy) allowsAddress(host string, addr netip.Addr) bool {
	addr = addr.Unmap().WithZone("")
	for _, network := range p.allowedNetworks {
		if network.Contains(addr) && (!isRestrictedAddress(addr) || network.Bits() >= 8 && isRestrictedAddress(network.Addr())) {
			return true
		}
	}
	return !isRestrictedAddress(addr) && p.allowsName(host)
}

// allowsProxied reports whether host may be contacted through the proxy, which does the DNS lookup.
func (p Policy) allowsProxied(host string) bool {
	if addr, err := netip.ParseAddr(host); err == nil {
		return p.allowsAddress(host, addr)
	}
	return p.allowsName(host)
}

func isRestrictedAddress(addr netip.Addr) bool {
	// The cloud metadata addresses of AWS (IPv6), Google (IPv6) and Alibaba count as global
	// unicast, so they must be listed explicitly.
	return !addr.IsGlobalUnicast() || slices.Contains([]string{"fd00:ec2::254", "fd20:ce::254", "100.100.100.200"}, addr.String())
}

func deniedError(host string) error {
	return Errorf("host %.253q is not allowed: add it to --resolver-allowed-hosts (for a loopback or link-local host, add its IP address)", host)
}
