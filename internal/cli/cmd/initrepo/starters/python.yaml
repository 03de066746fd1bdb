# Checks each pull request and each push to the default branch. To try it on your working tree, type: millrace run
# Pipelines-as-Code fills in the values in double braces. Millrace's guide "Check pull requests" explains this file.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: ci
  annotations:
    pipelinesascode.tekton.dev/on-event: "[pull_request, push]"
    pipelinesascode.tekton.dev/on-target-branch: "[main, master]"
    pipelinesascode.tekton.dev/max-keep-runs: "20"
    millrace.dev/concurrency-group: "ci {{ source_url }} {{ source_branch }} {{ target_branch }}"
    millrace.dev/concurrency-policy: cancel-in-progress
    millrace.dev/keep-failed-log: "true"
    millrace.dev/prestart: shared-files
spec:
  timeouts: {pipeline: 35m, tasks: 30m}
  taskRunTemplate:
    podTemplate:
      env: [{name: HOME, value: /tekton/home}, {name: CI, value: "true"}]
      securityContext:
        runAsUser: 65532 # any ID works
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
  workspaces:
  - name: source
    volumeClaimTemplate:
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  - name: git-auth
    secret: {secretName: "{{ git_auth_secret }}"}
  pipelineSpec:
    workspaces: [{name: source}, {name: git-auth}]
    tasks:
    - name: fetch-source
      params: [{name: url, value: "{{ repo_url }}"}, {name: revision, value: "{{ revision }}"}]
      workspaces: [{name: source}, {name: git-auth}]
      taskSpec:
        stepTemplate: &restricted
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        steps:
        - name: fetch
          image: docker.io/alpine/git:v2.49.1
          args: [$(params.url), $(params.revision)]
          script: |
            cp $(workspaces.git-auth.path)/.git* ~
            git init --quiet $(workspaces.source.path)/repo
            cd $(workspaces.source.path)/repo
            git fetch --quiet --depth=1 -- "$1" "$2"
            git checkout --quiet FETCH_HEAD

    # To add a task, copy this one. Each task works on its own copy of the source.
    - name: test
      runAfter: [fetch-source]
      workspaces: [{name: source}]
      taskSpec:
        metadata: {annotations: {millrace.dev/cache: pip}}
        workspaces: [{name: source, readOnly: true}]
        stepTemplate: *restricted
        steps:
        - name: test
          image: docker.io/library/python:3
          script: |
            cp -R $(workspaces.source.path)/repo /workspace
            cd /workspace/repo
            python -m venv ~/venv
            . ~/venv/bin/activate
            for file in requirements*.txt; do [ ! -e "$file" ] || pip install --quiet -r "$file"; done
            if [ -e setup.py ] || grep -qs '^.build-system\|^.project' pyproject.toml; then pip install --quiet -e '.[test]'; fi
            pip install --quiet pytest $(sed -En '/^.dependency-groups/,/^\[/s/^(dev|tests?) *=.*/--group \1/p' pyproject.toml 2>/dev/null)
            python -m pytest

    # This task fails too, so that the pull request's comment can quote a cause that is in no task's log. sed escapes it for HTML.
    finally:
    - name: failures
      when: [{input: $(tasks.status), operator: in, values: [Failed]}]
      taskSpec:
        metadata: {annotations: {millrace.dev/step-failure-reason: Failed}}
        stepTemplate: *restricted
        steps:
        - name: list
          image: docker.io/library/busybox
          env:
          - name: FAILURES
            valueFrom: {fieldRef: {fieldPath: "metadata.annotations['millrace.dev/failures']"}}
          script: |
            printf '%s\n' "$FAILURES" | sed 's/&/\&amp;/g; s/</\&lt;/g; s/@/\&#64;/g'
            test -z "$FAILURES"
