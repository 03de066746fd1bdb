# Task a waits for /tmp/go. Both tasks must log the same value, even with an upgrade between them.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: fly}
spec:
  params: [{name: p, value: from-run}]
  pipelineSpec:
    params: [{name: p}]
    tasks:
    - name: a
      taskSpec:
        params: [{name: p, default: dflt}]
        steps: [{name: s, image: alpine, script: "echo p=$(params.p); until [ -e /tmp/go ]; do sleep 2; done"}]
    - name: b
      runAfter: [a]
      taskSpec:
        params: [{name: p, default: dflt}]
        steps: [{name: s, image: alpine, script: "echo p=$(params.p)"}]
