// Package git reads files from one commit of a repository, over smart HTTP or SSH.
//
// [Open] looks up a revision, [Session.Fetch] downloads it at depth 1, and [Pack.ReadFile]
// finds files in the download. There is no work tree and no subprocess. The package uses
// go-git's codecs but not its clone, which has no limit on the size or number of the
// objects that it holds in memory.
package git

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/fips140"
	"crypto/sha1" //nolint:gosec // the pack format requires SHA-1
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"

	"millrace/internal/network/egress"
)

// A Remote is a repository together with the credentials for it.
type Remote interface {
	// connect starts git-upload-pack. It requests protocol version 2, and the server may answer in version 0.
	connect(ctx context.Context) (connection, error)
	// secrets returns the credentials that must be redacted from the server's messages.
	secrets() []string
}

// A connection talks to git-upload-pack. Reads return the server's ref advertisement at first, and
// the response to the request after send is called.
type connection interface {
	io.ReadCloser
	send(ctx context.Context, request string) error
}

// A Session is an open connection to a git server, with one revision resolved to a hash.
type Session struct {
	remote       Remote
	conn         connection
	revision     string
	wantedHash   plumbing.Hash
	protocolV2   bool
	capabilities []string
}

// Open connects to remote and resolves a revision: a branch, tag, ref or full commit hash.
func Open(ctx context.Context, remote Remote, revision string) (*Session, error) {
	s := &Session{remote: remote, revision: revision}
	if err := s.connect(ctx); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// Hash returns the commit or annotated tag that the revision points to.
func (s *Session) Hash() string { return s.wantedHash.String() }

// Close closes the connection.
func (s *Session) Close() {
	if s.conn != nil {
		_ = s.conn.Close()
		s.conn = nil
	}
}

// connect opens the connection and resolves the revision.
func (s *Session) connect(ctx context.Context) error {
	conn, err := s.remote.connect(ctx)
	if err != nil {
		return err
	}
	s.conn, s.protocolV2, s.capabilities = conn, false, nil
	want, err := s.findRevision(ctx)
	s.wantedHash = cmp.Or(s.wantedHash, want) // after a reconnect, keep the commit from the first connection
	return err
}

func (s *Session) supports(capability string) bool {
	return slices.Contains(s.capabilities, capability)
}

// A Spool is temporary storage for a downloaded packfile. Fetch writes it and Pack reads it.
type Spool interface {
	io.Writer
	io.ReaderAt
}

// Fetch downloads the revision into an empty spool.
func (s *Session) Fetch(ctx context.Context, spool Spool) (*Pack, error) {
	filter := s.supports("filter")
	stream, err := s.requestPack(ctx, filter)
	// The filter asks the server to omit large files. If the request fails, retry without it:
	// servers do not advertise which filters they allow, and there is no standard error for a
	// rejected filter.
	if failure, _ := errors.AsType[*egress.Error](err); err != nil && filter && ctx.Err() == nil && (failure == nil || failure.RetryAfter == 0) {
		s.Close()
		if err = s.connect(ctx); err == nil {
			stream, err = s.requestPack(ctx, false)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("fetch revision %q: %w", s.revision, err)
	}
	size, err := io.Copy(spool, io.LimitReader(stream, maxPackBytes))
	truncated := size == maxPackBytes // the requested files may still be in the truncated pack
	if err == nil && !truncated {
		err = verifyChecksum(spool, size)
	}
	if err != nil {
		return nil, fmt.Errorf("fetch revision %q: %w", s.revision, s.sanitizeError(err, "git pack"))
	}
	return &Pack{data: spool, wantedHash: s.wantedHash, truncated: truncated}, nil
}

// requestPack sends the fetch request, and returns a reader once the pack's first byte has arrived.
func (s *Session) requestPack(ctx context.Context, omitLargeBlobs bool) (io.Reader, error) {
	if err := s.conn.send(ctx, s.encodeFetchRequest(omitLargeBlobs)); err != nil {
		return nil, err
	}
	stream, err := s.openPackStream(egress.Limit(s.conn, 2*maxPackBytes, "server's response"))
	if err != nil {
		return nil, s.sanitizeError(err, "git pack")
	}
	return stream, nil
}

func (s *Session) encodeFetchRequest(omitLargeBlobs bool) string {
	var options []string
	if s.supports("shallow") {
		options = append(options, "deepen 1")
	}
	if omitLargeBlobs {
		options = append(options, fmt.Sprintf("filter blob:limit=%d", maxObjectBytes))
	}
	if s.protocolV2 {
		return encodePackets("command=fetch") + delimiterPacket + encodePackets("ofs-delta", "no-progress",
			"want "+s.Hash()) + encodePackets(options...) + encodePackets("done", "")
	}
	capabilities := slices.DeleteFunc([]string{"multi_ack_detailed", "side-band-64k", "ofs-delta", "no-progress", "shallow", "filter"},
		func(c string) bool { return !s.supports(c) || c == "filter" && !omitLargeBlobs })
	return encodePackets("want "+s.Hash()+" "+strings.Join(capabilities, " ")) + encodePackets(options...) + encodePackets("", "done")
}

// openPackStream skips the negotiation lines of a response and returns a reader of the pack data.
func (s *Session) openPackStream(response io.Reader) (io.Reader, error) {
	lines := &packetReader{reader: response}
	for {
		line, err := lines.nextLine()
		if err != nil {
			return nil, err
		}
		if line == "NAK" || line == "packfile" {
			break
		}
		if message, failed := strings.CutPrefix(line, string(rune(bandError))); failed {
			return nil, serverError(message)
		}
	}
	if s.protocolV2 || s.supports("side-band-64k") {
		response = &sideBandReader{packets: lines}
	}
	stream := bufio.NewReader(response)
	_, err := stream.Peek(1)
	return stream, err
}

// verifyChecksum checks the pack's trailing SHA-1, so that a truncated download is not cached.
func verifyChecksum(pack io.ReaderAt, size int64) (err error) {
	fips140.WithoutEnforcement(func() { err = compareTrailer(pack, size) }) // SHA-1 only detects corruption; TLS or SSH authenticates the pack
	return err
}

func compareTrailer(pack io.ReaderAt, size int64) error {
	sum, trailer := sha1.New(), make([]byte, sha1.Size) //nolint:gosec // the pack format requires SHA-1
	if size < sha1.Size {
		return io.ErrUnexpectedEOF
	}
	if _, err := io.Copy(sum, io.NewSectionReader(pack, 0, size-sha1.Size)); err != nil {
		return err
	}
	if _, err := pack.ReadAt(trailer, size-sha1.Size); err != nil || !bytes.Equal(trailer, sum.Sum(nil)) {
		return cmp.Or(err, io.ErrUnexpectedEOF)
	}
	return nil
}

var urlPattern = regexp.MustCompile(`\w+://\S+`)

// sanitizeError makes err safe to show. It keeps a git protocol error message, with credentials
// redacted. It replaces any other error, which could contain an arbitrary response body.
func (s *Session) sanitizeError(err error, expectedResponse string) error {
	reported, ok := errors.AsType[serverError](err)
	if !ok {
		return egress.Sanitize(err, expectedResponse)
	}
	message := urlPattern.ReplaceAllStringFunc(string(reported), egress.WithoutCredentials)
	for _, secret := range s.remote.secrets() {
		if secret != "" {
			message = strings.ReplaceAll(message, secret, "***")
		}
	}
	message = strings.Join(strings.Fields(message), " ")
	if strings.Contains(message, "not our ref") {
		return egress.Errorf("commit not found: the server reported %.400q", message)
	}
	return egress.Errorf("the server reported %.400q", message)
}
