package finding_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/internal/api/fields/finding"
	"millrace/test/util/require"
)

func TestRejectionIsDisplayedAsTheAPIServerDisplaysIt(t *testing.T) {
	err := field.Invalid(field.NewPath("spec", "name"), "A", "use lower case")
	require.Equal(t, finding.Rejections(err).Strings(), []string{err.Error()})
}

func TestTextFollowsTheCertainty(t *testing.T) {
	rejected := finding.Rejection(finding.Facts{}, field.Forbidden(field.NewPath("spec"), "no steps: add one"))
	require.Equal(t, rejected.WithCertainty(finding.RunWillFail).String(), "spec: the run will fail: no steps: add one")

	unknown := finding.Finding{Certainty: finding.RejectedByKubectl, Detail: `unknown field "x"`, Fix: "remove it"}
	require.Equal(t, unknown.String(), `unknown field "x" is dropped, and kubectl rejects it: remove it`)
	require.Equal(t, unknown.WithCertainty(finding.Rejected).String(), `unknown field "x": remove it`)
}

func TestListSelectsByFactsAndNotByText(t *testing.T) {
	list := finding.List{{Detail: "unknown annotation"}, {Reason: finding.UnknownAnnotation, Detail: "reworded"}}
	require.Equal(t, list.WithReason(finding.UnknownAnnotation).Strings(), []string{"reworded"})
	if err := list.ToAggregate(); err != nil {
		t.Errorf("warnings became the error %v", err)
	}
}
