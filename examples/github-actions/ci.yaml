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
spec:
  timeouts: {pipeline: 35m, tasks: 30m}
  taskRunTemplate:
    podTemplate:
      env: [{name: HOME, value: /tekton/home}, {name: CI, value: "true"}]
      securityContext: {runAsUser: 65534, fsGroup: 65534, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  workspaces:
  - {name: source, emptyDir: {}}
  - {name: git-auth, secret: {secretName: "{{ git_auth_secret }}"}}
  - name: dist
    volumeClaimTemplate:
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  pipelineSpec:
    workspaces: [{name: source}, {name: git-auth}, {name: dist}]
    tasks:
    - name: test
      matrix:
        params: [{name: version, value: ["1.36", "1.37"]}]
      taskSpec:
        params: [{name: version}]
        workspaces: &workspaces [{name: source}, {name: git-auth}]
        stepTemplate: &defaults
          workingDir: $(workspaces.source.path)
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        steps:
        - &checkout
          name: checkout
          image: docker.io/library/buildpack-deps:scm
          workspaces: [{name: git-auth}]
          args: ["{{ repo_url }}", "{{ revision }}", "{{ target_branch }}"]
          script: |
            cp $(workspaces.git-auth.path)/.git-credentials /tmp; git config --global credential.helper 'store --file=/tmp/.git-credentials'
            git config --global safe.directory '*'; git init --quiet; git remote add origin "$1"
            git fetch --quiet --depth=50 origin "$2" "$3"
            git merge-base "$2" "origin/$3" >/dev/null 2>&1 || git fetch --quiet --depth=2147483647 origin "$2" "$3"
            git checkout --quiet "$2"
        - name: test
          image: docker.io/library/busybox:$(params.version)
          env: [{name: VERSION, value: $(params.version)}]
          script: sh -e test.sh

    - name: changelog
      when: [{input: "{{ event_type }}", operator: in, values: [pull_request]}]
      taskSpec:
        workspaces: *workspaces
        stepTemplate: *defaults
        steps:
        - *checkout
        - name: check
          image: docker.io/library/busybox
          script: grep Unreleased CHANGES

    - name: integration
      timeout: 10m
      taskSpec:
        workspaces: *workspaces
        stepTemplate: *defaults
        sidecars:
        - name: server
          image: docker.io/library/busybox
          command: [httpd, -f, -p, "8080", -h, /etc]
          readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        steps:
        - *checkout
        - name: test
          image: docker.io/library/busybox
          env: [{name: SERVER, value: "127.0.0.1:8080"}]
          script: |
            trap 'grep -sE "<(testsuite|failure|error) " junit.xml || true' EXIT
            sh -e integration.sh

    - name: build
      runAfter: [test, changelog, integration]
      workspaces: [{name: dist}]
      taskSpec:
        metadata: {annotations: {millrace.dev/cache: downloads=/tmp/downloads}}
        workspaces: [{name: source}, {name: git-auth}, {name: dist}]
        results: [{name: file}]
        stepTemplate: *defaults
        steps:
        - *checkout
        - name: build
          image: docker.io/library/busybox
          script: |
            sh -e build.sh
            cp app.txt $(workspaces.dist.path)
            printf app.txt > $(results.file.path)

    - name: release
      runAfter: [build]
      when: [{input: "{{ git_tag }}", operator: notin, values: [""]}]
      params: [{name: tag, value: "{{ git_tag }}"}, {name: file, value: $(tasks.build.results.file)}]
      workspaces: [{name: dist}]
      taskSpec:
        params: [{name: tag}, {name: file}]
        workspaces: [{name: dist, readOnly: true}]
        steps:
        - name: publish
          image: docker.io/library/busybox
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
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
        steps:
        - name: list
          image: docker.io/library/busybox
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          env:
          - name: FAILURES
            valueFrom: {fieldRef: {fieldPath: "metadata.annotations['millrace.dev/failures']"}}
          script: |
            printf '%s\n' "$FAILURES" | sed -E 's/&/\&amp;/g; s/</\&lt;/g; s/@/\&#64;/g; s/:([0-9])/\&#58;\1/g'
            test -z "$FAILURES"
