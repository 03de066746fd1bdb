package egress

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"testing"
)

// fakeNetwork opens no socket. Every connection is a pipe that returns response.
type fakeNetwork struct {
	dns      map[string]string
	proxy    *url.URL
	response string
	dialed   []string
}

const okResponse = "HTTP/1.0 200 OK\r\n\r\ntask"

func (n *fakeNetwork) get(t *testing.T, allowed, address string) error {
	t.Helper()
	policy, err := ParsePolicy(strings.Fields(allowed))
	if err != nil {
		t.Fatal(err)
	}
	_, err = Client{Transport: NewTransport(policy, Network{n.lookup, n.dial, http.ProxyURL(n.proxy)})}.Get(t.Context(), address, 1<<20)
	return err
}

func (n *fakeNetwork) lookup(_ context.Context, _, host string) (addrs []netip.Addr, _ error) {
	for addr := range strings.FieldsSeq(n.dns[host]) {
		addrs = append(addrs, netip.MustParseAddr(addr))
	}
	return addrs, nil
}

func (n *fakeNetwork) dial(_ context.Context, _, address string) (net.Conn, error) {
	n.dialed = append(n.dialed, address)
	client, server := net.Pipe()
	go func() {
		defer server.Close()
		if _, err := http.ReadRequest(bufio.NewReader(server)); err == nil {
			_, _ = io.WriteString(server, n.response)
		}
	}()
	return client, nil
}

func TestOnlyAddressesAllowedByThePolicyAreDialed(t *testing.T) {
	for _, c := range []struct{ allowed, addrs, dialed string }{
		{"", "192.0.2.1", "192.0.2.1:80"},
		{"", "127.0.0.1 10.0.0.1", "10.0.0.1:80"},
		{"", "127.9.9.9 ::1 ::ffff:127.0.0.1 0.0.0.0 :: 169.254.7.7 fe80::1%eth0 224.0.0.1", ""},
		{"git.corp.test", "192.0.2.1", "192.0.2.1:80"},
		{"*.CORP.test", "192.0.2.1", "192.0.2.1:80"},
		{"corp.test *.orp.test", "192.0.2.1", ""},
		{"192.0.2.0/24", "198.51.100.1 192.0.2.1", "192.0.2.1:80"},
		{"git.corp.test * 0.0.0.0/0 ::/0", "127.0.0.1 169.254.7.7 ::1", ""},
		{"127.0.0.1", "127.0.0.2 127.0.0.1", "127.0.0.1:80"},
	} {
		n := &fakeNetwork{dns: map[string]string{"git.corp.test": c.addrs}, response: okResponse}
		err := n.get(t, c.allowed, "http://git.corp.test")
		if strings.Join(n.dialed, " ") != c.dialed || isDenied(err) != (c.dialed == "") {
			t.Errorf("%+v: dialed %v, error %v", c, n.dialed, err)
		}
	}
	for _, entry := range []string{"https://git.test", "git.test:443", "*git.test", "10.0.0.0/33"} {
		if _, err := ParsePolicy([]string{entry}); err == nil {
			t.Errorf("accepted %q", entry)
		}
	}
}

func isDenied(err error) bool {
	return err != nil && strings.Contains(err.Error(), "--resolver-allowed-hosts")
}

func TestRedirectToADeniedHostIsRejected(t *testing.T) {
	for allowed, second := range map[string]string{"": "127.0.0.1", "first.test": "192.0.2.2"} {
		n := &fakeNetwork{dns: map[string]string{"first.test": "192.0.2.1", "second.test": second},
			response: "HTTP/1.0 302 Found\r\nLocation: http://second.test\r\n\r\n"}
		if err := n.get(t, allowed, "http://first.test"); !isDenied(err) || len(n.dialed) != 1 {
			t.Errorf("allowed %q: dialed %v, error %v", allowed, n.dialed, err)
		}
	}
}

func TestEgressPolicyAlsoAppliesToProxiedRequests(t *testing.T) {
	n := &fakeNetwork{proxy: &url.URL{Scheme: "http", Host: "proxy.test:3128"}, response: okResponse}
	if n.get(t, "git.test", "http://git.test") != nil || !isDenied(n.get(t, "git.test", "http://other.test")) ||
		!isDenied(n.get(t, "", "http://169.254.7.7")) || !slices.Equal(n.dialed, []string{"proxy.test:3128"}) {
		t.Errorf("dialed %v, want only the first request to reach the proxy", n.dialed)
	}
}

func TestBadResponseErrorsDoNotLeakTheResponse(t *testing.T) {
	var bomb bytes.Buffer
	w := gzip.NewWriter(&bomb)
	_, _ = w.Write(make([]byte, 2<<20))
	_ = w.Close()
	for response, want := range map[string]string{
		"canary\r\n\r\n":                                                    "HTTP response",
		"HTTP/1.0 500 canary\r\n\r\ncanary":                                 "HTTP 500",
		"HTTP/1.0 302 Found\r\nLocation: /canary\r\n\r\n":                   "10 redirects",
		"HTTP/1.0 200 OK\r\nContent-Encoding: gzip\r\n\r\n" + bomb.String(): "limit of 1 MiB",
	} {
		n := &fakeNetwork{dns: map[string]string{"git.test": "192.0.2.1"}, response: response}
		if err := n.get(t, "", "http://git.test"); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "canary") {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
