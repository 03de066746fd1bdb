# Needs enable-artifacts. Artifacts reach later steps and tasks, and their text is not expanded.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: artifacts}
spec:
  pipelineSpec:
    tasks:
    - name: build
      taskSpec:
        results: [{name: seen}]
        steps:
        - name: make
          image: busybox
          script: |
            echo '{"outputs":[{"name":"image","buildOutput":true,"values":[{"uri":"pkg:a","digest":{"sha256":"1"}}]}]}' >$(step.artifacts.path)
            printf '{"inputs":[{"name":"source","values":[{"uri":"%s(context.taskRun.name)"}]}]}' '$' >$(artifacts.path)
        - name: use
          image: busybox
          env: [{name: IMAGE, value: $(steps.make.outputs.image)}]
          script: printf '%s %s' '$(steps.make.outputs.image)' "$IMAGE" >$(results.seen.path)
    - name: deploy
      runAfter: [build]
      taskSpec:
        results: [{name: seen}]
        steps:
        - image: busybox
          script: printf '%s %s' '$(tasks.build.outputs.image)' '$(tasks.build.inputs.source)' >$(results.seen.path)
