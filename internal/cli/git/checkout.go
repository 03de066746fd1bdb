package git

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"net/url"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"millrace/internal/cli/identity"
)

// A Checkout describes the commit that a work tree is on. What is unknown is empty.
type Checkout struct {
	ID                    string // see Client.ID
	Commit, Time          string
	Head                  string // differs from Commit if that is a generated commit of the changes
	Changed               bool   // the work tree differs from Head; only package worktree sets it
	Branch, DefaultBranch string
	URL                   string   // of origin, or else of the first remote
	Remotes               []string // the URLs of all remotes; see WebURL
}

// Checkout describes the work tree that contains c.Dir.
func (c Client) Checkout(ctx context.Context) (found Checkout) {
	remote := ""
	remotes, _ := c.Run(ctx, "remote", "--verbose") // outside a work tree, there are no remotes
	for line := range strings.Lines(remotes) {
		fields, address := append(strings.Fields(line), "", ""), ""
		if web := WebURL(fields[1]); web != nil {
			address, found.Remotes = web.String(), append(found.Remotes, web.String())
		}
		if remote == "" || remote != "origin" && fields[0] == "origin" {
			remote, found.URL = fields[0], address
		}
	}
	found.Commit, found.Time, _ = strings.Cut(c.Line(ctx, "log", "-1", "--no-show-signature", "--format=%H %ct"), " ")
	found.ID, found.Head = c.ID(ctx), found.Commit
	remoteRefs := "refs/remotes/" + remote + "/"
	found.Branch = strings.TrimPrefix(c.Line(ctx, "symbolic-ref", "HEAD"), "refs/heads/")
	found.DefaultBranch = strings.TrimPrefix(c.Line(ctx, "symbolic-ref", remoteRefs+"HEAD"), remoteRefs)
	if found.DefaultBranch == "" && remote != "" { // only git clone records it
		usual, _, _ := strings.Cut(c.Line(ctx, "for-each-ref", "--format=%(refname)", remoteRefs+"main", remoteRefs+"master"), "\n")
		found.DefaultBranch = strings.TrimPrefix(usual, remoteRefs)
	}
	return found
}

// ID returns the identity.Key of the work tree that contains c.Dir, or else of that directory.
func (c Client) ID(ctx context.Context) string {
	dir, _ := filepath.Abs(c.Dir) // git cannot run in a directory that these calls fail for
	dir, _ = filepath.EvalSymlinks(dir)
	return identity.Key(cmp.Or(c.Line(ctx, "rev-parse", "--show-toplevel"), dir))
}

// LocalBase is the name under which a local run gets the default branch, if the real name is unknown or could start a guarded task.
const LocalBase = "local-base"

// LocalBranch returns the name under which a local run gets the current branch. It hides the real name, which a guard may match even in part.
// Each checkout gets another name, so that a concurrency group for each branch does not hold the runs of two checkouts.
func (c Checkout) LocalBranch() string {
	return fmt.Sprintf("local-%.4x", sha256.Sum256([]byte(c.ID+c.Branch)))
}

// scpAddress matches git's short form of an SSH address, [USER@]HOST:PATH.
var scpAddress = regexp.MustCompile(`^((?:[^/:@]+@)?[^/:@]{2,}):([^/:].*|/[^/].*)$`)

var login = regexp.MustCompile(`://[^/@]*@`)

// WithoutLogin removes the user and the password from a URL. They may have the variables of a script, which WebURL cannot parse.
func WithoutLogin(address string) string { return login.ReplaceAllString(address, "://") }

// WebURL converts a git remote's address to an HTTP(S) URL without user, password, query or fragment. It returns nil for a
// local path. It also returns nil if an "@" follows the host, because the text before it may be a credential.
func WebURL(address string) *url.URL {
	parsed, err := url.Parse(scpAddress.ReplaceAllString(address, "ssh://$1/$2"))
	if err != nil || parsed.Host == "" || strings.Contains(parsed.Path+parsed.RawQuery+parsed.Fragment, "@") {
		return nil
	}
	web := &url.URL{Scheme: parsed.Scheme, Host: parsed.Host, Path: strings.TrimSuffix(path.Clean(cmp.Or(parsed.Path, "/")), ".git")}
	if web.Scheme != "http" && web.Scheme != "https" {
		web.Scheme, web.Host = "https", strings.TrimSuffix(parsed.Host, ":"+parsed.Port())
	}
	return web
}
