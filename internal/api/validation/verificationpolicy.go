package validation

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
)

// VerificationPolicy validates a VerificationPolicy. It does not parse the public keys.
func VerificationPolicy(policy *crds.VerificationPolicy, o Options) (errs, warnings finding.List) {
	r := &validationReport{Options: o}
	spec, fldPath := policy.Spec, field.NewPath("spec")
	r.validateMetadata(&policy.ObjectMeta)
	r.validateAnnotations(crds.KindVerificationPolicy, policy.Annotations, nil)
	if len(spec.Resources) == 0 {
		r.addRequiredf(fldPath.Child("resources"), "specify at least one pattern")
	}
	for i, resource := range spec.Resources {
		if _, err := regexp.Compile(resource.Pattern); err != nil {
			r.addInvalidf(fldPath.Child("resources").Index(i).Child("pattern"), resource.Pattern,
				"%s: use RE2 syntax, such as .* for any text", truncate(err.Error()))
		}
	}
	if len(spec.Authorities) == 0 {
		r.addRequiredf(fldPath.Child("authorities"), "specify at least one key")
	}
	for i, authority := range spec.Authorities {
		r.validatePublicKey(authority.Key, fldPath.Child("authorities").Index(i).Child("key"))
	}
	if modes := []crds.VerificationMode{crds.VerificationEnforce, crds.VerificationWarn}; spec.Mode != "" && !slices.Contains(modes, spec.Mode) {
		addUnsupportedValue(r, fldPath.Child("mode"), spec.Mode, modes)
	}
	return r.errorsAndWarnings()
}

func (r *validationReport) validatePublicKey(key *crds.KeyRef, fldPath *field.Path) {
	if key == nil {
		r.warnf(fldPath, "verification will fail without a key: specify data or secretRef")
		return
	}
	given := slices.DeleteFunc([]bool{key.Data != "", key.SecretRef != nil, key.KMS != ""}, func(set bool) bool { return !set })
	if len(given) != 1 {
		r.addInvalidf(fldPath, field.OmitValueType{}, "specify exactly one of data, secretRef and kms")
	}
	if key.KMS != "" {
		r.warnf(fldPath.Child("kms"), "KMS keys are not supported, so verification will fail: export the public key to data or secretRef")
	}
	if hashes := []string{"sha224", "sha256", "sha384", "sha512"}; key.HashAlgorithm != "" && !slices.Contains(hashes, strings.ToLower(key.HashAlgorithm)) {
		addUnsupportedValue(r, fldPath.Child("hashAlgorithm"), key.HashAlgorithm, hashes)
	}
}
