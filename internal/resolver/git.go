package resolver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"millrace/crds"
	"millrace/internal/egress"
	"millrace/internal/resolver/git"
)

var commitPattern = regexp.MustCompile(`^([0-9a-fA-F]{40}|[0-9a-fA-F]{64})$`)

func (r *request) gitJob(ctx context.Context) (job, error) {
	path, revision := strings.TrimLeft(r.params["pathInRepo"], "/"), r.value("revision", "default-revision", "main")
	switch err := cmp.Or(r.require("pathInRepo"), checkSegments(map[string]string{"pathInRepo": path, "revision": revision})); {
	case err != nil:
		return job{}, err
	case strings.HasPrefix(revision, "-"):
		return job{}, fmt.Errorf("invalid revision %q: must not begin with '-'", revision)
	case r.params["repo"] == "":
		return r.cloneJob(ctx, revision, path)
	case r.params["url"] != "":
		return job{}, errors.New("cannot specify both 'url' and 'repo'")
	default:
		return r.providerJob(ctx, revision, path)
	}
}

func (r *request) cloneJob(ctx context.Context, revision, path string) (job, error) {
	address := r.value("url", "default-url", "")
	if address == "" && cmp.Or(r.params["configKey"], "default") == "default" {
		address = "https://github.com/tektoncd/catalog.git"
	}
	file := &gitFile{address: address, revision: revision, path: path}
	j := job{pinned: commitPattern.MatchString(revision), file: file}
	if parsed, ok := git.ParseSSH(address); ok {
		remote, err := r.sshRemote(ctx, parsed)
		file.remote, j.host, j.credentials = remote, parsed.Host, hashOf(remote.Keys, remote.KnownHosts)
		return j, err
	}
	repository, err := egress.ParseURL(address)
	if err != nil {
		return job{}, fmt.Errorf("param url %w, ssh://host/path or user@host:path; other transports need an external git resolver (--resolvers=git)", err)
	}
	var token string
	if secret := r.params["gitToken"]; secret != "" {
		token, err = r.secretValue(ctx, r.namespace, secret, cmp.Or(r.params["gitTokenKey"], "token"))
	}
	file.remote, j.host, j.credentials = git.HTTP{Transport: r.config.Transport, URL: repository, Token: token}, hostOf(address), token
	return j, err
}

func gitDocument(data []byte, cloneURL, commit, path string) document {
	return document{data, &crds.RefSource{URI: "git+" + cloneURL, Digest: map[string]string{"sha1": commit}, EntryPoint: path}}
}
