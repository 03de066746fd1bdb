# Somebody has taken the labels off a pod, so that the cache has it no more, and a
# webhook refuses pods. It is asked before the server looks whether there is one.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: strict}
spec:
  taskSpec:
    steps: [{name: a, image: busybox:1, script: x}]
---
kind: Moment
at: 1s
say: a webhook refuses pods, and the labels of the one that is there are gone
unlabeled: true
refuse: {code: 400, reason: BadRequest, message: 'admission webhook "policy.example.com" denied the request: not now'}
---
kind: Moment
at: 10s
say: it has ended
pod:
  phase: Succeeded
  containerStatuses:
  - name: step-a
    state: {terminated: {exitCode: 0, reason: Completed, message: '[{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3}]'}}
