# A Task that changes one uploaded file and writes a report, for `millrace run -w source=. --out source:.=.`.
# page: docs/use/local-files.md
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: format
spec:
  workspaces:
  - name: source
  steps:
  - name: format
    image: busybox
    workingDir: $(workspaces.source.path)
    script: |
      ls -A | xargs echo
      sed -i s/hello/Hello/ greeting.txt
      echo formatted > report.txt
