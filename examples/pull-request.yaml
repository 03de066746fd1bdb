# A pull request check. Pipelines-as-Code reads it from the .tekton directory of a repository.
# page: docs/guides/pull-requests.md
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: ci
  annotations:
    pipelinesascode.tekton.dev/on-event: "[pull_request]"
    pipelinesascode.tekton.dev/on-target-branch: "[main]"
    pipelinesascode.tekton.dev/max-keep-runs: "20"
    millrace.dev/reuse-key: "{{ revision }}"
    millrace.dev/concurrency-group: "ci {{ source_url }} {{ source_branch }} {{ target_branch }}"
    millrace.dev/concurrency-policy: cancel-in-progress
    millrace.dev/keep-failed-log: "true"
    millrace.dev/step-failure-reason: Failed
spec:
  workspaces:
  - name: source
    volumeClaimTemplate:
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 1Gi
  - name: git-auth
    secret:
      secretName: "{{ git_auth_secret }}"
  pipelineSpec:
    workspaces:
    - name: source
    - name: git-auth
    tasks:
    - name: fetch-source
      params:
      - name: url
        value: "{{ repo_url }}"
      - name: revision
        value: "{{ revision }}"
      workspaces:
      - name: source
      - name: git-auth
      taskSpec:
        steps:
        - name: fetch
          image: docker.io/alpine/git:v2.49.1
          workingDir: $(workspaces.source.path)
          args: [$(params.url), $(params.revision)]
          script: |
            cp $(workspaces.git-auth.path)/.git* ~
            git init --quiet
            git fetch --quiet --depth=1 -- "$1" "$2"
            git checkout --quiet FETCH_HEAD
    - name: test
      runAfter: [fetch-source]
      workspaces:
      - name: source
      taskSpec:
        steps:
        - name: test
          image: busybox
          workingDir: $(workspaces.source.path)
          script: sh test.sh
    finally:
    - name: failures
      when:
      - {input: $(tasks.status), operator: in, values: [Failed]}
      taskSpec:
        steps:
        - name: explain
          image: busybox
          env:
          - name: FAILURES
            valueFrom:
              fieldRef:
                fieldPath: metadata.annotations['millrace.dev/failures']
          script: |
            printf '%s\n' "$FAILURES"
            test -z "$FAILURES"
