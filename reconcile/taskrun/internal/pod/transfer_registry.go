package pod

import (
	"millrace/crds"
	"millrace/internal/network/plainhttp"
)

// registryArgs returns the flags that tell a transfer container how to reach the registry. The pod holds a copy of the CA
// certificates, because it cannot mount a ConfigMap of the controller's namespace.
func (b podBuilder) registryArgs(repository string) []string {
	args := []string{"-repository", escapeDollars(crds.ExpandRepository(repository, b.Run.Namespace))}
	if policy := b.Config.WorkspacePlainHTTP; policy != "" && policy != plainhttp.Auto {
		args = append(args, "-plain_http", escapeDollars(policy))
	}
	if b.Config.RegistryCertificates != "" {
		args = append(args, "-ca_certificates", b.Config.RegistryCertificates)
	}
	return append(args, b.credentialArgs()...)
}
