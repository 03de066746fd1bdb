# A StepAction's param gets a value that starts with a step result and has a second one.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: show}
spec: {image: busybox, params: [{name: a}], command: [echo, $(params.a)]}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: s1, image: busybox, results: [{name: a}], script: printf x >$(step.results.a.path)}
    - {name: s2, ref: {name: show}, params: [{name: a, value: $(steps.s1.results.a)-$(steps.s1.results.a)}]}
