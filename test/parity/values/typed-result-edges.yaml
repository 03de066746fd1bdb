# array and object results with leading blanks, null, nothing, and a null element
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: blank
spec:
  taskSpec:
    results:
    - name: r
      type: array
    steps:
    - name: s
      image: busybox
      script: |
        printf '\n ["a"]\n' > $(results.r.path)
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: 'null'
spec:
  taskSpec:
    results:
    - name: r
      type: array
    steps:
    - name: s
      image: busybox
      script: |
        printf 'null\n' > $(results.r.path)
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: nullkey
spec:
  taskSpec:
    results:
    - name: r
      type: object
      properties:
        k:
          type: string
    steps:
    - name: s
      image: busybox
      script: |
        printf '{"k":null,"x":"y"}' > $(results.r.path)
