package egress

import (
	"context"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"time"
)

// A Network provides DNS, connections and the proxy setting. Tests replace it.
type Network struct {
	Lookup func(ctx context.Context, network, host string) ([]netip.Addr, error)
	Dial   func(ctx context.Context, network, address string) (net.Conn, error)
	Proxy  func(*http.Request) (*url.URL, error)
}

// System returns a Network that uses the host's DNS and the proxy environment variables.
func System() Network {
	dialer := &net.Dialer{Timeout: 10 * time.Second}
	return Network{net.DefaultResolver.LookupNetIP, dialer.DialContext, http.ProxyFromEnvironment}
}

// A Transport enforces a Policy on every request, including redirects.
type Transport struct {
	policy          Policy
	network         Network
	direct, proxied *http.Transport
}

// NewTransport returns a Transport that enforces policy and connects through network.
func NewTransport(policy Policy, network Network) *Transport {
	t := &Transport{policy: policy, network: network}
	t.direct = &http.Transport{
		DialContext: t.Dial, TLSHandshakeTimeout: 10 * time.Second,
		MaxIdleConns: 32, IdleConnTimeout: 30 * time.Second, MaxResponseHeaderBytes: 64 << 10,
	}
	t.proxied = t.direct.Clone()
	t.proxied.DialContext, t.proxied.Proxy = network.Dial, network.Proxy // the proxy's own address is trusted
	return t
}

// RoundTrip implements http.RoundTripper.
func (t *Transport) RoundTrip(req *http.Request) (*http.Response, error) {
	switch proxy, err := t.network.Proxy(req); {
	case err != nil:
		return nil, Errorf("the controller's proxy setting is invalid: check HTTP_PROXY and HTTPS_PROXY")
	case proxy == nil:
		return t.direct.RoundTrip(req)
	case t.policy.allowsProxied(req.URL.Hostname()):
		return t.proxied.RoundTrip(req)
	default:
		return nil, deniedError(req.URL.Hostname())
	}
}

// Dial connects directly, without the proxy. It dials the IP address that the policy approved,
// which prevents DNS rebinding.
func (t *Transport) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	if len(t.policy.allowedNetworks) == 0 && !t.policy.allowsName(host) {
		return nil, deniedError(host)
	}
	addrs, err := t.network.Lookup(ctx, "ip", host)
	if err != nil {
		return nil, err
	}
	err = deniedError(host)
	for _, addr := range addrs {
		if !t.policy.allowsAddress(host, addr) {
			continue
		}
		var conn net.Conn
		if conn, err = t.network.Dial(ctx, network, net.JoinHostPort(addr.Unmap().String(), port)); err == nil {
			return conn, nil
		}
	}
	return nil, err
}
