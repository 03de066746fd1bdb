# Steps with neither command nor script run what their image runs. While the
# registry does not answer the run waits and says for what.
kind: Config
images:
  busy: {entrypoint: [/docker-entrypoint.sh], cmd: [bash], pinned: "busy@sha256:aaaa"}
  only-cmd: {cmd: [sh]}
---
kind: TaskRun
metadata: {name: looked-up}
spec:
  taskSpec:
    steps:
    - {name: with-args, image: busy, args: [echo, hi]}
    - {name: without-args, image: busy}
    - {name: cmd, image: only-cmd, args: [-c, ls]}
