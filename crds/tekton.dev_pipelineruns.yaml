# Made from the Go types of this folder by `make crds`; edit those.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: pipelineruns.tekton.dev
spec:
  conversion:
    strategy: Webhook
    webhook:
      clientConfig:
        service:
          name: millrace-webhook
          namespace: tekton-pipelines
          path: /convert
          port: 443
      conversionReviewVersions:
      - v1
  group: tekton.dev
  names:
    categories:
    - tekton
    - tekton-pipelines
    kind: PipelineRun
    listKind: PipelineRunList
    plural: pipelineruns
    shortNames:
    - pr
    - prs
    singular: pipelinerun
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Succeeded")].status
      name: Succeeded
      type: string
    - jsonPath: .status.conditions[?(@.type=="Succeeded")].reason
      name: Reason
      type: string
    - jsonPath: .status.startTime
      name: StartTime
      type: date
    - jsonPath: .status.completionTime
      name: CompletionTime
      type: date
    name: v1
    schema:
      openAPIV3Schema:
        description: PipelineRun executes a Pipeline once, creating a run for each
          of its tasks.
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
            description: Spec defines what to run and its inputs.
            properties:
              artifacts:
                description: Artifacts supplies the pipeline's input artifacts. It
                  requires enable-artifacts.
                properties:
                  inputs:
                    description: Inputs lists the artifacts that the task consumed.
                    items:
                      description: Artifact is a named input or output of a step,
                        with one or more locations.
                      properties:
                        buildOutput:
                          description: BuildOutput is the name of subject before Tekton
                            v1.20.
                          type: boolean
                        name:
                          description: Name identifies the artifact.
                          type: string
                        subject:
                          description: Subject marks the artifact as a primary product
                            of the build.
                          type: boolean
                        values:
                          description: Values lists the artifact's locations.
                          items:
                            description: ArtifactValue is one location of an artifact.
                            properties:
                              digest:
                                additionalProperties:
                                  type: string
                                description: Digest maps algorithms to hashes.
                                type: object
                              inline:
                                description: Inline holds small content, in base64.
                                type: string
                              ref:
                                description: Ref locates the content in a storage
                                  service.
                                properties:
                                  backend:
                                    description: Backend is the kind of storage.
                                    type: string
                                  contentType:
                                    description: ContentType is the content's format.
                                    type: string
                                  digest:
                                    description: Digest identifies the content.
                                    type: string
                                  location:
                                    description: Location is the address in the storage.
                                    type: string
                                required:
                                - backend
                                - digest
                                - location
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              size:
                                description: Size is the content's size in bytes.
                                format: int64
                                type: integer
                              uri:
                                description: URI locates the artifact.
                                type: string
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  outputs:
                    description: Outputs lists the artifacts that the task produced.
                    items:
                      description: Artifact is a named input or output of a step,
                        with one or more locations.
                      properties:
                        buildOutput:
                          description: BuildOutput is the name of subject before Tekton
                            v1.20.
                          type: boolean
                        name:
                          description: Name identifies the artifact.
                          type: string
                        subject:
                          description: Subject marks the artifact as a primary product
                            of the build.
                          type: boolean
                        values:
                          description: Values lists the artifact's locations.
                          items:
                            description: ArtifactValue is one location of an artifact.
                            properties:
                              digest:
                                additionalProperties:
                                  type: string
                                description: Digest maps algorithms to hashes.
                                type: object
                              inline:
                                description: Inline holds small content, in base64.
                                type: string
                              ref:
                                description: Ref locates the content in a storage
                                  service.
                                properties:
                                  backend:
                                    description: Backend is the kind of storage.
                                    type: string
                                  contentType:
                                    description: ContentType is the content's format.
                                    type: string
                                  digest:
                                    description: Digest identifies the content.
                                    type: string
                                  location:
                                    description: Location is the address in the storage.
                                    type: string
                                required:
                                - backend
                                - digest
                                - location
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              size:
                                description: Size is the content's size in bytes.
                                format: int64
                                type: integer
                              uri:
                                description: URI locates the artifact.
                                type: string
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                type: object
                x-kubernetes-preserve-unknown-fields: true
              managedBy:
                description: ManagedBy names the run's controller (default tekton.dev/pipeline).
                  It is immutable.
                type: string
              params:
                description: Params supplies the pipeline's parameter values.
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
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              pipelineRef:
                description: PipelineRef refers to the Pipeline to run. It cannot
                  be set with pipelineSpec.
                properties:
                  apiVersion:
                    description: APIVersion defaults to tekton.dev/v1.
                    type: string
                  name:
                    description: Name selects a Pipeline in the run's namespace.
                    type: string
                  params:
                    description: Params is passed to the resolver.
                    items:
                      description: Param sets a parameter.
                      properties:
                        name:
                          description: Name is the parameter's name.
                          type: string
                        value:
                          description: Value is a string, or an array or object of
                            strings.
                          x-kubernetes-preserve-unknown-fields: true
                      required:
                      - name
                      - value
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  resolver:
                    description: Resolver is cluster, git, http, bundles, hub or a
                      custom resolver.
                    type: string
                type: object
                x-kubernetes-preserve-unknown-fields: true
                x-kubernetes-validations:
                - fieldPath: .name
                  message: 'name and resolver are mutually exclusive: remove one of
                    them'
                  reason: FieldValueForbidden
                  rule: '!has(self.name) || self.name == "" || !has(self.resolver)
                    || self.resolver == ""'
                - fieldPath: .params
                  message: 'these params require a resolver: set resolver, or move
                    the Pipeline''s params to spec.params'
                  reason: FieldValueForbidden
                  rule: '!has(self.params) || size(self.params) == 0 || has(self.resolver)
                    && self.resolver != ""'
              pipelineSpec:
                description: PipelineSpec embeds the pipeline (see kubectl explain
                  pipeline.spec). It cannot be set with pipelineRef.
                properties:
                  artifacts:
                    description: Artifacts declares inputs and outputs. It requires
                      enable-artifacts.
                    properties:
                      inputs:
                        description: Inputs lists what a run supplies.
                        items:
                          description: ArtifactDeclaration declares one artifact.
                          properties:
                            description:
                              description: Description documents the artifact.
                              type: string
                            mediaType:
                              description: MediaType is the artifact's format.
                              type: string
                            name:
                              description: Name identifies the artifact.
                              type: string
                            subject:
                              description: Subject marks a task's main output.
                              type: boolean
                            type:
                              description: Type is content (default) or reference.
                              type: string
                            value:
                              description: Value is $(steps.STEP.artifacts.NAME).
                              type: string
                          required:
                          - name
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      outputs:
                        description: Outputs lists what the pipeline produces.
                        items:
                          description: PipelineArtifactOutput declares a task's artifact
                            as an output of the pipeline.
                          properties:
                            description:
                              description: Description documents the output.
                              type: string
                            from:
                              description: From is tasks.TASK.outputs.NAME or finally.TASK.outputs.NAME.
                              type: string
                            name:
                              description: Name identifies the output.
                              type: string
                          required:
                          - from
                          - name
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  description:
                    description: Description documents the pipeline.
                    type: string
                  displayName:
                    description: DisplayName is shown to users. It may use variables.
                    type: string
                  finally:
                    description: Finally lists tasks that run in parallel after all
                      others, even after a failure.
                    items:
                      description: PipelineTask is one task of a pipeline. It sets
                        one of taskRef, taskSpec, pipelineRef and pipelineSpec.
                      properties:
                        artifacts:
                          description: Artifacts binds input artifacts. It requires
                            enable-artifacts.
                          properties:
                            inputs:
                              description: Inputs lists the bindings.
                              items:
                                description: ArtifactBinding names the source of a
                                  task's input artifact.
                                properties:
                                  from:
                                    description: From is artifacts.inputs.NAME, or
                                      tasks.TASK.outputs.NAME, which waits for TASK.
                                    type: string
                                  name:
                                    description: Name is the input's name in the task.
                                    type: string
                                required:
                                - from
                                - name
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        description:
                          description: Description documents the task.
                          type: string
                        displayName:
                          description: DisplayName is shown to users. It may use variables.
                          type: string
                        matrix:
                          description: Matrix runs the task once per parameter combination.
                          properties:
                            include:
                              description: Include adds combinations or extends matching
                                ones.
                              items:
                                description: MatrixInclude adds a parameter combination
                                  to a matrix, or adds parameters to existing ones.
                                properties:
                                  name:
                                    description: Name labels the entry for users.
                                    type: string
                                  params:
                                    description: Params lists string parameters. Those
                                      that are also in matrix.params select the combinations
                                      that get the others.
                                    items:
                                      description: Param sets a parameter.
                                      properties:
                                        name:
                                          description: Name is the parameter's name.
                                          type: string
                                        value:
                                          description: Value is a string, or an array
                                            or object of strings.
                                          x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      - value
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            params:
                              description: Params lists array parameters. Each run
                                gets one element of each array.
                              items:
                                description: Param sets a parameter.
                                properties:
                                  name:
                                    description: Name is the parameter's name.
                                    type: string
                                  value:
                                    description: Value is a string, or an array or
                                      object of strings.
                                    x-kubernetes-preserve-unknown-fields: true
                                required:
                                - name
                                - value
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        name:
                          description: Name is a DNS label that is unique in the pipeline.
                          maxLength: 63
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        onError:
                          description: OnError is stopAndFail (default), continue
                            or a parameter reference.
                          pattern: ^(|continue|stopAndFail|\$\(params.*)$
                          type: string
                        params:
                          description: Params supplies the task's parameter values.
                          items:
                            description: Param sets a parameter.
                            properties:
                              name:
                                description: Name is the parameter's name.
                                type: string
                              value:
                                description: Value is a string, or an array or object
                                  of strings.
                                x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            - value
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        pipelineRef:
                          description: PipelineRef refers to a nested Pipeline. It
                            requires enable-api-fields=alpha.
                          properties:
                            apiVersion:
                              description: APIVersion defaults to tekton.dev/v1.
                              type: string
                            name:
                              description: Name selects a Pipeline in the run's namespace.
                              type: string
                            params:
                              description: Params is passed to the resolver.
                              items:
                                description: Param sets a parameter.
                                properties:
                                  name:
                                    description: Name is the parameter's name.
                                    type: string
                                  value:
                                    description: Value is a string, or an array or
                                      object of strings.
                                    x-kubernetes-preserve-unknown-fields: true
                                required:
                                - name
                                - value
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            resolver:
                              description: Resolver is cluster, git, http, bundles,
                                hub or a custom resolver.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        pipelineSpec:
                          description: PipelineSpec embeds a nested pipeline. It requires
                            enable-api-fields=alpha.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        retries:
                          description: Retries is the maximum number of retries (default
                            0).
                          type: integer
                        runAfter:
                          description: RunAfter lists tasks that must complete first.
                          items:
                            type: string
                          type: array
                        taskRef:
                          description: TaskRef refers to a Task or, with another kind
                            and apiVersion, to a custom task.
                          properties:
                            apiVersion:
                              description: APIVersion defaults to tekton.dev/v1.
                              type: string
                            kind:
                              description: Kind defaults to Task. In a Pipeline, other
                                kinds create a CustomRun.
                              type: string
                            name:
                              description: Name selects a Task in the run's namespace.
                              type: string
                            params:
                              description: Params is passed to the resolver.
                              items:
                                description: Param sets a parameter.
                                properties:
                                  name:
                                    description: Name is the parameter's name.
                                    type: string
                                  value:
                                    description: Value is a string, or an array or
                                      object of strings.
                                    x-kubernetes-preserve-unknown-fields: true
                                required:
                                - name
                                - value
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            resolver:
                              description: Resolver is cluster, git, http, bundles,
                                hub or a custom resolver.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          x-kubernetes-validations:
                          - fieldPath: .name
                            message: 'name and resolver are mutually exclusive: remove
                              one of them'
                            reason: FieldValueForbidden
                            rule: '!has(self.name) || self.name == "" || !has(self.resolver)
                              || self.resolver == ""'
                        taskSpec:
                          description: TaskSpec embeds the task to run.
                          properties:
                            apiVersion:
                              description: APIVersion is set only for a custom task.
                              type: string
                            artifacts:
                              description: Artifacts declares inputs and outputs.
                                It requires enable-artifacts.
                              properties:
                                inputs:
                                  description: Inputs lists what the task uses.
                                  items:
                                    description: ArtifactDeclaration declares one
                                      artifact.
                                    properties:
                                      description:
                                        description: Description documents the artifact.
                                        type: string
                                      mediaType:
                                        description: MediaType is the artifact's format.
                                        type: string
                                      name:
                                        description: Name identifies the artifact.
                                        type: string
                                      subject:
                                        description: Subject marks a task's main output.
                                        type: boolean
                                      type:
                                        description: Type is content (default) or
                                          reference.
                                        type: string
                                      value:
                                        description: Value is $(steps.STEP.artifacts.NAME).
                                        type: string
                                    required:
                                    - name
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                                outputs:
                                  description: Outputs lists what the task produces.
                                  items:
                                    description: ArtifactDeclaration declares one
                                      artifact.
                                    properties:
                                      description:
                                        description: Description documents the artifact.
                                        type: string
                                      mediaType:
                                        description: MediaType is the artifact's format.
                                        type: string
                                      name:
                                        description: Name identifies the artifact.
                                        type: string
                                      subject:
                                        description: Subject marks a task's main output.
                                        type: boolean
                                      type:
                                        description: Type is content (default) or
                                          reference.
                                        type: string
                                      value:
                                        description: Value is $(steps.STEP.artifacts.NAME).
                                        type: string
                                    required:
                                    - name
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            description:
                              description: Description documents the task.
                              type: string
                            displayName:
                              description: DisplayName is shown to users. It may use
                                variables.
                              type: string
                            kind:
                              description: Kind is set only for a custom task.
                              type: string
                            metadata:
                              description: Metadata is added to the task's run.
                              properties:
                                annotations:
                                  additionalProperties:
                                    type: string
                                  description: Annotations are set on the task's run
                                    and override the PipelineRun's annotations.
                                  type: object
                                labels:
                                  additionalProperties:
                                    type: string
                                  description: Labels are set on the task's run and
                                    override the PipelineRun's labels.
                                  type: object
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            params:
                              description: Params declares the parameters.
                              items:
                                description: ParamSpec declares a parameter.
                                properties:
                                  default:
                                    description: Default is the value used if none
                                      is passed. Without it, the parameter is required.
                                    x-kubernetes-preserve-unknown-fields: true
                                  description:
                                    description: Description documents the parameter.
                                    type: string
                                  enum:
                                    description: Enum lists the allowed values. It
                                      requires enable-param-enum.
                                    items:
                                      type: string
                                    type: array
                                  name:
                                    description: Name has letters, digits, _, - and
                                      dots, and starts with a letter or _. An object
                                      parameter's name has no dots.
                                    type: string
                                  properties:
                                    additionalProperties:
                                      description: PropertySpec declares an object
                                        key.
                                      nullable: true
                                      properties:
                                        type:
                                          description: Type must be string.
                                          enum:
                                          - ""
                                          - string
                                          type: string
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    description: Properties declares an object's keys.
                                    type: object
                                  type:
                                    description: Type is string, array or object.
                                      If unset, it is inferred from the default value,
                                      or else is string.
                                    enum:
                                    - ""
                                    - string
                                    - array
                                    - object
                                    type: string
                                required:
                                - name
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            results:
                              description: Results are written to $(results.NAME.path).
                              items:
                                description: TaskResult declares a task's output.
                                properties:
                                  description:
                                    description: Description documents the result.
                                    type: string
                                  name:
                                    description: Name identifies the result.
                                    pattern: ^([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$
                                    type: string
                                  properties:
                                    additionalProperties:
                                      description: PropertySpec declares an object
                                        key.
                                      nullable: true
                                      properties:
                                        type:
                                          description: Type must be string.
                                          enum:
                                          - ""
                                          - string
                                          type: string
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    description: Properties declares an object's keys.
                                    type: object
                                  type:
                                    description: Type is string (default), array or
                                      object.
                                    enum:
                                    - ""
                                    - string
                                    - array
                                    - object
                                    type: string
                                  value:
                                    description: 'Value copies a step result: $(steps.STEP.results.NAME).'
                                    x-kubernetes-preserve-unknown-fields: true
                                required:
                                - name
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            sidecars:
                              description: Sidecars run alongside the steps and stop
                                after the last step.
                              items:
                                description: Sidecar is a container that runs alongside
                                  the steps.
                                properties:
                                  args:
                                    description: Args are passed to the command.
                                    items:
                                      type: string
                                    type: array
                                  command:
                                    description: Command replaces the image's entrypoint.
                                      It cannot be set with script.
                                    items:
                                      type: string
                                    type: array
                                  computeResources:
                                    description: ComputeResources sets requests and
                                      limits.
                                    properties:
                                      claims:
                                        items:
                                          properties:
                                            name:
                                              type: string
                                            request:
                                              type: string
                                          required:
                                          - name
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      limits:
                                        additionalProperties:
                                          anyOf:
                                          - type: integer
                                          - type: string
                                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                          x-kubernetes-int-or-string: true
                                        type: object
                                      requests:
                                        additionalProperties:
                                          anyOf:
                                          - type: integer
                                          - type: string
                                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                          x-kubernetes-int-or-string: true
                                        type: object
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  env:
                                    description: Env sets environment variables.
                                    items:
                                      properties:
                                        name:
                                          type: string
                                        value:
                                          type: string
                                        valueFrom:
                                          properties:
                                            configMapKeyRef:
                                              properties:
                                                key:
                                                  type: string
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                              required:
                                              - key
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            fieldRef:
                                              properties:
                                                apiVersion:
                                                  type: string
                                                fieldPath:
                                                  type: string
                                              required:
                                              - fieldPath
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            fileKeyRef:
                                              properties:
                                                key:
                                                  type: string
                                                optional:
                                                  type: boolean
                                                path:
                                                  type: string
                                                volumeName:
                                                  type: string
                                              required:
                                              - key
                                              - path
                                              - volumeName
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            resourceFieldRef:
                                              properties:
                                                containerName:
                                                  type: string
                                                divisor:
                                                  anyOf:
                                                  - type: integer
                                                  - type: string
                                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                  x-kubernetes-int-or-string: true
                                                resource:
                                                  type: string
                                              required:
                                              - resource
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            secretKeyRef:
                                              properties:
                                                key:
                                                  type: string
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                              required:
                                              - key
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  envFrom:
                                    description: EnvFrom imports ConfigMaps and Secrets
                                      as variables.
                                    items:
                                      properties:
                                        configMapRef:
                                          properties:
                                            name:
                                              type: string
                                            optional:
                                              type: boolean
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        prefix:
                                          type: string
                                        secretRef:
                                          properties:
                                            name:
                                              type: string
                                            optional:
                                              type: boolean
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  image:
                                    description: Image is the container image.
                                    type: string
                                  imagePullPolicy:
                                    description: ImagePullPolicy is Always, IfNotPresent
                                      or Never.
                                    type: string
                                  lifecycle:
                                    description: Lifecycle sets post-start and pre-stop
                                      hooks.
                                    properties:
                                      postStart:
                                        properties:
                                          exec:
                                            properties:
                                              command:
                                                items:
                                                  type: string
                                                type: array
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          httpGet:
                                            properties:
                                              host:
                                                type: string
                                              httpHeaders:
                                                items:
                                                  properties:
                                                    name:
                                                      type: string
                                                    value:
                                                      type: string
                                                  required:
                                                  - name
                                                  - value
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                type: array
                                              path:
                                                type: string
                                              port:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                x-kubernetes-int-or-string: true
                                              protocol:
                                                type: string
                                              scheme:
                                                type: string
                                            required:
                                            - port
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          sleep:
                                            properties:
                                              seconds:
                                                format: int64
                                                type: integer
                                            required:
                                            - seconds
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          tcpSocket:
                                            properties:
                                              host:
                                                type: string
                                              port:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                x-kubernetes-int-or-string: true
                                            required:
                                            - port
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      preStop:
                                        properties:
                                          exec:
                                            properties:
                                              command:
                                                items:
                                                  type: string
                                                type: array
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          httpGet:
                                            properties:
                                              host:
                                                type: string
                                              httpHeaders:
                                                items:
                                                  properties:
                                                    name:
                                                      type: string
                                                    value:
                                                      type: string
                                                  required:
                                                  - name
                                                  - value
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                type: array
                                              path:
                                                type: string
                                              port:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                x-kubernetes-int-or-string: true
                                              protocol:
                                                type: string
                                              scheme:
                                                type: string
                                            required:
                                            - port
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          sleep:
                                            properties:
                                              seconds:
                                                format: int64
                                                type: integer
                                            required:
                                            - seconds
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          tcpSocket:
                                            properties:
                                              host:
                                                type: string
                                              port:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                x-kubernetes-int-or-string: true
                                            required:
                                            - port
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      stopSignal:
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  livenessProbe:
                                    description: LivenessProbe restarts the sidecar
                                      if it fails.
                                    properties:
                                      exec:
                                        properties:
                                          command:
                                            items:
                                              type: string
                                            type: array
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      failureThreshold:
                                        format: int32
                                        type: integer
                                      grpc:
                                        properties:
                                          mode:
                                            type: string
                                          port:
                                            format: int32
                                            type: integer
                                          service:
                                            type: string
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      httpGet:
                                        properties:
                                          host:
                                            type: string
                                          httpHeaders:
                                            items:
                                              properties:
                                                name:
                                                  type: string
                                                value:
                                                  type: string
                                              required:
                                              - name
                                              - value
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                          path:
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            x-kubernetes-int-or-string: true
                                          protocol:
                                            type: string
                                          scheme:
                                            type: string
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      initialDelaySeconds:
                                        format: int32
                                        type: integer
                                      periodSeconds:
                                        format: int32
                                        type: integer
                                      successThreshold:
                                        format: int32
                                        type: integer
                                      tcpSocket:
                                        properties:
                                          host:
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            x-kubernetes-int-or-string: true
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      terminationGracePeriodSeconds:
                                        format: int64
                                        type: integer
                                      timeoutSeconds:
                                        format: int32
                                        type: integer
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  name:
                                    description: Name is a unique DNS label. The container
                                      is named sidecar-NAME.
                                    type: string
                                  ports:
                                    description: Ports lists the listening ports.
                                    items:
                                      properties:
                                        containerPort:
                                          format: int32
                                          type: integer
                                        hostIP:
                                          type: string
                                        hostPort:
                                          format: int32
                                          type: integer
                                        name:
                                          type: string
                                        protocol:
                                          type: string
                                      required:
                                      - containerPort
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  readinessProbe:
                                    description: ReadinessProbe must pass before the
                                      first step starts.
                                    properties:
                                      exec:
                                        properties:
                                          command:
                                            items:
                                              type: string
                                            type: array
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      failureThreshold:
                                        format: int32
                                        type: integer
                                      grpc:
                                        properties:
                                          mode:
                                            type: string
                                          port:
                                            format: int32
                                            type: integer
                                          service:
                                            type: string
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      httpGet:
                                        properties:
                                          host:
                                            type: string
                                          httpHeaders:
                                            items:
                                              properties:
                                                name:
                                                  type: string
                                                value:
                                                  type: string
                                              required:
                                              - name
                                              - value
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                          path:
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            x-kubernetes-int-or-string: true
                                          protocol:
                                            type: string
                                          scheme:
                                            type: string
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      initialDelaySeconds:
                                        format: int32
                                        type: integer
                                      periodSeconds:
                                        format: int32
                                        type: integer
                                      successThreshold:
                                        format: int32
                                        type: integer
                                      tcpSocket:
                                        properties:
                                          host:
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            x-kubernetes-int-or-string: true
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      terminationGracePeriodSeconds:
                                        format: int64
                                        type: integer
                                      timeoutSeconds:
                                        format: int32
                                        type: integer
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  restartPolicy:
                                    description: RestartPolicy is Always or unset.
                                      It needs enable-kubernetes-sidecar to take effect.
                                    type: string
                                  script:
                                    description: 'Script runs instead of command.
                                      Without a #! line, it uses /bin/sh with set
                                      -e.'
                                    type: string
                                  securityContext:
                                    description: SecurityContext sets the user and
                                      privileges.
                                    properties:
                                      allowPrivilegeEscalation:
                                        type: boolean
                                      appArmorProfile:
                                        properties:
                                          localhostProfile:
                                            type: string
                                          type:
                                            type: string
                                        required:
                                        - type
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      capabilities:
                                        properties:
                                          add:
                                            items:
                                              type: string
                                            type: array
                                          drop:
                                            items:
                                              type: string
                                            type: array
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      cgroupOptions:
                                        properties:
                                          mountMode:
                                            enum:
                                            - ReadOnly
                                            - ReadWrite
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      privileged:
                                        type: boolean
                                      procMount:
                                        type: string
                                      readOnlyRootFilesystem:
                                        type: boolean
                                      runAsGroup:
                                        format: int64
                                        type: integer
                                      runAsNonRoot:
                                        type: boolean
                                      runAsUser:
                                        format: int64
                                        type: integer
                                      seLinuxOptions:
                                        properties:
                                          level:
                                            type: string
                                          role:
                                            type: string
                                          type:
                                            type: string
                                          user:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      seccompProfile:
                                        properties:
                                          localhostProfile:
                                            type: string
                                          oci:
                                            properties:
                                              baseProfile:
                                                properties:
                                                  localhostProfile:
                                                    type: string
                                                  type:
                                                    enum:
                                                    - Localhost
                                                    - RuntimeDefault
                                                    minLength: 1
                                                    type: string
                                                required:
                                                - type
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              ref:
                                                minLength: 1
                                                type: string
                                            required:
                                            - ref
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          type:
                                            type: string
                                        required:
                                        - type
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      windowsOptions:
                                        properties:
                                          gmsaCredentialSpec:
                                            type: string
                                          gmsaCredentialSpecName:
                                            type: string
                                          hostProcess:
                                            type: boolean
                                          runAsUserName:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  startupProbe:
                                    description: StartupProbe must pass before the
                                      other probes start.
                                    properties:
                                      exec:
                                        properties:
                                          command:
                                            items:
                                              type: string
                                            type: array
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      failureThreshold:
                                        format: int32
                                        type: integer
                                      grpc:
                                        properties:
                                          mode:
                                            type: string
                                          port:
                                            format: int32
                                            type: integer
                                          service:
                                            type: string
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      httpGet:
                                        properties:
                                          host:
                                            type: string
                                          httpHeaders:
                                            items:
                                              properties:
                                                name:
                                                  type: string
                                                value:
                                                  type: string
                                              required:
                                              - name
                                              - value
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                          path:
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            x-kubernetes-int-or-string: true
                                          protocol:
                                            type: string
                                          scheme:
                                            type: string
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      initialDelaySeconds:
                                        format: int32
                                        type: integer
                                      periodSeconds:
                                        format: int32
                                        type: integer
                                      successThreshold:
                                        format: int32
                                        type: integer
                                      tcpSocket:
                                        properties:
                                          host:
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            x-kubernetes-int-or-string: true
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      terminationGracePeriodSeconds:
                                        format: int64
                                        type: integer
                                      timeoutSeconds:
                                        format: int32
                                        type: integer
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  stdin:
                                    description: Stdin keeps standard input open.
                                    type: boolean
                                  stdinOnce:
                                    description: StdinOnce closes stdin after the
                                      first client detaches.
                                    type: boolean
                                  terminationMessagePath:
                                    description: TerminationMessagePath is the file
                                      for the exit message.
                                    type: string
                                  terminationMessagePolicy:
                                    description: TerminationMessagePolicy is File
                                      or FallbackToLogsOnError.
                                    type: string
                                  tty:
                                    description: TTY allocates a terminal. It requires
                                      stdin.
                                    type: boolean
                                  volumeDevices:
                                    description: VolumeDevices lists the block devices
                                      to attach.
                                    items:
                                      properties:
                                        devicePath:
                                          type: string
                                        name:
                                          type: string
                                      required:
                                      - devicePath
                                      - name
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  volumeMounts:
                                    description: VolumeMounts lists the volumes to
                                      mount.
                                    items:
                                      properties:
                                        bindMountOptions:
                                          items:
                                            type: string
                                          type: array
                                        mountPath:
                                          type: string
                                        mountPropagation:
                                          type: string
                                        name:
                                          type: string
                                        readOnly:
                                          type: boolean
                                        recursiveReadOnly:
                                          type: string
                                        subPath:
                                          type: string
                                        subPathExpr:
                                          type: string
                                      required:
                                      - mountPath
                                      - name
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  workingDir:
                                    description: WorkingDir is the initial directory.
                                    type: string
                                  workspaces:
                                    description: 'Workspaces lists workspaces to isolate:
                                      only containers that list one mount it.'
                                    items:
                                      description: WorkspaceUsage restricts a workspace
                                        to the containers that list it.
                                      properties:
                                        mountPath:
                                          description: MountPath overrides the declared
                                            path.
                                          type: string
                                        name:
                                          description: Name is the declared name of
                                            the workspace.
                                          type: string
                                      required:
                                      - name
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              maxItems: 10000
                              type: array
                            spec:
                              description: Spec is passed to the custom task's controller.
                              nullable: true
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            stepTemplate:
                              description: StepTemplate sets defaults for all steps.
                              properties:
                                args:
                                  description: Args are the default arguments.
                                  items:
                                    type: string
                                  type: array
                                command:
                                  description: Command is the default command.
                                  items:
                                    type: string
                                  type: array
                                computeResources:
                                  description: ComputeResources sets default requests
                                    and limits.
                                  properties:
                                    claims:
                                      items:
                                        properties:
                                          name:
                                            type: string
                                          request:
                                            type: string
                                        required:
                                        - name
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      type: array
                                    limits:
                                      additionalProperties:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                      type: object
                                    requests:
                                      additionalProperties:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                      type: object
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                env:
                                  description: Env sets variables that a step can
                                    override by name.
                                  items:
                                    properties:
                                      name:
                                        type: string
                                      value:
                                        type: string
                                      valueFrom:
                                        properties:
                                          configMapKeyRef:
                                            properties:
                                              key:
                                                type: string
                                              name:
                                                type: string
                                              optional:
                                                type: boolean
                                            required:
                                            - key
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          fieldRef:
                                            properties:
                                              apiVersion:
                                                type: string
                                              fieldPath:
                                                type: string
                                            required:
                                            - fieldPath
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          fileKeyRef:
                                            properties:
                                              key:
                                                type: string
                                              optional:
                                                type: boolean
                                              path:
                                                type: string
                                              volumeName:
                                                type: string
                                            required:
                                            - key
                                            - path
                                            - volumeName
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          resourceFieldRef:
                                            properties:
                                              containerName:
                                                type: string
                                              divisor:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                x-kubernetes-int-or-string: true
                                              resource:
                                                type: string
                                            required:
                                            - resource
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          secretKeyRef:
                                            properties:
                                              key:
                                                type: string
                                              name:
                                                type: string
                                              optional:
                                                type: boolean
                                            required:
                                            - key
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - name
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                                envFrom:
                                  description: EnvFrom imports ConfigMaps and Secrets
                                    as variables.
                                  items:
                                    properties:
                                      configMapRef:
                                        properties:
                                          name:
                                            type: string
                                          optional:
                                            type: boolean
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      prefix:
                                        type: string
                                      secretRef:
                                        properties:
                                          name:
                                            type: string
                                          optional:
                                            type: boolean
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                                image:
                                  description: Image is the default image.
                                  type: string
                                imagePullPolicy:
                                  description: ImagePullPolicy is Always, IfNotPresent
                                    or Never.
                                  type: string
                                securityContext:
                                  description: SecurityContext sets defaults that
                                    a step overrides per field.
                                  properties:
                                    allowPrivilegeEscalation:
                                      type: boolean
                                    appArmorProfile:
                                      properties:
                                        localhostProfile:
                                          type: string
                                        type:
                                          type: string
                                      required:
                                      - type
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    capabilities:
                                      properties:
                                        add:
                                          items:
                                            type: string
                                          type: array
                                        drop:
                                          items:
                                            type: string
                                          type: array
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    cgroupOptions:
                                      properties:
                                        mountMode:
                                          enum:
                                          - ReadOnly
                                          - ReadWrite
                                          type: string
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    privileged:
                                      type: boolean
                                    procMount:
                                      type: string
                                    readOnlyRootFilesystem:
                                      type: boolean
                                    runAsGroup:
                                      format: int64
                                      type: integer
                                    runAsNonRoot:
                                      type: boolean
                                    runAsUser:
                                      format: int64
                                      type: integer
                                    seLinuxOptions:
                                      properties:
                                        level:
                                          type: string
                                        role:
                                          type: string
                                        type:
                                          type: string
                                        user:
                                          type: string
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    seccompProfile:
                                      properties:
                                        localhostProfile:
                                          type: string
                                        oci:
                                          properties:
                                            baseProfile:
                                              properties:
                                                localhostProfile:
                                                  type: string
                                                type:
                                                  enum:
                                                  - Localhost
                                                  - RuntimeDefault
                                                  minLength: 1
                                                  type: string
                                              required:
                                              - type
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            ref:
                                              minLength: 1
                                              type: string
                                          required:
                                          - ref
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type:
                                          type: string
                                      required:
                                      - type
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    windowsOptions:
                                      properties:
                                        gmsaCredentialSpec:
                                          type: string
                                        gmsaCredentialSpecName:
                                          type: string
                                        hostProcess:
                                          type: boolean
                                        runAsUserName:
                                          type: string
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                volumeDevices:
                                  description: VolumeDevices are added to every step.
                                  items:
                                    properties:
                                      devicePath:
                                        type: string
                                      name:
                                        type: string
                                    required:
                                    - devicePath
                                    - name
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                                volumeMounts:
                                  description: VolumeMounts are added to every step.
                                  items:
                                    properties:
                                      bindMountOptions:
                                        items:
                                          type: string
                                        type: array
                                      mountPath:
                                        type: string
                                      mountPropagation:
                                        type: string
                                      name:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      recursiveReadOnly:
                                        type: string
                                      subPath:
                                        type: string
                                      subPathExpr:
                                        type: string
                                    required:
                                    - mountPath
                                    - name
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                                workingDir:
                                  description: WorkingDir is the default directory.
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            steps:
                              description: Steps run in order, each after the previous
                                step succeeds.
                              items:
                                description: Step is a container that starts after
                                  the previous step completes.
                                properties:
                                  args:
                                    description: Args are passed to the command. $(params.NAME[*])
                                      expands an array.
                                    items:
                                      type: string
                                    type: array
                                  artifacts:
                                    description: Artifacts declares outputs. It requires
                                      enable-artifacts.
                                    properties:
                                      outputs:
                                        description: Outputs lists what the step produces.
                                        items:
                                          description: ArtifactDeclaration declares
                                            one artifact.
                                          properties:
                                            description:
                                              description: Description documents the
                                                artifact.
                                              type: string
                                            mediaType:
                                              description: MediaType is the artifact's
                                                format.
                                              type: string
                                            name:
                                              description: Name identifies the artifact.
                                              type: string
                                            subject:
                                              description: Subject marks a task's
                                                main output.
                                              type: boolean
                                            type:
                                              description: Type is content (default)
                                                or reference.
                                              type: string
                                            value:
                                              description: Value is $(steps.STEP.artifacts.NAME).
                                              type: string
                                          required:
                                          - name
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  command:
                                    description: Command replaces the image's entrypoint.
                                      It cannot be set with script.
                                    items:
                                      type: string
                                    type: array
                                  computeResources:
                                    description: ComputeResources sets requests and
                                      limits.
                                    properties:
                                      claims:
                                        items:
                                          properties:
                                            name:
                                              type: string
                                            request:
                                              type: string
                                          required:
                                          - name
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      limits:
                                        additionalProperties:
                                          anyOf:
                                          - type: integer
                                          - type: string
                                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                          x-kubernetes-int-or-string: true
                                        type: object
                                      requests:
                                        additionalProperties:
                                          anyOf:
                                          - type: integer
                                          - type: string
                                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                          x-kubernetes-int-or-string: true
                                        type: object
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  displayName:
                                    description: DisplayName is shown to users.
                                    type: string
                                  env:
                                    description: Env sets environment variables.
                                    items:
                                      properties:
                                        name:
                                          type: string
                                        value:
                                          type: string
                                        valueFrom:
                                          properties:
                                            configMapKeyRef:
                                              properties:
                                                key:
                                                  type: string
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                              required:
                                              - key
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            fieldRef:
                                              properties:
                                                apiVersion:
                                                  type: string
                                                fieldPath:
                                                  type: string
                                              required:
                                              - fieldPath
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            fileKeyRef:
                                              properties:
                                                key:
                                                  type: string
                                                optional:
                                                  type: boolean
                                                path:
                                                  type: string
                                                volumeName:
                                                  type: string
                                              required:
                                              - key
                                              - path
                                              - volumeName
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            resourceFieldRef:
                                              properties:
                                                containerName:
                                                  type: string
                                                divisor:
                                                  anyOf:
                                                  - type: integer
                                                  - type: string
                                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                  x-kubernetes-int-or-string: true
                                                resource:
                                                  type: string
                                              required:
                                              - resource
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            secretKeyRef:
                                              properties:
                                                key:
                                                  type: string
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                              required:
                                              - key
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  envFrom:
                                    description: EnvFrom imports ConfigMaps and Secrets
                                      as variables.
                                    items:
                                      properties:
                                        configMapRef:
                                          properties:
                                            name:
                                              type: string
                                            optional:
                                              type: boolean
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        prefix:
                                          type: string
                                        secretRef:
                                          properties:
                                            name:
                                              type: string
                                            optional:
                                              type: boolean
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  image:
                                    description: Image is the container image.
                                    type: string
                                  imagePullPolicy:
                                    description: ImagePullPolicy is Always, IfNotPresent
                                      or Never.
                                    type: string
                                  name:
                                    description: Name is a unique DNS label. The container
                                      is named step-NAME.
                                    maxLength: 63
                                    pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$
                                    type: string
                                  onError:
                                    description: OnError is stopAndFail (default),
                                      continue, continueAndFail or a parameter reference.
                                    pattern: ^(|continue|continueAndFail|stopAndFail|\$\(params.*)$
                                    type: string
                                  params:
                                    description: Params is passed to the StepAction.
                                    items:
                                      description: Param sets a parameter.
                                      properties:
                                        name:
                                          description: Name is the parameter's name.
                                          type: string
                                        value:
                                          description: Value is a string, or an array
                                            or object of strings.
                                          x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      - value
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  ref:
                                    description: Ref selects a StepAction that defines
                                      the step. It cannot be set with image.
                                    properties:
                                      name:
                                        description: Name selects a StepAction in
                                          the run's namespace.
                                        type: string
                                      params:
                                        description: Params is passed to the resolver.
                                        items:
                                          description: Param sets a parameter.
                                          properties:
                                            name:
                                              description: Name is the parameter's
                                                name.
                                              type: string
                                            value:
                                              description: Value is a string, or an
                                                array or object of strings.
                                              x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - name
                                          - value
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      resolver:
                                        description: Resolver is cluster, git, http,
                                          bundles, hub or a custom resolver.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  results:
                                    description: Results are written to $(step.results.NAME.path).
                                    items:
                                      description: StepResult declares a step's output.
                                      properties:
                                        description:
                                          description: Description documents the result.
                                          type: string
                                        name:
                                          description: Name identifies the result.
                                          type: string
                                        properties:
                                          additionalProperties:
                                            description: PropertySpec declares an
                                              object key.
                                            nullable: true
                                            properties:
                                              type:
                                                description: Type must be string.
                                                enum:
                                                - ""
                                                - string
                                                type: string
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          description: Properties declares an object's
                                            keys.
                                          type: object
                                        type:
                                          description: Type is string (default), array
                                            or object.
                                          enum:
                                          - ""
                                          - string
                                          - array
                                          - object
                                          type: string
                                      required:
                                      - name
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  script:
                                    description: 'Script runs instead of command.
                                      Without a #! line, it uses /bin/sh with set
                                      -e.'
                                    type: string
                                  securityContext:
                                    description: SecurityContext sets the user and
                                      privileges.
                                    properties:
                                      allowPrivilegeEscalation:
                                        type: boolean
                                      appArmorProfile:
                                        properties:
                                          localhostProfile:
                                            type: string
                                          type:
                                            type: string
                                        required:
                                        - type
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      capabilities:
                                        properties:
                                          add:
                                            items:
                                              type: string
                                            type: array
                                          drop:
                                            items:
                                              type: string
                                            type: array
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      cgroupOptions:
                                        properties:
                                          mountMode:
                                            enum:
                                            - ReadOnly
                                            - ReadWrite
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      privileged:
                                        type: boolean
                                      procMount:
                                        type: string
                                      readOnlyRootFilesystem:
                                        type: boolean
                                      runAsGroup:
                                        format: int64
                                        type: integer
                                      runAsNonRoot:
                                        type: boolean
                                      runAsUser:
                                        format: int64
                                        type: integer
                                      seLinuxOptions:
                                        properties:
                                          level:
                                            type: string
                                          role:
                                            type: string
                                          type:
                                            type: string
                                          user:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      seccompProfile:
                                        properties:
                                          localhostProfile:
                                            type: string
                                          oci:
                                            properties:
                                              baseProfile:
                                                properties:
                                                  localhostProfile:
                                                    type: string
                                                  type:
                                                    enum:
                                                    - Localhost
                                                    - RuntimeDefault
                                                    minLength: 1
                                                    type: string
                                                required:
                                                - type
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              ref:
                                                minLength: 1
                                                type: string
                                            required:
                                            - ref
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          type:
                                            type: string
                                        required:
                                        - type
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      windowsOptions:
                                        properties:
                                          gmsaCredentialSpec:
                                            type: string
                                          gmsaCredentialSpecName:
                                            type: string
                                          hostProcess:
                                            type: boolean
                                          runAsUserName:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  stderrConfig:
                                    description: StderrConfig copies standard error
                                      to a file.
                                    properties:
                                      path:
                                        description: Path is the file to write, relative
                                          to workingDir unless absolute.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  stdoutConfig:
                                    description: StdoutConfig copies standard output
                                      to a file.
                                    properties:
                                      path:
                                        description: Path is the file to write, relative
                                          to workingDir unless absolute.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  timeout:
                                    description: Timeout limits the step, such as
                                      90s. The default is no limit.
                                    pattern: ^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$
                                    type: string
                                  volumeDevices:
                                    description: VolumeDevices lists the block devices
                                      to attach.
                                    items:
                                      properties:
                                        devicePath:
                                          type: string
                                        name:
                                          type: string
                                      required:
                                      - devicePath
                                      - name
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  volumeMounts:
                                    description: VolumeMounts lists the volumes to
                                      mount.
                                    items:
                                      properties:
                                        bindMountOptions:
                                          items:
                                            type: string
                                          type: array
                                        mountPath:
                                          type: string
                                        mountPropagation:
                                          type: string
                                        name:
                                          type: string
                                        readOnly:
                                          type: boolean
                                        recursiveReadOnly:
                                          type: string
                                        subPath:
                                          type: string
                                        subPathExpr:
                                          type: string
                                      required:
                                      - mountPath
                                      - name
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  when:
                                    description: The step is skipped unless all of
                                      these expressions are true.
                                    items:
                                      description: WhenExpression tests whether input
                                        is in a list of values, or evaluates CEL.
                                      properties:
                                        cel:
                                          description: CEL is an expression to use
                                            instead of input, operator and values.
                                            It requires enable-cel-in-whenexpression.
                                          type: string
                                        input:
                                          description: Input is the string to test.
                                            It may use variables.
                                          type: string
                                        operator:
                                          description: Operator is "in" or "notin".
                                          enum:
                                          - ""
                                          - in
                                          - notin
                                          type: string
                                        values:
                                          description: Values are compared with input.
                                            $(params.NAME[*]) expands an array.
                                          items:
                                            type: string
                                          type: array
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  workingDir:
                                    description: WorkingDir is the initial directory.
                                    type: string
                                  workspaces:
                                    description: 'Workspaces lists workspaces to isolate:
                                      only containers that list one mount it.'
                                    items:
                                      description: WorkspaceUsage restricts a workspace
                                        to the containers that list it.
                                      properties:
                                        mountPath:
                                          description: MountPath overrides the declared
                                            path.
                                          type: string
                                        name:
                                          description: Name is the declared name of
                                            the workspace.
                                          type: string
                                      required:
                                      - name
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              maxItems: 10000
                              type: array
                            volumes:
                              description: Volumes can be mounted by steps and sidecars.
                              items:
                                properties:
                                  awsElasticBlockStore:
                                    properties:
                                      fsType:
                                        type: string
                                      partition:
                                        format: int32
                                        type: integer
                                      readOnly:
                                        type: boolean
                                      volumeID:
                                        type: string
                                    required:
                                    - volumeID
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  azureDisk:
                                    properties:
                                      cachingMode:
                                        type: string
                                      diskName:
                                        type: string
                                      diskURI:
                                        type: string
                                      fsType:
                                        type: string
                                      kind:
                                        type: string
                                      readOnly:
                                        type: boolean
                                    required:
                                    - diskName
                                    - diskURI
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  azureFile:
                                    properties:
                                      readOnly:
                                        type: boolean
                                      secretName:
                                        type: string
                                      shareName:
                                        type: string
                                    required:
                                    - secretName
                                    - shareName
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  cephfs:
                                    properties:
                                      monitors:
                                        items:
                                          type: string
                                        type: array
                                      path:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      secretFile:
                                        type: string
                                      secretRef:
                                        properties:
                                          name:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      user:
                                        type: string
                                    required:
                                    - monitors
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  cinder:
                                    properties:
                                      fsType:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      secretRef:
                                        properties:
                                          name:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      volumeID:
                                        type: string
                                    required:
                                    - volumeID
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  configMap:
                                    properties:
                                      defaultMode:
                                        format: int32
                                        type: integer
                                      defaultUser:
                                        format: int64
                                        type: integer
                                      items:
                                        items:
                                          properties:
                                            key:
                                              type: string
                                            mode:
                                              format: int32
                                              type: integer
                                            path:
                                              type: string
                                            user:
                                              format: int64
                                              type: integer
                                          required:
                                          - key
                                          - path
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      name:
                                        type: string
                                      optional:
                                        type: boolean
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  csi:
                                    properties:
                                      driver:
                                        type: string
                                      fsType:
                                        type: string
                                      nodePublishSecretRef:
                                        properties:
                                          name:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      readOnly:
                                        type: boolean
                                      volumeAttributes:
                                        additionalProperties:
                                          type: string
                                        type: object
                                    required:
                                    - driver
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  downwardAPI:
                                    properties:
                                      defaultMode:
                                        format: int32
                                        type: integer
                                      defaultUser:
                                        format: int64
                                        type: integer
                                      items:
                                        items:
                                          properties:
                                            fieldRef:
                                              properties:
                                                apiVersion:
                                                  type: string
                                                fieldPath:
                                                  type: string
                                              required:
                                              - fieldPath
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            mode:
                                              format: int32
                                              type: integer
                                            path:
                                              type: string
                                            resourceFieldRef:
                                              properties:
                                                containerName:
                                                  type: string
                                                divisor:
                                                  anyOf:
                                                  - type: integer
                                                  - type: string
                                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                  x-kubernetes-int-or-string: true
                                                resource:
                                                  type: string
                                              required:
                                              - resource
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            user:
                                              format: int64
                                              type: integer
                                          required:
                                          - path
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  emptyDir:
                                    properties:
                                      medium:
                                        type: string
                                      mode:
                                        format: int32
                                        type: integer
                                      sizeLimit:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  ephemeral:
                                    properties:
                                      volumeClaimTemplate:
                                        properties:
                                          metadata:
                                            properties:
                                              annotations:
                                                additionalProperties:
                                                  type: string
                                                type: object
                                              creationTimestamp:
                                                format: date-time
                                                nullable: true
                                                type: string
                                              finalizers:
                                                items:
                                                  type: string
                                                type: array
                                              labels:
                                                additionalProperties:
                                                  type: string
                                                type: object
                                              name:
                                                type: string
                                              namespace:
                                                type: string
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          spec:
                                            properties:
                                              accessModes:
                                                items:
                                                  type: string
                                                type: array
                                              dataSource:
                                                properties:
                                                  apiGroup:
                                                    type: string
                                                  kind:
                                                    type: string
                                                  name:
                                                    type: string
                                                required:
                                                - kind
                                                - name
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              dataSourceRef:
                                                properties:
                                                  apiGroup:
                                                    type: string
                                                  kind:
                                                    type: string
                                                  name:
                                                    type: string
                                                  namespace:
                                                    type: string
                                                required:
                                                - kind
                                                - name
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              resources:
                                                properties:
                                                  limits:
                                                    additionalProperties:
                                                      anyOf:
                                                      - type: integer
                                                      - type: string
                                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                      x-kubernetes-int-or-string: true
                                                    type: object
                                                  requests:
                                                    additionalProperties:
                                                      anyOf:
                                                      - type: integer
                                                      - type: string
                                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                      x-kubernetes-int-or-string: true
                                                    type: object
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              selector:
                                                properties:
                                                  matchExpressions:
                                                    items:
                                                      properties:
                                                        key:
                                                          type: string
                                                        operator:
                                                          type: string
                                                        values:
                                                          items:
                                                            type: string
                                                          type: array
                                                      required:
                                                      - key
                                                      - operator
                                                      type: object
                                                      x-kubernetes-preserve-unknown-fields: true
                                                    type: array
                                                  matchLabels:
                                                    additionalProperties:
                                                      type: string
                                                    type: object
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              storageClassName:
                                                type: string
                                              volumeAttributesClassName:
                                                type: string
                                              volumeMode:
                                                type: string
                                              volumeName:
                                                type: string
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                        required:
                                        - spec
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - volumeClaimTemplate
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  fc:
                                    properties:
                                      fsType:
                                        type: string
                                      lun:
                                        format: int32
                                        type: integer
                                      readOnly:
                                        type: boolean
                                      targetWWNs:
                                        items:
                                          type: string
                                        type: array
                                      wwids:
                                        items:
                                          type: string
                                        type: array
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  flexVolume:
                                    properties:
                                      driver:
                                        type: string
                                      fsType:
                                        type: string
                                      options:
                                        additionalProperties:
                                          type: string
                                        type: object
                                      readOnly:
                                        type: boolean
                                      secretRef:
                                        properties:
                                          name:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - driver
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  flocker:
                                    properties:
                                      datasetName:
                                        type: string
                                      datasetUUID:
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  gcePersistentDisk:
                                    properties:
                                      fsType:
                                        type: string
                                      partition:
                                        format: int32
                                        type: integer
                                      pdName:
                                        type: string
                                      readOnly:
                                        type: boolean
                                    required:
                                    - pdName
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  gitRepo:
                                    properties:
                                      directory:
                                        type: string
                                      repository:
                                        type: string
                                      revision:
                                        type: string
                                    required:
                                    - repository
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  glusterfs:
                                    properties:
                                      endpoints:
                                        type: string
                                      path:
                                        type: string
                                      readOnly:
                                        type: boolean
                                    required:
                                    - endpoints
                                    - path
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  hostPath:
                                    properties:
                                      path:
                                        type: string
                                      type:
                                        type: string
                                    required:
                                    - path
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  image:
                                    properties:
                                      pullPolicy:
                                        type: string
                                      reference:
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  iscsi:
                                    properties:
                                      chapAuthDiscovery:
                                        type: boolean
                                      chapAuthSession:
                                        type: boolean
                                      fsType:
                                        type: string
                                      initiatorName:
                                        type: string
                                      iqn:
                                        type: string
                                      iscsiInterface:
                                        type: string
                                      lun:
                                        format: int32
                                        type: integer
                                      portals:
                                        items:
                                          type: string
                                        type: array
                                      readOnly:
                                        type: boolean
                                      secretRef:
                                        properties:
                                          name:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      targetPortal:
                                        type: string
                                    required:
                                    - iqn
                                    - targetPortal
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  name:
                                    type: string
                                  nfs:
                                    properties:
                                      path:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      server:
                                        type: string
                                    required:
                                    - path
                                    - server
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  persistentVolumeClaim:
                                    properties:
                                      claimName:
                                        type: string
                                      readOnly:
                                        type: boolean
                                    required:
                                    - claimName
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  photonPersistentDisk:
                                    properties:
                                      fsType:
                                        type: string
                                      pdID:
                                        type: string
                                    required:
                                    - pdID
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  portworxVolume:
                                    properties:
                                      fsType:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      volumeID:
                                        type: string
                                    required:
                                    - volumeID
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  projected:
                                    properties:
                                      defaultMode:
                                        format: int32
                                        type: integer
                                      defaultUser:
                                        format: int64
                                        type: integer
                                      sources:
                                        items:
                                          properties:
                                            clusterTrustBundle:
                                              properties:
                                                labelSelector:
                                                  properties:
                                                    matchExpressions:
                                                      items:
                                                        properties:
                                                          key:
                                                            type: string
                                                          operator:
                                                            type: string
                                                          values:
                                                            items:
                                                              type: string
                                                            type: array
                                                        required:
                                                        - key
                                                        - operator
                                                        type: object
                                                        x-kubernetes-preserve-unknown-fields: true
                                                      type: array
                                                    matchLabels:
                                                      additionalProperties:
                                                        type: string
                                                      type: object
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                                path:
                                                  type: string
                                                signerName:
                                                  type: string
                                                user:
                                                  format: int64
                                                  type: integer
                                              required:
                                              - path
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            configMap:
                                              properties:
                                                items:
                                                  items:
                                                    properties:
                                                      key:
                                                        type: string
                                                      mode:
                                                        format: int32
                                                        type: integer
                                                      path:
                                                        type: string
                                                      user:
                                                        format: int64
                                                        type: integer
                                                    required:
                                                    - key
                                                    - path
                                                    type: object
                                                    x-kubernetes-preserve-unknown-fields: true
                                                  type: array
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            downwardAPI:
                                              properties:
                                                items:
                                                  items:
                                                    properties:
                                                      fieldRef:
                                                        properties:
                                                          apiVersion:
                                                            type: string
                                                          fieldPath:
                                                            type: string
                                                        required:
                                                        - fieldPath
                                                        type: object
                                                        x-kubernetes-preserve-unknown-fields: true
                                                      mode:
                                                        format: int32
                                                        type: integer
                                                      path:
                                                        type: string
                                                      resourceFieldRef:
                                                        properties:
                                                          containerName:
                                                            type: string
                                                          divisor:
                                                            anyOf:
                                                            - type: integer
                                                            - type: string
                                                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                            x-kubernetes-int-or-string: true
                                                          resource:
                                                            type: string
                                                        required:
                                                        - resource
                                                        type: object
                                                        x-kubernetes-preserve-unknown-fields: true
                                                      user:
                                                        format: int64
                                                        type: integer
                                                    required:
                                                    - path
                                                    type: object
                                                    x-kubernetes-preserve-unknown-fields: true
                                                  type: array
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            podCertificate:
                                              properties:
                                                certificateChainPath:
                                                  type: string
                                                credentialBundlePath:
                                                  type: string
                                                keyPath:
                                                  type: string
                                                keyType:
                                                  type: string
                                                maxExpirationSeconds:
                                                  format: int32
                                                  type: integer
                                                signerName:
                                                  type: string
                                                user:
                                                  format: int64
                                                  type: integer
                                                userAnnotations:
                                                  additionalProperties:
                                                    type: string
                                                  type: object
                                              required:
                                              - keyType
                                              - signerName
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            secret:
                                              properties:
                                                items:
                                                  items:
                                                    properties:
                                                      key:
                                                        type: string
                                                      mode:
                                                        format: int32
                                                        type: integer
                                                      path:
                                                        type: string
                                                      user:
                                                        format: int64
                                                        type: integer
                                                    required:
                                                    - key
                                                    - path
                                                    type: object
                                                    x-kubernetes-preserve-unknown-fields: true
                                                  type: array
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            serviceAccountToken:
                                              properties:
                                                audience:
                                                  type: string
                                                expirationSeconds:
                                                  format: int64
                                                  type: integer
                                                path:
                                                  type: string
                                                user:
                                                  format: int64
                                                  type: integer
                                              required:
                                              - path
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  quobyte:
                                    properties:
                                      group:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      registry:
                                        type: string
                                      tenant:
                                        type: string
                                      user:
                                        type: string
                                      volume:
                                        type: string
                                    required:
                                    - registry
                                    - volume
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  rbd:
                                    properties:
                                      fsType:
                                        type: string
                                      image:
                                        type: string
                                      keyring:
                                        type: string
                                      monitors:
                                        items:
                                          type: string
                                        type: array
                                      pool:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      secretRef:
                                        properties:
                                          name:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      user:
                                        type: string
                                    required:
                                    - image
                                    - monitors
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  scaleIO:
                                    properties:
                                      fsType:
                                        type: string
                                      gateway:
                                        type: string
                                      protectionDomain:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      secretRef:
                                        properties:
                                          name:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      sslEnabled:
                                        type: boolean
                                      storageMode:
                                        type: string
                                      storagePool:
                                        type: string
                                      system:
                                        type: string
                                      volumeName:
                                        type: string
                                    required:
                                    - gateway
                                    - system
                                    - volumeName
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  secret:
                                    properties:
                                      defaultMode:
                                        format: int32
                                        type: integer
                                      defaultUser:
                                        format: int64
                                        type: integer
                                      items:
                                        items:
                                          properties:
                                            key:
                                              type: string
                                            mode:
                                              format: int32
                                              type: integer
                                            path:
                                              type: string
                                            user:
                                              format: int64
                                              type: integer
                                          required:
                                          - key
                                          - path
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      optional:
                                        type: boolean
                                      secretName:
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  storageos:
                                    properties:
                                      fsType:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      secretRef:
                                        properties:
                                          name:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      volumeName:
                                        type: string
                                      volumeNamespace:
                                        type: string
                                    required:
                                    - volumeName
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  vsphereVolume:
                                    properties:
                                      fsType:
                                        type: string
                                      storagePolicyID:
                                        type: string
                                      storagePolicyName:
                                        type: string
                                      volumePath:
                                        type: string
                                    required:
                                    - volumePath
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                required:
                                - name
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            workspaces:
                              description: Workspaces declares the volumes that a
                                run binds.
                              items:
                                description: WorkspaceDeclaration declares a workspace.
                                properties:
                                  description:
                                    description: Description documents the workspace.
                                    type: string
                                  mountPath:
                                    description: MountPath defaults to /workspace/NAME.
                                    type: string
                                  name:
                                    description: Name identifies the workspace.
                                    type: string
                                  optional:
                                    description: Optional lets a run leave the workspace
                                      unbound.
                                    type: boolean
                                  readOnly:
                                    description: ReadOnly prevents writes.
                                    type: boolean
                                required:
                                - name
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          x-kubernetes-validations:
                          - fieldPath: .kind
                            message: specify the kind of the custom task
                            reason: FieldValueRequired
                            rule: '!has(self.apiVersion) || self.apiVersion == ""
                              || has(self.kind) && self.kind != ""'
                        timeout:
                          description: Timeout limits each attempt, such as 90s or
                            1h30m.
                          type: string
                        when:
                          description: The task is skipped unless all of these expressions
                            are true.
                          items:
                            description: WhenExpression tests whether input is in
                              a list of values, or evaluates CEL.
                            properties:
                              cel:
                                description: CEL is an expression to use instead of
                                  input, operator and values. It requires enable-cel-in-whenexpression.
                                type: string
                              input:
                                description: Input is the string to test. It may use
                                  variables.
                                type: string
                              operator:
                                description: Operator is "in" or "notin".
                                enum:
                                - ""
                                - in
                                - notin
                                type: string
                              values:
                                description: Values are compared with input. $(params.NAME[*])
                                  expands an array.
                                items:
                                  type: string
                                type: array
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        workspaces:
                          description: Workspaces binds the pipeline's workspaces
                            to the task's workspaces.
                          items:
                            description: WorkspacePipelineTaskBinding passes a workspace
                              to a task.
                            properties:
                              name:
                                description: Name is the workspace's name in the task.
                                type: string
                              subPath:
                                description: SubPath is the subdirectory to mount.
                                  It may use variables.
                                type: string
                              workspace:
                                description: Workspace is the workspace's name in
                                  the pipeline. It defaults to the name field.
                                type: string
                            required:
                            - name
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                      required:
                      - name
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-validations:
                      - message: specify exactly one of taskRef, taskSpec, pipelineRef
                          and pipelineSpec
                        rule: '(has(self.taskRef) ? 1 : 0) + (has(self.taskSpec) ?
                          1 : 0) + (has(self.pipelineRef) ? 1 : 0) + (has(self.pipelineSpec)
                          ? 1 : 0) == 1'
                      - fieldPath: .onError
                        message: 'onError: continue cannot be combined with retries:
                          remove one of them'
                        rule: '!has(self.onError) || self.onError != ''continue''
                          || !has(self.retries) || self.retries <= 0'
                    type: array
                    x-kubernetes-validations:
                    - message: 'finally tasks run in parallel after all other tasks:
                        remove runAfter'
                      rule: self.all(t, !has(t.runAfter) || size(t.runAfter) == 0)
                  params:
                    description: Params declares the parameters.
                    items:
                      description: ParamSpec declares a parameter.
                      properties:
                        default:
                          description: Default is the value used if none is passed.
                            Without it, the parameter is required.
                          x-kubernetes-preserve-unknown-fields: true
                        description:
                          description: Description documents the parameter.
                          type: string
                        enum:
                          description: Enum lists the allowed values. It requires
                            enable-param-enum.
                          items:
                            type: string
                          type: array
                        name:
                          description: Name has letters, digits, _, - and dots, and
                            starts with a letter or _. An object parameter's name
                            has no dots.
                          type: string
                        properties:
                          additionalProperties:
                            description: PropertySpec declares an object key.
                            nullable: true
                            properties:
                              type:
                                description: Type must be string.
                                enum:
                                - ""
                                - string
                                type: string
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          description: Properties declares an object's keys.
                          type: object
                        type:
                          description: Type is string, array or object. If unset,
                            it is inferred from the default value, or else is string.
                          enum:
                          - ""
                          - string
                          - array
                          - object
                          type: string
                      required:
                      - name
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  results:
                    description: Results declares outputs built from task results.
                    items:
                      description: PipelineResult declares a result of a Pipeline.
                      properties:
                        description:
                          description: Description documents the result.
                          type: string
                        name:
                          description: Name identifies the result.
                          type: string
                        type:
                          description: Type is string (default), array or object.
                          enum:
                          - ""
                          - string
                          - array
                          - object
                          type: string
                        value:
                          description: Value is a string, array or object that uses
                            $(tasks.TASK.results.NAME).
                          x-kubernetes-preserve-unknown-fields: true
                      required:
                      - name
                      - value
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  tasks:
                    description: Tasks lists the tasks. Each waits for its runAfter
                      tasks and for the results that it uses.
                    items:
                      description: PipelineTask is one task of a pipeline. It sets
                        one of taskRef, taskSpec, pipelineRef and pipelineSpec.
                      properties:
                        artifacts:
                          description: Artifacts binds input artifacts. It requires
                            enable-artifacts.
                          properties:
                            inputs:
                              description: Inputs lists the bindings.
                              items:
                                description: ArtifactBinding names the source of a
                                  task's input artifact.
                                properties:
                                  from:
                                    description: From is artifacts.inputs.NAME, or
                                      tasks.TASK.outputs.NAME, which waits for TASK.
                                    type: string
                                  name:
                                    description: Name is the input's name in the task.
                                    type: string
                                required:
                                - from
                                - name
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        description:
                          description: Description documents the task.
                          type: string
                        displayName:
                          description: DisplayName is shown to users. It may use variables.
                          type: string
                        matrix:
                          description: Matrix runs the task once per parameter combination.
                          properties:
                            include:
                              description: Include adds combinations or extends matching
                                ones.
                              items:
                                description: MatrixInclude adds a parameter combination
                                  to a matrix, or adds parameters to existing ones.
                                properties:
                                  name:
                                    description: Name labels the entry for users.
                                    type: string
                                  params:
                                    description: Params lists string parameters. Those
                                      that are also in matrix.params select the combinations
                                      that get the others.
                                    items:
                                      description: Param sets a parameter.
                                      properties:
                                        name:
                                          description: Name is the parameter's name.
                                          type: string
                                        value:
                                          description: Value is a string, or an array
                                            or object of strings.
                                          x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      - value
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            params:
                              description: Params lists array parameters. Each run
                                gets one element of each array.
                              items:
                                description: Param sets a parameter.
                                properties:
                                  name:
                                    description: Name is the parameter's name.
                                    type: string
                                  value:
                                    description: Value is a string, or an array or
                                      object of strings.
                                    x-kubernetes-preserve-unknown-fields: true
                                required:
                                - name
                                - value
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        name:
                          description: Name is a DNS label that is unique in the pipeline.
                          maxLength: 63
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        onError:
                          description: OnError is stopAndFail (default), continue
                            or a parameter reference.
                          pattern: ^(|continue|stopAndFail|\$\(params.*)$
                          type: string
                        params:
                          description: Params supplies the task's parameter values.
                          items:
                            description: Param sets a parameter.
                            properties:
                              name:
                                description: Name is the parameter's name.
                                type: string
                              value:
                                description: Value is a string, or an array or object
                                  of strings.
                                x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            - value
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        pipelineRef:
                          description: PipelineRef refers to a nested Pipeline. It
                            requires enable-api-fields=alpha.
                          properties:
                            apiVersion:
                              description: APIVersion defaults to tekton.dev/v1.
                              type: string
                            name:
                              description: Name selects a Pipeline in the run's namespace.
                              type: string
                            params:
                              description: Params is passed to the resolver.
                              items:
                                description: Param sets a parameter.
                                properties:
                                  name:
                                    description: Name is the parameter's name.
                                    type: string
                                  value:
                                    description: Value is a string, or an array or
                                      object of strings.
                                    x-kubernetes-preserve-unknown-fields: true
                                required:
                                - name
                                - value
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            resolver:
                              description: Resolver is cluster, git, http, bundles,
                                hub or a custom resolver.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        pipelineSpec:
                          description: PipelineSpec embeds a nested pipeline. It requires
                            enable-api-fields=alpha.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        retries:
                          description: Retries is the maximum number of retries (default
                            0).
                          type: integer
                        runAfter:
                          description: RunAfter lists tasks that must complete first.
                          items:
                            type: string
                          type: array
                        taskRef:
                          description: TaskRef refers to a Task or, with another kind
                            and apiVersion, to a custom task.
                          properties:
                            apiVersion:
                              description: APIVersion defaults to tekton.dev/v1.
                              type: string
                            kind:
                              description: Kind defaults to Task. In a Pipeline, other
                                kinds create a CustomRun.
                              type: string
                            name:
                              description: Name selects a Task in the run's namespace.
                              type: string
                            params:
                              description: Params is passed to the resolver.
                              items:
                                description: Param sets a parameter.
                                properties:
                                  name:
                                    description: Name is the parameter's name.
                                    type: string
                                  value:
                                    description: Value is a string, or an array or
                                      object of strings.
                                    x-kubernetes-preserve-unknown-fields: true
                                required:
                                - name
                                - value
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            resolver:
                              description: Resolver is cluster, git, http, bundles,
                                hub or a custom resolver.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          x-kubernetes-validations:
                          - fieldPath: .name
                            message: 'name and resolver are mutually exclusive: remove
                              one of them'
                            reason: FieldValueForbidden
                            rule: '!has(self.name) || self.name == "" || !has(self.resolver)
                              || self.resolver == ""'
                        taskSpec:
                          description: TaskSpec embeds the task to run.
                          properties:
                            apiVersion:
                              description: APIVersion is set only for a custom task.
                              type: string
                            artifacts:
                              description: Artifacts declares inputs and outputs.
                                It requires enable-artifacts.
                              properties:
                                inputs:
                                  description: Inputs lists what the task uses.
                                  items:
                                    description: ArtifactDeclaration declares one
                                      artifact.
                                    properties:
                                      description:
                                        description: Description documents the artifact.
                                        type: string
                                      mediaType:
                                        description: MediaType is the artifact's format.
                                        type: string
                                      name:
                                        description: Name identifies the artifact.
                                        type: string
                                      subject:
                                        description: Subject marks a task's main output.
                                        type: boolean
                                      type:
                                        description: Type is content (default) or
                                          reference.
                                        type: string
                                      value:
                                        description: Value is $(steps.STEP.artifacts.NAME).
                                        type: string
                                    required:
                                    - name
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                                outputs:
                                  description: Outputs lists what the task produces.
                                  items:
                                    description: ArtifactDeclaration declares one
                                      artifact.
                                    properties:
                                      description:
                                        description: Description documents the artifact.
                                        type: string
                                      mediaType:
                                        description: MediaType is the artifact's format.
                                        type: string
                                      name:
                                        description: Name identifies the artifact.
                                        type: string
                                      subject:
                                        description: Subject marks a task's main output.
                                        type: boolean
                                      type:
                                        description: Type is content (default) or
                                          reference.
                                        type: string
                                      value:
                                        description: Value is $(steps.STEP.artifacts.NAME).
                                        type: string
                                    required:
                                    - name
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            description:
                              description: Description documents the task.
                              type: string
                            displayName:
                              description: DisplayName is shown to users. It may use
                                variables.
                              type: string
                            kind:
                              description: Kind is set only for a custom task.
                              type: string
                            metadata:
                              description: Metadata is added to the task's run.
                              properties:
                                annotations:
                                  additionalProperties:
                                    type: string
                                  description: Annotations are set on the task's run
                                    and override the PipelineRun's annotations.
                                  type: object
                                labels:
                                  additionalProperties:
                                    type: string
                                  description: Labels are set on the task's run and
                                    override the PipelineRun's labels.
                                  type: object
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            params:
                              description: Params declares the parameters.
                              items:
                                description: ParamSpec declares a parameter.
                                properties:
                                  default:
                                    description: Default is the value used if none
                                      is passed. Without it, the parameter is required.
                                    x-kubernetes-preserve-unknown-fields: true
                                  description:
                                    description: Description documents the parameter.
                                    type: string
                                  enum:
                                    description: Enum lists the allowed values. It
                                      requires enable-param-enum.
                                    items:
                                      type: string
                                    type: array
                                  name:
                                    description: Name has letters, digits, _, - and
                                      dots, and starts with a letter or _. An object
                                      parameter's name has no dots.
                                    type: string
                                  properties:
                                    additionalProperties:
                                      description: PropertySpec declares an object
                                        key.
                                      nullable: true
                                      properties:
                                        type:
                                          description: Type must be string.
                                          enum:
                                          - ""
                                          - string
                                          type: string
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    description: Properties declares an object's keys.
                                    type: object
                                  type:
                                    description: Type is string, array or object.
                                      If unset, it is inferred from the default value,
                                      or else is string.
                                    enum:
                                    - ""
                                    - string
                                    - array
                                    - object
                                    type: string
                                required:
                                - name
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            results:
                              description: Results are written to $(results.NAME.path).
                              items:
                                description: TaskResult declares a task's output.
                                properties:
                                  description:
                                    description: Description documents the result.
                                    type: string
                                  name:
                                    description: Name identifies the result.
                                    pattern: ^([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$
                                    type: string
                                  properties:
                                    additionalProperties:
                                      description: PropertySpec declares an object
                                        key.
                                      nullable: true
                                      properties:
                                        type:
                                          description: Type must be string.
                                          enum:
                                          - ""
                                          - string
                                          type: string
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    description: Properties declares an object's keys.
                                    type: object
                                  type:
                                    description: Type is string (default), array or
                                      object.
                                    enum:
                                    - ""
                                    - string
                                    - array
                                    - object
                                    type: string
                                  value:
                                    description: 'Value copies a step result: $(steps.STEP.results.NAME).'
                                    x-kubernetes-preserve-unknown-fields: true
                                required:
                                - name
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            sidecars:
                              description: Sidecars run alongside the steps and stop
                                after the last step.
                              items:
                                description: Sidecar is a container that runs alongside
                                  the steps.
                                properties:
                                  args:
                                    description: Args are passed to the command.
                                    items:
                                      type: string
                                    type: array
                                  command:
                                    description: Command replaces the image's entrypoint.
                                      It cannot be set with script.
                                    items:
                                      type: string
                                    type: array
                                  computeResources:
                                    description: ComputeResources sets requests and
                                      limits.
                                    properties:
                                      claims:
                                        items:
                                          properties:
                                            name:
                                              type: string
                                            request:
                                              type: string
                                          required:
                                          - name
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      limits:
                                        additionalProperties:
                                          anyOf:
                                          - type: integer
                                          - type: string
                                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                          x-kubernetes-int-or-string: true
                                        type: object
                                      requests:
                                        additionalProperties:
                                          anyOf:
                                          - type: integer
                                          - type: string
                                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                          x-kubernetes-int-or-string: true
                                        type: object
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  env:
                                    description: Env sets environment variables.
                                    items:
                                      properties:
                                        name:
                                          type: string
                                        value:
                                          type: string
                                        valueFrom:
                                          properties:
                                            configMapKeyRef:
                                              properties:
                                                key:
                                                  type: string
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                              required:
                                              - key
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            fieldRef:
                                              properties:
                                                apiVersion:
                                                  type: string
                                                fieldPath:
                                                  type: string
                                              required:
                                              - fieldPath
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            fileKeyRef:
                                              properties:
                                                key:
                                                  type: string
                                                optional:
                                                  type: boolean
                                                path:
                                                  type: string
                                                volumeName:
                                                  type: string
                                              required:
                                              - key
                                              - path
                                              - volumeName
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            resourceFieldRef:
                                              properties:
                                                containerName:
                                                  type: string
                                                divisor:
                                                  anyOf:
                                                  - type: integer
                                                  - type: string
                                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                  x-kubernetes-int-or-string: true
                                                resource:
                                                  type: string
                                              required:
                                              - resource
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            secretKeyRef:
                                              properties:
                                                key:
                                                  type: string
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                              required:
                                              - key
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  envFrom:
                                    description: EnvFrom imports ConfigMaps and Secrets
                                      as variables.
                                    items:
                                      properties:
                                        configMapRef:
                                          properties:
                                            name:
                                              type: string
                                            optional:
                                              type: boolean
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        prefix:
                                          type: string
                                        secretRef:
                                          properties:
                                            name:
                                              type: string
                                            optional:
                                              type: boolean
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  image:
                                    description: Image is the container image.
                                    type: string
                                  imagePullPolicy:
                                    description: ImagePullPolicy is Always, IfNotPresent
                                      or Never.
                                    type: string
                                  lifecycle:
                                    description: Lifecycle sets post-start and pre-stop
                                      hooks.
                                    properties:
                                      postStart:
                                        properties:
                                          exec:
                                            properties:
                                              command:
                                                items:
                                                  type: string
                                                type: array
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          httpGet:
                                            properties:
                                              host:
                                                type: string
                                              httpHeaders:
                                                items:
                                                  properties:
                                                    name:
                                                      type: string
                                                    value:
                                                      type: string
                                                  required:
                                                  - name
                                                  - value
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                type: array
                                              path:
                                                type: string
                                              port:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                x-kubernetes-int-or-string: true
                                              protocol:
                                                type: string
                                              scheme:
                                                type: string
                                            required:
                                            - port
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          sleep:
                                            properties:
                                              seconds:
                                                format: int64
                                                type: integer
                                            required:
                                            - seconds
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          tcpSocket:
                                            properties:
                                              host:
                                                type: string
                                              port:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                x-kubernetes-int-or-string: true
                                            required:
                                            - port
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      preStop:
                                        properties:
                                          exec:
                                            properties:
                                              command:
                                                items:
                                                  type: string
                                                type: array
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          httpGet:
                                            properties:
                                              host:
                                                type: string
                                              httpHeaders:
                                                items:
                                                  properties:
                                                    name:
                                                      type: string
                                                    value:
                                                      type: string
                                                  required:
                                                  - name
                                                  - value
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                type: array
                                              path:
                                                type: string
                                              port:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                x-kubernetes-int-or-string: true
                                              protocol:
                                                type: string
                                              scheme:
                                                type: string
                                            required:
                                            - port
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          sleep:
                                            properties:
                                              seconds:
                                                format: int64
                                                type: integer
                                            required:
                                            - seconds
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          tcpSocket:
                                            properties:
                                              host:
                                                type: string
                                              port:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                x-kubernetes-int-or-string: true
                                            required:
                                            - port
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      stopSignal:
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  livenessProbe:
                                    description: LivenessProbe restarts the sidecar
                                      if it fails.
                                    properties:
                                      exec:
                                        properties:
                                          command:
                                            items:
                                              type: string
                                            type: array
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      failureThreshold:
                                        format: int32
                                        type: integer
                                      grpc:
                                        properties:
                                          mode:
                                            type: string
                                          port:
                                            format: int32
                                            type: integer
                                          service:
                                            type: string
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      httpGet:
                                        properties:
                                          host:
                                            type: string
                                          httpHeaders:
                                            items:
                                              properties:
                                                name:
                                                  type: string
                                                value:
                                                  type: string
                                              required:
                                              - name
                                              - value
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                          path:
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            x-kubernetes-int-or-string: true
                                          protocol:
                                            type: string
                                          scheme:
                                            type: string
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      initialDelaySeconds:
                                        format: int32
                                        type: integer
                                      periodSeconds:
                                        format: int32
                                        type: integer
                                      successThreshold:
                                        format: int32
                                        type: integer
                                      tcpSocket:
                                        properties:
                                          host:
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            x-kubernetes-int-or-string: true
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      terminationGracePeriodSeconds:
                                        format: int64
                                        type: integer
                                      timeoutSeconds:
                                        format: int32
                                        type: integer
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  name:
                                    description: Name is a unique DNS label. The container
                                      is named sidecar-NAME.
                                    type: string
                                  ports:
                                    description: Ports lists the listening ports.
                                    items:
                                      properties:
                                        containerPort:
                                          format: int32
                                          type: integer
                                        hostIP:
                                          type: string
                                        hostPort:
                                          format: int32
                                          type: integer
                                        name:
                                          type: string
                                        protocol:
                                          type: string
                                      required:
                                      - containerPort
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  readinessProbe:
                                    description: ReadinessProbe must pass before the
                                      first step starts.
                                    properties:
                                      exec:
                                        properties:
                                          command:
                                            items:
                                              type: string
                                            type: array
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      failureThreshold:
                                        format: int32
                                        type: integer
                                      grpc:
                                        properties:
                                          mode:
                                            type: string
                                          port:
                                            format: int32
                                            type: integer
                                          service:
                                            type: string
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      httpGet:
                                        properties:
                                          host:
                                            type: string
                                          httpHeaders:
                                            items:
                                              properties:
                                                name:
                                                  type: string
                                                value:
                                                  type: string
                                              required:
                                              - name
                                              - value
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                          path:
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            x-kubernetes-int-or-string: true
                                          protocol:
                                            type: string
                                          scheme:
                                            type: string
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      initialDelaySeconds:
                                        format: int32
                                        type: integer
                                      periodSeconds:
                                        format: int32
                                        type: integer
                                      successThreshold:
                                        format: int32
                                        type: integer
                                      tcpSocket:
                                        properties:
                                          host:
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            x-kubernetes-int-or-string: true
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      terminationGracePeriodSeconds:
                                        format: int64
                                        type: integer
                                      timeoutSeconds:
                                        format: int32
                                        type: integer
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  restartPolicy:
                                    description: RestartPolicy is Always or unset.
                                      It needs enable-kubernetes-sidecar to take effect.
                                    type: string
                                  script:
                                    description: 'Script runs instead of command.
                                      Without a #! line, it uses /bin/sh with set
                                      -e.'
                                    type: string
                                  securityContext:
                                    description: SecurityContext sets the user and
                                      privileges.
                                    properties:
                                      allowPrivilegeEscalation:
                                        type: boolean
                                      appArmorProfile:
                                        properties:
                                          localhostProfile:
                                            type: string
                                          type:
                                            type: string
                                        required:
                                        - type
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      capabilities:
                                        properties:
                                          add:
                                            items:
                                              type: string
                                            type: array
                                          drop:
                                            items:
                                              type: string
                                            type: array
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      cgroupOptions:
                                        properties:
                                          mountMode:
                                            enum:
                                            - ReadOnly
                                            - ReadWrite
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      privileged:
                                        type: boolean
                                      procMount:
                                        type: string
                                      readOnlyRootFilesystem:
                                        type: boolean
                                      runAsGroup:
                                        format: int64
                                        type: integer
                                      runAsNonRoot:
                                        type: boolean
                                      runAsUser:
                                        format: int64
                                        type: integer
                                      seLinuxOptions:
                                        properties:
                                          level:
                                            type: string
                                          role:
                                            type: string
                                          type:
                                            type: string
                                          user:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      seccompProfile:
                                        properties:
                                          localhostProfile:
                                            type: string
                                          oci:
                                            properties:
                                              baseProfile:
                                                properties:
                                                  localhostProfile:
                                                    type: string
                                                  type:
                                                    enum:
                                                    - Localhost
                                                    - RuntimeDefault
                                                    minLength: 1
                                                    type: string
                                                required:
                                                - type
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              ref:
                                                minLength: 1
                                                type: string
                                            required:
                                            - ref
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          type:
                                            type: string
                                        required:
                                        - type
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      windowsOptions:
                                        properties:
                                          gmsaCredentialSpec:
                                            type: string
                                          gmsaCredentialSpecName:
                                            type: string
                                          hostProcess:
                                            type: boolean
                                          runAsUserName:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  startupProbe:
                                    description: StartupProbe must pass before the
                                      other probes start.
                                    properties:
                                      exec:
                                        properties:
                                          command:
                                            items:
                                              type: string
                                            type: array
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      failureThreshold:
                                        format: int32
                                        type: integer
                                      grpc:
                                        properties:
                                          mode:
                                            type: string
                                          port:
                                            format: int32
                                            type: integer
                                          service:
                                            type: string
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      httpGet:
                                        properties:
                                          host:
                                            type: string
                                          httpHeaders:
                                            items:
                                              properties:
                                                name:
                                                  type: string
                                                value:
                                                  type: string
                                              required:
                                              - name
                                              - value
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                          path:
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            x-kubernetes-int-or-string: true
                                          protocol:
                                            type: string
                                          scheme:
                                            type: string
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      initialDelaySeconds:
                                        format: int32
                                        type: integer
                                      periodSeconds:
                                        format: int32
                                        type: integer
                                      successThreshold:
                                        format: int32
                                        type: integer
                                      tcpSocket:
                                        properties:
                                          host:
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            x-kubernetes-int-or-string: true
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      terminationGracePeriodSeconds:
                                        format: int64
                                        type: integer
                                      timeoutSeconds:
                                        format: int32
                                        type: integer
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  stdin:
                                    description: Stdin keeps standard input open.
                                    type: boolean
                                  stdinOnce:
                                    description: StdinOnce closes stdin after the
                                      first client detaches.
                                    type: boolean
                                  terminationMessagePath:
                                    description: TerminationMessagePath is the file
                                      for the exit message.
                                    type: string
                                  terminationMessagePolicy:
                                    description: TerminationMessagePolicy is File
                                      or FallbackToLogsOnError.
                                    type: string
                                  tty:
                                    description: TTY allocates a terminal. It requires
                                      stdin.
                                    type: boolean
                                  volumeDevices:
                                    description: VolumeDevices lists the block devices
                                      to attach.
                                    items:
                                      properties:
                                        devicePath:
                                          type: string
                                        name:
                                          type: string
                                      required:
                                      - devicePath
                                      - name
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  volumeMounts:
                                    description: VolumeMounts lists the volumes to
                                      mount.
                                    items:
                                      properties:
                                        bindMountOptions:
                                          items:
                                            type: string
                                          type: array
                                        mountPath:
                                          type: string
                                        mountPropagation:
                                          type: string
                                        name:
                                          type: string
                                        readOnly:
                                          type: boolean
                                        recursiveReadOnly:
                                          type: string
                                        subPath:
                                          type: string
                                        subPathExpr:
                                          type: string
                                      required:
                                      - mountPath
                                      - name
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  workingDir:
                                    description: WorkingDir is the initial directory.
                                    type: string
                                  workspaces:
                                    description: 'Workspaces lists workspaces to isolate:
                                      only containers that list one mount it.'
                                    items:
                                      description: WorkspaceUsage restricts a workspace
                                        to the containers that list it.
                                      properties:
                                        mountPath:
                                          description: MountPath overrides the declared
                                            path.
                                          type: string
                                        name:
                                          description: Name is the declared name of
                                            the workspace.
                                          type: string
                                      required:
                                      - name
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              maxItems: 10000
                              type: array
                            spec:
                              description: Spec is passed to the custom task's controller.
                              nullable: true
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            stepTemplate:
                              description: StepTemplate sets defaults for all steps.
                              properties:
                                args:
                                  description: Args are the default arguments.
                                  items:
                                    type: string
                                  type: array
                                command:
                                  description: Command is the default command.
                                  items:
                                    type: string
                                  type: array
                                computeResources:
                                  description: ComputeResources sets default requests
                                    and limits.
                                  properties:
                                    claims:
                                      items:
                                        properties:
                                          name:
                                            type: string
                                          request:
                                            type: string
                                        required:
                                        - name
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      type: array
                                    limits:
                                      additionalProperties:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                      type: object
                                    requests:
                                      additionalProperties:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                      type: object
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                env:
                                  description: Env sets variables that a step can
                                    override by name.
                                  items:
                                    properties:
                                      name:
                                        type: string
                                      value:
                                        type: string
                                      valueFrom:
                                        properties:
                                          configMapKeyRef:
                                            properties:
                                              key:
                                                type: string
                                              name:
                                                type: string
                                              optional:
                                                type: boolean
                                            required:
                                            - key
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          fieldRef:
                                            properties:
                                              apiVersion:
                                                type: string
                                              fieldPath:
                                                type: string
                                            required:
                                            - fieldPath
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          fileKeyRef:
                                            properties:
                                              key:
                                                type: string
                                              optional:
                                                type: boolean
                                              path:
                                                type: string
                                              volumeName:
                                                type: string
                                            required:
                                            - key
                                            - path
                                            - volumeName
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          resourceFieldRef:
                                            properties:
                                              containerName:
                                                type: string
                                              divisor:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                x-kubernetes-int-or-string: true
                                              resource:
                                                type: string
                                            required:
                                            - resource
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          secretKeyRef:
                                            properties:
                                              key:
                                                type: string
                                              name:
                                                type: string
                                              optional:
                                                type: boolean
                                            required:
                                            - key
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - name
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                                envFrom:
                                  description: EnvFrom imports ConfigMaps and Secrets
                                    as variables.
                                  items:
                                    properties:
                                      configMapRef:
                                        properties:
                                          name:
                                            type: string
                                          optional:
                                            type: boolean
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      prefix:
                                        type: string
                                      secretRef:
                                        properties:
                                          name:
                                            type: string
                                          optional:
                                            type: boolean
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                                image:
                                  description: Image is the default image.
                                  type: string
                                imagePullPolicy:
                                  description: ImagePullPolicy is Always, IfNotPresent
                                    or Never.
                                  type: string
                                securityContext:
                                  description: SecurityContext sets defaults that
                                    a step overrides per field.
                                  properties:
                                    allowPrivilegeEscalation:
                                      type: boolean
                                    appArmorProfile:
                                      properties:
                                        localhostProfile:
                                          type: string
                                        type:
                                          type: string
                                      required:
                                      - type
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    capabilities:
                                      properties:
                                        add:
                                          items:
                                            type: string
                                          type: array
                                        drop:
                                          items:
                                            type: string
                                          type: array
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    cgroupOptions:
                                      properties:
                                        mountMode:
                                          enum:
                                          - ReadOnly
                                          - ReadWrite
                                          type: string
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    privileged:
                                      type: boolean
                                    procMount:
                                      type: string
                                    readOnlyRootFilesystem:
                                      type: boolean
                                    runAsGroup:
                                      format: int64
                                      type: integer
                                    runAsNonRoot:
                                      type: boolean
                                    runAsUser:
                                      format: int64
                                      type: integer
                                    seLinuxOptions:
                                      properties:
                                        level:
                                          type: string
                                        role:
                                          type: string
                                        type:
                                          type: string
                                        user:
                                          type: string
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    seccompProfile:
                                      properties:
                                        localhostProfile:
                                          type: string
                                        oci:
                                          properties:
                                            baseProfile:
                                              properties:
                                                localhostProfile:
                                                  type: string
                                                type:
                                                  enum:
                                                  - Localhost
                                                  - RuntimeDefault
                                                  minLength: 1
                                                  type: string
                                              required:
                                              - type
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            ref:
                                              minLength: 1
                                              type: string
                                          required:
                                          - ref
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type:
                                          type: string
                                      required:
                                      - type
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    windowsOptions:
                                      properties:
                                        gmsaCredentialSpec:
                                          type: string
                                        gmsaCredentialSpecName:
                                          type: string
                                        hostProcess:
                                          type: boolean
                                        runAsUserName:
                                          type: string
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                volumeDevices:
                                  description: VolumeDevices are added to every step.
                                  items:
                                    properties:
                                      devicePath:
                                        type: string
                                      name:
                                        type: string
                                    required:
                                    - devicePath
                                    - name
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                                volumeMounts:
                                  description: VolumeMounts are added to every step.
                                  items:
                                    properties:
                                      bindMountOptions:
                                        items:
                                          type: string
                                        type: array
                                      mountPath:
                                        type: string
                                      mountPropagation:
                                        type: string
                                      name:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      recursiveReadOnly:
                                        type: string
                                      subPath:
                                        type: string
                                      subPathExpr:
                                        type: string
                                    required:
                                    - mountPath
                                    - name
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                                workingDir:
                                  description: WorkingDir is the default directory.
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            steps:
                              description: Steps run in order, each after the previous
                                step succeeds.
                              items:
                                description: Step is a container that starts after
                                  the previous step completes.
                                properties:
                                  args:
                                    description: Args are passed to the command. $(params.NAME[*])
                                      expands an array.
                                    items:
                                      type: string
                                    type: array
                                  artifacts:
                                    description: Artifacts declares outputs. It requires
                                      enable-artifacts.
                                    properties:
                                      outputs:
                                        description: Outputs lists what the step produces.
                                        items:
                                          description: ArtifactDeclaration declares
                                            one artifact.
                                          properties:
                                            description:
                                              description: Description documents the
                                                artifact.
                                              type: string
                                            mediaType:
                                              description: MediaType is the artifact's
                                                format.
                                              type: string
                                            name:
                                              description: Name identifies the artifact.
                                              type: string
                                            subject:
                                              description: Subject marks a task's
                                                main output.
                                              type: boolean
                                            type:
                                              description: Type is content (default)
                                                or reference.
                                              type: string
                                            value:
                                              description: Value is $(steps.STEP.artifacts.NAME).
                                              type: string
                                          required:
                                          - name
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  command:
                                    description: Command replaces the image's entrypoint.
                                      It cannot be set with script.
                                    items:
                                      type: string
                                    type: array
                                  computeResources:
                                    description: ComputeResources sets requests and
                                      limits.
                                    properties:
                                      claims:
                                        items:
                                          properties:
                                            name:
                                              type: string
                                            request:
                                              type: string
                                          required:
                                          - name
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      limits:
                                        additionalProperties:
                                          anyOf:
                                          - type: integer
                                          - type: string
                                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                          x-kubernetes-int-or-string: true
                                        type: object
                                      requests:
                                        additionalProperties:
                                          anyOf:
                                          - type: integer
                                          - type: string
                                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                          x-kubernetes-int-or-string: true
                                        type: object
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  displayName:
                                    description: DisplayName is shown to users.
                                    type: string
                                  env:
                                    description: Env sets environment variables.
                                    items:
                                      properties:
                                        name:
                                          type: string
                                        value:
                                          type: string
                                        valueFrom:
                                          properties:
                                            configMapKeyRef:
                                              properties:
                                                key:
                                                  type: string
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                              required:
                                              - key
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            fieldRef:
                                              properties:
                                                apiVersion:
                                                  type: string
                                                fieldPath:
                                                  type: string
                                              required:
                                              - fieldPath
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            fileKeyRef:
                                              properties:
                                                key:
                                                  type: string
                                                optional:
                                                  type: boolean
                                                path:
                                                  type: string
                                                volumeName:
                                                  type: string
                                              required:
                                              - key
                                              - path
                                              - volumeName
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            resourceFieldRef:
                                              properties:
                                                containerName:
                                                  type: string
                                                divisor:
                                                  anyOf:
                                                  - type: integer
                                                  - type: string
                                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                  x-kubernetes-int-or-string: true
                                                resource:
                                                  type: string
                                              required:
                                              - resource
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            secretKeyRef:
                                              properties:
                                                key:
                                                  type: string
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                              required:
                                              - key
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  envFrom:
                                    description: EnvFrom imports ConfigMaps and Secrets
                                      as variables.
                                    items:
                                      properties:
                                        configMapRef:
                                          properties:
                                            name:
                                              type: string
                                            optional:
                                              type: boolean
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        prefix:
                                          type: string
                                        secretRef:
                                          properties:
                                            name:
                                              type: string
                                            optional:
                                              type: boolean
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  image:
                                    description: Image is the container image.
                                    type: string
                                  imagePullPolicy:
                                    description: ImagePullPolicy is Always, IfNotPresent
                                      or Never.
                                    type: string
                                  name:
                                    description: Name is a unique DNS label. The container
                                      is named step-NAME.
                                    maxLength: 63
                                    pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$
                                    type: string
                                  onError:
                                    description: OnError is stopAndFail (default),
                                      continue, continueAndFail or a parameter reference.
                                    pattern: ^(|continue|continueAndFail|stopAndFail|\$\(params.*)$
                                    type: string
                                  params:
                                    description: Params is passed to the StepAction.
                                    items:
                                      description: Param sets a parameter.
                                      properties:
                                        name:
                                          description: Name is the parameter's name.
                                          type: string
                                        value:
                                          description: Value is a string, or an array
                                            or object of strings.
                                          x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      - value
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  ref:
                                    description: Ref selects a StepAction that defines
                                      the step. It cannot be set with image.
                                    properties:
                                      name:
                                        description: Name selects a StepAction in
                                          the run's namespace.
                                        type: string
                                      params:
                                        description: Params is passed to the resolver.
                                        items:
                                          description: Param sets a parameter.
                                          properties:
                                            name:
                                              description: Name is the parameter's
                                                name.
                                              type: string
                                            value:
                                              description: Value is a string, or an
                                                array or object of strings.
                                              x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - name
                                          - value
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      resolver:
                                        description: Resolver is cluster, git, http,
                                          bundles, hub or a custom resolver.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  results:
                                    description: Results are written to $(step.results.NAME.path).
                                    items:
                                      description: StepResult declares a step's output.
                                      properties:
                                        description:
                                          description: Description documents the result.
                                          type: string
                                        name:
                                          description: Name identifies the result.
                                          type: string
                                        properties:
                                          additionalProperties:
                                            description: PropertySpec declares an
                                              object key.
                                            nullable: true
                                            properties:
                                              type:
                                                description: Type must be string.
                                                enum:
                                                - ""
                                                - string
                                                type: string
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          description: Properties declares an object's
                                            keys.
                                          type: object
                                        type:
                                          description: Type is string (default), array
                                            or object.
                                          enum:
                                          - ""
                                          - string
                                          - array
                                          - object
                                          type: string
                                      required:
                                      - name
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  script:
                                    description: 'Script runs instead of command.
                                      Without a #! line, it uses /bin/sh with set
                                      -e.'
                                    type: string
                                  securityContext:
                                    description: SecurityContext sets the user and
                                      privileges.
                                    properties:
                                      allowPrivilegeEscalation:
                                        type: boolean
                                      appArmorProfile:
                                        properties:
                                          localhostProfile:
                                            type: string
                                          type:
                                            type: string
                                        required:
                                        - type
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      capabilities:
                                        properties:
                                          add:
                                            items:
                                              type: string
                                            type: array
                                          drop:
                                            items:
                                              type: string
                                            type: array
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      cgroupOptions:
                                        properties:
                                          mountMode:
                                            enum:
                                            - ReadOnly
                                            - ReadWrite
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      privileged:
                                        type: boolean
                                      procMount:
                                        type: string
                                      readOnlyRootFilesystem:
                                        type: boolean
                                      runAsGroup:
                                        format: int64
                                        type: integer
                                      runAsNonRoot:
                                        type: boolean
                                      runAsUser:
                                        format: int64
                                        type: integer
                                      seLinuxOptions:
                                        properties:
                                          level:
                                            type: string
                                          role:
                                            type: string
                                          type:
                                            type: string
                                          user:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      seccompProfile:
                                        properties:
                                          localhostProfile:
                                            type: string
                                          oci:
                                            properties:
                                              baseProfile:
                                                properties:
                                                  localhostProfile:
                                                    type: string
                                                  type:
                                                    enum:
                                                    - Localhost
                                                    - RuntimeDefault
                                                    minLength: 1
                                                    type: string
                                                required:
                                                - type
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              ref:
                                                minLength: 1
                                                type: string
                                            required:
                                            - ref
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          type:
                                            type: string
                                        required:
                                        - type
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      windowsOptions:
                                        properties:
                                          gmsaCredentialSpec:
                                            type: string
                                          gmsaCredentialSpecName:
                                            type: string
                                          hostProcess:
                                            type: boolean
                                          runAsUserName:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  stderrConfig:
                                    description: StderrConfig copies standard error
                                      to a file.
                                    properties:
                                      path:
                                        description: Path is the file to write, relative
                                          to workingDir unless absolute.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  stdoutConfig:
                                    description: StdoutConfig copies standard output
                                      to a file.
                                    properties:
                                      path:
                                        description: Path is the file to write, relative
                                          to workingDir unless absolute.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  timeout:
                                    description: Timeout limits the step, such as
                                      90s. The default is no limit.
                                    pattern: ^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$
                                    type: string
                                  volumeDevices:
                                    description: VolumeDevices lists the block devices
                                      to attach.
                                    items:
                                      properties:
                                        devicePath:
                                          type: string
                                        name:
                                          type: string
                                      required:
                                      - devicePath
                                      - name
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  volumeMounts:
                                    description: VolumeMounts lists the volumes to
                                      mount.
                                    items:
                                      properties:
                                        bindMountOptions:
                                          items:
                                            type: string
                                          type: array
                                        mountPath:
                                          type: string
                                        mountPropagation:
                                          type: string
                                        name:
                                          type: string
                                        readOnly:
                                          type: boolean
                                        recursiveReadOnly:
                                          type: string
                                        subPath:
                                          type: string
                                        subPathExpr:
                                          type: string
                                      required:
                                      - mountPath
                                      - name
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  when:
                                    description: The step is skipped unless all of
                                      these expressions are true.
                                    items:
                                      description: WhenExpression tests whether input
                                        is in a list of values, or evaluates CEL.
                                      properties:
                                        cel:
                                          description: CEL is an expression to use
                                            instead of input, operator and values.
                                            It requires enable-cel-in-whenexpression.
                                          type: string
                                        input:
                                          description: Input is the string to test.
                                            It may use variables.
                                          type: string
                                        operator:
                                          description: Operator is "in" or "notin".
                                          enum:
                                          - ""
                                          - in
                                          - notin
                                          type: string
                                        values:
                                          description: Values are compared with input.
                                            $(params.NAME[*]) expands an array.
                                          items:
                                            type: string
                                          type: array
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  workingDir:
                                    description: WorkingDir is the initial directory.
                                    type: string
                                  workspaces:
                                    description: 'Workspaces lists workspaces to isolate:
                                      only containers that list one mount it.'
                                    items:
                                      description: WorkspaceUsage restricts a workspace
                                        to the containers that list it.
                                      properties:
                                        mountPath:
                                          description: MountPath overrides the declared
                                            path.
                                          type: string
                                        name:
                                          description: Name is the declared name of
                                            the workspace.
                                          type: string
                                      required:
                                      - name
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              maxItems: 10000
                              type: array
                            volumes:
                              description: Volumes can be mounted by steps and sidecars.
                              items:
                                properties:
                                  awsElasticBlockStore:
                                    properties:
                                      fsType:
                                        type: string
                                      partition:
                                        format: int32
                                        type: integer
                                      readOnly:
                                        type: boolean
                                      volumeID:
                                        type: string
                                    required:
                                    - volumeID
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  azureDisk:
                                    properties:
                                      cachingMode:
                                        type: string
                                      diskName:
                                        type: string
                                      diskURI:
                                        type: string
                                      fsType:
                                        type: string
                                      kind:
                                        type: string
                                      readOnly:
                                        type: boolean
                                    required:
                                    - diskName
                                    - diskURI
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  azureFile:
                                    properties:
                                      readOnly:
                                        type: boolean
                                      secretName:
                                        type: string
                                      shareName:
                                        type: string
                                    required:
                                    - secretName
                                    - shareName
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  cephfs:
                                    properties:
                                      monitors:
                                        items:
                                          type: string
                                        type: array
                                      path:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      secretFile:
                                        type: string
                                      secretRef:
                                        properties:
                                          name:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      user:
                                        type: string
                                    required:
                                    - monitors
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  cinder:
                                    properties:
                                      fsType:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      secretRef:
                                        properties:
                                          name:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      volumeID:
                                        type: string
                                    required:
                                    - volumeID
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  configMap:
                                    properties:
                                      defaultMode:
                                        format: int32
                                        type: integer
                                      defaultUser:
                                        format: int64
                                        type: integer
                                      items:
                                        items:
                                          properties:
                                            key:
                                              type: string
                                            mode:
                                              format: int32
                                              type: integer
                                            path:
                                              type: string
                                            user:
                                              format: int64
                                              type: integer
                                          required:
                                          - key
                                          - path
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      name:
                                        type: string
                                      optional:
                                        type: boolean
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  csi:
                                    properties:
                                      driver:
                                        type: string
                                      fsType:
                                        type: string
                                      nodePublishSecretRef:
                                        properties:
                                          name:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      readOnly:
                                        type: boolean
                                      volumeAttributes:
                                        additionalProperties:
                                          type: string
                                        type: object
                                    required:
                                    - driver
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  downwardAPI:
                                    properties:
                                      defaultMode:
                                        format: int32
                                        type: integer
                                      defaultUser:
                                        format: int64
                                        type: integer
                                      items:
                                        items:
                                          properties:
                                            fieldRef:
                                              properties:
                                                apiVersion:
                                                  type: string
                                                fieldPath:
                                                  type: string
                                              required:
                                              - fieldPath
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            mode:
                                              format: int32
                                              type: integer
                                            path:
                                              type: string
                                            resourceFieldRef:
                                              properties:
                                                containerName:
                                                  type: string
                                                divisor:
                                                  anyOf:
                                                  - type: integer
                                                  - type: string
                                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                  x-kubernetes-int-or-string: true
                                                resource:
                                                  type: string
                                              required:
                                              - resource
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            user:
                                              format: int64
                                              type: integer
                                          required:
                                          - path
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  emptyDir:
                                    properties:
                                      medium:
                                        type: string
                                      mode:
                                        format: int32
                                        type: integer
                                      sizeLimit:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  ephemeral:
                                    properties:
                                      volumeClaimTemplate:
                                        properties:
                                          metadata:
                                            properties:
                                              annotations:
                                                additionalProperties:
                                                  type: string
                                                type: object
                                              creationTimestamp:
                                                format: date-time
                                                nullable: true
                                                type: string
                                              finalizers:
                                                items:
                                                  type: string
                                                type: array
                                              labels:
                                                additionalProperties:
                                                  type: string
                                                type: object
                                              name:
                                                type: string
                                              namespace:
                                                type: string
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          spec:
                                            properties:
                                              accessModes:
                                                items:
                                                  type: string
                                                type: array
                                              dataSource:
                                                properties:
                                                  apiGroup:
                                                    type: string
                                                  kind:
                                                    type: string
                                                  name:
                                                    type: string
                                                required:
                                                - kind
                                                - name
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              dataSourceRef:
                                                properties:
                                                  apiGroup:
                                                    type: string
                                                  kind:
                                                    type: string
                                                  name:
                                                    type: string
                                                  namespace:
                                                    type: string
                                                required:
                                                - kind
                                                - name
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              resources:
                                                properties:
                                                  limits:
                                                    additionalProperties:
                                                      anyOf:
                                                      - type: integer
                                                      - type: string
                                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                      x-kubernetes-int-or-string: true
                                                    type: object
                                                  requests:
                                                    additionalProperties:
                                                      anyOf:
                                                      - type: integer
                                                      - type: string
                                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                      x-kubernetes-int-or-string: true
                                                    type: object
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              selector:
                                                properties:
                                                  matchExpressions:
                                                    items:
                                                      properties:
                                                        key:
                                                          type: string
                                                        operator:
                                                          type: string
                                                        values:
                                                          items:
                                                            type: string
                                                          type: array
                                                      required:
                                                      - key
                                                      - operator
                                                      type: object
                                                      x-kubernetes-preserve-unknown-fields: true
                                                    type: array
                                                  matchLabels:
                                                    additionalProperties:
                                                      type: string
                                                    type: object
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              storageClassName:
                                                type: string
                                              volumeAttributesClassName:
                                                type: string
                                              volumeMode:
                                                type: string
                                              volumeName:
                                                type: string
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                        required:
                                        - spec
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - volumeClaimTemplate
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  fc:
                                    properties:
                                      fsType:
                                        type: string
                                      lun:
                                        format: int32
                                        type: integer
                                      readOnly:
                                        type: boolean
                                      targetWWNs:
                                        items:
                                          type: string
                                        type: array
                                      wwids:
                                        items:
                                          type: string
                                        type: array
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  flexVolume:
                                    properties:
                                      driver:
                                        type: string
                                      fsType:
                                        type: string
                                      options:
                                        additionalProperties:
                                          type: string
                                        type: object
                                      readOnly:
                                        type: boolean
                                      secretRef:
                                        properties:
                                          name:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - driver
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  flocker:
                                    properties:
                                      datasetName:
                                        type: string
                                      datasetUUID:
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  gcePersistentDisk:
                                    properties:
                                      fsType:
                                        type: string
                                      partition:
                                        format: int32
                                        type: integer
                                      pdName:
                                        type: string
                                      readOnly:
                                        type: boolean
                                    required:
                                    - pdName
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  gitRepo:
                                    properties:
                                      directory:
                                        type: string
                                      repository:
                                        type: string
                                      revision:
                                        type: string
                                    required:
                                    - repository
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  glusterfs:
                                    properties:
                                      endpoints:
                                        type: string
                                      path:
                                        type: string
                                      readOnly:
                                        type: boolean
                                    required:
                                    - endpoints
                                    - path
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  hostPath:
                                    properties:
                                      path:
                                        type: string
                                      type:
                                        type: string
                                    required:
                                    - path
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  image:
                                    properties:
                                      pullPolicy:
                                        type: string
                                      reference:
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  iscsi:
                                    properties:
                                      chapAuthDiscovery:
                                        type: boolean
                                      chapAuthSession:
                                        type: boolean
                                      fsType:
                                        type: string
                                      initiatorName:
                                        type: string
                                      iqn:
                                        type: string
                                      iscsiInterface:
                                        type: string
                                      lun:
                                        format: int32
                                        type: integer
                                      portals:
                                        items:
                                          type: string
                                        type: array
                                      readOnly:
                                        type: boolean
                                      secretRef:
                                        properties:
                                          name:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      targetPortal:
                                        type: string
                                    required:
                                    - iqn
                                    - targetPortal
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  name:
                                    type: string
                                  nfs:
                                    properties:
                                      path:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      server:
                                        type: string
                                    required:
                                    - path
                                    - server
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  persistentVolumeClaim:
                                    properties:
                                      claimName:
                                        type: string
                                      readOnly:
                                        type: boolean
                                    required:
                                    - claimName
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  photonPersistentDisk:
                                    properties:
                                      fsType:
                                        type: string
                                      pdID:
                                        type: string
                                    required:
                                    - pdID
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  portworxVolume:
                                    properties:
                                      fsType:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      volumeID:
                                        type: string
                                    required:
                                    - volumeID
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  projected:
                                    properties:
                                      defaultMode:
                                        format: int32
                                        type: integer
                                      defaultUser:
                                        format: int64
                                        type: integer
                                      sources:
                                        items:
                                          properties:
                                            clusterTrustBundle:
                                              properties:
                                                labelSelector:
                                                  properties:
                                                    matchExpressions:
                                                      items:
                                                        properties:
                                                          key:
                                                            type: string
                                                          operator:
                                                            type: string
                                                          values:
                                                            items:
                                                              type: string
                                                            type: array
                                                        required:
                                                        - key
                                                        - operator
                                                        type: object
                                                        x-kubernetes-preserve-unknown-fields: true
                                                      type: array
                                                    matchLabels:
                                                      additionalProperties:
                                                        type: string
                                                      type: object
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                                path:
                                                  type: string
                                                signerName:
                                                  type: string
                                                user:
                                                  format: int64
                                                  type: integer
                                              required:
                                              - path
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            configMap:
                                              properties:
                                                items:
                                                  items:
                                                    properties:
                                                      key:
                                                        type: string
                                                      mode:
                                                        format: int32
                                                        type: integer
                                                      path:
                                                        type: string
                                                      user:
                                                        format: int64
                                                        type: integer
                                                    required:
                                                    - key
                                                    - path
                                                    type: object
                                                    x-kubernetes-preserve-unknown-fields: true
                                                  type: array
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            downwardAPI:
                                              properties:
                                                items:
                                                  items:
                                                    properties:
                                                      fieldRef:
                                                        properties:
                                                          apiVersion:
                                                            type: string
                                                          fieldPath:
                                                            type: string
                                                        required:
                                                        - fieldPath
                                                        type: object
                                                        x-kubernetes-preserve-unknown-fields: true
                                                      mode:
                                                        format: int32
                                                        type: integer
                                                      path:
                                                        type: string
                                                      resourceFieldRef:
                                                        properties:
                                                          containerName:
                                                            type: string
                                                          divisor:
                                                            anyOf:
                                                            - type: integer
                                                            - type: string
                                                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                            x-kubernetes-int-or-string: true
                                                          resource:
                                                            type: string
                                                        required:
                                                        - resource
                                                        type: object
                                                        x-kubernetes-preserve-unknown-fields: true
                                                      user:
                                                        format: int64
                                                        type: integer
                                                    required:
                                                    - path
                                                    type: object
                                                    x-kubernetes-preserve-unknown-fields: true
                                                  type: array
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            podCertificate:
                                              properties:
                                                certificateChainPath:
                                                  type: string
                                                credentialBundlePath:
                                                  type: string
                                                keyPath:
                                                  type: string
                                                keyType:
                                                  type: string
                                                maxExpirationSeconds:
                                                  format: int32
                                                  type: integer
                                                signerName:
                                                  type: string
                                                user:
                                                  format: int64
                                                  type: integer
                                                userAnnotations:
                                                  additionalProperties:
                                                    type: string
                                                  type: object
                                              required:
                                              - keyType
                                              - signerName
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            secret:
                                              properties:
                                                items:
                                                  items:
                                                    properties:
                                                      key:
                                                        type: string
                                                      mode:
                                                        format: int32
                                                        type: integer
                                                      path:
                                                        type: string
                                                      user:
                                                        format: int64
                                                        type: integer
                                                    required:
                                                    - key
                                                    - path
                                                    type: object
                                                    x-kubernetes-preserve-unknown-fields: true
                                                  type: array
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            serviceAccountToken:
                                              properties:
                                                audience:
                                                  type: string
                                                expirationSeconds:
                                                  format: int64
                                                  type: integer
                                                path:
                                                  type: string
                                                user:
                                                  format: int64
                                                  type: integer
                                              required:
                                              - path
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  quobyte:
                                    properties:
                                      group:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      registry:
                                        type: string
                                      tenant:
                                        type: string
                                      user:
                                        type: string
                                      volume:
                                        type: string
                                    required:
                                    - registry
                                    - volume
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  rbd:
                                    properties:
                                      fsType:
                                        type: string
                                      image:
                                        type: string
                                      keyring:
                                        type: string
                                      monitors:
                                        items:
                                          type: string
                                        type: array
                                      pool:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      secretRef:
                                        properties:
                                          name:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      user:
                                        type: string
                                    required:
                                    - image
                                    - monitors
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  scaleIO:
                                    properties:
                                      fsType:
                                        type: string
                                      gateway:
                                        type: string
                                      protectionDomain:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      secretRef:
                                        properties:
                                          name:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      sslEnabled:
                                        type: boolean
                                      storageMode:
                                        type: string
                                      storagePool:
                                        type: string
                                      system:
                                        type: string
                                      volumeName:
                                        type: string
                                    required:
                                    - gateway
                                    - system
                                    - volumeName
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  secret:
                                    properties:
                                      defaultMode:
                                        format: int32
                                        type: integer
                                      defaultUser:
                                        format: int64
                                        type: integer
                                      items:
                                        items:
                                          properties:
                                            key:
                                              type: string
                                            mode:
                                              format: int32
                                              type: integer
                                            path:
                                              type: string
                                            user:
                                              format: int64
                                              type: integer
                                          required:
                                          - key
                                          - path
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      optional:
                                        type: boolean
                                      secretName:
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  storageos:
                                    properties:
                                      fsType:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      secretRef:
                                        properties:
                                          name:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      volumeName:
                                        type: string
                                      volumeNamespace:
                                        type: string
                                    required:
                                    - volumeName
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  vsphereVolume:
                                    properties:
                                      fsType:
                                        type: string
                                      storagePolicyID:
                                        type: string
                                      storagePolicyName:
                                        type: string
                                      volumePath:
                                        type: string
                                    required:
                                    - volumePath
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                required:
                                - name
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            workspaces:
                              description: Workspaces declares the volumes that a
                                run binds.
                              items:
                                description: WorkspaceDeclaration declares a workspace.
                                properties:
                                  description:
                                    description: Description documents the workspace.
                                    type: string
                                  mountPath:
                                    description: MountPath defaults to /workspace/NAME.
                                    type: string
                                  name:
                                    description: Name identifies the workspace.
                                    type: string
                                  optional:
                                    description: Optional lets a run leave the workspace
                                      unbound.
                                    type: boolean
                                  readOnly:
                                    description: ReadOnly prevents writes.
                                    type: boolean
                                required:
                                - name
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          x-kubernetes-validations:
                          - fieldPath: .kind
                            message: specify the kind of the custom task
                            reason: FieldValueRequired
                            rule: '!has(self.apiVersion) || self.apiVersion == ""
                              || has(self.kind) && self.kind != ""'
                        timeout:
                          description: Timeout limits each attempt, such as 90s or
                            1h30m.
                          type: string
                        when:
                          description: The task is skipped unless all of these expressions
                            are true.
                          items:
                            description: WhenExpression tests whether input is in
                              a list of values, or evaluates CEL.
                            properties:
                              cel:
                                description: CEL is an expression to use instead of
                                  input, operator and values. It requires enable-cel-in-whenexpression.
                                type: string
                              input:
                                description: Input is the string to test. It may use
                                  variables.
                                type: string
                              operator:
                                description: Operator is "in" or "notin".
                                enum:
                                - ""
                                - in
                                - notin
                                type: string
                              values:
                                description: Values are compared with input. $(params.NAME[*])
                                  expands an array.
                                items:
                                  type: string
                                type: array
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        workspaces:
                          description: Workspaces binds the pipeline's workspaces
                            to the task's workspaces.
                          items:
                            description: WorkspacePipelineTaskBinding passes a workspace
                              to a task.
                            properties:
                              name:
                                description: Name is the workspace's name in the task.
                                type: string
                              subPath:
                                description: SubPath is the subdirectory to mount.
                                  It may use variables.
                                type: string
                              workspace:
                                description: Workspace is the workspace's name in
                                  the pipeline. It defaults to the name field.
                                type: string
                            required:
                            - name
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                      required:
                      - name
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-validations:
                      - message: specify exactly one of taskRef, taskSpec, pipelineRef
                          and pipelineSpec
                        rule: '(has(self.taskRef) ? 1 : 0) + (has(self.taskSpec) ?
                          1 : 0) + (has(self.pipelineRef) ? 1 : 0) + (has(self.pipelineSpec)
                          ? 1 : 0) == 1'
                      - fieldPath: .onError
                        message: 'onError: continue cannot be combined with retries:
                          remove one of them'
                        rule: '!has(self.onError) || self.onError != ''continue''
                          || !has(self.retries) || self.retries <= 0'
                    type: array
                  workspaces:
                    description: Workspaces declares the volumes that a run binds.
                    items:
                      description: PipelineWorkspaceDeclaration declares a workspace.
                      properties:
                        description:
                          description: Description documents the workspace.
                          type: string
                        name:
                          description: Name identifies the workspace.
                          type: string
                        optional:
                          description: Optional lets a run leave the workspace unbound.
                          type: boolean
                      required:
                      - name
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                type: object
                x-kubernetes-preserve-unknown-fields: true
              status:
                description: Status controls the run. Cancelled cancels all tasks.
                  CancelledRunFinally cancels tasks and runs finally. StoppedRunFinally
                  lets running tasks complete and runs finally. PipelineRunPending
                  delays the start.
                enum:
                - ""
                - Cancelled
                - CancelledRunFinally
                - StoppedRunFinally
                - PipelineRunPending
                type: string
              taskRunSpecs:
                description: TaskRunSpecs overrides taskRunTemplate for individual
                  tasks.
                items:
                  description: PipelineTaskRunSpec holds overrides for one task's
                    runs.
                  properties:
                    computeResources:
                      description: ComputeResources is the total for all steps. It
                        cannot be set with stepSpecs resources.
                      properties:
                        claims:
                          description: The container uses these resource claims.
                          items:
                            properties:
                              name:
                                type: string
                              request:
                                type: string
                            required:
                            - name
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        limits:
                          additionalProperties:
                            anyOf:
                            - type: integer
                            - type: string
                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                            x-kubernetes-int-or-string: true
                          description: Limits cap resource usage.
                          type: object
                        requests:
                          additionalProperties:
                            anyOf:
                            - type: integer
                            - type: string
                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                            x-kubernetes-int-or-string: true
                          description: Requests reserve resources.
                          type: object
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    metadata:
                      description: Metadata is added to the task's TaskRuns.
                      properties:
                        annotations:
                          additionalProperties:
                            type: string
                          description: Annotations are set on the task's run and override
                            the PipelineRun's annotations.
                          type: object
                        labels:
                          additionalProperties:
                            type: string
                          description: Labels are set on the task's run and override
                            the PipelineRun's labels.
                          type: object
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    pipelineTaskName:
                      description: PipelineTaskName identifies the pipeline task.
                      type: string
                    podTemplate:
                      description: PodTemplate overrides the template in taskRunTemplate
                        field by field.
                      properties:
                        affinity:
                          description: Affinity sets scheduling constraints.
                          properties:
                            nodeAffinity:
                              description: This selects nodes for the pod.
                              properties:
                                preferredDuringSchedulingIgnoredDuringExecution:
                                  items:
                                    properties:
                                      preference:
                                        properties:
                                          matchExpressions:
                                            items:
                                              properties:
                                                key:
                                                  type: string
                                                operator:
                                                  type: string
                                                values:
                                                  items:
                                                    type: string
                                                  type: array
                                              required:
                                              - key
                                              - operator
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                          matchFields:
                                            items:
                                              properties:
                                                key:
                                                  type: string
                                                operator:
                                                  type: string
                                                values:
                                                  items:
                                                    type: string
                                                  type: array
                                              required:
                                              - key
                                              - operator
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      weight:
                                        format: int32
                                        type: integer
                                    required:
                                    - preference
                                    - weight
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                                requiredDuringSchedulingIgnoredDuringExecution:
                                  properties:
                                    nodeSelectorTerms:
                                      items:
                                        properties:
                                          matchExpressions:
                                            items:
                                              properties:
                                                key:
                                                  type: string
                                                operator:
                                                  type: string
                                                values:
                                                  items:
                                                    type: string
                                                  type: array
                                              required:
                                              - key
                                              - operator
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                          matchFields:
                                            items:
                                              properties:
                                                key:
                                                  type: string
                                                operator:
                                                  type: string
                                                values:
                                                  items:
                                                    type: string
                                                  type: array
                                              required:
                                              - key
                                              - operator
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      type: array
                                  required:
                                  - nodeSelectorTerms
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            podAffinity:
                              description: This places the pod near other pods.
                              properties:
                                preferredDuringSchedulingIgnoredDuringExecution:
                                  items:
                                    properties:
                                      podAffinityTerm:
                                        properties:
                                          labelSelector:
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      type: array
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                type: array
                                              matchLabels:
                                                additionalProperties:
                                                  type: string
                                                type: object
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          matchLabelKeys:
                                            items:
                                              type: string
                                            type: array
                                          mismatchLabelKeys:
                                            items:
                                              type: string
                                            type: array
                                          namespaceSelector:
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      type: array
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                type: array
                                              matchLabels:
                                                additionalProperties:
                                                  type: string
                                                type: object
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          namespaces:
                                            items:
                                              type: string
                                            type: array
                                          topologyKey:
                                            type: string
                                        required:
                                        - topologyKey
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      weight:
                                        format: int32
                                        type: integer
                                    required:
                                    - podAffinityTerm
                                    - weight
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                                requiredDuringSchedulingIgnoredDuringExecution:
                                  items:
                                    properties:
                                      labelSelector:
                                        properties:
                                          matchExpressions:
                                            items:
                                              properties:
                                                key:
                                                  type: string
                                                operator:
                                                  type: string
                                                values:
                                                  items:
                                                    type: string
                                                  type: array
                                              required:
                                              - key
                                              - operator
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                          matchLabels:
                                            additionalProperties:
                                              type: string
                                            type: object
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      matchLabelKeys:
                                        items:
                                          type: string
                                        type: array
                                      mismatchLabelKeys:
                                        items:
                                          type: string
                                        type: array
                                      namespaceSelector:
                                        properties:
                                          matchExpressions:
                                            items:
                                              properties:
                                                key:
                                                  type: string
                                                operator:
                                                  type: string
                                                values:
                                                  items:
                                                    type: string
                                                  type: array
                                              required:
                                              - key
                                              - operator
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                          matchLabels:
                                            additionalProperties:
                                              type: string
                                            type: object
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      namespaces:
                                        items:
                                          type: string
                                        type: array
                                      topologyKey:
                                        type: string
                                    required:
                                    - topologyKey
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            podAntiAffinity:
                              description: This keeps the pod away from other pods.
                              properties:
                                preferredDuringSchedulingIgnoredDuringExecution:
                                  items:
                                    properties:
                                      podAffinityTerm:
                                        properties:
                                          labelSelector:
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      type: array
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                type: array
                                              matchLabels:
                                                additionalProperties:
                                                  type: string
                                                type: object
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          matchLabelKeys:
                                            items:
                                              type: string
                                            type: array
                                          mismatchLabelKeys:
                                            items:
                                              type: string
                                            type: array
                                          namespaceSelector:
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      type: array
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                type: array
                                              matchLabels:
                                                additionalProperties:
                                                  type: string
                                                type: object
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          namespaces:
                                            items:
                                              type: string
                                            type: array
                                          topologyKey:
                                            type: string
                                        required:
                                        - topologyKey
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      weight:
                                        format: int32
                                        type: integer
                                    required:
                                    - podAffinityTerm
                                    - weight
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                                requiredDuringSchedulingIgnoredDuringExecution:
                                  items:
                                    properties:
                                      labelSelector:
                                        properties:
                                          matchExpressions:
                                            items:
                                              properties:
                                                key:
                                                  type: string
                                                operator:
                                                  type: string
                                                values:
                                                  items:
                                                    type: string
                                                  type: array
                                              required:
                                              - key
                                              - operator
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                          matchLabels:
                                            additionalProperties:
                                              type: string
                                            type: object
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      matchLabelKeys:
                                        items:
                                          type: string
                                        type: array
                                      mismatchLabelKeys:
                                        items:
                                          type: string
                                        type: array
                                      namespaceSelector:
                                        properties:
                                          matchExpressions:
                                            items:
                                              properties:
                                                key:
                                                  type: string
                                                operator:
                                                  type: string
                                                values:
                                                  items:
                                                    type: string
                                                  type: array
                                              required:
                                              - key
                                              - operator
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                          matchLabels:
                                            additionalProperties:
                                              type: string
                                            type: object
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      namespaces:
                                        items:
                                          type: string
                                        type: array
                                      topologyKey:
                                        type: string
                                    required:
                                    - topologyKey
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        automountServiceAccountToken:
                          description: AutomountServiceAccountToken mounts an API
                            token.
                          type: boolean
                        dnsConfig:
                          description: DNSConfig extends the DNS policy's settings.
                          properties:
                            nameservers:
                              description: These are DNS server addresses.
                              items:
                                type: string
                              type: array
                            options:
                              description: These configure the DNS resolver.
                              items:
                                properties:
                                  name:
                                    type: string
                                  value:
                                    type: string
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            searches:
                              description: These domains are searched.
                              items:
                                type: string
                              type: array
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        dnsPolicy:
                          description: DNSPolicy is ClusterFirst, ClusterFirstWithHostNet,
                            Default or None.
                          type: string
                        enableServiceLinks:
                          description: EnableServiceLinks adds Service environment
                            variables.
                          type: boolean
                        env:
                          description: Env is set in all containers and overrides
                            step variables.
                          items:
                            properties:
                              name:
                                type: string
                              value:
                                type: string
                              valueFrom:
                                properties:
                                  configMapKeyRef:
                                    properties:
                                      key:
                                        type: string
                                      name:
                                        type: string
                                      optional:
                                        type: boolean
                                    required:
                                    - key
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  fieldRef:
                                    properties:
                                      apiVersion:
                                        type: string
                                      fieldPath:
                                        type: string
                                    required:
                                    - fieldPath
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  fileKeyRef:
                                    properties:
                                      key:
                                        type: string
                                      optional:
                                        type: boolean
                                      path:
                                        type: string
                                      volumeName:
                                        type: string
                                    required:
                                    - key
                                    - path
                                    - volumeName
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  resourceFieldRef:
                                    properties:
                                      containerName:
                                        type: string
                                      divisor:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                        x-kubernetes-int-or-string: true
                                      resource:
                                        type: string
                                    required:
                                    - resource
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  secretKeyRef:
                                    properties:
                                      key:
                                        type: string
                                      name:
                                        type: string
                                      optional:
                                        type: boolean
                                    required:
                                    - key
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        hostAliases:
                          description: HostAliases are added to /etc/hosts.
                          items:
                            properties:
                              hostnames:
                                items:
                                  type: string
                                type: array
                              ip:
                                type: string
                            required:
                            - ip
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        hostNetwork:
                          description: HostNetwork uses the node's network.
                          type: boolean
                        hostUsers:
                          description: If HostUsers is false, the pod gets a new user
                            namespace.
                          type: boolean
                        imagePullSecrets:
                          description: ImagePullSecrets hold registry credentials.
                          items:
                            properties:
                              name:
                                type: string
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        nodeSelector:
                          additionalProperties:
                            type: string
                          description: NodeSelector lists required node labels.
                          type: object
                        priorityClassName:
                          description: PriorityClassName selects the PriorityClass.
                          type: string
                        runtimeClassName:
                          description: RuntimeClassName selects the RuntimeClass.
                          type: string
                        schedulerName:
                          description: SchedulerName selects the scheduler.
                          type: string
                        securityContext:
                          description: SecurityContext sets pod-level security options.
                          properties:
                            appArmorProfile:
                              description: This sets the AppArmor profile.
                              properties:
                                localhostProfile:
                                  type: string
                                type:
                                  type: string
                              required:
                              - type
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            fsGroup:
                              description: This group owns the volumes.
                              format: int64
                              type: integer
                            fsGroupChangePolicy:
                              description: The policy is Always or OnRootMismatch.
                              type: string
                            runAsGroup:
                              description: Processes run with this GID.
                              format: int64
                              type: integer
                            runAsNonRoot:
                              description: If true, running as root is rejected.
                              type: boolean
                            runAsUser:
                              description: Processes run with this UID.
                              format: int64
                              type: integer
                            seLinuxChangePolicy:
                              description: The policy is MountOption or Recursive.
                              type: string
                            seLinuxOptions:
                              description: This sets the SELinux labels.
                              properties:
                                level:
                                  type: string
                                role:
                                  type: string
                                type:
                                  type: string
                                user:
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            seccompProfile:
                              description: This sets the seccomp profile.
                              properties:
                                localhostProfile:
                                  type: string
                                oci:
                                  properties:
                                    baseProfile:
                                      properties:
                                        localhostProfile:
                                          type: string
                                        type:
                                          enum:
                                          - Localhost
                                          - RuntimeDefault
                                          minLength: 1
                                          type: string
                                      required:
                                      - type
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    ref:
                                      minLength: 1
                                      type: string
                                  required:
                                  - ref
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type:
                                  type: string
                              required:
                              - type
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            supplementalGroups:
                              description: Processes also get these GIDs.
                              items:
                                format: int64
                                type: integer
                              type: array
                            supplementalGroupsPolicy:
                              description: Merge (default) adds the image's groups.
                                Strict does not.
                              type: string
                            sysctls:
                              description: These kernel parameters are set.
                              items:
                                properties:
                                  name:
                                    type: string
                                  value:
                                    type: string
                                required:
                                - name
                                - value
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            windowsOptions:
                              description: These apply only on Windows.
                              properties:
                                gmsaCredentialSpec:
                                  type: string
                                gmsaCredentialSpecName:
                                  type: string
                                hostProcess:
                                  type: boolean
                                runAsUserName:
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        tolerations:
                          description: Tolerations let the pod use tainted nodes.
                          items:
                            properties:
                              effect:
                                type: string
                              key:
                                type: string
                              operator:
                                type: string
                              tolerationSeconds:
                                format: int64
                                type: integer
                              value:
                                type: string
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        topologySpreadConstraints:
                          description: TopologySpreadConstraints spread pods over
                            nodes and zones.
                          items:
                            properties:
                              labelSelector:
                                properties:
                                  matchExpressions:
                                    items:
                                      properties:
                                        key:
                                          type: string
                                        operator:
                                          type: string
                                        values:
                                          items:
                                            type: string
                                          type: array
                                      required:
                                      - key
                                      - operator
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  matchLabels:
                                    additionalProperties:
                                      type: string
                                    type: object
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              matchLabelKeys:
                                items:
                                  type: string
                                type: array
                              maxSkew:
                                format: int32
                                type: integer
                              minDomains:
                                format: int32
                                type: integer
                              nodeAffinityPolicy:
                                type: string
                              nodeTaintsPolicy:
                                type: string
                              topologyKey:
                                type: string
                              whenUnsatisfiable:
                                type: string
                            required:
                            - maxSkew
                            - topologyKey
                            - whenUnsatisfiable
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        volumes:
                          description: Volumes are added to the pod.
                          items:
                            properties:
                              awsElasticBlockStore:
                                properties:
                                  fsType:
                                    type: string
                                  partition:
                                    format: int32
                                    type: integer
                                  readOnly:
                                    type: boolean
                                  volumeID:
                                    type: string
                                required:
                                - volumeID
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              azureDisk:
                                properties:
                                  cachingMode:
                                    type: string
                                  diskName:
                                    type: string
                                  diskURI:
                                    type: string
                                  fsType:
                                    type: string
                                  kind:
                                    type: string
                                  readOnly:
                                    type: boolean
                                required:
                                - diskName
                                - diskURI
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              azureFile:
                                properties:
                                  readOnly:
                                    type: boolean
                                  secretName:
                                    type: string
                                  shareName:
                                    type: string
                                required:
                                - secretName
                                - shareName
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              cephfs:
                                properties:
                                  monitors:
                                    items:
                                      type: string
                                    type: array
                                  path:
                                    type: string
                                  readOnly:
                                    type: boolean
                                  secretFile:
                                    type: string
                                  secretRef:
                                    properties:
                                      name:
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  user:
                                    type: string
                                required:
                                - monitors
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              cinder:
                                properties:
                                  fsType:
                                    type: string
                                  readOnly:
                                    type: boolean
                                  secretRef:
                                    properties:
                                      name:
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  volumeID:
                                    type: string
                                required:
                                - volumeID
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              configMap:
                                properties:
                                  defaultMode:
                                    format: int32
                                    type: integer
                                  defaultUser:
                                    format: int64
                                    type: integer
                                  items:
                                    items:
                                      properties:
                                        key:
                                          type: string
                                        mode:
                                          format: int32
                                          type: integer
                                        path:
                                          type: string
                                        user:
                                          format: int64
                                          type: integer
                                      required:
                                      - key
                                      - path
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  name:
                                    type: string
                                  optional:
                                    type: boolean
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              csi:
                                properties:
                                  driver:
                                    type: string
                                  fsType:
                                    type: string
                                  nodePublishSecretRef:
                                    properties:
                                      name:
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  readOnly:
                                    type: boolean
                                  volumeAttributes:
                                    additionalProperties:
                                      type: string
                                    type: object
                                required:
                                - driver
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              downwardAPI:
                                properties:
                                  defaultMode:
                                    format: int32
                                    type: integer
                                  defaultUser:
                                    format: int64
                                    type: integer
                                  items:
                                    items:
                                      properties:
                                        fieldRef:
                                          properties:
                                            apiVersion:
                                              type: string
                                            fieldPath:
                                              type: string
                                          required:
                                          - fieldPath
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        mode:
                                          format: int32
                                          type: integer
                                        path:
                                          type: string
                                        resourceFieldRef:
                                          properties:
                                            containerName:
                                              type: string
                                            divisor:
                                              anyOf:
                                              - type: integer
                                              - type: string
                                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                              x-kubernetes-int-or-string: true
                                            resource:
                                              type: string
                                          required:
                                          - resource
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        user:
                                          format: int64
                                          type: integer
                                      required:
                                      - path
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              emptyDir:
                                properties:
                                  medium:
                                    type: string
                                  mode:
                                    format: int32
                                    type: integer
                                  sizeLimit:
                                    anyOf:
                                    - type: integer
                                    - type: string
                                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                    x-kubernetes-int-or-string: true
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              ephemeral:
                                properties:
                                  volumeClaimTemplate:
                                    properties:
                                      metadata:
                                        properties:
                                          annotations:
                                            additionalProperties:
                                              type: string
                                            type: object
                                          creationTimestamp:
                                            format: date-time
                                            nullable: true
                                            type: string
                                          finalizers:
                                            items:
                                              type: string
                                            type: array
                                          labels:
                                            additionalProperties:
                                              type: string
                                            type: object
                                          name:
                                            type: string
                                          namespace:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      spec:
                                        properties:
                                          accessModes:
                                            items:
                                              type: string
                                            type: array
                                          dataSource:
                                            properties:
                                              apiGroup:
                                                type: string
                                              kind:
                                                type: string
                                              name:
                                                type: string
                                            required:
                                            - kind
                                            - name
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          dataSourceRef:
                                            properties:
                                              apiGroup:
                                                type: string
                                              kind:
                                                type: string
                                              name:
                                                type: string
                                              namespace:
                                                type: string
                                            required:
                                            - kind
                                            - name
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          resources:
                                            properties:
                                              limits:
                                                additionalProperties:
                                                  anyOf:
                                                  - type: integer
                                                  - type: string
                                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                  x-kubernetes-int-or-string: true
                                                type: object
                                              requests:
                                                additionalProperties:
                                                  anyOf:
                                                  - type: integer
                                                  - type: string
                                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                  x-kubernetes-int-or-string: true
                                                type: object
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          selector:
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      type: array
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                type: array
                                              matchLabels:
                                                additionalProperties:
                                                  type: string
                                                type: object
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          storageClassName:
                                            type: string
                                          volumeAttributesClassName:
                                            type: string
                                          volumeMode:
                                            type: string
                                          volumeName:
                                            type: string
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - spec
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                required:
                                - volumeClaimTemplate
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              fc:
                                properties:
                                  fsType:
                                    type: string
                                  lun:
                                    format: int32
                                    type: integer
                                  readOnly:
                                    type: boolean
                                  targetWWNs:
                                    items:
                                      type: string
                                    type: array
                                  wwids:
                                    items:
                                      type: string
                                    type: array
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              flexVolume:
                                properties:
                                  driver:
                                    type: string
                                  fsType:
                                    type: string
                                  options:
                                    additionalProperties:
                                      type: string
                                    type: object
                                  readOnly:
                                    type: boolean
                                  secretRef:
                                    properties:
                                      name:
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                required:
                                - driver
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              flocker:
                                properties:
                                  datasetName:
                                    type: string
                                  datasetUUID:
                                    type: string
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              gcePersistentDisk:
                                properties:
                                  fsType:
                                    type: string
                                  partition:
                                    format: int32
                                    type: integer
                                  pdName:
                                    type: string
                                  readOnly:
                                    type: boolean
                                required:
                                - pdName
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              gitRepo:
                                properties:
                                  directory:
                                    type: string
                                  repository:
                                    type: string
                                  revision:
                                    type: string
                                required:
                                - repository
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              glusterfs:
                                properties:
                                  endpoints:
                                    type: string
                                  path:
                                    type: string
                                  readOnly:
                                    type: boolean
                                required:
                                - endpoints
                                - path
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              hostPath:
                                properties:
                                  path:
                                    type: string
                                  type:
                                    type: string
                                required:
                                - path
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              image:
                                properties:
                                  pullPolicy:
                                    type: string
                                  reference:
                                    type: string
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              iscsi:
                                properties:
                                  chapAuthDiscovery:
                                    type: boolean
                                  chapAuthSession:
                                    type: boolean
                                  fsType:
                                    type: string
                                  initiatorName:
                                    type: string
                                  iqn:
                                    type: string
                                  iscsiInterface:
                                    type: string
                                  lun:
                                    format: int32
                                    type: integer
                                  portals:
                                    items:
                                      type: string
                                    type: array
                                  readOnly:
                                    type: boolean
                                  secretRef:
                                    properties:
                                      name:
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  targetPortal:
                                    type: string
                                required:
                                - iqn
                                - targetPortal
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              name:
                                type: string
                              nfs:
                                properties:
                                  path:
                                    type: string
                                  readOnly:
                                    type: boolean
                                  server:
                                    type: string
                                required:
                                - path
                                - server
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              persistentVolumeClaim:
                                properties:
                                  claimName:
                                    type: string
                                  readOnly:
                                    type: boolean
                                required:
                                - claimName
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              photonPersistentDisk:
                                properties:
                                  fsType:
                                    type: string
                                  pdID:
                                    type: string
                                required:
                                - pdID
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              portworxVolume:
                                properties:
                                  fsType:
                                    type: string
                                  readOnly:
                                    type: boolean
                                  volumeID:
                                    type: string
                                required:
                                - volumeID
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              projected:
                                properties:
                                  defaultMode:
                                    format: int32
                                    type: integer
                                  defaultUser:
                                    format: int64
                                    type: integer
                                  sources:
                                    items:
                                      properties:
                                        clusterTrustBundle:
                                          properties:
                                            labelSelector:
                                              properties:
                                                matchExpressions:
                                                  items:
                                                    properties:
                                                      key:
                                                        type: string
                                                      operator:
                                                        type: string
                                                      values:
                                                        items:
                                                          type: string
                                                        type: array
                                                    required:
                                                    - key
                                                    - operator
                                                    type: object
                                                    x-kubernetes-preserve-unknown-fields: true
                                                  type: array
                                                matchLabels:
                                                  additionalProperties:
                                                    type: string
                                                  type: object
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            name:
                                              type: string
                                            optional:
                                              type: boolean
                                            path:
                                              type: string
                                            signerName:
                                              type: string
                                            user:
                                              format: int64
                                              type: integer
                                          required:
                                          - path
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        configMap:
                                          properties:
                                            items:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  mode:
                                                    format: int32
                                                    type: integer
                                                  path:
                                                    type: string
                                                  user:
                                                    format: int64
                                                    type: integer
                                                required:
                                                - key
                                                - path
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              type: array
                                            name:
                                              type: string
                                            optional:
                                              type: boolean
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        downwardAPI:
                                          properties:
                                            items:
                                              items:
                                                properties:
                                                  fieldRef:
                                                    properties:
                                                      apiVersion:
                                                        type: string
                                                      fieldPath:
                                                        type: string
                                                    required:
                                                    - fieldPath
                                                    type: object
                                                    x-kubernetes-preserve-unknown-fields: true
                                                  mode:
                                                    format: int32
                                                    type: integer
                                                  path:
                                                    type: string
                                                  resourceFieldRef:
                                                    properties:
                                                      containerName:
                                                        type: string
                                                      divisor:
                                                        anyOf:
                                                        - type: integer
                                                        - type: string
                                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                        x-kubernetes-int-or-string: true
                                                      resource:
                                                        type: string
                                                    required:
                                                    - resource
                                                    type: object
                                                    x-kubernetes-preserve-unknown-fields: true
                                                  user:
                                                    format: int64
                                                    type: integer
                                                required:
                                                - path
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              type: array
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        podCertificate:
                                          properties:
                                            certificateChainPath:
                                              type: string
                                            credentialBundlePath:
                                              type: string
                                            keyPath:
                                              type: string
                                            keyType:
                                              type: string
                                            maxExpirationSeconds:
                                              format: int32
                                              type: integer
                                            signerName:
                                              type: string
                                            user:
                                              format: int64
                                              type: integer
                                            userAnnotations:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          required:
                                          - keyType
                                          - signerName
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        secret:
                                          properties:
                                            items:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  mode:
                                                    format: int32
                                                    type: integer
                                                  path:
                                                    type: string
                                                  user:
                                                    format: int64
                                                    type: integer
                                                required:
                                                - key
                                                - path
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              type: array
                                            name:
                                              type: string
                                            optional:
                                              type: boolean
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        serviceAccountToken:
                                          properties:
                                            audience:
                                              type: string
                                            expirationSeconds:
                                              format: int64
                                              type: integer
                                            path:
                                              type: string
                                            user:
                                              format: int64
                                              type: integer
                                          required:
                                          - path
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              quobyte:
                                properties:
                                  group:
                                    type: string
                                  readOnly:
                                    type: boolean
                                  registry:
                                    type: string
                                  tenant:
                                    type: string
                                  user:
                                    type: string
                                  volume:
                                    type: string
                                required:
                                - registry
                                - volume
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              rbd:
                                properties:
                                  fsType:
                                    type: string
                                  image:
                                    type: string
                                  keyring:
                                    type: string
                                  monitors:
                                    items:
                                      type: string
                                    type: array
                                  pool:
                                    type: string
                                  readOnly:
                                    type: boolean
                                  secretRef:
                                    properties:
                                      name:
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  user:
                                    type: string
                                required:
                                - image
                                - monitors
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              scaleIO:
                                properties:
                                  fsType:
                                    type: string
                                  gateway:
                                    type: string
                                  protectionDomain:
                                    type: string
                                  readOnly:
                                    type: boolean
                                  secretRef:
                                    properties:
                                      name:
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  sslEnabled:
                                    type: boolean
                                  storageMode:
                                    type: string
                                  storagePool:
                                    type: string
                                  system:
                                    type: string
                                  volumeName:
                                    type: string
                                required:
                                - gateway
                                - system
                                - volumeName
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              secret:
                                properties:
                                  defaultMode:
                                    format: int32
                                    type: integer
                                  defaultUser:
                                    format: int64
                                    type: integer
                                  items:
                                    items:
                                      properties:
                                        key:
                                          type: string
                                        mode:
                                          format: int32
                                          type: integer
                                        path:
                                          type: string
                                        user:
                                          format: int64
                                          type: integer
                                      required:
                                      - key
                                      - path
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  optional:
                                    type: boolean
                                  secretName:
                                    type: string
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              storageos:
                                properties:
                                  fsType:
                                    type: string
                                  readOnly:
                                    type: boolean
                                  secretRef:
                                    properties:
                                      name:
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  volumeName:
                                    type: string
                                  volumeNamespace:
                                    type: string
                                required:
                                - volumeName
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              vsphereVolume:
                                properties:
                                  fsType:
                                    type: string
                                  storagePolicyID:
                                    type: string
                                  storagePolicyName:
                                    type: string
                                  volumePath:
                                    type: string
                                required:
                                - volumePath
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    serviceAccountName:
                      description: ServiceAccountName applies to the task's pods.
                      type: string
                    sidecarSpecs:
                      description: SidecarSpecs overrides the resources of individual
                        sidecars.
                      items:
                        description: TaskRunSidecarSpec overrides a sidecar's resources.
                        properties:
                          computeResources:
                            description: ComputeResources sets requests and limits.
                            properties:
                              claims:
                                items:
                                  properties:
                                    name:
                                      type: string
                                    request:
                                      type: string
                                  required:
                                  - name
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                              limits:
                                additionalProperties:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                                type: object
                              requests:
                                additionalProperties:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                                type: object
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          name:
                            description: Name identifies the sidecar.
                            type: string
                        required:
                        - name
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    stepSpecs:
                      description: StepSpecs overrides the resources of individual
                        steps.
                      items:
                        description: TaskRunStepSpec overrides a step's resources.
                        properties:
                          computeResources:
                            description: ComputeResources sets requests and limits.
                            properties:
                              claims:
                                items:
                                  properties:
                                    name:
                                      type: string
                                    request:
                                      type: string
                                  required:
                                  - name
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                              limits:
                                additionalProperties:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                                type: object
                              requests:
                                additionalProperties:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                                type: object
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          name:
                            description: Name identifies the step.
                            type: string
                        required:
                        - name
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    timeout:
                      description: Timeout limits each attempt, overriding the pipeline
                        task's timeout.
                      pattern: ^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$
                      type: string
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              taskRunTemplate:
                description: TaskRunTemplate applies to every TaskRun.
                properties:
                  podTemplate:
                    description: PodTemplate customizes the pods (see kubectl explain
                      taskrun.spec.podTemplate).
                    properties:
                      affinity:
                        description: Affinity sets scheduling constraints.
                        properties:
                          nodeAffinity:
                            description: This selects nodes for the pod.
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                description: Matching nodes are preferred.
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          type: array
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          type: array
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                              requiredDuringSchedulingIgnoredDuringExecution:
                                description: Only matching nodes are used.
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          type: array
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          type: array
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                required:
                                - nodeSelectorTerms
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          podAffinity:
                            description: This places the pod near other pods.
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                description: The pod runs near these pods if possible.
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                required:
                                                - key
                                                - operator
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              type: array
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                required:
                                                - key
                                                - operator
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              type: array
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                              requiredDuringSchedulingIgnoredDuringExecution:
                                description: The pod must run near these pods.
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          type: array
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          type: array
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          podAntiAffinity:
                            description: This keeps the pod away from other pods.
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                description: The pod avoids these pods if possible.
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                required:
                                                - key
                                                - operator
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              type: array
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                required:
                                                - key
                                                - operator
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              type: array
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    weight:
                                      format: int32
                                      type: integer
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                              requiredDuringSchedulingIgnoredDuringExecution:
                                description: The pod must avoid these pods.
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          type: array
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                            required:
                                            - key
                                            - operator
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          type: array
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      automountServiceAccountToken:
                        description: AutomountServiceAccountToken mounts an API token.
                        type: boolean
                      dnsConfig:
                        description: DNSConfig extends the DNS policy's settings.
                        properties:
                          nameservers:
                            description: These are DNS server addresses.
                            items:
                              type: string
                            type: array
                          options:
                            description: These configure the DNS resolver.
                            items:
                              properties:
                                name:
                                  type: string
                                value:
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            type: array
                          searches:
                            description: These domains are searched.
                            items:
                              type: string
                            type: array
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      dnsPolicy:
                        description: DNSPolicy is ClusterFirst, ClusterFirstWithHostNet,
                          Default or None.
                        type: string
                      enableServiceLinks:
                        description: EnableServiceLinks adds Service environment variables.
                        type: boolean
                      env:
                        description: Env is set in all containers and overrides step
                          variables.
                        items:
                          properties:
                            name:
                              description: This names the variable.
                              type: string
                            value:
                              description: The value may use earlier variables as
                                $(NAME).
                              type: string
                            valueFrom:
                              description: This selects a source for the value.
                              properties:
                                configMapKeyRef:
                                  properties:
                                    key:
                                      type: string
                                    name:
                                      type: string
                                    optional:
                                      type: boolean
                                  required:
                                  - key
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                fieldRef:
                                  properties:
                                    apiVersion:
                                      type: string
                                    fieldPath:
                                      type: string
                                  required:
                                  - fieldPath
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                fileKeyRef:
                                  properties:
                                    key:
                                      type: string
                                    optional:
                                      type: boolean
                                    path:
                                      type: string
                                    volumeName:
                                      type: string
                                  required:
                                  - key
                                  - path
                                  - volumeName
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                resourceFieldRef:
                                  properties:
                                    containerName:
                                      type: string
                                    divisor:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                    resource:
                                      type: string
                                  required:
                                  - resource
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                secretKeyRef:
                                  properties:
                                    key:
                                      type: string
                                    name:
                                      type: string
                                    optional:
                                      type: boolean
                                  required:
                                  - key
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          required:
                          - name
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      hostAliases:
                        description: HostAliases are added to /etc/hosts.
                        items:
                          properties:
                            hostnames:
                              description: These names resolve to ip.
                              items:
                                type: string
                              type: array
                            ip:
                              description: The hostnames resolve to this address.
                              type: string
                          required:
                          - ip
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      hostNetwork:
                        description: HostNetwork uses the node's network.
                        type: boolean
                      hostUsers:
                        description: If HostUsers is false, the pod gets a new user
                          namespace.
                        type: boolean
                      imagePullSecrets:
                        description: ImagePullSecrets hold registry credentials.
                        items:
                          properties:
                            name:
                              description: This names the object.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: NodeSelector lists required node labels.
                        type: object
                      priorityClassName:
                        description: PriorityClassName selects the PriorityClass.
                        type: string
                      runtimeClassName:
                        description: RuntimeClassName selects the RuntimeClass.
                        type: string
                      schedulerName:
                        description: SchedulerName selects the scheduler.
                        type: string
                      securityContext:
                        description: SecurityContext sets pod-level security options.
                        properties:
                          appArmorProfile:
                            description: This sets the AppArmor profile.
                            properties:
                              localhostProfile:
                                description: This names the node's profile for type
                                  Localhost.
                                type: string
                              type:
                                description: The type is Localhost, RuntimeDefault
                                  or Unconfined.
                                type: string
                            required:
                            - type
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          fsGroup:
                            description: This group owns the volumes.
                            format: int64
                            type: integer
                          fsGroupChangePolicy:
                            description: The policy is Always or OnRootMismatch.
                            type: string
                          runAsGroup:
                            description: Processes run with this GID.
                            format: int64
                            type: integer
                          runAsNonRoot:
                            description: If true, running as root is rejected.
                            type: boolean
                          runAsUser:
                            description: Processes run with this UID.
                            format: int64
                            type: integer
                          seLinuxChangePolicy:
                            description: The policy is MountOption or Recursive.
                            type: string
                          seLinuxOptions:
                            description: This sets the SELinux labels.
                            properties:
                              level:
                                description: This is the SELinux level.
                                type: string
                              role:
                                description: This is the SELinux role.
                                type: string
                              type:
                                description: This is the SELinux type.
                                type: string
                              user:
                                description: This is the SELinux user.
                                type: string
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          seccompProfile:
                            description: This sets the seccomp profile.
                            properties:
                              localhostProfile:
                                description: This names the node's profile for type
                                  Localhost.
                                type: string
                              oci:
                                description: This names a profile in a registry, for
                                  the type OCI.
                                properties:
                                  baseProfile:
                                    properties:
                                      localhostProfile:
                                        type: string
                                      type:
                                        enum:
                                        - Localhost
                                        - RuntimeDefault
                                        minLength: 1
                                        type: string
                                    required:
                                    - type
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  ref:
                                    minLength: 1
                                    type: string
                                required:
                                - ref
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type:
                                description: The type is Localhost, OCI, RuntimeDefault
                                  or Unconfined.
                                type: string
                            required:
                            - type
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          supplementalGroups:
                            description: Processes also get these GIDs.
                            items:
                              format: int64
                              type: integer
                            type: array
                          supplementalGroupsPolicy:
                            description: Merge (default) adds the image's groups.
                              Strict does not.
                            type: string
                          sysctls:
                            description: These kernel parameters are set.
                            items:
                              properties:
                                name:
                                  type: string
                                value:
                                  type: string
                              required:
                              - name
                              - value
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            type: array
                          windowsOptions:
                            description: These apply only on Windows.
                            properties:
                              gmsaCredentialSpec:
                                description: This embeds the GMSA credential spec.
                                type: string
                              gmsaCredentialSpecName:
                                description: This names the GMSA credential spec.
                                type: string
                              hostProcess:
                                description: If true, the container runs as a host
                                  process.
                                type: boolean
                              runAsUserName:
                                description: Processes run as this user.
                                type: string
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      tolerations:
                        description: Tolerations let the pod use tainted nodes.
                        items:
                          properties:
                            effect:
                              description: The effect is NoSchedule, PreferNoSchedule
                                or NoExecute. Empty matches all.
                              type: string
                            key:
                              description: This is the taint's key. Empty matches
                                all.
                              type: string
                            operator:
                              description: The operator is Equal (default), Exists,
                                Lt or Gt.
                              type: string
                            tolerationSeconds:
                              description: 'The pod stays on a tainted node this long
                                (default: forever).'
                              format: int64
                              type: integer
                            value:
                              description: The taint's value is compared with this.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      topologySpreadConstraints:
                        description: TopologySpreadConstraints spread pods over nodes
                          and zones.
                        items:
                          properties:
                            labelSelector:
                              description: This selects the pods to consider.
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        type: array
                                    required:
                                    - key
                                    - operator
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                                matchLabels:
                                  additionalProperties:
                                    type: string
                                  type: object
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            matchLabelKeys:
                              description: Pods count only if they share this pod's
                                values for these labels.
                              items:
                                type: string
                              type: array
                            maxSkew:
                              description: Pod counts may differ by this much between
                                domains.
                              format: int32
                              type: integer
                            minDomains:
                              description: At least this many domains are required.
                              format: int32
                              type: integer
                            nodeAffinityPolicy:
                              description: Honor counts only nodes that match nodeAffinity.
                                Ignore counts all.
                              type: string
                            nodeTaintsPolicy:
                              description: Honor skips nodes with untolerated taints.
                                Ignore counts all.
                              type: string
                            topologyKey:
                              description: Each value of this node label is a domain.
                              type: string
                            whenUnsatisfiable:
                              description: The action is DoNotSchedule or ScheduleAnyway.
                              type: string
                          required:
                          - maxSkew
                          - topologyKey
                          - whenUnsatisfiable
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      volumes:
                        description: Volumes are added to the pod.
                        items:
                          properties:
                            awsElasticBlockStore:
                              description: This mounts an AWS EBS disk.
                              properties:
                                fsType:
                                  type: string
                                partition:
                                  format: int32
                                  type: integer
                                readOnly:
                                  type: boolean
                                volumeID:
                                  type: string
                              required:
                              - volumeID
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            azureDisk:
                              description: This mounts an Azure disk.
                              properties:
                                cachingMode:
                                  type: string
                                diskName:
                                  type: string
                                diskURI:
                                  type: string
                                fsType:
                                  type: string
                                kind:
                                  type: string
                                readOnly:
                                  type: boolean
                              required:
                              - diskName
                              - diskURI
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            azureFile:
                              description: This mounts an Azure share.
                              properties:
                                readOnly:
                                  type: boolean
                                secretName:
                                  type: string
                                shareName:
                                  type: string
                              required:
                              - secretName
                              - shareName
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            cephfs:
                              description: This mounts CephFS.
                              properties:
                                monitors:
                                  items:
                                    type: string
                                  type: array
                                path:
                                  type: string
                                readOnly:
                                  type: boolean
                                secretFile:
                                  type: string
                                secretRef:
                                  properties:
                                    name:
                                      type: string
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                user:
                                  type: string
                              required:
                              - monitors
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            cinder:
                              description: This mounts a Cinder volume.
                              properties:
                                fsType:
                                  type: string
                                readOnly:
                                  type: boolean
                                secretRef:
                                  properties:
                                    name:
                                      type: string
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                volumeID:
                                  type: string
                              required:
                              - volumeID
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            configMap:
                              description: This mounts a ConfigMap's keys as files.
                              properties:
                                defaultMode:
                                  format: int32
                                  type: integer
                                defaultUser:
                                  format: int64
                                  type: integer
                                items:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      mode:
                                        format: int32
                                        type: integer
                                      path:
                                        type: string
                                      user:
                                        format: int64
                                        type: integer
                                    required:
                                    - key
                                    - path
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                                name:
                                  type: string
                                optional:
                                  type: boolean
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            csi:
                              description: This mounts an ephemeral CSI volume.
                              properties:
                                driver:
                                  type: string
                                fsType:
                                  type: string
                                nodePublishSecretRef:
                                  properties:
                                    name:
                                      type: string
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                readOnly:
                                  type: boolean
                                volumeAttributes:
                                  additionalProperties:
                                    type: string
                                  type: object
                              required:
                              - driver
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            downwardAPI:
                              description: This mounts pod fields as files.
                              properties:
                                defaultMode:
                                  format: int32
                                  type: integer
                                defaultUser:
                                  format: int64
                                  type: integer
                                items:
                                  items:
                                    properties:
                                      fieldRef:
                                        properties:
                                          apiVersion:
                                            type: string
                                          fieldPath:
                                            type: string
                                        required:
                                        - fieldPath
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      mode:
                                        format: int32
                                        type: integer
                                      path:
                                        type: string
                                      resourceFieldRef:
                                        properties:
                                          containerName:
                                            type: string
                                          divisor:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                            x-kubernetes-int-or-string: true
                                          resource:
                                            type: string
                                        required:
                                        - resource
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      user:
                                        format: int64
                                        type: integer
                                    required:
                                    - path
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            emptyDir:
                              description: This directory is deleted with the pod.
                              properties:
                                medium:
                                  type: string
                                mode:
                                  format: int32
                                  type: integer
                                sizeLimit:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            ephemeral:
                              description: This PVC is created and deleted with the
                                pod.
                              properties:
                                volumeClaimTemplate:
                                  properties:
                                    metadata:
                                      properties:
                                        annotations:
                                          additionalProperties:
                                            type: string
                                          type: object
                                        creationTimestamp:
                                          format: date-time
                                          nullable: true
                                          type: string
                                        finalizers:
                                          items:
                                            type: string
                                          type: array
                                        labels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    spec:
                                      properties:
                                        accessModes:
                                          items:
                                            type: string
                                          type: array
                                        dataSource:
                                          properties:
                                            apiGroup:
                                              type: string
                                            kind:
                                              type: string
                                            name:
                                              type: string
                                          required:
                                          - kind
                                          - name
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        dataSourceRef:
                                          properties:
                                            apiGroup:
                                              type: string
                                            kind:
                                              type: string
                                            name:
                                              type: string
                                            namespace:
                                              type: string
                                          required:
                                          - kind
                                          - name
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        resources:
                                          properties:
                                            limits:
                                              additionalProperties:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                x-kubernetes-int-or-string: true
                                              type: object
                                            requests:
                                              additionalProperties:
                                                anyOf:
                                                - type: integer
                                                - type: string
                                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                x-kubernetes-int-or-string: true
                                              type: object
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        selector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                required:
                                                - key
                                                - operator
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                              type: array
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        storageClassName:
                                          type: string
                                        volumeAttributesClassName:
                                          type: string
                                        volumeMode:
                                          type: string
                                        volumeName:
                                          type: string
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - spec
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                              required:
                              - volumeClaimTemplate
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            fc:
                              description: This mounts a Fibre Channel unit.
                              properties:
                                fsType:
                                  type: string
                                lun:
                                  format: int32
                                  type: integer
                                readOnly:
                                  type: boolean
                                targetWWNs:
                                  items:
                                    type: string
                                  type: array
                                wwids:
                                  items:
                                    type: string
                                  type: array
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            flexVolume:
                              description: FlexVolume drivers are deprecated.
                              properties:
                                driver:
                                  type: string
                                fsType:
                                  type: string
                                options:
                                  additionalProperties:
                                    type: string
                                  type: object
                                readOnly:
                                  type: boolean
                                secretRef:
                                  properties:
                                    name:
                                      type: string
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                              required:
                              - driver
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            flocker:
                              description: Flocker volumes are deprecated.
                              properties:
                                datasetName:
                                  type: string
                                datasetUUID:
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            gcePersistentDisk:
                              description: This mounts a Google Cloud disk.
                              properties:
                                fsType:
                                  type: string
                                partition:
                                  format: int32
                                  type: integer
                                pdName:
                                  type: string
                                readOnly:
                                  type: boolean
                              required:
                              - pdName
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            gitRepo:
                              description: This clones a repository (deprecated).
                              properties:
                                directory:
                                  type: string
                                repository:
                                  type: string
                                revision:
                                  type: string
                              required:
                              - repository
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            glusterfs:
                              description: Gluster volumes are deprecated.
                              properties:
                                endpoints:
                                  type: string
                                path:
                                  type: string
                                readOnly:
                                  type: boolean
                              required:
                              - endpoints
                              - path
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            hostPath:
                              description: This mounts a path of the node.
                              properties:
                                path:
                                  type: string
                                type:
                                  type: string
                              required:
                              - path
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            image:
                              description: This mounts an image's files.
                              properties:
                                pullPolicy:
                                  type: string
                                reference:
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            iscsi:
                              description: This mounts an iSCSI unit.
                              properties:
                                chapAuthDiscovery:
                                  type: boolean
                                chapAuthSession:
                                  type: boolean
                                fsType:
                                  type: string
                                initiatorName:
                                  type: string
                                iqn:
                                  type: string
                                iscsiInterface:
                                  type: string
                                lun:
                                  format: int32
                                  type: integer
                                portals:
                                  items:
                                    type: string
                                  type: array
                                readOnly:
                                  type: boolean
                                secretRef:
                                  properties:
                                    name:
                                      type: string
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                targetPortal:
                                  type: string
                              required:
                              - iqn
                              - targetPortal
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            name:
                              description: Mounts use this name.
                              type: string
                            nfs:
                              description: This mounts an NFS export.
                              properties:
                                path:
                                  type: string
                                readOnly:
                                  type: boolean
                                server:
                                  type: string
                              required:
                              - path
                              - server
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            persistentVolumeClaim:
                              description: This mounts an existing PVC.
                              properties:
                                claimName:
                                  type: string
                                readOnly:
                                  type: boolean
                              required:
                              - claimName
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            photonPersistentDisk:
                              description: Photon disks are deprecated.
                              properties:
                                fsType:
                                  type: string
                                pdID:
                                  type: string
                              required:
                              - pdID
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            portworxVolume:
                              description: This mounts a Portworx volume.
                              properties:
                                fsType:
                                  type: string
                                readOnly:
                                  type: boolean
                                volumeID:
                                  type: string
                              required:
                              - volumeID
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            projected:
                              description: This combines sources in one directory.
                              properties:
                                defaultMode:
                                  format: int32
                                  type: integer
                                defaultUser:
                                  format: int64
                                  type: integer
                                sources:
                                  items:
                                    properties:
                                      clusterTrustBundle:
                                        properties:
                                          labelSelector:
                                            properties:
                                              matchExpressions:
                                                items:
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      items:
                                                        type: string
                                                      type: array
                                                  required:
                                                  - key
                                                  - operator
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                type: array
                                              matchLabels:
                                                additionalProperties:
                                                  type: string
                                                type: object
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          name:
                                            type: string
                                          optional:
                                            type: boolean
                                          path:
                                            type: string
                                          signerName:
                                            type: string
                                          user:
                                            format: int64
                                            type: integer
                                        required:
                                        - path
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      configMap:
                                        properties:
                                          items:
                                            items:
                                              properties:
                                                key:
                                                  type: string
                                                mode:
                                                  format: int32
                                                  type: integer
                                                path:
                                                  type: string
                                                user:
                                                  format: int64
                                                  type: integer
                                              required:
                                              - key
                                              - path
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                          name:
                                            type: string
                                          optional:
                                            type: boolean
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      downwardAPI:
                                        properties:
                                          items:
                                            items:
                                              properties:
                                                fieldRef:
                                                  properties:
                                                    apiVersion:
                                                      type: string
                                                    fieldPath:
                                                      type: string
                                                  required:
                                                  - fieldPath
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                mode:
                                                  format: int32
                                                  type: integer
                                                path:
                                                  type: string
                                                resourceFieldRef:
                                                  properties:
                                                    containerName:
                                                      type: string
                                                    divisor:
                                                      anyOf:
                                                      - type: integer
                                                      - type: string
                                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                      x-kubernetes-int-or-string: true
                                                    resource:
                                                      type: string
                                                  required:
                                                  - resource
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                user:
                                                  format: int64
                                                  type: integer
                                              required:
                                              - path
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      podCertificate:
                                        properties:
                                          certificateChainPath:
                                            type: string
                                          credentialBundlePath:
                                            type: string
                                          keyPath:
                                            type: string
                                          keyType:
                                            type: string
                                          maxExpirationSeconds:
                                            format: int32
                                            type: integer
                                          signerName:
                                            type: string
                                          user:
                                            format: int64
                                            type: integer
                                          userAnnotations:
                                            additionalProperties:
                                              type: string
                                            type: object
                                        required:
                                        - keyType
                                        - signerName
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      secret:
                                        properties:
                                          items:
                                            items:
                                              properties:
                                                key:
                                                  type: string
                                                mode:
                                                  format: int32
                                                  type: integer
                                                path:
                                                  type: string
                                                user:
                                                  format: int64
                                                  type: integer
                                              required:
                                              - key
                                              - path
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                          name:
                                            type: string
                                          optional:
                                            type: boolean
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      serviceAccountToken:
                                        properties:
                                          audience:
                                            type: string
                                          expirationSeconds:
                                            format: int64
                                            type: integer
                                          path:
                                            type: string
                                          user:
                                            format: int64
                                            type: integer
                                        required:
                                        - path
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            quobyte:
                              description: Quobyte volumes are deprecated.
                              properties:
                                group:
                                  type: string
                                readOnly:
                                  type: boolean
                                registry:
                                  type: string
                                tenant:
                                  type: string
                                user:
                                  type: string
                                volume:
                                  type: string
                              required:
                              - registry
                              - volume
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            rbd:
                              description: This mounts a Ceph RBD image.
                              properties:
                                fsType:
                                  type: string
                                image:
                                  type: string
                                keyring:
                                  type: string
                                monitors:
                                  items:
                                    type: string
                                  type: array
                                pool:
                                  type: string
                                readOnly:
                                  type: boolean
                                secretRef:
                                  properties:
                                    name:
                                      type: string
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                user:
                                  type: string
                              required:
                              - image
                              - monitors
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            scaleIO:
                              description: ScaleIO volumes are deprecated.
                              properties:
                                fsType:
                                  type: string
                                gateway:
                                  type: string
                                protectionDomain:
                                  type: string
                                readOnly:
                                  type: boolean
                                secretRef:
                                  properties:
                                    name:
                                      type: string
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                sslEnabled:
                                  type: boolean
                                storageMode:
                                  type: string
                                storagePool:
                                  type: string
                                system:
                                  type: string
                                volumeName:
                                  type: string
                              required:
                              - gateway
                              - system
                              - volumeName
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            secret:
                              description: This mounts a Secret's keys as files.
                              properties:
                                defaultMode:
                                  format: int32
                                  type: integer
                                defaultUser:
                                  format: int64
                                  type: integer
                                items:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      mode:
                                        format: int32
                                        type: integer
                                      path:
                                        type: string
                                      user:
                                        format: int64
                                        type: integer
                                    required:
                                    - key
                                    - path
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                                optional:
                                  type: boolean
                                secretName:
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            storageos:
                              description: StorageOS volumes are deprecated.
                              properties:
                                fsType:
                                  type: string
                                readOnly:
                                  type: boolean
                                secretRef:
                                  properties:
                                    name:
                                      type: string
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                volumeName:
                                  type: string
                                volumeNamespace:
                                  type: string
                              required:
                              - volumeName
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            vsphereVolume:
                              description: This mounts a vSphere disk.
                              properties:
                                fsType:
                                  type: string
                                storagePolicyID:
                                  type: string
                                storagePolicyName:
                                  type: string
                                volumePath:
                                  type: string
                              required:
                              - volumePath
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          required:
                          - name
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  serviceAccountName:
                    description: ServiceAccountName defaults to the default-service-account
                      setting.
                    type: string
                type: object
                x-kubernetes-preserve-unknown-fields: true
              timeouts:
                description: Timeouts limits the run and its phases. A value of 0
                  means no limit.
                properties:
                  finally:
                    description: Finally is the timeout of the finally tasks. It defaults
                      to pipeline minus tasks.
                    pattern: ^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$
                    type: string
                  pipeline:
                    description: Pipeline is the timeout of the whole run. It defaults
                      to default-timeout-minutes.
                    pattern: ^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$
                    type: string
                  tasks:
                    description: Tasks is the timeout of the non-finally tasks. It
                      defaults to pipeline minus finally.
                    pattern: ^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$
                    type: string
                type: object
                x-kubernetes-preserve-unknown-fields: true
                x-kubernetes-validations:
                - fieldPath: .tasks
                  message: 'must be greater than 0 and at most timeouts.pipeline:
                    adjust one of them'
                  rule: '!has(self.pipeline) || !has(self.tasks) || duration(self.pipeline)
                    == duration(''0s'') || duration(self.tasks) > duration(''0s'')
                    && duration(self.tasks) <= duration(self.pipeline)'
                - fieldPath: .finally
                  message: 'must be greater than 0 and at most timeouts.pipeline:
                    adjust one of them'
                  rule: '!has(self.pipeline) || !has(self.finally) || duration(self.pipeline)
                    == duration(''0s'') || duration(self.finally) > duration(''0s'')
                    && duration(self.finally) <= duration(self.pipeline)'
                - fieldPath: .tasks
                  message: 'tasks plus finally exceeds timeouts.pipeline: shorten
                    one of them; if pipeline is 0, set only one of them'
                  rule: '!has(self.pipeline) || !has(self.tasks) || !has(self.finally)
                    || duration(self.tasks) + duration(self.finally) <= duration(self.pipeline)'
              workspaces:
                description: Workspaces binds volumes to the pipeline's workspaces.
                items:
                  description: WorkspaceBinding binds exactly one volume source to
                    a workspace.
                  properties:
                    configMap:
                      description: ConfigMap mounts a ConfigMap's keys as files.
                      properties:
                        defaultMode:
                          description: Files get these permissions by default (0644
                            if unset).
                          format: int32
                          type: integer
                        defaultUser:
                          description: This UID owns the files by default.
                          format: int64
                          type: integer
                        items:
                          description: Items map keys to files. If unset, all keys
                            are mounted.
                          items:
                            properties:
                              key:
                                type: string
                              mode:
                                format: int32
                                type: integer
                              path:
                                type: string
                              user:
                                format: int64
                                type: integer
                            required:
                            - key
                            - path
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        name:
                          description: This names the object.
                          type: string
                        optional:
                          description: If true, the source may be missing.
                          type: boolean
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    csi:
                      description: CSI uses an ephemeral volume from a CSI driver.
                      properties:
                        driver:
                          description: This names the driver.
                          type: string
                        fsType:
                          description: This is the file system, such as ext4.
                          type: string
                        nodePublishSecretRef:
                          description: The driver uses this Secret to mount the volume.
                          properties:
                            name:
                              description: This names the object.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        readOnly:
                          description: If true, the mount is read-only.
                          type: boolean
                        volumeAttributes:
                          additionalProperties:
                            type: string
                          description: These are passed to the driver.
                          type: object
                      required:
                      - driver
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    emptyDir:
                      description: EmptyDir uses a directory that is deleted with
                        the pod.
                      properties:
                        medium:
                          description: Set this to Memory to use RAM instead of the
                            node's disk.
                          type: string
                        mode:
                          description: This sets the directory's permissions.
                          format: int32
                          type: integer
                        sizeLimit:
                          anyOf:
                          - type: integer
                          - type: string
                          description: This limits the volume's size.
                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                          x-kubernetes-int-or-string: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    name:
                      description: Name is the declared name of the workspace.
                      type: string
                    persistentVolumeClaim:
                      description: PersistentVolumeClaim uses an existing PVC.
                      properties:
                        claimName:
                          description: This names the PVC.
                          type: string
                        readOnly:
                          description: If true, the mount is read-only.
                          type: boolean
                      required:
                      - claimName
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    projected:
                      description: Projected combines sources in one directory.
                      properties:
                        defaultMode:
                          description: Files get these permissions by default (0644
                            if unset).
                          format: int32
                          type: integer
                        defaultUser:
                          description: This UID owns the files by default.
                          format: int64
                          type: integer
                        sources:
                          description: These sources are combined.
                          items:
                            properties:
                              clusterTrustBundle:
                                properties:
                                  labelSelector:
                                    properties:
                                      matchExpressions:
                                        items:
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              items:
                                                type: string
                                              type: array
                                          required:
                                          - key
                                          - operator
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      matchLabels:
                                        additionalProperties:
                                          type: string
                                        type: object
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  name:
                                    type: string
                                  optional:
                                    type: boolean
                                  path:
                                    type: string
                                  signerName:
                                    type: string
                                  user:
                                    format: int64
                                    type: integer
                                required:
                                - path
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              configMap:
                                properties:
                                  items:
                                    items:
                                      properties:
                                        key:
                                          type: string
                                        mode:
                                          format: int32
                                          type: integer
                                        path:
                                          type: string
                                        user:
                                          format: int64
                                          type: integer
                                      required:
                                      - key
                                      - path
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  name:
                                    type: string
                                  optional:
                                    type: boolean
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              downwardAPI:
                                properties:
                                  items:
                                    items:
                                      properties:
                                        fieldRef:
                                          properties:
                                            apiVersion:
                                              type: string
                                            fieldPath:
                                              type: string
                                          required:
                                          - fieldPath
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        mode:
                                          format: int32
                                          type: integer
                                        path:
                                          type: string
                                        resourceFieldRef:
                                          properties:
                                            containerName:
                                              type: string
                                            divisor:
                                              anyOf:
                                              - type: integer
                                              - type: string
                                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                              x-kubernetes-int-or-string: true
                                            resource:
                                              type: string
                                          required:
                                          - resource
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        user:
                                          format: int64
                                          type: integer
                                      required:
                                      - path
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              podCertificate:
                                properties:
                                  certificateChainPath:
                                    type: string
                                  credentialBundlePath:
                                    type: string
                                  keyPath:
                                    type: string
                                  keyType:
                                    type: string
                                  maxExpirationSeconds:
                                    format: int32
                                    type: integer
                                  signerName:
                                    type: string
                                  user:
                                    format: int64
                                    type: integer
                                  userAnnotations:
                                    additionalProperties:
                                      type: string
                                    type: object
                                required:
                                - keyType
                                - signerName
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              secret:
                                properties:
                                  items:
                                    items:
                                      properties:
                                        key:
                                          type: string
                                        mode:
                                          format: int32
                                          type: integer
                                        path:
                                          type: string
                                        user:
                                          format: int64
                                          type: integer
                                      required:
                                      - key
                                      - path
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  name:
                                    type: string
                                  optional:
                                    type: boolean
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              serviceAccountToken:
                                properties:
                                  audience:
                                    type: string
                                  expirationSeconds:
                                    format: int64
                                    type: integer
                                  path:
                                    type: string
                                  user:
                                    format: int64
                                    type: integer
                                required:
                                - path
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    secret:
                      description: Secret mounts a Secret's keys as files.
                      properties:
                        defaultMode:
                          description: Files get these permissions by default (0644
                            if unset).
                          format: int32
                          type: integer
                        defaultUser:
                          description: This UID owns the files by default.
                          format: int64
                          type: integer
                        items:
                          description: Items map keys to files. If unset, all keys
                            are mounted.
                          items:
                            properties:
                              key:
                                type: string
                              mode:
                                format: int32
                                type: integer
                              path:
                                type: string
                              user:
                                format: int64
                                type: integer
                            required:
                            - key
                            - path
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        optional:
                          description: If true, the source may be missing.
                          type: boolean
                        secretName:
                          description: This names the Secret.
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    subPath:
                      description: SubPath is the subdirectory to mount.
                      type: string
                    volumeClaimTemplate:
                      description: VolumeClaimTemplate creates a PVC that is deleted
                        with the run.
                      properties:
                        apiVersion:
                          description: This is the object's API group and version.
                          type: string
                        kind:
                          description: This is the object's kind.
                          type: string
                        metadata:
                          description: Metadata is set on the created object.
                          properties:
                            annotations:
                              additionalProperties:
                                type: string
                              description: Annotations hold data for tools.
                              type: object
                            creationTimestamp:
                              description: This field is ignored.
                              format: date-time
                              nullable: true
                              type: string
                            finalizers:
                              description: Finalizers must all be removed before the
                                object is deleted.
                              items:
                                type: string
                              type: array
                            labels:
                              additionalProperties:
                                type: string
                              description: Selectors match these labels.
                              type: object
                            name:
                              description: This names the object.
                              type: string
                            namespace:
                              description: This is the object's namespace.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        spec:
                          description: The spec defines the PVC to create.
                          properties:
                            accessModes:
                              description: Each is ReadWriteOnce, ReadOnlyMany, ReadWriteMany
                                or ReadWriteOncePod.
                              items:
                                type: string
                              type: array
                            dataSource:
                              description: This snapshot or PVC populates the volume.
                              properties:
                                apiGroup:
                                  type: string
                                kind:
                                  type: string
                                name:
                                  type: string
                              required:
                              - kind
                              - name
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            dataSourceRef:
                              description: This object populates the volume.
                              properties:
                                apiGroup:
                                  type: string
                                kind:
                                  type: string
                                name:
                                  type: string
                                namespace:
                                  type: string
                              required:
                              - kind
                              - name
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            resources:
                              description: This sets the required storage.
                              properties:
                                limits:
                                  additionalProperties:
                                    anyOf:
                                    - type: integer
                                    - type: string
                                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                    x-kubernetes-int-or-string: true
                                  type: object
                                requests:
                                  additionalProperties:
                                    anyOf:
                                    - type: integer
                                    - type: string
                                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                    x-kubernetes-int-or-string: true
                                  type: object
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            selector:
                              description: This selects eligible volumes by label.
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        type: array
                                    required:
                                    - key
                                    - operator
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  type: array
                                matchLabels:
                                  additionalProperties:
                                    type: string
                                  type: object
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            storageClassName:
                              description: If unset, the default StorageClass is used.
                              type: string
                            volumeAttributesClassName:
                              description: This class holds the mutable attributes.
                              type: string
                            volumeMode:
                              description: The mode is Filesystem (default) or Block.
                              type: string
                            volumeName:
                              description: The PVC binds to this volume.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        status:
                          description: Kubernetes sets the status.
                          properties:
                            accessModes:
                              description: The volume supports these modes.
                              items:
                                type: string
                              type: array
                            allocatedResourceStatuses:
                              additionalProperties:
                                type: string
                              description: This reports resize progress.
                              type: object
                            allocatedResources:
                              additionalProperties:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                              description: This much storage is allocated.
                              type: object
                            capacity:
                              additionalProperties:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                              description: This is the volume's size.
                              type: object
                            conditions:
                              description: Conditions describe the PVC's state.
                              items:
                                properties:
                                  lastProbeTime:
                                    format: date-time
                                    type: string
                                  lastTransitionTime:
                                    format: date-time
                                    type: string
                                  message:
                                    type: string
                                  reason:
                                    type: string
                                  status:
                                    type: string
                                  type:
                                    type: string
                                required:
                                - status
                                - type
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            currentVolumeAttributesClassName:
                              description: The volume has this class.
                              type: string
                            healthStatus:
                              description: This reports the volume's health.
                              properties:
                                healthConditions:
                                  items:
                                    properties:
                                      message:
                                        type: string
                                      reason:
                                        minLength: 1
                                        type: string
                                      status:
                                        enum:
                                        - DataLoss
                                        - Degraded
                                        - Healthy
                                        - Inaccessible
                                        - Unknown
                                        minLength: 1
                                        type: string
                                    required:
                                    - reason
                                    - status
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  maxItems: 16
                                  type: array
                                lastTransitionTime:
                                  format: date-time
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            modifyVolumeStatus:
                              description: This reports a class change's progress.
                              properties:
                                status:
                                  type: string
                                targetVolumeAttributesClassName:
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            phase:
                              description: The phase is Pending, Bound or Lost.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  x-kubernetes-validations:
                  - message: specify exactly one of volumeClaimTemplate, persistentVolumeClaim,
                      emptyDir, configMap, secret, projected and csi
                    rule: '(has(self.volumeClaimTemplate) ? 1 : 0) + (has(self.persistentVolumeClaim)
                      ? 1 : 0) + (has(self.emptyDir) ? 1 : 0) + (has(self.configMap)
                      ? 1 : 0) + (has(self.secret) ? 1 : 0) + (has(self.projected)
                      ? 1 : 0) + (has(self.csi) ? 1 : 0) == 1'
                  - fieldPath: .secret.secretName
                    message: specify the name of the Secret
                    reason: FieldValueRequired
                    rule: '!has(self.secret) || has(self.secret.secretName) && self.secret.secretName
                      != ""'
                  - fieldPath: .configMap.name
                    message: specify the name of the ConfigMap
                    reason: FieldValueRequired
                    rule: '!has(self.configMap) || has(self.configMap.name) && self.configMap.name
                      != ""'
                type: array
            type: object
            x-kubernetes-preserve-unknown-fields: true
            x-kubernetes-validations:
            - fieldPath: .pipelineRef
              message: specify exactly one of pipelineRef and pipelineSpec
              rule: has(self.pipelineRef) != has(self.pipelineSpec)
            - fieldPath: .managedBy
              message: 'managedBy cannot be changed: create a new run'
              rule: has(self.managedBy) == has(oldSelf.managedBy) && (!has(self.managedBy)
                || self.managedBy == oldSelf.managedBy)
          status:
            description: Status reports the run's progress and outcome.
            properties:
              annotations:
                additionalProperties:
                  type: string
                description: Annotations holds extra status data for tools.
                type: object
              artifacts:
                description: Artifacts is reserved for the pipeline's output artifacts.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              childReferences:
                description: ChildReferences lists the child runs, which are in this
                  namespace.
                items:
                  description: ChildStatusReference identifies a child run.
                  properties:
                    apiVersion:
                      description: APIVersion is the child's group and version.
                      type: string
                    displayName:
                      description: DisplayName is the task's display name after substitution.
                      type: string
                    kind:
                      description: Kind is TaskRun, CustomRun or PipelineRun.
                      type: string
                    name:
                      description: Name identifies the child.
                      type: string
                    pipelineTaskName:
                      description: PipelineTaskName identifies the pipeline task.
                      type: string
                    whenExpressions:
                      description: WhenExpressions lists the when expressions that
                        were true when the task started.
                      items:
                        description: WhenExpression tests whether input is in a list
                          of values, or evaluates CEL.
                        properties:
                          cel:
                            description: CEL is an expression to use instead of input,
                              operator and values. It requires enable-cel-in-whenexpression.
                            type: string
                          input:
                            description: Input is the string to test. It may use variables.
                            type: string
                          operator:
                            description: Operator is "in" or "notin".
                            enum:
                            - ""
                            - in
                            - notin
                            type: string
                          values:
                            description: Values are compared with input. $(params.NAME[*])
                              expands an array.
                            items:
                              type: string
                            type: array
                        type: object
                      type: array
                  type: object
                type: array
              completionTime:
                description: CompletionTime is when the run completed.
                format: date-time
                type: string
              conditions:
                description: Conditions includes Succeeded, which is Unknown until
                  the run completes.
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
              finallyStartTime:
                description: FinallyStartTime is when the first finally task started.
                format: date-time
                type: string
              observedGeneration:
                description: ObservedGeneration is the generation that this status
                  reflects.
                format: int64
                type: integer
              pipelineSpec:
                description: PipelineSpec is the pipeline as of the run's start, with
                  parameters substituted.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              provenance:
                description: Provenance records the pipeline's source and the feature
                  flags.
                properties:
                  featureFlags:
                    description: FeatureFlags holds the flag values that the run used.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  refSource:
                    description: RefSource is where a resolver fetched the definition.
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
              results:
                description: Results lists the values that the run produced.
                items:
                  description: PipelineRunResult is an output value.
                  properties:
                    name:
                      description: Name is the result's declared name.
                      type: string
                    value:
                      description: Value is a string, or an array or object of strings.
                      x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - value
                  type: object
                type: array
              skippedTasks:
                description: SkippedTasks lists the tasks that will not run.
                items:
                  description: SkippedTask is a task that will not run.
                  properties:
                    name:
                      description: Name identifies the pipeline task.
                      type: string
                    reason:
                      description: Reason explains the skip.
                      type: string
                    whenExpressions:
                      description: WhenExpressions shows the task's when expressions
                        after variable substitution.
                      items:
                        description: WhenExpression tests whether input is in a list
                          of values, or evaluates CEL.
                        properties:
                          cel:
                            description: CEL is an expression to use instead of input,
                              operator and values. It requires enable-cel-in-whenexpression.
                            type: string
                          input:
                            description: Input is the string to test. It may use variables.
                            type: string
                          operator:
                            description: Operator is "in" or "notin".
                            enum:
                            - ""
                            - in
                            - notin
                            type: string
                          values:
                            description: Values are compared with input. $(params.NAME[*])
                              expands an array.
                            items:
                              type: string
                            type: array
                        type: object
                      type: array
                  required:
                  - name
                  - reason
                  type: object
                type: array
              spanContext:
                additionalProperties:
                  type: string
                description: SpanContext identifies the run's trace.
                type: object
              startTime:
                description: StartTime is when the run started.
                format: date-time
                type: string
            type: object
        type: object
    selectableFields:
    - jsonPath: .spec.pipelineRef.name
    - jsonPath: .spec.status
    - jsonPath: .spec.managedBy
    served: true
    storage: true
    subresources:
      status: {}
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Succeeded")].status
      name: Succeeded
      type: string
    - jsonPath: .status.conditions[?(@.type=="Succeeded")].reason
      name: Reason
      type: string
    - jsonPath: .status.startTime
      name: StartTime
      type: date
    - jsonPath: .status.completionTime
      name: CompletionTime
      type: date
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: PipelineRun executes a Pipeline once, creating a run for each
          of its tasks. Version v1beta1 is served for compatibility. See v1 for the
          field descriptions.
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
            properties:
              artifacts:
                properties:
                  inputs:
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  outputs:
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                type: object
                x-kubernetes-preserve-unknown-fields: true
              managedBy:
                type: string
              params:
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              pipelineRef:
                properties:
                  apiVersion:
                    type: string
                  name:
                    type: string
                  params:
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  resolver:
                    type: string
                type: object
                x-kubernetes-preserve-unknown-fields: true
              pipelineSpec:
                properties:
                  artifacts:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  description:
                    type: string
                  displayName:
                    type: string
                  finally:
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  params:
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  results:
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  tasks:
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  workspaces:
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                type: object
                x-kubernetes-preserve-unknown-fields: true
              status:
                type: string
              taskRunSpecs:
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              taskRunTemplate:
                properties:
                  podTemplate:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  serviceAccountName:
                    type: string
                type: object
                x-kubernetes-preserve-unknown-fields: true
              timeouts:
                properties:
                  finally:
                    type: string
                  pipeline:
                    type: string
                  tasks:
                    type: string
                type: object
                x-kubernetes-preserve-unknown-fields: true
              workspaces:
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
            type: object
            x-kubernetes-preserve-unknown-fields: true
          status:
            properties:
              annotations:
                type: object
                x-kubernetes-preserve-unknown-fields: true
              artifacts:
                type: object
                x-kubernetes-preserve-unknown-fields: true
              childReferences:
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              completionTime:
                type: string
              conditions:
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              finallyStartTime:
                type: string
              observedGeneration:
                type: integer
              pipelineSpec:
                type: object
                x-kubernetes-preserve-unknown-fields: true
              provenance:
                type: object
                x-kubernetes-preserve-unknown-fields: true
              results:
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              skippedTasks:
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              spanContext:
                type: object
                x-kubernetes-preserve-unknown-fields: true
              startTime:
                type: string
            type: object
            x-kubernetes-preserve-unknown-fields: true
        type: object
    served: true
    storage: false
    subresources:
      status: {}
