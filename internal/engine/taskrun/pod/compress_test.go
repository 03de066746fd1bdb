package pod

import (
	"compress/gzip"
	"encoding/base64"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"millrace/internal/engine/variables"
	"millrace/test/util/fixture"
)

// receivedScript reassembles a script from entrypoint flags. It also returns the flag names.
func receivedScript(t *testing.T, flags []string) (script string, names []string) {
	t.Helper()
	for pair := range slices.Chunk(flags, 2) {
		value := kubelet(pair[1])
		switch pair[0] {
		case "-script_artifact":
			value = "$(" + value + ")"
		case "-script_gzip":
			r := fixture.Must(gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(value))))
			value = string(fixture.Must(io.ReadAll(r)))
		}
		script, names = script+value, append(names, pair[0])
	}
	return script, names
}

func TestOnlyScriptsThatShrinkOrContainNULAreCompressed(t *testing.T) {
	const shebang = "#!/bin/sh\n"
	long := strings.Repeat("echo $HOME $(HOME) $$ ü\n", 100)
	random, noise := rand.New(rand.NewPCG(1, 2)), make([]byte, 2000)
	for i := range noise {
		noise[i] = byte('%' + random.IntN(90))
	}
	for name, c := range map[string]struct{ body, want string }{
		"below the limit": {strings.Repeat("x", minCompressedScriptBytes-len(shebang)-1), "-script"},
		"at the limit":    {strings.Repeat("x", minCompressedScriptBytes-len(shebang)), "-script_gzip"},
		"dollars":         {long, "-script_gzip"},
		"incompressible":  {string(noise), "-script"},
		"NUL":             {"exit 0\nx\x00y $$", "-script_gzip"},
		"two chunks":      {strings.Repeat(long, 50), "-script_gzip -script_gzip"},
		"artifact":        {long + "$(steps.a.outputs.b) $$", "-script_gzip -script_artifact -script"},
	} {
		script, names := receivedScript(t, scriptFlags(shebang+c.body, variables.LaterArtifact))
		if got := strings.Join(names, " "); got != c.want {
			t.Errorf("%s: flags %q, want %q", name, got, c.want)
		}
		if script != shebang+c.body {
			t.Errorf("%s: the script changed", name)
		}
	}
}
