# The tasks are declared in reverse, and only a result reference orders them.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: ci}
spec:
  pipelineSpec:
    tasks:
    - name: test
      params: [{name: version, value: $(tasks.build.results.version)}]
      taskSpec:
        params: [{name: version}]
        steps:
        - {name: vet, image: busybox, onError: continue, script: "echo a warning; exit 2"}
        - {name: unit, image: busybox, script: "echo $(params.version) is broken; exit 3"}
        - {name: report, image: busybox, script: "echo never"}
    - name: build
      taskSpec:
        results: [{name: version}]
        steps:
        - {name: compile, image: busybox, script: "echo compiling; printf v1 > $(results.version.path); printf 'no newline'"}
    finally:
    - name: notify
      taskSpec: {steps: [{name: send, image: busybox, script: "echo sent"}]}
