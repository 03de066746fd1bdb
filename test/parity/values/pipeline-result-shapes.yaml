# pipeline results: an array without [*], an object without [*], and composed arrays and objects
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  pipelineSpec:
    results:
    - name: nostar
      value: $(tasks.a.results.l)
    - name: objnostar
      type: object
      value: $(tasks.a.results.o)
    - name: mix
      type: array
      value:
      - $(tasks.a.results.l[*])
      - lit
      - $(tasks.a.results.s)
    - name: obj
      type: object
      value:
        a: $(tasks.a.results.o.k)
        b: $(tasks.a.results.l[1])
    - name: untyped
      value: $(tasks.a.results.l[*])
    tasks:
    - name: a
      taskSpec:
        results:
        - name: l
          type: array
        - name: o
          type: object
          properties:
            k:
              type: string
            m:
              type: string
        - name: s
        steps:
        - name: s
          image: busybox
          script: |
            printf %s '["x", "y"]' > $(results.l.path)
            printf %s '{"k": "v", "m": "n"}' > $(results.o.path)
            printf %s 'str' > $(results.s.path)
