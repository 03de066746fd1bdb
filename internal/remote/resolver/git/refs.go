package git

import (
	"cmp"
	"context"
	"io"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"

	"millrace/internal/network/egress"
)

// findRevision reads the server's ref advertisement and returns the hash of the revision. In Git protocol version 0,
// the advertisement lists all refs. In version 2 it lists none, so findRevision sends an ls-refs request for the refs that it needs.
func (s *Session) findRevision(ctx context.Context) (plumbing.Hash, error) {
	names := []string{s.revision, "refs/" + s.revision, "refs/tags/" + s.revision, "refs/heads/" + s.revision} // in git's order of precedence
	found, err := s.readRefs(egress.Limit(s.conn, maxRefsBytes, "list of refs"), names)
	if err == nil && s.protocolV2 && !plumbing.IsHash(s.revision) {
		arguments := make([]string, len(names)+1) // the last element stays empty, which encodes a flush packet
		for i, name := range names {
			arguments[i] = "ref-prefix " + name
		}
		if err := s.conn.send(ctx, encodePackets("command=ls-refs")+delimiterPacket+encodePackets(arguments...)); err != nil {
			return plumbing.ZeroHash, err
		}
		found, err = s.readRefs(egress.Limit(s.conn, maxRefsBytes, "list of refs"), names)
	}
	if err != nil {
		return plumbing.ZeroHash, s.sanitizeError(err, "list of git refs")
	}
	for _, hash := range []string{s.revision, found} {
		if plumbing.IsHash(hash) {
			return plumbing.NewHash(hash), nil
		}
	}
	return plumbing.ZeroHash, egress.Errorf("revision %q not found: use a branch, a tag or a full commit hash", s.revision)
}

// readRefs reads a ref advertisement or an ls-refs response, and records the protocol version and capabilities.
// It returns the hash of the first ref in names that the response lists.
func (s *Session) readRefs(response io.Reader, names []string) (string, error) {
	found := make([]string, len(names))
	lines := &packetReader{reader: response}
	line, err := lines.nextLine()
	if strings.HasPrefix(line, "# service=") { // over HTTP, this line and a flush packet may come first
		if _, err = lines.next(); err == nil {
			line, err = lines.nextLine()
		}
	}
	s.protocolV2 = s.protocolV2 || line == "version 2"
	for ; err == nil && line != ""; line, err = lines.nextLine() {
		ref, capabilities, first := strings.Cut(line, "\x00")
		if features, isFetch := strings.CutPrefix(line, "fetch="); s.protocolV2 && isFetch {
			s.capabilities = strings.Fields(features)
		} else if first {
			s.capabilities = strings.Fields(capabilities)
		}
		if line == "object-format=sha256" || first && s.supports("object-format=sha256") {
			return "", egress.Errorf("SHA-256 repositories cannot be cloned: use the repo and org params instead of url")
		}
		if _, stateless := s.conn.(*httpConnection); stateless && first && plumbing.IsHash(s.revision) {
			break // the hash is already known; only an SSH stream must be read to the end of the refs
		}
		hash, name, _ := strings.Cut(ref, " ")
		if i := slices.Index(names, name); i >= 0 {
			found[i] = hash
		}
	}
	return cmp.Or(found...), err
}
