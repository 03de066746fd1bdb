package git

import (
	"crypto/ed25519"
	"errors"
	"net"
	"os"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"

	"millrace/internal/egress"
)

// hostKeyCheck returns a callback that accepts only the keys that knownHosts lists for host. It
// also returns those keys' algorithms, so that a server with several keys presents a listed one.
func hostKeyCheck(knownHosts, host string) (ssh.HostKeyCallback, []string, error) {
	check, err := parseKnownHosts(knownHosts)
	if err != nil {
		return nil, nil, err
	}
	// To list the host's entries, check a dummy key: the resulting KeyError contains them.
	noKey, _ := ssh.NewPublicKey(make(ed25519.PublicKey, ed25519.PublicKeySize))
	entries, _ := errors.AsType[*knownhosts.KeyError](check(host, &net.TCPAddr{}, noKey))
	if entries == nil || len(entries.Want) == 0 {
		return nil, nil, egress.Errorf("known_hosts has no key for %.260s: add the server's verified host key", knownhosts.Normalize(host))
	}
	var algorithms []string
	lines := strings.Split(knownHosts, "\n")
	for _, entry := range entries.Want {
		switch {
		case strings.HasPrefix(strings.TrimSpace(lines[entry.Line-1]), "@cert-authority"):
			algorithms = append(algorithms, slices.DeleteFunc(ssh.SupportedAlgorithms().HostKeys, func(name string) bool { return !strings.Contains(name, "-cert-") })...)
		case entry.Key.Type() == ssh.KeyAlgoRSA:
			algorithms = append(algorithms, ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSASHA256)
		default:
			algorithms = append(algorithms, entry.Key.Type())
		}
	}
	slices.Sort(algorithms)
	return func(host string, _ net.Addr, key ssh.PublicKey) error {
		if check(host, &net.TCPAddr{}, key) != nil {
			return egress.Errorf("the host key %s does not match known_hosts or is revoked: verify the server's key and update known_hosts", ssh.FingerprintSHA256(key))
		}
		return nil
	}, slices.Compact(algorithms), nil
}

// parseKnownHosts parses known_hosts text via a temporary file, since the library reads only files.
func parseKnownHosts(knownHosts string) (ssh.HostKeyCallback, error) {
	file, err := os.CreateTemp("", "millrace-known-hosts-")
	if err == nil {
		defer func() { _, _ = file.Close(), os.Remove(file.Name()) }()
		_, err = file.WriteString(knownHosts)
	}
	if err != nil {
		return nil, egress.Errorf("the controller needs a writable temporary directory: %v", err)
	}
	check, err := knownhosts.New(file.Name())
	if err != nil { // discard err: it may quote the Secret's content
		return nil, egress.Errorf("known_hosts has an invalid line: use the format that ssh-keyscan prints")
	}
	return check, nil
}
