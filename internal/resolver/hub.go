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

	"millrace/internal/egress"
	"millrace/internal/yamlread"
)

// A hub is one package in the API of Artifact Hub or Tekton Hub.
type hub struct {
	client       egress.Client
	path, suffix string // the parts of the URL before and after the version
	versionParts int
}

// A hubReply has the fields of both APIs.
type hubReply struct {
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

func (r *request) hubJob() (job, error) {
	name, wanted := r.params["name"], r.params["version"]
	if err := cmp.Or(r.require("name", "version"), checkSegments(map[string]string{"name": name, "version": wanted, "catalog": r.params["catalog"]})); err != nil {
		return job{}, err
	}
	h := hub{client: r.client("")}
	var servers []string
	var err error
	switch hubType := r.value("type", "default-type", "artifact"); {
	case !slices.Contains([]string{"task", "pipeline", "stepaction"}, r.kind):
		err = errors.New("param kind must be task, pipeline or stepaction")
	case hubType == "tekton":
		catalog := r.value("catalog", "default-tekton-hub-catalog", "Tekton")
		h.path, h.suffix, h.versionParts = "/v1/resource/"+url.PathEscape(catalog)+"/"+r.kind+"/"+url.PathEscape(name), "/yaml", 2
		servers, err = r.hubServers("tekton-hub-urls", r.config.TektonHub)
	case hubType != "artifact":
		err = errors.New("param type must be artifact or tekton")
	case r.kind == "stepaction" && r.params["catalog"] == "":
		err = r.require("catalog")
	default:
		catalog := r.value("catalog", "default-artifact-hub-"+r.kind+"-catalog", "tekton-catalog-"+r.kind+"s")
		h.path, h.versionParts = "/api/v1/packages/tekton-"+r.kind+"/"+url.PathEscape(catalog)+"/"+url.PathEscape(name), 3
		servers, err = r.hubServers("artifact-hub-urls", r.config.ArtifactHub)
	}
	if err != nil {
		return job{}, err
	}
	return job{host: hostOf(servers[0]), download: func(ctx context.Context) (document, error) {
		var failures error
		for _, server := range servers {
			doc, err := h.download(ctx, strings.TrimRight(server, "/")+h.path, wanted)
			if err == nil {
				return doc, nil
			}
			failures = errors.Join(failures, err)
		}
		return document{}, failures
	}}, nil
}

// hubServers returns at least one server, in the order in which to try them.
func (r *request) hubServers(key, fallback string) ([]string, error) {
	var servers []string
	if err := yamlread.Decode([]byte(r.settings.data[key]), &servers); err != nil {
		if invalid, ok := errors.AsType[*yamlread.Error](err); ok {
			err = errors.New(invalid.Redacted()) // the URLs may hold credentials
		}
		return nil, fmt.Errorf("ConfigMap %s: %s must be a YAML list of URLs: %w", r.settings.name, key, err)
	}
	if r.params["url"] != "" || len(servers) == 0 {
		servers = []string{cmp.Or(r.params["url"], fallback)}
	}
	for _, server := range servers {
		if _, err := egress.ParseURL(server); err != nil {
			return nil, fmt.Errorf("param url, or each entry of %s in %s, %w", key, r.settings.name, err)
		}
	}
	return servers, nil
}

func (h hub) download(ctx context.Context, address, wanted string) (document, error) {
	if constraint, err := version.NewConstraint(wanted); err == nil { // anything else is a literal version
		if wanted, err = h.highestVersion(ctx, address, constraint); err != nil {
			return document{}, err
		}
	}
	address += "/" + url.PathEscape(wanted) + h.suffix
	var reply hubReply
	if err := h.client.GetJSON(ctx, address, maxAPIBytes, &reply); err != nil {
		return document{}, err
	}
	return documentAt(address, []byte(cmp.Or(reply.Data.ManifestRaw, reply.Data.YAML))), nil
}

func (h hub) highestVersion(ctx context.Context, address string, constraint version.Constraints) (string, error) {
	var reply hubReply
	if err := h.client.GetJSON(ctx, address, maxAPIBytes, &reply); err != nil {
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
	return strings.Join(strings.SplitN(best.String(), ".", 3)[:h.versionParts], "."), nil // String returns at least three version parts
}
