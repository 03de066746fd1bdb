# A native sidecar's readiness, a linked result in the sidecar log, and step results in CEL.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: flags}
spec:
  workspaces: [{name: w, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: w}]
    results: [{name: linked, value: $(steps.a.results.r)}, {name: ran}]
    sidecars:
    - name: slow
      image: busybox
      script: sleep 5; printf "it's" > /workspace/w/f
      readinessProbe: {exec: {command: [test, -s, /workspace/w/f]}, periodSeconds: 1, timeoutSeconds: 10}
    steps:
    - name: a
      image: busybox
      results: [{name: r}]
      script: test -s /workspace/w/f; ln -s /workspace/w/f $(step.results.r.path)
    - name: runs
      image: busybox
      when: [{cel: "'$(steps.a.results.r)'.size() == 4"}]
      script: printf yes > $(results.ran.path)
    - name: skipped
      image: busybox
      when: [{cel: "'$(steps.a.results.r)' == 'other'"}]
      script: "false"
