# A Pipeline and a PipelineRun: two parallel TaskRuns, a task that uses their output,
# a task that runs only for releases, and a finally task.
#   kubectl create -f examples/pipeline.yaml
#   kubectl get pipelineruns,taskruns
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: greet-all
spec:
  description: Greets the world in two languages, and counts the letters.
  params:
  - name: release
    description: Whether this is a release.
    default: "no"
  workspaces:
  - name: shared
    description: Where the tasks meet.
  results:
  - name: letters
    description: How many letters both greetings have.
    value: $(tasks.count.results.letters)
  tasks:
  - name: greet
    matrix: # one TaskRun per value, in parallel
      params:
      - name: greeting
        value: [hello, ahoy]
    workspaces:
    - name: shared
    taskSpec:
      params:
      - name: greeting
      workspaces:
      - name: shared
      results:
      - name: said
      steps:
      - name: say
        image: docker.io/library/busybox
        env: # a param in a script would be run as shell code
        - {name: GREETING, value: $(params.greeting)}
        script: |
          printf '%s' "$GREETING" | tee "$(workspaces.shared.path)/$GREETING" > $(results.said.path)
  - name: count # runs after greet, because it uses greet's results
    params:
    - name: greetings
      value: ["$(tasks.greet.results.said[*])"]
    workspaces:
    - name: shared
    taskSpec:
      params:
      - name: greetings
        type: array
      workspaces:
      - name: shared
      results:
      - name: letters
      steps:
      - name: count
        image: docker.io/library/busybox
        workingDir: $(workspaces.shared.path)
        command: [sh, -c, 'cat "$@" | wc -c | tr -d "\n" > $(results.letters.path)', sh]
        args: ["$(params.greetings[*])"]
  - name: publish
    runAfter: [count]
    when:
    - input: $(params.release)
      operator: in
      values: ["yes"]
    taskSpec:
      steps:
      - name: publish
        image: docker.io/library/busybox
        script: echo published
  finally:
  - name: report
    params:
    - name: ended
      value: $(tasks.status)
    taskSpec:
      params:
      - name: ended
      steps:
      - name: report
        image: docker.io/library/busybox
        env:
        - {name: ENDED, value: $(params.ended)}
        script: |
          echo "the tasks ended with $ENDED"
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  generateName: greet-all-
spec:
  pipelineRef:
    name: greet-all
  timeouts:
    pipeline: 5m
  workspaces:
  - name: shared
    volumeClaimTemplate:
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 1Mi
