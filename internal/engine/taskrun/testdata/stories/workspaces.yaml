# Sources of every kind, one claim bound twice, an optional one left out, one that
# the task has not declared, one that only a single step sees.
kind: TaskRun
metadata: {name: spaces}
spec:
  params: [{name: dir, value: sub}]
  workspaces:
  - {name: source, persistentVolumeClaim: {claimName: my-pvc}, subPath: $(params.dir)}
  - {name: cache, persistentVolumeClaim: {claimName: my-pvc}}
  - {name: temp, emptyDir: {medium: Memory}}
  - {name: settings, configMap: {name: cm, items: [{key: a, path: b}]}}
  - {name: token, secret: {secretName: my-secret}}
  - {name: undeclared, emptyDir: {}}
  taskSpec:
    params: [{name: dir}]
    workspaces:
    - {name: source}
    - {name: cache, readOnly: true, mountPath: "/cache/$(params.dir)"}
    - {name: temp}
    - {name: settings}
    - {name: token}
    - {name: maybe, optional: true}
    steps:
    - name: a
      image: busybox
      command: [echo]
      args:
      - $(workspaces.source.path) $(workspaces.source.claim) $(workspaces.source.volume) $(workspaces.source.bound)
      - $(workspaces.cache.path) $(workspaces.cache.volume)
      - "[$(workspaces.maybe.path)$(workspaces.maybe.claim)$(workspaces.maybe.volume)] $(workspaces.maybe.bound)"
      - $(workspaces.undeclared.path) $(workspaces.unknown.path)
    - name: b
      image: busybox
      command: [cat]
      args: [$(workspaces.token.path)/key]
      workspaces: [{name: token, mountPath: /secrets}]
