# StartError, 128: the container never ran, so no entrypoint could tell the next
# step. In a pod with an init container the image volume is not to blame.
kind: Config
mode: init-container
---
kind: TaskRun
metadata: {name: unstartable}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, command: [ls], workingDir: /etc/passwd}
    - {name: b, image: busybox, script: exit 0}
---
kind: Moment
at: 3s
say: the runtime gives up on the first container
pod:
  phase: Running
  initContainerStatuses:
  - {name: prepare, state: {terminated: {exitCode: 0, reason: Completed}}}
  containerStatuses:
  - {name: step-a, state: {terminated: {exitCode: 128, reason: StartError, message: "failed to create containerd task: chdir to cwd: not a directory"}}}
  - {name: step-b, state: {running: {startedAt: "2000-01-01T00:00:02Z"}}}
