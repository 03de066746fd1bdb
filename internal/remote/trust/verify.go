// Package trust verifies the signatures of resolved Tasks and Pipelines against the
// VerificationPolicies of a run's namespace.
//
// Policies and keys are read from the API server for each document. A new policy or a
// revoked key therefore applies at once, and the CRD is optional.
package trust

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/engine/resolution"
)

// NoMatchPolicy specifies what happens to a document that no policy matches.
type NoMatchPolicy string

// The values of trusted-resources-verification-no-match-policy.
const (
	NoMatchIgnore NoMatchPolicy = "ignore"
	NoMatchWarn   NoMatchPolicy = "warn"
	NoMatchFail   NoMatchPolicy = "fail"
)

// A Verifier enforces VerificationPolicies. It is safe for concurrent use.
type Verifier struct {
	// API can be any group's REST client, because requests use absolute paths.
	API rest.Interface
	// NoMatch returns the current value of trusted-resources-verification-no-match-policy.
	NoMatch func() NoMatchPolicy

	responses map[string]rest.Result // by path; nil except in ForOneRun
}

// ForOneRun returns a Verify function that reads the policies and each key only once. That function is not safe for concurrent use.
func (v Verifier) ForOneRun() func(context.Context, resolution.Document) (resolution.Verdict, error) {
	v.responses = map[string]rest.Result{}
	return v.Verify
}

// Verify checks a document against every policy that matches its source.
// An error means that the API server was unavailable and the caller should retry.
func (v Verifier) Verify(ctx context.Context, doc resolution.Document) (resolution.Verdict, error) {
	condition, err := v.verify(ctx, doc)
	switch {
	case errors.Is(err, errUnavailable):
		return resolution.Verdict{}, err
	case err == nil:
		return resolution.Verdict{Condition: condition}, nil
	default:
		return resolution.Verdict{Condition: verifiedCondition(err), Rejected: err}, nil
	}
}

// verify returns the TrustedResourcesVerified condition, or an error if the document must not run.
func (v Verifier) verify(ctx context.Context, doc resolution.Document) (*crds.Condition, error) {
	policies, err := v.listPolicies(ctx, doc.Namespace)
	if err != nil {
		return nil, err
	}
	source := cmp.Or(doc.Source, &crds.RefSource{}).URI
	if policies, err = matchingPolicies(policies, source); err != nil {
		return nil, err
	}
	noMatch := v.NoMatch()
	if len(policies) == 0 && noMatch == NoMatchIgnore {
		return nil, nil //nolint:nilnil // verification is skipped, so no condition is set
	}
	var object metav1.PartialObjectMetadata
	if err := json.Unmarshal(doc.Raw, &object); err != nil {
		return nil, fmt.Errorf("decode metadata: %w", err)
	}
	if len(policies) > 0 {
		return v.checkPolicies(ctx, policies, doc, &object.ObjectMeta)
	}
	err = fmt.Errorf("no matching policies are found for resource: %s against source: %s: add a VerificationPolicy, "+
		"or change trusted-resources-verification-no-match-policy", object.Name, source)
	if noMatch == NoMatchWarn {
		return verifiedCondition(err), nil
	}
	return nil, err
}

func (v Verifier) checkPolicies(ctx context.Context, policies []crds.VerificationPolicy,
	doc resolution.Document, meta *metav1.ObjectMeta) (*crds.Condition, error) {
	signature, err := base64.StdEncoding.DecodeString(meta.Annotations[crds.AnnotationSignature])
	if err != nil { // a malformed signature fails the run even in warn mode, as in Tekton
		return nil, fmt.Errorf("annotation %s of %s %s: %w", crds.AnnotationSignature, doc.Kind, meta.Name, err)
	}
	var warning error
	for _, policy := range policies {
		err := v.checkPolicy(ctx, policy.Spec.Authorities, doc, signature)
		if err == nil {
			continue
		}
		err = fmt.Errorf("resource verification failed: %s %s fails VerificationPolicy %s: %w", doc.Kind, meta.Name, policy.Name, err)
		if policy.Spec.Mode != crds.VerificationWarn || errors.Is(err, errUnavailable) {
			return nil, err
		}
		warning = cmp.Or(warning, err)
	}
	return verifiedCondition(warning), nil
}

// checkPolicy returns nil if all of a policy's keys can be loaded and one verifies the signature.
func (v Verifier) checkPolicy(ctx context.Context, authorities []crds.Authority, doc resolution.Document, signature []byte) error {
	keys := make([]publicKey, len(authorities))
	for i, authority := range authorities {
		var err error
		if keys[i], err = v.loadKey(ctx, doc.Namespace, authority.Key); err != nil {
			return fmt.Errorf("authority %q: %w", authority.Name, err)
		}
	}
	if len(signature) == 0 {
		return fmt.Errorf("annotation %s is missing: sign the %s", crds.AnnotationSignature, doc.Kind)
	}
	// Check the signature without and with defaults: tkn signs a document as written, but Tekton's
	// controller applies defaults before it verifies.
	for _, withDefaults := range []bool{false, true} {
		sum, err := checksum(doc.Raw, withDefaults)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(keys, func(key publicKey) bool { return key.verifySignature(sum, signature) }) {
			return nil
		}
	}
	return errors.New("no key verifies the signature: the document changed after signing, or another key signed it")
}

// matchingPolicies returns the policies with a pattern that matches the entire source URI.
func matchingPolicies(policies []crds.VerificationPolicy, source string) ([]crds.VerificationPolicy, error) {
	source = strings.TrimPrefix(strings.TrimSpace(source), "git+")
	var matched []crds.VerificationPolicy
	for _, policy := range policies {
		for i, resource := range policy.Spec.Resources {
			pattern, err := regexp.Compile(resource.Pattern)
			if err != nil {
				return nil, fmt.Errorf("invalid spec.resources[%d].pattern of VerificationPolicy %s: %w", i, policy.Name, err)
			}
			pattern.Longest()
			if slices.Equal(pattern.FindStringIndex(source), []int{0, len(source)}) {
				matched = append(matched, policy)
				break
			}
		}
	}
	return matched, nil
}

func verifiedCondition(failure error) *crds.Condition {
	if failure == nil {
		return &crds.Condition{Type: crds.ConditionTrustedResourcesVerified, Status: corev1.ConditionTrue}
	}
	return &crds.Condition{Type: crds.ConditionTrustedResourcesVerified, Status: corev1.ConditionFalse, Message: failure.Error()}
}
