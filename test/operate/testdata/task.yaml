# Each of the two steps appends a line to a file on the node. Both contribute to the result.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: task}
spec:
  params: [{name: word}]
  results: [{name: out}]
  volumes: [{name: ledger, hostPath: {path: /tmp/hostpath_pv/ledger, type: Directory}}]
  stepTemplate:
    image: busybox
    volumeMounts: [{name: ledger, mountPath: /ledger}]
  steps:
  - name: one
    env: [{name: WORD, value: $(params.word)}]
    script: |
      echo "$(context.taskRun.name) one" >>/ledger/$(context.taskRun.namespace)
      printf %s "$WORD" >/workspace/half
      sleep 1
  - name: two
    script: |
      echo "$(context.taskRun.name) two" >>/ledger/$(context.taskRun.namespace)
      printf %s "$(cat /workspace/half)-done" >$(results.out.path)
