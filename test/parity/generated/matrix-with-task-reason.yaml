# A finally task's matrix has the reason of a task.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  pipelineSpec:
    finally:
    - matrix:
        include:
        - name: one
          params:
          - name: extra
            value: $(tasks.test.reason)
        params:
        - name: os
          value:
          - linux
      name: report
      taskSpec:
        params:
        - default: none
          name: os
        - default: none
          name: extra
        steps:
        - env:
          - name: B
            value: $(params.extra)
          image: busybox
          name: s1
          script: |
            printf '<%s>' args "$@"; echo
            printf '<%s>' env "${A-unset}" "${B-unset}" "${C-unset}" "$PWD"; id -u
    tasks:
    - name: test
      taskSpec:
        steps:
        - image: busybox
          name: s3
          script: |
            printf '<%s>' args "$@"; echo
            printf '<%s>' env "${A-unset}" "${B-unset}" "${C-unset}" "$PWD"; id -u
