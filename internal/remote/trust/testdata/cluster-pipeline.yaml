apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: signed
  annotations:
    tekton.dev/signature: MEQCIDurWr92ghGgFwnhKP7gyTs3maabFHJcjo4lamlqOdU3AiApAtvZPKuWwqFNg2uTdwtm2/pz/VqHfEny0tbx/GC0FA==
  namespace: millrace-signed
spec:
  tasks:
  - name: a
    taskRef: {resolver: cluster, params: [{name: kind, value: task}, {name: name, value: signed}, {name: namespace, value: millrace-signed}]}
