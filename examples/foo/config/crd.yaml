apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: foos.examples.millrace.dev
spec:
  group: examples.millrace.dev
  names: {kind: Foo, plural: foos, singular: foo}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
    - {name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
    schema:
      openAPIV3Schema:
        type: object
        description: A Foo runs an image and exposes it through a Service of the same name.
        required: [spec]
        properties:
          spec:
            type: object
            required: [image]
            properties:
              image: {type: string, minLength: 1, description: The image is the container image to run.}
              command: {type: array, items: {type: string}, description: The command replaces the entrypoint of the image.}
              replicas: {type: integer, format: int32, minimum: 1, default: 1, description: Replicas is the number of pods.}
              port: {type: integer, format: int32, minimum: 1, maximum: 65535, default: 8080, description: The container listens on this port. The Service uses port 80.}
          status:
            type: object
            properties:
              observedGeneration: {type: integer, format: int64, description: The conditions describe this generation of the spec.}
              conditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys: [type]
                items:
                  type: object
                  required: [type, status, lastTransitionTime, reason, message]
                  properties:
                    type: {type: string}
                    status: {type: string, enum: ["True", "False", Unknown]}
                    observedGeneration: {type: integer, format: int64}
                    lastTransitionTime: {type: string, format: date-time}
                    reason: {type: string, pattern: '^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$'}
                    message: {type: string}
