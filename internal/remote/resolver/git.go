package resolver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"millrace/crds"
	"millrace/internal/network/egress"
	"millrace/internal/remote/resolver/git"
)

var commitPattern = regexp.MustCompile(`^([0-9a-fA-F]{40}|[0-9a-fA-F]{64})$`)

func (r *request) gitDownloadSpec(ctx context.Context) (downloadSpec, error) {
	path, revision := strings.TrimLeft(r.params["pathInRepo"], "/"), r.paramOrSetting("revision", "default-revision", "main")
	switch err := cmp.Or(r.requireParams("pathInRepo"), rejectPathTraversal(map[string]string{"pathInRepo": path, "revision": revision})); {
	case err != nil:
		return downloadSpec{}, err
	case strings.HasPrefix(revision, "-"):
		return downloadSpec{}, fmt.Errorf("invalid revision %q: must not begin with '-'", revision)
	case r.params["repo"] == "":
		return r.gitCloneSpec(ctx, revision, path)
	case r.params["url"] != "":
		return downloadSpec{}, errors.New("cannot specify both 'url' and 'repo'")
	default:
		return r.providerDownloadSpec(ctx, revision, path)
	}
}

func (r *request) gitCloneSpec(ctx context.Context, revision, path string) (downloadSpec, error) {
	address := r.paramOrSetting("url", "default-url", "")
	if address == "" && cmp.Or(r.params["configKey"], "default") == "default" {
		address = "https://github.com/tektoncd/catalog.git"
	}
	file := &gitFile{repositoryURL: address, revision: revision, path: path}
	spec := downloadSpec{immutable: commitPattern.MatchString(revision), gitFile: file}
	if parsed, ok := git.ParseSSH(address); ok {
		remote, err := r.sshRemote(ctx, parsed)
		file.remote, spec.host, spec.credentials = remote, parsed.Host, hashOf(remote.Keys, remote.KnownHosts)
		return spec, err
	}
	repository, err := egress.ParseURL(address)
	if err != nil {
		return downloadSpec{}, fmt.Errorf("param url %w, ssh://host/path or user@host:path; other transports need an external git resolver (--resolvers=git)",
			err)
	}
	var token string
	if secret := r.params["gitToken"]; secret != "" {
		token, err = r.secretValue(ctx, r.namespace, secret, cmp.Or(r.params["gitTokenKey"], "token"))
	}
	file.remote, spec.host, spec.credentials = git.HTTP{Transport: r.config.Transport, URL: repository, Token: token}, hostOf(address), token
	return spec, err
}

func documentFromGit(data []byte, cloneURL, commit, path string) fetchedDocument {
	return fetchedDocument{data, &crds.RefSource{URI: "git+" + cloneURL, Digest: map[string]string{"sha1": commit}, EntryPoint: path}}
}
