package masking

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/engine/pipelinerun/children"
	"millrace/internal/formats/secretmarks"
	"millrace/test/util/require"
)

func TestListOfFailuresHidesASecretThatTheFinallyTaskDoesNotGet(t *testing.T) {
	marks := crds.TaskRunResult{Name: marksResult, Value: crds.NewString(secretmarks.Of("tok-7fQx2mVd").String())}
	req := children.Request{Task: &graph.Node{Final: true}, Results: map[string][]crds.TaskRunResult{"login": {marks}}}
	child := metav1.ObjectMeta{Annotations: map[string]string{crds.AnnotationFailures: `use: Invalid value: "tok-7fQx2mVd"`}}
	markChild(&crds.PipelineRun{}, req, &child, crds.TaskRunSpec{})
	require.Equal(t, child.Annotations, map[string]string{crds.AnnotationFailures: `use: Invalid value: "***"`})
}
