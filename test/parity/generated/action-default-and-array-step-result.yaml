# An array step result is passed to a StepAction's param that has a default.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata:
  name: t-s2
spec:
  image: busybox
  params:
  - default: []
    name: list
    type: array
  script: |
    printf '<%s>' args "$@"; echo
    printf '<%s>' env "${A-unset}" "${B-unset}" "${C-unset}" "$PWD"; id -u
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - image: busybox
      name: s1
      results:
      - name: list
        type: array
      script: |
        printf '<%s>' args "$@"; echo
        printf '<%s>' env "${A-unset}" "${B-unset}" "${C-unset}" "$PWD"; id -u
        printf '[]' >$(step.results.list.path)
    - name: s2
      params:
      - name: list
        value: $(steps.s1.results.list[*])
      ref:
        name: t-s2
