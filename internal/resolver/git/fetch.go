// Package git reads one file from a repository over the smart HTTP protocol.
//
// It requests one commit at depth 1 and reads the pack only as far as the file. There is
// no checkout and no subprocess. It uses go-git's codecs but not its clone, which has no
// limit on the size or number of the objects that it holds in memory.
package git

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/pktline"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp/sideband"

	"millrace/internal/resolver/egress"
)

// ReadFile returns a file and the commit that revision (a branch, tag, ref or full
// commit hash) points to.
func ReadFile(ctx context.Context, client egress.Client, repository *url.URL, revision, path string) (data []byte, commit string, err error) {
	s := &session{client: client}
	want, err := s.discover(ctx, repository, revision)
	if err != nil {
		return nil, "", err
	}
	resp, err := s.requestPack(ctx, want)
	if err != nil {
		return nil, "", fmt.Errorf("fetch revision %q: %w", revision, err)
	}
	defer resp.Body.Close()
	stream, err := s.packStream(egress.Limit(resp.Body, maxPackBytes, "repository"), revision)
	if err == nil {
		data, commit, err = readFromPack(ctx, stream, want, path)
	}
	if err != nil {
		return nil, "", egress.Sanitize(err, "git pack")
	}
	return data, commit, nil
}

type session struct {
	client       egress.Client
	uploadPack   *url.URL
	capabilities []string
}

// userAgent starts with "git/" because some hosts route by that prefix.
const userAgent = "git/millrace"

// discover reads the server's refs and returns the object that revision names.
func (s *session) discover(ctx context.Context, repository *url.URL, revision string) (plumbing.Hash, error) {
	refs := repository.JoinPath("info", "refs")
	refs.RawQuery = "service=git-upload-pack"
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, refs.String(), nil)
	if err != nil {
		return plumbing.ZeroHash, egress.Sanitize(err, "URL")
	}
	req.Header.Set("User-Agent", userAgent)
	resp, err := s.client.Do(req)
	if err != nil {
		return plumbing.ZeroHash, err
	}
	defer resp.Body.Close()
	s.uploadPack = resp.Request.URL.JoinPath("../../git-upload-pack") // after redirects
	s.uploadPack.RawQuery, s.uploadPack.User = "", repository.User
	if !egress.SameOrigin(s.uploadPack, repository) {
		s.client.Authorization, s.uploadPack.User = "", nil
	}
	return s.findRef(egress.Limit(resp.Body, maxRefsBytes, "list of refs"), revision)
}

func (s *session) findRef(advertisement io.Reader, revision string) (plumbing.Hash, error) {
	names := []string{revision, "refs/" + revision, "refs/tags/" + revision, "refs/heads/" + revision} // git's precedence
	found := make([]string, len(names))
	lines := pktline.NewScanner(advertisement)
	for lines.Scan() {
		ref, capabilities, first := strings.Cut(strings.TrimSuffix(string(lines.Bytes()), "\n"), "\x00")
		if first {
			s.capabilities = strings.Fields(capabilities)
			if s.supports("object-format=sha256") {
				return plumbing.ZeroHash, egress.Errorf("SHA-256 repositories cannot be cloned: use the repo and org params")
			}
			if plumbing.IsHash(revision) {
				return plumbing.NewHash(revision), nil
			}
		}
		hash, name, _ := strings.Cut(ref, " ")
		if i := slices.Index(names, name); i >= 0 {
			found[i] = hash
		}
	}
	if err := lines.Err(); err != nil {
		return plumbing.ZeroHash, egress.Sanitize(err, "git smart HTTP response")
	}
	if hash := cmp.Or(found...); plumbing.IsHash(hash) {
		return plumbing.NewHash(hash), nil
	}
	return plumbing.ZeroHash, unknownRevision(revision)
}

func unknownRevision(revision string) error {
	return egress.Errorf("revision %q not found: use a branch, a tag or a full commit hash", revision)
}

func (s *session) supports(capability string) bool {
	return slices.Contains(s.capabilities, capability)
}

func (s *session) requestPack(ctx context.Context, want plumbing.Hash) (*http.Response, error) {
	capabilities := slices.DeleteFunc([]string{"multi_ack_detailed", "side-band-64k", "ofs-delta", "no-progress", "shallow", "filter"},
		func(c string) bool { return !s.supports(c) })
	lines := []string{fmt.Sprintf("want %s %s\n", want, strings.Join(capabilities, " "))}
	if s.supports("shallow") {
		lines = append(lines, "deepen 1\n")
	}
	if s.supports("filter") {
		lines = append(lines, fmt.Sprintf("filter blob:limit=%d\n", maxObjectBytes))
	}
	var body bytes.Buffer
	if err := pktline.NewEncoder(&body).EncodeString(append(lines, pktline.FlushString, "done\n")...); err != nil {
		return nil, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, s.uploadPack.String(), &body)
	if err != nil {
		return nil, egress.Sanitize(err, "URL")
	}
	req.Header.Set("User-Agent", userAgent)
	req.Header.Set("Content-Type", "application/x-git-upload-pack-request")
	req.Header.Set("Accept", "application/x-git-upload-pack-result")
	return s.client.Do(req)
}

// packStream skips the negotiation that precedes the pack.
func (s *session) packStream(body io.Reader, revision string) (io.Reader, error) {
	lines := pktline.NewScanner(body)
	for lines.Scan() {
		if !bytes.HasPrefix(lines.Bytes(), []byte("NAK")) {
			continue
		}
		if s.supports("side-band-64k") {
			return sideband.NewDemuxer(sideband.Sideband64k, body), nil
		}
		return body, nil
	}
	// A server that lacks the commit sends an ERR line, or nothing.
	if _, rejected := errors.AsType[*pktline.ErrorLine](lines.Err()); rejected || lines.Err() == nil {
		return nil, unknownRevision(revision)
	}
	return nil, lines.Err()
}
