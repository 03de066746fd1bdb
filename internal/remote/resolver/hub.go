package resolver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/hashicorp/go-version"

	"millrace/internal/base/yamlread"
	"millrace/internal/network/egress"
)

// A hubPackage locates one package in the API of Artifact Hub or Tekton Hub.
type hubPackage struct {
	client                 egress.Client
	pathPrefix, pathSuffix string // the parts of the URL before and after the version
	semverComponents       int
}

// A hubResponse has the response fields of both Artifact Hub and Tekton Hub.
type hubResponse struct {
	AvailableVersions []hubVersion `json:"available_versions"`
	Data              struct {
		ManifestRaw string       `json:"manifestRaw"`
		Versions    []hubVersion `json:"versions"`
		YAML        string       `json:"yaml"`
	} `json:"data"`
}

type hubVersion struct {
	Version    string `json:"version"`
	Prerelease bool   `json:"prerelease"`
}

func (r *request) hubDownloadSpec() (downloadSpec, error) {
	name, wanted := r.params["name"], r.params["version"]
	if err := cmp.Or(r.requireParams("name", "version"),
		rejectPathTraversal(map[string]string{"name": name, "version": wanted, "catalog": r.params["catalog"]})); err != nil {
		return downloadSpec{}, err
	}
	h := hubPackage{client: r.httpClient("")}
	var servers []string
	var err error
	switch hubType := r.paramOrSetting("type", "default-type", "artifact"); {
	case !slices.Contains([]string{"task", "pipeline", "stepaction"}, r.kind):
		err = errors.New("param kind must be task, pipeline or stepaction")
	case hubType == "tekton":
		catalog := r.paramOrSetting("catalog", "default-tekton-hub-catalog", "Tekton")
		h.pathPrefix, h.pathSuffix, h.semverComponents = "/v1/resource/"+url.PathEscape(catalog)+"/"+r.kind+"/"+url.PathEscape(name), "/yaml", 2
		servers, err = r.hubServers("tekton-hub-urls", r.config.TektonHub)
	case hubType != "artifact":
		err = errors.New("param type must be artifact or tekton")
	case r.kind == "stepaction" && r.params["catalog"] == "":
		err = r.requireParams("catalog")
	default:
		catalog := r.paramOrSetting("catalog", "default-artifact-hub-"+r.kind+"-catalog", "tekton-catalog-"+r.kind+"s")
		h.pathPrefix, h.semverComponents = "/api/v1/packages/tekton-"+r.kind+"/"+url.PathEscape(catalog)+"/"+url.PathEscape(name), 3
		servers, err = r.hubServers("artifact-hub-urls", r.config.ArtifactHub)
	}
	if err != nil {
		return downloadSpec{}, err
	}
	return downloadSpec{host: hostOf(servers[0]), download: func(ctx context.Context) (fetchedDocument, error) {
		var failures error
		for _, server := range servers {
			doc, err := h.download(ctx, strings.TrimRight(server, "/")+h.pathPrefix, wanted)
			if err == nil {
				return doc, nil
			}
			failures = errors.Join(failures, err)
		}
		return fetchedDocument{}, failures
	}}, nil
}

// hubServers returns at least one server, in the order in which to try them.
func (r *request) hubServers(key, fallback string) ([]string, error) {
	var servers []string
	if err := yamlread.Decode([]byte(r.settings.data[key]), &servers); err != nil {
		if invalid, ok := errors.AsType[*yamlread.Error](err); ok {
			err = errors.New(invalid.Redacted()) // redact the error, because the URLs may hold credentials
		}
		return nil, fmt.Errorf("ConfigMap %s: %s must be a YAML list of URLs: %w", r.settings.configMapName, key, err)
	}
	if r.params["url"] != "" || len(servers) == 0 {
		servers = []string{cmp.Or(r.params["url"], fallback)}
	}
	for _, server := range servers {
		if _, err := egress.ParseURL(server); err != nil {
			return nil, fmt.Errorf("invalid hub URL in param url or in key %s of ConfigMap %s: %w", key, r.settings.configMapName, err)
		}
	}
	return servers, nil
}

func (h hubPackage) download(ctx context.Context, packageURL, wantedVersion string) (fetchedDocument, error) {
	if constraint, err := version.NewConstraint(wantedVersion); err == nil { // a version that does not parse as a constraint is requested as written
		if wantedVersion, err = h.highestVersion(ctx, packageURL, constraint); err != nil {
			return fetchedDocument{}, err
		}
	}
	packageURL += "/" + url.PathEscape(wantedVersion) + h.pathSuffix
	var reply hubResponse
	if err := h.client.GetJSON(ctx, packageURL, maxAPIResponseBytes, &reply); err != nil {
		return fetchedDocument{}, err
	}
	return documentFromURL(packageURL, []byte(cmp.Or(reply.Data.ManifestRaw, reply.Data.YAML))), nil
}

func (h hubPackage) highestVersion(ctx context.Context, packageURL string, constraint version.Constraints) (string, error) {
	var reply hubResponse
	if err := h.client.GetJSON(ctx, packageURL, maxAPIResponseBytes, &reply); err != nil {
		return "", err
	}
	var best *version.Version
	for _, listed := range slices.Concat(reply.AvailableVersions, reply.Data.Versions) {
		if listed.Prerelease || len(listed.Version) > maxParamBytes {
			continue
		}
		if v, err := version.NewVersion(listed.Version); err == nil && constraint.Check(v) && (best == nil || v.GreaterThan(best)) {
			best = v
		}
	}
	if best == nil {
		return "", fmt.Errorf("no version found for constraint %s", constraint)
	}
	return strings.Join(strings.SplitN(best.String(), ".", 3)[:h.semverComponents], "."), nil // best.String() always has at least three parts
}
