# A StepAction with parameters of all kinds: from the task, by default, and from the
# result of an earlier step. A param reference in a value stays text.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: fetch}
spec:
  description: Fetches a repository.
  image: git:1
  params:
  - {name: url}
  - {name: flags, type: array, default: [--depth, "1"]}
  - name: repo
    type: object
    properties: {host: {}, branch: {}}
    default: {host: example.com, branch: main}
  - {name: files, type: array}
  results:
  - {name: commit}
  env:
  - {name: FILE, value: "$(params.files[0])"}
  - {name: URL, value: $(params.url)}
  workingDir: /src
  volumeMounts: [{name: cache, mountPath: /cache}]
  securityContext: {runAsUser: 1000}
  script: |
    fetch $(params.url) $(params.repo.host)/$(params.repo.branch) > $(step.results.commit.path)
  args: ["$(params.flags[*])", "$(params.files[*])", "$(params.url)", $(context.taskRun.name)]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: by-action}
spec:
  params:
  - {name: url, value: "$(context.taskRun.name) and $(params.token)"}
  - {name: token, value: secret}
  - {name: repo, value: {branch: next}}
  taskSpec:
    params:
    - {name: repo, type: object, properties: {branch: {}}}
    volumes: [{name: cache, emptyDir: {}}]
    results:
    - {name: commit, value: $(steps.fetch.results.commit)}
    steps:
    - name: list
      image: busybox:1
      results: [{name: files, type: array}]
      script: echo '["a","b"]' > $(step.results.files.path)
    - name: fetch
      timeout: 1m
      onError: continue
      ref: {name: fetch}
      params:
      - {name: url, value: $(params.url)}
      - {name: repo, value: "$(params.repo[*])"}
      - {name: files, value: "$(steps.list.results.files[*])"}
---
kind: Moment
at: 5s
say: both steps have ended
pod:
  phase: Succeeded
  containerStatuses:
  - name: step-list
    state: {terminated: {exitCode: 0, reason: Completed, startedAt: "2000-01-01T00:00:01Z", finishedAt: "2000-01-01T00:00:02Z",
      message: '[{"key":"files","value":"[\"a\",\"b\"]\n","type":4},{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3}]'}}
  - name: step-fetch
    state: {terminated: {exitCode: 0, reason: Completed, startedAt: "2000-01-01T00:00:01Z", finishedAt: "2000-01-01T00:00:04Z",
      message: '[{"key":"commit","value":"abc","type":4},{"key":"StartedAt","value":"2000-01-01T00:00:02.000Z","type":3}]'}}
