# A workspace's mountPath uses params, context and another workspace.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  workspaces:
  - name: w
    emptyDir: {}
  - name: inner
    emptyDir: {}
  taskSpec:
    params:
    - {name: d, default: $(context.taskRun.name)}
    workspaces:
    - {name: inner, mountPath: $(workspaces.w.path)/inner}
    - {name: w, mountPath: /data/$(params.d)}
    steps:
    - {image: busybox, script: ls -d $(workspaces.w.path) $(workspaces.inner.path)}
