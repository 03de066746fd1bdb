# Step 2 fails and says that it may; step 3 reads how.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: a-step-may-fail-}
spec:
  taskSpec:
    results: [{name: code}]
    steps:
    - {name: may-fail, image: busybox, onError: continue, script: "exit 7"}
    - name: reads
      image: busybox
      script: |
        cat $(steps.step-may-fail.exitCode.path) | tee $(results.code.path)
        [ "$(cat $(steps.step-may-fail.exitCode.path))" = 7 ]
