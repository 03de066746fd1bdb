kind: Config
images:
  busy: {missing: "MANIFEST_UNKNOWN: manifest unknown"}
---
kind: TaskRun
metadata: {name: no-image}
spec:
  taskSpec:
    steps:
    - {name: a, image: busy, args: [echo, hi]}
