# A Task with a parameter, two steps and a result, and a TaskRun that runs it.
#   kubectl create -f examples/hello.yaml
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: hello
spec:
  description: Greets somebody and counts the letters of the greeting.
  params:
  - name: who
    description: Whom to greet.
    default: world
  results:
  - name: letters
    description: How long the greeting is, in letters.
  steps:
  - name: greet
    image: docker.io/library/busybox
    env:
    - {name: WHO, value: $(params.who)}
    script: |
      printf 'Hello, %s!' "$WHO" | tee /workspace/greeting
  - name: count
    image: docker.io/library/busybox
    script: |
      #!/bin/sh
      printf '%s' "$(wc -c </workspace/greeting)" >$(results.letters.path)
      echo "$(cat $(results.letters.path)) letters"
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  generateName: hello-
spec:
  taskRef:
    name: hello
  params:
  - name: who
    value: millrace
