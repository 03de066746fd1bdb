# Results are ordered by step, then by name.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    results:
    - name: a
    - name: b
      value: $(steps.one.results.q)
    - name: c
      value: $(steps.one.results.p)
    - name: z
    steps:
    - name: one
      image: busybox:1
      results:
      - name: q
      - name: p
      script: printf 1 | tee $(results.z.path) $(step.results.q.path) > $(step.results.p.path)
    - name: two
      image: busybox:1
      script: printf 2 > $(results.a.path)
