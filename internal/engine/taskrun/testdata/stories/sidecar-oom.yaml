# The same of one that wants more memory than it may have.
kind: Config
nativeSidecars: true
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: unaccompanied}
spec:
  taskSpec:
    sidecars: [{name: broken, image: busybox:1, command: ["false"]}]
    steps: [{name: a, image: busybox:1, script: x}]
---
kind: Moment
at: 3s
say: it has ended badly for the first time, and is to be started again
pod:
  phase: Pending
  initContainerStatuses:
  - {name: sidecar-broken, restartCount: 1, started: false, state: {waiting: {reason: CrashLoopBackOff, message: back-off 10s}}, lastState: {terminated: {exitCode: 137, reason: OOMKilled}}}
  containerStatuses: [{name: step-a, state: {waiting: {reason: PodInitializing}}}]
---
kind: Moment
at: 30s
say: it has for the fourth time
pod:
  phase: Pending
  initContainerStatuses:
  - {name: sidecar-broken, restartCount: 3, started: false, state: {waiting: {reason: CrashLoopBackOff, message: back-off 20s}}, lastState: {terminated: {exitCode: 137, reason: OOMKilled}}}
  containerStatuses: [{name: step-a, state: {waiting: {reason: PodInitializing}}}]
