# taskRunSpecs names a ServiceAccount that is missing; finally is to report the failure
# Right: deploy fails at once; notify prints "Failed PodCreationFailed"
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  taskRunSpecs:
  - pipelineTaskName: deploy
    serviceAccountName: deployer
  pipelineSpec:
    tasks:
    - name: deploy
      taskSpec:
        steps:
        - name: s
          image: busybox:1
          script: echo
    finally:
    - name: notify
      params:
      - name: s
        value: $(tasks.deploy.status) $(tasks.deploy.reason)
      taskSpec:
        params:
        - name: s
        steps:
        - name: s
          image: busybox:1
          script: echo "$(params.s)"
