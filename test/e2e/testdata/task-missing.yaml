# expect: Succeeded=False reason=TaskRunResolutionFailed message="no-such-task"
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: task-missing-}
spec:
  taskRef: {name: no-such-task}
