package runwarning

import (
	"fmt"
	"strings"
	"testing"

	"millrace/crds"
	"millrace/test/util/require"
)

func TestAddKeepsEachWarningOnceAndInOrder(t *testing.T) {
	first, second := Warning{LogNotKept, "a"}, Warning{NotReused, "b"}
	stored := Add(map[string]string{"other": "x"}, first)
	require.Equal(t, Of(Add(stored, second, first)), List{first, second})
	require.Equal(t, Of(stored), List{first})
	require.Equal(t, Add(nil), map[string]string(nil))
}

func TestWarningsAreBounded(t *testing.T) {
	var annotations map[string]string
	for i := range 100 {
		annotations = Add(annotations, Warning{StaleReference, fmt.Sprint(i, strings.Repeat("é", 1000), "; the fix")})
	}
	annotations = Add(annotations, Warning{LogNotKept, "a\x00b"})
	l := Of(annotations)
	require.Equal(t, l[maxPerReason:], List{{LogNotKept, "ab"}})
	require.Equal(t, strings.HasSuffix(l[0].Message, "é; the fix") && len(l[0].Message) <= maxMessageBytes, true)
	require.Equal(t, Add(annotations, l...)[crds.StatusWarnings], annotations[crds.StatusWarnings])
	for i := range 100 {
		l = l.With(Warning{Reason(fmt.Sprint(i)), "m"})
	}
	require.Equal(t, len(l), maxWarnings)
}
