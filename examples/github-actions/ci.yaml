# The file that "millrace init" writes, with a task for each common part of a GitHub Actions workflow.
# To try it, copy this directory's scripts to a repository's root, and this file to .tekton/ci.yaml. Then type: millrace run
# page: docs/guides/github-actions.md
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: ci
  annotations:
    pipelinesascode.tekton.dev/on-event: "[pull_request, push]"
    pipelinesascode.tekton.dev/on-target-branch: "[main, master, refs/tags/v*]"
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

    - name: test
      runAfter: [fetch-source]
      matrix:
        params: [{name: version, value: ["1.36", "1.37"]}]
      workspaces: [{name: source}]
      taskSpec:
        params: [{name: version}]
        workspaces: [{name: source, readOnly: true}]
        stepTemplate: *restricted
        steps:
        - name: test
          image: docker.io/library/busybox:$(params.version)
          env: [{name: VERSION, value: $(params.version)}]
          script: |
            cp -R $(workspaces.source.path)/repo /workspace
            cd /workspace/repo
            sh -e test.sh

    - name: changelog
      runAfter: [fetch-source]
      when: [{input: "{{ event_type }}", operator: in, values: [pull_request]}]
      workspaces: [{name: source}]
      taskSpec:
        workspaces: [{name: source, readOnly: true}]
        stepTemplate: *restricted
        steps:
        - name: check
          image: docker.io/library/busybox
          script: grep Unreleased $(workspaces.source.path)/repo/CHANGES

    - name: integration
      runAfter: [fetch-source]
      timeout: 10m
      workspaces: [{name: source}]
      taskSpec:
        workspaces: [{name: source, readOnly: true}]
        stepTemplate: *restricted
        sidecars:
        - name: server
          image: docker.io/library/busybox
          command: [httpd, -f, -p, "8080", -h, /etc]
          readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        steps:
        - name: test
          image: docker.io/library/busybox
          env: [{name: SERVER, value: "127.0.0.1:8080"}]
          script: |
            cp -R $(workspaces.source.path)/repo /workspace
            cd /workspace/repo
            trap 'grep -sE "<(testsuite|failure|error) " junit.xml || true' EXIT
            sh -e integration.sh

    - name: build
      runAfter: [test, changelog, integration]
      workspaces: [{name: source}, {name: dist, workspace: source, subPath: dist}]
      taskSpec:
        metadata: {annotations: {millrace.dev/cache: downloads=/tmp/downloads}}
        workspaces: [{name: source, readOnly: true}, {name: dist}]
        results: [{name: file}]
        stepTemplate: *restricted
        steps:
        - name: build
          image: docker.io/library/busybox
          script: |
            cp -R $(workspaces.source.path)/repo /workspace
            cd /workspace/repo
            sh -e build.sh
            cp app.txt $(workspaces.dist.path)
            printf app.txt > $(results.file.path)

    - name: release
      runAfter: [build]
      when: [{input: "{{ git_tag }}", operator: notin, values: [""]}]
      params: [{name: tag, value: "{{ git_tag }}"}, {name: file, value: $(tasks.build.results.file)}]
      workspaces: [{name: dist, workspace: source, subPath: dist}]
      taskSpec:
        params: [{name: tag}, {name: file}]
        workspaces: [{name: dist, readOnly: true}]
        stepTemplate: *restricted
        steps:
        - name: publish
          image: docker.io/library/busybox
          env:
          - {name: TAG, value: $(params.tag)}
          - {name: FILE, value: $(params.file)}
          - name: TOKEN
            valueFrom: {secretKeyRef: {name: release, key: token}}
          script: |
            echo "Publishing $FILE as $TAG with the token $TOKEN"
            cat "$(workspaces.dist.path)/$FILE"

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
            printf '%s\n' "$FAILURES" | sed -E 's/&/\&amp;/g; s/</\&lt;/g; s/@/\&#64;/g; s/:([0-9])/\&#58;\1/g'
            test -z "$FAILURES"
