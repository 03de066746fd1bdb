# A release that does not exist. Its names are a mix of known and invented ones.
kind: CustomResourceDefinition
metadata: {labels: {pipeline.tekton.dev/release: v9.0.0}}
spec:
  names: {kind: Task}
  versions:
  - name: v1
    served: true
    schema:
      openAPIV3Schema:
        properties:
          spec: {properties: {steps: {items: {properties: {image: {}, teleport: {properties: {to: {}}}}}}}}
  - name: v1beta1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        properties:
          spec: {properties: {steps: {items: {properties: {tty: {}, resources: {properties: {limits: {}, teleport: {}}}}}}}}
  - {name: v0, served: false}
---
kind: CustomResourceDefinition
metadata: {labels: {pipeline.tekton.dev/release: v9.0.0}}
spec:
  names: {kind: TaskRun}
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        properties:
          spec: {properties: {taskSpec: {x-kubernetes-preserve-unknown-fields: true}}}
          status: {properties: {podName: {}, teleported: {}}}
  - {name: v2, served: true, schema: {openAPIV3Schema: {}}}
---
kind: ConfigMap
metadata: {name: feature-flags}
data:
  # Note: prose is not a key.
  # in-comment: "1"
  in-data: "false"
  coschedule: nearby
  enable-artifacts: "false"
---
kind: ConfigMap
metadata: {name: config-defaults}
data:
  _example: |
    default-timeout-minutes: "90"
    in-example:
    # in-example-comment: |
    #   nested: value
    # default-service-account: not-a-default
---
kind: ConfigMap
metadata: {name: git-resolver-config}
data: {scm-type: fossil, fetch-timeout: 1m, in-data: x}
---
kind: ConfigMap
metadata: {name: config-teleport}
data: {to: anywhere}
