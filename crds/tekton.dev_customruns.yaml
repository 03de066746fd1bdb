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
        description: 'CustomRun is a task that somebody else''s controller runs: one
          that knows the kind that the run refers to. It is tekton.dev/v1beta1.'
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
              customRef:
                description: The kind of custom task, and an object of it. Excludes
                  customSpec.
                properties:
                  apiVersion:
                    description: The group and version of that kind; tekton.dev/v1
                      when left out.
                    type: string
                  kind:
                    description: Task when left out. In a Pipeline, another kind makes
                      the task a CustomRun.
                    type: string
                  name:
                    description: Name of a Task in the namespace of the run.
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
                - fieldPath: .apiVersion
                  message: specify the apiVersion of the custom task
                  reason: FieldValueRequired
                  rule: has(self.apiVersion) && self.apiVersion != ""
                - fieldPath: .kind
                  message: specify the kind of the custom task
                  reason: FieldValueRequired
                  rule: has(self.kind) && self.kind != ""
              customSpec:
                description: The custom task, given here. Excludes customRef.
                properties:
                  apiVersion:
                    description: The group and version of the custom task.
                    type: string
                  kind:
                    description: Its kind.
                    type: string
                  metadata:
                    description: Labels and annotations, for the custom-task controller.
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
                  spec:
                    description: The spec, in that controller's own words.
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
                description: Values for the parameters of the custom task.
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
              retries:
                description: How often the custom-task controller is to try again.
                type: integer
              serviceAccountName:
                description: The ServiceAccount to act as.
                type: string
              status:
                description: RunCancelled stops the run.
                type: string
              statusMessage:
                description: Why the run was cancelled, for people.
                type: string
              timeout:
                description: How long one attempt may take, such as 90s or 1h30m.
                type: string
              workspaces:
                description: Volumes for the workspaces of the custom task.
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
                                    description: When it was last looked at.
                                    format: date-time
                                    type: string
                                  lastTransitionTime:
                                    description: When its status last changed.
                                    format: date-time
                                    type: string
                                  message:
                                    description: What there is to say of it.
                                    type: string
                                  reason:
                                    description: Why, in one word.
                                    type: string
                                  status:
                                    description: True, False or Unknown.
                                    type: string
                                  type:
                                    description: What it is about.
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
                                        description: What there is to say of it.
                                        type: string
                                      reason:
                                        description: Why, in one word.
                                        minLength: 1
                                        type: string
                                      status:
                                        description: How it is.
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
            - fieldPath: .customRef
              message: specify exactly one of customRef and customSpec
              rule: has(self.customRef) != has(self.customSpec)
            - fieldPath: .statusMessage
              message: 'statusMessage requires status: set status, or remove statusMessage'
              reason: FieldValueForbidden
              rule: '!has(self.statusMessage) || self.statusMessage == "" || has(self.status)
                && self.status != ""'
          status:
            description: What has come of it so far; the custom-task controller writes
              it.
            properties:
              annotations:
                additionalProperties:
                  type: string
                description: Further facts about the status, for tools.
                type: object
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
              extraFields:
                description: Whatever else the custom-task controller has to say.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              observedGeneration:
                description: The generation of the spec that this status tells of.
                format: int64
                type: integer
              results:
                description: What the run left as results.
                items:
                  description: CustomRunResult is a result with its value, always
                    a string.
                  properties:
                    name:
                      description: What the result is called.
                      type: string
                    value:
                      description: Its value.
                      type: string
                  required:
                  - name
                  - value
                  type: object
                type: array
              retriesStatus:
                description: The status of each attempt that failed and was tried
                  again, oldest first.
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              startTime:
                description: When the current attempt began.
                format: date-time
                type: string
            type: object
        type: object
    served: true
    storage: true
    subresources:
      status: {}
