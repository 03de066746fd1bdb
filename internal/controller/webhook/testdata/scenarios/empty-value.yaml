# Right: accepted, and Succeeded=True: in an embedded pipelineSpec Tekton reads an empty value as "".
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: empty-value}
spec:
  pipelineSpec:
    tasks:
    - name: t
      params:
      - name: flags
        value:
      taskSpec:
        params: [{name: flags}]
        steps: [{name: work, image: busybox, command: [test, -z, $(params.flags)]}]
