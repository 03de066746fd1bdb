# A Task that tests a script in a workspace.
# page: docs/use/getting-started.md
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: test
spec:
  params:
  - name: who
  workspaces:
  - name: source
  steps:
  - name: check
    image: busybox
    workingDir: $(workspaces.source.path)
    env:
    - {name: WHO, value: $(params.who)}
    script: |
      sh greet.sh "$WHO" | tee report.txt
      grep -q Hello report.txt
