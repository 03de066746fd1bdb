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
  - name: v1
    schema:
      openAPIV3Schema:
        description: StepAction defines a reusable step that Tasks refer to by name.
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
            description: Spec defines the container that a referring step runs.
            properties:
              args:
                description: Args are passed to the command. $(params.NAME[*]) expands
                  an array.
                items:
                  type: string
                type: array
              artifacts:
                description: Artifacts declares outputs. It requires enable-artifacts.
                properties:
                  outputs:
                    description: Outputs lists what the step produces.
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
              command:
                description: Command replaces the image's entrypoint. It cannot be
                  set with script.
                items:
                  type: string
                type: array
              description:
                description: Description documents the StepAction.
                type: string
              env:
                description: Env sets environment variables.
                items:
                  properties:
                    name:
                      description: This names the variable.
                      type: string
                    value:
                      description: The value may use earlier variables as $(NAME).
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
                              description: If true, the source may be missing.
                              type: boolean
                          required:
                          - key
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        fieldRef:
                          description: This selects a pod field.
                          properties:
                            apiVersion:
                              description: The path uses this version (default v1).
                              type: string
                            fieldPath:
                              description: This selects a field, such as metadata.name.
                              type: string
                          required:
                          - fieldPath
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        fileKeyRef:
                          description: This selects a key of a file in a volume.
                          properties:
                            key:
                              description: This selects the key.
                              type: string
                            optional:
                              description: If true, the source may be missing.
                              type: boolean
                            path:
                              description: This locates the file in the volume.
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
                          description: This selects a container's request or limit.
                          properties:
                            containerName:
                              description: 'This names the container (default: this
                                container).'
                              type: string
                            divisor:
                              anyOf:
                              - type: integer
                              - type: string
                              description: The value is divided by this unit.
                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                              x-kubernetes-int-or-string: true
                            resource:
                              description: This selects a resource, such as limits.cpu.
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
                              description: If true, the source may be missing.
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
                description: Image is the container image.
                type: string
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
                  required:
                  - name
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              script:
                description: 'Script runs instead of command. Without a #! line, it
                  uses /bin/sh with set -e.'
                type: string
              securityContext:
                description: SecurityContext sets the user and privileges.
                properties:
                  allowPrivilegeEscalation:
                    description: If true, a process can gain more privileges than
                      its parent.
                    type: boolean
                  appArmorProfile:
                    description: This sets the AppArmor profile.
                    properties:
                      localhostProfile:
                        description: This names the node's profile for type Localhost.
                        type: string
                      type:
                        description: The type is Localhost, RuntimeDefault or Unconfined.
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
                        description: These capabilities are removed. ALL removes every
                          one.
                        items:
                          type: string
                        type: array
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  cgroupOptions:
                    description: This sets how the container's cgroup is mounted.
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
                    description: If true, the container has full access to the node.
                    type: boolean
                  procMount:
                    description: The /proc mount type is Default or Unmasked.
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
                        description: This names the node's profile for type Localhost.
                        type: string
                      oci:
                        description: This names a profile in a registry, for the type
                          OCI.
                        properties:
                          baseProfile:
                            description: The runtime permits only what this profile
                              permits too.
                            properties:
                              localhostProfile:
                                description: This names the node's profile for type
                                  Localhost.
                                type: string
                              type:
                                description: The type is Localhost or RuntimeDefault.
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
                            description: This is the profile's reference, with a digest.
                            minLength: 1
                            type: string
                        required:
                        - ref
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type:
                        description: The type is Localhost, OCI, RuntimeDefault or
                          Unconfined.
                        type: string
                    required:
                    - type
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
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
                        description: If true, the container runs as a host process.
                        type: boolean
                      runAsUserName:
                        description: Processes run as this user.
                        type: string
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
                x-kubernetes-preserve-unknown-fields: true
              volumeMounts:
                description: VolumeMounts lists the volumes to mount.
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
                      description: The mode is None, HostToContainer or Bidirectional.
                      type: string
                    name:
                      description: This names the volume.
                      type: string
                    readOnly:
                      description: If true, the mount is read-only.
                      type: boolean
                    recursiveReadOnly:
                      description: This makes submounts read-only. It is Disabled,
                        IfPossible or Enabled.
                      type: string
                    subPath:
                      description: This path is mounted instead of the volume's root.
                      type: string
                    subPathExpr:
                      description: This is like subPath, but expands $(NAME) variables.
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
  - name: v1beta1
    schema:
      openAPIV3Schema:
        description: StepAction defines a reusable step that Tasks refer to by name.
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
            description: Spec defines the container that a referring step runs.
            properties:
              args:
                description: Args are passed to the command. $(params.NAME[*]) expands
                  an array.
                items:
                  type: string
                type: array
              artifacts:
                description: Artifacts declares outputs. It requires enable-artifacts.
                properties:
                  outputs:
                    description: Outputs lists what the step produces.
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
              command:
                description: Command replaces the image's entrypoint. It cannot be
                  set with script.
                items:
                  type: string
                type: array
              description:
                description: Description documents the StepAction.
                type: string
              env:
                description: Env sets environment variables.
                items:
                  properties:
                    name:
                      description: This names the variable.
                      type: string
                    value:
                      description: The value may use earlier variables as $(NAME).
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
                              description: If true, the source may be missing.
                              type: boolean
                          required:
                          - key
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        fieldRef:
                          description: This selects a pod field.
                          properties:
                            apiVersion:
                              description: The path uses this version (default v1).
                              type: string
                            fieldPath:
                              description: This selects a field, such as metadata.name.
                              type: string
                          required:
                          - fieldPath
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        fileKeyRef:
                          description: This selects a key of a file in a volume.
                          properties:
                            key:
                              description: This selects the key.
                              type: string
                            optional:
                              description: If true, the source may be missing.
                              type: boolean
                            path:
                              description: This locates the file in the volume.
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
                          description: This selects a container's request or limit.
                          properties:
                            containerName:
                              description: 'This names the container (default: this
                                container).'
                              type: string
                            divisor:
                              anyOf:
                              - type: integer
                              - type: string
                              description: The value is divided by this unit.
                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                              x-kubernetes-int-or-string: true
                            resource:
                              description: This selects a resource, such as limits.cpu.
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
                              description: If true, the source may be missing.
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
                description: Image is the container image.
                type: string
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
                  required:
                  - name
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              script:
                description: 'Script runs instead of command. Without a #! line, it
                  uses /bin/sh with set -e.'
                type: string
              securityContext:
                description: SecurityContext sets the user and privileges.
                properties:
                  allowPrivilegeEscalation:
                    description: If true, a process can gain more privileges than
                      its parent.
                    type: boolean
                  appArmorProfile:
                    description: This sets the AppArmor profile.
                    properties:
                      localhostProfile:
                        description: This names the node's profile for type Localhost.
                        type: string
                      type:
                        description: The type is Localhost, RuntimeDefault or Unconfined.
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
                        description: These capabilities are removed. ALL removes every
                          one.
                        items:
                          type: string
                        type: array
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  cgroupOptions:
                    description: This sets how the container's cgroup is mounted.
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
                    description: If true, the container has full access to the node.
                    type: boolean
                  procMount:
                    description: The /proc mount type is Default or Unmasked.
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
                        description: This names the node's profile for type Localhost.
                        type: string
                      oci:
                        description: This names a profile in a registry, for the type
                          OCI.
                        properties:
                          baseProfile:
                            description: The runtime permits only what this profile
                              permits too.
                            properties:
                              localhostProfile:
                                description: This names the node's profile for type
                                  Localhost.
                                type: string
                              type:
                                description: The type is Localhost or RuntimeDefault.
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
                            description: This is the profile's reference, with a digest.
                            minLength: 1
                            type: string
                        required:
                        - ref
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type:
                        description: The type is Localhost, OCI, RuntimeDefault or
                          Unconfined.
                        type: string
                    required:
                    - type
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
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
                        description: If true, the container runs as a host process.
                        type: boolean
                      runAsUserName:
                        description: Processes run as this user.
                        type: string
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
                x-kubernetes-preserve-unknown-fields: true
              volumeMounts:
                description: VolumeMounts lists the volumes to mount.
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
                      description: The mode is None, HostToContainer or Bidirectional.
                      type: string
                    name:
                      description: This names the volume.
                      type: string
                    readOnly:
                      description: If true, the mount is read-only.
                      type: boolean
                    recursiveReadOnly:
                      description: This makes submounts read-only. It is Disabled,
                        IfPossible or Enabled.
                      type: string
                    subPath:
                      description: This path is mounted instead of the volume's root.
                      type: string
                    subPathExpr:
                      description: This is like subPath, but expands $(NAME) variables.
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
  - name: v1alpha1
    schema:
      openAPIV3Schema:
        description: StepAction defines a reusable step that Tasks refer to by name.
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
            description: Spec defines the container that a referring step runs.
            properties:
              args:
                description: Args are passed to the command. $(params.NAME[*]) expands
                  an array.
                items:
                  type: string
                type: array
              artifacts:
                description: Artifacts declares outputs. It requires enable-artifacts.
                properties:
                  outputs:
                    description: Outputs lists what the step produces.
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
              command:
                description: Command replaces the image's entrypoint. It cannot be
                  set with script.
                items:
                  type: string
                type: array
              description:
                description: Description documents the StepAction.
                type: string
              env:
                description: Env sets environment variables.
                items:
                  properties:
                    name:
                      description: This names the variable.
                      type: string
                    value:
                      description: The value may use earlier variables as $(NAME).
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
                              description: If true, the source may be missing.
                              type: boolean
                          required:
                          - key
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        fieldRef:
                          description: This selects a pod field.
                          properties:
                            apiVersion:
                              description: The path uses this version (default v1).
                              type: string
                            fieldPath:
                              description: This selects a field, such as metadata.name.
                              type: string
                          required:
                          - fieldPath
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        fileKeyRef:
                          description: This selects a key of a file in a volume.
                          properties:
                            key:
                              description: This selects the key.
                              type: string
                            optional:
                              description: If true, the source may be missing.
                              type: boolean
                            path:
                              description: This locates the file in the volume.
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
                          description: This selects a container's request or limit.
                          properties:
                            containerName:
                              description: 'This names the container (default: this
                                container).'
                              type: string
                            divisor:
                              anyOf:
                              - type: integer
                              - type: string
                              description: The value is divided by this unit.
                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                              x-kubernetes-int-or-string: true
                            resource:
                              description: This selects a resource, such as limits.cpu.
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
                              description: If true, the source may be missing.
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
                description: Image is the container image.
                type: string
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
                  required:
                  - name
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              script:
                description: 'Script runs instead of command. Without a #! line, it
                  uses /bin/sh with set -e.'
                type: string
              securityContext:
                description: SecurityContext sets the user and privileges.
                properties:
                  allowPrivilegeEscalation:
                    description: If true, a process can gain more privileges than
                      its parent.
                    type: boolean
                  appArmorProfile:
                    description: This sets the AppArmor profile.
                    properties:
                      localhostProfile:
                        description: This names the node's profile for type Localhost.
                        type: string
                      type:
                        description: The type is Localhost, RuntimeDefault or Unconfined.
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
                        description: These capabilities are removed. ALL removes every
                          one.
                        items:
                          type: string
                        type: array
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  cgroupOptions:
                    description: This sets how the container's cgroup is mounted.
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
                    description: If true, the container has full access to the node.
                    type: boolean
                  procMount:
                    description: The /proc mount type is Default or Unmasked.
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
                        description: This names the node's profile for type Localhost.
                        type: string
                      oci:
                        description: This names a profile in a registry, for the type
                          OCI.
                        properties:
                          baseProfile:
                            description: The runtime permits only what this profile
                              permits too.
                            properties:
                              localhostProfile:
                                description: This names the node's profile for type
                                  Localhost.
                                type: string
                              type:
                                description: The type is Localhost or RuntimeDefault.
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
                            description: This is the profile's reference, with a digest.
                            minLength: 1
                            type: string
                        required:
                        - ref
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type:
                        description: The type is Localhost, OCI, RuntimeDefault or
                          Unconfined.
                        type: string
                    required:
                    - type
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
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
                        description: If true, the container runs as a host process.
                        type: boolean
                      runAsUserName:
                        description: Processes run as this user.
                        type: string
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
                x-kubernetes-preserve-unknown-fields: true
              volumeMounts:
                description: VolumeMounts lists the volumes to mount.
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
                      description: The mode is None, HostToContainer or Bidirectional.
                      type: string
                    name:
                      description: This names the volume.
                      type: string
                    readOnly:
                      description: If true, the mount is read-only.
                      type: boolean
                    recursiveReadOnly:
                      description: This makes submounts read-only. It is Disabled,
                        IfPossible or Enabled.
                      type: string
                    subPath:
                      description: This path is mounted instead of the volume's root.
                      type: string
                    subPathExpr:
                      description: This is like subPath, but expands $(NAME) variables.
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
