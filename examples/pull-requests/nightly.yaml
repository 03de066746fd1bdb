# Starts the check of the branch main every night, through the incoming webhook of Pipelines-as-Code.
# page: docs/guides/pull-requests.md
apiVersion: batch/v1
kind: CronJob
metadata:
  name: nightly
spec:
  schedule: "0 2 * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
          containers:
          - name: start
            image: busybox
            securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
            envFrom: [{secretRef: {name: incoming}}]
            env: [{name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}]
            command: [wget, -O-, "--header=Content-Type: application/json"]
            args:
            - '--post-data={"namespace": "$(NAMESPACE)", "repository": "app", "branch": "main", "pipelinerun": "ci", "secret": "$(secret)"}'
            - http://pipelines-as-code-controller.pipelines-as-code:8080/incoming
