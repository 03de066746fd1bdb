package tracing

import (
	"context"

	"go.opentelemetry.io/otel/trace"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun"
)

type runSpanContextKey struct{}

func withRunSpan(ctx context.Context, span trace.SpanContext) context.Context {
	return context.WithValue(ctx, runSpanContextKey{}, span)
}

// Children wraps client so that child runs join their PipelineRun's trace. The wrapper sets
// Tekton's span context annotation on each child. It does so for an unsampled run too, so that the
// children of that run are not sampled either.
func (t *Tracer) Children(client pipelinerun.Client) pipelinerun.Client {
	if t == nil {
		return client
	}
	return annotatingClient{client}
}

type annotatingClient struct{ pipelinerun.Client }

// CreateTaskRun adds the parent's span context annotation to the TaskRun and creates it.
func (c annotatingClient) CreateTaskRun(ctx context.Context, run *crds.TaskRun) (string, error) {
	annotateChild(ctx, &run.ObjectMeta, "taskrun")
	return c.Client.CreateTaskRun(ctx, run)
}

// CreatePipelineRun adds the parent's span context annotation to the PipelineRun and creates it.
func (c annotatingClient) CreatePipelineRun(ctx context.Context, run *crds.PipelineRun) (string, error) {
	annotateChild(ctx, &run.ObjectMeta, "pipelinerun")
	return c.Client.CreatePipelineRun(ctx, run)
}

func annotateChild(ctx context.Context, child *metav1.ObjectMeta, kind string) {
	span, _ := ctx.Value(runSpanContextKey{}).(trace.SpanContext)
	text, ok := formatSpanAnnotation(span)
	if !ok {
		return
	}
	if child.Annotations == nil {
		child.Annotations = map[string]string{}
	}
	child.Annotations[spanContextAnnotation(kind)] = text
}
