kind: Config
images:
  busy: {trouble: "dial tcp 10.0.0.1:443: connection refused"}
---
kind: TaskRun
metadata: {name: waiting}
spec:
  taskSpec:
    steps:
    - {name: a, image: busy, args: [echo, hi]}
---
kind: Moment
at: 4s
say: still no answer; the same words are not written twice
