# an embedded script uses an array element, an object key and a whole array of an earlier result directly
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  pipelineSpec:
    tasks:
    - name: g
      taskSpec:
        results:
        - name: l
          type: array
        - name: o
          type: object
          properties:
            k:
              type: string
        steps:
        - name: s
          image: busybox
          script: |
            printf %s '["x", "y"]' > $(results.l.path)
            printf %s '{"k": "v"}' > $(results.o.path)
    - name: u
      runAfter:
      - g
      taskSpec:
        steps:
        - name: s
          image: busybox
          command:
          - printf
          - <%s>\n
          args:
          - $(tasks.g.results.l[1])
          - $(tasks.g.results.o.k)
          - $(tasks.g.results.l[*])
