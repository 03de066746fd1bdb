# A step can read the state of the other steps, but cannot change it. Root can create other files beside that state,
# even if the Task does not contain the directory's path.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: isolated}
spec:
  taskSpec:
    results: [{name: seen}]
    steps:
    - name: first
      image: busybox
      securityContext: {runAsUser: 1000}
      results: [{name: r}]
      script: printf original >$(step.results.r.path)
    - name: intruder
      image: busybox
      script: |
        cd /tekton && cd run
        for command in 'echo changed >0/status/results/r' 'rm 0/out' 'touch 2/out' 'touch 3/out.err' 'mv 2 moved' 'mv 1 moved'; do
          if (eval "$command") 2>/dev/null; then echo "succeeded: $command"; exit 1; fi
        done
        touch 1/own
        mkdir 9
    - {name: fails, image: busybox, securityContext: {runAsUser: 2000}, onError: continue, script: exit 7}
    - name: last
      image: busybox
      env: [{name: R, value: $(steps.first.results.r)}]
      script: printf '%s %s' "$R" "$(cat $(steps.step-fails.exitCode.path))" >$(results.seen.path)
