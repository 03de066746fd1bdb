# an embedded spec spells workingDir and runAfter in lower case, which Tekton's decoder accepts
# Right: the run succeeds; a prints /tmp
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        steps:
        - name: s
          image: busybox:1
          workingdir: /tmp
          script: pwd
    - name: b
      runafter:
      - a
      taskSpec:
        steps:
        - name: s
          image: busybox:1
          script: echo b
