package resolver

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"millrace/internal/network/egress"
)

// A providerRepo describes how to read a repository through a git host's REST API, such as
// GitHub's.
type providerRepo struct {
	repositoryURL  string
	commitsPath    string // appended to repositoryURL, and followed by a revision
	filePath       func(commit string) string
	returnsRawFile bool   // the file endpoint returns the raw content, not JSON
	authScheme     string // the scheme of the Authorization header
}

func (r *request) providerDownloadSpec(ctx context.Context, revision, path string) (downloadSpec, error) {
	org, repo := r.paramOrSetting("org", "default-org", ""), r.params["repo"]
	if org == "" {
		return downloadSpec{}, errors.New("'org' is required when 'repo' is specified")
	}
	if err := rejectPathTraversal(map[string]string{"org": org, "repo": repo}); err != nil {
		return downloadSpec{}, err
	}
	scmType := r.paramOrSetting("scmType", "scm-type", "github")
	server := providerBaseURL(scmType, r.paramOrSetting("serverURL", "server-url", ""))
	p, err := newProviderRepo(scmType, server, org, repo, path)
	if err != nil {
		return downloadSpec{}, err
	}
	token, err := r.providerToken(ctx, server)
	return downloadSpec{immutable: commitPattern.MatchString(revision), credentials: token, host: hostOf(server),
		download: func(ctx context.Context) (fetchedDocument, error) {
			return p.download(ctx, r.httpClient(p.authScheme+" "+token), revision, path)
		}}, err
}

// providerToken returns the API token that the run specifies, or else the operator's token, which
// is sent only to the server in the ConfigMap. It compares API base URLs rather than the serverURL
// param, because a run can also select another host by setting only scmType.
func (r *request) providerToken(ctx context.Context, server string) (string, error) {
	s := r.settings
	switch name := s.get("api-token-secret-name"); {
	case r.params["token"] != "":
		return r.secretValue(ctx, r.namespace, r.params["token"], cmp.Or(r.params["tokenKey"], "token"))
	case name == "":
		return "", fmt.Errorf("param repo needs an API token: set param token, or api-token-secret-name in %s", s.configMapName)
	case server != providerBaseURL(cmp.Or(s.get("scm-type"), "github"), s.get("server-url")):
		return "", errors.New("a custom serverURL or scmType requires param token: the operator's token is sent only to its configured server")
	default:
		return r.secretValue(ctx, cmp.Or(s.get("api-token-secret-namespace"), s.namespace), name, cmp.Or(s.get("api-token-secret-key"), "token"))
	}
}

// providerBaseURL returns the base URL of a git host's API. An empty server selects the public
// host.
func providerBaseURL(scmType, server string) string {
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

func newProviderRepo(scmType, server, org, repo, path string) (providerRepo, error) {
	org, repo = url.PathEscape(org), url.PathEscape(repo)
	escaped := (&url.URL{Path: path}).EscapedPath()
	p := providerRepo{authScheme: "Bearer", commitsPath: "/commits/", filePath: func(commit string) string { return "/contents/" + escaped + "?ref=" + commit }}
	switch scmType {
	case "github":
		p.repositoryURL = server + "/repos/" + org + "/" + repo
	case "gitea":
		p.repositoryURL, p.commitsPath, p.authScheme = server+"/api/v1/repos/"+org+"/"+repo, "/git/commits/", "token"
	case "gitlab":
		p.repositoryURL, p.commitsPath = server+"/api/v4/projects/"+org+"%2F"+repo, "/repository/commits/"
		p.filePath = func(commit string) string { return "/repository/files/" + url.PathEscape(path) + "?ref=" + commit }
	case "bitbucketserver", "stash":
		p.repositoryURL, p.returnsRawFile = server+"/rest/api/1.0/projects/"+org+"/repos/"+repo, true
		p.filePath = func(commit string) string { return "/raw/" + escaped + "?at=" + commit }
	case "bitbucketcloud", "bitbucket":
		p.repositoryURL, p.commitsPath, p.returnsRawFile = server+"/2.0/repositories/"+org+"/"+repo, "/commit/", true
		p.filePath = func(commit string) string { return "/src/" + commit + "/" + escaped }
	default:
		return p, fmt.Errorf("scmType %q is not supported: use github, gitlab, gitea, bitbucketserver or bitbucketcloud", scmType)
	}
	if _, err := egress.ParseURL(server); err != nil {
		return p, fmt.Errorf("param serverURL %w", err)
	}
	return p, nil
}

// download resolves the revision to a commit and then reads the file at that commit, so the
// reported commit matches the content even if the branch moves.
func (p providerRepo) download(ctx context.Context, client egress.Client, revision, path string) (fetchedDocument, error) {
	var reply struct {
		SHA  string `json:"sha"`  // set by GitHub and Gitea
		ID   string `json:"id"`   // set by GitLab and Bitbucket Server
		Hash string `json:"hash"` // set by Bitbucket Cloud
	}
	if err := client.GetJSON(ctx, p.repositoryURL+p.commitsPath+url.PathEscape(revision), maxAPIResponseBytes, &reply); err != nil {
		return fetchedDocument{}, fmt.Errorf("find revision %q: %w", revision, err)
	}
	commit := cmp.Or(reply.SHA, reply.ID, reply.Hash)
	if !commitPattern.MatchString(commit) {
		return fetchedDocument{}, errors.New("the server returned no commit hash: check serverURL and scmType")
	}
	data, err := p.getFileContent(ctx, client, commit)
	if err != nil {
		return fetchedDocument{}, fmt.Errorf("read file %q: %w", path, err)
	}
	cloneURL, err := p.getCloneURL(ctx, client)
	return documentFromGit(data, cloneURL, commit, path), err
}

func (p providerRepo) getFileContent(ctx context.Context, client egress.Client, commit string) ([]byte, error) {
	address := p.repositoryURL + p.filePath(commit)
	if p.returnsRawFile {
		return client.Get(ctx, address, maxDocumentBytes)
	}
	var reply struct {
		Content string `json:"content"`
	}
	if err := client.GetJSON(ctx, address, maxAPIResponseBytes, &reply); err != nil {
		return nil, err
	}
	data, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(reply.Content, "=\r\n"))
	if err != nil || len(data) == 0 {
		return nil, errors.New("the server returned no content: the file may be empty or too large for its API")
	}
	return data, nil
}

func (p providerRepo) getCloneURL(ctx context.Context, client egress.Client) (string, error) {
	var reply struct {
		CloneURL string `json:"clone_url"`        // set by GitHub and Gitea
		HTTPURL  string `json:"http_url_to_repo"` // set by GitLab
		Links    struct {
			Clone []struct {
				Href string `json:"href"`
			} `json:"clone"`
		} `json:"links"` // set by Bitbucket
	}
	if err := client.GetJSON(ctx, p.repositoryURL, maxAPIResponseBytes, &reply); err != nil {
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
