apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: src}
spec:
  pipelineSpec:
    results: [{name: IMAGE_URL, value: $(tasks.build.results.IMAGE_URL)}, {name: IMAGE_DIGEST, value: $(tasks.build.results.IMAGE_DIGEST)}]
    tasks:
    - name: build
      taskSpec:
        results: [{name: IMAGE_URL}, {name: IMAGE_DIGEST}, {name: CHAINS-GIT_URL}, {name: CHAINS-GIT_COMMIT}]
        steps:
        - name: build
          image: buildah
          script: |
            printf registry.invalid/app > $(results.IMAGE_URL.path)
            printf sha256:2222222222222222222222222222222222222222222222222222222222222222 > $(results.IMAGE_DIGEST.path)
            printf https://git.example.invalid/a/b > $(results.CHAINS-GIT_URL.path)
            printf 1111111111111111111111111111111111111111 > $(results.CHAINS-GIT_COMMIT.path)
    - name: test
      runAfter: [build]
      taskSpec:
        steps:
        - name: test
          image: alpine
          env: [{name: OK, valueFrom: {configMapKeyRef: {name: pass, key: ok, optional: true}}}]
          script: test -n "$OK"
