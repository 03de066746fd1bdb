package resolver

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/apimachinery/pkg/util/validation"

	"millrace/internal/engine/resolution"
	"millrace/internal/network/egress"
)

// A request holds the params of one remote reference, such as a taskRef, and its resolver's
// settings.
type request struct {
	config    Config
	resolver  string
	namespace string // the run's namespace
	kind      string // the referenced kind in lower case, such as "task"
	params    map[string]string
	settings  settings

	run         types.UID
	recentReads *cache.Expiring
}

func (s *Service) newRequest(ctx context.Context, q resolution.Query) (*request, error) {
	r := &request{config: s.config, resolver: q.Ref.Resolver, namespace: q.Run.GetNamespace(), run: q.Run.GetUID(), recentReads: s.recentReads}
	flags, err := s.loadSettings(ctx, featureFlagsConfigMap)
	if err = cmp.Or(err, checkEnabled(flags, r.resolver)); err != nil {
		return nil, err
	}
	if r.params, err = paramValues(q.Ref); err != nil {
		return nil, err
	}
	r.kind = strings.ToLower(cmp.Or(r.params["kind"], q.Kind))
	r.settings, err = s.loadSettings(ctx, map[string]string{
		"git": gitConfigMap, "bundles": "bundleresolver-config", "http": "http-resolver-config", "hub": "hubresolver-config",
	}[r.resolver])
	if err != nil {
		return nil, err
	}
	if r.resolver == "git" {
		r.settings, err = r.settings.profile(cmp.Or(r.params["configKey"], "default"))
	}
	return r, err
}

// newDownloadSpec validates the request's params and reads the credentials that they name.
func (r *request) newDownloadSpec(ctx context.Context) (downloadSpec, error) {
	switch r.resolver {
	case "git":
		return r.gitDownloadSpec(ctx)
	case "bundles":
		return r.bundleDownloadSpec(ctx)
	case "hub":
		return r.hubDownloadSpec()
	default:
		return r.httpDownloadSpec(ctx)
	}
}

// paramOrSetting returns the first non-empty value of the param, the ConfigMap setting and
// fallback.
func (r *request) paramOrSetting(param, setting, fallback string) string {
	return cmp.Or(r.params[param], r.settings.get(setting), fallback)
}

func (r *request) requireParams(params ...string) error {
	if missing := slices.DeleteFunc(params, func(name string) bool { return r.params[name] != "" }); len(missing) > 0 {
		return fmt.Errorf("missing required params: %s", strings.Join(missing, ", "))
	}
	return nil
}

func (r *request) httpClient(authorization string) egress.Client {
	return egress.Client{Transport: r.config.Transport, Authorization: authorization}
}

// secretValue returns one value of a Secret, without trailing newlines.
func (r *request) secretValue(ctx context.Context, namespace, name, key string) (string, error) {
	data, err := r.secretData(ctx, namespace, name)
	if err != nil {
		return "", err
	}
	value, ok := data[key]
	if !ok {
		return "", fmt.Errorf("cannot read the key %q of the Secret %s/%s: check that the Secret exists and has that key", key, namespace, name)
	}
	return strings.TrimRight(string(value), "\r\n"), nil
}

// secretData returns no keys for a Secret that does not exist, so that a run's error does not reveal which Secrets a namespace has.
func (r *request) secretData(ctx context.Context, namespace, name string) (map[string][]byte, error) {
	secret, err := r.getSecret(ctx, namespace, name)
	if apierrors.IsNotFound(err) {
		return map[string][]byte{}, nil
	} else if err != nil {
		return nil, err
	}
	return secret.Data, nil
}

func (r *request) getSecret(ctx context.Context, namespace, name string) (*corev1.Secret, error) {
	secret, err := getObject(ctx, r, r.config.Core.Secrets(namespace).Get, "Secret", namespace, name)
	if err != nil {
		return nil, fmt.Errorf("namespace %s: %w", namespace, err)
	}
	return secret, nil
}

// hostOf returns the host and port of a URL, or "" if it is invalid.
func hostOf(address string) string {
	u, err := egress.ParseURL(address)
	if err != nil {
		return ""
	}
	return strings.ToLower(u.Host)
}

// getObject validates name, which may come from a user's param, and gets that Kubernetes object.
func getObject[T any](ctx context.Context, r *request, get func(context.Context, string, metav1.GetOptions) (*T, error), kind, namespace, name string,
) (*T, error) {
	if len(validation.IsDNS1123Subdomain(name)) > 0 {
		return nil, fmt.Errorf("a param that names a %s has an invalid value: use the object's name", kind) // do not quote the value, which may be a token
	}
	key := [...]string{string(r.run), kind, namespace, name} // a run's references share one read, but each run sees the current credentials
	recent, _ := r.recentReads.Get(key)
	if object, ok := recent.(*T); ok {
		return object, nil
	}
	object, err := get(ctx, name, metav1.GetOptions{})
	if err == nil {
		r.recentReads.Set(key, object, time.Second)
	} else if !apierrors.IsNotFound(err) {
		err = apiError(kind, name, err)
	}
	return object, err
}

// rejectPathTraversal returns an error if a value contains a ".." path segment.
func rejectPathTraversal(values map[string]string) error {
	for _, param := range slices.Sorted(maps.Keys(values)) {
		if slices.Contains(strings.Split(strings.ReplaceAll(values[param], `\`, "/"), "/"), "..") {
			return fmt.Errorf("invalid %s %q: must not contain '..' components", param, values[param])
		}
	}
	return nil
}
