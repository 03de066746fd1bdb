kind: PipelineRun
metadata: {name: run}
spec:
  params: [{name: dir, value: d}]
  workspaces:
  - {name: source, subPath: base, volumeClaimTemplate: {metadata: {name: src, labels: {l: v}}, spec: {accessModes: [ReadWriteOnce]}}}
  - {name: cache, persistentVolumeClaim: {claimName: cache}}
  pipelineSpec:
    workspaces: [{name: source}, {name: cache}, {name: left-out, optional: true}]
    tasks:
    - name: a
      workspaces: [{name: in, workspace: source, subPath: "$(params.dir)"}, {name: cache}, {name: opt, workspace: left-out}]
      params: [{name: bound, value: "$(workspaces.left-out.bound) $(workspaces.cache.bound)"}]
      taskSpec: {params: [{name: bound}], results: [{name: where}], workspaces: [{name: in}, {name: cache}, {name: opt, optional: true}], steps: [{image: x}]}
    - name: b
      workspaces: [{name: in, workspace: source, subPath: "$(tasks.a.results.where)"}]
      taskRef: {name: reader}
---
kind: Task
metadata: {name: reader}
spec: {workspaces: [{name: in}], steps: [{image: x}]}
---
kind: Moment
at: 5s
say: the first ends and says where
end: {run-a: {reason: Succeeded, results: {where: there}}}
