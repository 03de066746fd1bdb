# Made from the Go types of this folder by `make crds`; edit those.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: customruns.tekton.dev
spec:
  group: tekton.dev
  names:
    categories:
    - tekton
    - tekton-pipelines
    kind: CustomRun
    listKind: CustomRunList
    plural: customruns
    singular: customrun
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
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: CustomRun executes a custom task, which a third-party controller
          implements.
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
              customRef:
                description: CustomRef refers to a custom task by kind and name. It
                  cannot be set with customSpec.
                properties:
                  apiVersion:
                    description: APIVersion defaults to tekton.dev/v1.
                    type: string
                  kind:
                    description: Kind defaults to Task. In a Pipeline, other kinds
                      create a CustomRun.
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
                - fieldPath: .apiVersion
                  message: specify the apiVersion of the custom task
                  reason: FieldValueRequired
                  rule: has(self.apiVersion) && self.apiVersion != ""
                - fieldPath: .kind
                  message: specify the kind of the custom task
                  reason: FieldValueRequired
                  rule: has(self.kind) && self.kind != ""
              customSpec:
                description: CustomSpec embeds the custom task. It cannot be set with
                  customRef.
                properties:
                  apiVersion:
                    description: APIVersion is the custom task's group and version.
                    type: string
                  kind:
                    description: Kind is the custom task's kind.
                    type: string
                  metadata:
                    description: Metadata holds labels and annotations for the custom
                      task's controller.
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
                  spec:
                    description: Spec is passed to the custom task's controller.
                    nullable: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
                x-kubernetes-preserve-unknown-fields: true
                x-kubernetes-validations:
                - fieldPath: .apiVersion
                  message: specify the apiVersion of the custom task
                  reason: FieldValueRequired
                  rule: has(self.apiVersion) && self.apiVersion != ""
                - fieldPath: .kind
                  message: specify the kind of the custom task
                  reason: FieldValueRequired
                  rule: has(self.kind) && self.kind != ""
              params:
                description: Params supplies the custom task's parameter values.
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
              retries:
                description: Retries is how many times the custom task's controller
                  retries a failed run.
                type: integer
              serviceAccountName:
                description: ServiceAccountName names the ServiceAccount that the
                  run uses.
                type: string
              status:
                description: Status cancels the run when set to RunCancelled.
                type: string
              statusMessage:
                description: StatusMessage explains why the run was cancelled.
                type: string
              timeout:
                description: Timeout limits each attempt, such as 90s or 1h30m.
                type: string
              workspaces:
                description: Workspaces binds volumes to the custom task's workspaces.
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
                                description: This selects the key.
                                type: string
                              mode:
                                description: This overrides defaultMode for the file.
                                format: int32
                                type: integer
                              path:
                                description: The value is written to this file.
                                type: string
                              user:
                                description: This UID owns the file, overriding defaultUser.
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
                                description: This mounts trusted certificates as a
                                  file.
                                properties:
                                  labelSelector:
                                    description: This filters the bundles of signerName.
                                    properties:
                                      matchExpressions:
                                        description: Labels must meet all of these
                                          requirements.
                                        items:
                                          properties:
                                            key:
                                              description: This names the label.
                                              type: string
                                            operator:
                                              description: The operator is In, NotIn,
                                                Exists or DoesNotExist.
                                              type: string
                                            values:
                                              description: The operator compares with
                                                these values.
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
                                        description: Labels must have these values.
                                        type: object
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  name:
                                    description: This selects one bundle.
                                    type: string
                                  optional:
                                    description: If true, the source may be missing.
                                    type: boolean
                                  path:
                                    description: The bundle is written to this file.
                                    type: string
                                  signerName:
                                    description: This selects the bundles of a signer.
                                    type: string
                                  user:
                                    description: This UID owns the file, overriding
                                      defaultUser.
                                    format: int64
                                    type: integer
                                required:
                                - path
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              configMap:
                                description: This mounts a ConfigMap's keys as files.
                                properties:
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
                              downwardAPI:
                                description: This mounts pod fields as files.
                                properties:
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
                              podCertificate:
                                description: This mounts an automatically renewed
                                  key and certificate.
                                properties:
                                  certificateChainPath:
                                    description: This file receives the certificates.
                                    type: string
                                  credentialBundlePath:
                                    description: This file receives the key and certificates.
                                    type: string
                                  keyPath:
                                    description: This file receives the key.
                                    type: string
                                  keyType:
                                    description: This selects the key type, such as
                                      ECDSAP256.
                                    type: string
                                  maxExpirationSeconds:
                                    description: This limits the certificate's lifetime.
                                    format: int32
                                    type: integer
                                  signerName:
                                    description: This signer issues the certificate.
                                    type: string
                                  user:
                                    description: This UID owns the file, overriding
                                      defaultUser.
                                    format: int64
                                    type: integer
                                  userAnnotations:
                                    additionalProperties:
                                      type: string
                                    description: These are passed to the signer.
                                    type: object
                                required:
                                - keyType
                                - signerName
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              secret:
                                description: This mounts a Secret's keys as files.
                                properties:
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
                              serviceAccountToken:
                                description: This mounts a ServiceAccount token as
                                  a file.
                                properties:
                                  audience:
                                    description: 'The token is for this audience (default:
                                      the API server).'
                                    type: string
                                  expirationSeconds:
                                    description: 'The token is valid for this long
                                      (default: one hour).'
                                    format: int64
                                    type: integer
                                  path:
                                    description: The token is written to this file.
                                    type: string
                                  user:
                                    description: This UID owns the file, overriding
                                      defaultUser.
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
                                description: This selects the key.
                                type: string
                              mode:
                                description: This overrides defaultMode for the file.
                                format: int32
                                type: integer
                              path:
                                description: The value is written to this file.
                                type: string
                              user:
                                description: This UID owns the file, overriding defaultUser.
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
                                  description: This is the object's API group.
                                  type: string
                                kind:
                                  description: This is the object's kind.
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
                              description: This object populates the volume.
                              properties:
                                apiGroup:
                                  description: This is the object's API group.
                                  type: string
                                kind:
                                  description: This is the object's kind.
                                  type: string
                                name:
                                  description: This names the object.
                                  type: string
                                namespace:
                                  description: This is the object's namespace.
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
                                  description: Limits cap the volume's size.
                                  type: object
                                requests:
                                  additionalProperties:
                                    anyOf:
                                    - type: integer
                                    - type: string
                                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                    x-kubernetes-int-or-string: true
                                  description: The storage request sets the volume's
                                    size.
                                  type: object
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            selector:
                              description: This selects eligible volumes by label.
                              properties:
                                matchExpressions:
                                  description: Labels must meet all of these requirements.
                                  items:
                                    properties:
                                      key:
                                        description: This names the label.
                                        type: string
                                      operator:
                                        description: The operator is In, NotIn, Exists
                                          or DoesNotExist.
                                        type: string
                                      values:
                                        description: The operator compares with these
                                          values.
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
                                  description: Labels must have these values.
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
                                    description: The condition was last checked at
                                      this time.
                                    format: date-time
                                    type: string
                                  lastTransitionTime:
                                    description: The status last changed at this time.
                                    format: date-time
                                    type: string
                                  message:
                                    description: The message gives details.
                                    type: string
                                  reason:
                                    description: The reason is a one-word cause.
                                    type: string
                                  status:
                                    description: The status is True, False or Unknown.
                                    type: string
                                  type:
                                    description: This names the condition.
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
                                  description: Conditions describe the volume's health.
                                  items:
                                    properties:
                                      message:
                                        description: The message gives details.
                                        type: string
                                      reason:
                                        description: The reason is a one-word cause.
                                        minLength: 1
                                        type: string
                                      status:
                                        description: This reports the volume's health.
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
                                  description: The health last changed at this time.
                                  format: date-time
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            modifyVolumeStatus:
                              description: This reports a class change's progress.
                              properties:
                                status:
                                  description: This reports the modification's progress.
                                  type: string
                                targetVolumeAttributesClassName:
                                  description: The volume is changing to this class.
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
            - fieldPath: .customRef
              message: specify exactly one of customRef and customSpec
              rule: has(self.customRef) != has(self.customSpec)
            - fieldPath: .statusMessage
              message: 'statusMessage requires status: set status, or remove statusMessage'
              reason: FieldValueForbidden
              rule: '!has(self.statusMessage) || self.statusMessage == "" || has(self.status)
                && self.status != ""'
          status:
            description: Status is the run's progress, written by the custom task's
              controller.
            properties:
              annotations:
                additionalProperties:
                  type: string
                description: Annotations holds extra status data for tools.
                type: object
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
              extraFields:
                description: ExtraFields holds any other status that the custom task's
                  controller reports.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              observedGeneration:
                description: ObservedGeneration is the generation that this status
                  reflects.
                format: int64
                type: integer
              results:
                description: Results lists the values that the run produced.
                items:
                  description: CustomRunResult is a named string that the run produced.
                  properties:
                    name:
                      description: Name identifies the result.
                      type: string
                    value:
                      description: Value is the result's content.
                      type: string
                  required:
                  - name
                  - value
                  type: object
                type: array
              retriesStatus:
                description: RetriesStatus holds the status of each earlier failed
                  attempt, oldest first.
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              startTime:
                description: StartTime is when the current attempt started.
                format: date-time
                type: string
            type: object
        type: object
    served: true
    storage: true
    subresources:
      status: {}
