apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {colour: blue}
---
apiVersion: v1
kind: Secret
metadata: {name: token}
stringData: {token: sesame}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: cache}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Mi}}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: workspaces-}
spec:
  workspaces:
  - {name: scratch, emptyDir: {}}
  - {name: settings, configMap: {name: settings}}
  - {name: token, secret: {secretName: token}}
  - {name: cache, subPath: one, persistentVolumeClaim: {claimName: cache}}
  - {name: cache-again, subPath: two, persistentVolumeClaim: {claimName: cache}}
  taskSpec:
    workspaces:
    - {name: scratch}
    - {name: settings, mountPath: /etc/settings}
    - {name: token, readOnly: true}
    - {name: cache}
    - {name: cache-again}
    - {name: absent, optional: true}
    steps:
    - name: writes
      image: busybox
      script: |
        [ "$(workspaces.scratch.path)" = /workspace/scratch ]
        [ "$(workspaces.absent.bound)" = false ]
        [ "$(workspaces.cache.bound)" = true ]
        [ "$(workspaces.cache.claim)" = cache ]
        echo kept >$(workspaces.cache.path)/file
        echo here >$(workspaces.scratch.path)/file
    - name: reads
      image: busybox
      script: |
        [ "$(cat /etc/settings/colour)" = blue ]
        [ "$(cat $(workspaces.token.path)/token)" = sesame ]
        [ "$(cat $(workspaces.scratch.path)/file)" = here ]
        [ "$(cat $(workspaces.cache.path)/file)" = kept ]
        [ ! -e $(workspaces.cache-again.path)/file ]
        ! touch $(workspaces.token.path)/new
