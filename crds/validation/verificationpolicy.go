package validation

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

// VerificationPolicy validates a VerificationPolicy. Keys are parsed when they are used.
func VerificationPolicy(policy *crds.VerificationPolicy, o Options) (errs field.ErrorList, warnings []string) {
	r := &report{Options: o}
	spec, at := policy.Spec, field.NewPath("spec")
	r.metadata(&policy.ObjectMeta)
	if len(spec.Resources) == 0 {
		r.required(at.Child("resources"), "specify at least one pattern")
	}
	for i, resource := range spec.Resources {
		if _, err := regexp.Compile(resource.Pattern); err != nil {
			r.invalid(at.Child("resources").Index(i).Child("pattern"), resource.Pattern, "%s: use RE2 syntax, such as .* for any text", cut(err.Error()))
		}
	}
	if len(spec.Authorities) == 0 {
		r.required(at.Child("authorities"), "specify at least one key")
	}
	for i, authority := range spec.Authorities {
		r.publicKey(authority.Key, at.Child("authorities").Index(i).Child("key"))
	}
	if modes := []crds.VerificationMode{crds.VerificationEnforce, crds.VerificationWarn}; spec.Mode != "" && !slices.Contains(modes, spec.Mode) {
		unsupported(r, at.Child("mode"), spec.Mode, modes)
	}
	return r.result()
}

func (r *report) publicKey(key *crds.KeyRef, at *field.Path) {
	if key == nil {
		r.warn(at, "verification will fail without a key: specify data or secretRef")
		return
	}
	given := slices.DeleteFunc([]bool{key.Data != "", key.SecretRef != nil, key.KMS != ""}, func(set bool) bool { return !set })
	if len(given) != 1 {
		r.invalid(at, field.OmitValueType{}, "specify exactly one of data, secretRef and kms")
	}
	if key.KMS != "" {
		r.warn(at.Child("kms"), "KMS keys are not supported, so verification will fail: export the public key to data or secretRef")
	}
	if hashes := []string{"sha224", "sha256", "sha384", "sha512"}; key.HashAlgorithm != "" && !slices.Contains(hashes, strings.ToLower(key.HashAlgorithm)) {
		unsupported(r, at.Child("hashAlgorithm"), key.HashAlgorithm, hashes)
	}
}
