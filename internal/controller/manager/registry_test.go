package manager

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/klog/v2"
	"k8s.io/klog/v2/textlogger"

	"millrace/internal/network/plainhttp"
	"millrace/test/util/require"
)

func TestWarningAboutPlainHTTPNeedsAnUnlistedPrivateAddress(t *testing.T) {
	for _, c := range []struct {
		policy, repository string
		want               bool
	}{
		{"auto", "10.0.0.1:5000/ci", true}, {"auto,10.0.0.2", "10.0.0.1:5000/ci", true}, {"auto,10.0.0.1", "10.0.0.1:5000/ci", false},
		{"none", "10.0.0.1:5000/ci", false}, {"auto", "r.example/ci", false}, {"auto", "none", false}, {"auto", "", false},
	} {
		policy, err := plainhttp.Parse(c.policy)
		got := plainHTTPWarning(policy, c.repository)
		if err != nil || strings.Contains(got, "10.0.0.1:5000 over plain HTTP") != c.want || c.want != (got != "") {
			t.Errorf("%s with %s: got the warning %q (%v)", c.repository, c.policy, got, err)
		}
	}
}

func TestCAUnderAnotherKeyIsReported(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("SSL_CERT_FILE", filepath.Join(dir, "cert"))
	require.NoError(t, os.Mkdir(filepath.Join(dir, "..data"), 0o700)) // where the kubelet puts the keys
	warns := func() bool {
		var log strings.Builder
		registryCertificates(klog.NewContext(t.Context(), textlogger.NewLogger(textlogger.NewConfig(textlogger.Output(&log)))))
		return strings.Contains(log.String(), "put the CA in its key cert")
	}
	require.Equal(t, warns(), false)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "..data", "ca.pem"), nil, 0o600))
	require.Equal(t, warns(), true)
}
