# Right: annotations that a creator gives for Tekton Results stay on the run and reach its pod; Succeeded=True.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: results-annotations
  annotations:
    example.com/control: kept
    results.tekton.dev/recordSummaryAnnotations: '{"repo":"demo"}'
    results.tekton.dev/resultAnnotations: '{"team":"a"}'
spec:
  pipelineSpec:
    tasks:
    - name: look
      taskSpec:
        steps:
        - name: look
          image: busybox
          env:
          - {name: CONTROL, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['example.com/control']"}}}
          - {name: SUMMARY, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['results.tekton.dev/recordSummaryAnnotations']"}}}
          script: echo "control=$CONTROL summary=$SUMMARY"; test -n "$SUMMARY"
