# A pipeline runs another by name and one that is given with it, and takes their results.
# alpha: it has a nested pipeline.
apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: pipeline-in-pipeline-inner}
spec:
  params: [{name: word}]
  workspaces: [{name: files}]
  tasks:
  - name: write
    params: [{name: word, value: $(params.word)}]
    workspaces: [{name: files}]
    taskSpec:
      params: [{name: word}]
      workspaces: [{name: files}]
      results: [{name: size}]
      steps:
      - image: busybox
        script: |
          printf '%s' "$(params.word)" > $(workspaces.files.path)/word
          wc -c < $(workspaces.files.path)/word | tr -d ' \n' > $(results.size.path)
  results: [{name: size, value: $(tasks.write.results.size)}]
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {generateName: pipeline-in-pipeline-}
spec:
  params: [{name: word, value: hello}]
  workspaces: [{name: disk, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}}]
  pipelineSpec:
    params: [{name: word}]
    workspaces: [{name: disk}]
    tasks:
    - name: by-name
      params: [{name: word, value: $(params.word)}]
      workspaces: [{name: files, workspace: disk}]
      pipelineRef: {name: pipeline-in-pipeline-inner}
    - name: given
      runAfter: [by-name]
      pipelineSpec:
        tasks:
        - name: say
          taskSpec:
            results: [{name: said}]
            steps: [{image: busybox, script: 'printf "%s you" "$(params.word)" > $(results.said.path)'}]
        results: [{name: said, value: $(tasks.say.results.said)}]
    - name: check
      params: [{name: size, value: $(tasks.by-name.results.size)}, {name: said, value: $(tasks.given.results.said)}]
      workspaces: [{name: disk}]
      taskSpec:
        params: [{name: size}, {name: said}]
        workspaces: [{name: disk}]
        steps:
        - image: busybox
          env: [{name: SAID, value: $(params.said)}]
          script: |
            set -e
            [ "$(params.size)" = 5 ]
            [ "$SAID" = "hello you" ]
            [ "$(cat $(workspaces.disk.path)/word)" = hello ]
