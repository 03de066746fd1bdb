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
        description: ResolutionRequest asks a resolver, a controller of its own, for
          a definition that is not an object of this namespace. It is resolution.tekton.dev/v1beta1;
          the label resolution.tekton.dev/type says which resolver is meant.
        properties:
          apiVersion:
            description: The group and version of the kind.
            type: string
          kind:
            description: The kind.
            type: string
          metadata:
            type: object
          spec:
            description: What to fetch.
            properties:
              params:
                description: What the resolver is to fetch; each resolver names its
                  own parameters.
                items:
                  description: Param gives a parameter its value.
                  properties:
                    name:
                      description: The declared name.
                      type: string
                    value:
                      description: A string, an array of strings or an object of strings.
                      x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - value
                  type: object
                type: array
              url:
                description: The address to fetch, for the resolver that takes one.
                type: string
            type: object
          status:
            description: What came of it; the resolver writes it.
            properties:
              annotations:
                additionalProperties:
                  type: string
                description: Further facts about the status, for tools.
                type: object
              conditions:
                description: 'Succeeded: Unknown while the resolver works, then True
                  or False.'
                items:
                  description: 'Condition is a fact about a run, in the shape that
                    Tekton''s clients read: unlike metav1.Condition it has no observedGeneration,
                    and reason may be empty.'
                  properties:
                    lastTransitionTime:
                      description: When status last changed.
                      format: date-time
                      type: string
                    message:
                      description: Why, in a sentence for people.
                      type: string
                    reason:
                      description: Why, in one word for programs.
                      type: string
                    severity:
                      description: Error (the empty one), Warning or Info.
                      type: string
                    status:
                      description: Unknown, True or False.
                      type: string
                    type:
                      description: Succeeded.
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
                description: The definition that was fetched, in base64.
                type: string
              observedGeneration:
                description: The generation of the spec that this status tells of.
                format: int64
                type: integer
              refSource:
                description: Where it was found.
                properties:
                  digest:
                    additionalProperties:
                      type: string
                    description: Its digests, by algorithm.
                    type: object
                  entryPoint:
                    description: The file or object inside it.
                    type: string
                  uri:
                    description: The repository, registry or address.
                    type: string
                type: object
              source:
                description: Where it was found; the older name of refSource, which
                  resolvers still write.
                properties:
                  digest:
                    additionalProperties:
                      type: string
                    description: Its digests, by algorithm.
                    type: object
                  entryPoint:
                    description: The file or object inside it.
                    type: string
                  uri:
                    description: The repository, registry or address.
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
