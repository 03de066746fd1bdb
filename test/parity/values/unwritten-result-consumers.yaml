# a task succeeds without its result; one consumer, its successor and finally
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  pipelineSpec:
    finally:
    - name: f
      params:
      - name: s
        value: $(tasks.status)
      - name: b
        value: $(tasks.b.status)
      - name: r
        value: $(tasks.b.reason)
      taskSpec:
        params:
        - name: s
        - name: b
        - name: r
        steps:
        - name: s
          image: busybox
          command:
          - printf
          - <%s>\n
          args:
          - $(params.s)
          - $(params.b)
          - $(params.r)
    tasks:
    - name: a
      taskSpec:
        results:
        - name: r
        steps:
        - name: s
          image: busybox
          script: |
            true
    - name: b
      params:
      - name: x
        value: $(tasks.a.results.r)
      taskSpec:
        params:
        - name: x
        steps:
        - name: s
          image: busybox
          command:
          - printf
          - <%s>\n
          args:
          - $(params.x)
    - name: c
      runAfter:
      - b
      taskSpec:
        steps:
        - name: s
          image: busybox
          script: |
            echo c
