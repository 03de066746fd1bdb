# Made from the Go types of this folder by `make crds`; edit those.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: tasks.tekton.dev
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
    kind: Task
    listKind: TaskList
    plural: tasks
    singular: task
  scope: Namespaced
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        description: 'Task is a list of steps to run, one after the other, in one
          pod. It does nothing by itself: a TaskRun executes it.'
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
            description: What the task takes, does and leaves.
            properties:
              description:
                description: What the task is for, for people.
                type: string
              displayName:
                description: A name for people; may hold $(params.<name>).
                type: string
              params:
                description: What a run may or must set.
                items:
                  description: ParamSpec declares one parameter of a Task or StepAction.
                  properties:
                    default:
                      description: 'The value when a run gives none: a string, an
                        array of strings or an object of strings. Without it the parameter
                        must be given.'
                      x-kubernetes-preserve-unknown-fields: true
                    description:
                      description: What the parameter is for, for people.
                      type: string
                    enum:
                      description: The only values that are accepted. Needs the feature
                        flag enable-param-enum.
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
                      description: string, array or object. Left out, it follows from
                        the default, else it is string.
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
                      description: The keys of an object result.
                      type: object
                    type:
                      description: string, array or object; string when left out.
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
                  x-kubernetes-validations:
                  - fieldPath: .properties
                    message: declare the keys of the object
                    reason: FieldValueRequired
                    rule: '!has(self.type) || self.type != ''object'' || has(self.properties)'
                type: array
              sidecars:
                description: Containers that run beside the steps and are stopped
                  after the last of them.
                items:
                  description: Sidecar is a container that runs beside the steps.
                  properties:
                    args:
                      description: Further arguments.
                      items:
                        type: string
                      type: array
                    command:
                      description: The program and its first arguments; the image's
                        own when left out. Excludes script.
                      items:
                        type: string
                      type: array
                    computeResources:
                      description: CPU, memory and other resources that the sidecar
                        requests and may use.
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
                    env:
                      description: Environment variables.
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
                                    description: The key.
                                    type: string
                                  name:
                                    description: The name.
                                    type: string
                                  optional:
                                    description: Go on without it if it is not there.
                                    type: boolean
                                required:
                                - key
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              fieldRef:
                                description: A field of the pod.
                                properties:
                                  apiVersion:
                                    description: The version that the path is of;
                                      v1 when left out.
                                    type: string
                                  fieldPath:
                                    description: The field, such as metadata.name.
                                    type: string
                                required:
                                - fieldPath
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              fileKeyRef:
                                description: A key of a file in a volume.
                                properties:
                                  key:
                                    description: The key.
                                    type: string
                                  optional:
                                    description: Go on without it if it is not there.
                                    type: boolean
                                  path:
                                    description: The file in the volume.
                                    type: string
                                  volumeName:
                                    description: The name of the volume.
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
                                    description: The container; this one when left
                                      out.
                                    type: string
                                  divisor:
                                    anyOf:
                                    - type: integer
                                    - type: string
                                    description: The unit to count in.
                                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                    x-kubernetes-int-or-string: true
                                  resource:
                                    description: The resource, such as limits.cpu.
                                    type: string
                                required:
                                - resource
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              secretKeyRef:
                                description: A key of a Secret.
                                properties:
                                  key:
                                    description: The key.
                                    type: string
                                  name:
                                    description: The name.
                                    type: string
                                  optional:
                                    description: Go on without it if it is not there.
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
                      description: ConfigMaps and Secrets whose keys become environment
                        variables.
                      items:
                        properties:
                          configMapRef:
                            description: All keys of a ConfigMap.
                            properties:
                              name:
                                description: The name.
                                type: string
                              optional:
                                description: Go on without it if it is not there.
                                type: boolean
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          prefix:
                            description: What to put before each key.
                            type: string
                          secretRef:
                            description: All keys of a Secret.
                            properties:
                              name:
                                description: The name.
                                type: string
                              optional:
                                description: Go on without it if it is not there.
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
                      description: What to run after the container starts and before
                        it stops.
                      properties:
                        postStart:
                          description: What to do when the container has started.
                          properties:
                            exec:
                              description: Run a command in the container.
                              properties:
                                command:
                                  description: The program and its arguments; no shell.
                                  items:
                                    type: string
                                  type: array
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            httpGet:
                              description: Ask by HTTP.
                              properties:
                                host:
                                  description: The host to ask; the pod when left
                                    out.
                                  type: string
                                httpHeaders:
                                  description: Headers to send.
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
                                path:
                                  description: What to ask for.
                                  type: string
                                port:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: The port, by number or name.
                                  x-kubernetes-int-or-string: true
                                protocol:
                                  description: The version of HTTP.
                                  type: string
                                scheme:
                                  description: HTTP (when left out) or HTTPS.
                                  type: string
                              required:
                              - port
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            sleep:
                              description: Wait.
                              properties:
                                seconds:
                                  description: How long.
                                  format: int64
                                  type: integer
                              required:
                              - seconds
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            tcpSocket:
                              description: Open a connection.
                              properties:
                                host:
                                  description: The host to connect to; the pod when
                                    left out.
                                  type: string
                                port:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: The port, by number or name.
                                  x-kubernetes-int-or-string: true
                              required:
                              - port
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        preStop:
                          description: What to do before it is stopped.
                          properties:
                            exec:
                              description: Run a command in the container.
                              properties:
                                command:
                                  description: The program and its arguments; no shell.
                                  items:
                                    type: string
                                  type: array
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            httpGet:
                              description: Ask by HTTP.
                              properties:
                                host:
                                  description: The host to ask; the pod when left
                                    out.
                                  type: string
                                httpHeaders:
                                  description: Headers to send.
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
                                path:
                                  description: What to ask for.
                                  type: string
                                port:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: The port, by number or name.
                                  x-kubernetes-int-or-string: true
                                protocol:
                                  description: The version of HTTP.
                                  type: string
                                scheme:
                                  description: HTTP (when left out) or HTTPS.
                                  type: string
                              required:
                              - port
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            sleep:
                              description: Wait.
                              properties:
                                seconds:
                                  description: How long.
                                  format: int64
                                  type: integer
                              required:
                              - seconds
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            tcpSocket:
                              description: Open a connection.
                              properties:
                                host:
                                  description: The host to connect to; the pod when
                                    left out.
                                  type: string
                                port:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: The port, by number or name.
                                  x-kubernetes-int-or-string: true
                              required:
                              - port
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        stopSignal:
                          description: The signal to stop it with.
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    livenessProbe:
                      description: How to tell that the sidecar is alive; it is restarted
                        when not.
                      properties:
                        exec:
                          description: Run a command in the container.
                          properties:
                            command:
                              description: The program and its arguments; no shell.
                              items:
                                type: string
                              type: array
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        failureThreshold:
                          description: How many failures in a row count.
                          format: int32
                          type: integer
                        grpc:
                          description: Ask by gRPC.
                          properties:
                            mode:
                              description: TLS or Plaintext (when left out).
                              type: string
                            port:
                              description: The number of the port.
                              format: int32
                              type: integer
                            service:
                              description: The service to ask about.
                              type: string
                          required:
                          - port
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        httpGet:
                          description: Ask by HTTP.
                          properties:
                            host:
                              description: The host to ask; the pod when left out.
                              type: string
                            httpHeaders:
                              description: Headers to send.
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
                            path:
                              description: What to ask for.
                              type: string
                            port:
                              anyOf:
                              - type: integer
                              - type: string
                              description: The port, by number or name.
                              x-kubernetes-int-or-string: true
                            protocol:
                              description: The version of HTTP.
                              type: string
                            scheme:
                              description: HTTP (when left out) or HTTPS.
                              type: string
                          required:
                          - port
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        initialDelaySeconds:
                          description: How long after its start to begin.
                          format: int32
                          type: integer
                        periodSeconds:
                          description: How often to look.
                          format: int32
                          type: integer
                        successThreshold:
                          description: How many successes in a row count.
                          format: int32
                          type: integer
                        tcpSocket:
                          description: Open a connection.
                          properties:
                            host:
                              description: The host to connect to; the pod when left
                                out.
                              type: string
                            port:
                              anyOf:
                              - type: integer
                              - type: string
                              description: The port, by number or name.
                              x-kubernetes-int-or-string: true
                          required:
                          - port
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        terminationGracePeriodSeconds:
                          description: How long it has to end when it is found dead.
                          format: int64
                          type: integer
                        timeoutSeconds:
                          description: How long an answer may take.
                          format: int32
                          type: integer
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    name:
                      description: Names the container sidecar-<name>; a DNS label,
                        unique in the task.
                      type: string
                    ports:
                      description: Ports that the sidecar listens on.
                      items:
                        properties:
                          containerPort:
                            description: The number of the port.
                            format: int32
                            type: integer
                          hostIP:
                            description: The address of the node to bind to.
                            type: string
                          hostPort:
                            description: The port of the node that leads here.
                            format: int32
                            type: integer
                          name:
                            description: The name.
                            type: string
                          protocol:
                            description: TCP, UDP or SCTP.
                            type: string
                        required:
                        - containerPort
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    readinessProbe:
                      description: How to tell that the sidecar is ready; the first
                        step waits for it.
                      properties:
                        exec:
                          description: Run a command in the container.
                          properties:
                            command:
                              description: The program and its arguments; no shell.
                              items:
                                type: string
                              type: array
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        failureThreshold:
                          description: How many failures in a row count.
                          format: int32
                          type: integer
                        grpc:
                          description: Ask by gRPC.
                          properties:
                            mode:
                              description: TLS or Plaintext (when left out).
                              type: string
                            port:
                              description: The number of the port.
                              format: int32
                              type: integer
                            service:
                              description: The service to ask about.
                              type: string
                          required:
                          - port
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        httpGet:
                          description: Ask by HTTP.
                          properties:
                            host:
                              description: The host to ask; the pod when left out.
                              type: string
                            httpHeaders:
                              description: Headers to send.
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
                            path:
                              description: What to ask for.
                              type: string
                            port:
                              anyOf:
                              - type: integer
                              - type: string
                              description: The port, by number or name.
                              x-kubernetes-int-or-string: true
                            protocol:
                              description: The version of HTTP.
                              type: string
                            scheme:
                              description: HTTP (when left out) or HTTPS.
                              type: string
                          required:
                          - port
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        initialDelaySeconds:
                          description: How long after its start to begin.
                          format: int32
                          type: integer
                        periodSeconds:
                          description: How often to look.
                          format: int32
                          type: integer
                        successThreshold:
                          description: How many successes in a row count.
                          format: int32
                          type: integer
                        tcpSocket:
                          description: Open a connection.
                          properties:
                            host:
                              description: The host to connect to; the pod when left
                                out.
                              type: string
                            port:
                              anyOf:
                              - type: integer
                              - type: string
                              description: The port, by number or name.
                              x-kubernetes-int-or-string: true
                          required:
                          - port
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        terminationGracePeriodSeconds:
                          description: How long it has to end when it is found dead.
                          format: int64
                          type: integer
                        timeoutSeconds:
                          description: How long an answer may take.
                          format: int32
                          type: integer
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    restartPolicy:
                      description: Always, or unset. It has no effect without enable-kubernetes-sidecar.
                      type: string
                    script:
                      description: A text to run instead of a command; its first line
                        may name the interpreter (#!), else it is /bin/sh with "set
                        -e".
                      type: string
                    securityContext:
                      description: User, privileges and the like of this container.
                      properties:
                        allowPrivilegeEscalation:
                          description: Whether a process may gain more rights than
                            its parent has.
                          type: boolean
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
                        capabilities:
                          description: Rights to give or take away, one by one.
                          properties:
                            add:
                              description: Capabilities to give.
                              items:
                                type: string
                              type: array
                            drop:
                              description: Capabilities to take away; ALL for every
                                one.
                              items:
                                type: string
                              type: array
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        privileged:
                          description: Run with all rights on the node.
                          type: boolean
                        procMount:
                          description: 'How /proc is mounted: Default or Unmasked.'
                          type: string
                        readOnlyRootFilesystem:
                          description: Run without the right to write to the image's
                            files.
                          type: boolean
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
                    startupProbe:
                      description: How to tell that the sidecar has started; the other
                        probes wait for it.
                      properties:
                        exec:
                          description: Run a command in the container.
                          properties:
                            command:
                              description: The program and its arguments; no shell.
                              items:
                                type: string
                              type: array
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        failureThreshold:
                          description: How many failures in a row count.
                          format: int32
                          type: integer
                        grpc:
                          description: Ask by gRPC.
                          properties:
                            mode:
                              description: TLS or Plaintext (when left out).
                              type: string
                            port:
                              description: The number of the port.
                              format: int32
                              type: integer
                            service:
                              description: The service to ask about.
                              type: string
                          required:
                          - port
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        httpGet:
                          description: Ask by HTTP.
                          properties:
                            host:
                              description: The host to ask; the pod when left out.
                              type: string
                            httpHeaders:
                              description: Headers to send.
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
                            path:
                              description: What to ask for.
                              type: string
                            port:
                              anyOf:
                              - type: integer
                              - type: string
                              description: The port, by number or name.
                              x-kubernetes-int-or-string: true
                            protocol:
                              description: The version of HTTP.
                              type: string
                            scheme:
                              description: HTTP (when left out) or HTTPS.
                              type: string
                          required:
                          - port
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        initialDelaySeconds:
                          description: How long after its start to begin.
                          format: int32
                          type: integer
                        periodSeconds:
                          description: How often to look.
                          format: int32
                          type: integer
                        successThreshold:
                          description: How many successes in a row count.
                          format: int32
                          type: integer
                        tcpSocket:
                          description: Open a connection.
                          properties:
                            host:
                              description: The host to connect to; the pod when left
                                out.
                              type: string
                            port:
                              anyOf:
                              - type: integer
                              - type: string
                              description: The port, by number or name.
                              x-kubernetes-int-or-string: true
                          required:
                          - port
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        terminationGracePeriodSeconds:
                          description: How long it has to end when it is found dead.
                          format: int64
                          type: integer
                        timeoutSeconds:
                          description: How long an answer may take.
                          format: int32
                          type: integer
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    stdin:
                      description: Keep standard input open.
                      type: boolean
                    stdinOnce:
                      description: Close standard input after the first client has
                        gone.
                      type: boolean
                    terminationMessagePath:
                      description: The file that the container may leave its last
                        words in.
                      type: string
                    terminationMessagePolicy:
                      description: 'Whether the end of the log may stand in for that
                        file: File or FallbackToLogsOnError.'
                      type: string
                    tty:
                      description: Give the container a terminal; needs stdin.
                      type: boolean
                    volumeDevices:
                      description: Block devices that the sidecar sees.
                      items:
                        properties:
                          devicePath:
                            description: Where the container sees the device.
                            type: string
                          name:
                            description: The volume, by its name.
                            type: string
                        required:
                        - devicePath
                        - name
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    volumeMounts:
                      description: Where the sidecar sees volumes of the pod.
                      items:
                        properties:
                          bindMountOptions:
                            description: 'Further options: noexec, nodev, nosuid.'
                            items:
                              type: string
                            type: array
                          mountPath:
                            description: Where the container sees the volume.
                            type: string
                          mountPropagation:
                            description: 'How later mounts pass between node and container:
                              None, HostToContainer or Bidirectional.'
                            type: string
                          name:
                            description: The volume, by its name.
                            type: string
                          readOnly:
                            description: Mount it without the right to write.
                            type: boolean
                          recursiveReadOnly:
                            description: 'Whether mounts inside are read-only too:
                              Disabled, IfPossible or Enabled.'
                            type: string
                          subPath:
                            description: A file or directory of the volume instead
                              of its root.
                            type: string
                          subPathExpr:
                            description: As subPath; may hold $(NAME) of environment
                              variables.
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
                      description: Workspaces that only the steps and sidecars that
                        name them can see.
                      items:
                        description: |-
                          WorkspaceUsage keeps a workspace to the steps and sidecars that name it.

                          Its schema lets other fields pass, for the sake of mountpath: see UnmarshalJSON.
                        properties:
                          mountPath:
                            description: Where this step or sidecar sees it; as declared
                              when left out.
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
                  x-kubernetes-validations:
                  - fieldPath: .script
                    message: 'script and command are mutually exclusive: remove one
                      of them'
                    reason: FieldValueForbidden
                    rule: '!has(self.script) || self.script == "" || !has(self.command)
                      || size(self.command) == 0'
                maxItems: 10000
                type: array
              stepTemplate:
                description: Values that each step starts from and may override.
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
                    description: CPU, memory and other resources of steps that say
                      nothing else.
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
                  env:
                    description: Environment variables; a step's own of the same name
                      wins.
                    items:
                      properties:
                        name:
                          description: What the variable is called.
                          type: string
                        value:
                          description: Its value; may hold $(NAME) of variables before
                            it.
                          type: string
                        valueFrom:
                          description: Where its value comes from.
                          properties:
                            configMapKeyRef:
                              description: A key of a ConfigMap.
                              properties:
                                key:
                                  description: The key.
                                  type: string
                                name:
                                  description: The name.
                                  type: string
                                optional:
                                  description: Go on without it if it is not there.
                                  type: boolean
                              required:
                              - key
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            fieldRef:
                              description: A field of the pod.
                              properties:
                                apiVersion:
                                  description: The version that the path is of; v1
                                    when left out.
                                  type: string
                                fieldPath:
                                  description: The field, such as metadata.name.
                                  type: string
                              required:
                              - fieldPath
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            fileKeyRef:
                              description: A key of a file in a volume.
                              properties:
                                key:
                                  description: The key.
                                  type: string
                                optional:
                                  description: Go on without it if it is not there.
                                  type: boolean
                                path:
                                  description: The file in the volume.
                                  type: string
                                volumeName:
                                  description: The name of the volume.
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
                                  description: The container; this one when left out.
                                  type: string
                                divisor:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: The unit to count in.
                                  pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                  x-kubernetes-int-or-string: true
                                resource:
                                  description: The resource, such as limits.cpu.
                                  type: string
                              required:
                              - resource
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            secretKeyRef:
                              description: A key of a Secret.
                              properties:
                                key:
                                  description: The key.
                                  type: string
                                name:
                                  description: The name.
                                  type: string
                                optional:
                                  description: Go on without it if it is not there.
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
                    description: ConfigMaps and Secrets whose keys become environment
                      variables.
                    items:
                      properties:
                        configMapRef:
                          description: All keys of a ConfigMap.
                          properties:
                            name:
                              description: The name.
                              type: string
                            optional:
                              description: Go on without it if it is not there.
                              type: boolean
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        prefix:
                          description: What to put before each key.
                          type: string
                        secretRef:
                          description: All keys of a Secret.
                          properties:
                            name:
                              description: The name.
                              type: string
                            optional:
                              description: Go on without it if it is not there.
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
                    description: User, privileges and the like; a step's own fields
                      win one by one.
                    properties:
                      allowPrivilegeEscalation:
                        description: Whether a process may gain more rights than its
                          parent has.
                        type: boolean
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
                      capabilities:
                        description: Rights to give or take away, one by one.
                        properties:
                          add:
                            description: Capabilities to give.
                            items:
                              type: string
                            type: array
                          drop:
                            description: Capabilities to take away; ALL for every
                              one.
                            items:
                              type: string
                            type: array
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      privileged:
                        description: Run with all rights on the node.
                        type: boolean
                      procMount:
                        description: 'How /proc is mounted: Default or Unmasked.'
                        type: string
                      readOnlyRootFilesystem:
                        description: Run without the right to write to the image's
                          files.
                        type: boolean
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
                  volumeDevices:
                    description: Block devices that each step sees.
                    items:
                      properties:
                        devicePath:
                          description: Where the container sees the device.
                          type: string
                        name:
                          description: The volume, by its name.
                          type: string
                      required:
                      - devicePath
                      - name
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  volumeMounts:
                    description: Where each step sees volumes of the pod.
                    items:
                      properties:
                        bindMountOptions:
                          description: 'Further options: noexec, nodev, nosuid.'
                          items:
                            type: string
                          type: array
                        mountPath:
                          description: Where the container sees the volume.
                          type: string
                        mountPropagation:
                          description: 'How later mounts pass between node and container:
                            None, HostToContainer or Bidirectional.'
                          type: string
                        name:
                          description: The volume, by its name.
                          type: string
                        readOnly:
                          description: Mount it without the right to write.
                          type: boolean
                        recursiveReadOnly:
                          description: 'Whether mounts inside are read-only too: Disabled,
                            IfPossible or Enabled.'
                          type: string
                        subPath:
                          description: A file or directory of the volume instead of
                            its root.
                          type: string
                        subPathExpr:
                          description: As subPath; may hold $(NAME) of environment
                            variables.
                          type: string
                      required:
                      - mountPath
                      - name
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  workingDir:
                    description: The directory that steps start in if they name none.
                    type: string
                type: object
                x-kubernetes-preserve-unknown-fields: true
              steps:
                description: The containers to run, in this order, each after the
                  one before has ended well.
                items:
                  description: Step is one container of a Task. It starts when the
                    step before has ended.
                  properties:
                    args:
                      description: 'Further arguments. An array parameter may stand
                        for several: $(params.<name>[*]).'
                      items:
                        type: string
                      type: array
                    command:
                      description: The program and its first arguments; the image's
                        own when left out. Excludes script.
                      items:
                        type: string
                      type: array
                    computeResources:
                      description: CPU, memory and other resources that the step requests
                        and may use.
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
                    displayName:
                      description: A name for people.
                      type: string
                    env:
                      description: Environment variables.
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
                                    description: The key.
                                    type: string
                                  name:
                                    description: The name.
                                    type: string
                                  optional:
                                    description: Go on without it if it is not there.
                                    type: boolean
                                required:
                                - key
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              fieldRef:
                                description: A field of the pod.
                                properties:
                                  apiVersion:
                                    description: The version that the path is of;
                                      v1 when left out.
                                    type: string
                                  fieldPath:
                                    description: The field, such as metadata.name.
                                    type: string
                                required:
                                - fieldPath
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              fileKeyRef:
                                description: A key of a file in a volume.
                                properties:
                                  key:
                                    description: The key.
                                    type: string
                                  optional:
                                    description: Go on without it if it is not there.
                                    type: boolean
                                  path:
                                    description: The file in the volume.
                                    type: string
                                  volumeName:
                                    description: The name of the volume.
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
                                    description: The container; this one when left
                                      out.
                                    type: string
                                  divisor:
                                    anyOf:
                                    - type: integer
                                    - type: string
                                    description: The unit to count in.
                                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                    x-kubernetes-int-or-string: true
                                  resource:
                                    description: The resource, such as limits.cpu.
                                    type: string
                                required:
                                - resource
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              secretKeyRef:
                                description: A key of a Secret.
                                properties:
                                  key:
                                    description: The key.
                                    type: string
                                  name:
                                    description: The name.
                                    type: string
                                  optional:
                                    description: Go on without it if it is not there.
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
                      description: ConfigMaps and Secrets whose keys become environment
                        variables.
                      items:
                        properties:
                          configMapRef:
                            description: All keys of a ConfigMap.
                            properties:
                              name:
                                description: The name.
                                type: string
                              optional:
                                description: Go on without it if it is not there.
                                type: boolean
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          prefix:
                            description: What to put before each key.
                            type: string
                          secretRef:
                            description: All keys of a Secret.
                            properties:
                              name:
                                description: The name.
                                type: string
                              optional:
                                description: Go on without it if it is not there.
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
                      description: Names the container step-<name>; a DNS label, unique
                        in the task.
                      maxLength: 63
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$
                      type: string
                    onError:
                      description: stopAndFail (when left out) or continue, or a reference
                        to a parameter.
                      pattern: ^(|continue|stopAndFail|\$\(params.*)$
                      type: string
                    params:
                      description: Values for the parameters of that StepAction.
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
                    ref:
                      description: The StepAction to run instead of an image given
                        here.
                      properties:
                        name:
                          description: Name of a StepAction in the namespace of the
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
                          description: 'Who fetches the definition: cluster, git,
                            http, bundles, hub or one of your own.'
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    results:
                      description: What the step writes to $(step.results.<name>.path).
                      items:
                        description: StepResult declares one result of a step.
                        properties:
                          description:
                            description: What the result is, for people.
                            type: string
                          name:
                            description: What the result is called in $(step.results.<name>.path).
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
                            description: The keys of an object result.
                            type: object
                          type:
                            description: string, array or object; string when left
                              out.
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
                      description: A text to run instead of a command; its first line
                        may name the interpreter (#!), else it is /bin/sh with "set
                        -e".
                      type: string
                    securityContext:
                      description: User, privileges and the like of this container.
                      properties:
                        allowPrivilegeEscalation:
                          description: Whether a process may gain more rights than
                            its parent has.
                          type: boolean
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
                        capabilities:
                          description: Rights to give or take away, one by one.
                          properties:
                            add:
                              description: Capabilities to give.
                              items:
                                type: string
                              type: array
                            drop:
                              description: Capabilities to take away; ALL for every
                                one.
                              items:
                                type: string
                              type: array
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        privileged:
                          description: Run with all rights on the node.
                          type: boolean
                        procMount:
                          description: 'How /proc is mounted: Default or Unmasked.'
                          type: string
                        readOnlyRootFilesystem:
                          description: Run without the right to write to the image's
                            files.
                          type: boolean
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
                    stderrConfig:
                      description: Where to copy what the step writes to standard
                        error.
                      properties:
                        path:
                          description: The file to write; a relative one is relative
                            to the working directory.
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    stdoutConfig:
                      description: Where to copy what the step writes to standard
                        output.
                      properties:
                        path:
                          description: The file to write; a relative one is relative
                            to the working directory.
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    timeout:
                      description: How long the step may take, such as 90s or 1h30m;
                        no limit when left out.
                      pattern: ^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$
                      type: string
                    volumeDevices:
                      description: Block devices that the step sees.
                      items:
                        properties:
                          devicePath:
                            description: Where the container sees the device.
                            type: string
                          name:
                            description: The volume, by its name.
                            type: string
                        required:
                        - devicePath
                        - name
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    volumeMounts:
                      description: Where the step sees volumes of the pod.
                      items:
                        properties:
                          bindMountOptions:
                            description: 'Further options: noexec, nodev, nosuid.'
                            items:
                              type: string
                            type: array
                          mountPath:
                            description: Where the container sees the volume.
                            type: string
                          mountPropagation:
                            description: 'How later mounts pass between node and container:
                              None, HostToContainer or Bidirectional.'
                            type: string
                          name:
                            description: The volume, by its name.
                            type: string
                          readOnly:
                            description: Mount it without the right to write.
                            type: boolean
                          recursiveReadOnly:
                            description: 'Whether mounts inside are read-only too:
                              Disabled, IfPossible or Enabled.'
                            type: string
                          subPath:
                            description: A file or directory of the volume instead
                              of its root.
                            type: string
                          subPathExpr:
                            description: As subPath; may hold $(NAME) of environment
                              variables.
                            type: string
                        required:
                        - mountPath
                        - name
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    when:
                      description: Run the step only if all of these hold; else it
                        is skipped and the next one runs.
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
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    workingDir:
                      description: The directory to start in.
                      type: string
                    workspaces:
                      description: Workspaces that only the steps and sidecars that
                        name them can see.
                      items:
                        description: |-
                          WorkspaceUsage keeps a workspace to the steps and sidecars that name it.

                          Its schema lets other fields pass, for the sake of mountpath: see UnmarshalJSON.
                        properties:
                          mountPath:
                            description: Where this step or sidecar sees it; as declared
                              when left out.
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
                  x-kubernetes-validations:
                  - fieldPath: .script
                    message: 'script and command are mutually exclusive: remove one
                      of them'
                    reason: FieldValueForbidden
                    rule: '!has(self.script) || self.script == "" || !has(self.command)
                      || size(self.command) == 0'
                  - message: 'ref cannot be combined with image, command, args or
                      script: remove them, or remove ref'
                    reason: FieldValueForbidden
                    rule: '!has(self.ref) || (!has(self.image) || self.image == "")
                      && (!has(self.script) || self.script == "") && (!has(self.command)
                      || size(self.command) == 0) && (!has(self.args) || size(self.args)
                      == 0)'
                maxItems: 10000
                type: array
              volumes:
                description: Volumes of the pod that steps and sidecars may mount.
                items:
                  properties:
                    awsElasticBlockStore:
                      description: A disk of AWS.
                      properties:
                        fsType:
                          description: The file system, such as ext4.
                          type: string
                        partition:
                          description: The partition; the whole disk when left out.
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
                          description: The directory to mount; the root when left
                            out.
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
                              description: The name.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        user:
                          description: The user to authenticate as; admin when left
                            out.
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
                              description: The name.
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
                    downwardAPI:
                      description: Facts about the pod as files.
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
                          description: Which facts, and as which files.
                          items:
                            properties:
                              fieldRef:
                                description: A field of the pod.
                                properties:
                                  apiVersion:
                                    description: The version that the path is of;
                                      v1 when left out.
                                    type: string
                                  fieldPath:
                                    description: The field, such as metadata.name.
                                    type: string
                                required:
                                - fieldPath
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              mode:
                                description: The permission bits of the file; defaultMode
                                  when left out.
                                format: int32
                                type: integer
                              path:
                                description: The file to write.
                                type: string
                              resourceFieldRef:
                                description: What a container requests or may use.
                                properties:
                                  containerName:
                                    description: The container; this one when left
                                      out.
                                    type: string
                                  divisor:
                                    anyOf:
                                    - type: integer
                                    - type: string
                                    description: The unit to count in.
                                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                    x-kubernetes-int-or-string: true
                                  resource:
                                    description: The resource, such as limits.cpu.
                                    type: string
                                required:
                                - resource
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              user:
                                description: The user ID that owns the file; defaultUser
                                  when left out.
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
                    ephemeral:
                      description: A claim that is made for the pod and deleted with
                        it.
                      properties:
                        volumeClaimTemplate:
                          description: The claim to make.
                          properties:
                            metadata:
                              description: Name, labels and annotations of what is
                                made.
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
                                  description: 'What to fill the volume from: any
                                    object that knows how.'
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
                                      description: How much it needs; storage is the
                                        size.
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
                                            description: The label.
                                            type: string
                                          operator:
                                            description: In, NotIn, Exists or DoesNotExist.
                                            type: string
                                          values:
                                            description: The values.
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
                                  description: The class of storage; the cluster's
                                    own when left out.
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
                          description: What the driver is told, in its own words.
                          type: object
                        readOnly:
                          description: Mount it without the right to write.
                          type: boolean
                        secretRef:
                          description: The Secret to authenticate with.
                          properties:
                            name:
                              description: The name.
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
                          description: The partition; the whole disk when left out.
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
                          description: What must be there, or may be made; not looked
                            at when left out.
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
                              description: The name.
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
                                    description: Which bundles of the signer; with
                                      signerName.
                                    properties:
                                      matchExpressions:
                                        description: Conditions on labels, all of
                                          which must hold.
                                        items:
                                          properties:
                                            key:
                                              description: The label.
                                              type: string
                                            operator:
                                              description: In, NotIn, Exists or DoesNotExist.
                                              type: string
                                            values:
                                              description: The values.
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
                                  name:
                                    description: One bundle, by its name.
                                    type: string
                                  optional:
                                    description: Go on without it if it is not there.
                                    type: boolean
                                  path:
                                    description: The file to write.
                                    type: string
                                  signerName:
                                    description: All bundles of a signer.
                                    type: string
                                  user:
                                    description: The user ID that owns the file; defaultUser
                                      when left out.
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
                                    description: Which keys, and as which files; all
                                      of them when left out.
                                    items:
                                      properties:
                                        key:
                                          description: The key.
                                          type: string
                                        mode:
                                          description: The permission bits of the
                                            file; defaultMode when left out.
                                          format: int32
                                          type: integer
                                        path:
                                          description: The file to write.
                                          type: string
                                        user:
                                          description: The user ID that owns the file;
                                            defaultUser when left out.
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
                              downwardAPI:
                                description: Facts about the pod as files.
                                properties:
                                  items:
                                    description: Which facts, and as which files.
                                    items:
                                      properties:
                                        fieldRef:
                                          description: A field of the pod.
                                          properties:
                                            apiVersion:
                                              description: The version that the path
                                                is of; v1 when left out.
                                              type: string
                                            fieldPath:
                                              description: The field, such as metadata.name.
                                              type: string
                                          required:
                                          - fieldPath
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        mode:
                                          description: The permission bits of the
                                            file; defaultMode when left out.
                                          format: int32
                                          type: integer
                                        path:
                                          description: The file to write.
                                          type: string
                                        resourceFieldRef:
                                          description: What a container requests or
                                            may use.
                                          properties:
                                            containerName:
                                              description: The container; this one
                                                when left out.
                                              type: string
                                            divisor:
                                              anyOf:
                                              - type: integer
                                              - type: string
                                              description: The unit to count in.
                                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                              x-kubernetes-int-or-string: true
                                            resource:
                                              description: The resource, such as limits.cpu.
                                              type: string
                                          required:
                                          - resource
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        user:
                                          description: The user ID that owns the file;
                                            defaultUser when left out.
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
                                    description: The file for the certificates alone.
                                    type: string
                                  credentialBundlePath:
                                    description: The file for key and certificates
                                      together.
                                    type: string
                                  keyPath:
                                    description: The file for the key alone.
                                    type: string
                                  keyType:
                                    description: The kind of key, such as ECDSAP256.
                                    type: string
                                  maxExpirationSeconds:
                                    description: How long the certificate may hold.
                                    format: int32
                                    type: integer
                                  signerName:
                                    description: Who is to sign.
                                    type: string
                                  user:
                                    description: The user ID that owns the file; defaultUser
                                      when left out.
                                    format: int64
                                    type: integer
                                  userAnnotations:
                                    additionalProperties:
                                      type: string
                                    description: What the signer is told, in its own
                                      words.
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
                                    description: Which keys, and as which files; all
                                      of them when left out.
                                    items:
                                      properties:
                                        key:
                                          description: The key.
                                          type: string
                                        mode:
                                          description: The permission bits of the
                                            file; defaultMode when left out.
                                          format: int32
                                          type: integer
                                        path:
                                          description: The file to write.
                                          type: string
                                        user:
                                          description: The user ID that owns the file;
                                            defaultUser when left out.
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
                              serviceAccountToken:
                                description: A token of the ServiceAccount as a file.
                                properties:
                                  audience:
                                    description: Who is to accept the token; the API
                                      server when left out.
                                    type: string
                                  expirationSeconds:
                                    description: How long the token holds; an hour
                                      when left out.
                                    format: int64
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
                              description: The name.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        user:
                          description: The user to authenticate as; admin when left
                            out.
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
                              description: The name.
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
                              description: The name.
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
              workspaces:
                description: Directories that a run must or may provide.
                items:
                  description: WorkspaceDeclaration is a directory that a Task asks
                    of whoever runs it.
                  properties:
                    description:
                      description: What the task expects to find there, or leaves
                        there.
                      type: string
                    mountPath:
                      description: Where the steps see it; /workspace/<name> when
                        left out.
                      type: string
                    name:
                      description: What the workspace is called in $(workspaces.<name>.path).
                      type: string
                    optional:
                      description: A run may leave this workspace out; $(workspaces.<name>.bound)
                        tells.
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
            - fieldPath: .steps
              message: a task needs at least one step
              reason: FieldValueRequired
              rule: has(self.steps) && size(self.steps) > 0
        type: object
    served: true
    storage: true
  - name: v1beta1
    schema:
      openAPIV3Schema:
        description: 'Task is a list of steps to run, one after the other, in one
          pod. It does nothing by itself: a TaskRun executes it. This is v1beta1,
          which is served for what there is of it; v1 explains the fields.'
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
              description:
                type: string
              displayName:
                type: string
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
                    properties:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type:
                      type: string
                    value:
                      x-kubernetes-preserve-unknown-fields: true
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              sidecars:
                items:
                  properties:
                    args:
                      items:
                        type: string
                      type: array
                    command:
                      items:
                        type: string
                      type: array
                    computeResources:
                      properties:
                        claims:
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        limits:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        requests:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    env:
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    envFrom:
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    image:
                      type: string
                    imagePullPolicy:
                      type: string
                    lifecycle:
                      properties:
                        postStart:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        preStop:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        stopSignal:
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    livenessProbe:
                      properties:
                        exec:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        failureThreshold:
                          type: integer
                        grpc:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        httpGet:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        initialDelaySeconds:
                          type: integer
                        periodSeconds:
                          type: integer
                        successThreshold:
                          type: integer
                        tcpSocket:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        terminationGracePeriodSeconds:
                          type: integer
                        timeoutSeconds:
                          type: integer
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    name:
                      type: string
                    ports:
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    readinessProbe:
                      properties:
                        exec:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        failureThreshold:
                          type: integer
                        grpc:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        httpGet:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        initialDelaySeconds:
                          type: integer
                        periodSeconds:
                          type: integer
                        successThreshold:
                          type: integer
                        tcpSocket:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        terminationGracePeriodSeconds:
                          type: integer
                        timeoutSeconds:
                          type: integer
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    restartPolicy:
                      type: string
                    script:
                      type: string
                    securityContext:
                      properties:
                        allowPrivilegeEscalation:
                          type: boolean
                        appArmorProfile:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        capabilities:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        privileged:
                          type: boolean
                        procMount:
                          type: string
                        readOnlyRootFilesystem:
                          type: boolean
                        runAsGroup:
                          type: integer
                        runAsNonRoot:
                          type: boolean
                        runAsUser:
                          type: integer
                        seLinuxOptions:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        seccompProfile:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        windowsOptions:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    startupProbe:
                      properties:
                        exec:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        failureThreshold:
                          type: integer
                        grpc:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        httpGet:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        initialDelaySeconds:
                          type: integer
                        periodSeconds:
                          type: integer
                        successThreshold:
                          type: integer
                        tcpSocket:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        terminationGracePeriodSeconds:
                          type: integer
                        timeoutSeconds:
                          type: integer
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    stdin:
                      type: boolean
                    stdinOnce:
                      type: boolean
                    terminationMessagePath:
                      type: string
                    terminationMessagePolicy:
                      type: string
                    tty:
                      type: boolean
                    volumeDevices:
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    volumeMounts:
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    workingDir:
                      type: string
                    workspaces:
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              stepTemplate:
                properties:
                  args:
                    items:
                      type: string
                    type: array
                  command:
                    items:
                      type: string
                    type: array
                  computeResources:
                    properties:
                      claims:
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      limits:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      requests:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  env:
                    items:
                      properties:
                        name:
                          type: string
                        value:
                          type: string
                        valueFrom:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  envFrom:
                    items:
                      properties:
                        configMapRef:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        prefix:
                          type: string
                        secretRef:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  image:
                    type: string
                  imagePullPolicy:
                    type: string
                  securityContext:
                    properties:
                      allowPrivilegeEscalation:
                        type: boolean
                      appArmorProfile:
                        properties:
                          localhostProfile:
                            type: string
                          type:
                            type: string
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
                        type: integer
                      runAsNonRoot:
                        type: boolean
                      runAsUser:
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
                    items:
                      properties:
                        devicePath:
                          type: string
                        name:
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  volumeMounts:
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
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  workingDir:
                    type: string
                type: object
                x-kubernetes-preserve-unknown-fields: true
              steps:
                items:
                  properties:
                    args:
                      items:
                        type: string
                      type: array
                    command:
                      items:
                        type: string
                      type: array
                    computeResources:
                      properties:
                        claims:
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        limits:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        requests:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    displayName:
                      type: string
                    env:
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    envFrom:
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    image:
                      type: string
                    imagePullPolicy:
                      type: string
                    name:
                      type: string
                    onError:
                      type: string
                    params:
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    ref:
                      properties:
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
                    results:
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    script:
                      type: string
                    securityContext:
                      properties:
                        allowPrivilegeEscalation:
                          type: boolean
                        appArmorProfile:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        capabilities:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        privileged:
                          type: boolean
                        procMount:
                          type: string
                        readOnlyRootFilesystem:
                          type: boolean
                        runAsGroup:
                          type: integer
                        runAsNonRoot:
                          type: boolean
                        runAsUser:
                          type: integer
                        seLinuxOptions:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        seccompProfile:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        windowsOptions:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    stderrConfig:
                      properties:
                        path:
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    stdoutConfig:
                      properties:
                        path:
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    timeout:
                      type: string
                    volumeDevices:
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    volumeMounts:
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    when:
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    workingDir:
                      type: string
                    workspaces:
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              volumes:
                items:
                  properties:
                    awsElasticBlockStore:
                      properties:
                        fsType:
                          type: string
                        partition:
                          type: integer
                        readOnly:
                          type: boolean
                        volumeID:
                          type: string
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
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        user:
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    cinder:
                      properties:
                        fsType:
                          type: string
                        readOnly:
                          type: boolean
                        secretRef:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        volumeID:
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    configMap:
                      properties:
                        defaultMode:
                          type: integer
                        defaultUser:
                          type: integer
                        items:
                          items:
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
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        readOnly:
                          type: boolean
                        volumeAttributes:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    downwardAPI:
                      properties:
                        defaultMode:
                          type: integer
                        defaultUser:
                          type: integer
                        items:
                          items:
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
                          type: integer
                        sizeLimit:
                          x-kubernetes-int-or-string: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    ephemeral:
                      properties:
                        volumeClaimTemplate:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    fc:
                      properties:
                        fsType:
                          type: string
                        lun:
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
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        readOnly:
                          type: boolean
                        secretRef:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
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
                          type: integer
                        pdName:
                          type: string
                        readOnly:
                          type: boolean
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
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    hostPath:
                      properties:
                        path:
                          type: string
                        type:
                          type: string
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
                          type: integer
                        portals:
                          items:
                            type: string
                          type: array
                        readOnly:
                          type: boolean
                        secretRef:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        targetPortal:
                          type: string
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
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    persistentVolumeClaim:
                      properties:
                        claimName:
                          type: string
                        readOnly:
                          type: boolean
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    photonPersistentDisk:
                      properties:
                        fsType:
                          type: string
                        pdID:
                          type: string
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
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    projected:
                      properties:
                        defaultMode:
                          type: integer
                        defaultUser:
                          type: integer
                        sources:
                          items:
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
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        user:
                          type: string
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
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    secret:
                      properties:
                        defaultMode:
                          type: integer
                        defaultUser:
                          type: integer
                        items:
                          items:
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
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              workspaces:
                items:
                  properties:
                    description:
                      type: string
                    mountPath:
                      type: string
                    name:
                      type: string
                    optional:
                      type: boolean
                    readOnly:
                      type: boolean
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
            type: object
            x-kubernetes-preserve-unknown-fields: true
        type: object
    served: true
    storage: false
