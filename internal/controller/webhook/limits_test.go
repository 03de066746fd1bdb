package webhook

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"millrace/test/util/require"
)

// Any client can start a request and then stall. If that blocked other requests, synctest would report a deadlock.
func TestSlowClientDoesNotBlockOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := NewHandler(Config{AtOnce: 1})
		stuck := func(path string, sent int) (end func()) {
			body, sender := io.Pipe()
			done := make(chan struct{})
			go func() {
				defer close(done)
				request := httptest.NewRequest(http.MethodPost, path, body)
				request.Header.Set("Content-Type", "application/json")
				h.ServeHTTP(httptest.NewRecorder(), request)
			}()
			_, err := sender.Write(bytes.Repeat([]byte(" "), sent))
			require.NoError(t, err)
			synctest.Wait()
			return func() {
				sender.CloseWithError(io.ErrUnexpectedEOF)
				<-done
			}
		}
		for _, path := range []string{PathDefault, PathValidate, PathConvert} {
			defer stuck(path, 1)()
			defer stuck(path, 0)()
		}
		if r := admit(t, h, PathValidate, review{object: good}); !r.Allowed {
			t.Errorf("got %+v", r)
		}
		large := strings.Replace(good, `"true"`, `"true`+strings.Repeat("#", smallRequestBytes)+`"`, 1)
		if r := admit(t, h, PathValidate, review{object: large}); !r.Allowed {
			t.Errorf("a large one: %+v", r)
		}
		defer stuck(PathValidate, smallRequestBytes+1)()
		if r := admit(t, h, PathValidate, review{object: good}); !r.Allowed {
			t.Errorf("got %+v", r)
		}
		page := `{"apiVersion":"apiextensions.k8s.io/v1","kind":"ConversionReview","request":{"uid":"u","desiredAPIVersion":"tekton.dev/v1","objects":[` +
			betaTask("a") + `]}}`
		if w := post(h, PathConvert, page); w.Code != http.StatusOK {
			t.Errorf("a conversion: HTTP %d", w.Code)
		}
	})
}

// An empty step takes three bytes in JSON, but hundreds of bytes once decoded. The CRD schema's limits do not help, because the API
// server calls the webhook first.
func TestRequestWithTooManyJSONValuesIsRejectedBeforeDecoding(t *testing.T) {
	h := NewHandler(Config{})
	for _, element := range []string{"{},", "null,", "{\"name\":\"a\\\",\"},"} {
		bomb := review{object: strings.Replace(good, `"steps":[`, `"steps":[`+strings.Repeat(element, 3<<20/len(element)-1000), 1)}.body()
		for _, path := range []string{PathDefault, PathValidate} {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			w := post(h, path, bomb)
			runtime.ReadMemStats(&after)
			if made := (after.TotalAlloc - before.TotalAlloc) >> 20; made > 64 {
				t.Errorf("%s of %q takes %d MiB", path, element, made)
			}
			r := answerOf(t, w)
			if path == PathDefault && (!r.Allowed || len(r.Patch) > 0) {
				t.Errorf("defaults of %q: %+v", element, r)
			}
			if path == PathValidate && (r.Allowed || !strings.Contains(r.Result.Message, "values")) {
				t.Errorf("rules of %q: %+v", element, r)
			}
		}
	}
	commas := strings.Replace(good, `"true"`, `"true #\"`+strings.Repeat(",", 2*maxJSONValues)+`"`, 1)
	if got := admit(t, h, PathValidate, review{object: commas}); !got.Allowed {
		t.Errorf("commas in a script: %+v", got.Result)
	}
}

// Conversion decompresses v1beta1 fields stored in annotations, so it must limit their total size per request.
func TestDecompressionBombsAreRejected(t *testing.T) {
	var packed bytes.Buffer
	zip := gzip.NewWriter(&packed)
	_, _ = fmt.Fprintf(zip, `"%s"`, strings.Repeat("0", 1<<19))
	require.NoError(t, zip.Close())
	bomb := fmt.Sprintf(`{"apiVersion":"tekton.dev/v1","kind":"TaskRun","metadata":{"name":"x","annotations":{"tekton.dev/v1beta1Resources":%q}},"spec":{}}`,
		base64.StdEncoding.EncodeToString(packed.Bytes()))
	objects := slices.Repeat([]string{bomb}, 500)
	if got := conversionOf(t, "tekton.dev/v1beta1", objects[:8]...); len(got.ConvertedObjects) != 8 || len(got.ConvertedObjects[0]) < 1<<19 {
		t.Fatalf("a few of them: %d objects, %+v", len(got.ConvertedObjects), got.Result)
	}
	if got := conversionOf(t, "tekton.dev/v1beta1", objects...); got.Result.Status != "Failure" ||
		!strings.Contains(got.Result.Message, "fewer") || len(got.ConvertedObjects) > 0 {
		t.Errorf("%d objects, %+v", len(got.ConvertedObjects), got.Result)
	}
}
