# A Pipeline that passes a result to the Task in tutorial-task.yaml.
# page: docs/use/getting-started.md
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: ci
spec:
  workspaces:
  - name: source
  tasks:
  - name: plan
    taskSpec:
      results:
      - name: who
      steps:
      - name: choose
        image: busybox
        script: printf world > $(results.who.path)
  - name: test
    taskRef: {name: test}
    params:
    - {name: who, value: $(tasks.plan.results.who)}
    workspaces:
    - name: source
