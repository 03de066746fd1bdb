# Needs enable-api-fields: alpha. Pauses after steps a and b, and before c and d. Step e is skipped, because d fails.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: debug}
spec:
  debug: {breakpoints: {onFailure: enabled, beforeSteps: [c, d]}}
  taskSpec:
    steps:
    - {name: a, image: busybox, script: exit 3}
    - {name: b, image: busybox, onError: continueAndFail, script: exit 3}
    - {name: c, image: busybox, script: test -d /tekton/debug/info/2}
    - {name: d, image: busybox, script: "true"}
    - {name: e, image: busybox, script: "true"}
