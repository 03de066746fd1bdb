package conversion

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/json"
)

// checkMemo compares a Memo with Convert, before and after the Memo has seen the object. It returns the result, or nil after an error.
func checkMemo(t *testing.T, m *Memo, object map[string]any, to string) map[string]any {
	t.Helper()
	raw, err := json.Marshal(object)
	must(t, err)
	want, wantErr := Convert(jsonRoundTrip(t, object), to)
	for range 2 {
		converted, err := m.Convert(raw, to)
		if (err == nil) != (wantErr == nil) {
			t.Fatalf("%s to %s: got the error %v, want %v", raw, to, err, wantErr)
		} else if err != nil {
			return nil
		}
		var got map[string]any
		must(t, json.Unmarshal(converted, &got))
		if want = jsonRoundTrip(t, want); !equalJSON(want, got) {
			t.Fatalf("%s to %s (-want +got):\n%s", raw, to, cmp.Diff(want, got))
		}
	}
	return want
}

// Guarantee 6: the converted objects have annotations with preserved fields, so converting them back also tests those.
func TestMemoGivesTheResultOfConvert(t *testing.T) {
	var m Memo
	for seed := range uint64(3000) {
		for _, from := range []string{V1Beta1, V1} {
			object, _ := randomObject(seed, from)
			checkMemo(t, &m, object, from)
			if converted := checkMemo(t, &m, object, otherVersion(from)); converted != nil {
				checkMemo(t, &m, converted, from)
			}
		}
	}
	if len(m.pipelines) < 100 {
		t.Errorf("the Memo has %d pipelines, so the test checked little", len(m.pipelines))
	}
}

func TestMemoDoesNotConvertAPipelineInAnotherKind(t *testing.T) {
	const spec = `spec: {pipelineSpec: {tasks: [{taskSpec: {steps: [{computeResources: {}}]}}]}}`
	var m Memo
	for _, kind := range []string{"PipelineRun", "TaskRun", "Pipeline"} {
		checkMemo(t, &m, read(t, "{apiVersion: tekton.dev/v1, kind: "+kind+", metadata: {name: a}, "+spec+"}"), V1Beta1)
	}
}

func FuzzMemo(f *testing.F) {
	f.Add([]byte(`{"apiVersion":"tekton.dev/v1beta1","kind":"PipelineRun","metadata":{"managedFields":[]},` +
		`"spec":{"pipelineSpec":{"resources":[]}},"status":{"pipelineSpec":null,"childReferences":[{"name":"a"}]}}`))
	f.Add([]byte(`{"apiVersion":"tekton.dev/v1","kind":"PipelineRun","metadata":{"annotations":{"tekton.dev/v1beta1Kept":` +
		`"{\"kind\":\"PipelineRun\",\"fields\":[{\"at\":[\"spec\",\"pipelineSpec\"],\"is\":{\"resources\":[]}}]}"}},"spec":{"pipelineSpec":{}}}`))
	f.Fuzz(func(t *testing.T, raw []byte) {
		var object map[string]any
		if json.Unmarshal(raw, &object) == nil {
			from, _ := object["apiVersion"].(string)
			checkMemo(t, new(Memo), object, otherVersion(from))
		}
	})
}

// runWithTasks returns a PipelineRun whose tasks all have a child.
func runWithTasks(prefix string, n int) []byte {
	tasks, children := make([]string, n), make([]string, n)
	for i := range n {
		tasks[i] = fmt.Sprintf(`{"name":"%s%d","taskSpec":{"steps":[{"name":"s","image":"busybox","computeResources":{}}]}}`, prefix, i)
		children[i] = fmt.Sprintf(`{"kind":"TaskRun","name":"run-%[1]s%[2]d","pipelineTaskName":"%[1]s%[2]d"}`, prefix, i)
	}
	return fmt.Appendf(nil, `{"apiVersion":"tekton.dev/v1","kind":"PipelineRun","metadata":{"name":"run"},"spec":{"pipelineSpec":{"tasks":[%[1]s]}},`+
		`"status":{"pipelineSpec":{"tasks":[%[1]s]},"childReferences":[%[2]s]}}`, strings.Join(tasks, ","), strings.Join(children, ","))
}

func TestMemoDoesNotDecodeTheTasksOfAKnownRun(t *testing.T) {
	var m Memo
	allocations := func(tasks int) float64 {
		run := runWithTasks("t", tasks)
		return testing.AllocsPerRun(10, func() { // the first call is not counted
			_, err := m.Convert(run, V1Beta1)
			must(t, err)
		})
	}
	if few, many := allocations(30), allocations(300); many > 2*few {
		t.Errorf("a run of 30 tasks takes %.0f allocations, and one of 300 takes %.0f; want about the same", few, many)
	}
}

func TestMemoStaysWithinItsSize(t *testing.T) {
	var m Memo
	var all sync.WaitGroup
	for worker := range 4 {
		all.Go(func() {
			for i := range 5 {
				if _, err := m.Convert(runWithTasks(fmt.Sprint(strings.Repeat("t", 50_000), worker, "-", i, "-"), 10), V1Beta1); err != nil {
					t.Error(err)
				}
			}
		})
	}
	all.Wait()
	size := 0
	for _, pipeline := range m.pipelines {
		size += len(pipeline)
	}
	if size == 0 || size > maxMemoBytes {
		t.Errorf("the Memo holds %d bytes after 10 MB of pipelines, want 1 to %d", size, maxMemoBytes)
	}
}
