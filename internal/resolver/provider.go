package resolver

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"millrace/internal/egress"
)

// A provider is one repository in the REST API of a git host.
type provider struct {
	repository string // the repository's API URL
	commits    string // path below repository, to be followed by a revision
	file       func(commit string) string
	raw        bool   // the file endpoint returns the content, not JSON
	scheme     string // the scheme of the Authorization header
}

func (r *request) providerJob(ctx context.Context, revision, path string) (job, error) {
	org, repo := r.value("org", "default-org", ""), r.params["repo"]
	if org == "" {
		return job{}, errors.New("'org' is required when 'repo' is specified")
	}
	if err := checkSegments(map[string]string{"org": org, "repo": repo}); err != nil {
		return job{}, err
	}
	scmType := r.value("scmType", "scm-type", "github")
	server := apiServer(scmType, r.value("serverURL", "server-url", ""))
	p, err := newProvider(scmType, server, org, repo, path)
	if err != nil {
		return job{}, err
	}
	token, err := r.providerToken(ctx, server)
	return job{pinned: commitPattern.MatchString(revision), credentials: token, host: hostOf(server), download: func(ctx context.Context) (document, error) {
		return p.download(ctx, r.client(p.scheme+" "+token), revision, path)
	}}, err
}

// providerToken returns the run's token, or the operator's if server is the configured
// one. It compares effective servers, because scmType alone can select another host.
func (r *request) providerToken(ctx context.Context, server string) (string, error) {
	s := r.settings
	switch name := s.get("api-token-secret-name"); {
	case r.params["token"] != "":
		return r.secretValue(ctx, r.namespace, r.params["token"], cmp.Or(r.params["tokenKey"], "token"))
	case name == "":
		return "", fmt.Errorf("param repo needs an API token: set param token, or api-token-secret-name in %s", s.name)
	case server != apiServer(cmp.Or(s.get("scm-type"), "github"), s.get("server-url")):
		return "", errors.New("a custom serverURL or scmType requires param token: the operator's token is sent only to its configured server")
	default:
		return r.secretValue(ctx, cmp.Or(s.get("api-token-secret-namespace"), r.config.Namespace), name, cmp.Or(s.get("api-token-secret-key"), "token"))
	}
}

// apiServer returns the base URL of a provider's API. server may be empty.
func apiServer(scmType, server string) string {
	server = strings.TrimRight(server, "/")
	switch {
	case scmType == "github" && (server == "" || server == "https://github.com" || server == "https://api.github.com"):
		return "https://api.github.com"
	case scmType == "github" && !strings.Contains(server, "/api/"):
		return server + "/api/v3"
	case scmType == "gitlab" && server == "":
		return "https://gitlab.com"
	case (scmType == "bitbucketcloud" || scmType == "bitbucket") && (server == "" || server == "https://bitbucket.org"):
		return "https://api.bitbucket.org"
	default:
		return server
	}
}

func newProvider(scmType, server, org, repo, path string) (provider, error) {
	org, repo = url.PathEscape(org), url.PathEscape(repo)
	escaped := (&url.URL{Path: path}).EscapedPath()
	p := provider{scheme: "Bearer", commits: "/commits/", file: func(commit string) string { return "/contents/" + escaped + "?ref=" + commit }}
	switch scmType {
	case "github":
		p.repository = server + "/repos/" + org + "/" + repo
	case "gitea":
		p.repository, p.commits, p.scheme = server+"/api/v1/repos/"+org+"/"+repo, "/git/commits/", "token"
	case "gitlab":
		p.repository, p.commits = server+"/api/v4/projects/"+org+"%2F"+repo, "/repository/commits/"
		p.file = func(commit string) string { return "/repository/files/" + url.PathEscape(path) + "?ref=" + commit }
	case "bitbucketserver", "stash":
		p.repository, p.raw = server+"/rest/api/1.0/projects/"+org+"/repos/"+repo, true
		p.file = func(commit string) string { return "/raw/" + escaped + "?at=" + commit }
	case "bitbucketcloud", "bitbucket":
		p.repository, p.commits, p.raw = server+"/2.0/repositories/"+org+"/"+repo, "/commit/", true
		p.file = func(commit string) string { return "/src/" + commit + "/" + escaped }
	default:
		return p, fmt.Errorf("scmType %q is not supported: use github, gitlab, gitea, bitbucketserver or bitbucketcloud", scmType)
	}
	if _, err := egress.ParseURL(server); err != nil {
		return p, fmt.Errorf("param serverURL %w", err)
	}
	return p, nil
}

// download reads the file at the resolved commit, so the two agree even if a branch moves.
func (p provider) download(ctx context.Context, client egress.Client, revision, path string) (document, error) {
	var reply struct {
		SHA  string `json:"sha"`  // GitHub, Gitea
		ID   string `json:"id"`   // GitLab, Bitbucket Server
		Hash string `json:"hash"` // Bitbucket Cloud
	}
	if err := client.GetJSON(ctx, p.repository+p.commits+url.PathEscape(revision), maxAPIBytes, &reply); err != nil {
		return document{}, fmt.Errorf("find revision %q: %w", revision, err)
	}
	commit := cmp.Or(reply.SHA, reply.ID, reply.Hash)
	if !commitPattern.MatchString(commit) {
		return document{}, errors.New("the server returned no commit hash: check serverURL and scmType")
	}
	data, err := p.content(ctx, client, commit)
	if err != nil {
		return document{}, fmt.Errorf("read file %q: %w", path, err)
	}
	cloneURL, err := p.cloneURL(ctx, client)
	return gitDocument(data, cloneURL, commit, path), err
}

func (p provider) content(ctx context.Context, client egress.Client, commit string) ([]byte, error) {
	address := p.repository + p.file(commit)
	if p.raw {
		return client.Get(ctx, address, maxDocumentBytes)
	}
	var reply struct {
		Content string `json:"content"`
	}
	if err := client.GetJSON(ctx, address, maxAPIBytes, &reply); err != nil {
		return nil, err
	}
	data, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(reply.Content, "=\r\n"))
	if err != nil || len(data) == 0 {
		return nil, errors.New("the server returned no content: the file may be empty or too large for its API")
	}
	return data, nil
}

func (p provider) cloneURL(ctx context.Context, client egress.Client) (string, error) {
	var reply struct {
		CloneURL string `json:"clone_url"`        // GitHub, Gitea
		HTTPURL  string `json:"http_url_to_repo"` // GitLab
		Links    struct {
			Clone []struct {
				Href string `json:"href"`
			} `json:"clone"`
		} `json:"links"` // Bitbucket
	}
	if err := client.GetJSON(ctx, p.repository, maxAPIBytes, &reply); err != nil {
		return "", err
	}
	address := cmp.Or(reply.CloneURL, reply.HTTPURL)
	for _, link := range reply.Links.Clone {
		if strings.HasPrefix(link.Href, "http") {
			address = link.Href
		}
	}
	u, err := egress.ParseURL(address)
	if err != nil || len(address) > maxParamBytes {
		return "", errors.New("the server returned no clone URL: check serverURL and scmType")
	}
	u.User = nil
	return u.String(), nil
}
