# the TaskRuns of a matrix end in their index even where the name is cut
# Right: every run ends Succeeded=True
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: rrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrrr
spec:
  pipelineSpec:
    tasks:
    - name: mmmmmmmmmmmmmmmmmmmmmmmmmmmmmm
      matrix:
        params:
        - name: v
          value:
          - a
          - b
      taskSpec:
        params:
        - name: v
        steps:
        - image: busybox
          env:
          - name: NM
            value: $(context.taskRun.name)
          script: echo $NM; case $NM in *-0|*-1) ;; *) exit 1;; esac
