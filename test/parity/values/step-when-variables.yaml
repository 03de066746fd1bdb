# a step's when uses $$ and container variables
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - {name: a, image: busybox, script: "printf 'x$' > $(step.results.r.path)", results: [{name: r}]}
    - {name: var, image: busybox, script: echo ran, env: [{name: V, value: v}], when: [{input: $(V), operator: in, values: [v]}]}
    - {name: dollar, image: busybox, script: echo ran, when: [{input: $(steps.a.results.r), operator: in, values: [x$$]}]}
    - {name: escaped, image: busybox, script: echo ran, when: [{input: $$(steps.a.results.r), operator: in, values: [x$]}]}
    - {name: through, image: busybox, script: echo ran, env: [{name: V, value: $(steps.a.results.r)}], when: [{input: $(V), operator: in, values: [x$]}]}
