# Setup: default flags. Task b is given two params whose names differ only in case, so both engines fail with CreateRunFailed.
# Right: no results, as on Tekton.
# Results and params whose names differ only in an underscore, a hyphen or their case.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  pipelineSpec:
    results:
    - name: all
      value: $(tasks.a.results.out_v)$(tasks.a.results.out-v)$(tasks.a.results.OUT_V)
    tasks:
    - name: a
      taskSpec:
        results:
        - name: out_v
        - name: out-v
        - name: OUT_V
        steps:
        - name: s
          image: busybox
          script: |
            sleep 6
            printf 1 > $(results.out_v.path); printf 2 > $(results.out-v.path); printf 3 > $(results.OUT_V.path)
    - name: b
      params:
      - name: p_v
        value: $(tasks.a.results.out_v)
      - name: p-v
        value: $(tasks.a.results.out-v)
      - name: P_V
        value: $(tasks.a.results.OUT_V)
      taskSpec:
        steps:
        - name: s
          image: busybox
          script: |
            echo $(params.p_v) $(params.p-v) $(params.P_V)
