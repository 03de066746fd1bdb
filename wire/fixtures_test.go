package wire_test

// pod is the JSON of a TaskRun's pod. Like an item of a list response, it has no kind or apiVersion.
const pod = `{` + podMembers

const podMembers = `"metadata":{"name":"hello-pod","namespace":"ci","uid":"7b0d2c9e-4c1f-4f0e-8f43-7f7a0c2b9a11","resourceVersion":"10472",` +
	`"generation":1,"creationTimestamp":"2026-09-01T10:00:00Z","labels":{"app.kubernetes.io/managed-by":"tekton-pipelines",` +
	`"tekton.dev/taskRun":"hello","tekton.dev/taskRunUID":"0c1f0d3a-90bd-4d5c-9d55-0e6a59d0f6a2"},` +
	`"annotations":{"kubectl.kubernetes.io/last-applied-configuration":"{\"apiVersion\":\"tekton.dev/v1\",\"kind\":\"TaskRun\"}\n",` +
	`"pipeline.tekton.dev/release":"v1.0.0"},"ownerReferences":[{"apiVersion":"tekton.dev/v1","kind":"TaskRun","name":"hello",` +
	`"uid":"0c1f0d3a-90bd-4d5c-9d55-0e6a59d0f6a2","controller":true,"blockOwnerDeletion":true}],"managedFields":[{"manager":"millrace",` +
	`"operation":"Update","apiVersion":"v1","time":"2026-09-01T10:00:00Z","fieldsType":"FieldsV1","fieldsV1":{"f:metadata":{"f:labels":{".":{},` +
	`"f:tekton.dev/taskRun":{}}},"f:spec":{"f:containers":{"k:{\"name\":\"step-hello\"}":{".":{},"f:image":{}}}}}}]},"spec":{"containers":[` +
	`{"name":"step-hello","image":"busybox","command":["/tekton/bin/entrypoint"],"args":["-post_file","/tekton/run/0/out","--",` +
	`"echo \u003chello\u003e"],"env":[{"name":"A","value":"1"}],"resources":{}}],"restartPolicy":"Never","priority":0},` +
	`"status":{"phase":"Running","podIP":"10.0.0.7","conditions":[{"type":"Ready","status":"True","lastProbeTime":null}]}}`
