# Made from the Go types of this folder by `make crds`; edit those.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: pipelines.tekton.dev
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
    kind: Pipeline
    listKind: PipelineList
    plural: pipelines
    singular: pipeline
  scope: Namespaced
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        description: Pipeline defines a graph of tasks that run in dependency order.
          A PipelineRun executes it.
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
            description: Spec defines the pipeline's inputs, tasks and results.
            properties:
              artifacts:
                description: Artifacts declares inputs and outputs. It requires enable-artifacts.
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
                description: Finally lists tasks that run in parallel after all others,
                  even after a failure.
                items:
                  description: PipelineTask is one task of a pipeline. It sets one
                    of taskRef, taskSpec, pipelineRef and pipelineSpec.
                  properties:
                    artifacts:
                      description: Artifacts binds input artifacts. It requires enable-artifacts.
                      properties:
                        inputs:
                          description: Inputs lists the bindings.
                          items:
                            description: ArtifactBinding names the source of a task's
                              input artifact.
                            properties:
                              from:
                                description: From is artifacts.inputs.NAME, or tasks.TASK.outputs.NAME,
                                  which waits for TASK.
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
                          description: Params lists array parameters. Each run gets
                            one element of each array.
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
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    name:
                      description: Name is a DNS label that is unique in the pipeline.
                      maxLength: 63
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                    onError:
                      description: OnError is stopAndFail (default), continue or a
                        parameter reference.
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
                      description: PipelineRef refers to a nested Pipeline. It requires
                        enable-api-fields=alpha.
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
                                description: Value is a string, or an array or object
                                  of strings.
                                x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            - value
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        resolver:
                          description: Resolver is cluster, git, http, bundles, hub
                            or a custom resolver.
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
                                description: Value is a string, or an array or object
                                  of strings.
                                x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            - value
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        resolver:
                          description: Resolver is cluster, git, http, bundles, hub
                            or a custom resolver.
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
                          description: Artifacts declares inputs and outputs. It requires
                            enable-artifacts.
                          properties:
                            inputs:
                              description: Inputs lists what the task uses.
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
                              description: Outputs lists what the task produces.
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
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        description:
                          description: Description documents the task.
                          type: string
                        displayName:
                          description: DisplayName is shown to users. It may use variables.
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
                              description: Annotations are set on the task's run and
                                override the PipelineRun's annotations.
                              type: object
                            labels:
                              additionalProperties:
                                type: string
                              description: Labels are set on the task's run and override
                                the PipelineRun's labels.
                              type: object
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        params:
                          description: Params declares the parameters.
                          items:
                            description: ParamSpec declares a parameter.
                            properties:
                              default:
                                description: Default is the value used if none is
                                  passed. Without it, the parameter is required.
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
                                description: Name has letters, digits, _, - and dots,
                                  and starts with a letter or _. An object parameter's
                                  name has no dots.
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
                                  it is inferred from the default value, or else is
                                  string.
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
                                description: Type is string (default), array or object.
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
                          description: Sidecars run alongside the steps and stop after
                            the last step.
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
                                description: ComputeResources sets requests and limits.
                                properties:
                                  claims:
                                    description: The container uses these resource
                                      claims.
                                    items:
                                      properties:
                                        name:
                                          description: This names a resource claim
                                            of the pod.
                                          type: string
                                        request:
                                          description: 'This selects one request of
                                            the claim (default: all).'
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
                              env:
                                description: Env sets environment variables.
                                items:
                                  properties:
                                    name:
                                      description: This names the variable.
                                      type: string
                                    value:
                                      description: The value may use earlier variables
                                        as $(NAME).
                                      type: string
                                    valueFrom:
                                      description: This selects a source for the value.
                                      properties:
                                        configMapKeyRef:
                                          description: This selects a ConfigMap key.
                                          properties:
                                            key:
                                              description: This selects the key.
                                              type: string
                                            name:
                                              description: This names the object.
                                              type: string
                                            optional:
                                              description: If true, the source may
                                                be missing.
                                              type: boolean
                                          required:
                                          - key
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        fieldRef:
                                          description: This selects a pod field.
                                          properties:
                                            apiVersion:
                                              description: The path uses this version
                                                (default v1).
                                              type: string
                                            fieldPath:
                                              description: This selects a field, such
                                                as metadata.name.
                                              type: string
                                          required:
                                          - fieldPath
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        fileKeyRef:
                                          description: This selects a key of a file
                                            in a volume.
                                          properties:
                                            key:
                                              description: This selects the key.
                                              type: string
                                            optional:
                                              description: If true, the source may
                                                be missing.
                                              type: boolean
                                            path:
                                              description: This locates the file in
                                                the volume.
                                              type: string
                                            volumeName:
                                              description: This names the volume.
                                              type: string
                                          required:
                                          - key
                                          - path
                                          - volumeName
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        resourceFieldRef:
                                          description: This selects a container's
                                            request or limit.
                                          properties:
                                            containerName:
                                              description: 'This names the container
                                                (default: this container).'
                                              type: string
                                            divisor:
                                              anyOf:
                                              - type: integer
                                              - type: string
                                              description: The value is divided by
                                                this unit.
                                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                              x-kubernetes-int-or-string: true
                                            resource:
                                              description: This selects a resource,
                                                such as limits.cpu.
                                              type: string
                                          required:
                                          - resource
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        secretKeyRef:
                                          description: This selects a Secret key.
                                          properties:
                                            key:
                                              description: This selects the key.
                                              type: string
                                            name:
                                              description: This names the object.
                                              type: string
                                            optional:
                                              description: If true, the source may
                                                be missing.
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
                                      description: This imports all keys of a ConfigMap.
                                      properties:
                                        name:
                                          description: This names the object.
                                          type: string
                                        optional:
                                          description: If true, the source may be
                                            missing.
                                          type: boolean
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    prefix:
                                      description: This is prepended to each key.
                                      type: string
                                    secretRef:
                                      description: This imports all keys of a Secret.
                                      properties:
                                        name:
                                          description: This names the object.
                                          type: string
                                        optional:
                                          description: If true, the source may be
                                            missing.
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
                                    description: This hook runs after the container
                                      starts.
                                    properties:
                                      exec:
                                        description: This runs a command in the container.
                                        properties:
                                          command:
                                            description: The command runs without
                                              a shell.
                                            items:
                                              type: string
                                            type: array
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      httpGet:
                                        description: This sends an HTTP GET request.
                                        properties:
                                          host:
                                            description: The host defaults to the
                                              pod's IP.
                                            type: string
                                          httpHeaders:
                                            description: These headers are sent.
                                            items:
                                              properties:
                                                name:
                                                  description: This names the header.
                                                  type: string
                                                value:
                                                  description: This sets the value.
                                                  type: string
                                              required:
                                              - name
                                              - value
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                          path:
                                            description: This path is requested.
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            description: This is a port number or
                                              name.
                                            x-kubernetes-int-or-string: true
                                          protocol:
                                            description: This selects the HTTP version.
                                            type: string
                                          scheme:
                                            description: The scheme is HTTP (default)
                                              or HTTPS.
                                            type: string
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      sleep:
                                        description: This waits for a fixed time.
                                        properties:
                                          seconds:
                                            description: The hook waits this long.
                                            format: int64
                                            type: integer
                                        required:
                                        - seconds
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      tcpSocket:
                                        description: This opens a TCP connection.
                                        properties:
                                          host:
                                            description: The host defaults to the
                                              pod's IP.
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            description: This is a port number or
                                              name.
                                            x-kubernetes-int-or-string: true
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  preStop:
                                    description: This hook runs before the container
                                      is stopped.
                                    properties:
                                      exec:
                                        description: This runs a command in the container.
                                        properties:
                                          command:
                                            description: The command runs without
                                              a shell.
                                            items:
                                              type: string
                                            type: array
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      httpGet:
                                        description: This sends an HTTP GET request.
                                        properties:
                                          host:
                                            description: The host defaults to the
                                              pod's IP.
                                            type: string
                                          httpHeaders:
                                            description: These headers are sent.
                                            items:
                                              properties:
                                                name:
                                                  description: This names the header.
                                                  type: string
                                                value:
                                                  description: This sets the value.
                                                  type: string
                                              required:
                                              - name
                                              - value
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                          path:
                                            description: This path is requested.
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            description: This is a port number or
                                              name.
                                            x-kubernetes-int-or-string: true
                                          protocol:
                                            description: This selects the HTTP version.
                                            type: string
                                          scheme:
                                            description: The scheme is HTTP (default)
                                              or HTTPS.
                                            type: string
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      sleep:
                                        description: This waits for a fixed time.
                                        properties:
                                          seconds:
                                            description: The hook waits this long.
                                            format: int64
                                            type: integer
                                        required:
                                        - seconds
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      tcpSocket:
                                        description: This opens a TCP connection.
                                        properties:
                                          host:
                                            description: The host defaults to the
                                              pod's IP.
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            description: This is a port number or
                                              name.
                                            x-kubernetes-int-or-string: true
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  stopSignal:
                                    description: This signal stops the container.
                                    type: string
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              livenessProbe:
                                description: LivenessProbe restarts the sidecar if
                                  it fails.
                                properties:
                                  exec:
                                    description: This runs a command in the container.
                                    properties:
                                      command:
                                        description: The command runs without a shell.
                                        items:
                                          type: string
                                        type: array
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  failureThreshold:
                                    description: The probe fails after this many consecutive
                                      failures.
                                    format: int32
                                    type: integer
                                  grpc:
                                    description: This sends a gRPC health check.
                                    properties:
                                      mode:
                                        description: The mode is TLS or Plaintext
                                          (default).
                                        type: string
                                      port:
                                        description: This is the port number.
                                        format: int32
                                        type: integer
                                      service:
                                        description: The probe checks this service.
                                        type: string
                                    required:
                                    - port
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  httpGet:
                                    description: This sends an HTTP GET request.
                                    properties:
                                      host:
                                        description: The host defaults to the pod's
                                          IP.
                                        type: string
                                      httpHeaders:
                                        description: These headers are sent.
                                        items:
                                          properties:
                                            name:
                                              description: This names the header.
                                              type: string
                                            value:
                                              description: This sets the value.
                                              type: string
                                          required:
                                          - name
                                          - value
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      path:
                                        description: This path is requested.
                                        type: string
                                      port:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        description: This is a port number or name.
                                        x-kubernetes-int-or-string: true
                                      protocol:
                                        description: This selects the HTTP version.
                                        type: string
                                      scheme:
                                        description: The scheme is HTTP (default)
                                          or HTTPS.
                                        type: string
                                    required:
                                    - port
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  initialDelaySeconds:
                                    description: Probing starts after this delay.
                                    format: int32
                                    type: integer
                                  periodSeconds:
                                    description: The probe repeats at this interval.
                                    format: int32
                                    type: integer
                                  successThreshold:
                                    description: The probe passes after this many
                                      consecutive successes.
                                    format: int32
                                    type: integer
                                  tcpSocket:
                                    description: This opens a TCP connection.
                                    properties:
                                      host:
                                        description: The host defaults to the pod's
                                          IP.
                                        type: string
                                      port:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        description: This is a port number or name.
                                        x-kubernetes-int-or-string: true
                                    required:
                                    - port
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  terminationGracePeriodSeconds:
                                    description: The container has this long to exit
                                      after the probe fails.
                                    format: int64
                                    type: integer
                                  timeoutSeconds:
                                    description: Each attempt may take this long.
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
                                      description: This is the port number in the
                                        container.
                                      format: int32
                                      type: integer
                                    hostIP:
                                      description: The host port binds to this address.
                                      type: string
                                    hostPort:
                                      description: This node port forwards to the
                                        container.
                                      format: int32
                                      type: integer
                                    name:
                                      description: This names the object.
                                      type: string
                                    protocol:
                                      description: The protocol is TCP, UDP or SCTP.
                                      type: string
                                  required:
                                  - containerPort
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                              readinessProbe:
                                description: ReadinessProbe must pass before the first
                                  step starts.
                                properties:
                                  exec:
                                    description: This runs a command in the container.
                                    properties:
                                      command:
                                        description: The command runs without a shell.
                                        items:
                                          type: string
                                        type: array
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  failureThreshold:
                                    description: The probe fails after this many consecutive
                                      failures.
                                    format: int32
                                    type: integer
                                  grpc:
                                    description: This sends a gRPC health check.
                                    properties:
                                      mode:
                                        description: The mode is TLS or Plaintext
                                          (default).
                                        type: string
                                      port:
                                        description: This is the port number.
                                        format: int32
                                        type: integer
                                      service:
                                        description: The probe checks this service.
                                        type: string
                                    required:
                                    - port
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  httpGet:
                                    description: This sends an HTTP GET request.
                                    properties:
                                      host:
                                        description: The host defaults to the pod's
                                          IP.
                                        type: string
                                      httpHeaders:
                                        description: These headers are sent.
                                        items:
                                          properties:
                                            name:
                                              description: This names the header.
                                              type: string
                                            value:
                                              description: This sets the value.
                                              type: string
                                          required:
                                          - name
                                          - value
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      path:
                                        description: This path is requested.
                                        type: string
                                      port:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        description: This is a port number or name.
                                        x-kubernetes-int-or-string: true
                                      protocol:
                                        description: This selects the HTTP version.
                                        type: string
                                      scheme:
                                        description: The scheme is HTTP (default)
                                          or HTTPS.
                                        type: string
                                    required:
                                    - port
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  initialDelaySeconds:
                                    description: Probing starts after this delay.
                                    format: int32
                                    type: integer
                                  periodSeconds:
                                    description: The probe repeats at this interval.
                                    format: int32
                                    type: integer
                                  successThreshold:
                                    description: The probe passes after this many
                                      consecutive successes.
                                    format: int32
                                    type: integer
                                  tcpSocket:
                                    description: This opens a TCP connection.
                                    properties:
                                      host:
                                        description: The host defaults to the pod's
                                          IP.
                                        type: string
                                      port:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        description: This is a port number or name.
                                        x-kubernetes-int-or-string: true
                                    required:
                                    - port
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  terminationGracePeriodSeconds:
                                    description: The container has this long to exit
                                      after the probe fails.
                                    format: int64
                                    type: integer
                                  timeoutSeconds:
                                    description: Each attempt may take this long.
                                    format: int32
                                    type: integer
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              restartPolicy:
                                description: RestartPolicy is Always or unset. It
                                  needs enable-kubernetes-sidecar to take effect.
                                type: string
                              script:
                                description: 'Script runs instead of command. Without
                                  a #! line, it uses /bin/sh with set -e.'
                                type: string
                              securityContext:
                                description: SecurityContext sets the user and privileges.
                                properties:
                                  allowPrivilegeEscalation:
                                    description: If true, a process can gain more
                                      privileges than its parent.
                                    type: boolean
                                  appArmorProfile:
                                    description: This sets the AppArmor profile.
                                    properties:
                                      localhostProfile:
                                        description: This names the node's profile
                                          for type Localhost.
                                        type: string
                                      type:
                                        description: The type is Localhost, RuntimeDefault
                                          or Unconfined.
                                        type: string
                                    required:
                                    - type
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  capabilities:
                                    description: This adds or drops Linux capabilities.
                                    properties:
                                      add:
                                        description: These capabilities are granted.
                                        items:
                                          type: string
                                        type: array
                                      drop:
                                        description: These capabilities are removed.
                                          ALL removes every one.
                                        items:
                                          type: string
                                        type: array
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  cgroupOptions:
                                    description: This sets how the container's cgroup
                                      is mounted.
                                    properties:
                                      mountMode:
                                        description: The mode is ReadOnly or ReadWrite.
                                        enum:
                                        - ReadOnly
                                        - ReadWrite
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  privileged:
                                    description: If true, the container has full access
                                      to the node.
                                    type: boolean
                                  procMount:
                                    description: The /proc mount type is Default or
                                      Unmasked.
                                    type: string
                                  readOnlyRootFilesystem:
                                    description: If true, the root file system is
                                      read-only.
                                    type: boolean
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
                                        description: This names the node's profile
                                          for type Localhost.
                                        type: string
                                      oci:
                                        description: This names a profile in a registry,
                                          for the type OCI.
                                        properties:
                                          baseProfile:
                                            description: The runtime permits only
                                              what this profile permits too.
                                            properties:
                                              localhostProfile:
                                                description: This names the node's
                                                  profile for type Localhost.
                                                type: string
                                              type:
                                                description: The type is Localhost
                                                  or RuntimeDefault.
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
                                            description: This is the profile's reference,
                                              with a digest.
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
                                  windowsOptions:
                                    description: These apply only on Windows.
                                    properties:
                                      gmsaCredentialSpec:
                                        description: This embeds the GMSA credential
                                          spec.
                                        type: string
                                      gmsaCredentialSpecName:
                                        description: This names the GMSA credential
                                          spec.
                                        type: string
                                      hostProcess:
                                        description: If true, the container runs as
                                          a host process.
                                        type: boolean
                                      runAsUserName:
                                        description: Processes run as this user.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              startupProbe:
                                description: StartupProbe must pass before the other
                                  probes start.
                                properties:
                                  exec:
                                    description: This runs a command in the container.
                                    properties:
                                      command:
                                        description: The command runs without a shell.
                                        items:
                                          type: string
                                        type: array
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  failureThreshold:
                                    description: The probe fails after this many consecutive
                                      failures.
                                    format: int32
                                    type: integer
                                  grpc:
                                    description: This sends a gRPC health check.
                                    properties:
                                      mode:
                                        description: The mode is TLS or Plaintext
                                          (default).
                                        type: string
                                      port:
                                        description: This is the port number.
                                        format: int32
                                        type: integer
                                      service:
                                        description: The probe checks this service.
                                        type: string
                                    required:
                                    - port
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  httpGet:
                                    description: This sends an HTTP GET request.
                                    properties:
                                      host:
                                        description: The host defaults to the pod's
                                          IP.
                                        type: string
                                      httpHeaders:
                                        description: These headers are sent.
                                        items:
                                          properties:
                                            name:
                                              description: This names the header.
                                              type: string
                                            value:
                                              description: This sets the value.
                                              type: string
                                          required:
                                          - name
                                          - value
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      path:
                                        description: This path is requested.
                                        type: string
                                      port:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        description: This is a port number or name.
                                        x-kubernetes-int-or-string: true
                                      protocol:
                                        description: This selects the HTTP version.
                                        type: string
                                      scheme:
                                        description: The scheme is HTTP (default)
                                          or HTTPS.
                                        type: string
                                    required:
                                    - port
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  initialDelaySeconds:
                                    description: Probing starts after this delay.
                                    format: int32
                                    type: integer
                                  periodSeconds:
                                    description: The probe repeats at this interval.
                                    format: int32
                                    type: integer
                                  successThreshold:
                                    description: The probe passes after this many
                                      consecutive successes.
                                    format: int32
                                    type: integer
                                  tcpSocket:
                                    description: This opens a TCP connection.
                                    properties:
                                      host:
                                        description: The host defaults to the pod's
                                          IP.
                                        type: string
                                      port:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        description: This is a port number or name.
                                        x-kubernetes-int-or-string: true
                                    required:
                                    - port
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  terminationGracePeriodSeconds:
                                    description: The container has this long to exit
                                      after the probe fails.
                                    format: int64
                                    type: integer
                                  timeoutSeconds:
                                    description: Each attempt may take this long.
                                    format: int32
                                    type: integer
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              stdin:
                                description: Stdin keeps standard input open.
                                type: boolean
                              stdinOnce:
                                description: StdinOnce closes stdin after the first
                                  client detaches.
                                type: boolean
                              terminationMessagePath:
                                description: TerminationMessagePath is the file for
                                  the exit message.
                                type: string
                              terminationMessagePolicy:
                                description: TerminationMessagePolicy is File or FallbackToLogsOnError.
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
                                      description: The device appears at this path.
                                      type: string
                                    name:
                                      description: This names the volume.
                                      type: string
                                  required:
                                  - devicePath
                                  - name
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                              volumeMounts:
                                description: VolumeMounts lists the volumes to mount.
                                items:
                                  properties:
                                    bindMountOptions:
                                      description: Each option is noexec, nodev or
                                        nosuid.
                                      items:
                                        type: string
                                      type: array
                                    mountPath:
                                      description: The volume is mounted at this path.
                                      type: string
                                    mountPropagation:
                                      description: The mode is None, HostToContainer
                                        or Bidirectional.
                                      type: string
                                    name:
                                      description: This names the volume.
                                      type: string
                                    readOnly:
                                      description: If true, the mount is read-only.
                                      type: boolean
                                    recursiveReadOnly:
                                      description: This makes submounts read-only.
                                        It is Disabled, IfPossible or Enabled.
                                      type: string
                                    subPath:
                                      description: This path is mounted instead of
                                        the volume's root.
                                      type: string
                                    subPathExpr:
                                      description: This is like subPath, but expands
                                        $(NAME) variables.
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
                                      description: Name is the declared name of the
                                        workspace.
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
                                  description: The container uses these resource claims.
                                  items:
                                    properties:
                                      name:
                                        description: This names a resource claim of
                                          the pod.
                                        type: string
                                      request:
                                        description: 'This selects one request of
                                          the claim (default: all).'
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
                            env:
                              description: Env sets variables that a step can override
                                by name.
                              items:
                                properties:
                                  name:
                                    description: This names the variable.
                                    type: string
                                  value:
                                    description: The value may use earlier variables
                                      as $(NAME).
                                    type: string
                                  valueFrom:
                                    description: This selects a source for the value.
                                    properties:
                                      configMapKeyRef:
                                        description: This selects a ConfigMap key.
                                        properties:
                                          key:
                                            description: This selects the key.
                                            type: string
                                          name:
                                            description: This names the object.
                                            type: string
                                          optional:
                                            description: If true, the source may be
                                              missing.
                                            type: boolean
                                        required:
                                        - key
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      fieldRef:
                                        description: This selects a pod field.
                                        properties:
                                          apiVersion:
                                            description: The path uses this version
                                              (default v1).
                                            type: string
                                          fieldPath:
                                            description: This selects a field, such
                                              as metadata.name.
                                            type: string
                                        required:
                                        - fieldPath
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      fileKeyRef:
                                        description: This selects a key of a file
                                          in a volume.
                                        properties:
                                          key:
                                            description: This selects the key.
                                            type: string
                                          optional:
                                            description: If true, the source may be
                                              missing.
                                            type: boolean
                                          path:
                                            description: This locates the file in
                                              the volume.
                                            type: string
                                          volumeName:
                                            description: This names the volume.
                                            type: string
                                        required:
                                        - key
                                        - path
                                        - volumeName
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      resourceFieldRef:
                                        description: This selects a container's request
                                          or limit.
                                        properties:
                                          containerName:
                                            description: 'This names the container
                                              (default: this container).'
                                            type: string
                                          divisor:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            description: The value is divided by this
                                              unit.
                                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                            x-kubernetes-int-or-string: true
                                          resource:
                                            description: This selects a resource,
                                              such as limits.cpu.
                                            type: string
                                        required:
                                        - resource
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      secretKeyRef:
                                        description: This selects a Secret key.
                                        properties:
                                          key:
                                            description: This selects the key.
                                            type: string
                                          name:
                                            description: This names the object.
                                            type: string
                                          optional:
                                            description: If true, the source may be
                                              missing.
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
                                    description: This imports all keys of a ConfigMap.
                                    properties:
                                      name:
                                        description: This names the object.
                                        type: string
                                      optional:
                                        description: If true, the source may be missing.
                                        type: boolean
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  prefix:
                                    description: This is prepended to each key.
                                    type: string
                                  secretRef:
                                    description: This imports all keys of a Secret.
                                    properties:
                                      name:
                                        description: This names the object.
                                        type: string
                                      optional:
                                        description: If true, the source may be missing.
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
                              description: SecurityContext sets defaults that a step
                                overrides per field.
                              properties:
                                allowPrivilegeEscalation:
                                  description: If true, a process can gain more privileges
                                    than its parent.
                                  type: boolean
                                appArmorProfile:
                                  description: This sets the AppArmor profile.
                                  properties:
                                    localhostProfile:
                                      description: This names the node's profile for
                                        type Localhost.
                                      type: string
                                    type:
                                      description: The type is Localhost, RuntimeDefault
                                        or Unconfined.
                                      type: string
                                  required:
                                  - type
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                capabilities:
                                  description: This adds or drops Linux capabilities.
                                  properties:
                                    add:
                                      description: These capabilities are granted.
                                      items:
                                        type: string
                                      type: array
                                    drop:
                                      description: These capabilities are removed.
                                        ALL removes every one.
                                      items:
                                        type: string
                                      type: array
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                cgroupOptions:
                                  description: This sets how the container's cgroup
                                    is mounted.
                                  properties:
                                    mountMode:
                                      description: The mode is ReadOnly or ReadWrite.
                                      enum:
                                      - ReadOnly
                                      - ReadWrite
                                      type: string
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                privileged:
                                  description: If true, the container has full access
                                    to the node.
                                  type: boolean
                                procMount:
                                  description: The /proc mount type is Default or
                                    Unmasked.
                                  type: string
                                readOnlyRootFilesystem:
                                  description: If true, the root file system is read-only.
                                  type: boolean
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
                                      description: This names the node's profile for
                                        type Localhost.
                                      type: string
                                    oci:
                                      description: This names a profile in a registry,
                                        for the type OCI.
                                      properties:
                                        baseProfile:
                                          description: The runtime permits only what
                                            this profile permits too.
                                          properties:
                                            localhostProfile:
                                              description: This names the node's profile
                                                for type Localhost.
                                              type: string
                                            type:
                                              description: The type is Localhost or
                                                RuntimeDefault.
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
                                          description: This is the profile's reference,
                                            with a digest.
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
                                windowsOptions:
                                  description: These apply only on Windows.
                                  properties:
                                    gmsaCredentialSpec:
                                      description: This embeds the GMSA credential
                                        spec.
                                      type: string
                                    gmsaCredentialSpecName:
                                      description: This names the GMSA credential
                                        spec.
                                      type: string
                                    hostProcess:
                                      description: If true, the container runs as
                                        a host process.
                                      type: boolean
                                    runAsUserName:
                                      description: Processes run as this user.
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
                                    description: The device appears at this path.
                                    type: string
                                  name:
                                    description: This names the volume.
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
                                    description: Each option is noexec, nodev or nosuid.
                                    items:
                                      type: string
                                    type: array
                                  mountPath:
                                    description: The volume is mounted at this path.
                                    type: string
                                  mountPropagation:
                                    description: The mode is None, HostToContainer
                                      or Bidirectional.
                                    type: string
                                  name:
                                    description: This names the volume.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  recursiveReadOnly:
                                    description: This makes submounts read-only. It
                                      is Disabled, IfPossible or Enabled.
                                    type: string
                                  subPath:
                                    description: This path is mounted instead of the
                                      volume's root.
                                    type: string
                                  subPathExpr:
                                    description: This is like subPath, but expands
                                      $(NAME) variables.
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
                            description: Step is a container that starts after the
                              previous step completes.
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
                                      description: ArtifactDeclaration declares one
                                        artifact.
                                      properties:
                                        description:
                                          description: Description documents the artifact.
                                          type: string
                                        mediaType:
                                          description: MediaType is the artifact's
                                            format.
                                          type: string
                                        name:
                                          description: Name identifies the artifact.
                                          type: string
                                        subject:
                                          description: Subject marks a task's main
                                            output.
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
                              command:
                                description: Command replaces the image's entrypoint.
                                  It cannot be set with script.
                                items:
                                  type: string
                                type: array
                              computeResources:
                                description: ComputeResources sets requests and limits.
                                properties:
                                  claims:
                                    description: The container uses these resource
                                      claims.
                                    items:
                                      properties:
                                        name:
                                          description: This names a resource claim
                                            of the pod.
                                          type: string
                                        request:
                                          description: 'This selects one request of
                                            the claim (default: all).'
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
                              displayName:
                                description: DisplayName is shown to users.
                                type: string
                              env:
                                description: Env sets environment variables.
                                items:
                                  properties:
                                    name:
                                      description: This names the variable.
                                      type: string
                                    value:
                                      description: The value may use earlier variables
                                        as $(NAME).
                                      type: string
                                    valueFrom:
                                      description: This selects a source for the value.
                                      properties:
                                        configMapKeyRef:
                                          description: This selects a ConfigMap key.
                                          properties:
                                            key:
                                              description: This selects the key.
                                              type: string
                                            name:
                                              description: This names the object.
                                              type: string
                                            optional:
                                              description: If true, the source may
                                                be missing.
                                              type: boolean
                                          required:
                                          - key
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        fieldRef:
                                          description: This selects a pod field.
                                          properties:
                                            apiVersion:
                                              description: The path uses this version
                                                (default v1).
                                              type: string
                                            fieldPath:
                                              description: This selects a field, such
                                                as metadata.name.
                                              type: string
                                          required:
                                          - fieldPath
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        fileKeyRef:
                                          description: This selects a key of a file
                                            in a volume.
                                          properties:
                                            key:
                                              description: This selects the key.
                                              type: string
                                            optional:
                                              description: If true, the source may
                                                be missing.
                                              type: boolean
                                            path:
                                              description: This locates the file in
                                                the volume.
                                              type: string
                                            volumeName:
                                              description: This names the volume.
                                              type: string
                                          required:
                                          - key
                                          - path
                                          - volumeName
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        resourceFieldRef:
                                          description: This selects a container's
                                            request or limit.
                                          properties:
                                            containerName:
                                              description: 'This names the container
                                                (default: this container).'
                                              type: string
                                            divisor:
                                              anyOf:
                                              - type: integer
                                              - type: string
                                              description: The value is divided by
                                                this unit.
                                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                              x-kubernetes-int-or-string: true
                                            resource:
                                              description: This selects a resource,
                                                such as limits.cpu.
                                              type: string
                                          required:
                                          - resource
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        secretKeyRef:
                                          description: This selects a Secret key.
                                          properties:
                                            key:
                                              description: This selects the key.
                                              type: string
                                            name:
                                              description: This names the object.
                                              type: string
                                            optional:
                                              description: If true, the source may
                                                be missing.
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
                                      description: This imports all keys of a ConfigMap.
                                      properties:
                                        name:
                                          description: This names the object.
                                          type: string
                                        optional:
                                          description: If true, the source may be
                                            missing.
                                          type: boolean
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    prefix:
                                      description: This is prepended to each key.
                                      type: string
                                    secretRef:
                                      description: This imports all keys of a Secret.
                                      properties:
                                        name:
                                          description: This names the object.
                                          type: string
                                        optional:
                                          description: If true, the source may be
                                            missing.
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
                                description: OnError is stopAndFail (default), continue,
                                  continueAndFail or a parameter reference.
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
                                    description: Name selects a StepAction in the
                                      run's namespace.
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
                                          description: Value is a string, or an array
                                            or object of strings.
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
                                description: 'Script runs instead of command. Without
                                  a #! line, it uses /bin/sh with set -e.'
                                type: string
                              securityContext:
                                description: SecurityContext sets the user and privileges.
                                properties:
                                  allowPrivilegeEscalation:
                                    description: If true, a process can gain more
                                      privileges than its parent.
                                    type: boolean
                                  appArmorProfile:
                                    description: This sets the AppArmor profile.
                                    properties:
                                      localhostProfile:
                                        description: This names the node's profile
                                          for type Localhost.
                                        type: string
                                      type:
                                        description: The type is Localhost, RuntimeDefault
                                          or Unconfined.
                                        type: string
                                    required:
                                    - type
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  capabilities:
                                    description: This adds or drops Linux capabilities.
                                    properties:
                                      add:
                                        description: These capabilities are granted.
                                        items:
                                          type: string
                                        type: array
                                      drop:
                                        description: These capabilities are removed.
                                          ALL removes every one.
                                        items:
                                          type: string
                                        type: array
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  cgroupOptions:
                                    description: This sets how the container's cgroup
                                      is mounted.
                                    properties:
                                      mountMode:
                                        description: The mode is ReadOnly or ReadWrite.
                                        enum:
                                        - ReadOnly
                                        - ReadWrite
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  privileged:
                                    description: If true, the container has full access
                                      to the node.
                                    type: boolean
                                  procMount:
                                    description: The /proc mount type is Default or
                                      Unmasked.
                                    type: string
                                  readOnlyRootFilesystem:
                                    description: If true, the root file system is
                                      read-only.
                                    type: boolean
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
                                        description: This names the node's profile
                                          for type Localhost.
                                        type: string
                                      oci:
                                        description: This names a profile in a registry,
                                          for the type OCI.
                                        properties:
                                          baseProfile:
                                            description: The runtime permits only
                                              what this profile permits too.
                                            properties:
                                              localhostProfile:
                                                description: This names the node's
                                                  profile for type Localhost.
                                                type: string
                                              type:
                                                description: The type is Localhost
                                                  or RuntimeDefault.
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
                                            description: This is the profile's reference,
                                              with a digest.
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
                                  windowsOptions:
                                    description: These apply only on Windows.
                                    properties:
                                      gmsaCredentialSpec:
                                        description: This embeds the GMSA credential
                                          spec.
                                        type: string
                                      gmsaCredentialSpecName:
                                        description: This names the GMSA credential
                                          spec.
                                        type: string
                                      hostProcess:
                                        description: If true, the container runs as
                                          a host process.
                                        type: boolean
                                      runAsUserName:
                                        description: Processes run as this user.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              stderrConfig:
                                description: StderrConfig copies standard error to
                                  a file.
                                properties:
                                  path:
                                    description: Path is the file to write, relative
                                      to workingDir unless absolute.
                                    type: string
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              stdoutConfig:
                                description: StdoutConfig copies standard output to
                                  a file.
                                properties:
                                  path:
                                    description: Path is the file to write, relative
                                      to workingDir unless absolute.
                                    type: string
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              timeout:
                                description: Timeout limits the step, such as 90s.
                                  The default is no limit.
                                pattern: ^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$
                                type: string
                              volumeDevices:
                                description: VolumeDevices lists the block devices
                                  to attach.
                                items:
                                  properties:
                                    devicePath:
                                      description: The device appears at this path.
                                      type: string
                                    name:
                                      description: This names the volume.
                                      type: string
                                  required:
                                  - devicePath
                                  - name
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                              volumeMounts:
                                description: VolumeMounts lists the volumes to mount.
                                items:
                                  properties:
                                    bindMountOptions:
                                      description: Each option is noexec, nodev or
                                        nosuid.
                                      items:
                                        type: string
                                      type: array
                                    mountPath:
                                      description: The volume is mounted at this path.
                                      type: string
                                    mountPropagation:
                                      description: The mode is None, HostToContainer
                                        or Bidirectional.
                                      type: string
                                    name:
                                      description: This names the volume.
                                      type: string
                                    readOnly:
                                      description: If true, the mount is read-only.
                                      type: boolean
                                    recursiveReadOnly:
                                      description: This makes submounts read-only.
                                        It is Disabled, IfPossible or Enabled.
                                      type: string
                                    subPath:
                                      description: This path is mounted instead of
                                        the volume's root.
                                      type: string
                                    subPathExpr:
                                      description: This is like subPath, but expands
                                        $(NAME) variables.
                                      type: string
                                  required:
                                  - mountPath
                                  - name
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                              when:
                                description: The step is skipped unless all of these
                                  expressions are true.
                                items:
                                  description: WhenExpression tests whether input
                                    is in a list of values, or evaluates CEL.
                                  properties:
                                    cel:
                                      description: CEL is an expression to use instead
                                        of input, operator and values. It requires
                                        enable-cel-in-whenexpression.
                                      type: string
                                    input:
                                      description: Input is the string to test. It
                                        may use variables.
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
                                      description: Name is the declared name of the
                                        workspace.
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
                                description: This mounts an AWS EBS disk.
                                properties:
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  partition:
                                    description: This selects a partition instead
                                      of the whole disk.
                                    format: int32
                                    type: integer
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  volumeID:
                                    description: This ID identifies the volume.
                                    type: string
                                required:
                                - volumeID
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              azureDisk:
                                description: This mounts an Azure disk.
                                properties:
                                  cachingMode:
                                    description: The mode is None, ReadOnly or ReadWrite.
                                    type: string
                                  diskName:
                                    description: This names the disk.
                                    type: string
                                  diskURI:
                                    description: This URI locates the disk.
                                    type: string
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  kind:
                                    description: The kind is Shared, Dedicated or
                                      Managed.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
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
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  secretName:
                                    description: This Secret holds the account and
                                      key.
                                    type: string
                                  shareName:
                                    description: This names the share.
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
                                    description: This lists the Ceph monitor addresses.
                                    items:
                                      type: string
                                    type: array
                                  path:
                                    description: This directory is mounted (default
                                      /).
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  secretFile:
                                    description: This file on the node holds the key.
                                    type: string
                                  secretRef:
                                    description: This Secret holds the credentials.
                                    properties:
                                      name:
                                        description: This names the object.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  user:
                                    description: This is the Ceph user (default admin).
                                    type: string
                                required:
                                - monitors
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              cinder:
                                description: This mounts a Cinder volume.
                                properties:
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  secretRef:
                                    description: This Secret holds the credentials.
                                    properties:
                                      name:
                                        description: This names the object.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  volumeID:
                                    description: This ID identifies the volume.
                                    type: string
                                required:
                                - volumeID
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              configMap:
                                description: This mounts a ConfigMap's keys as files.
                                properties:
                                  defaultMode:
                                    description: Files get these permissions by default
                                      (0644 if unset).
                                    format: int32
                                    type: integer
                                  defaultUser:
                                    description: This UID owns the files by default.
                                    format: int64
                                    type: integer
                                  items:
                                    description: Items map keys to files. If unset,
                                      all keys are mounted.
                                    items:
                                      properties:
                                        key:
                                          description: This selects the key.
                                          type: string
                                        mode:
                                          description: This overrides defaultMode
                                            for the file.
                                          format: int32
                                          type: integer
                                        path:
                                          description: The value is written to this
                                            file.
                                          type: string
                                        user:
                                          description: This UID owns the file, overriding
                                            defaultUser.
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
                                description: This mounts an ephemeral CSI volume.
                                properties:
                                  driver:
                                    description: This names the driver.
                                    type: string
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  nodePublishSecretRef:
                                    description: The driver uses this Secret to mount
                                      the volume.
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
                              downwardAPI:
                                description: This mounts pod fields as files.
                                properties:
                                  defaultMode:
                                    description: Files get these permissions by default
                                      (0644 if unset).
                                    format: int32
                                    type: integer
                                  defaultUser:
                                    description: This UID owns the files by default.
                                    format: int64
                                    type: integer
                                  items:
                                    description: Items map pod fields to files.
                                    items:
                                      properties:
                                        fieldRef:
                                          description: This selects a pod field.
                                          properties:
                                            apiVersion:
                                              description: The path uses this version
                                                (default v1).
                                              type: string
                                            fieldPath:
                                              description: This selects a field, such
                                                as metadata.name.
                                              type: string
                                          required:
                                          - fieldPath
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        mode:
                                          description: This overrides defaultMode
                                            for the file.
                                          format: int32
                                          type: integer
                                        path:
                                          description: The value is written to this
                                            file.
                                          type: string
                                        resourceFieldRef:
                                          description: This selects a container's
                                            request or limit.
                                          properties:
                                            containerName:
                                              description: 'This names the container
                                                (default: this container).'
                                              type: string
                                            divisor:
                                              anyOf:
                                              - type: integer
                                              - type: string
                                              description: The value is divided by
                                                this unit.
                                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                              x-kubernetes-int-or-string: true
                                            resource:
                                              description: This selects a resource,
                                                such as limits.cpu.
                                              type: string
                                          required:
                                          - resource
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        user:
                                          description: This UID owns the file, overriding
                                            defaultUser.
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
                                    description: Set this to Memory to use RAM instead
                                      of the node's disk.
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
                              ephemeral:
                                description: This PVC is created and deleted with
                                  the pod.
                                properties:
                                  volumeClaimTemplate:
                                    description: This defines the PVC to create.
                                    properties:
                                      metadata:
                                        description: Metadata is set on the created
                                          object.
                                        properties:
                                          annotations:
                                            additionalProperties:
                                              type: string
                                            description: Annotations hold data for
                                              tools.
                                            type: object
                                          creationTimestamp:
                                            description: This field is ignored.
                                            format: date-time
                                            nullable: true
                                            type: string
                                          finalizers:
                                            description: Finalizers must all be removed
                                              before the object is deleted.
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
                                            description: Each is ReadWriteOnce, ReadOnlyMany,
                                              ReadWriteMany or ReadWriteOncePod.
                                            items:
                                              type: string
                                            type: array
                                          dataSource:
                                            description: This snapshot or PVC populates
                                              the volume.
                                            properties:
                                              apiGroup:
                                                description: This is the object's
                                                  API group.
                                                type: string
                                              kind:
                                                description: This is the object's
                                                  kind.
                                                type: string
                                              name:
                                                description: This names the object.
                                                type: string
                                            required:
                                            - kind
                                            - name
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          dataSourceRef:
                                            description: This object populates the
                                              volume.
                                            properties:
                                              apiGroup:
                                                description: This is the object's
                                                  API group.
                                                type: string
                                              kind:
                                                description: This is the object's
                                                  kind.
                                                type: string
                                              name:
                                                description: This names the object.
                                                type: string
                                              namespace:
                                                description: This is the object's
                                                  namespace.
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
                                                description: Limits cap the volume's
                                                  size.
                                                type: object
                                              requests:
                                                additionalProperties:
                                                  anyOf:
                                                  - type: integer
                                                  - type: string
                                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                  x-kubernetes-int-or-string: true
                                                description: The storage request sets
                                                  the volume's size.
                                                type: object
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          selector:
                                            description: This selects eligible volumes
                                              by label.
                                            properties:
                                              matchExpressions:
                                                description: Labels must meet all
                                                  of these requirements.
                                                items:
                                                  properties:
                                                    key:
                                                      description: This names the
                                                        label.
                                                      type: string
                                                    operator:
                                                      description: The operator is
                                                        In, NotIn, Exists or DoesNotExist.
                                                      type: string
                                                    values:
                                                      description: The operator compares
                                                        with these values.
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
                                                description: Labels must have these
                                                  values.
                                                type: object
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          storageClassName:
                                            description: If unset, the default StorageClass
                                              is used.
                                            type: string
                                          volumeAttributesClassName:
                                            description: This class holds the mutable
                                              attributes.
                                            type: string
                                          volumeMode:
                                            description: The mode is Filesystem (default)
                                              or Block.
                                            type: string
                                          volumeName:
                                            description: The PVC binds to this volume.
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
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  lun:
                                    description: This is the logical unit number.
                                    format: int32
                                    type: integer
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  targetWWNs:
                                    description: These WWNs identify the targets.
                                    items:
                                      type: string
                                    type: array
                                  wwids:
                                    description: These IDs identify the volume instead
                                      of targetWWNs and lun.
                                    items:
                                      type: string
                                    type: array
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              flexVolume:
                                description: FlexVolume drivers are deprecated.
                                properties:
                                  driver:
                                    description: This names the driver.
                                    type: string
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  options:
                                    additionalProperties:
                                      type: string
                                    description: These are passed to the driver.
                                    type: object
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  secretRef:
                                    description: This Secret holds the credentials.
                                    properties:
                                      name:
                                        description: This names the object.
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
                                    description: This names the dataset.
                                    type: string
                                  datasetUUID:
                                    description: This ID identifies the dataset.
                                    type: string
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              gcePersistentDisk:
                                description: This mounts a Google Cloud disk.
                                properties:
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  partition:
                                    description: This selects a partition instead
                                      of the whole disk.
                                    format: int32
                                    type: integer
                                  pdName:
                                    description: This names the disk.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                required:
                                - pdName
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              gitRepo:
                                description: This clones a repository (deprecated).
                                properties:
                                  directory:
                                    description: The repository is cloned into this
                                      directory.
                                    type: string
                                  repository:
                                    description: This URL locates the repository.
                                    type: string
                                  revision:
                                    description: This commit is checked out.
                                    type: string
                                required:
                                - repository
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              glusterfs:
                                description: Gluster volumes are deprecated.
                                properties:
                                  endpoints:
                                    description: This Endpoints object lists the servers.
                                    type: string
                                  path:
                                    description: This names the volume.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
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
                                    description: This is a file or directory on the
                                      node.
                                    type: string
                                  type:
                                    description: This sets the kind of file to require
                                      or create. If unset, nothing is checked.
                                    type: string
                                required:
                                - path
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              image:
                                description: This mounts an image's files.
                                properties:
                                  pullPolicy:
                                    description: The policy is Always, IfNotPresent
                                      or Never.
                                    type: string
                                  reference:
                                    description: This names the image.
                                    type: string
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              iscsi:
                                description: This mounts an iSCSI unit.
                                properties:
                                  chapAuthDiscovery:
                                    description: If true, discovery uses CHAP.
                                    type: boolean
                                  chapAuthSession:
                                    description: If true, the session uses CHAP.
                                    type: boolean
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  initiatorName:
                                    description: This names the initiator.
                                    type: string
                                  iqn:
                                    description: This IQN identifies the target.
                                    type: string
                                  iscsiInterface:
                                    description: This names the iSCSI interface.
                                    type: string
                                  lun:
                                    description: This is the logical unit number.
                                    format: int32
                                    type: integer
                                  portals:
                                    description: These are additional target addresses.
                                    items:
                                      type: string
                                    type: array
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  secretRef:
                                    description: This Secret holds the credentials.
                                    properties:
                                      name:
                                        description: This names the object.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  targetPortal:
                                    description: This is the target's address.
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
                                    description: The server exports this directory.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  server:
                                    description: This is the server's name or address.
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
                                    description: This names the PVC.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                required:
                                - claimName
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              photonPersistentDisk:
                                description: Photon disks are deprecated.
                                properties:
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  pdID:
                                    description: This ID identifies the disk.
                                    type: string
                                required:
                                - pdID
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              portworxVolume:
                                description: This mounts a Portworx volume.
                                properties:
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  volumeID:
                                    description: This ID identifies the volume.
                                    type: string
                                required:
                                - volumeID
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              projected:
                                description: This combines sources in one directory.
                                properties:
                                  defaultMode:
                                    description: Files get these permissions by default
                                      (0644 if unset).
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
                                          description: This mounts trusted certificates
                                            as a file.
                                          properties:
                                            labelSelector:
                                              description: This filters the bundles
                                                of signerName.
                                              properties:
                                                matchExpressions:
                                                  description: Labels must meet all
                                                    of these requirements.
                                                  items:
                                                    properties:
                                                      key:
                                                        description: This names the
                                                          label.
                                                        type: string
                                                      operator:
                                                        description: The operator
                                                          is In, NotIn, Exists or
                                                          DoesNotExist.
                                                        type: string
                                                      values:
                                                        description: The operator
                                                          compares with these values.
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
                                                  description: Labels must have these
                                                    values.
                                                  type: object
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            name:
                                              description: This selects one bundle.
                                              type: string
                                            optional:
                                              description: If true, the source may
                                                be missing.
                                              type: boolean
                                            path:
                                              description: The bundle is written to
                                                this file.
                                              type: string
                                            signerName:
                                              description: This selects the bundles
                                                of a signer.
                                              type: string
                                            user:
                                              description: This UID owns the file,
                                                overriding defaultUser.
                                              format: int64
                                              type: integer
                                          required:
                                          - path
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        configMap:
                                          description: This mounts a ConfigMap's keys
                                            as files.
                                          properties:
                                            items:
                                              description: Items map keys to files.
                                                If unset, all keys are mounted.
                                              items:
                                                properties:
                                                  key:
                                                    description: This selects the
                                                      key.
                                                    type: string
                                                  mode:
                                                    description: This overrides defaultMode
                                                      for the file.
                                                    format: int32
                                                    type: integer
                                                  path:
                                                    description: The value is written
                                                      to this file.
                                                    type: string
                                                  user:
                                                    description: This UID owns the
                                                      file, overriding defaultUser.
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
                                              description: If true, the source may
                                                be missing.
                                              type: boolean
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        downwardAPI:
                                          description: This mounts pod fields as files.
                                          properties:
                                            items:
                                              description: Items map pod fields to
                                                files.
                                              items:
                                                properties:
                                                  fieldRef:
                                                    description: This selects a pod
                                                      field.
                                                    properties:
                                                      apiVersion:
                                                        description: The path uses
                                                          this version (default v1).
                                                        type: string
                                                      fieldPath:
                                                        description: This selects
                                                          a field, such as metadata.name.
                                                        type: string
                                                    required:
                                                    - fieldPath
                                                    type: object
                                                    x-kubernetes-preserve-unknown-fields: true
                                                  mode:
                                                    description: This overrides defaultMode
                                                      for the file.
                                                    format: int32
                                                    type: integer
                                                  path:
                                                    description: The value is written
                                                      to this file.
                                                    type: string
                                                  resourceFieldRef:
                                                    description: This selects a container's
                                                      request or limit.
                                                    properties:
                                                      containerName:
                                                        description: 'This names the
                                                          container (default: this
                                                          container).'
                                                        type: string
                                                      divisor:
                                                        anyOf:
                                                        - type: integer
                                                        - type: string
                                                        description: The value is
                                                          divided by this unit.
                                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                        x-kubernetes-int-or-string: true
                                                      resource:
                                                        description: This selects
                                                          a resource, such as limits.cpu.
                                                        type: string
                                                    required:
                                                    - resource
                                                    type: object
                                                    x-kubernetes-preserve-unknown-fields: true
                                                  user:
                                                    description: This UID owns the
                                                      file, overriding defaultUser.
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
                                          description: This mounts an automatically
                                            renewed key and certificate.
                                          properties:
                                            certificateChainPath:
                                              description: This file receives the
                                                certificates.
                                              type: string
                                            credentialBundlePath:
                                              description: This file receives the
                                                key and certificates.
                                              type: string
                                            keyPath:
                                              description: This file receives the
                                                key.
                                              type: string
                                            keyType:
                                              description: This selects the key type,
                                                such as ECDSAP256.
                                              type: string
                                            maxExpirationSeconds:
                                              description: This limits the certificate's
                                                lifetime.
                                              format: int32
                                              type: integer
                                            signerName:
                                              description: This signer issues the
                                                certificate.
                                              type: string
                                            user:
                                              description: This UID owns the file,
                                                overriding defaultUser.
                                              format: int64
                                              type: integer
                                            userAnnotations:
                                              additionalProperties:
                                                type: string
                                              description: These are passed to the
                                                signer.
                                              type: object
                                          required:
                                          - keyType
                                          - signerName
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        secret:
                                          description: This mounts a Secret's keys
                                            as files.
                                          properties:
                                            items:
                                              description: Items map keys to files.
                                                If unset, all keys are mounted.
                                              items:
                                                properties:
                                                  key:
                                                    description: This selects the
                                                      key.
                                                    type: string
                                                  mode:
                                                    description: This overrides defaultMode
                                                      for the file.
                                                    format: int32
                                                    type: integer
                                                  path:
                                                    description: The value is written
                                                      to this file.
                                                    type: string
                                                  user:
                                                    description: This UID owns the
                                                      file, overriding defaultUser.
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
                                              description: If true, the source may
                                                be missing.
                                              type: boolean
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        serviceAccountToken:
                                          description: This mounts a ServiceAccount
                                            token as a file.
                                          properties:
                                            audience:
                                              description: 'The token is for this
                                                audience (default: the API server).'
                                              type: string
                                            expirationSeconds:
                                              description: 'The token is valid for
                                                this long (default: one hour).'
                                              format: int64
                                              type: integer
                                            path:
                                              description: The token is written to
                                                this file.
                                              type: string
                                            user:
                                              description: This UID owns the file,
                                                overriding defaultUser.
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
                                    description: Access is mapped to this group.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  registry:
                                    description: This lists the registry addresses.
                                    type: string
                                  tenant:
                                    description: This tenant owns the volume.
                                    type: string
                                  user:
                                    description: Access is mapped to this user.
                                    type: string
                                  volume:
                                    description: This names the volume.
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
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  image:
                                    description: This names the RBD image.
                                    type: string
                                  keyring:
                                    description: This file on the node holds the key.
                                    type: string
                                  monitors:
                                    description: This lists the Ceph monitor addresses.
                                    items:
                                      type: string
                                    type: array
                                  pool:
                                    description: This names the pool (default rbd).
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  secretRef:
                                    description: This Secret holds the credentials.
                                    properties:
                                      name:
                                        description: This names the object.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  user:
                                    description: This is the Ceph user (default admin).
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
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  gateway:
                                    description: This is the gateway's address.
                                    type: string
                                  protectionDomain:
                                    description: This names the protection domain.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  secretRef:
                                    description: This Secret holds the credentials.
                                    properties:
                                      name:
                                        description: This names the object.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  sslEnabled:
                                    description: If true, the gateway connection uses
                                      TLS.
                                    type: boolean
                                  storageMode:
                                    description: The mode is ThickProvisioned or ThinProvisioned.
                                    type: string
                                  storagePool:
                                    description: This names the pool.
                                    type: string
                                  system:
                                    description: This names the storage system.
                                    type: string
                                  volumeName:
                                    description: This names the volume.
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
                                    description: Files get these permissions by default
                                      (0644 if unset).
                                    format: int32
                                    type: integer
                                  defaultUser:
                                    description: This UID owns the files by default.
                                    format: int64
                                    type: integer
                                  items:
                                    description: Items map keys to files. If unset,
                                      all keys are mounted.
                                    items:
                                      properties:
                                        key:
                                          description: This selects the key.
                                          type: string
                                        mode:
                                          description: This overrides defaultMode
                                            for the file.
                                          format: int32
                                          type: integer
                                        path:
                                          description: The value is written to this
                                            file.
                                          type: string
                                        user:
                                          description: This UID owns the file, overriding
                                            defaultUser.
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
                              storageos:
                                description: StorageOS volumes are deprecated.
                                properties:
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  secretRef:
                                    description: This Secret holds the credentials.
                                    properties:
                                      name:
                                        description: This names the object.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  volumeName:
                                    description: This names the volume.
                                    type: string
                                  volumeNamespace:
                                    description: This is the volume's namespace.
                                    type: string
                                required:
                                - volumeName
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              vsphereVolume:
                                description: This mounts a vSphere disk.
                                properties:
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  storagePolicyID:
                                    description: This ID identifies the storage policy.
                                    type: string
                                  storagePolicyName:
                                    description: This names the storage policy.
                                    type: string
                                  volumePath:
                                    description: This path locates the disk.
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
                          description: Workspaces declares the volumes that a run
                            binds.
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
                        rule: '!has(self.apiVersion) || self.apiVersion == "" || has(self.kind)
                          && self.kind != ""'
                    timeout:
                      description: Timeout limits each attempt, such as 90s or 1h30m.
                      type: string
                    when:
                      description: The task is skipped unless all of these expressions
                        are true.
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
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    workspaces:
                      description: Workspaces binds the pipeline's workspaces to the
                        task's workspaces.
                      items:
                        description: WorkspacePipelineTaskBinding passes a workspace
                          to a task.
                        properties:
                          name:
                            description: Name is the workspace's name in the task.
                            type: string
                          subPath:
                            description: SubPath is the subdirectory to mount. It
                              may use variables.
                            type: string
                          workspace:
                            description: Workspace is the workspace's name in the
                              pipeline. It defaults to the name field.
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
                    rule: '(has(self.taskRef) ? 1 : 0) + (has(self.taskSpec) ? 1 :
                      0) + (has(self.pipelineRef) ? 1 : 0) + (has(self.pipelineSpec)
                      ? 1 : 0) == 1'
                  - fieldPath: .onError
                    message: 'onError: continue cannot be combined with retries: remove
                      one of them'
                    rule: '!has(self.onError) || self.onError != ''continue'' || !has(self.retries)
                      || self.retries <= 0'
                type: array
                x-kubernetes-validations:
                - message: 'finally tasks run in parallel after all other tasks: remove
                    runAfter'
                  rule: self.all(t, !has(t.runAfter) || size(t.runAfter) == 0)
              params:
                description: Params declares the parameters.
                items:
                  description: ParamSpec declares a parameter.
                  properties:
                    default:
                      description: Default is the value used if none is passed. Without
                        it, the parameter is required.
                      x-kubernetes-preserve-unknown-fields: true
                    description:
                      description: Description documents the parameter.
                      type: string
                    enum:
                      description: Enum lists the allowed values. It requires enable-param-enum.
                      items:
                        type: string
                      type: array
                    name:
                      description: Name has letters, digits, _, - and dots, and starts
                        with a letter or _. An object parameter's name has no dots.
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
                      description: Type is string, array or object. If unset, it is
                        inferred from the default value, or else is string.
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
                      description: Value is a string, array or object that uses $(tasks.TASK.results.NAME).
                      x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - value
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              tasks:
                description: Tasks lists the tasks. Each waits for its runAfter tasks
                  and for the results that it uses.
                items:
                  description: PipelineTask is one task of a pipeline. It sets one
                    of taskRef, taskSpec, pipelineRef and pipelineSpec.
                  properties:
                    artifacts:
                      description: Artifacts binds input artifacts. It requires enable-artifacts.
                      properties:
                        inputs:
                          description: Inputs lists the bindings.
                          items:
                            description: ArtifactBinding names the source of a task's
                              input artifact.
                            properties:
                              from:
                                description: From is artifacts.inputs.NAME, or tasks.TASK.outputs.NAME,
                                  which waits for TASK.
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
                          description: Params lists array parameters. Each run gets
                            one element of each array.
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
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    name:
                      description: Name is a DNS label that is unique in the pipeline.
                      maxLength: 63
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                    onError:
                      description: OnError is stopAndFail (default), continue or a
                        parameter reference.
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
                      description: PipelineRef refers to a nested Pipeline. It requires
                        enable-api-fields=alpha.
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
                                description: Value is a string, or an array or object
                                  of strings.
                                x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            - value
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        resolver:
                          description: Resolver is cluster, git, http, bundles, hub
                            or a custom resolver.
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
                                description: Value is a string, or an array or object
                                  of strings.
                                x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            - value
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        resolver:
                          description: Resolver is cluster, git, http, bundles, hub
                            or a custom resolver.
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
                          description: Artifacts declares inputs and outputs. It requires
                            enable-artifacts.
                          properties:
                            inputs:
                              description: Inputs lists what the task uses.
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
                              description: Outputs lists what the task produces.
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
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        description:
                          description: Description documents the task.
                          type: string
                        displayName:
                          description: DisplayName is shown to users. It may use variables.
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
                              description: Annotations are set on the task's run and
                                override the PipelineRun's annotations.
                              type: object
                            labels:
                              additionalProperties:
                                type: string
                              description: Labels are set on the task's run and override
                                the PipelineRun's labels.
                              type: object
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        params:
                          description: Params declares the parameters.
                          items:
                            description: ParamSpec declares a parameter.
                            properties:
                              default:
                                description: Default is the value used if none is
                                  passed. Without it, the parameter is required.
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
                                description: Name has letters, digits, _, - and dots,
                                  and starts with a letter or _. An object parameter's
                                  name has no dots.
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
                                  it is inferred from the default value, or else is
                                  string.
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
                                description: Type is string (default), array or object.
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
                          description: Sidecars run alongside the steps and stop after
                            the last step.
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
                                description: ComputeResources sets requests and limits.
                                properties:
                                  claims:
                                    description: The container uses these resource
                                      claims.
                                    items:
                                      properties:
                                        name:
                                          description: This names a resource claim
                                            of the pod.
                                          type: string
                                        request:
                                          description: 'This selects one request of
                                            the claim (default: all).'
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
                              env:
                                description: Env sets environment variables.
                                items:
                                  properties:
                                    name:
                                      description: This names the variable.
                                      type: string
                                    value:
                                      description: The value may use earlier variables
                                        as $(NAME).
                                      type: string
                                    valueFrom:
                                      description: This selects a source for the value.
                                      properties:
                                        configMapKeyRef:
                                          description: This selects a ConfigMap key.
                                          properties:
                                            key:
                                              description: This selects the key.
                                              type: string
                                            name:
                                              description: This names the object.
                                              type: string
                                            optional:
                                              description: If true, the source may
                                                be missing.
                                              type: boolean
                                          required:
                                          - key
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        fieldRef:
                                          description: This selects a pod field.
                                          properties:
                                            apiVersion:
                                              description: The path uses this version
                                                (default v1).
                                              type: string
                                            fieldPath:
                                              description: This selects a field, such
                                                as metadata.name.
                                              type: string
                                          required:
                                          - fieldPath
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        fileKeyRef:
                                          description: This selects a key of a file
                                            in a volume.
                                          properties:
                                            key:
                                              description: This selects the key.
                                              type: string
                                            optional:
                                              description: If true, the source may
                                                be missing.
                                              type: boolean
                                            path:
                                              description: This locates the file in
                                                the volume.
                                              type: string
                                            volumeName:
                                              description: This names the volume.
                                              type: string
                                          required:
                                          - key
                                          - path
                                          - volumeName
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        resourceFieldRef:
                                          description: This selects a container's
                                            request or limit.
                                          properties:
                                            containerName:
                                              description: 'This names the container
                                                (default: this container).'
                                              type: string
                                            divisor:
                                              anyOf:
                                              - type: integer
                                              - type: string
                                              description: The value is divided by
                                                this unit.
                                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                              x-kubernetes-int-or-string: true
                                            resource:
                                              description: This selects a resource,
                                                such as limits.cpu.
                                              type: string
                                          required:
                                          - resource
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        secretKeyRef:
                                          description: This selects a Secret key.
                                          properties:
                                            key:
                                              description: This selects the key.
                                              type: string
                                            name:
                                              description: This names the object.
                                              type: string
                                            optional:
                                              description: If true, the source may
                                                be missing.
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
                                      description: This imports all keys of a ConfigMap.
                                      properties:
                                        name:
                                          description: This names the object.
                                          type: string
                                        optional:
                                          description: If true, the source may be
                                            missing.
                                          type: boolean
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    prefix:
                                      description: This is prepended to each key.
                                      type: string
                                    secretRef:
                                      description: This imports all keys of a Secret.
                                      properties:
                                        name:
                                          description: This names the object.
                                          type: string
                                        optional:
                                          description: If true, the source may be
                                            missing.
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
                                    description: This hook runs after the container
                                      starts.
                                    properties:
                                      exec:
                                        description: This runs a command in the container.
                                        properties:
                                          command:
                                            description: The command runs without
                                              a shell.
                                            items:
                                              type: string
                                            type: array
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      httpGet:
                                        description: This sends an HTTP GET request.
                                        properties:
                                          host:
                                            description: The host defaults to the
                                              pod's IP.
                                            type: string
                                          httpHeaders:
                                            description: These headers are sent.
                                            items:
                                              properties:
                                                name:
                                                  description: This names the header.
                                                  type: string
                                                value:
                                                  description: This sets the value.
                                                  type: string
                                              required:
                                              - name
                                              - value
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                          path:
                                            description: This path is requested.
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            description: This is a port number or
                                              name.
                                            x-kubernetes-int-or-string: true
                                          protocol:
                                            description: This selects the HTTP version.
                                            type: string
                                          scheme:
                                            description: The scheme is HTTP (default)
                                              or HTTPS.
                                            type: string
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      sleep:
                                        description: This waits for a fixed time.
                                        properties:
                                          seconds:
                                            description: The hook waits this long.
                                            format: int64
                                            type: integer
                                        required:
                                        - seconds
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      tcpSocket:
                                        description: This opens a TCP connection.
                                        properties:
                                          host:
                                            description: The host defaults to the
                                              pod's IP.
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            description: This is a port number or
                                              name.
                                            x-kubernetes-int-or-string: true
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  preStop:
                                    description: This hook runs before the container
                                      is stopped.
                                    properties:
                                      exec:
                                        description: This runs a command in the container.
                                        properties:
                                          command:
                                            description: The command runs without
                                              a shell.
                                            items:
                                              type: string
                                            type: array
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      httpGet:
                                        description: This sends an HTTP GET request.
                                        properties:
                                          host:
                                            description: The host defaults to the
                                              pod's IP.
                                            type: string
                                          httpHeaders:
                                            description: These headers are sent.
                                            items:
                                              properties:
                                                name:
                                                  description: This names the header.
                                                  type: string
                                                value:
                                                  description: This sets the value.
                                                  type: string
                                              required:
                                              - name
                                              - value
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            type: array
                                          path:
                                            description: This path is requested.
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            description: This is a port number or
                                              name.
                                            x-kubernetes-int-or-string: true
                                          protocol:
                                            description: This selects the HTTP version.
                                            type: string
                                          scheme:
                                            description: The scheme is HTTP (default)
                                              or HTTPS.
                                            type: string
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      sleep:
                                        description: This waits for a fixed time.
                                        properties:
                                          seconds:
                                            description: The hook waits this long.
                                            format: int64
                                            type: integer
                                        required:
                                        - seconds
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      tcpSocket:
                                        description: This opens a TCP connection.
                                        properties:
                                          host:
                                            description: The host defaults to the
                                              pod's IP.
                                            type: string
                                          port:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            description: This is a port number or
                                              name.
                                            x-kubernetes-int-or-string: true
                                        required:
                                        - port
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  stopSignal:
                                    description: This signal stops the container.
                                    type: string
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              livenessProbe:
                                description: LivenessProbe restarts the sidecar if
                                  it fails.
                                properties:
                                  exec:
                                    description: This runs a command in the container.
                                    properties:
                                      command:
                                        description: The command runs without a shell.
                                        items:
                                          type: string
                                        type: array
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  failureThreshold:
                                    description: The probe fails after this many consecutive
                                      failures.
                                    format: int32
                                    type: integer
                                  grpc:
                                    description: This sends a gRPC health check.
                                    properties:
                                      mode:
                                        description: The mode is TLS or Plaintext
                                          (default).
                                        type: string
                                      port:
                                        description: This is the port number.
                                        format: int32
                                        type: integer
                                      service:
                                        description: The probe checks this service.
                                        type: string
                                    required:
                                    - port
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  httpGet:
                                    description: This sends an HTTP GET request.
                                    properties:
                                      host:
                                        description: The host defaults to the pod's
                                          IP.
                                        type: string
                                      httpHeaders:
                                        description: These headers are sent.
                                        items:
                                          properties:
                                            name:
                                              description: This names the header.
                                              type: string
                                            value:
                                              description: This sets the value.
                                              type: string
                                          required:
                                          - name
                                          - value
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      path:
                                        description: This path is requested.
                                        type: string
                                      port:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        description: This is a port number or name.
                                        x-kubernetes-int-or-string: true
                                      protocol:
                                        description: This selects the HTTP version.
                                        type: string
                                      scheme:
                                        description: The scheme is HTTP (default)
                                          or HTTPS.
                                        type: string
                                    required:
                                    - port
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  initialDelaySeconds:
                                    description: Probing starts after this delay.
                                    format: int32
                                    type: integer
                                  periodSeconds:
                                    description: The probe repeats at this interval.
                                    format: int32
                                    type: integer
                                  successThreshold:
                                    description: The probe passes after this many
                                      consecutive successes.
                                    format: int32
                                    type: integer
                                  tcpSocket:
                                    description: This opens a TCP connection.
                                    properties:
                                      host:
                                        description: The host defaults to the pod's
                                          IP.
                                        type: string
                                      port:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        description: This is a port number or name.
                                        x-kubernetes-int-or-string: true
                                    required:
                                    - port
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  terminationGracePeriodSeconds:
                                    description: The container has this long to exit
                                      after the probe fails.
                                    format: int64
                                    type: integer
                                  timeoutSeconds:
                                    description: Each attempt may take this long.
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
                                      description: This is the port number in the
                                        container.
                                      format: int32
                                      type: integer
                                    hostIP:
                                      description: The host port binds to this address.
                                      type: string
                                    hostPort:
                                      description: This node port forwards to the
                                        container.
                                      format: int32
                                      type: integer
                                    name:
                                      description: This names the object.
                                      type: string
                                    protocol:
                                      description: The protocol is TCP, UDP or SCTP.
                                      type: string
                                  required:
                                  - containerPort
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                              readinessProbe:
                                description: ReadinessProbe must pass before the first
                                  step starts.
                                properties:
                                  exec:
                                    description: This runs a command in the container.
                                    properties:
                                      command:
                                        description: The command runs without a shell.
                                        items:
                                          type: string
                                        type: array
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  failureThreshold:
                                    description: The probe fails after this many consecutive
                                      failures.
                                    format: int32
                                    type: integer
                                  grpc:
                                    description: This sends a gRPC health check.
                                    properties:
                                      mode:
                                        description: The mode is TLS or Plaintext
                                          (default).
                                        type: string
                                      port:
                                        description: This is the port number.
                                        format: int32
                                        type: integer
                                      service:
                                        description: The probe checks this service.
                                        type: string
                                    required:
                                    - port
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  httpGet:
                                    description: This sends an HTTP GET request.
                                    properties:
                                      host:
                                        description: The host defaults to the pod's
                                          IP.
                                        type: string
                                      httpHeaders:
                                        description: These headers are sent.
                                        items:
                                          properties:
                                            name:
                                              description: This names the header.
                                              type: string
                                            value:
                                              description: This sets the value.
                                              type: string
                                          required:
                                          - name
                                          - value
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      path:
                                        description: This path is requested.
                                        type: string
                                      port:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        description: This is a port number or name.
                                        x-kubernetes-int-or-string: true
                                      protocol:
                                        description: This selects the HTTP version.
                                        type: string
                                      scheme:
                                        description: The scheme is HTTP (default)
                                          or HTTPS.
                                        type: string
                                    required:
                                    - port
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  initialDelaySeconds:
                                    description: Probing starts after this delay.
                                    format: int32
                                    type: integer
                                  periodSeconds:
                                    description: The probe repeats at this interval.
                                    format: int32
                                    type: integer
                                  successThreshold:
                                    description: The probe passes after this many
                                      consecutive successes.
                                    format: int32
                                    type: integer
                                  tcpSocket:
                                    description: This opens a TCP connection.
                                    properties:
                                      host:
                                        description: The host defaults to the pod's
                                          IP.
                                        type: string
                                      port:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        description: This is a port number or name.
                                        x-kubernetes-int-or-string: true
                                    required:
                                    - port
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  terminationGracePeriodSeconds:
                                    description: The container has this long to exit
                                      after the probe fails.
                                    format: int64
                                    type: integer
                                  timeoutSeconds:
                                    description: Each attempt may take this long.
                                    format: int32
                                    type: integer
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              restartPolicy:
                                description: RestartPolicy is Always or unset. It
                                  needs enable-kubernetes-sidecar to take effect.
                                type: string
                              script:
                                description: 'Script runs instead of command. Without
                                  a #! line, it uses /bin/sh with set -e.'
                                type: string
                              securityContext:
                                description: SecurityContext sets the user and privileges.
                                properties:
                                  allowPrivilegeEscalation:
                                    description: If true, a process can gain more
                                      privileges than its parent.
                                    type: boolean
                                  appArmorProfile:
                                    description: This sets the AppArmor profile.
                                    properties:
                                      localhostProfile:
                                        description: This names the node's profile
                                          for type Localhost.
                                        type: string
                                      type:
                                        description: The type is Localhost, RuntimeDefault
                                          or Unconfined.
                                        type: string
                                    required:
                                    - type
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  capabilities:
                                    description: This adds or drops Linux capabilities.
                                    properties:
                                      add:
                                        description: These capabilities are granted.
                                        items:
                                          type: string
                                        type: array
                                      drop:
                                        description: These capabilities are removed.
                                          ALL removes every one.
                                        items:
                                          type: string
                                        type: array
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  cgroupOptions:
                                    description: This sets how the container's cgroup
                                      is mounted.
                                    properties:
                                      mountMode:
                                        description: The mode is ReadOnly or ReadWrite.
                                        enum:
                                        - ReadOnly
                                        - ReadWrite
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  privileged:
                                    description: If true, the container has full access
                                      to the node.
                                    type: boolean
                                  procMount:
                                    description: The /proc mount type is Default or
                                      Unmasked.
                                    type: string
                                  readOnlyRootFilesystem:
                                    description: If true, the root file system is
                                      read-only.
                                    type: boolean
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
                                        description: This names the node's profile
                                          for type Localhost.
                                        type: string
                                      oci:
                                        description: This names a profile in a registry,
                                          for the type OCI.
                                        properties:
                                          baseProfile:
                                            description: The runtime permits only
                                              what this profile permits too.
                                            properties:
                                              localhostProfile:
                                                description: This names the node's
                                                  profile for type Localhost.
                                                type: string
                                              type:
                                                description: The type is Localhost
                                                  or RuntimeDefault.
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
                                            description: This is the profile's reference,
                                              with a digest.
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
                                  windowsOptions:
                                    description: These apply only on Windows.
                                    properties:
                                      gmsaCredentialSpec:
                                        description: This embeds the GMSA credential
                                          spec.
                                        type: string
                                      gmsaCredentialSpecName:
                                        description: This names the GMSA credential
                                          spec.
                                        type: string
                                      hostProcess:
                                        description: If true, the container runs as
                                          a host process.
                                        type: boolean
                                      runAsUserName:
                                        description: Processes run as this user.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              startupProbe:
                                description: StartupProbe must pass before the other
                                  probes start.
                                properties:
                                  exec:
                                    description: This runs a command in the container.
                                    properties:
                                      command:
                                        description: The command runs without a shell.
                                        items:
                                          type: string
                                        type: array
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  failureThreshold:
                                    description: The probe fails after this many consecutive
                                      failures.
                                    format: int32
                                    type: integer
                                  grpc:
                                    description: This sends a gRPC health check.
                                    properties:
                                      mode:
                                        description: The mode is TLS or Plaintext
                                          (default).
                                        type: string
                                      port:
                                        description: This is the port number.
                                        format: int32
                                        type: integer
                                      service:
                                        description: The probe checks this service.
                                        type: string
                                    required:
                                    - port
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  httpGet:
                                    description: This sends an HTTP GET request.
                                    properties:
                                      host:
                                        description: The host defaults to the pod's
                                          IP.
                                        type: string
                                      httpHeaders:
                                        description: These headers are sent.
                                        items:
                                          properties:
                                            name:
                                              description: This names the header.
                                              type: string
                                            value:
                                              description: This sets the value.
                                              type: string
                                          required:
                                          - name
                                          - value
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      path:
                                        description: This path is requested.
                                        type: string
                                      port:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        description: This is a port number or name.
                                        x-kubernetes-int-or-string: true
                                      protocol:
                                        description: This selects the HTTP version.
                                        type: string
                                      scheme:
                                        description: The scheme is HTTP (default)
                                          or HTTPS.
                                        type: string
                                    required:
                                    - port
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  initialDelaySeconds:
                                    description: Probing starts after this delay.
                                    format: int32
                                    type: integer
                                  periodSeconds:
                                    description: The probe repeats at this interval.
                                    format: int32
                                    type: integer
                                  successThreshold:
                                    description: The probe passes after this many
                                      consecutive successes.
                                    format: int32
                                    type: integer
                                  tcpSocket:
                                    description: This opens a TCP connection.
                                    properties:
                                      host:
                                        description: The host defaults to the pod's
                                          IP.
                                        type: string
                                      port:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        description: This is a port number or name.
                                        x-kubernetes-int-or-string: true
                                    required:
                                    - port
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  terminationGracePeriodSeconds:
                                    description: The container has this long to exit
                                      after the probe fails.
                                    format: int64
                                    type: integer
                                  timeoutSeconds:
                                    description: Each attempt may take this long.
                                    format: int32
                                    type: integer
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              stdin:
                                description: Stdin keeps standard input open.
                                type: boolean
                              stdinOnce:
                                description: StdinOnce closes stdin after the first
                                  client detaches.
                                type: boolean
                              terminationMessagePath:
                                description: TerminationMessagePath is the file for
                                  the exit message.
                                type: string
                              terminationMessagePolicy:
                                description: TerminationMessagePolicy is File or FallbackToLogsOnError.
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
                                      description: The device appears at this path.
                                      type: string
                                    name:
                                      description: This names the volume.
                                      type: string
                                  required:
                                  - devicePath
                                  - name
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                              volumeMounts:
                                description: VolumeMounts lists the volumes to mount.
                                items:
                                  properties:
                                    bindMountOptions:
                                      description: Each option is noexec, nodev or
                                        nosuid.
                                      items:
                                        type: string
                                      type: array
                                    mountPath:
                                      description: The volume is mounted at this path.
                                      type: string
                                    mountPropagation:
                                      description: The mode is None, HostToContainer
                                        or Bidirectional.
                                      type: string
                                    name:
                                      description: This names the volume.
                                      type: string
                                    readOnly:
                                      description: If true, the mount is read-only.
                                      type: boolean
                                    recursiveReadOnly:
                                      description: This makes submounts read-only.
                                        It is Disabled, IfPossible or Enabled.
                                      type: string
                                    subPath:
                                      description: This path is mounted instead of
                                        the volume's root.
                                      type: string
                                    subPathExpr:
                                      description: This is like subPath, but expands
                                        $(NAME) variables.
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
                                      description: Name is the declared name of the
                                        workspace.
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
                                  description: The container uses these resource claims.
                                  items:
                                    properties:
                                      name:
                                        description: This names a resource claim of
                                          the pod.
                                        type: string
                                      request:
                                        description: 'This selects one request of
                                          the claim (default: all).'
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
                            env:
                              description: Env sets variables that a step can override
                                by name.
                              items:
                                properties:
                                  name:
                                    description: This names the variable.
                                    type: string
                                  value:
                                    description: The value may use earlier variables
                                      as $(NAME).
                                    type: string
                                  valueFrom:
                                    description: This selects a source for the value.
                                    properties:
                                      configMapKeyRef:
                                        description: This selects a ConfigMap key.
                                        properties:
                                          key:
                                            description: This selects the key.
                                            type: string
                                          name:
                                            description: This names the object.
                                            type: string
                                          optional:
                                            description: If true, the source may be
                                              missing.
                                            type: boolean
                                        required:
                                        - key
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      fieldRef:
                                        description: This selects a pod field.
                                        properties:
                                          apiVersion:
                                            description: The path uses this version
                                              (default v1).
                                            type: string
                                          fieldPath:
                                            description: This selects a field, such
                                              as metadata.name.
                                            type: string
                                        required:
                                        - fieldPath
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      fileKeyRef:
                                        description: This selects a key of a file
                                          in a volume.
                                        properties:
                                          key:
                                            description: This selects the key.
                                            type: string
                                          optional:
                                            description: If true, the source may be
                                              missing.
                                            type: boolean
                                          path:
                                            description: This locates the file in
                                              the volume.
                                            type: string
                                          volumeName:
                                            description: This names the volume.
                                            type: string
                                        required:
                                        - key
                                        - path
                                        - volumeName
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      resourceFieldRef:
                                        description: This selects a container's request
                                          or limit.
                                        properties:
                                          containerName:
                                            description: 'This names the container
                                              (default: this container).'
                                            type: string
                                          divisor:
                                            anyOf:
                                            - type: integer
                                            - type: string
                                            description: The value is divided by this
                                              unit.
                                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                            x-kubernetes-int-or-string: true
                                          resource:
                                            description: This selects a resource,
                                              such as limits.cpu.
                                            type: string
                                        required:
                                        - resource
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                      secretKeyRef:
                                        description: This selects a Secret key.
                                        properties:
                                          key:
                                            description: This selects the key.
                                            type: string
                                          name:
                                            description: This names the object.
                                            type: string
                                          optional:
                                            description: If true, the source may be
                                              missing.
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
                                    description: This imports all keys of a ConfigMap.
                                    properties:
                                      name:
                                        description: This names the object.
                                        type: string
                                      optional:
                                        description: If true, the source may be missing.
                                        type: boolean
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  prefix:
                                    description: This is prepended to each key.
                                    type: string
                                  secretRef:
                                    description: This imports all keys of a Secret.
                                    properties:
                                      name:
                                        description: This names the object.
                                        type: string
                                      optional:
                                        description: If true, the source may be missing.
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
                              description: SecurityContext sets defaults that a step
                                overrides per field.
                              properties:
                                allowPrivilegeEscalation:
                                  description: If true, a process can gain more privileges
                                    than its parent.
                                  type: boolean
                                appArmorProfile:
                                  description: This sets the AppArmor profile.
                                  properties:
                                    localhostProfile:
                                      description: This names the node's profile for
                                        type Localhost.
                                      type: string
                                    type:
                                      description: The type is Localhost, RuntimeDefault
                                        or Unconfined.
                                      type: string
                                  required:
                                  - type
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                capabilities:
                                  description: This adds or drops Linux capabilities.
                                  properties:
                                    add:
                                      description: These capabilities are granted.
                                      items:
                                        type: string
                                      type: array
                                    drop:
                                      description: These capabilities are removed.
                                        ALL removes every one.
                                      items:
                                        type: string
                                      type: array
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                cgroupOptions:
                                  description: This sets how the container's cgroup
                                    is mounted.
                                  properties:
                                    mountMode:
                                      description: The mode is ReadOnly or ReadWrite.
                                      enum:
                                      - ReadOnly
                                      - ReadWrite
                                      type: string
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                privileged:
                                  description: If true, the container has full access
                                    to the node.
                                  type: boolean
                                procMount:
                                  description: The /proc mount type is Default or
                                    Unmasked.
                                  type: string
                                readOnlyRootFilesystem:
                                  description: If true, the root file system is read-only.
                                  type: boolean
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
                                      description: This names the node's profile for
                                        type Localhost.
                                      type: string
                                    oci:
                                      description: This names a profile in a registry,
                                        for the type OCI.
                                      properties:
                                        baseProfile:
                                          description: The runtime permits only what
                                            this profile permits too.
                                          properties:
                                            localhostProfile:
                                              description: This names the node's profile
                                                for type Localhost.
                                              type: string
                                            type:
                                              description: The type is Localhost or
                                                RuntimeDefault.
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
                                          description: This is the profile's reference,
                                            with a digest.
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
                                windowsOptions:
                                  description: These apply only on Windows.
                                  properties:
                                    gmsaCredentialSpec:
                                      description: This embeds the GMSA credential
                                        spec.
                                      type: string
                                    gmsaCredentialSpecName:
                                      description: This names the GMSA credential
                                        spec.
                                      type: string
                                    hostProcess:
                                      description: If true, the container runs as
                                        a host process.
                                      type: boolean
                                    runAsUserName:
                                      description: Processes run as this user.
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
                                    description: The device appears at this path.
                                    type: string
                                  name:
                                    description: This names the volume.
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
                                    description: Each option is noexec, nodev or nosuid.
                                    items:
                                      type: string
                                    type: array
                                  mountPath:
                                    description: The volume is mounted at this path.
                                    type: string
                                  mountPropagation:
                                    description: The mode is None, HostToContainer
                                      or Bidirectional.
                                    type: string
                                  name:
                                    description: This names the volume.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  recursiveReadOnly:
                                    description: This makes submounts read-only. It
                                      is Disabled, IfPossible or Enabled.
                                    type: string
                                  subPath:
                                    description: This path is mounted instead of the
                                      volume's root.
                                    type: string
                                  subPathExpr:
                                    description: This is like subPath, but expands
                                      $(NAME) variables.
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
                            description: Step is a container that starts after the
                              previous step completes.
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
                                      description: ArtifactDeclaration declares one
                                        artifact.
                                      properties:
                                        description:
                                          description: Description documents the artifact.
                                          type: string
                                        mediaType:
                                          description: MediaType is the artifact's
                                            format.
                                          type: string
                                        name:
                                          description: Name identifies the artifact.
                                          type: string
                                        subject:
                                          description: Subject marks a task's main
                                            output.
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
                              command:
                                description: Command replaces the image's entrypoint.
                                  It cannot be set with script.
                                items:
                                  type: string
                                type: array
                              computeResources:
                                description: ComputeResources sets requests and limits.
                                properties:
                                  claims:
                                    description: The container uses these resource
                                      claims.
                                    items:
                                      properties:
                                        name:
                                          description: This names a resource claim
                                            of the pod.
                                          type: string
                                        request:
                                          description: 'This selects one request of
                                            the claim (default: all).'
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
                              displayName:
                                description: DisplayName is shown to users.
                                type: string
                              env:
                                description: Env sets environment variables.
                                items:
                                  properties:
                                    name:
                                      description: This names the variable.
                                      type: string
                                    value:
                                      description: The value may use earlier variables
                                        as $(NAME).
                                      type: string
                                    valueFrom:
                                      description: This selects a source for the value.
                                      properties:
                                        configMapKeyRef:
                                          description: This selects a ConfigMap key.
                                          properties:
                                            key:
                                              description: This selects the key.
                                              type: string
                                            name:
                                              description: This names the object.
                                              type: string
                                            optional:
                                              description: If true, the source may
                                                be missing.
                                              type: boolean
                                          required:
                                          - key
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        fieldRef:
                                          description: This selects a pod field.
                                          properties:
                                            apiVersion:
                                              description: The path uses this version
                                                (default v1).
                                              type: string
                                            fieldPath:
                                              description: This selects a field, such
                                                as metadata.name.
                                              type: string
                                          required:
                                          - fieldPath
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        fileKeyRef:
                                          description: This selects a key of a file
                                            in a volume.
                                          properties:
                                            key:
                                              description: This selects the key.
                                              type: string
                                            optional:
                                              description: If true, the source may
                                                be missing.
                                              type: boolean
                                            path:
                                              description: This locates the file in
                                                the volume.
                                              type: string
                                            volumeName:
                                              description: This names the volume.
                                              type: string
                                          required:
                                          - key
                                          - path
                                          - volumeName
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        resourceFieldRef:
                                          description: This selects a container's
                                            request or limit.
                                          properties:
                                            containerName:
                                              description: 'This names the container
                                                (default: this container).'
                                              type: string
                                            divisor:
                                              anyOf:
                                              - type: integer
                                              - type: string
                                              description: The value is divided by
                                                this unit.
                                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                              x-kubernetes-int-or-string: true
                                            resource:
                                              description: This selects a resource,
                                                such as limits.cpu.
                                              type: string
                                          required:
                                          - resource
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        secretKeyRef:
                                          description: This selects a Secret key.
                                          properties:
                                            key:
                                              description: This selects the key.
                                              type: string
                                            name:
                                              description: This names the object.
                                              type: string
                                            optional:
                                              description: If true, the source may
                                                be missing.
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
                                      description: This imports all keys of a ConfigMap.
                                      properties:
                                        name:
                                          description: This names the object.
                                          type: string
                                        optional:
                                          description: If true, the source may be
                                            missing.
                                          type: boolean
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    prefix:
                                      description: This is prepended to each key.
                                      type: string
                                    secretRef:
                                      description: This imports all keys of a Secret.
                                      properties:
                                        name:
                                          description: This names the object.
                                          type: string
                                        optional:
                                          description: If true, the source may be
                                            missing.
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
                                description: OnError is stopAndFail (default), continue,
                                  continueAndFail or a parameter reference.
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
                                    description: Name selects a StepAction in the
                                      run's namespace.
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
                                          description: Value is a string, or an array
                                            or object of strings.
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
                                description: 'Script runs instead of command. Without
                                  a #! line, it uses /bin/sh with set -e.'
                                type: string
                              securityContext:
                                description: SecurityContext sets the user and privileges.
                                properties:
                                  allowPrivilegeEscalation:
                                    description: If true, a process can gain more
                                      privileges than its parent.
                                    type: boolean
                                  appArmorProfile:
                                    description: This sets the AppArmor profile.
                                    properties:
                                      localhostProfile:
                                        description: This names the node's profile
                                          for type Localhost.
                                        type: string
                                      type:
                                        description: The type is Localhost, RuntimeDefault
                                          or Unconfined.
                                        type: string
                                    required:
                                    - type
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  capabilities:
                                    description: This adds or drops Linux capabilities.
                                    properties:
                                      add:
                                        description: These capabilities are granted.
                                        items:
                                          type: string
                                        type: array
                                      drop:
                                        description: These capabilities are removed.
                                          ALL removes every one.
                                        items:
                                          type: string
                                        type: array
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  cgroupOptions:
                                    description: This sets how the container's cgroup
                                      is mounted.
                                    properties:
                                      mountMode:
                                        description: The mode is ReadOnly or ReadWrite.
                                        enum:
                                        - ReadOnly
                                        - ReadWrite
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  privileged:
                                    description: If true, the container has full access
                                      to the node.
                                    type: boolean
                                  procMount:
                                    description: The /proc mount type is Default or
                                      Unmasked.
                                    type: string
                                  readOnlyRootFilesystem:
                                    description: If true, the root file system is
                                      read-only.
                                    type: boolean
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
                                        description: This names the node's profile
                                          for type Localhost.
                                        type: string
                                      oci:
                                        description: This names a profile in a registry,
                                          for the type OCI.
                                        properties:
                                          baseProfile:
                                            description: The runtime permits only
                                              what this profile permits too.
                                            properties:
                                              localhostProfile:
                                                description: This names the node's
                                                  profile for type Localhost.
                                                type: string
                                              type:
                                                description: The type is Localhost
                                                  or RuntimeDefault.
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
                                            description: This is the profile's reference,
                                              with a digest.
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
                                  windowsOptions:
                                    description: These apply only on Windows.
                                    properties:
                                      gmsaCredentialSpec:
                                        description: This embeds the GMSA credential
                                          spec.
                                        type: string
                                      gmsaCredentialSpecName:
                                        description: This names the GMSA credential
                                          spec.
                                        type: string
                                      hostProcess:
                                        description: If true, the container runs as
                                          a host process.
                                        type: boolean
                                      runAsUserName:
                                        description: Processes run as this user.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              stderrConfig:
                                description: StderrConfig copies standard error to
                                  a file.
                                properties:
                                  path:
                                    description: Path is the file to write, relative
                                      to workingDir unless absolute.
                                    type: string
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              stdoutConfig:
                                description: StdoutConfig copies standard output to
                                  a file.
                                properties:
                                  path:
                                    description: Path is the file to write, relative
                                      to workingDir unless absolute.
                                    type: string
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              timeout:
                                description: Timeout limits the step, such as 90s.
                                  The default is no limit.
                                pattern: ^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$
                                type: string
                              volumeDevices:
                                description: VolumeDevices lists the block devices
                                  to attach.
                                items:
                                  properties:
                                    devicePath:
                                      description: The device appears at this path.
                                      type: string
                                    name:
                                      description: This names the volume.
                                      type: string
                                  required:
                                  - devicePath
                                  - name
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                              volumeMounts:
                                description: VolumeMounts lists the volumes to mount.
                                items:
                                  properties:
                                    bindMountOptions:
                                      description: Each option is noexec, nodev or
                                        nosuid.
                                      items:
                                        type: string
                                      type: array
                                    mountPath:
                                      description: The volume is mounted at this path.
                                      type: string
                                    mountPropagation:
                                      description: The mode is None, HostToContainer
                                        or Bidirectional.
                                      type: string
                                    name:
                                      description: This names the volume.
                                      type: string
                                    readOnly:
                                      description: If true, the mount is read-only.
                                      type: boolean
                                    recursiveReadOnly:
                                      description: This makes submounts read-only.
                                        It is Disabled, IfPossible or Enabled.
                                      type: string
                                    subPath:
                                      description: This path is mounted instead of
                                        the volume's root.
                                      type: string
                                    subPathExpr:
                                      description: This is like subPath, but expands
                                        $(NAME) variables.
                                      type: string
                                  required:
                                  - mountPath
                                  - name
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                type: array
                              when:
                                description: The step is skipped unless all of these
                                  expressions are true.
                                items:
                                  description: WhenExpression tests whether input
                                    is in a list of values, or evaluates CEL.
                                  properties:
                                    cel:
                                      description: CEL is an expression to use instead
                                        of input, operator and values. It requires
                                        enable-cel-in-whenexpression.
                                      type: string
                                    input:
                                      description: Input is the string to test. It
                                        may use variables.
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
                                      description: Name is the declared name of the
                                        workspace.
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
                                description: This mounts an AWS EBS disk.
                                properties:
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  partition:
                                    description: This selects a partition instead
                                      of the whole disk.
                                    format: int32
                                    type: integer
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  volumeID:
                                    description: This ID identifies the volume.
                                    type: string
                                required:
                                - volumeID
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              azureDisk:
                                description: This mounts an Azure disk.
                                properties:
                                  cachingMode:
                                    description: The mode is None, ReadOnly or ReadWrite.
                                    type: string
                                  diskName:
                                    description: This names the disk.
                                    type: string
                                  diskURI:
                                    description: This URI locates the disk.
                                    type: string
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  kind:
                                    description: The kind is Shared, Dedicated or
                                      Managed.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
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
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  secretName:
                                    description: This Secret holds the account and
                                      key.
                                    type: string
                                  shareName:
                                    description: This names the share.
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
                                    description: This lists the Ceph monitor addresses.
                                    items:
                                      type: string
                                    type: array
                                  path:
                                    description: This directory is mounted (default
                                      /).
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  secretFile:
                                    description: This file on the node holds the key.
                                    type: string
                                  secretRef:
                                    description: This Secret holds the credentials.
                                    properties:
                                      name:
                                        description: This names the object.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  user:
                                    description: This is the Ceph user (default admin).
                                    type: string
                                required:
                                - monitors
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              cinder:
                                description: This mounts a Cinder volume.
                                properties:
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  secretRef:
                                    description: This Secret holds the credentials.
                                    properties:
                                      name:
                                        description: This names the object.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  volumeID:
                                    description: This ID identifies the volume.
                                    type: string
                                required:
                                - volumeID
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              configMap:
                                description: This mounts a ConfigMap's keys as files.
                                properties:
                                  defaultMode:
                                    description: Files get these permissions by default
                                      (0644 if unset).
                                    format: int32
                                    type: integer
                                  defaultUser:
                                    description: This UID owns the files by default.
                                    format: int64
                                    type: integer
                                  items:
                                    description: Items map keys to files. If unset,
                                      all keys are mounted.
                                    items:
                                      properties:
                                        key:
                                          description: This selects the key.
                                          type: string
                                        mode:
                                          description: This overrides defaultMode
                                            for the file.
                                          format: int32
                                          type: integer
                                        path:
                                          description: The value is written to this
                                            file.
                                          type: string
                                        user:
                                          description: This UID owns the file, overriding
                                            defaultUser.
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
                                description: This mounts an ephemeral CSI volume.
                                properties:
                                  driver:
                                    description: This names the driver.
                                    type: string
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  nodePublishSecretRef:
                                    description: The driver uses this Secret to mount
                                      the volume.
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
                              downwardAPI:
                                description: This mounts pod fields as files.
                                properties:
                                  defaultMode:
                                    description: Files get these permissions by default
                                      (0644 if unset).
                                    format: int32
                                    type: integer
                                  defaultUser:
                                    description: This UID owns the files by default.
                                    format: int64
                                    type: integer
                                  items:
                                    description: Items map pod fields to files.
                                    items:
                                      properties:
                                        fieldRef:
                                          description: This selects a pod field.
                                          properties:
                                            apiVersion:
                                              description: The path uses this version
                                                (default v1).
                                              type: string
                                            fieldPath:
                                              description: This selects a field, such
                                                as metadata.name.
                                              type: string
                                          required:
                                          - fieldPath
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        mode:
                                          description: This overrides defaultMode
                                            for the file.
                                          format: int32
                                          type: integer
                                        path:
                                          description: The value is written to this
                                            file.
                                          type: string
                                        resourceFieldRef:
                                          description: This selects a container's
                                            request or limit.
                                          properties:
                                            containerName:
                                              description: 'This names the container
                                                (default: this container).'
                                              type: string
                                            divisor:
                                              anyOf:
                                              - type: integer
                                              - type: string
                                              description: The value is divided by
                                                this unit.
                                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                              x-kubernetes-int-or-string: true
                                            resource:
                                              description: This selects a resource,
                                                such as limits.cpu.
                                              type: string
                                          required:
                                          - resource
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        user:
                                          description: This UID owns the file, overriding
                                            defaultUser.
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
                                    description: Set this to Memory to use RAM instead
                                      of the node's disk.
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
                              ephemeral:
                                description: This PVC is created and deleted with
                                  the pod.
                                properties:
                                  volumeClaimTemplate:
                                    description: This defines the PVC to create.
                                    properties:
                                      metadata:
                                        description: Metadata is set on the created
                                          object.
                                        properties:
                                          annotations:
                                            additionalProperties:
                                              type: string
                                            description: Annotations hold data for
                                              tools.
                                            type: object
                                          creationTimestamp:
                                            description: This field is ignored.
                                            format: date-time
                                            nullable: true
                                            type: string
                                          finalizers:
                                            description: Finalizers must all be removed
                                              before the object is deleted.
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
                                            description: Each is ReadWriteOnce, ReadOnlyMany,
                                              ReadWriteMany or ReadWriteOncePod.
                                            items:
                                              type: string
                                            type: array
                                          dataSource:
                                            description: This snapshot or PVC populates
                                              the volume.
                                            properties:
                                              apiGroup:
                                                description: This is the object's
                                                  API group.
                                                type: string
                                              kind:
                                                description: This is the object's
                                                  kind.
                                                type: string
                                              name:
                                                description: This names the object.
                                                type: string
                                            required:
                                            - kind
                                            - name
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          dataSourceRef:
                                            description: This object populates the
                                              volume.
                                            properties:
                                              apiGroup:
                                                description: This is the object's
                                                  API group.
                                                type: string
                                              kind:
                                                description: This is the object's
                                                  kind.
                                                type: string
                                              name:
                                                description: This names the object.
                                                type: string
                                              namespace:
                                                description: This is the object's
                                                  namespace.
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
                                                description: Limits cap the volume's
                                                  size.
                                                type: object
                                              requests:
                                                additionalProperties:
                                                  anyOf:
                                                  - type: integer
                                                  - type: string
                                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                  x-kubernetes-int-or-string: true
                                                description: The storage request sets
                                                  the volume's size.
                                                type: object
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          selector:
                                            description: This selects eligible volumes
                                              by label.
                                            properties:
                                              matchExpressions:
                                                description: Labels must meet all
                                                  of these requirements.
                                                items:
                                                  properties:
                                                    key:
                                                      description: This names the
                                                        label.
                                                      type: string
                                                    operator:
                                                      description: The operator is
                                                        In, NotIn, Exists or DoesNotExist.
                                                      type: string
                                                    values:
                                                      description: The operator compares
                                                        with these values.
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
                                                description: Labels must have these
                                                  values.
                                                type: object
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          storageClassName:
                                            description: If unset, the default StorageClass
                                              is used.
                                            type: string
                                          volumeAttributesClassName:
                                            description: This class holds the mutable
                                              attributes.
                                            type: string
                                          volumeMode:
                                            description: The mode is Filesystem (default)
                                              or Block.
                                            type: string
                                          volumeName:
                                            description: The PVC binds to this volume.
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
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  lun:
                                    description: This is the logical unit number.
                                    format: int32
                                    type: integer
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  targetWWNs:
                                    description: These WWNs identify the targets.
                                    items:
                                      type: string
                                    type: array
                                  wwids:
                                    description: These IDs identify the volume instead
                                      of targetWWNs and lun.
                                    items:
                                      type: string
                                    type: array
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              flexVolume:
                                description: FlexVolume drivers are deprecated.
                                properties:
                                  driver:
                                    description: This names the driver.
                                    type: string
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  options:
                                    additionalProperties:
                                      type: string
                                    description: These are passed to the driver.
                                    type: object
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  secretRef:
                                    description: This Secret holds the credentials.
                                    properties:
                                      name:
                                        description: This names the object.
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
                                    description: This names the dataset.
                                    type: string
                                  datasetUUID:
                                    description: This ID identifies the dataset.
                                    type: string
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              gcePersistentDisk:
                                description: This mounts a Google Cloud disk.
                                properties:
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  partition:
                                    description: This selects a partition instead
                                      of the whole disk.
                                    format: int32
                                    type: integer
                                  pdName:
                                    description: This names the disk.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                required:
                                - pdName
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              gitRepo:
                                description: This clones a repository (deprecated).
                                properties:
                                  directory:
                                    description: The repository is cloned into this
                                      directory.
                                    type: string
                                  repository:
                                    description: This URL locates the repository.
                                    type: string
                                  revision:
                                    description: This commit is checked out.
                                    type: string
                                required:
                                - repository
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              glusterfs:
                                description: Gluster volumes are deprecated.
                                properties:
                                  endpoints:
                                    description: This Endpoints object lists the servers.
                                    type: string
                                  path:
                                    description: This names the volume.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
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
                                    description: This is a file or directory on the
                                      node.
                                    type: string
                                  type:
                                    description: This sets the kind of file to require
                                      or create. If unset, nothing is checked.
                                    type: string
                                required:
                                - path
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              image:
                                description: This mounts an image's files.
                                properties:
                                  pullPolicy:
                                    description: The policy is Always, IfNotPresent
                                      or Never.
                                    type: string
                                  reference:
                                    description: This names the image.
                                    type: string
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              iscsi:
                                description: This mounts an iSCSI unit.
                                properties:
                                  chapAuthDiscovery:
                                    description: If true, discovery uses CHAP.
                                    type: boolean
                                  chapAuthSession:
                                    description: If true, the session uses CHAP.
                                    type: boolean
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  initiatorName:
                                    description: This names the initiator.
                                    type: string
                                  iqn:
                                    description: This IQN identifies the target.
                                    type: string
                                  iscsiInterface:
                                    description: This names the iSCSI interface.
                                    type: string
                                  lun:
                                    description: This is the logical unit number.
                                    format: int32
                                    type: integer
                                  portals:
                                    description: These are additional target addresses.
                                    items:
                                      type: string
                                    type: array
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  secretRef:
                                    description: This Secret holds the credentials.
                                    properties:
                                      name:
                                        description: This names the object.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  targetPortal:
                                    description: This is the target's address.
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
                                    description: The server exports this directory.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  server:
                                    description: This is the server's name or address.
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
                                    description: This names the PVC.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                required:
                                - claimName
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              photonPersistentDisk:
                                description: Photon disks are deprecated.
                                properties:
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  pdID:
                                    description: This ID identifies the disk.
                                    type: string
                                required:
                                - pdID
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              portworxVolume:
                                description: This mounts a Portworx volume.
                                properties:
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  volumeID:
                                    description: This ID identifies the volume.
                                    type: string
                                required:
                                - volumeID
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              projected:
                                description: This combines sources in one directory.
                                properties:
                                  defaultMode:
                                    description: Files get these permissions by default
                                      (0644 if unset).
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
                                          description: This mounts trusted certificates
                                            as a file.
                                          properties:
                                            labelSelector:
                                              description: This filters the bundles
                                                of signerName.
                                              properties:
                                                matchExpressions:
                                                  description: Labels must meet all
                                                    of these requirements.
                                                  items:
                                                    properties:
                                                      key:
                                                        description: This names the
                                                          label.
                                                        type: string
                                                      operator:
                                                        description: The operator
                                                          is In, NotIn, Exists or
                                                          DoesNotExist.
                                                        type: string
                                                      values:
                                                        description: The operator
                                                          compares with these values.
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
                                                  description: Labels must have these
                                                    values.
                                                  type: object
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                            name:
                                              description: This selects one bundle.
                                              type: string
                                            optional:
                                              description: If true, the source may
                                                be missing.
                                              type: boolean
                                            path:
                                              description: The bundle is written to
                                                this file.
                                              type: string
                                            signerName:
                                              description: This selects the bundles
                                                of a signer.
                                              type: string
                                            user:
                                              description: This UID owns the file,
                                                overriding defaultUser.
                                              format: int64
                                              type: integer
                                          required:
                                          - path
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        configMap:
                                          description: This mounts a ConfigMap's keys
                                            as files.
                                          properties:
                                            items:
                                              description: Items map keys to files.
                                                If unset, all keys are mounted.
                                              items:
                                                properties:
                                                  key:
                                                    description: This selects the
                                                      key.
                                                    type: string
                                                  mode:
                                                    description: This overrides defaultMode
                                                      for the file.
                                                    format: int32
                                                    type: integer
                                                  path:
                                                    description: The value is written
                                                      to this file.
                                                    type: string
                                                  user:
                                                    description: This UID owns the
                                                      file, overriding defaultUser.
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
                                              description: If true, the source may
                                                be missing.
                                              type: boolean
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        downwardAPI:
                                          description: This mounts pod fields as files.
                                          properties:
                                            items:
                                              description: Items map pod fields to
                                                files.
                                              items:
                                                properties:
                                                  fieldRef:
                                                    description: This selects a pod
                                                      field.
                                                    properties:
                                                      apiVersion:
                                                        description: The path uses
                                                          this version (default v1).
                                                        type: string
                                                      fieldPath:
                                                        description: This selects
                                                          a field, such as metadata.name.
                                                        type: string
                                                    required:
                                                    - fieldPath
                                                    type: object
                                                    x-kubernetes-preserve-unknown-fields: true
                                                  mode:
                                                    description: This overrides defaultMode
                                                      for the file.
                                                    format: int32
                                                    type: integer
                                                  path:
                                                    description: The value is written
                                                      to this file.
                                                    type: string
                                                  resourceFieldRef:
                                                    description: This selects a container's
                                                      request or limit.
                                                    properties:
                                                      containerName:
                                                        description: 'This names the
                                                          container (default: this
                                                          container).'
                                                        type: string
                                                      divisor:
                                                        anyOf:
                                                        - type: integer
                                                        - type: string
                                                        description: The value is
                                                          divided by this unit.
                                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                                        x-kubernetes-int-or-string: true
                                                      resource:
                                                        description: This selects
                                                          a resource, such as limits.cpu.
                                                        type: string
                                                    required:
                                                    - resource
                                                    type: object
                                                    x-kubernetes-preserve-unknown-fields: true
                                                  user:
                                                    description: This UID owns the
                                                      file, overriding defaultUser.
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
                                          description: This mounts an automatically
                                            renewed key and certificate.
                                          properties:
                                            certificateChainPath:
                                              description: This file receives the
                                                certificates.
                                              type: string
                                            credentialBundlePath:
                                              description: This file receives the
                                                key and certificates.
                                              type: string
                                            keyPath:
                                              description: This file receives the
                                                key.
                                              type: string
                                            keyType:
                                              description: This selects the key type,
                                                such as ECDSAP256.
                                              type: string
                                            maxExpirationSeconds:
                                              description: This limits the certificate's
                                                lifetime.
                                              format: int32
                                              type: integer
                                            signerName:
                                              description: This signer issues the
                                                certificate.
                                              type: string
                                            user:
                                              description: This UID owns the file,
                                                overriding defaultUser.
                                              format: int64
                                              type: integer
                                            userAnnotations:
                                              additionalProperties:
                                                type: string
                                              description: These are passed to the
                                                signer.
                                              type: object
                                          required:
                                          - keyType
                                          - signerName
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        secret:
                                          description: This mounts a Secret's keys
                                            as files.
                                          properties:
                                            items:
                                              description: Items map keys to files.
                                                If unset, all keys are mounted.
                                              items:
                                                properties:
                                                  key:
                                                    description: This selects the
                                                      key.
                                                    type: string
                                                  mode:
                                                    description: This overrides defaultMode
                                                      for the file.
                                                    format: int32
                                                    type: integer
                                                  path:
                                                    description: The value is written
                                                      to this file.
                                                    type: string
                                                  user:
                                                    description: This UID owns the
                                                      file, overriding defaultUser.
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
                                              description: If true, the source may
                                                be missing.
                                              type: boolean
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        serviceAccountToken:
                                          description: This mounts a ServiceAccount
                                            token as a file.
                                          properties:
                                            audience:
                                              description: 'The token is for this
                                                audience (default: the API server).'
                                              type: string
                                            expirationSeconds:
                                              description: 'The token is valid for
                                                this long (default: one hour).'
                                              format: int64
                                              type: integer
                                            path:
                                              description: The token is written to
                                                this file.
                                              type: string
                                            user:
                                              description: This UID owns the file,
                                                overriding defaultUser.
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
                                    description: Access is mapped to this group.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  registry:
                                    description: This lists the registry addresses.
                                    type: string
                                  tenant:
                                    description: This tenant owns the volume.
                                    type: string
                                  user:
                                    description: Access is mapped to this user.
                                    type: string
                                  volume:
                                    description: This names the volume.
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
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  image:
                                    description: This names the RBD image.
                                    type: string
                                  keyring:
                                    description: This file on the node holds the key.
                                    type: string
                                  monitors:
                                    description: This lists the Ceph monitor addresses.
                                    items:
                                      type: string
                                    type: array
                                  pool:
                                    description: This names the pool (default rbd).
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  secretRef:
                                    description: This Secret holds the credentials.
                                    properties:
                                      name:
                                        description: This names the object.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  user:
                                    description: This is the Ceph user (default admin).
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
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  gateway:
                                    description: This is the gateway's address.
                                    type: string
                                  protectionDomain:
                                    description: This names the protection domain.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  secretRef:
                                    description: This Secret holds the credentials.
                                    properties:
                                      name:
                                        description: This names the object.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  sslEnabled:
                                    description: If true, the gateway connection uses
                                      TLS.
                                    type: boolean
                                  storageMode:
                                    description: The mode is ThickProvisioned or ThinProvisioned.
                                    type: string
                                  storagePool:
                                    description: This names the pool.
                                    type: string
                                  system:
                                    description: This names the storage system.
                                    type: string
                                  volumeName:
                                    description: This names the volume.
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
                                    description: Files get these permissions by default
                                      (0644 if unset).
                                    format: int32
                                    type: integer
                                  defaultUser:
                                    description: This UID owns the files by default.
                                    format: int64
                                    type: integer
                                  items:
                                    description: Items map keys to files. If unset,
                                      all keys are mounted.
                                    items:
                                      properties:
                                        key:
                                          description: This selects the key.
                                          type: string
                                        mode:
                                          description: This overrides defaultMode
                                            for the file.
                                          format: int32
                                          type: integer
                                        path:
                                          description: The value is written to this
                                            file.
                                          type: string
                                        user:
                                          description: This UID owns the file, overriding
                                            defaultUser.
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
                              storageos:
                                description: StorageOS volumes are deprecated.
                                properties:
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  readOnly:
                                    description: If true, the mount is read-only.
                                    type: boolean
                                  secretRef:
                                    description: This Secret holds the credentials.
                                    properties:
                                      name:
                                        description: This names the object.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  volumeName:
                                    description: This names the volume.
                                    type: string
                                  volumeNamespace:
                                    description: This is the volume's namespace.
                                    type: string
                                required:
                                - volumeName
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              vsphereVolume:
                                description: This mounts a vSphere disk.
                                properties:
                                  fsType:
                                    description: This is the file system, such as
                                      ext4.
                                    type: string
                                  storagePolicyID:
                                    description: This ID identifies the storage policy.
                                    type: string
                                  storagePolicyName:
                                    description: This names the storage policy.
                                    type: string
                                  volumePath:
                                    description: This path locates the disk.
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
                          description: Workspaces declares the volumes that a run
                            binds.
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
                        rule: '!has(self.apiVersion) || self.apiVersion == "" || has(self.kind)
                          && self.kind != ""'
                    timeout:
                      description: Timeout limits each attempt, such as 90s or 1h30m.
                      type: string
                    when:
                      description: The task is skipped unless all of these expressions
                        are true.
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
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    workspaces:
                      description: Workspaces binds the pipeline's workspaces to the
                        task's workspaces.
                      items:
                        description: WorkspacePipelineTaskBinding passes a workspace
                          to a task.
                        properties:
                          name:
                            description: Name is the workspace's name in the task.
                            type: string
                          subPath:
                            description: SubPath is the subdirectory to mount. It
                              may use variables.
                            type: string
                          workspace:
                            description: Workspace is the workspace's name in the
                              pipeline. It defaults to the name field.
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
                    rule: '(has(self.taskRef) ? 1 : 0) + (has(self.taskSpec) ? 1 :
                      0) + (has(self.pipelineRef) ? 1 : 0) + (has(self.pipelineSpec)
                      ? 1 : 0) == 1'
                  - fieldPath: .onError
                    message: 'onError: continue cannot be combined with retries: remove
                      one of them'
                    rule: '!has(self.onError) || self.onError != ''continue'' || !has(self.retries)
                      || self.retries <= 0'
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
            x-kubernetes-validations:
            - fieldPath: .tasks
              message: a pipeline needs tasks
              reason: FieldValueRequired
              rule: has(self.tasks) || has(self.params) || has(self.description) ||
                has(self.workspaces) || has(self.results) || has(self.displayName)
                || has(self.finally)
            - fieldPath: .finally
              message: 'tasks must not be empty when finally is set: add a task, or
                move one from finally'
              rule: '!has(self.finally) || size(self.finally) == 0 || has(self.tasks)
                && size(self.tasks) > 0'
        type: object
    served: true
    storage: true
  - name: v1beta1
    schema:
      openAPIV3Schema:
        description: Pipeline defines a graph of tasks that run in dependency order.
          A PipelineRun executes it. Version v1beta1 is served for compatibility.
          See v1 for the field descriptions.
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
                      properties:
                        description:
                          type: string
                        mediaType:
                          type: string
                        name:
                          type: string
                        subject:
                          type: boolean
                        type:
                          type: string
                        value:
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  outputs:
                    items:
                      properties:
                        description:
                          type: string
                        from:
                          type: string
                        name:
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                type: object
                x-kubernetes-preserve-unknown-fields: true
              description:
                type: string
              displayName:
                type: string
              finally:
                items:
                  properties:
                    artifacts:
                      properties:
                        inputs:
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    description:
                      type: string
                    displayName:
                      type: string
                    matrix:
                      properties:
                        include:
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        params:
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    name:
                      type: string
                    onError:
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
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    retries:
                      type: integer
                    runAfter:
                      items:
                        type: string
                      type: array
                    taskRef:
                      properties:
                        apiVersion:
                          type: string
                        kind:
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
                    taskSpec:
                      properties:
                        apiVersion:
                          type: string
                        artifacts:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        description:
                          type: string
                        displayName:
                          type: string
                        kind:
                          type: string
                        metadata:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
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
                        sidecars:
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        spec:
                          nullable: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        stepTemplate:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        steps:
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        volumes:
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
                    timeout:
                      type: string
                    when:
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
                type: array
              params:
                items:
                  properties:
                    default:
                      x-kubernetes-preserve-unknown-fields: true
                    description:
                      type: string
                    enum:
                      items:
                        type: string
                      type: array
                    name:
                      type: string
                    properties:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type:
                      type: string
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              results:
                items:
                  properties:
                    description:
                      type: string
                    name:
                      type: string
                    type:
                      type: string
                    value:
                      x-kubernetes-preserve-unknown-fields: true
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              tasks:
                items:
                  properties:
                    artifacts:
                      properties:
                        inputs:
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    description:
                      type: string
                    displayName:
                      type: string
                    matrix:
                      properties:
                        include:
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        params:
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    name:
                      type: string
                    onError:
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
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    retries:
                      type: integer
                    runAfter:
                      items:
                        type: string
                      type: array
                    taskRef:
                      properties:
                        apiVersion:
                          type: string
                        kind:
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
                    taskSpec:
                      properties:
                        apiVersion:
                          type: string
                        artifacts:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        description:
                          type: string
                        displayName:
                          type: string
                        kind:
                          type: string
                        metadata:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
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
                        sidecars:
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        spec:
                          nullable: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        stepTemplate:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        steps:
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        volumes:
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
                    timeout:
                      type: string
                    when:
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
                type: array
              workspaces:
                items:
                  properties:
                    description:
                      type: string
                    name:
                      type: string
                    optional:
                      type: boolean
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
            type: object
            x-kubernetes-preserve-unknown-fields: true
        type: object
    served: true
    storage: false
