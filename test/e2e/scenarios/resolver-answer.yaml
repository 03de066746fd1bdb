# With --resolvers=git. Answer the request as Tekton's resolvers do: status.data alone, no condition:
#   kubectl patch resolutionrequest NAME --subresource=status --type=merge -p '{"status":{"data":"<a Task in base64>"}}'
# Right: Succeeded.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: answered}
spec:
  taskRef: {resolver: git, params: [{name: pathInRepo, value: t.yaml}]}
