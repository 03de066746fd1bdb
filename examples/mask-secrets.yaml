# A step that traces its commands without showing its token. It needs the Secret "deploy".
# page: docs/use/mask-secrets.md
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  generateName: deploy-
spec:
  taskSpec:
    steps:
    - name: login
      image: busybox
      envFrom:
      - secretRef:
          name: deploy
      script: |
        set -x
        echo "$USERNAME" "$TOKEN" >/dev/null
        login=$(printf %s "$TOKEN" | base64)
