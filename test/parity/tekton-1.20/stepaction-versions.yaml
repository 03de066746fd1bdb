# One Task uses a StepAction of each API version.
apiVersion: tekton.dev/v1alpha1
kind: StepAction
metadata: {name: v1alpha1}
spec:
  params: [{name: before, default: ""}]
  results: [{name: seen}]
  image: busybox
  env: [{name: BEFORE, value: $(params.before)}]
  script: printf "$BEFORE/v1alpha1" > $(step.results.seen.path)
---
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: v1beta1}
spec:
  params: [{name: before, default: ""}]
  results: [{name: seen}]
  image: busybox
  env: [{name: BEFORE, value: $(params.before)}]
  script: printf "$BEFORE/v1beta1" > $(step.results.seen.path)
---
apiVersion: tekton.dev/v1
kind: StepAction
metadata: {name: v1}
spec:
  params: [{name: before, default: ""}]
  results: [{name: seen}]
  image: busybox
  env: [{name: BEFORE, value: $(params.before)}]
  script: printf "$BEFORE/v1" > $(step.results.seen.path)
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results: [{name: all, value: $(steps.c.results.seen)}]
    steps:
    - {name: a, ref: {name: v1alpha1}}
    - {name: b, ref: {name: v1beta1}, params: [{name: before, value: $(steps.a.results.seen)}]}
    - {name: c, ref: {name: v1}, params: [{name: before, value: $(steps.b.results.seen)}]}
