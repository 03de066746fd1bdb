package manager

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/klog/v2"
	"k8s.io/klog/v2/textlogger"

	"millrace/test/util/require"
)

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
