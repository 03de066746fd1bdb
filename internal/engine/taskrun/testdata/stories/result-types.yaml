# Results of the three kinds. JSON is read only where it was asked for.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: resultful}
spec:
  taskSpec:
    results:
    - {name: text}
    - {name: list, type: array}
    - {name: image, type: object, properties: {url: {}, digest: {type: string}}}
    - {name: unwritten, type: array}
    steps:
    - name: make
      image: busybox:1
      script: echo
---
kind: Moment
at: 5s
say: the step has written them
pod:
  phase: Succeeded
  containerStatuses:
  - name: step-make
    state: {terminated: {exitCode: 0, reason: Completed, startedAt: "2000-01-01T00:00:01Z", finishedAt: "2000-01-01T00:00:02Z",
      message: '[{"key":"text","value":"[\"a\"]\n","type":1},{"key":"list","value":"[\"a\", \"b\"]\n","type":1},{"key":"image","value":"{\"url\":\"u\",\"digest\":\"d\",\"more\":\"m\"}","type":1},{"key":"foreign","value":"x","type":1},{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3}]'}}
