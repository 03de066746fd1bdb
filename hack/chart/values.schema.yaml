# The source of values.schema.json. make manifests adds the definitions flags, feature-flags and config-defaults,
# which list the names that the controller accepts.
$schema: http://json-schema.org/draft-07/schema#
type: object
additionalProperties: false
required: [mode, image, replicas, serviceAccount, settings, pruning, monitoring]
definitions:
  strings: &strings {type: object, additionalProperties: {type: string}}
  name: &name {type: string, minLength: 1}
  named: &named {type: array, items: {type: object, required: [name]}}
  quantities: &quantities
    type: object
    additionalProperties: false
    properties: {cpu: &quantity {type: [string, number]}, memory: *quantity, ephemeral-storage: *quantity}
properties:
  global: {type: object} # Helm sets it in a subchart
  mode: {enum: [full, trial, controller-only]}
  migrated: {type: boolean}
  image:
    type: object
    additionalProperties: false
    properties: {repository: {type: string}, tag: {type: string}, pullPolicy: {enum: ["", Always, IfNotPresent, Never]}}
  imagePullSecrets:
    type: array
    items: {type: object, additionalProperties: false, required: [name], properties: {name: *name}}
  replicas: {type: integer, minimum: 0}
  resources: {type: object, additionalProperties: false, properties: {requests: *quantities, limits: *quantities}}
  nodeSelector: *strings
  affinity:
    type: object
    additionalProperties: false
    properties:
      nodeAffinity: &terms
        type: object
        additionalProperties: false
        properties: {requiredDuringSchedulingIgnoredDuringExecution: {}, preferredDuringSchedulingIgnoredDuringExecution: {}}
      podAffinity: *terms
      podAntiAffinity: *terms
  tolerations:
    type: array
    items:
      type: object
      additionalProperties: false
      properties: {key: {type: string}, operator: *name, value: {type: string}, effect: {type: string}, tolerationSeconds: {type: integer}}
  topologySpreadConstraints: {type: array, items: {type: object, required: [maxSkew, topologyKey, whenUnsatisfiable]}}
  priorityClassName: {type: string}
  podLabels: *strings
  podAnnotations: *strings
  serviceAccount: {type: object, additionalProperties: false, properties: {annotations: *strings}}
  initContainers: *named
  volumes: *named
  volumeMounts: *named
  flags: {$ref: "#/definitions/flags"}
  env:
    type: array
    items: {type: object, additionalProperties: false, required: [name], properties: {name: *name, value: {type: string}, valueFrom: {type: object}}}
  settings:
    type: object
    additionalProperties: false
    properties:
      feature-flags: {$ref: "#/definitions/feature-flags"}
      config-defaults: {$ref: "#/definitions/config-defaults"}
  pruning: {type: object, additionalProperties: false, properties: {enabled: {type: boolean}}}
  monitoring: {type: object, additionalProperties: false, properties: {enabled: {type: boolean}, labels: *strings}}
