package git

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/go-git/go-git/v5/plumbing"

	"millrace/internal/network/egress"
)

func band(pack []byte) string { return fmt.Sprintf("%04x\x01%s0000", len(pack)+5, pack) }

// A cannedServer is a fake Git HTTP server with canned responses for ref discovery and packfile requests.
type cannedServer struct {
	refs string
	pack func(request string) (status int, body string)
}

func (s cannedServer) RoundTrip(req *http.Request) (*http.Response, error) {
	status, body := http.StatusOK, s.refs
	if req.Method == http.MethodPost {
		request, _ := io.ReadAll(req.Body)
		status, body = s.pack(string(request))
	}
	return &http.Response{StatusCode: status, Body: io.NopCloser(strings.NewReader(body)), Request: req}, nil
}

func advertise(commit plumbing.Hash, capabilities string) string {
	return encodePackets("# service=git-upload-pack", "", commit.String()+" HEAD\x00side-band-64k "+capabilities, commit.String()+" refs/heads/main", "")
}

func always(body string) func(string) (int, string) {
	return func(string) (int, string) { return http.StatusOK, body }
}

type memorySpool struct{ bytes.Buffer }

func (s *memorySpool) ReadAt(into []byte, offset int64) (int, error) {
	return bytes.NewReader(s.Bytes()).ReadAt(into, offset)
}

func (s cannedServer) read(t *testing.T) (string, error) {
	t.Helper()
	session, err := Open(t.Context(), HTTP{s, &url.URL{Scheme: "https", Host: "git.test"}, "canary"}, "main")
	if err != nil {
		return "", err
	}
	defer session.Close()
	pack, err := session.Fetch(t.Context(), &memorySpool{})
	if err != nil {
		return "", err
	}
	data, _, err := pack.ReadFile(t.Context(), "file")
	return string(data), err
}

func TestPackfileDeltaMayPrecedeItsBase(t *testing.T) {
	base, middle := entry{plumbing.BlobObject, "", "task two"}, prefixDelta("task two", 6)
	byOffset := prefixDelta("task t", 4)
	byOffset.kind, byOffset.base = plumbing.OFSDeltaObject, string([]byte{byte(len(middle.encode()))})
	for name, entries := range map[string][]entry{
		"one delta":                      {prefixDelta("task two", 4), base},
		"reversed chain":                 {prefixDelta("task t", 4), middle, base},
		"base inside the chain":          {prefixDelta("task t", 4), base, middle},
		"offset delta of an early one":   {middle, byOffset, base},
		"delta that reproduces its base": {prefixDelta("task two", 8), prefixDelta("task two", 4), base},
	} {
		pack, commit := packOf(entries...)
		if got, err := (cannedServer{advertise(commit, ""), always(encodePackets("NAK") + band(pack))}).read(t); got != "task" {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
	cycle, commit := packOf(prefixDelta("task", 4))
	if _, err := readFromPack(t.Context(), cycle, commit); err == nil || !strings.Contains(err.Error(), "is missing") {
		t.Errorf("cycle: got %v", err)
	}
}

func TestFetchRetriesWithoutBlobFilterAfterAnyKindOfServerError(t *testing.T) {
	pack, commit := packOf(entry{plumbing.BlobObject, "", "task"})
	for _, rejection := range []struct {
		status int
		body   string
	}{{200, encodePackets("ERR filter 'blob:limit' not supported")}, {200, encodePackets("NAK", "\x03no filters")}, {200, ""}, {400, ""}, {500, ""}} {
		var filtered []bool
		got, err := cannedServer{advertise(commit, "filter"), func(request string) (int, string) {
			if filtered = append(filtered, strings.Contains(request, "filter")); filtered[len(filtered)-1] {
				return rejection.status, rejection.body
			}
			return http.StatusOK, encodePackets("NAK") + band(pack)
		}}.read(t)
		if got != "task" || !slices.Equal(filtered, []bool{true, false}) {
			t.Errorf("%+v: got %q, %v after requests with filter %v", rejection, got, err, filtered)
		}
	}
}

func TestServerErrorsAreReported(t *testing.T) {
	pack, commit := packOf(entry{plumbing.BlobObject, "", "task"})
	refs := advertise(commit, "filter")
	for _, c := range []struct {
		server    cannedServer
		want      string
		transient bool
	}{
		{cannedServer{encodePackets("ERR repository is disabled"), nil}, `the server reported "repository is disabled"`, false},
		{cannedServer{"", nil}, "did not send a complete list of git refs", true},
		{cannedServer{refs[:len(refs)-4], nil}, "did not send a complete list of git refs", true},
		{cannedServer{encodePackets("# service=git-upload-pack", "", ""), nil}, `revision "main" not found`, false},
		{cannedServer{refs, always(encodePackets("ERR quota exceeded"))}, `fetch revision "main": the server reported "quota exceeded"`, false},
		{cannedServer{refs, always(encodePackets("ERR bad token canary for https://me:pw@git.test/r"))}, `"bad token *** for https://git.test/r"`, false},
		{cannedServer{refs, always(encodePackets("NAK", "\x01PACK", "\x02fatal: out of memory", "\x03aborting"))}, `"fatal: out of memory aborting"`, false},
		{cannedServer{refs, always("")}, "did not send a complete git pack", true},
		{cannedServer{refs, always(encodePackets("NAK") + band(pack[:len(pack)-30]))}, "did not send a complete git pack", true},
		{cannedServer{refs, always("<html>canary")}, "did not send a valid git pack", false},
	} {
		_, err := c.server.read(t)
		if failure, ok := errors.AsType[*egress.Error](err); !ok || !strings.Contains(err.Error(), c.want) || failure.Transient != c.transient {
			t.Errorf("got %v, want %s with transient=%v", err, c.want, c.transient)
		}
	}
}

func TestTruncatedPackfileStillYieldsFilesThatWereFullyReceived(t *testing.T) {
	blob, filler := entry{plumbing.BlobObject, "", "task"}, entry{plumbing.BlobObject, "", "filler"}
	for want, entries := range map[string][]entry{"task <nil>": {blob, filler}, " the repository exceeds the limit of 512 MiB": {filler, blob}} {
		pack, commit := packOf(entries...)
		data, _, err := (&Pack{data: bytes.NewReader(pack[:len(pack)-30]), wantedHash: commit, truncated: true}).ReadFile(t.Context(), "file")
		if got := fmt.Sprintf("%s %v", data, err); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestParseSSHAcceptsSSHAndSCPStyleURLs(t *testing.T) {
	for address, want := range map[string]SSHAddress{
		"git@Host.test:org/repo.git":       {"git", "host.test:22", "org/repo.git"},
		"me@[2001:db8::1]:/srv/repo":       {"me", "[2001:db8::1]:22", "/srv/repo"},
		"ssh://host.test/repo":             {"git", "host.test:22", "/repo"},
		"ssh://me:pw@host.test:7999/~me/r": {"me", "host.test:7999", "~me/r"},
		"https://me@host.test:8443/repo":   {},
		"host.test:repo":                   {},
	} {
		if got, ok := ParseSSH(address); got != want || ok != (want != SSHAddress{}) {
			t.Errorf("%s: got %+v, %v", address, got, ok)
		}
	}
}
