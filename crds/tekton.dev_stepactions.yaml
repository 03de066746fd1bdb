# Made from the Go types of this folder by `make crds`; edit those.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: stepactions.tekton.dev
spec:
  group: tekton.dev
  names:
    categories:
    - tekton
    - tekton-pipelines
    kind: StepAction
    listKind: StepActionList
    plural: stepactions
    singular: stepaction
  scope: Namespaced
  versions:
  - name: v1beta1
    schema:
      openAPIV3Schema:
        description: StepAction is one step for Tasks to use by name. Alone of the
          kinds of this package it is tekton.dev/v1beta1 (and v1alpha1, of the same
          shape).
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
            description: What a step that refers to this StepAction runs.
            properties:
              args:
                description: 'Further arguments. An array parameter may stand for
                  several: $(params.<name>[*]).'
                items:
                  type: string
                type: array
              command:
                description: The program and its first arguments; the image's own
                  when left out. Excludes script.
                items:
                  type: string
                type: array
              description:
                description: What the action is for, for people.
                type: string
              env:
                description: Environment variables.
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
                              description: The version that the path is of; v1 when
                                left out.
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
              image:
                description: The image to run.
                type: string
              params:
                description: What a step may or must set.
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
                description: What the action writes to $(step.results.<name>.path).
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
                      description: string, array or object; string when left out.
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
                description: A text to run instead of a command; its first line may
                  name the interpreter (#!), else it is /bin/sh with "set -e".
                type: string
              securityContext:
                description: User, privileges and the like of the container.
                properties:
                  allowPrivilegeEscalation:
                    description: Whether a process may gain more rights than its parent
                      has.
                    type: boolean
                  appArmorProfile:
                    description: The AppArmor profile.
                    properties:
                      localhostProfile:
                        description: The profile's file on the node, for type Localhost.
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
                        description: Capabilities to take away; ALL for every one.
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
                    description: Run without the right to write to the image's files.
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
                        description: The profile's file on the node, for type Localhost.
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
              volumeMounts:
                description: Where the action sees volumes of the pod.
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
                      description: A file or directory of the volume instead of its
                        root.
                      type: string
                    subPathExpr:
                      description: As subPath; may hold $(NAME) of environment variables.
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
            type: object
            x-kubernetes-preserve-unknown-fields: true
            x-kubernetes-validations:
            - fieldPath: .image
              message: specify the image to run
              reason: FieldValueRequired
              rule: has(self.image) && self.image != ""
            - fieldPath: .script
              message: 'script and command are mutually exclusive: remove one of them'
              reason: FieldValueForbidden
              rule: '!has(self.script) || self.script == "" || !has(self.command)
                || size(self.command) == 0'
        type: object
    served: true
    storage: true
  - name: v1alpha1
    schema:
      openAPIV3Schema:
        description: StepAction is one step for Tasks to use by name. Alone of the
          kinds of this package it is tekton.dev/v1beta1 (and v1alpha1, of the same
          shape).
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
            description: What a step that refers to this StepAction runs.
            properties:
              args:
                description: 'Further arguments. An array parameter may stand for
                  several: $(params.<name>[*]).'
                items:
                  type: string
                type: array
              command:
                description: The program and its first arguments; the image's own
                  when left out. Excludes script.
                items:
                  type: string
                type: array
              description:
                description: What the action is for, for people.
                type: string
              env:
                description: Environment variables.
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
                              description: The version that the path is of; v1 when
                                left out.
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
              image:
                description: The image to run.
                type: string
              params:
                description: What a step may or must set.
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
                description: What the action writes to $(step.results.<name>.path).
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
                      description: string, array or object; string when left out.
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
                description: A text to run instead of a command; its first line may
                  name the interpreter (#!), else it is /bin/sh with "set -e".
                type: string
              securityContext:
                description: User, privileges and the like of the container.
                properties:
                  allowPrivilegeEscalation:
                    description: Whether a process may gain more rights than its parent
                      has.
                    type: boolean
                  appArmorProfile:
                    description: The AppArmor profile.
                    properties:
                      localhostProfile:
                        description: The profile's file on the node, for type Localhost.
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
                        description: Capabilities to take away; ALL for every one.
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
                    description: Run without the right to write to the image's files.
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
                        description: The profile's file on the node, for type Localhost.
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
              volumeMounts:
                description: Where the action sees volumes of the pod.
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
                      description: A file or directory of the volume instead of its
                        root.
                      type: string
                    subPathExpr:
                      description: As subPath; may hold $(NAME) of environment variables.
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
            type: object
            x-kubernetes-preserve-unknown-fields: true
            x-kubernetes-validations:
            - fieldPath: .image
              message: specify the image to run
              reason: FieldValueRequired
              rule: has(self.image) && self.image != ""
            - fieldPath: .script
              message: 'script and command are mutually exclusive: remove one of them'
              reason: FieldValueForbidden
              rule: '!has(self.script) || self.script == "" || !has(self.command)
                || size(self.command) == 0'
        type: object
    served: true
    storage: false
