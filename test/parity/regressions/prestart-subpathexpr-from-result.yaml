# With prestart, subPathExpr must be expanded with the value of a result, not with its placeholder.
# Right (Tekton, and Millrace without the annotation): step read prints "conf=live settings".
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {live: live settings}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r, annotations: {millrace.dev/prestart: "true"}}
spec:
  pipelineSpec:
    tasks:
    - name: pick
      taskSpec:
        results: [{name: target}]
        steps: [{name: s, image: busybox, script: "sleep 15; printf live > $(results.target.path)"}]
    - name: use
      params: [{name: target, value: $(tasks.pick.results.target)}]
      taskSpec:
        params: [{name: target}]
        volumes: [{name: settings, configMap: {name: settings}}]
        steps:
        - name: read
          image: busybox
          env: [{name: TARGET, value: $(params.target)}]
          volumeMounts: [{name: settings, mountPath: /etc/app.conf, subPathExpr: $(TARGET)}]
          script: echo "conf=$(cat /etc/app.conf)"
