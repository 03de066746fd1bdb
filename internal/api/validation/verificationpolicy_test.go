package validation

import "testing"

func TestInvalidVerificationPolicyFieldsAreRejected(t *testing.T) {
	for spec, fields := range map[string]string{
		"resources: [{pattern: .*}], authorities: [{name: a, key: {data: x, hashAlgorithm: SHA512}}], mode: warn": "",
		"resources: [{pattern: (}], authorities: [{name: a, key: {data: x, kms: x, hashAlgorithm: md5}}]": "resources[0].pattern " +
			"authorities[0].key authorities[0].key.hashAlgorithm",
		"mode: audit": "resources authorities mode",
	} {
		wantRejected(t, VerificationPolicy, Options{}, spec, fields)
	}
}
