# Made from the Go types of this folder by `make crds`; edit those.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: resolutionrequests.resolution.tekton.dev
spec:
  group: resolution.tekton.dev
  names:
    categories:
    - tekton
    - tekton-pipelines
    kind: ResolutionRequest
    listKind: ResolutionRequestList
    plural: resolutionrequests
    singular: resolutionrequest
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .metadata.ownerReferences[0].kind
      name: OwnerKind
      type: string
    - jsonPath: .metadata.ownerReferences[0].name
      name: Owner
      type: string
    - jsonPath: .status.conditions[?(@.type=="Succeeded")].status
      name: Succeeded
      type: string
    - jsonPath: .status.conditions[?(@.type=="Succeeded")].reason
      name: Reason
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: StartTime
      type: string
    - jsonPath: .status.conditions[?(@.type=="Succeeded")].lastTransitionTime
      name: EndTime
      type: string
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: ResolutionRequest requests a remote definition from a resolver.
          The label resolution.tekton.dev/type selects the resolver.
        properties:
          apiVersion:
            description: This is the object's API group and version.
            type: string
          kind:
            description: This is the object's kind.
            type: string
          metadata:
            type: object
          spec:
            description: Spec identifies the definition to fetch.
            properties:
              params:
                description: Params is passed to the resolver.
                items:
                  description: Param sets a parameter.
                  properties:
                    name:
                      description: Name is the parameter's name.
                      type: string
                    value:
                      description: Value is a string, or an array or object of strings.
                      x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - value
                  type: object
                type: array
              url:
                description: URL is the address to fetch, for resolvers that accept
                  one.
                type: string
            type: object
          status:
            description: Status holds the outcome, written by the resolver.
            properties:
              annotations:
                additionalProperties:
                  type: string
                description: Annotations holds extra status data for tools.
                type: object
              conditions:
                description: Conditions includes Succeeded, which is Unknown until
                  the resolver finishes.
                items:
                  description: Condition describes one aspect of the object's state.
                  properties:
                    lastTransitionTime:
                      description: LastTransitionTime is when status last changed.
                      format: date-time
                      type: string
                    message:
                      description: Message explains the status to users.
                      type: string
                    reason:
                      description: Reason is a one-word, machine-readable reason for
                        the status.
                      type: string
                    severity:
                      description: Severity is Warning or Info. Empty means Error.
                      type: string
                    status:
                      description: Status is Unknown, True or False.
                      type: string
                    type:
                      description: Type names the condition, such as Succeeded.
                      type: string
                  required:
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              data:
                description: Data is the fetched definition, encoded in base64.
                type: string
              observedGeneration:
                description: ObservedGeneration is the generation that this status
                  reflects.
                format: int64
                type: integer
              refSource:
                description: RefSource is where the resolver fetched the definition.
                nullable: true
                properties:
                  digest:
                    additionalProperties:
                      type: string
                    description: Digest maps algorithms to hashes.
                    type: object
                  entryPoint:
                    description: EntryPoint is the file or object within the source.
                    type: string
                  uri:
                    description: URI locates the repository, registry or file.
                    type: string
                type: object
              source:
                description: Source is the older name of refSource. Resolvers still
                  write it.
                nullable: true
                properties:
                  digest:
                    additionalProperties:
                      type: string
                    description: Digest maps algorithms to hashes.
                    type: object
                  entryPoint:
                    description: EntryPoint is the file or object within the source.
                    type: string
                  uri:
                    description: URI locates the repository, registry or file.
                    type: string
                type: object
            type: object
        type: object
    served: true
    storage: true
    subresources:
      status: {}
  - name: v1alpha1
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
    served: false
    storage: false
