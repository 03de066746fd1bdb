package trust

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"millrace/crds"
)

const policyAPIPath = "/apis/" + crds.Group + "/" + crds.VersionVerificationPolicies

// errUnavailable wraps an API request failure that a retry may fix.
var errUnavailable = errors.New("API request failed")

func (v Verifier) getJSON(ctx context.Context, path string, into any) error {
	result, ok := v.responses[path]
	if !ok {
		result = v.API.Get().AbsPath(path).SetHeader("Accept", "application/json").Do(ctx)
	}
	if v.responses != nil {
		v.responses[path] = result
	}
	raw, err := result.Raw()
	if err == nil {
		err = json.Unmarshal(raw, into)
	}
	if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err) {
		return fmt.Errorf("%w: %s: %w", errUnavailable, path, err)
	}
	return cmp.Or(result.Error(), err) // result.Error has the API server's message
}

// listPolicies lists a namespace's policies. There are none if the CRD is not installed.
func (v Verifier) listPolicies(ctx context.Context, namespace string) ([]crds.VerificationPolicy, error) {
	var list struct {
		Items []crds.VerificationPolicy `json:"items"`
	}
	err := v.getJSON(ctx, policyAPIPath+"/namespaces/"+namespace+"/"+crds.ResourceVerificationPolicies, &list)
	if apierrors.IsForbidden(err) {
		// Without RBAC permission, the API server returns Forbidden even if the CRD is not
		// installed. Use API discovery to tell the two cases apart.
		var served metav1.APIResourceList
		err = v.getJSON(ctx, policyAPIPath, &served)
		if apierrors.IsForbidden(err) ||
			slices.ContainsFunc(served.APIResources, func(r metav1.APIResource) bool { return r.Name == crds.ResourceVerificationPolicies }) {
			return nil,
				fmt.Errorf("the controller is not allowed to list verificationpolicies.tekton.dev in namespace %s: grant it this RBAC permission", namespace)
		}
	}
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	return list.Items, err
}

func (v Verifier) loadKey(ctx context.Context, namespace string, ref *crds.KeyRef) (publicKey, error) {
	switch {
	case ref == nil:
	case ref.Data != "":
		return parseKey([]byte(ref.Data), ref.HashAlgorithm)
	case ref.SecretRef != nil:
		data, err := v.readKeyFromSecret(ctx, cmp.Or(ref.SecretRef.Namespace, namespace), ref.SecretRef.Name)
		if err != nil {
			return publicKey{}, fmt.Errorf("key.secretRef: %w", err)
		}
		return parseKey(data, ref.HashAlgorithm)
	case ref.KMS != "":
		return publicKey{}, errors.New("key.kms is not supported: export the public key to key.data or key.secretRef")
	}
	return publicKey{}, errors.New("no key: specify key.data or key.secretRef")
}

func (v Verifier) readKeyFromSecret(ctx context.Context, namespace, name string) ([]byte, error) {
	if len(validation.IsDNS1123Label(namespace))+len(validation.IsDNS1123Subdomain(name)) > 0 {
		return nil, errors.New("specify a valid name and namespace")
	}
	var secret corev1.Secret
	if err := v.getJSON(ctx, "/api/v1/namespaces/"+namespace+"/secrets/"+name, &secret); err != nil {
		return nil, fmt.Errorf("get Secret %s/%s: %w", namespace, name, err)
	}
	entries := slices.Collect(maps.Values(secret.Data))
	if len(entries) != 1 {
		return nil, fmt.Errorf("the Secret %s/%s must have exactly one entry, the public key", namespace, name)
	}
	return entries[0], nil
}
