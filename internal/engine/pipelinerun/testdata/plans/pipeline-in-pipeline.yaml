kind: Config
alpha: true
---
kind: PipelineRun
metadata: {name: run, labels: {team: a}, annotations: {note: b, millrace.dev/status-message: c}}
spec:
  timeouts: {pipeline: 3h}
  params: [{name: repo, value: r}]
  workspaces: [{name: source, persistentVolumeClaim: {claimName: disk}, subPath: one}]
  taskRunTemplate: {serviceAccountName: sa}
  taskRunSpecs: [{pipelineTaskName: scan, serviceAccountName: scanner}]
  pipelineSpec:
    params: [{name: repo}]
    workspaces: [{name: source}]
    tasks:
    - {name: clone, taskSpec: {results: [{name: commit}], steps: [{image: x}]}}
    - name: scan
      timeout: 10m
      params: [{name: repo, value: $(params.repo)}, {name: commit, value: $(tasks.clone.results.commit)}]
      workspaces: [{name: code, workspace: source, subPath: $(tasks.clone.results.commit)}]
      pipelineRef: {name: scans}
    - {name: notify, params: [{name: found, value: $(tasks.scan.results.found)}], taskSpec: {params: [{name: found}], steps: [{image: x}]}}
    results: [{name: found, value: "$(tasks.scan.results.found)"}]
---
kind: Moment
at: 10s
say: the first task ends, and the pipeline begins
end: {run-clone: {reason: Succeeded, results: {commit: abc}}}
---
kind: Moment
at: 30s
say: the pipeline has ended
end: {run-scan: {reason: Succeeded, results: {found: nothing}}}
---
kind: Moment
at: 40s
say: the last task ends
end: {run-notify: {reason: Succeeded}}
