# Let it finish, then Get, add a label and Update with Tekton's v1beta1 Go client.
# Right result: accepted; the spec is unchanged.
apiVersion: tekton.dev/v1beta1
kind: PipelineRun
metadata: {name: beta}
spec: {pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [{name: s, image: alpine, script: "true"}]}}]}}
