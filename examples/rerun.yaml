# The upload fails while its server is down. To repeat it without building again:
#   kubectl create configmap server --from-literal=STATE=up
#   millrace rerun default/flaky --failed -f
# expect: Succeeded=False reason=Failed
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: flaky
spec:
  workspaces:
  - name: output
    volumeClaimTemplate:
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 1Mi}}
  pipelineSpec:
    tasks:
    - name: build
      taskSpec:
        results:
        - name: file
        steps:
        - name: build
          image: busybox
          workingDir: $(workspaces.output.path)
          script: |
            echo "built by $(context.taskRun.name)" > app.txt
            printf app.txt > $(results.file.path)
    - name: upload
      params:
      - {name: file, value: $(tasks.build.results.file)}
      taskSpec:
        params:
        - name: file
        steps:
        - name: upload
          image: busybox
          workingDir: $(workspaces.output.path)
          env:
          - {name: FILE, value: $(params.file)}
          envFrom:
          - configMapRef: {name: server, optional: true}
          script: |
            test "$STATE" = up || { echo "the server is down"; exit 1; }
            cat "$FILE"
