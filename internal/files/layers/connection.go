package layers

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"

	"millrace/internal/network/plainhttp"
)

const (
	maxRedirects = 10
	// pingPath is the path that go-containerregistry requests first, to probe a registry.
	pingPath = "/v2/"
)

// A Connection holds the settings for reaching a registry, the registry's token server, and the object storage that it redirects to.
type Connection struct {
	// Certificates holds the CAs, as PEM, that are trusted in addition to the system's.
	Certificates string
	PlainHTTP    plainhttp.Policy
	// MaxSilence, if set, shortens the time for which a server may be silent. After that, the client does not contact that server again.
	MaxSilence time.Duration
}

// Open returns a client for a repository. logf receives each error that is retried.
func (c Connection) Open(repository name.Repository, logf func(format string, args ...any), opts ...remote.Option) (*Repository, error) {
	next := newTransport(new(net.Dialer).DialContext, c.MaxSilence)
	if c.Certificates != "" {
		roots, err := x509.SystemCertPool()
		if err != nil {
			return nil, err
		}
		if !roots.AppendCertsFromPEM([]byte(c.Certificates)) {
			return nil, errors.New("the CA certificates are not valid PEM")
		}
		next.TLSClientConfig = &tls.Config{RootCAs: roots}
	}
	return c.openThrough(next, repository, logf, opts...)
}

func (c Connection) openThrough(next http.RoundTripper, repository name.Repository, logf func(string, ...any), opts ...remote.Option) (*Repository, error) {
	if c.PlainHTTP.Lists(repository.RegistryStr()) {
		var err error
		if repository, err = name.NewRepository(repository.Name(), name.Insecure); err != nil {
			return nil, err
		}
	}
	g := &guard{next: next, registry: repository.Registry, plainHTTP: c.PlainHTTP}
	return NewRepository(repository, logf, append(opts, remote.WithTransport(g))...), nil
}

// A guard is an http.RoundTripper that blocks requests to forbidden hosts or schemes. It also checks token requests and redirects.
type guard struct {
	next      http.RoundTripper
	registry  name.Registry
	plainHTTP plainhttp.Policy
}

// errOtherScheme is the error for a ping (GET /v2/) over a scheme that the registry does not serve or the policy does not allow.
// go-containerregistry pings over both HTTPS and HTTP. If both pings fail, this error is ignored and the other one is reported.
var errOtherScheme = errors.New("not the registry's scheme")

func (g *guard) RoundTrip(request *http.Request) (*http.Response, error) {
	request = withoutAlias(request)
	if err := g.check(request); err != nil {
		if request.Body != nil {
			_ = request.Body.Close()
		}
		return nil, err
	}
	host, isPing := request.URL.Host, request.URL.Path == pingPath
	response, err := g.send(request)
	switch servesHTTP := errors.As(err, new(tls.RecordHeaderError)); {
	case servesHTTP && !g.plainHTTP.Lists(host):
		return nil, refusedf("%s serves plain HTTP, but TLS is required; %s", host, g.plainHTTP.Remedy(host))
	case servesHTTP && isPing:
		return nil, errOtherScheme
	case err != nil:
		return nil, connectionError{host, err}
	}
	if err := errors.Join(checkRetryAfter(response), g.aliasHosts(response)); err != nil {
		_ = response.Body.Close()
		return nil, err
	}
	return response, nil
}

func (g *guard) send(request *http.Request) (*http.Response, error) {
	if d := downloadOf(request); d != nil {
		return d.roundTrip(g.next, request)
	}
	return g.next.RoundTrip(request)
}

// beforeRedirects returns the request that has led to this one.
func beforeRedirects(request *http.Request) (first *http.Request, redirects int) {
	for first = request; first.Response != nil; redirects++ {
		first = first.Response.Request
	}
	return first, redirects
}

func (g *guard) check(request *http.Request) error {
	first, redirects := beforeRedirects(request)
	switch host := request.URL.Host; {
	case redirects > maxRedirects:
		return refusedf("%s sent more than %d redirects; check the proxy in front of it", first.URL.Host, maxRedirects)
	case g.isRestricted(request.URL.Hostname()):
		return refusedf("%s refers to %s, which is a loopback, link-local or cloud metadata address; configure it with an address that pods can use",
			g.registry, host)
	case host != first.URL.Host && request.Header.Get("Content-Type") == "application/x-www-form-urlencoded":
		return refusedf("the token server %s redirects the login to %s; make that the registry's token realm", first.URL.Host, host)
	case request.URL.Scheme != "http" || g.plainHTTP.Lists(host):
		return nil
	case request.URL.Path == pingPath && redirects == 0:
		return errOtherScheme
	default:
		return g.refuseHTTP(host)
	}
}

func (g *guard) refuseHTTP(host string) error {
	return refusedf("%s refers to http://%s, but TLS is required; %s", g.registry, host, g.plainHTTP.Remedy(host))
}

func (g *guard) hostname() string { return (&url.URL{Host: g.registry.RegistryStr()}).Hostname() }

// isRestricted reports whether hostname is an IP address that a registry may not redirect or refer to, such as a cloud metadata address.
func (g *guard) isRestricted(hostname string) bool {
	addr, err := netip.ParseAddr(hostname)
	if err != nil || hostname == g.hostname() {
		return false
	}
	addr = addr.Unmap().WithZone("")
	if own, _ := netip.ParseAddr(g.hostname()); addr.IsLoopback() && (own.IsLoopback() || g.hostname() == "localhost") {
		return false
	}
	// The cloud metadata addresses of AWS (IPv6), Google (IPv6) and Alibaba count as global unicast.
	return !addr.IsGlobalUnicast() || slices.Contains([]string{"fd00:ec2::254", "fd20:ce::254", "100.100.100.200"}, addr.String())
}

// checkRetryAfter returns a retryAfterError if a response is a temporary failure with a Retry-After header. go-containerregistry ignores that header.
func checkRetryAfter(response *http.Response) error {
	header := response.Header.Get("Retry-After")
	if header == "" || response.StatusCode < http.StatusBadRequest || isRejection(response.StatusCode) {
		return nil
	}
	var delay time.Duration
	if seconds, err := strconv.ParseUint(header, 10, 31); err == nil || errors.Is(err, strconv.ErrRange) {
		delay = time.Duration(seconds) * time.Second
	} else if date, err := http.ParseTime(header); err == nil {
		now, err := http.ParseTime(response.Header.Get("Date")) // the server's clock may differ from the node's
		if err != nil {
			now = time.Now()
		}
		delay = date.Sub(now).Round(time.Second)
	}
	return retryAfterError{transport.CheckError(response), delay}
}

// aliasSuffix ends every alias. An alias is a fake host name that encodes a real scheme and host. It hides a token server or object storage
// at a private IP address from go-containerregistry, which would reject that address. The guard type replaces such addresses with aliases
// in responses, restores the addresses in requests, and does its own address checks.
const aliasSuffix = ".alias.invalid"

var bearerRealm = regexp.MustCompile(`(?i)^bearer\b.*?\brealm="(https?://[^"]+)"`)

func (g *guard) aliasHosts(response *http.Response) error {
	if location, err := response.Location(); err == nil && hasIPAddress(location) && location.Hostname() != g.hostname() {
		location.Host = aliasOf(location)
		response.Header.Set("Location", location.String())
	}
	challenges := response.Header["Www-Authenticate"]
	for i, challenge := range challenges {
		match := bearerRealm.FindStringSubmatch(challenge)
		if match == nil {
			continue
		}
		realm, err := url.Parse(match[1])
		if err != nil {
			continue
		}
		leavesTLS := realm.Scheme == "http" && response.Request.URL.Scheme == "https"
		if leavesTLS && !g.plainHTTP.Lists(realm.Host) {
			return g.refuseHTTP(realm.Host)
		}
		if leavesTLS || hasIPAddress(realm) && realm.Host != g.registry.RegistryStr() {
			realm.Scheme, realm.Host = "https", aliasOf(realm)
			challenges[i] = strings.Replace(challenge, match[1], realm.String(), 1)
		}
	}
	return nil
}

func hasIPAddress(u *url.URL) bool {
	_, err := netip.ParseAddr(u.Hostname())
	return err == nil
}

func aliasOf(u *url.URL) string {
	return fmt.Sprintf("%x%s", u.Scheme+"://"+u.Host, aliasSuffix)
}

func withoutAlias(request *http.Request) *http.Request {
	encoded, isAlias := strings.CutSuffix(request.URL.Host, aliasSuffix)
	origin, err := hex.DecodeString(encoded)
	if !isAlias || err != nil {
		return request
	}
	request = request.Clone(request.Context())
	request.URL.Scheme, request.URL.Host, _ = strings.Cut(string(origin), "://")
	request.Host = request.URL.Host
	request.Header.Del("Referer")
	return request
}
