# A Task that changes one uploaded file and counts its runs, for the flags -w, --out and --cache of `millrace run`.
# page: test/e2e/walkthroughs/local-files.md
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
      sed -i s/hello/Hello/ greeting.txt
      mkdir -p deps
      echo run >> deps/runs
      echo "run $(wc -l < deps/runs)"
