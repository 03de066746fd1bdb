package git

import (
	"cmp"
	"context"
	"crypto/fips140"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"regexp"
	"strings"
	"sync"

	"golang.org/x/crypto/ssh"

	"millrace/internal/network/egress"
)

// SSH is a repository that is served over SSH.
type SSH struct {
	SSHAddress

	Dial       func(ctx context.Context, network, address string) (net.Conn, error)
	Keys       []string // private keys in PEM format
	KnownHosts string   // the content of an OpenSSH known_hosts file
}

// An SSHAddress is a parsed SSH URL.
type SSHAddress struct {
	User string
	Host string // host:port
	Path string
}

var scpStyleURLPattern = regexp.MustCompile(`^([^@/:]+)@(\[[0-9a-fA-F:.]+\]|[^@/:\[\]]+):(.+)$`)

// ParseSSH accepts ssh://[user@]host[:port]/path and user@host:path.
func ParseSSH(address string) (parsed SSHAddress, ok bool) {
	if parts := scpStyleURLPattern.FindStringSubmatch(address); parts != nil {
		parsed = SSHAddress{parts[1], net.JoinHostPort(strings.ToLower(strings.Trim(parts[2], "[]")), "22"), parts[3]}
	} else if u, err := url.Parse(address); err == nil && u.Scheme == "ssh" && u.Hostname() != "" {
		parsed = SSHAddress{cmp.Or(u.User.Username(), "git"), net.JoinHostPort(strings.ToLower(u.Hostname()), cmp.Or(u.Port(), "22")), u.Path}
	}
	if strings.HasPrefix(parsed.Path, "/~") { // "/~user/repo" means "~user/repo", as in git
		parsed.Path = parsed.Path[1:]
	}
	// git-upload-pack would take a path that starts with a dash as an option.
	return parsed, parsed.Path != "" && parsed.Path[0] != '-' && !strings.ContainsAny(parsed.Path, "\x00\r\n")
}

// uploadPackCommand returns the remote command, with the path shell-quoted as git does.
func (a SSHAddress) uploadPackCommand() string {
	return "git-upload-pack '" + strings.NewReplacer(`'`, `'\''`, `!`, `'\!'`).Replace(a.Path) + "'"
}

func (SSH) secrets() []string { return nil }

// connect opens an SSH connection. It tries each host key type from known_hosts in turn, because that file may have
// a stale or revoked key of one type and a valid key of another.
func (s SSH) connect(ctx context.Context) (connection, error) {
	config, err := s.clientConfig()
	if err != nil {
		return nil, err
	}
	keys, err := findHostKeys(s.KnownHosts, s.Host)
	if err != nil {
		return nil, err
	}
	var mismatch error // the first host key error, which is about the key that the server presented first
	for algorithms := keys.algorithms(); ; {
		attempt, rejected := *config, make(chan ssh.PublicKey, 1)
		attempt.HostKeyAlgorithms = algorithms
		attempt.HostKeyCallback = func(address string, _ net.Addr, key ssh.PublicKey) error {
			err := keys.check(address, key)
			if err != nil {
				rejected <- key // never blocks: the error ends the connection, so there is at most one send
			}
			return err
		}
		c, err := s.dial(ctx, &attempt)
		if len(rejected) == 0 {
			if errors.Is(err, errNoListedKeyType) {
				err = cmp.Or(mismatch, err)
			}
			return c, err
		}
		mismatch = cmp.Or(mismatch, err)
		if algorithms = withoutAlgorithmsOf(<-rejected, algorithms); len(algorithms) == 0 || len(algorithms) == len(attempt.HostKeyAlgorithms) {
			return nil, mismatch
		}
	}
}

func (s SSH) dial(ctx context.Context, config *ssh.ClientConfig) (connection, error) {
	conn, err := s.Dial(ctx, "tcp", s.Host)
	if err != nil {
		return nil, fmt.Errorf("connect to %.260s: %w", s.Host, egress.Sanitize(err, "SSH handshake"))
	}
	// The SSH library takes no context, so close the socket to interrupt it when ctx is canceled.
	c := &sshConnection{conn: conn, stopCloseOnCancel: context.AfterFunc(ctx, func() { _ = conn.Close() })}
	if err := c.start(s.SSHAddress, config); err != nil {
		_ = c.Close()
		return nil, fmt.Errorf("connect to %.260s: %w", s.Host, handshakeError(err, s.User))
	}
	return c, nil
}

func (s SSH) clientConfig() (*ssh.ClientConfig, error) {
	var signers []ssh.Signer
	for _, key := range s.Keys {
		signer, err := ssh.ParsePrivateKey([]byte(key))
		if err != nil {
			return nil, egress.Errorf("the SSH private key is invalid: use a PEM or OpenSSH key without a passphrase")
		}
		signers = append(signers, signer)
	}
	config := &ssh.ClientConfig{User: s.User, Auth: []ssh.AuthMethod{ssh.PublicKeys(signers...)}}
	if fips140.Enforced() { // the SSH library would prefer X25519 and its own GCM nonces, which FIPS 140-only mode rejects
		config.KeyExchanges = []string{ssh.KeyExchangeECDHP256, ssh.KeyExchangeECDHP384, ssh.KeyExchangeECDHP521}
		config.Ciphers = []string{ssh.CipherAES128CTR, ssh.CipherAES192CTR, ssh.CipherAES256CTR}
	}
	return config, nil
}

var errNoListedKeyType = egress.Errorf("the server has no host key of a type that known_hosts lists for it: verify its key and update known_hosts")

func handshakeError(err error, user string) error {
	if mismatch, ok := errors.AsType[*ssh.AlgorithmNegotiationError](err); ok && mismatch.What == "host key" {
		return errNoListedKeyType
	} else if ok {
		return egress.Errorf("the server supports none of the controller's SSH algorithms for %s", mismatch.What)
	}
	if strings.Contains(err.Error(), "unable to authenticate") { // the library has no type for this error
		return egress.Errorf("the server rejected the SSH key of user %.63q: give the key read access to the repository", user)
	}
	return egress.Sanitize(err, "SSH handshake")
}

type sshConnection struct {
	conn              net.Conn
	stopCloseOnCancel func() bool
	stdin             io.Writer
	stdout            io.Reader
	readStderr        func() []byte // blocks until the server closes stderr, then returns the text
}

func (c *sshConnection) start(address SSHAddress, config *ssh.ClientConfig) error {
	conn, channels, requests, err := ssh.NewClientConn(c.conn, address.Host, config)
	if err != nil {
		return err
	}
	session, err := ssh.NewClient(conn, channels, requests).NewSession()
	if err != nil {
		return err
	}
	_ = session.Setenv("GIT_PROTOCOL", requestV2) // if the server rejects the variable, it uses protocol version 0
	// Creating these pipes can fail only after session.Start, so the errors are ignored.
	c.stdin, _ = session.StdinPipe()
	c.stdout, _ = session.StdoutPipe()
	stderr, _ := session.StderrPipe()
	c.readStderr = sync.OnceValue(func() []byte {
		message, _ := io.ReadAll(io.LimitReader(stderr, maxMessageBytes))
		_, _ = io.Copy(io.Discard, stderr)
		return message
	})
	go c.readStderr() // drain stderr, or it could block stdout
	return session.Start(address.uploadPackCommand())
}

// Read reads the server's stdout. At EOF, it returns any text from stderr as a serverError.
func (c *sshConnection) Read(into []byte) (int, error) {
	n, err := c.stdout.Read(into)
	if errors.Is(err, io.EOF) && len(c.readStderr()) > 0 {
		err = serverError(c.readStderr())
	}
	return n, err
}

func (c *sshConnection) send(_ context.Context, request string) error {
	_, _ = io.WriteString(c.stdin, request) // a write fails if the server has exited; the next Read reports why
	return nil
}

func (c *sshConnection) Close() error {
	c.stopCloseOnCancel()
	return c.conn.Close()
}
