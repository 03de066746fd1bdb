package pod

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/formats/loginflags"
)

// FuzzSecretAnnotations checks that each Secret annotation reaches the entrypoint unchanged, as one SECRET=VALUE argument.
func FuzzSecretAnnotations(f *testing.F) {
	f.Add("tekton.dev/git-0", "https://github.com", "tekton.dev/docker-0", "https://gcr.io", "kubernetes.io/basic-auth")
	f.Add("tekton.dev/git-", "$(HOME)$$", "tekton.dev/git-1", "-x", "kubernetes.io/ssh-auth")
	f.Add("a", "b", "c", "d", "kubernetes.io/dockercfg")
	f.Fuzz(func(t *testing.T, key, value, other, text, kind string) {
		secret := &corev1.Secret{Name: "s", Annotations: map[string]string{key: value, other: text},
			Type: corev1.SecretType(kind)}
		flags := loginflags.For(secret)
		if len(flags)%2 != 0 {
			t.Fatalf("%q", flags)
		}
		args := Input{Credentials: []Credential{{Secret: "s", Flags: flags}}}.CredentialArgs()
		for i := 0; i < len(flags); i += 2 {
			if !strings.HasPrefix(flags[i], "-") || flags[i+1] != "s" && !strings.HasPrefix(flags[i+1], "s=") {
				t.Errorf("%q", flags[i:i+2])
			}
			if got := kubelet(args[i+1]); got != flags[i+1] {
				t.Errorf("the container gets %q for %q", got, flags[i+1])
			}
			if _, said, has := strings.Cut(flags[i+1], "="); has && said != secret.Annotations[key] && said != secret.Annotations[other] {
				t.Errorf("%q is not the value of any annotation", said)
			}
		}
	})
}
