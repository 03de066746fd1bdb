# No command and no script: the image's own entrypoint or command runs, and
# somebody has to look it up before an entrypoint can stand before it.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: the-image-says-what-to-run-}
spec:
  taskSpec:
    results: [{name: said}]
    steps:
    - {name: s, image: example.com/some/shell, args: [-c, "printf yes >$(results.said.path)"]}
    - {name: checks, image: busybox, script: "[ $(cat $(results.said.path)) = yes ]"}
