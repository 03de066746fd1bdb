package secrets

import (
	"testing"

	"millrace/test/util/require"
)

func TestKeysOfOneNameBecomeOneSecret(t *testing.T) {
	flags := []string{"gh/token=env:TOKEN", "gh/id=file:" + require.TempFile(t, "id", "a\nb\n")}
	secrets, err := Read(flags, nil, func(name string) string { return map[string]string{"TOKEN": "hunter2"}[name] })
	require.NoError(t, err)
	require.Equal(t, len(secrets), 1)
	require.Contains(t, secrets["gh"].Name, "gh-local-")
	require.Equal(t, secrets["gh"].Data, map[string][]byte{"token": []byte("hunter2"), "id": []byte("a\nb\n")})
}
