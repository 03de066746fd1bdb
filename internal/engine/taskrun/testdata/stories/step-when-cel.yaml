# A condition in CEL is decided before the pod is made, for each attempt anew: only
# the first one warms up.
kind: Config
cel: true
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: choosy}
spec:
  retries: 1
  params: [{name: branch, value: "it's"}]
  taskSpec:
    steps:
    - name: warm-up
      image: busybox:1
      when: [{cel: "$(context.task.retry-count) == 0 && '$(params.branch)' != 'main'"}]
      script: x
    - {name: work, image: busybox:1, script: x}
---
kind: Moment
at: 3s
say: the first attempt fails
pod:
  phase: Failed
  containerStatuses:
  - {name: step-warm-up, state: {terminated: {exitCode: 0, reason: Completed}}}
  - {name: step-work, state: {terminated: {exitCode: 1, reason: Error}}}
---
kind: Moment
at: 4s
say: the second begins
