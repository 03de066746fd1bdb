package pod

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"strings"
	"sync"

	"millrace/internal/formats/podflag"
)

// minCompressedScriptBytes is the size from which a script is compressed. A shorter one would save
// little, so it stays readable in the pod's spec.
const minCompressedScriptBytes = 1 << 10

// gzipWriters reuses compressors, because each allocates about 1 MB.
var gzipWriters = sync.Pool{New: func() any { return gzip.NewWriter(nil) }} //nolint:gochecknoglobals // a reset writer has no state that affects its output

// scriptChunkFlag returns the entrypoint flag for one chunk of a script. It compresses a long chunk
// if that makes it smaller, because every write of a pod stores its scripts in etcd again.
// It also compresses a chunk with NUL, the only byte that an argument cannot hold.
func scriptChunkFlag(chunk string) []string {
	if strings.ContainsRune(chunk, 0) {
		return []string{podflag.ScriptGzip, gzipBase64(chunk)}
	}
	if len(chunk) >= minCompressedScriptBytes {
		if compressed := gzipBase64(chunk); len(compressed) < len(chunk) {
			return []string{podflag.ScriptGzip, compressed}
		}
	}
	return []string{podflag.Script, EscapeDollars(chunk)}
}

// gzipBase64 compresses text. The result has no "$" for the kubelet to expand.
func gzipBase64(text string) string {
	w := gzipWriters.Get().(*gzip.Writer) //nolint:forcetypeassert // the pool holds nothing else
	defer gzipWriters.Put(w)
	var compressed bytes.Buffer
	w.Reset(&compressed)
	_, _ = w.Write([]byte(text)) // writing to a bytes.Buffer cannot fail
	_ = w.Close()
	return base64.StdEncoding.EncodeToString(compressed.Bytes())
}
