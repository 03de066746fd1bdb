# A result is a directory. Tekton runs the next step also without onError. With it, both report the command's exit code.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: stops}
spec:
  taskSpec:
    results: [{name: r}]
    steps:
    - {name: a, image: busybox, script: mkdir $(results.r.path)}
    - {name: b, image: busybox, script: rmdir $(results.r.path); echo b}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: continues}
spec:
  taskSpec:
    results: [{name: r}]
    steps:
    - {name: a, image: busybox, script: mkdir $(results.r.path); exit 7, onError: continue}
    - {name: b, image: busybox, script: rmdir $(results.r.path); cat $(steps.step-a.exitCode.path)}
