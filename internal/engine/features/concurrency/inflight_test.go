package concurrency_test

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/engine/features/concurrency"
	"millrace/internal/engine/variables"
)

func TestInvalidAnnotationsFailATopLevelRunButNotAChildRun(t *testing.T) {
	run := &crds.TaskRun{}
	run.Annotations = map[string]string{
		crds.AnnotationConcurrencyGroup: "deploy", crds.AnnotationConcurrencyLimit: "two", crds.AnnotationRetryOn: "always", "millrace.dev/retry": "3",
	}
	if _, _, err := concurrency.Join(crds.KindTaskRun, run, "", variables.New, time.Time{}); err == nil ||
		!strings.Contains(err.Error(), crds.AnnotationRetryOn) {
		t.Errorf("a new run: got %v", err)
	}
	run.OwnerReferences = []metav1.OwnerReference{{Kind: crds.KindPipelineRun, Controller: new(true)}}
	_, annotations, err := concurrency.Join(crds.KindTaskRun, run, "", variables.New, time.Time{})
	if ticket := annotations["millrace.dev/queue-ticket"]; err != nil || !strings.Contains(ticket, `"group":"deploy","limit":1`) {
		t.Errorf("a child: got %s, %v", ticket, err)
	}
}
