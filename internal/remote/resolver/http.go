package resolver

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/sha512"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"millrace/crds"
	"millrace/internal/network/egress"
)

const maxHTTPBytes = 1 << 20

var digestPattern = regexp.MustCompile(`^(sha256:[0-9a-f]{64}|sha512:[0-9a-f]{128})$`)

func (r *request) httpDownloadSpec(ctx context.Context) (downloadSpec, error) {
	address, digest := r.params["url"], strings.ToLower(r.params["digest"])
	if _, err := egress.ParseURL(address); err != nil {
		return downloadSpec{}, fmt.Errorf("param url %w", err)
	}
	if digest != "" && !digestPattern.MatchString(digest) {
		return downloadSpec{}, errors.New("param digest must be sha256: with 64 hex digits or sha512: with 128")
	}
	authorization, err := r.basicAuth(ctx)
	return downloadSpec{immutable: digest != "", credentials: authorization, host: hostOf(address),
		download: func(ctx context.Context) (fetchedDocument, error) {
			data, err := r.httpClient(authorization).Get(ctx, address, maxHTTPBytes)
			if err != nil {
				return fetchedDocument{}, err
			}
			if digest != "" && digest != fmt.Sprintf("sha256:%x", sha256.Sum256(data)) && digest != fmt.Sprintf("sha512:%x", sha512.Sum512(data)) {
				return fetchedDocument{}, errors.New("the content does not match param digest: check the URL, or update the digest")
			}
			return documentFromURL(address, data), nil
		}}, err
}

func (r *request) basicAuth(ctx context.Context) (string, error) {
	user, secret := r.params["http-username"], r.params["http-password-secret"]
	if user == "" && secret == "" {
		return "", nil
	}
	if err := r.requireParams("http-username", "http-password-secret"); err != nil {
		return "", err
	}
	password, err := r.secretValue(ctx, r.namespace, secret, cmp.Or(r.params["http-password-secret-key"], "password"))
	return egress.Basic(user, password), err
}

func documentFromURL(address string, data []byte) fetchedDocument {
	return fetchedDocument{data, &crds.RefSource{URI: address, Digest: map[string]string{"sha256": fmt.Sprintf("%x", sha256.Sum256(data))}}}
}
