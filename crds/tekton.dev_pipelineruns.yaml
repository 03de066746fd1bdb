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
        description: 'PipelineRun executes a Pipeline once: it gives the pipeline
          its parameters and workspaces, makes a run for each task, and its status
          tells what came of them.'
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
            description: What to run, and with what.
            properties:
              managedBy:
                description: The controller that is to execute the run; this one when
                  left out or tekton.dev/pipeline. Cannot be changed.
                type: string
              params:
                description: Values for the parameters of the pipeline.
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
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              pipelineRef:
                description: The pipeline to run, by name or through a resolver. Excludes
                  pipelineSpec.
                properties:
                  apiVersion:
                    description: The group and version of the kind Pipeline; tekton.dev/v1
                      when left out.
                    type: string
                  name:
                    description: Name of a Pipeline in the namespace of the run.
                    type: string
                  params:
                    description: What the resolver is to fetch; each resolver names
                      its own parameters.
                    items:
                      description: Param gives a parameter its value.
                      properties:
                        name:
                          description: The declared name.
                          type: string
                        value:
                          description: A string, an array of strings or an object
                            of strings.
                          x-kubernetes-preserve-unknown-fields: true
                      required:
                      - name
                      - value
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  resolver:
                    description: 'Who fetches the definition: cluster, git, http,
                      bundles, hub or one of your own.'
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
                description: The pipeline to run, given here (pipeline.spec explains
                  all of its fields). Excludes pipelineRef.
                properties:
                  description:
                    description: What the pipeline is for, for people.
                    type: string
                  displayName:
                    description: A name for people; may hold $(params.<name>).
                    type: string
                  finally:
                    description: Tasks that run when the graph has ended, well or
                      not, all at once.
                    items:
                      description: 'PipelineTask is one node of the graph: which task
                        to run, with what, and when. Exactly one of taskRef, taskSpec,
                        pipelineRef and pipelineSpec is given.'
                      properties:
                        description:
                          description: What the task is for, for people.
                          type: string
                        displayName:
                          description: A name for people; may hold variables.
                          type: string
                        matrix:
                          description: Run the task once for each combination of some
                            parameters.
                          properties:
                            include:
                              description: Further combinations, and additions to
                                those of params that they match.
                              items:
                                description: MatrixInclude is one combination, or
                                  what to add to some.
                                properties:
                                  name:
                                    description: What the combination is for, for
                                      people.
                                    type: string
                                  params:
                                    description: String parameters. Those that are
                                      in the matrix too say which combinations the
                                      others are added to.
                                    items:
                                      description: Param gives a parameter its value.
                                      properties:
                                        name:
                                          description: The declared name.
                                          type: string
                                        value:
                                          description: A string, an array of strings
                                            or an object of strings.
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
                              description: Array parameters, of which each run takes
                                one element each.
                              items:
                                description: Param gives a parameter its value.
                                properties:
                                  name:
                                    description: The declared name.
                                    type: string
                                  value:
                                    description: A string, an array of strings or
                                      an object of strings.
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
                          description: What other tasks of the pipeline call this
                            one; a DNS label, unique in the pipeline.
                          maxLength: 63
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        onError:
                          description: 'What becomes of the pipeline when the task
                            fails: stopAndFail (when left out) or continue, or a reference
                            to a parameter.'
                          pattern: ^(|continue|stopAndFail|\$\(params.*)$
                          type: string
                        params:
                          description: Values for the parameters of the task.
                          items:
                            description: Param gives a parameter its value.
                            properties:
                              name:
                                description: The declared name.
                                type: string
                              value:
                                description: A string, an array of strings or an object
                                  of strings.
                                x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            - value
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        pipelineRef:
                          description: The Pipeline to run as a task, by name or through
                            a resolver. Needs the feature flag enable-api-fields=alpha.
                          properties:
                            apiVersion:
                              description: The group and version of the kind Pipeline;
                                tekton.dev/v1 when left out.
                              type: string
                            name:
                              description: Name of a Pipeline in the namespace of
                                the run.
                              type: string
                            params:
                              description: What the resolver is to fetch; each resolver
                                names its own parameters.
                              items:
                                description: Param gives a parameter its value.
                                properties:
                                  name:
                                    description: The declared name.
                                    type: string
                                  value:
                                    description: A string, an array of strings or
                                      an object of strings.
                                    x-kubernetes-preserve-unknown-fields: true
                                required:
                                - name
                                - value
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            resolver:
                              description: 'Who fetches the definition: cluster, git,
                                http, bundles, hub or one of your own.'
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        pipelineSpec:
                          description: The pipeline to run as a task, given here.
                            Needs the feature flag enable-api-fields=alpha.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        retries:
                          description: How often a failed run is tried again; 0 when
                            left out.
                          type: integer
                        runAfter:
                          description: Tasks that must have ended before this one
                            begins.
                          items:
                            type: string
                          type: array
                        taskRef:
                          description: The Task to run, by name or through a resolver;
                            or, by another kind and apiVersion, what a custom-task
                            controller is to run.
                          properties:
                            apiVersion:
                              description: The group and version of that kind; tekton.dev/v1
                                when left out.
                              type: string
                            kind:
                              description: Task when left out. In a Pipeline, another
                                kind makes the task a CustomRun.
                              type: string
                            name:
                              description: Name of a Task in the namespace of the
                                run.
                              type: string
                            params:
                              description: What the resolver is to fetch; each resolver
                                names its own parameters.
                              items:
                                description: Param gives a parameter its value.
                                properties:
                                  name:
                                    description: The declared name.
                                    type: string
                                  value:
                                    description: A string, an array of strings or
                                      an object of strings.
                                    x-kubernetes-preserve-unknown-fields: true
                                required:
                                - name
                                - value
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            resolver:
                              description: 'Who fetches the definition: cluster, git,
                                http, bundles, hub or one of your own.'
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
                          description: The task to run, given here.
                          properties:
                            apiVersion:
                              description: The group and version of a custom task;
                                none for a task of steps.
                              type: string
                            description:
                              description: What the task is for, for people.
                              type: string
                            displayName:
                              description: A name for people; may hold $(params.<name>).
                              type: string
                            kind:
                              description: The kind of a custom task; none for a task
                                of steps.
                              type: string
                            metadata:
                              description: Labels and annotations for the run that
                                is made.
                              properties:
                                annotations:
                                  additionalProperties:
                                    type: string
                                  description: Annotations, which win over those of
                                    the PipelineRun.
                                  type: object
                                labels:
                                  additionalProperties:
                                    type: string
                                  description: Labels, which win over those of the
                                    PipelineRun.
                                  type: object
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            params:
                              description: What a run may or must set.
                              items:
                                description: ParamSpec declares one parameter of a
                                  Task or StepAction.
                                properties:
                                  default:
                                    description: 'The value when a run gives none:
                                      a string, an array of strings or an object of
                                      strings. Without it the parameter must be given.'
                                    x-kubernetes-preserve-unknown-fields: true
                                  description:
                                    description: What the parameter is for, for people.
                                    type: string
                                  enum:
                                    description: The only values that are accepted.
                                      Needs the feature flag enable-param-enum.
                                    items:
                                      type: string
                                    type: array
                                  name:
                                    description: What the parameter is called in $(params.<name>).
                                      Letters, digits, "_", "-" and ".", beginning
                                      with a letter or "_"; object parameters without
                                      dots.
                                    type: string
                                  properties:
                                    additionalProperties:
                                      description: PropertySpec declares one key of
                                        an object.
                                      nullable: true
                                      properties:
                                        type:
                                          description: Always string.
                                          enum:
                                          - ""
                                          - string
                                          type: string
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    description: The keys of an object parameter.
                                    type: object
                                  type:
                                    description: string, array or object. Left out,
                                      it follows from the default, else it is string.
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
                              description: What the steps write to $(results.<name>.path).
                              items:
                                description: TaskResult declares one result of a Task.
                                properties:
                                  description:
                                    description: What the result is, for people.
                                    type: string
                                  name:
                                    description: What the result is called in $(results.<name>.path).
                                    pattern: ^([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$
                                    type: string
                                  properties:
                                    additionalProperties:
                                      description: PropertySpec declares one key of
                                        an object.
                                      nullable: true
                                      properties:
                                        type:
                                          description: Always string.
                                          enum:
                                          - ""
                                          - string
                                          type: string
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    description: The keys of an object result.
                                    type: object
                                  type:
                                    description: string, array or object; string when
                                      left out.
                                    enum:
                                    - ""
                                    - string
                                    - array
                                    - object
                                    type: string
                                  value:
                                    description: 'Take the value from a step: $(steps.<step>.results.<name>).'
                                    x-kubernetes-preserve-unknown-fields: true
                                required:
                                - name
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            sidecars:
                              description: Containers that run beside the steps and
                                are stopped after the last of them.
                              items:
                                description: Sidecar is a container that runs beside
                                  the steps.
                                properties:
                                  args:
                                    description: Further arguments.
                                    items:
                                      type: string
                                    type: array
                                  command:
                                    description: The program and its first arguments;
                                      the image's own when left out. Excludes script.
                                    items:
                                      type: string
                                    type: array
                                  computeResources:
                                    description: CPU, memory and other resources that
                                      the sidecar requests and may use.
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
                                    description: Environment variables.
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
                                    description: ConfigMaps and Secrets whose keys
                                      become environment variables.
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
                                    description: The image to run.
                                    type: string
                                  imagePullPolicy:
                                    description: Always, IfNotPresent or Never.
                                    type: string
                                  lifecycle:
                                    description: What to run after the container starts
                                      and before it stops.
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
                                    description: How to tell that the sidecar is alive;
                                      it is restarted when not.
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
                                    description: Names the container sidecar-<name>;
                                      a DNS label, unique in the task.
                                    type: string
                                  ports:
                                    description: Ports that the sidecar listens on.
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
                                    description: How to tell that the sidecar is ready;
                                      the first step waits for it.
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
                                    description: Always, or unset. It has no effect
                                      without enable-kubernetes-sidecar.
                                    type: string
                                  script:
                                    description: A text to run instead of a command;
                                      its first line may name the interpreter (#!),
                                      else it is /bin/sh with "set -e".
                                    type: string
                                  securityContext:
                                    description: User, privileges and the like of
                                      this container.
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
                                    description: How to tell that the sidecar has
                                      started; the other probes wait for it.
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
                                    description: Keep standard input open.
                                    type: boolean
                                  stdinOnce:
                                    description: Close standard input after the first
                                      client has gone.
                                    type: boolean
                                  terminationMessagePath:
                                    description: The file that the container may leave
                                      its last words in.
                                    type: string
                                  terminationMessagePolicy:
                                    description: 'Whether the end of the log may stand
                                      in for that file: File or FallbackToLogsOnError.'
                                    type: string
                                  tty:
                                    description: Give the container a terminal; needs
                                      stdin.
                                    type: boolean
                                  volumeDevices:
                                    description: Block devices that the sidecar sees.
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
                                    description: Where the sidecar sees volumes of
                                      the pod.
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
                                    description: The directory to start in.
                                    type: string
                                  workspaces:
                                    description: Workspaces that only the steps and
                                      sidecars that name them can see.
                                    items:
                                      description: |-
                                        WorkspaceUsage keeps a workspace to the steps and sidecars that name it.

                                        Its schema lets other fields pass, for the sake of mountpath: see UnmarshalJSON.
                                      properties:
                                        mountPath:
                                          description: Where this step or sidecar
                                            sees it; as declared when left out.
                                          type: string
                                        name:
                                          description: The declared name.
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
                              description: The spec of a custom task, in that controller's
                                own words.
                              nullable: true
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            stepTemplate:
                              description: Values that each step starts from and may
                                override.
                              properties:
                                args:
                                  description: The arguments of steps that give none.
                                  items:
                                    type: string
                                  type: array
                                command:
                                  description: The command of steps that give none.
                                  items:
                                    type: string
                                  type: array
                                computeResources:
                                  description: CPU, memory and other resources of
                                    steps that say nothing else.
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
                                  description: Environment variables; a step's own
                                    of the same name wins.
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
                                  description: ConfigMaps and Secrets whose keys become
                                    environment variables.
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
                                  description: The image of steps that name none.
                                  type: string
                                imagePullPolicy:
                                  description: Always, IfNotPresent or Never.
                                  type: string
                                securityContext:
                                  description: User, privileges and the like; a step's
                                    own fields win one by one.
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
                                  description: Block devices that each step sees.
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
                                  description: Where each step sees volumes of the
                                    pod.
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
                                  description: The directory that steps start in if
                                    they name none.
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            steps:
                              description: The containers to run, in this order, each
                                after the one before has ended well.
                              items:
                                description: Step is one container of a Task. It starts
                                  when the step before has ended.
                                properties:
                                  args:
                                    description: 'Further arguments. An array parameter
                                      may stand for several: $(params.<name>[*]).'
                                    items:
                                      type: string
                                    type: array
                                  command:
                                    description: The program and its first arguments;
                                      the image's own when left out. Excludes script.
                                    items:
                                      type: string
                                    type: array
                                  computeResources:
                                    description: CPU, memory and other resources that
                                      the step requests and may use.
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
                                    description: A name for people.
                                    type: string
                                  env:
                                    description: Environment variables.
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
                                    description: ConfigMaps and Secrets whose keys
                                      become environment variables.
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
                                    description: The image to run.
                                    type: string
                                  imagePullPolicy:
                                    description: Always, IfNotPresent or Never.
                                    type: string
                                  name:
                                    description: Names the container step-<name>;
                                      a DNS label, unique in the task.
                                    maxLength: 63
                                    pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$
                                    type: string
                                  onError:
                                    description: stopAndFail (when left out) or continue,
                                      or a reference to a parameter.
                                    pattern: ^(|continue|stopAndFail|\$\(params.*)$
                                    type: string
                                  params:
                                    description: Values for the parameters of that
                                      StepAction.
                                    items:
                                      description: Param gives a parameter its value.
                                      properties:
                                        name:
                                          description: The declared name.
                                          type: string
                                        value:
                                          description: A string, an array of strings
                                            or an object of strings.
                                          x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      - value
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  ref:
                                    description: The StepAction to run instead of
                                      an image given here.
                                    properties:
                                      name:
                                        description: Name of a StepAction in the namespace
                                          of the run.
                                        type: string
                                      params:
                                        description: What the resolver is to fetch;
                                          each resolver names its own parameters.
                                        items:
                                          description: Param gives a parameter its
                                            value.
                                          properties:
                                            name:
                                              description: The declared name.
                                              type: string
                                            value:
                                              description: A string, an array of strings
                                                or an object of strings.
                                              x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - name
                                          - value
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      resolver:
                                        description: 'Who fetches the definition:
                                          cluster, git, http, bundles, hub or one
                                          of your own.'
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  results:
                                    description: What the step writes to $(step.results.<name>.path).
                                    items:
                                      description: StepResult declares one result
                                        of a step.
                                      properties:
                                        description:
                                          description: What the result is, for people.
                                          type: string
                                        name:
                                          description: What the result is called in
                                            $(step.results.<name>.path).
                                          type: string
                                        properties:
                                          additionalProperties:
                                            description: PropertySpec declares one
                                              key of an object.
                                            nullable: true
                                            properties:
                                              type:
                                                description: Always string.
                                                enum:
                                                - ""
                                                - string
                                                type: string
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          description: The keys of an object result.
                                          type: object
                                        type:
                                          description: string, array or object; string
                                            when left out.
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
                                    description: A text to run instead of a command;
                                      its first line may name the interpreter (#!),
                                      else it is /bin/sh with "set -e".
                                    type: string
                                  securityContext:
                                    description: User, privileges and the like of
                                      this container.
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
                                    description: Where to copy what the step writes
                                      to standard error.
                                    properties:
                                      path:
                                        description: The file to write; a relative
                                          one is relative to the working directory.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  stdoutConfig:
                                    description: Where to copy what the step writes
                                      to standard output.
                                    properties:
                                      path:
                                        description: The file to write; a relative
                                          one is relative to the working directory.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  timeout:
                                    description: How long the step may take, such
                                      as 90s or 1h30m; no limit when left out.
                                    pattern: ^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$
                                    type: string
                                  volumeDevices:
                                    description: Block devices that the step sees.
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
                                    description: Where the step sees volumes of the
                                      pod.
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
                                    description: Run the step only if all of these
                                      hold; else it is skipped and the next one runs.
                                    items:
                                      description: 'WhenExpression is a condition:
                                        an input that is, or is not, one of some values;
                                        or an expression in CEL.'
                                      properties:
                                        cel:
                                          description: An expression instead of the
                                            other three. Needs the feature flag enable-cel-in-whenexpression.
                                          type: string
                                        input:
                                          description: The text to look for; may be
                                            a variable.
                                          type: string
                                        operator:
                                          description: in or notin.
                                          enum:
                                          - ""
                                          - in
                                          - notin
                                          type: string
                                        values:
                                          description: 'What to look among. An array
                                            parameter may stand for several: $(params.<name>[*]).'
                                          items:
                                            type: string
                                          type: array
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  workingDir:
                                    description: The directory to start in.
                                    type: string
                                  workspaces:
                                    description: Workspaces that only the steps and
                                      sidecars that name them can see.
                                    items:
                                      description: |-
                                        WorkspaceUsage keeps a workspace to the steps and sidecars that name it.

                                        Its schema lets other fields pass, for the sake of mountpath: see UnmarshalJSON.
                                      properties:
                                        mountPath:
                                          description: Where this step or sidecar
                                            sees it; as declared when left out.
                                          type: string
                                        name:
                                          description: The declared name.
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
                              description: Volumes of the pod that steps and sidecars
                                may mount.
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
                                    - lun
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
                                    - secretRef
                                    - system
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
                              description: Directories that a run must or may provide.
                              items:
                                description: WorkspaceDeclaration is a directory that
                                  a Task asks of whoever runs it.
                                properties:
                                  description:
                                    description: What the task expects to find there,
                                      or leaves there.
                                    type: string
                                  mountPath:
                                    description: Where the steps see it; /workspace/<name>
                                      when left out.
                                    type: string
                                  name:
                                    description: What the workspace is called in $(workspaces.<name>.path).
                                    type: string
                                  optional:
                                    description: A run may leave this workspace out;
                                      $(workspaces.<name>.bound) tells.
                                    type: boolean
                                  readOnly:
                                    description: Mount it without the right to write.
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
                          description: How long one attempt may take, such as 90s
                            or 1h30m.
                          type: string
                        when:
                          description: Run the task only if all of these hold; else
                            it is skipped.
                          items:
                            description: 'WhenExpression is a condition: an input
                              that is, or is not, one of some values; or an expression
                              in CEL.'
                            properties:
                              cel:
                                description: An expression instead of the other three.
                                  Needs the feature flag enable-cel-in-whenexpression.
                                type: string
                              input:
                                description: The text to look for; may be a variable.
                                type: string
                              operator:
                                description: in or notin.
                                enum:
                                - ""
                                - in
                                - notin
                                type: string
                              values:
                                description: 'What to look among. An array parameter
                                  may stand for several: $(params.<name>[*]).'
                                items:
                                  type: string
                                type: array
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        workspaces:
                          description: Which workspaces of the pipeline the task sees,
                            and under which names.
                          items:
                            description: WorkspacePipelineTaskBinding shows a task
                              a workspace of its pipeline.
                            properties:
                              name:
                                description: What the task calls the workspace.
                                type: string
                              subPath:
                                description: A directory of the volume to mount instead
                                  of its root; may hold variables.
                                type: string
                              workspace:
                                description: What the pipeline calls it; the same
                                  when left out.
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
                    description: What a run may or must set.
                    items:
                      description: ParamSpec declares one parameter of a Task or StepAction.
                      properties:
                        default:
                          description: 'The value when a run gives none: a string,
                            an array of strings or an object of strings. Without it
                            the parameter must be given.'
                          x-kubernetes-preserve-unknown-fields: true
                        description:
                          description: What the parameter is for, for people.
                          type: string
                        enum:
                          description: The only values that are accepted. Needs the
                            feature flag enable-param-enum.
                          items:
                            type: string
                          type: array
                        name:
                          description: What the parameter is called in $(params.<name>).
                            Letters, digits, "_", "-" and ".", beginning with a letter
                            or "_"; object parameters without dots.
                          type: string
                        properties:
                          additionalProperties:
                            description: PropertySpec declares one key of an object.
                            nullable: true
                            properties:
                              type:
                                description: Always string.
                                enum:
                                - ""
                                - string
                                type: string
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          description: The keys of an object parameter.
                          type: object
                        type:
                          description: string, array or object. Left out, it follows
                            from the default, else it is string.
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
                    description: What the run leaves, out of the results of its tasks.
                    items:
                      description: PipelineResult declares one result of a Pipeline.
                      properties:
                        description:
                          description: What the result is, for people.
                          type: string
                        name:
                          description: What the result is called in the status of
                            a run.
                          type: string
                        type:
                          description: string, array or object; string when left out.
                          enum:
                          - ""
                          - string
                          - array
                          - object
                          type: string
                        value:
                          description: 'Where the value comes from: text with $(tasks.<task>.results.<name>)
                            in it, or an array or object of such texts.'
                          x-kubernetes-preserve-unknown-fields: true
                      required:
                      - name
                      - value
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  tasks:
                    description: The graph. A task runs after those that it names
                      in runAfter and those whose results it refers to.
                    items:
                      description: 'PipelineTask is one node of the graph: which task
                        to run, with what, and when. Exactly one of taskRef, taskSpec,
                        pipelineRef and pipelineSpec is given.'
                      properties:
                        description:
                          description: What the task is for, for people.
                          type: string
                        displayName:
                          description: A name for people; may hold variables.
                          type: string
                        matrix:
                          description: Run the task once for each combination of some
                            parameters.
                          properties:
                            include:
                              description: Further combinations, and additions to
                                those of params that they match.
                              items:
                                description: MatrixInclude is one combination, or
                                  what to add to some.
                                properties:
                                  name:
                                    description: What the combination is for, for
                                      people.
                                    type: string
                                  params:
                                    description: String parameters. Those that are
                                      in the matrix too say which combinations the
                                      others are added to.
                                    items:
                                      description: Param gives a parameter its value.
                                      properties:
                                        name:
                                          description: The declared name.
                                          type: string
                                        value:
                                          description: A string, an array of strings
                                            or an object of strings.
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
                              description: Array parameters, of which each run takes
                                one element each.
                              items:
                                description: Param gives a parameter its value.
                                properties:
                                  name:
                                    description: The declared name.
                                    type: string
                                  value:
                                    description: A string, an array of strings or
                                      an object of strings.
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
                          description: What other tasks of the pipeline call this
                            one; a DNS label, unique in the pipeline.
                          maxLength: 63
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        onError:
                          description: 'What becomes of the pipeline when the task
                            fails: stopAndFail (when left out) or continue, or a reference
                            to a parameter.'
                          pattern: ^(|continue|stopAndFail|\$\(params.*)$
                          type: string
                        params:
                          description: Values for the parameters of the task.
                          items:
                            description: Param gives a parameter its value.
                            properties:
                              name:
                                description: The declared name.
                                type: string
                              value:
                                description: A string, an array of strings or an object
                                  of strings.
                                x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            - value
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        pipelineRef:
                          description: The Pipeline to run as a task, by name or through
                            a resolver. Needs the feature flag enable-api-fields=alpha.
                          properties:
                            apiVersion:
                              description: The group and version of the kind Pipeline;
                                tekton.dev/v1 when left out.
                              type: string
                            name:
                              description: Name of a Pipeline in the namespace of
                                the run.
                              type: string
                            params:
                              description: What the resolver is to fetch; each resolver
                                names its own parameters.
                              items:
                                description: Param gives a parameter its value.
                                properties:
                                  name:
                                    description: The declared name.
                                    type: string
                                  value:
                                    description: A string, an array of strings or
                                      an object of strings.
                                    x-kubernetes-preserve-unknown-fields: true
                                required:
                                - name
                                - value
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            resolver:
                              description: 'Who fetches the definition: cluster, git,
                                http, bundles, hub or one of your own.'
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        pipelineSpec:
                          description: The pipeline to run as a task, given here.
                            Needs the feature flag enable-api-fields=alpha.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        retries:
                          description: How often a failed run is tried again; 0 when
                            left out.
                          type: integer
                        runAfter:
                          description: Tasks that must have ended before this one
                            begins.
                          items:
                            type: string
                          type: array
                        taskRef:
                          description: The Task to run, by name or through a resolver;
                            or, by another kind and apiVersion, what a custom-task
                            controller is to run.
                          properties:
                            apiVersion:
                              description: The group and version of that kind; tekton.dev/v1
                                when left out.
                              type: string
                            kind:
                              description: Task when left out. In a Pipeline, another
                                kind makes the task a CustomRun.
                              type: string
                            name:
                              description: Name of a Task in the namespace of the
                                run.
                              type: string
                            params:
                              description: What the resolver is to fetch; each resolver
                                names its own parameters.
                              items:
                                description: Param gives a parameter its value.
                                properties:
                                  name:
                                    description: The declared name.
                                    type: string
                                  value:
                                    description: A string, an array of strings or
                                      an object of strings.
                                    x-kubernetes-preserve-unknown-fields: true
                                required:
                                - name
                                - value
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            resolver:
                              description: 'Who fetches the definition: cluster, git,
                                http, bundles, hub or one of your own.'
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
                          description: The task to run, given here.
                          properties:
                            apiVersion:
                              description: The group and version of a custom task;
                                none for a task of steps.
                              type: string
                            description:
                              description: What the task is for, for people.
                              type: string
                            displayName:
                              description: A name for people; may hold $(params.<name>).
                              type: string
                            kind:
                              description: The kind of a custom task; none for a task
                                of steps.
                              type: string
                            metadata:
                              description: Labels and annotations for the run that
                                is made.
                              properties:
                                annotations:
                                  additionalProperties:
                                    type: string
                                  description: Annotations, which win over those of
                                    the PipelineRun.
                                  type: object
                                labels:
                                  additionalProperties:
                                    type: string
                                  description: Labels, which win over those of the
                                    PipelineRun.
                                  type: object
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            params:
                              description: What a run may or must set.
                              items:
                                description: ParamSpec declares one parameter of a
                                  Task or StepAction.
                                properties:
                                  default:
                                    description: 'The value when a run gives none:
                                      a string, an array of strings or an object of
                                      strings. Without it the parameter must be given.'
                                    x-kubernetes-preserve-unknown-fields: true
                                  description:
                                    description: What the parameter is for, for people.
                                    type: string
                                  enum:
                                    description: The only values that are accepted.
                                      Needs the feature flag enable-param-enum.
                                    items:
                                      type: string
                                    type: array
                                  name:
                                    description: What the parameter is called in $(params.<name>).
                                      Letters, digits, "_", "-" and ".", beginning
                                      with a letter or "_"; object parameters without
                                      dots.
                                    type: string
                                  properties:
                                    additionalProperties:
                                      description: PropertySpec declares one key of
                                        an object.
                                      nullable: true
                                      properties:
                                        type:
                                          description: Always string.
                                          enum:
                                          - ""
                                          - string
                                          type: string
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    description: The keys of an object parameter.
                                    type: object
                                  type:
                                    description: string, array or object. Left out,
                                      it follows from the default, else it is string.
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
                              description: What the steps write to $(results.<name>.path).
                              items:
                                description: TaskResult declares one result of a Task.
                                properties:
                                  description:
                                    description: What the result is, for people.
                                    type: string
                                  name:
                                    description: What the result is called in $(results.<name>.path).
                                    pattern: ^([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$
                                    type: string
                                  properties:
                                    additionalProperties:
                                      description: PropertySpec declares one key of
                                        an object.
                                      nullable: true
                                      properties:
                                        type:
                                          description: Always string.
                                          enum:
                                          - ""
                                          - string
                                          type: string
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    description: The keys of an object result.
                                    type: object
                                  type:
                                    description: string, array or object; string when
                                      left out.
                                    enum:
                                    - ""
                                    - string
                                    - array
                                    - object
                                    type: string
                                  value:
                                    description: 'Take the value from a step: $(steps.<step>.results.<name>).'
                                    x-kubernetes-preserve-unknown-fields: true
                                required:
                                - name
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              type: array
                            sidecars:
                              description: Containers that run beside the steps and
                                are stopped after the last of them.
                              items:
                                description: Sidecar is a container that runs beside
                                  the steps.
                                properties:
                                  args:
                                    description: Further arguments.
                                    items:
                                      type: string
                                    type: array
                                  command:
                                    description: The program and its first arguments;
                                      the image's own when left out. Excludes script.
                                    items:
                                      type: string
                                    type: array
                                  computeResources:
                                    description: CPU, memory and other resources that
                                      the sidecar requests and may use.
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
                                    description: Environment variables.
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
                                    description: ConfigMaps and Secrets whose keys
                                      become environment variables.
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
                                    description: The image to run.
                                    type: string
                                  imagePullPolicy:
                                    description: Always, IfNotPresent or Never.
                                    type: string
                                  lifecycle:
                                    description: What to run after the container starts
                                      and before it stops.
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
                                    description: How to tell that the sidecar is alive;
                                      it is restarted when not.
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
                                    description: Names the container sidecar-<name>;
                                      a DNS label, unique in the task.
                                    type: string
                                  ports:
                                    description: Ports that the sidecar listens on.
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
                                    description: How to tell that the sidecar is ready;
                                      the first step waits for it.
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
                                    description: Always, or unset. It has no effect
                                      without enable-kubernetes-sidecar.
                                    type: string
                                  script:
                                    description: A text to run instead of a command;
                                      its first line may name the interpreter (#!),
                                      else it is /bin/sh with "set -e".
                                    type: string
                                  securityContext:
                                    description: User, privileges and the like of
                                      this container.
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
                                    description: How to tell that the sidecar has
                                      started; the other probes wait for it.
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
                                    description: Keep standard input open.
                                    type: boolean
                                  stdinOnce:
                                    description: Close standard input after the first
                                      client has gone.
                                    type: boolean
                                  terminationMessagePath:
                                    description: The file that the container may leave
                                      its last words in.
                                    type: string
                                  terminationMessagePolicy:
                                    description: 'Whether the end of the log may stand
                                      in for that file: File or FallbackToLogsOnError.'
                                    type: string
                                  tty:
                                    description: Give the container a terminal; needs
                                      stdin.
                                    type: boolean
                                  volumeDevices:
                                    description: Block devices that the sidecar sees.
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
                                    description: Where the sidecar sees volumes of
                                      the pod.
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
                                    description: The directory to start in.
                                    type: string
                                  workspaces:
                                    description: Workspaces that only the steps and
                                      sidecars that name them can see.
                                    items:
                                      description: |-
                                        WorkspaceUsage keeps a workspace to the steps and sidecars that name it.

                                        Its schema lets other fields pass, for the sake of mountpath: see UnmarshalJSON.
                                      properties:
                                        mountPath:
                                          description: Where this step or sidecar
                                            sees it; as declared when left out.
                                          type: string
                                        name:
                                          description: The declared name.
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
                              description: The spec of a custom task, in that controller's
                                own words.
                              nullable: true
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            stepTemplate:
                              description: Values that each step starts from and may
                                override.
                              properties:
                                args:
                                  description: The arguments of steps that give none.
                                  items:
                                    type: string
                                  type: array
                                command:
                                  description: The command of steps that give none.
                                  items:
                                    type: string
                                  type: array
                                computeResources:
                                  description: CPU, memory and other resources of
                                    steps that say nothing else.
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
                                  description: Environment variables; a step's own
                                    of the same name wins.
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
                                  description: ConfigMaps and Secrets whose keys become
                                    environment variables.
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
                                  description: The image of steps that name none.
                                  type: string
                                imagePullPolicy:
                                  description: Always, IfNotPresent or Never.
                                  type: string
                                securityContext:
                                  description: User, privileges and the like; a step's
                                    own fields win one by one.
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
                                  description: Block devices that each step sees.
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
                                  description: Where each step sees volumes of the
                                    pod.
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
                                  description: The directory that steps start in if
                                    they name none.
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            steps:
                              description: The containers to run, in this order, each
                                after the one before has ended well.
                              items:
                                description: Step is one container of a Task. It starts
                                  when the step before has ended.
                                properties:
                                  args:
                                    description: 'Further arguments. An array parameter
                                      may stand for several: $(params.<name>[*]).'
                                    items:
                                      type: string
                                    type: array
                                  command:
                                    description: The program and its first arguments;
                                      the image's own when left out. Excludes script.
                                    items:
                                      type: string
                                    type: array
                                  computeResources:
                                    description: CPU, memory and other resources that
                                      the step requests and may use.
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
                                    description: A name for people.
                                    type: string
                                  env:
                                    description: Environment variables.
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
                                    description: ConfigMaps and Secrets whose keys
                                      become environment variables.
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
                                    description: The image to run.
                                    type: string
                                  imagePullPolicy:
                                    description: Always, IfNotPresent or Never.
                                    type: string
                                  name:
                                    description: Names the container step-<name>;
                                      a DNS label, unique in the task.
                                    maxLength: 63
                                    pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$
                                    type: string
                                  onError:
                                    description: stopAndFail (when left out) or continue,
                                      or a reference to a parameter.
                                    pattern: ^(|continue|stopAndFail|\$\(params.*)$
                                    type: string
                                  params:
                                    description: Values for the parameters of that
                                      StepAction.
                                    items:
                                      description: Param gives a parameter its value.
                                      properties:
                                        name:
                                          description: The declared name.
                                          type: string
                                        value:
                                          description: A string, an array of strings
                                            or an object of strings.
                                          x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      - value
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  ref:
                                    description: The StepAction to run instead of
                                      an image given here.
                                    properties:
                                      name:
                                        description: Name of a StepAction in the namespace
                                          of the run.
                                        type: string
                                      params:
                                        description: What the resolver is to fetch;
                                          each resolver names its own parameters.
                                        items:
                                          description: Param gives a parameter its
                                            value.
                                          properties:
                                            name:
                                              description: The declared name.
                                              type: string
                                            value:
                                              description: A string, an array of strings
                                                or an object of strings.
                                              x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - name
                                          - value
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        type: array
                                      resolver:
                                        description: 'Who fetches the definition:
                                          cluster, git, http, bundles, hub or one
                                          of your own.'
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  results:
                                    description: What the step writes to $(step.results.<name>.path).
                                    items:
                                      description: StepResult declares one result
                                        of a step.
                                      properties:
                                        description:
                                          description: What the result is, for people.
                                          type: string
                                        name:
                                          description: What the result is called in
                                            $(step.results.<name>.path).
                                          type: string
                                        properties:
                                          additionalProperties:
                                            description: PropertySpec declares one
                                              key of an object.
                                            nullable: true
                                            properties:
                                              type:
                                                description: Always string.
                                                enum:
                                                - ""
                                                - string
                                                type: string
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                          description: The keys of an object result.
                                          type: object
                                        type:
                                          description: string, array or object; string
                                            when left out.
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
                                    description: A text to run instead of a command;
                                      its first line may name the interpreter (#!),
                                      else it is /bin/sh with "set -e".
                                    type: string
                                  securityContext:
                                    description: User, privileges and the like of
                                      this container.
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
                                    description: Where to copy what the step writes
                                      to standard error.
                                    properties:
                                      path:
                                        description: The file to write; a relative
                                          one is relative to the working directory.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  stdoutConfig:
                                    description: Where to copy what the step writes
                                      to standard output.
                                    properties:
                                      path:
                                        description: The file to write; a relative
                                          one is relative to the working directory.
                                        type: string
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  timeout:
                                    description: How long the step may take, such
                                      as 90s or 1h30m; no limit when left out.
                                    pattern: ^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$
                                    type: string
                                  volumeDevices:
                                    description: Block devices that the step sees.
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
                                    description: Where the step sees volumes of the
                                      pod.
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
                                    description: Run the step only if all of these
                                      hold; else it is skipped and the next one runs.
                                    items:
                                      description: 'WhenExpression is a condition:
                                        an input that is, or is not, one of some values;
                                        or an expression in CEL.'
                                      properties:
                                        cel:
                                          description: An expression instead of the
                                            other three. Needs the feature flag enable-cel-in-whenexpression.
                                          type: string
                                        input:
                                          description: The text to look for; may be
                                            a variable.
                                          type: string
                                        operator:
                                          description: in or notin.
                                          enum:
                                          - ""
                                          - in
                                          - notin
                                          type: string
                                        values:
                                          description: 'What to look among. An array
                                            parameter may stand for several: $(params.<name>[*]).'
                                          items:
                                            type: string
                                          type: array
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    type: array
                                  workingDir:
                                    description: The directory to start in.
                                    type: string
                                  workspaces:
                                    description: Workspaces that only the steps and
                                      sidecars that name them can see.
                                    items:
                                      description: |-
                                        WorkspaceUsage keeps a workspace to the steps and sidecars that name it.

                                        Its schema lets other fields pass, for the sake of mountpath: see UnmarshalJSON.
                                      properties:
                                        mountPath:
                                          description: Where this step or sidecar
                                            sees it; as declared when left out.
                                          type: string
                                        name:
                                          description: The declared name.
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
                              description: Volumes of the pod that steps and sidecars
                                may mount.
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
                                    - lun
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
                                    - secretRef
                                    - system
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
                              description: Directories that a run must or may provide.
                              items:
                                description: WorkspaceDeclaration is a directory that
                                  a Task asks of whoever runs it.
                                properties:
                                  description:
                                    description: What the task expects to find there,
                                      or leaves there.
                                    type: string
                                  mountPath:
                                    description: Where the steps see it; /workspace/<name>
                                      when left out.
                                    type: string
                                  name:
                                    description: What the workspace is called in $(workspaces.<name>.path).
                                    type: string
                                  optional:
                                    description: A run may leave this workspace out;
                                      $(workspaces.<name>.bound) tells.
                                    type: boolean
                                  readOnly:
                                    description: Mount it without the right to write.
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
                          description: How long one attempt may take, such as 90s
                            or 1h30m.
                          type: string
                        when:
                          description: Run the task only if all of these hold; else
                            it is skipped.
                          items:
                            description: 'WhenExpression is a condition: an input
                              that is, or is not, one of some values; or an expression
                              in CEL.'
                            properties:
                              cel:
                                description: An expression instead of the other three.
                                  Needs the feature flag enable-cel-in-whenexpression.
                                type: string
                              input:
                                description: The text to look for; may be a variable.
                                type: string
                              operator:
                                description: in or notin.
                                enum:
                                - ""
                                - in
                                - notin
                                type: string
                              values:
                                description: 'What to look among. An array parameter
                                  may stand for several: $(params.<name>[*]).'
                                items:
                                  type: string
                                type: array
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        workspaces:
                          description: Which workspaces of the pipeline the task sees,
                            and under which names.
                          items:
                            description: WorkspacePipelineTaskBinding shows a task
                              a workspace of its pipeline.
                            properties:
                              name:
                                description: What the task calls the workspace.
                                type: string
                              subPath:
                                description: A directory of the volume to mount instead
                                  of its root; may hold variables.
                                type: string
                              workspace:
                                description: What the pipeline calls it; the same
                                  when left out.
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
                    description: Volumes that a run must or may provide.
                    items:
                      description: PipelineWorkspaceDeclaration is a volume that a
                        Pipeline asks of whoever runs it.
                      properties:
                        description:
                          description: What the pipeline expects to find there, or
                            leaves there.
                          type: string
                        name:
                          description: What the tasks of the pipeline call the workspace.
                          type: string
                        optional:
                          description: A run may leave this workspace out; $(workspaces.<name>.bound)
                            tells.
                          type: boolean
                      required:
                      - name
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                type: object
                x-kubernetes-preserve-unknown-fields: true
              status:
                description: Cancelled stops everything; CancelledRunFinally stops
                  the tasks and runs those of finally; StoppedRunFinally starts no
                  more tasks, waits for those that run, and runs those of finally;
                  PipelineRunPending keeps the run from starting.
                enum:
                - ""
                - Cancelled
                - CancelledRunFinally
                - StoppedRunFinally
                - PipelineRunPending
                type: string
              taskRunSpecs:
                description: What the TaskRuns of single tasks get, over the template.
                items:
                  description: PipelineTaskRunSpec is what the TaskRuns of one task
                    get, over the template.
                  properties:
                    computeResources:
                      description: Resources of all steps together. Excludes stepSpecs.
                      properties:
                        claims:
                          description: Devices that the pod claims and the container
                            uses.
                          items:
                            properties:
                              name:
                                description: One of the claims of the pod.
                                type: string
                              request:
                                description: One of the requests of that claim; all
                                  when left out.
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
                          description: The most it may use.
                          type: object
                        requests:
                          additionalProperties:
                            anyOf:
                            - type: integer
                            - type: string
                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                            x-kubernetes-int-or-string: true
                          description: What it is sure to get.
                          type: object
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    metadata:
                      description: Labels and annotations of its TaskRuns.
                      properties:
                        annotations:
                          additionalProperties:
                            type: string
                          description: Annotations, which win over those of the PipelineRun.
                          type: object
                        labels:
                          additionalProperties:
                            type: string
                          description: Labels, which win over those of the PipelineRun.
                          type: object
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    pipelineTaskName:
                      description: The task, as the pipeline names it.
                      type: string
                    podTemplate:
                      description: What to add to its pods, or change of them; single
                        fields win over the template's.
                      properties:
                        affinity:
                          description: Which nodes the pod prefers or needs, and beside
                            which pods.
                          properties:
                            nodeAffinity:
                              description: Which nodes.
                              properties:
                                preferredDuringSchedulingIgnoredDuringExecution:
                                  description: Nodes that are preferred.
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
                                  description: Nodes that will do; no others.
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
                              description: Beside which pods.
                              properties:
                                preferredDuringSchedulingIgnoredDuringExecution:
                                  description: Pods that are preferred as neighbours.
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
                                  description: Pods that must be neighbours.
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
                              description: Apart from which pods.
                              properties:
                                preferredDuringSchedulingIgnoredDuringExecution:
                                  description: Pods to keep away from if possible.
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
                                  description: Pods to keep away from.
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
                          description: Whether the pod gets a token for the API server.
                          type: boolean
                        dnsConfig:
                          description: Name servers, search domains and options, added
                            to those of the policy.
                          properties:
                            nameservers:
                              description: Addresses of name servers.
                              items:
                                type: string
                              type: array
                            options:
                              description: Options of the resolver.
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
                              description: Domains to search.
                              items:
                                type: string
                              type: array
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        dnsPolicy:
                          description: ClusterFirst, ClusterFirstWithHostNet, Default
                            or None.
                          type: string
                        enableServiceLinks:
                          description: Whether the pod gets environment variables
                            about services.
                          type: boolean
                        env:
                          description: Environment variables of every container; they
                            win over those of the steps.
                          items:
                            properties:
                              name:
                                description: What the variable is called.
                                type: string
                              value:
                                description: Its value; may hold $(NAME) of variables
                                  before it.
                                type: string
                              valueFrom:
                                description: Where its value comes from.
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
                          description: Further lines of the pod's hosts file.
                          items:
                            properties:
                              hostnames:
                                description: The names.
                                items:
                                  type: string
                                type: array
                              ip:
                                description: The address.
                                type: string
                            required:
                            - ip
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        hostNetwork:
                          description: Use the network of the node.
                          type: boolean
                        hostUsers:
                          description: false runs the pod in a user namespace of its
                            own.
                          type: boolean
                        imagePullSecrets:
                          description: Secrets to pull images with.
                          items:
                            properties:
                              name:
                                description: The name.
                                type: string
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        nodeSelector:
                          additionalProperties:
                            type: string
                          description: Labels that a node must have.
                          type: object
                        priorityClassName:
                          description: The PriorityClass of the pod.
                          type: string
                        runtimeClassName:
                          description: The RuntimeClass to run the pod with.
                          type: string
                        schedulerName:
                          description: The scheduler to place the pod.
                          type: string
                        securityContext:
                          description: User, groups and the like of the whole pod.
                          properties:
                            appArmorProfile:
                              description: The AppArmor profile.
                              properties:
                                localhostProfile:
                                  description: The profile's file on the node, for
                                    type Localhost.
                                  type: string
                                type:
                                  description: Localhost, RuntimeDefault or Unconfined.
                                  type: string
                              required:
                              - type
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            fsGroup:
                              description: The group that owns volumes.
                              format: int64
                              type: integer
                            fsGroupChangePolicy:
                              description: Always, or OnRootMismatch to change owners
                                only where needed.
                              type: string
                            runAsGroup:
                              description: The group ID to run as.
                              format: int64
                              type: integer
                            runAsNonRoot:
                              description: Refuse to run as root.
                              type: boolean
                            runAsUser:
                              description: The user ID to run as.
                              format: int64
                              type: integer
                            seLinuxChangePolicy:
                              description: MountOption or Recursive.
                              type: string
                            seLinuxOptions:
                              description: The SELinux labels.
                              properties:
                                level:
                                  description: The level.
                                  type: string
                                role:
                                  description: The role.
                                  type: string
                                type:
                                  description: The type.
                                  type: string
                                user:
                                  description: The user.
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            seccompProfile:
                              description: The seccomp profile.
                              properties:
                                localhostProfile:
                                  description: The profile's file on the node, for
                                    type Localhost.
                                  type: string
                                type:
                                  description: Localhost, RuntimeDefault or Unconfined.
                                  type: string
                              required:
                              - type
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            supplementalGroups:
                              description: Further group IDs.
                              items:
                                format: int64
                                type: integer
                              type: array
                            supplementalGroupsPolicy:
                              description: Merge (when left out), or Strict to leave
                                out those of the image.
                              type: string
                            sysctls:
                              description: Kernel parameters to set.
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
                              description: What holds on Windows.
                              properties:
                                gmsaCredentialSpec:
                                  description: The credential itself.
                                  type: string
                                gmsaCredentialSpecName:
                                  description: The name of the credential.
                                  type: string
                                hostProcess:
                                  description: Run as a process of the node.
                                  type: boolean
                                runAsUserName:
                                  description: The user to run as.
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        tolerations:
                          description: Taints of nodes that the pod may ignore.
                          items:
                            properties:
                              effect:
                                description: NoSchedule, PreferNoSchedule or NoExecute;
                                  all when left out.
                                type: string
                              key:
                                description: The taint; all when left out.
                                type: string
                              operator:
                                description: Equal (when left out), Exists, Lt or
                                  Gt.
                                type: string
                              tolerationSeconds:
                                description: How long to stay on a node that has the
                                  taint; for ever when left out.
                                format: int64
                                type: integer
                              value:
                                description: The value that the taint must have.
                                type: string
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        topologySpreadConstraints:
                          description: How pods are to be spread over nodes and zones.
                          items:
                            properties:
                              labelSelector:
                                description: Which pods count.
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
                                description: Labels in whose values pods must be alike
                                  to count.
                                items:
                                  type: string
                                type: array
                              maxSkew:
                                description: By how many pods places may differ.
                                format: int32
                                type: integer
                              minDomains:
                                description: How many places there must be at least.
                                format: int32
                                type: integer
                              nodeAffinityPolicy:
                                description: Honor or Ignore nodeAffinity when places
                                  are counted.
                                type: string
                              nodeTaintsPolicy:
                                description: Honor or Ignore taints when places are
                                  counted.
                                type: string
                              topologyKey:
                                description: The label of nodes that says which place
                                  they are in.
                                type: string
                              whenUnsatisfiable:
                                description: DoNotSchedule, or ScheduleAnyway.
                                type: string
                            required:
                            - maxSkew
                            - topologyKey
                            - whenUnsatisfiable
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        volumes:
                          description: Further volumes of the pod.
                          items:
                            properties:
                              awsElasticBlockStore:
                                description: A disk of AWS.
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
                                description: A disk of Azure.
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
                                description: A share of Azure.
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
                                description: A CephFS.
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
                                description: A volume of OpenStack.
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
                                description: The keys of a ConfigMap as files.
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
                                description: A volume that a CSI driver makes for
                                  the pod.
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
                                description: Facts about the pod as files.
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
                                description: A directory that lives as long as the
                                  pod.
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
                                description: A claim that is made for the pod and
                                  deleted with it.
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
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              fc:
                                description: A unit on Fibre Channel.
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
                                description: A volume of a FlexVolume driver; deprecated.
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
                                description: A volume of Flocker; deprecated.
                                properties:
                                  datasetName:
                                    type: string
                                  datasetUUID:
                                    type: string
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              gcePersistentDisk:
                                description: A disk of Google Cloud.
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
                                description: A clone of a repository; deprecated.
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
                                description: A volume of Gluster; deprecated.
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
                                description: A file or directory of the node.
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
                                description: The files of an image.
                                properties:
                                  pullPolicy:
                                    type: string
                                  reference:
                                    type: string
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              iscsi:
                                description: A unit on iSCSI.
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
                                - lun
                                - targetPortal
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              name:
                                description: What mounts call the volume.
                                type: string
                              nfs:
                                description: A directory of an NFS server.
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
                                description: A claim that exists in the namespace.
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
                                description: A disk of Photon; deprecated.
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
                                description: A volume of Portworx.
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
                                description: Several sources in one directory.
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
                                description: A volume of Quobyte; deprecated.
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
                                description: An image of Ceph.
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
                                description: A volume of ScaleIO; deprecated.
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
                                - secretRef
                                - system
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              secret:
                                description: The keys of a Secret as files.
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
                                description: A volume of StorageOS; deprecated.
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
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              vsphereVolume:
                                description: A disk of vSphere.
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
                      description: The ServiceAccount of its pods.
                      type: string
                    sidecarSpecs:
                      description: Resources of single sidecars.
                      items:
                        description: TaskRunSidecarSpec overrides the resources of
                          one sidecar.
                        properties:
                          computeResources:
                            description: What the sidecar requests and may use.
                            properties:
                              claims:
                                description: Devices that the pod claims and the container
                                  uses.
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
                                description: The most it may use.
                                type: object
                              requests:
                                additionalProperties:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                                description: What it is sure to get.
                                type: object
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          name:
                            description: The sidecar, as the task names it.
                            type: string
                        required:
                        - name
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    stepSpecs:
                      description: Resources of single steps.
                      items:
                        description: TaskRunStepSpec overrides the resources of one
                          step.
                        properties:
                          computeResources:
                            description: What the step requests and may use.
                            properties:
                              claims:
                                description: Devices that the pod claims and the container
                                  uses.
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
                                description: The most it may use.
                                type: object
                              requests:
                                additionalProperties:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                                description: What it is sure to get.
                                type: object
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          name:
                            description: The step, as the task names it.
                            type: string
                        required:
                        - name
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    timeout:
                      description: How long one attempt may take; wins over that of
                        the pipeline.
                      pattern: ^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$
                      type: string
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              taskRunTemplate:
                description: What every TaskRun of the run gets.
                properties:
                  podTemplate:
                    description: What to add to the pods, or change of them (taskrun.spec.podTemplate
                      explains all of its fields).
                    properties:
                      affinity:
                        description: Which nodes the pod prefers or needs, and beside
                          which pods.
                        properties:
                          nodeAffinity:
                            description: Which nodes.
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                description: Nodes that are preferred.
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
                                description: Nodes that will do; no others.
                                properties:
                                  nodeSelectorTerms:
                                    description: Kinds of nodes, one of which it must
                                      be.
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
                            description: Beside which pods.
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                description: Pods that are preferred as neighbours.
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
                                description: Pods that must be neighbours.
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
                            description: Apart from which pods.
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                description: Pods to keep away from if possible.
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
                                description: Pods to keep away from.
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
                        description: Whether the pod gets a token for the API server.
                        type: boolean
                      dnsConfig:
                        description: Name servers, search domains and options, added
                          to those of the policy.
                        properties:
                          nameservers:
                            description: Addresses of name servers.
                            items:
                              type: string
                            type: array
                          options:
                            description: Options of the resolver.
                            items:
                              properties:
                                name:
                                  description: The name.
                                  type: string
                                value:
                                  description: The value.
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            type: array
                          searches:
                            description: Domains to search.
                            items:
                              type: string
                            type: array
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      dnsPolicy:
                        description: ClusterFirst, ClusterFirstWithHostNet, Default
                          or None.
                        type: string
                      enableServiceLinks:
                        description: Whether the pod gets environment variables about
                          services.
                        type: boolean
                      env:
                        description: Environment variables of every container; they
                          win over those of the steps.
                        items:
                          properties:
                            name:
                              description: What the variable is called.
                              type: string
                            value:
                              description: Its value; may hold $(NAME) of variables
                                before it.
                              type: string
                            valueFrom:
                              description: Where its value comes from.
                              properties:
                                configMapKeyRef:
                                  description: A key of a ConfigMap.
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
                                  description: A field of the pod.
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
                                  description: A key of a file in a volume.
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
                                  description: What a container requests or may use.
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
                                  description: A key of a Secret.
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
                        description: Further lines of the pod's hosts file.
                        items:
                          properties:
                            hostnames:
                              description: The names.
                              items:
                                type: string
                              type: array
                            ip:
                              description: The address.
                              type: string
                          required:
                          - ip
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      hostNetwork:
                        description: Use the network of the node.
                        type: boolean
                      hostUsers:
                        description: false runs the pod in a user namespace of its
                          own.
                        type: boolean
                      imagePullSecrets:
                        description: Secrets to pull images with.
                        items:
                          properties:
                            name:
                              description: The name.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: Labels that a node must have.
                        type: object
                      priorityClassName:
                        description: The PriorityClass of the pod.
                        type: string
                      runtimeClassName:
                        description: The RuntimeClass to run the pod with.
                        type: string
                      schedulerName:
                        description: The scheduler to place the pod.
                        type: string
                      securityContext:
                        description: User, groups and the like of the whole pod.
                        properties:
                          appArmorProfile:
                            description: The AppArmor profile.
                            properties:
                              localhostProfile:
                                description: The profile's file on the node, for type
                                  Localhost.
                                type: string
                              type:
                                description: Localhost, RuntimeDefault or Unconfined.
                                type: string
                            required:
                            - type
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          fsGroup:
                            description: The group that owns volumes.
                            format: int64
                            type: integer
                          fsGroupChangePolicy:
                            description: Always, or OnRootMismatch to change owners
                              only where needed.
                            type: string
                          runAsGroup:
                            description: The group ID to run as.
                            format: int64
                            type: integer
                          runAsNonRoot:
                            description: Refuse to run as root.
                            type: boolean
                          runAsUser:
                            description: The user ID to run as.
                            format: int64
                            type: integer
                          seLinuxChangePolicy:
                            description: MountOption or Recursive.
                            type: string
                          seLinuxOptions:
                            description: The SELinux labels.
                            properties:
                              level:
                                description: The level.
                                type: string
                              role:
                                description: The role.
                                type: string
                              type:
                                description: The type.
                                type: string
                              user:
                                description: The user.
                                type: string
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          seccompProfile:
                            description: The seccomp profile.
                            properties:
                              localhostProfile:
                                description: The profile's file on the node, for type
                                  Localhost.
                                type: string
                              type:
                                description: Localhost, RuntimeDefault or Unconfined.
                                type: string
                            required:
                            - type
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          supplementalGroups:
                            description: Further group IDs.
                            items:
                              format: int64
                              type: integer
                            type: array
                          supplementalGroupsPolicy:
                            description: Merge (when left out), or Strict to leave
                              out those of the image.
                            type: string
                          sysctls:
                            description: Kernel parameters to set.
                            items:
                              properties:
                                name:
                                  description: The name.
                                  type: string
                                value:
                                  description: The value.
                                  type: string
                              required:
                              - name
                              - value
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            type: array
                          windowsOptions:
                            description: What holds on Windows.
                            properties:
                              gmsaCredentialSpec:
                                description: The credential itself.
                                type: string
                              gmsaCredentialSpecName:
                                description: The name of the credential.
                                type: string
                              hostProcess:
                                description: Run as a process of the node.
                                type: boolean
                              runAsUserName:
                                description: The user to run as.
                                type: string
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      tolerations:
                        description: Taints of nodes that the pod may ignore.
                        items:
                          properties:
                            effect:
                              description: NoSchedule, PreferNoSchedule or NoExecute;
                                all when left out.
                              type: string
                            key:
                              description: The taint; all when left out.
                              type: string
                            operator:
                              description: Equal (when left out), Exists, Lt or Gt.
                              type: string
                            tolerationSeconds:
                              description: How long to stay on a node that has the
                                taint; for ever when left out.
                              format: int64
                              type: integer
                            value:
                              description: The value that the taint must have.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      topologySpreadConstraints:
                        description: How pods are to be spread over nodes and zones.
                        items:
                          properties:
                            labelSelector:
                              description: Which pods count.
                              properties:
                                matchExpressions:
                                  description: Conditions on labels, all of which
                                    must hold.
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
                                  description: Labels that must have these values.
                                  type: object
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            matchLabelKeys:
                              description: Labels in whose values pods must be alike
                                to count.
                              items:
                                type: string
                              type: array
                            maxSkew:
                              description: By how many pods places may differ.
                              format: int32
                              type: integer
                            minDomains:
                              description: How many places there must be at least.
                              format: int32
                              type: integer
                            nodeAffinityPolicy:
                              description: Honor or Ignore nodeAffinity when places
                                are counted.
                              type: string
                            nodeTaintsPolicy:
                              description: Honor or Ignore taints when places are
                                counted.
                              type: string
                            topologyKey:
                              description: The label of nodes that says which place
                                they are in.
                              type: string
                            whenUnsatisfiable:
                              description: DoNotSchedule, or ScheduleAnyway.
                              type: string
                          required:
                          - maxSkew
                          - topologyKey
                          - whenUnsatisfiable
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      volumes:
                        description: Further volumes of the pod.
                        items:
                          properties:
                            awsElasticBlockStore:
                              description: A disk of AWS.
                              properties:
                                fsType:
                                  description: The file system, such as ext4.
                                  type: string
                                partition:
                                  description: The partition; the whole disk when
                                    left out.
                                  format: int32
                                  type: integer
                                readOnly:
                                  description: Mount it without the right to write.
                                  type: boolean
                                volumeID:
                                  description: The ID of the volume.
                                  type: string
                              required:
                              - volumeID
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            azureDisk:
                              description: A disk of Azure.
                              properties:
                                cachingMode:
                                  description: None, ReadOnly or ReadWrite.
                                  type: string
                                diskName:
                                  description: The name of the disk.
                                  type: string
                                diskURI:
                                  description: The address of the disk.
                                  type: string
                                fsType:
                                  description: The file system, such as ext4.
                                  type: string
                                kind:
                                  description: Shared, Dedicated or Managed.
                                  type: string
                                readOnly:
                                  description: Mount it without the right to write.
                                  type: boolean
                              required:
                              - diskName
                              - diskURI
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            azureFile:
                              description: A share of Azure.
                              properties:
                                readOnly:
                                  description: Mount it without the right to write.
                                  type: boolean
                                secretName:
                                  description: The Secret with account and key.
                                  type: string
                                shareName:
                                  description: The name of the share.
                                  type: string
                              required:
                              - secretName
                              - shareName
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            cephfs:
                              description: A CephFS.
                              properties:
                                monitors:
                                  description: The addresses of the monitors.
                                  items:
                                    type: string
                                  type: array
                                path:
                                  description: The directory to mount; the root when
                                    left out.
                                  type: string
                                readOnly:
                                  description: Mount it without the right to write.
                                  type: boolean
                                secretFile:
                                  description: The key's file on the node.
                                  type: string
                                secretRef:
                                  description: The Secret to authenticate with.
                                  properties:
                                    name:
                                      type: string
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                user:
                                  description: The user to authenticate as; admin
                                    when left out.
                                  type: string
                              required:
                              - monitors
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            cinder:
                              description: A volume of OpenStack.
                              properties:
                                fsType:
                                  description: The file system, such as ext4.
                                  type: string
                                readOnly:
                                  description: Mount it without the right to write.
                                  type: boolean
                                secretRef:
                                  description: The Secret to authenticate with.
                                  properties:
                                    name:
                                      type: string
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                volumeID:
                                  description: The ID of the volume.
                                  type: string
                              required:
                              - volumeID
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            configMap:
                              description: The keys of a ConfigMap as files.
                              properties:
                                defaultMode:
                                  description: The permission bits of files that say
                                    no other; 0644 when left out.
                                  format: int32
                                  type: integer
                                defaultUser:
                                  description: The user ID that owns files that name
                                    no other.
                                  format: int64
                                  type: integer
                                items:
                                  description: Which keys, and as which files; all
                                    of them when left out.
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
                                  description: The name.
                                  type: string
                                optional:
                                  description: Go on without it if it is not there.
                                  type: boolean
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            csi:
                              description: A volume that a CSI driver makes for the
                                pod.
                              properties:
                                driver:
                                  description: The driver to use.
                                  type: string
                                fsType:
                                  description: The file system, such as ext4.
                                  type: string
                                nodePublishSecretRef:
                                  description: The Secret that the driver gets to
                                    mount the volume.
                                  properties:
                                    name:
                                      type: string
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                readOnly:
                                  description: Mount it without the right to write.
                                  type: boolean
                                volumeAttributes:
                                  additionalProperties:
                                    type: string
                                  description: What the driver is told, in its own
                                    words.
                                  type: object
                              required:
                              - driver
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            downwardAPI:
                              description: Facts about the pod as files.
                              properties:
                                defaultMode:
                                  description: The permission bits of files that say
                                    no other; 0644 when left out.
                                  format: int32
                                  type: integer
                                defaultUser:
                                  description: The user ID that owns files that name
                                    no other.
                                  format: int64
                                  type: integer
                                items:
                                  description: Which facts, and as which files.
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
                              description: A directory that lives as long as the pod.
                              properties:
                                medium:
                                  description: Memory for a file system in memory;
                                    the node's disk when left out.
                                  type: string
                                mode:
                                  description: The permission bits of the directory.
                                  format: int32
                                  type: integer
                                sizeLimit:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: How large it may grow.
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            ephemeral:
                              description: A claim that is made for the pod and deleted
                                with it.
                              properties:
                                volumeClaimTemplate:
                                  description: The claim to make.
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
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            fc:
                              description: A unit on Fibre Channel.
                              properties:
                                fsType:
                                  description: The file system, such as ext4.
                                  type: string
                                lun:
                                  description: The number of the unit.
                                  format: int32
                                  type: integer
                                readOnly:
                                  description: Mount it without the right to write.
                                  type: boolean
                                targetWWNs:
                                  description: The names of the targets.
                                  items:
                                    type: string
                                  type: array
                                wwids:
                                  description: The names of the volume; excludes targetWWNs
                                    and lun.
                                  items:
                                    type: string
                                  type: array
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            flexVolume:
                              description: A volume of a FlexVolume driver; deprecated.
                              properties:
                                driver:
                                  description: The driver to use.
                                  type: string
                                fsType:
                                  description: The file system, such as ext4.
                                  type: string
                                options:
                                  additionalProperties:
                                    type: string
                                  description: What the driver is told, in its own
                                    words.
                                  type: object
                                readOnly:
                                  description: Mount it without the right to write.
                                  type: boolean
                                secretRef:
                                  description: The Secret to authenticate with.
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
                              description: A volume of Flocker; deprecated.
                              properties:
                                datasetName:
                                  description: The name of the dataset.
                                  type: string
                                datasetUUID:
                                  description: The ID of the dataset.
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            gcePersistentDisk:
                              description: A disk of Google Cloud.
                              properties:
                                fsType:
                                  description: The file system, such as ext4.
                                  type: string
                                partition:
                                  description: The partition; the whole disk when
                                    left out.
                                  format: int32
                                  type: integer
                                pdName:
                                  description: The name of the disk.
                                  type: string
                                readOnly:
                                  description: Mount it without the right to write.
                                  type: boolean
                              required:
                              - pdName
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            gitRepo:
                              description: A clone of a repository; deprecated.
                              properties:
                                directory:
                                  description: The directory to clone into.
                                  type: string
                                repository:
                                  description: The address of the repository.
                                  type: string
                                revision:
                                  description: The commit to check out.
                                  type: string
                              required:
                              - repository
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            glusterfs:
                              description: A volume of Gluster; deprecated.
                              properties:
                                endpoints:
                                  description: The Endpoints that name the servers.
                                  type: string
                                path:
                                  description: The name of the volume.
                                  type: string
                                readOnly:
                                  description: Mount it without the right to write.
                                  type: boolean
                              required:
                              - endpoints
                              - path
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            hostPath:
                              description: A file or directory of the node.
                              properties:
                                path:
                                  description: The file or directory on the node.
                                  type: string
                                type:
                                  description: What must be there, or may be made;
                                    not looked at when left out.
                                  type: string
                              required:
                              - path
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            image:
                              description: The files of an image.
                              properties:
                                pullPolicy:
                                  description: Always, IfNotPresent or Never.
                                  type: string
                                reference:
                                  description: The image.
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            iscsi:
                              description: A unit on iSCSI.
                              properties:
                                chapAuthDiscovery:
                                  description: Authenticate discovery by CHAP.
                                  type: boolean
                                chapAuthSession:
                                  description: Authenticate the session by CHAP.
                                  type: boolean
                                fsType:
                                  description: The file system, such as ext4.
                                  type: string
                                initiatorName:
                                  description: The name to go by.
                                  type: string
                                iqn:
                                  description: The name of the target.
                                  type: string
                                iscsiInterface:
                                  description: The interface to use.
                                  type: string
                                lun:
                                  description: The number of the unit.
                                  format: int32
                                  type: integer
                                portals:
                                  description: Further addresses of the target.
                                  items:
                                    type: string
                                  type: array
                                readOnly:
                                  description: Mount it without the right to write.
                                  type: boolean
                                secretRef:
                                  description: The Secret to authenticate with.
                                  properties:
                                    name:
                                      type: string
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                targetPortal:
                                  description: The address of the target.
                                  type: string
                              required:
                              - iqn
                              - lun
                              - targetPortal
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            name:
                              description: What mounts call the volume.
                              type: string
                            nfs:
                              description: A directory of an NFS server.
                              properties:
                                path:
                                  description: The directory that the server exports.
                                  type: string
                                readOnly:
                                  description: Mount it without the right to write.
                                  type: boolean
                                server:
                                  description: The name or address of the server.
                                  type: string
                              required:
                              - path
                              - server
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            persistentVolumeClaim:
                              description: A claim that exists in the namespace.
                              properties:
                                claimName:
                                  description: The claim.
                                  type: string
                                readOnly:
                                  description: Mount it without the right to write.
                                  type: boolean
                              required:
                              - claimName
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            photonPersistentDisk:
                              description: A disk of Photon; deprecated.
                              properties:
                                fsType:
                                  description: The file system, such as ext4.
                                  type: string
                                pdID:
                                  description: The ID of the disk.
                                  type: string
                              required:
                              - pdID
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            portworxVolume:
                              description: A volume of Portworx.
                              properties:
                                fsType:
                                  description: The file system, such as ext4.
                                  type: string
                                readOnly:
                                  description: Mount it without the right to write.
                                  type: boolean
                                volumeID:
                                  description: The ID of the volume.
                                  type: string
                              required:
                              - volumeID
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            projected:
                              description: Several sources in one directory.
                              properties:
                                defaultMode:
                                  description: The permission bits of files that say
                                    no other; 0644 when left out.
                                  format: int32
                                  type: integer
                                defaultUser:
                                  description: The user ID that owns files that name
                                    no other.
                                  format: int64
                                  type: integer
                                sources:
                                  description: What is put together.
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
                              description: A volume of Quobyte; deprecated.
                              properties:
                                group:
                                  description: The group to map to.
                                  type: string
                                readOnly:
                                  description: Mount it without the right to write.
                                  type: boolean
                                registry:
                                  description: The addresses of the registry.
                                  type: string
                                tenant:
                                  description: The tenant that owns the volume.
                                  type: string
                                user:
                                  description: The user to map to.
                                  type: string
                                volume:
                                  description: The name of the volume.
                                  type: string
                              required:
                              - registry
                              - volume
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            rbd:
                              description: An image of Ceph.
                              properties:
                                fsType:
                                  description: The file system, such as ext4.
                                  type: string
                                image:
                                  description: The image.
                                  type: string
                                keyring:
                                  description: The key's file on the node.
                                  type: string
                                monitors:
                                  description: The addresses of the monitors.
                                  items:
                                    type: string
                                  type: array
                                pool:
                                  description: The pool; rbd when left out.
                                  type: string
                                readOnly:
                                  description: Mount it without the right to write.
                                  type: boolean
                                secretRef:
                                  description: The Secret to authenticate with.
                                  properties:
                                    name:
                                      type: string
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                user:
                                  description: The user to authenticate as; admin
                                    when left out.
                                  type: string
                              required:
                              - image
                              - monitors
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            scaleIO:
                              description: A volume of ScaleIO; deprecated.
                              properties:
                                fsType:
                                  description: The file system, such as ext4.
                                  type: string
                                gateway:
                                  description: The address of the gateway.
                                  type: string
                                protectionDomain:
                                  description: The protection domain.
                                  type: string
                                readOnly:
                                  description: Mount it without the right to write.
                                  type: boolean
                                secretRef:
                                  description: The Secret to authenticate with.
                                  properties:
                                    name:
                                      type: string
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                sslEnabled:
                                  description: Talk TLS to the gateway.
                                  type: boolean
                                storageMode:
                                  description: ThickProvisioned or ThinProvisioned.
                                  type: string
                                storagePool:
                                  description: The pool.
                                  type: string
                                system:
                                  description: The name of the system.
                                  type: string
                                volumeName:
                                  description: The name of the volume.
                                  type: string
                              required:
                              - gateway
                              - secretRef
                              - system
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            secret:
                              description: The keys of a Secret as files.
                              properties:
                                defaultMode:
                                  description: The permission bits of files that say
                                    no other; 0644 when left out.
                                  format: int32
                                  type: integer
                                defaultUser:
                                  description: The user ID that owns files that name
                                    no other.
                                  format: int64
                                  type: integer
                                items:
                                  description: Which keys, and as which files; all
                                    of them when left out.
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
                                  description: Go on without it if it is not there.
                                  type: boolean
                                secretName:
                                  description: The Secret.
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            storageos:
                              description: A volume of StorageOS; deprecated.
                              properties:
                                fsType:
                                  description: The file system, such as ext4.
                                  type: string
                                readOnly:
                                  description: Mount it without the right to write.
                                  type: boolean
                                secretRef:
                                  description: The Secret to authenticate with.
                                  properties:
                                    name:
                                      type: string
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                volumeName:
                                  description: The name of the volume.
                                  type: string
                                volumeNamespace:
                                  description: The namespace of the volume.
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            vsphereVolume:
                              description: A disk of vSphere.
                              properties:
                                fsType:
                                  description: The file system, such as ext4.
                                  type: string
                                storagePolicyID:
                                  description: The ID of the storage policy.
                                  type: string
                                storagePolicyName:
                                  description: The name of the storage policy.
                                  type: string
                                volumePath:
                                  description: The path of the disk.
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
                    description: The ServiceAccount of the pods; default-service-account
                      of the configuration when left out.
                    type: string
                type: object
                x-kubernetes-preserve-unknown-fields: true
              timeouts:
                description: How long the run and its parts may take.
                properties:
                  finally:
                    description: The tasks of finally; what tasks leaves of pipeline
                      when left out.
                    pattern: ^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$
                    type: string
                  pipeline:
                    description: The whole run; default-timeout-minutes of the configuration
                      when left out.
                    pattern: ^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$
                    type: string
                  tasks:
                    description: The graph; what finally leaves of pipeline when left
                      out.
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
                description: Volumes for the workspaces that the pipeline declares.
                items:
                  description: 'WorkspaceBinding gives a declared workspace its volume:
                    exactly one source.'
                  properties:
                    configMap:
                      description: The keys of a ConfigMap as files.
                      properties:
                        defaultMode:
                          description: The permission bits of files that say no other;
                            0644 when left out.
                          format: int32
                          type: integer
                        defaultUser:
                          description: The user ID that owns files that name no other.
                          format: int64
                          type: integer
                        items:
                          description: Which keys, and as which files; all of them
                            when left out.
                          items:
                            properties:
                              key:
                                description: The key.
                                type: string
                              mode:
                                description: The permission bits of the file; defaultMode
                                  when left out.
                                format: int32
                                type: integer
                              path:
                                description: The file to write.
                                type: string
                              user:
                                description: The user ID that owns the file; defaultUser
                                  when left out.
                                format: int64
                                type: integer
                            required:
                            - key
                            - path
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        name:
                          description: The name.
                          type: string
                        optional:
                          description: Go on without it if it is not there.
                          type: boolean
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    csi:
                      description: A volume that a CSI driver makes for the pod.
                      properties:
                        driver:
                          description: The driver to use.
                          type: string
                        fsType:
                          description: The file system, such as ext4.
                          type: string
                        nodePublishSecretRef:
                          description: The Secret that the driver gets to mount the
                            volume.
                          properties:
                            name:
                              description: The name.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        readOnly:
                          description: Mount it without the right to write.
                          type: boolean
                        volumeAttributes:
                          additionalProperties:
                            type: string
                          description: What the driver is told, in its own words.
                          type: object
                      required:
                      - driver
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    emptyDir:
                      description: A directory that lives as long as the pod.
                      properties:
                        medium:
                          description: Memory for a file system in memory; the node's
                            disk when left out.
                          type: string
                        mode:
                          description: The permission bits of the directory.
                          format: int32
                          type: integer
                        sizeLimit:
                          anyOf:
                          - type: integer
                          - type: string
                          description: How large it may grow.
                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                          x-kubernetes-int-or-string: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    name:
                      description: The declared name.
                      type: string
                    persistentVolumeClaim:
                      description: A claim that exists in the namespace of the run.
                      properties:
                        claimName:
                          description: The claim.
                          type: string
                        readOnly:
                          description: Mount it without the right to write.
                          type: boolean
                      required:
                      - claimName
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    projected:
                      description: Several sources in one directory.
                      properties:
                        defaultMode:
                          description: The permission bits of files that say no other;
                            0644 when left out.
                          format: int32
                          type: integer
                        defaultUser:
                          description: The user ID that owns files that name no other.
                          format: int64
                          type: integer
                        sources:
                          description: What is put together.
                          items:
                            properties:
                              clusterTrustBundle:
                                description: Trusted certificates of the cluster as
                                  a file.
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
                                description: The keys of a ConfigMap as files.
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
                                description: Facts about the pod as files.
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
                                description: A key and a certificate for the pod,
                                  made and renewed.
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
                                description: The keys of a Secret as files.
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
                                description: A token of the ServiceAccount as a file.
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
                      description: The keys of a Secret as files.
                      properties:
                        defaultMode:
                          description: The permission bits of files that say no other;
                            0644 when left out.
                          format: int32
                          type: integer
                        defaultUser:
                          description: The user ID that owns files that name no other.
                          format: int64
                          type: integer
                        items:
                          description: Which keys, and as which files; all of them
                            when left out.
                          items:
                            properties:
                              key:
                                description: The key.
                                type: string
                              mode:
                                description: The permission bits of the file; defaultMode
                                  when left out.
                                format: int32
                                type: integer
                              path:
                                description: The file to write.
                                type: string
                              user:
                                description: The user ID that owns the file; defaultUser
                                  when left out.
                                format: int64
                                type: integer
                            required:
                            - key
                            - path
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        optional:
                          description: Go on without it if it is not there.
                          type: boolean
                        secretName:
                          description: The Secret.
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    subPath:
                      description: A directory of the volume to mount instead of its
                        root.
                      type: string
                    volumeClaimTemplate:
                      description: A claim that is made for this run and deleted with
                        it.
                      properties:
                        apiVersion:
                          description: The group and version of the kind.
                          type: string
                        kind:
                          description: The kind.
                          type: string
                        metadata:
                          description: Name, labels and annotations of what is made.
                          properties:
                            annotations:
                              additionalProperties:
                                type: string
                              description: Facts for tools, by name.
                              type: object
                            creationTimestamp:
                              description: 'Nothing: what is made has its own.'
                              format: date-time
                              nullable: true
                              type: string
                            finalizers:
                              description: Who must agree before it is removed.
                              items:
                                type: string
                              type: array
                            labels:
                              additionalProperties:
                                type: string
                              description: What it is found by.
                              type: object
                            name:
                              description: The name.
                              type: string
                            namespace:
                              description: The namespace.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        spec:
                          description: What to make.
                          properties:
                            accessModes:
                              description: ReadWriteOnce, ReadOnlyMany, ReadWriteMany
                                or ReadWriteOncePod.
                              items:
                                type: string
                              type: array
                            dataSource:
                              description: 'What to fill the volume from: a snapshot
                                or a claim.'
                              properties:
                                apiGroup:
                                  description: The group of the kind.
                                  type: string
                                kind:
                                  description: The kind.
                                  type: string
                                name:
                                  description: The name.
                                  type: string
                              required:
                              - kind
                              - name
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            dataSourceRef:
                              description: 'What to fill the volume from: any object
                                that knows how.'
                              properties:
                                apiGroup:
                                  description: The group of the kind.
                                  type: string
                                kind:
                                  description: The kind.
                                  type: string
                                name:
                                  description: The name.
                                  type: string
                                namespace:
                                  description: The namespace.
                                  type: string
                              required:
                              - kind
                              - name
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            resources:
                              description: How much it needs.
                              properties:
                                limits:
                                  additionalProperties:
                                    anyOf:
                                    - type: integer
                                    - type: string
                                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                    x-kubernetes-int-or-string: true
                                  description: The most it may get.
                                  type: object
                                requests:
                                  additionalProperties:
                                    anyOf:
                                    - type: integer
                                    - type: string
                                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                    x-kubernetes-int-or-string: true
                                  description: How much it needs; storage is the size.
                                  type: object
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            selector:
                              description: Which volumes will do, by their labels.
                              properties:
                                matchExpressions:
                                  description: Conditions on labels, all of which
                                    must hold.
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
                                  description: Labels that must have these values.
                                  type: object
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            storageClassName:
                              description: The class of storage; the cluster's own
                                when left out.
                              type: string
                            volumeAttributesClassName:
                              description: The class of what can be changed later.
                              type: string
                            volumeMode:
                              description: Filesystem (when left out) or Block.
                              type: string
                            volumeName:
                              description: The volume to bind to.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        status:
                          description: Where it stands; for who fills it in.
                          properties:
                            accessModes:
                              description: How the volume can be mounted.
                              items:
                                type: string
                              type: array
                            allocatedResourceStatuses:
                              additionalProperties:
                                type: string
                              description: How changes of size fare.
                              type: object
                            allocatedResources:
                              additionalProperties:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                              description: How much was set aside.
                              type: object
                            capacity:
                              additionalProperties:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                x-kubernetes-int-or-string: true
                              description: How large the volume is.
                              type: object
                            conditions:
                              description: What there is to know of the claim.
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
                              description: The class that the volume has.
                              type: string
                            healthStatus:
                              description: How the volume is.
                              properties:
                                healthConditions:
                                  description: What is known of it.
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
                                        - Inaccessible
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
                                  description: When that last changed.
                                  format: date-time
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            modifyVolumeStatus:
                              description: How a change of class fares.
                              properties:
                                status:
                                  description: How the change fares.
                                  type: string
                                targetVolumeAttributesClassName:
                                  description: The class that is being changed to.
                                  type: string
                              required:
                              - status
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            phase:
                              description: Pending, Bound or Lost.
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
            description: What has come of it so far.
            properties:
              annotations:
                additionalProperties:
                  type: string
                description: Further facts about the status, for tools.
                type: object
              childReferences:
                description: The runs that were made for the tasks, in the namespace
                  of this run.
                items:
                  description: ChildStatusReference names one run that was made for
                    a task.
                  properties:
                    apiVersion:
                      description: The group and version of the run.
                      type: string
                    displayName:
                      description: The task's name for people, with its variables
                        replaced.
                      type: string
                    kind:
                      description: TaskRun, CustomRun or PipelineRun.
                      type: string
                    name:
                      description: Its name.
                      type: string
                    pipelineTaskName:
                      description: The task, as the pipeline names it.
                      type: string
                    whenExpressions:
                      description: What held when the task began.
                      items:
                        description: 'WhenExpression is a condition: an input that
                          is, or is not, one of some values; or an expression in CEL.'
                        properties:
                          cel:
                            description: An expression instead of the other three.
                              Needs the feature flag enable-cel-in-whenexpression.
                            type: string
                          input:
                            description: The text to look for; may be a variable.
                            type: string
                          operator:
                            description: in or notin.
                            enum:
                            - ""
                            - in
                            - notin
                            type: string
                          values:
                            description: 'What to look among. An array parameter may
                              stand for several: $(params.<name>[*]).'
                            items:
                              type: string
                            type: array
                        type: object
                      type: array
                  type: object
                type: array
              completionTime:
                description: When the run ended.
                format: date-time
                type: string
              conditions:
                description: 'Succeeded: Unknown while the run goes on, then True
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
              finallyStartTime:
                description: When the first task of finally began.
                format: date-time
                type: string
              observedGeneration:
                description: The generation of the spec that this status tells of.
                format: int64
                type: integer
              pipelineSpec:
                description: The pipeline as it was when the run began, with its parameters
                  replaced.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              provenance:
                description: Where the pipeline came from, and with which settings
                  it was run.
                properties:
                  featureFlags:
                    description: The feature flags at the time of the run, by name.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  refSource:
                    description: Where a resolver found the definition.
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
              results:
                description: What the run left as results.
                items:
                  description: PipelineRunResult is a result of the run with its value.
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
              skippedTasks:
                description: Tasks that will not run, and why.
                items:
                  description: SkippedTask is a task that will not run.
                  properties:
                    name:
                      description: The task, as the pipeline names it.
                      type: string
                    reason:
                      description: Why it will not run.
                      type: string
                    whenExpressions:
                      description: What did not hold, with its variables replaced.
                      items:
                        description: 'WhenExpression is a condition: an input that
                          is, or is not, one of some values; or an expression in CEL.'
                        properties:
                          cel:
                            description: An expression instead of the other three.
                              Needs the feature flag enable-cel-in-whenexpression.
                            type: string
                          input:
                            description: The text to look for; may be a variable.
                            type: string
                          operator:
                            description: in or notin.
                            enum:
                            - ""
                            - in
                            - notin
                            type: string
                          values:
                            description: 'What to look among. An array parameter may
                              stand for several: $(params.<name>[*]).'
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
                description: The trace that the run belongs to.
                type: object
              startTime:
                description: When the run began.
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
        description: 'PipelineRun executes a Pipeline once: it gives the pipeline
          its parameters and workspaces, makes a run for each task, and its status
          tells what came of them. This is v1beta1, which is served for what there
          is of it; v1 explains the fields.'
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
            properties:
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
