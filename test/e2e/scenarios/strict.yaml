# A pipeline with all options, for strict_test.go, which replaces the words in capitals. It says nothing about users or policies.
# The run "first" fails. The run "second" waits in the queue, and then reuses the tasks that have succeeded.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: RUN
  annotations:
    millrace.dev/concurrency-group: all
    millrace.dev/reuse-key: 0123456789abcdef0123456789abcdef01234567
    millrace.dev/fail-fast: "true"
    millrace.dev/max-parallel: "5"
    millrace.dev/matrix-max-parallel: "2"
    millrace.dev/prestart: shared-files
    millrace.dev/workspace-repository: REGISTRY/files
    millrace.dev/workspace-exclude: "*.tmp"
    millrace.dev/workspace-identical: same
    millrace.dev/cache-repository: REGISTRY/caches
    millrace.dev/cache: "build, test: deps=/deps"
    millrace.dev/reserve-largest-step: "true"
    millrace.dev/mask-secrets: "true"
    millrace.dev/keep-failed-log: "true"
spec:
  workspaces: [{name: w, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}]
  pipelineSpec:
    workspaces: [{name: w}]
    tasks:
    - name: build
      workspaces: [{name: w}]
      taskSpec:
        results: [{name: out}, {name: large}]
        stepTemplate: {image: IMAGE, workingDir: $(workspaces.w.path)/src}
        steps:
        - name: compile
          computeResources: {requests: {memory: 16Mi}, limits: {memory: 64Mi}} # at the LimitRange's ratio, before masking raises the limit
          env:
          - {name: TOKEN, valueFrom: {secretKeyRef: {name: token, key: value}}}
          - {name: LIMIT, valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: 1Mi}}}
          script: |
            wget -q -O - http://GATES/build
            echo library >/deps/lib; echo built >app; chmod 750 app; touch scratch.tmp
            echo "limit $LIMIT" >$(results.out.path)
        - name: report # the result fits the step's share of the termination messages only if nothing is injected
          script: yes result | head -c 1400 | tr '\n' . >$(results.large.path)
    - name: test
      matrix: {params: [{name: os, value: [a, b]}]}
      params: [{name: large, value: $(tasks.build.results.large)}]
      workspaces: [{name: w}]
      taskSpec:
        params: [{name: os}, {name: large}]
        results: [{name: out}]
        steps:
        - name: s
          image: IMAGE
          env: [{name: OS, value: $(params.os)}, {name: LARGE, value: $(params.large)}]
          script: |
            cd $(workspaces.w.path)
            echo $(ls src) $(cat src/app /deps/lib) ${#LARGE} >$(results.out.path)
            echo 1 >same; touch tested-$OS
    - name: hungry
      runAfter: [build]
      retries: 1
      taskSpec:
        metadata:
          annotations: {millrace.dev/retry-memory: "max=256Mi, factor=4", millrace.dev/retry-on: StepOOM, millrace.dev/retry-backoff: 1s}
        results: [{name: out}]
        sidecars:
        - name: server
          image: IMAGE
          script: trap exit TERM; echo served >/tmp/index.html; httpd -f -p 8080 -h /tmp & wait
          readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}
        steps:
        - name: s
          image: IMAGE
          computeResources: {requests: {memory: 16Mi}, limits: {memory: 48Mi}}
          script: dd if=/dev/zero of=/dev/null bs=100M count=1; wget -q -O $(results.out.path) http://127.0.0.1:8080
    - name: slow # fail fast cancels it in the first run, and it times out in the second
      runAfter: [build]
      workspaces: [{name: w}]
      taskSpec:
        steps:
        - name: s
          image: IMAGE
          script: |
            trap 'touch $(workspaces.w.path)/stopped; exit 1' TERM
            echo hangs; sleep 600 & wait
    - name: check
      runAfter: [build]
      taskSpec:
        steps:
        - name: s
          image: IMAGE
          env: [{name: TOKEN, valueFrom: {secretKeyRef: {name: token, key: value}}}]
          script: |
            [ $(context.taskRun.name) = first-check ] || exit 0
            wget -q -O - http://GATES/check
            echo "denied $TOKEN"; exit 3
    finally:
    - name: report
      workspaces: [{name: w}]
      taskSpec:
        results: [{name: out}]
        steps:
        - name: s
          image: IMAGE
          env: [{name: FAILURES, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['millrace.dev/failures']"}}}]
          script: cd $(workspaces.w.path); echo $(find . -type f | sort) "$FAILURES" >$(results.out.path)
