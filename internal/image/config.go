package main

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

type buildConfig struct {
	outDir    string // the directory of the OCI layout
	version   string
	revision  string // the source commit, for an image label; optional
	sourceURL string // the source URL, for an image label; optional
	tag       string
	moduleDir string // the root directory of the millrace module
	caBundle  string // the path of the CA bundle; defaults to the host's bundle
	platforms []v1.Platform
	timestamp time.Time // the timestamp of all files and layers
}

func parsePlatforms(list string) ([]v1.Platform, error) {
	var platforms []v1.Platform
	for name := range strings.SplitSeq(list, ",") {
		p, err := v1.ParsePlatform(name)
		if err != nil {
			return nil, fmt.Errorf("platform %q: %w", name, err)
		}
		if p.OS != "linux" || p.Architecture == "" {
			return nil, fmt.Errorf("platform %q: must be linux/ARCHITECTURE, since the entrypoint needs Linux", name)
		}
		platforms = append(platforms, *p)
	}
	return platforms, nil
}

// sourceDate parses SOURCE_DATE_EPOCH, as defined by reproducible-builds.org.
func sourceDate(seconds string) (time.Time, error) {
	if seconds == "" {
		return time.Unix(0, 0).UTC(), nil
	}
	n, err := strconv.ParseInt(seconds, 10, 64)
	if err != nil {
		return time.Time{}, fmt.Errorf("SOURCE_DATE_EPOCH: %w", err)
	}
	return time.Unix(n, 0).UTC(), nil
}
