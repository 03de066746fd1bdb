# Each line that the task prints would change if the definitions were embedded as they are written.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: join}
spec:
  params:
  - {name: words, type: array}
  - {name: version, default: action}
  results: [{name: text}]
  image: busybox
  env: [{name: VERSION, value: $(params.version)}]
  args: ["$(params.words[*])"]
  script: printf '["%s"]' "$VERSION $# $*" > $(step.results.text.path)
---
apiVersion: tekton.dev/v1beta1
kind: Task
metadata:
  name: report
  labels: {team: ci}
spec:
  params:
  - {name: version, default: task}
  - {name: tag, default: v-$(params.version)}
  - {name: words, type: array}
  - {name: repo, properties: {url: {}, branch: {}}, default: {url: task, branch: task}}
  workspaces: [{name: source}, {name: cache, optional: true}]
  steps:
  - name: join
    ref: {name: join}
    params: [{name: words, value: "$(params.words[*])"}]
  - name: print
    image: busybox
    env:
    - {name: PARAMS, value: $(params.version) $(params.tag) $(params.repo.url) $(params.repo.branch)}
    - {name: JOINED, value: $(steps.join.results.text)}
    - {name: TEAM, valueFrom: {fieldRef: {fieldPath: "metadata.labels['team']"}}}
    - {name: TASK, valueFrom: {fieldRef: {fieldPath: "metadata.labels['tekton.dev/task']"}}}
    - {name: PIPELINE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['tekton.dev/pipeline']"}}}
    script: |
      echo "params: $PARAMS"
      echo "action: $JOINED"
      echo "workspaces: $(workspaces.source.bound) $(workspaces.cache.bound) [$(workspaces.cache.path)]" $(ls /workspace)
      echo "names: $(context.task.name) $TEAM $TASK $PIPELINE"
---
apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: release}
spec:
  params:
  - {name: version}
  - {name: words, type: array}
  - {name: repo, properties: {url: {}, branch: {}}, default: {url: pipeline, branch: pipeline}}
  workspaces: [{name: cache}, {name: source, optional: true}]
  tasks:
  - name: only
    taskRef: {name: report}
    params:
    - {name: words, value: ["$(context.pipeline.name)", $(params.version), "$(params.words[*])"]}
    - {name: repo, value: {url: $(params.repo.url)}}
    workspaces: [{name: source, workspace: cache}]
