# Each attempt knows its number, and finds what the last one left in the claim.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: the-third-attempt-succeeds-}
spec:
  retries: 2
  workspaces:
  - name: kept
    volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}
  taskSpec:
    workspaces: [{name: kept}]
    steps:
    - name: s
      image: busybox
      script: |
        echo attempt $(context.task.retry-count) >> $(workspaces.kept.path)/log
        cat $(workspaces.kept.path)/log
        [ "$(wc -l < $(workspaces.kept.path)/log)" = 3 ] && [ $(context.task.retry-count) = 2 ]
