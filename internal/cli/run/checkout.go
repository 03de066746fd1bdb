package run

import (
	"cmp"
	"context"
	"maps"
	"net/url"
	"os/exec"
	"path"
	"regexp"
	"strings"
)

// A checkout is a directory in a git work tree.
type checkout string

// output returns the first line that a git command prints. It returns "" if the command fails, as it
// does outside a work tree or without git.
func (c checkout) output(ctx context.Context, args ...string) string {
	cmd := exec.CommandContext(ctx, "git", args...)
	cmd.Dir = string(c)
	out, err := cmd.Output()
	if err != nil {
		return ""
	}
	line, _, _ := strings.Cut(string(out), "\n")
	return strings.TrimSpace(line)
}

// placeholders returns values for Pipelines-as-Code placeholders, such as {{ revision }}, taken from the git checkout.
func (c checkout) placeholders(ctx context.Context) map[string]string {
	revision := c.output(ctx, "rev-parse", "--verify", "HEAD")
	if revision == "" {
		return map[string]string{}
	}
	branch := strings.TrimPrefix(c.output(ctx, "symbolic-ref", "HEAD"), "refs/heads/")
	remote := "origin"
	address := c.output(ctx, "remote", "get-url", remote)
	if address == "" {
		remote = c.output(ctx, "remote")
		address = c.output(ctx, "remote", "get-url", "--", remote)
	}
	remoteRefs := "refs/remotes/" + remote + "/"
	values := map[string]string{
		"revision": revision, "source_branch": branch,
		"target_branch": strings.TrimPrefix(c.output(ctx, "symbolic-ref", remoteRefs+"HEAD"), remoteRefs),
	}
	if repo := webURL(address); repo != nil {
		owner, name := path.Split(strings.ToLower(repo.Path))
		values["repo_url"], values["source_url"] = repo.String(), repo.String()
		values["repo_owner"], values["repo_name"] = strings.Trim(owner, "/"), name
	}
	maps.DeleteFunc(values, func(_, value string) bool { return value == "" })
	values["git_tag"] = c.output(ctx, "tag", "--points-at", "HEAD") // empty without a tag, as in Pipelines-as-Code
	return values
}

// scpAddress matches git's short form of an SSH address, [USER@]HOST:PATH.
var scpAddress = regexp.MustCompile(`^((?:[^/:@]+@)?[^/:@]{2,}):([^/:].*|/[^/].*)$`)

// webURL converts a git remote's address to an HTTP(S) URL without user, password, query or fragment. It returns nil for a
// local path. It also returns nil if an "@" follows the host, because the text before it may be a credential.
func webURL(address string) *url.URL {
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

// commitFacts holds what a clone task reports about its checkout. A fact that is unknown is empty.
type commitFacts struct{ commit, time, branch, url string }

func (c checkout) facts(ctx context.Context) commitFacts {
	values := c.placeholders(ctx)
	facts := commitFacts{commit: values["revision"], branch: values["source_branch"], url: values["repo_url"]}
	if strings.Contains(facts.branch, "$") { // it could start a variable
		facts.branch = ""
	}
	facts.time = c.output(ctx, "log", "-1", "--no-show-signature", "--format=%ct")
	return facts
}

// remotes returns the URLs of the git remotes, in the form of webURL.
func (c checkout) remotes(ctx context.Context) (urls []string) {
	cmd := exec.CommandContext(ctx, "git", "remote", "--verbose")
	cmd.Dir = string(c)
	out, _ := cmd.Output() // outside a work tree, there are no remotes
	for word := range strings.FieldsSeq(string(out)) {
		if address := webURL(word); address != nil {
			urls = append(urls, address.String())
		}
	}
	return urls
}
