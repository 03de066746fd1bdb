# Made from the Go types of this folder by `make crds`; edit those.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: taskruns.tekton.dev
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
    kind: TaskRun
    listKind: TaskRunList
    plural: taskruns
    shortNames:
    - tr
    - trs
    singular: taskrun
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
        description: TaskRun executes a Task once, with the given parameters and workspaces.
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
              computeResources:
                description: ComputeResources is the total for all steps. It cannot
                  be set with stepSpecs resources.
                properties:
                  claims:
                    description: The container uses these resource claims.
                    items:
                      properties:
                        name:
                          description: This names a resource claim of the pod.
                          type: string
                        request:
                          description: 'This selects one request of the claim (default:
                            all).'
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
              debug:
                description: Debug pauses the run for inspection. It requires enable-api-fields=alpha.
                properties:
                  breakpoints:
                    description: Breakpoints specifies where the run pauses.
                    properties:
                      beforeSteps:
                        description: BeforeSteps lists the steps that pause before
                          they start.
                        items:
                          type: string
                        type: array
                      onFailure:
                        description: OnFailure pauses a failed step when set to enabled.
                        enum:
                        - ""
                        - enabled
                        type: string
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
                x-kubernetes-preserve-unknown-fields: true
              managedBy:
                description: ManagedBy names the run's controller (default tekton.dev/pipeline).
                  It is immutable.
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
                      description: Value is a string, or an array or object of strings.
                      x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - value
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              podTemplate:
                description: PodTemplate customizes the pod.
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
                                  description: Matching nodes are preferred.
                                  properties:
                                    matchExpressions:
                                      description: Node labels must meet all of these
                                        requirements.
                                      items:
                                        properties:
                                          key:
                                            description: This names the label or field.
                                            type: string
                                          operator:
                                            description: The operator is In, NotIn,
                                              Exists, DoesNotExist, Gt or Lt.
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
                                    matchFields:
                                      description: Node fields must meet all of these
                                        requirements.
                                      items:
                                        properties:
                                          key:
                                            description: This names the label or field.
                                            type: string
                                          operator:
                                            description: The operator is In, NotIn,
                                              Exists, DoesNotExist, Gt or Lt.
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
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                weight:
                                  description: The weight ranges from 1 to 100.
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
                                description: A node must match one of these terms.
                                items:
                                  properties:
                                    matchExpressions:
                                      description: Node labels must meet all of these
                                        requirements.
                                      items:
                                        properties:
                                          key:
                                            description: This names the label or field.
                                            type: string
                                          operator:
                                            description: The operator is In, NotIn,
                                              Exists, DoesNotExist, Gt or Lt.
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
                                    matchFields:
                                      description: Node fields must meet all of these
                                        requirements.
                                      items:
                                        properties:
                                          key:
                                            description: This names the label or field.
                                            type: string
                                          operator:
                                            description: The operator is In, NotIn,
                                              Exists, DoesNotExist, Gt or Lt.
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
                                  description: This selects the pods.
                                  properties:
                                    labelSelector:
                                      description: This selects the pods to consider.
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
                                          description: Labels must have these values.
                                          type: object
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    matchLabelKeys:
                                      description: Pods count only if they share this
                                        pod's values for these labels.
                                      items:
                                        type: string
                                      type: array
                                    mismatchLabelKeys:
                                      description: Pods count only if they differ
                                        from this pod in these labels.
                                      items:
                                        type: string
                                      type: array
                                    namespaceSelector:
                                      description: This selects namespaces by label.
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
                                          description: Labels must have these values.
                                          type: object
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    namespaces:
                                      description: 'Pods match in these namespaces
                                        (default: the pod''s).'
                                      items:
                                        type: string
                                      type: array
                                    topologyKey:
                                      description: Nodes with the same value for this
                                        label count as near.
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                weight:
                                  description: The weight ranges from 1 to 100.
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
                                  description: This selects the pods to consider.
                                  properties:
                                    matchExpressions:
                                      description: Labels must meet all of these requirements.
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
                                matchLabelKeys:
                                  description: Pods count only if they share this
                                    pod's values for these labels.
                                  items:
                                    type: string
                                  type: array
                                mismatchLabelKeys:
                                  description: Pods count only if they differ from
                                    this pod in these labels.
                                  items:
                                    type: string
                                  type: array
                                namespaceSelector:
                                  description: This selects namespaces by label.
                                  properties:
                                    matchExpressions:
                                      description: Labels must meet all of these requirements.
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
                                namespaces:
                                  description: 'Pods match in these namespaces (default:
                                    the pod''s).'
                                  items:
                                    type: string
                                  type: array
                                topologyKey:
                                  description: Nodes with the same value for this
                                    label count as near.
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
                                  description: This selects the pods.
                                  properties:
                                    labelSelector:
                                      description: This selects the pods to consider.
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
                                          description: Labels must have these values.
                                          type: object
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    matchLabelKeys:
                                      description: Pods count only if they share this
                                        pod's values for these labels.
                                      items:
                                        type: string
                                      type: array
                                    mismatchLabelKeys:
                                      description: Pods count only if they differ
                                        from this pod in these labels.
                                      items:
                                        type: string
                                      type: array
                                    namespaceSelector:
                                      description: This selects namespaces by label.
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
                                          description: Labels must have these values.
                                          type: object
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    namespaces:
                                      description: 'Pods match in these namespaces
                                        (default: the pod''s).'
                                      items:
                                        type: string
                                      type: array
                                    topologyKey:
                                      description: Nodes with the same value for this
                                        label count as near.
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                weight:
                                  description: The weight ranges from 1 to 100.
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
                                  description: This selects the pods to consider.
                                  properties:
                                    matchExpressions:
                                      description: Labels must meet all of these requirements.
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
                                matchLabelKeys:
                                  description: Pods count only if they share this
                                    pod's values for these labels.
                                  items:
                                    type: string
                                  type: array
                                mismatchLabelKeys:
                                  description: Pods count only if they differ from
                                    this pod in these labels.
                                  items:
                                    type: string
                                  type: array
                                namespaceSelector:
                                  description: This selects namespaces by label.
                                  properties:
                                    matchExpressions:
                                      description: Labels must meet all of these requirements.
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
                                namespaces:
                                  description: 'Pods match in these namespaces (default:
                                    the pod''s).'
                                  items:
                                    type: string
                                  type: array
                                topologyKey:
                                  description: Nodes with the same value for this
                                    label count as near.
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
                              description: This names the option.
                              type: string
                            value:
                              description: This sets the value.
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
                    description: Env is set in all containers and overrides step variables.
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
                                  description: The path uses this version (default
                                    v1).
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
                                  description: 'This names the container (default:
                                    this container).'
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
                    description: If HostUsers is false, the pod gets a new user namespace.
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
                            description: This names the node's profile for type Localhost.
                            type: string
                          type:
                            description: The type is Localhost, RuntimeDefault or
                              Unconfined.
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
                            description: This names the node's profile for type Localhost.
                            type: string
                          oci:
                            description: This names a profile in a registry, for the
                              type OCI.
                            properties:
                              baseProfile:
                                description: The runtime permits only what this profile
                                  permits too.
                                properties:
                                  localhostProfile:
                                    description: This names the node's profile for
                                      type Localhost.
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
                                description: This is the profile's reference, with
                                  a digest.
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
                        description: Merge (default) adds the image's groups. Strict
                          does not.
                        type: string
                      sysctls:
                        description: These kernel parameters are set.
                        items:
                          properties:
                            name:
                              description: This names the parameter.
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
                  tolerations:
                    description: Tolerations let the pod use tainted nodes.
                    items:
                      properties:
                        effect:
                          description: The effect is NoSchedule, PreferNoSchedule
                            or NoExecute. Empty matches all.
                          type: string
                        key:
                          description: This is the taint's key. Empty matches all.
                          type: string
                        operator:
                          description: The operator is Equal (default), Exists, Lt
                            or Gt.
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
                        matchLabelKeys:
                          description: Pods count only if they share this pod's values
                            for these labels.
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
                              description: This is the file system, such as ext4.
                              type: string
                            partition:
                              description: This selects a partition instead of the
                                whole disk.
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
                              description: This is the file system, such as ext4.
                              type: string
                            kind:
                              description: The kind is Shared, Dedicated or Managed.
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
                              description: This Secret holds the account and key.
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
                              description: This directory is mounted (default /).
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
                              description: This is the file system, such as ext4.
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
                              description: Items map keys to files. If unset, all
                                keys are mounted.
                              items:
                                properties:
                                  key:
                                    description: This selects the key.
                                    type: string
                                  mode:
                                    description: This overrides defaultMode for the
                                      file.
                                    format: int32
                                    type: integer
                                  path:
                                    description: The value is written to this file.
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
                              description: This is the file system, such as ext4.
                              type: string
                            nodePublishSecretRef:
                              description: The driver uses this Secret to mount the
                                volume.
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
                                        description: The path uses this version (default
                                          v1).
                                        type: string
                                      fieldPath:
                                        description: This selects a field, such as
                                          metadata.name.
                                        type: string
                                    required:
                                    - fieldPath
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  mode:
                                    description: This overrides defaultMode for the
                                      file.
                                    format: int32
                                    type: integer
                                  path:
                                    description: The value is written to this file.
                                    type: string
                                  resourceFieldRef:
                                    description: This selects a container's request
                                      or limit.
                                    properties:
                                      containerName:
                                        description: 'This names the container (default:
                                          this container).'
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
                                        description: This selects a resource, such
                                          as limits.cpu.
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
                              description: Set this to Memory to use RAM instead of
                                the node's disk.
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
                          description: This PVC is created and deleted with the pod.
                          properties:
                            volumeClaimTemplate:
                              description: This defines the PVC to create.
                              properties:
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
                                          description: The storage request sets the
                                            volume's size.
                                          type: object
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    selector:
                                      description: This selects eligible volumes by
                                        label.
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
                                          description: Labels must have these values.
                                          type: object
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    storageClassName:
                                      description: If unset, the default StorageClass
                                        is used.
                                      type: string
                                    volumeAttributesClassName:
                                      description: This class holds the mutable attributes.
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
                              description: This is the file system, such as ext4.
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
                              description: These IDs identify the volume instead of
                                targetWWNs and lun.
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
                              description: This is the file system, such as ext4.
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
                              description: This is the file system, such as ext4.
                              type: string
                            partition:
                              description: This selects a partition instead of the
                                whole disk.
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
                              description: The repository is cloned into this directory.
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
                              description: This is a file or directory on the node.
                              type: string
                            type:
                              description: This sets the kind of file to require or
                                create. If unset, nothing is checked.
                              type: string
                          required:
                          - path
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        image:
                          description: This mounts an image's files.
                          properties:
                            pullPolicy:
                              description: The policy is Always, IfNotPresent or Never.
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
                              description: This is the file system, such as ext4.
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
                              description: This is the file system, such as ext4.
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
                              description: This is the file system, such as ext4.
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
                                                  description: The operator is In,
                                                    NotIn, Exists or DoesNotExist.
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
                                        description: The bundle is written to this
                                          file.
                                        type: string
                                      signerName:
                                        description: This selects the bundles of a
                                          signer.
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
                                    description: This mounts a ConfigMap's keys as
                                      files.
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
                                              description: The value is written to
                                                this file.
                                              type: string
                                            user:
                                              description: This UID owns the file,
                                                overriding defaultUser.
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
                                                  description: The path uses this
                                                    version (default v1).
                                                  type: string
                                                fieldPath:
                                                  description: This selects a field,
                                                    such as metadata.name.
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
                                              description: The value is written to
                                                this file.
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
                                                  description: The value is divided
                                                    by this unit.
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
                                              description: This UID owns the file,
                                                overriding defaultUser.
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
                                        description: This file receives the key and
                                          certificates.
                                        type: string
                                      keyPath:
                                        description: This file receives the key.
                                        type: string
                                      keyType:
                                        description: This selects the key type, such
                                          as ECDSAP256.
                                        type: string
                                      maxExpirationSeconds:
                                        description: This limits the certificate's
                                          lifetime.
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
                                              description: The value is written to
                                                this file.
                                              type: string
                                            user:
                                              description: This UID owns the file,
                                                overriding defaultUser.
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
                                    description: This mounts a ServiceAccount token
                                      as a file.
                                    properties:
                                      audience:
                                        description: 'The token is for this audience
                                          (default: the API server).'
                                        type: string
                                      expirationSeconds:
                                        description: 'The token is valid for this
                                          long (default: one hour).'
                                        format: int64
                                        type: integer
                                      path:
                                        description: The token is written to this
                                          file.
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
                              description: This is the file system, such as ext4.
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
                              description: This is the file system, such as ext4.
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
                              description: If true, the gateway connection uses TLS.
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
                              description: Items map keys to files. If unset, all
                                keys are mounted.
                              items:
                                properties:
                                  key:
                                    description: This selects the key.
                                    type: string
                                  mode:
                                    description: This overrides defaultMode for the
                                      file.
                                    format: int32
                                    type: integer
                                  path:
                                    description: The value is written to this file.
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
                              description: This is the file system, such as ext4.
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
                              description: This is the file system, such as ext4.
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
                type: object
                x-kubernetes-preserve-unknown-fields: true
              retries:
                description: Retries is the maximum number of retries (default 0).
                minimum: 0
                type: integer
              serviceAccountName:
                description: ServiceAccountName defaults to the default-service-account
                  setting.
                type: string
              sidecarSpecs:
                description: SidecarSpecs overrides the resources of individual sidecars.
                items:
                  description: TaskRunSidecarSpec overrides a sidecar's resources.
                  properties:
                    computeResources:
                      description: ComputeResources sets requests and limits.
                      properties:
                        claims:
                          description: The container uses these resource claims.
                          items:
                            properties:
                              name:
                                description: This names a resource claim of the pod.
                                type: string
                              request:
                                description: 'This selects one request of the claim
                                  (default: all).'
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
                    name:
                      description: Name identifies the sidecar.
                      type: string
                  required:
                  - name
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              status:
                description: Status is TaskRunCancelled to cancel the run, or TaskRunPending
                  to delay its start.
                enum:
                - ""
                - TaskRunCancelled
                - TaskRunPending
                type: string
              statusMessage:
                description: StatusMessage explains why the run was cancelled.
                type: string
              stepSpecs:
                description: StepSpecs overrides the resources of individual steps.
                items:
                  description: TaskRunStepSpec overrides a step's resources.
                  properties:
                    computeResources:
                      description: ComputeResources sets requests and limits.
                      properties:
                        claims:
                          description: The container uses these resource claims.
                          items:
                            properties:
                              name:
                                description: This names a resource claim of the pod.
                                type: string
                              request:
                                description: 'This selects one request of the claim
                                  (default: all).'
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
                    name:
                      description: Name identifies the step.
                      type: string
                  required:
                  - name
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              taskRef:
                description: TaskRef refers to the Task to run. It cannot be set with
                  taskSpec.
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
                - fieldPath: .name
                  message: 'name and resolver are mutually exclusive: remove one of
                    them'
                  reason: FieldValueForbidden
                  rule: '!has(self.name) || self.name == "" || !has(self.resolver)
                    || self.resolver == ""'
                - fieldPath: .params
                  message: 'these params require a resolver: set resolver, or move
                    the Task''s params to spec.params'
                  reason: FieldValueForbidden
                  rule: '!has(self.params) || size(self.params) == 0 || has(self.resolver)
                    && self.resolver != ""'
              taskSpec:
                description: TaskSpec embeds the task to run. It cannot be set with
                  taskRef.
                properties:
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
                      x-kubernetes-validations:
                      - fieldPath: .properties
                        message: declare the keys of the object
                        reason: FieldValueRequired
                        rule: '!has(self.type) || self.type != ''object'' || has(self.properties)'
                    type: array
                  sidecars:
                    description: Sidecars run alongside the steps and stop after the
                      last step.
                    items:
                      description: Sidecar is a container that runs alongside the
                        steps.
                      properties:
                        args:
                          description: Args are passed to the command.
                          items:
                            type: string
                          type: array
                        command:
                          description: Command replaces the image's entrypoint. It
                            cannot be set with script.
                          items:
                            type: string
                          type: array
                        computeResources:
                          description: ComputeResources sets requests and limits.
                          properties:
                            claims:
                              description: The container uses these resource claims.
                              items:
                                properties:
                                  name:
                                    description: This names a resource claim of the
                                      pod.
                                    type: string
                                  request:
                                    description: 'This selects one request of the
                                      claim (default: all).'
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
                                description: The value may use earlier variables as
                                  $(NAME).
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
                                        description: The path uses this version (default
                                          v1).
                                        type: string
                                      fieldPath:
                                        description: This selects a field, such as
                                          metadata.name.
                                        type: string
                                    required:
                                    - fieldPath
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  fileKeyRef:
                                    description: This selects a key of a file in a
                                      volume.
                                    properties:
                                      key:
                                        description: This selects the key.
                                        type: string
                                      optional:
                                        description: If true, the source may be missing.
                                        type: boolean
                                      path:
                                        description: This locates the file in the
                                          volume.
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
                                        description: 'This names the container (default:
                                          this container).'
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
                                        description: This selects a resource, such
                                          as limits.cpu.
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
                        envFrom:
                          description: EnvFrom imports ConfigMaps and Secrets as variables.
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
                          description: Image is the container image.
                          type: string
                        imagePullPolicy:
                          description: ImagePullPolicy is Always, IfNotPresent or
                            Never.
                          type: string
                        lifecycle:
                          description: Lifecycle sets post-start and pre-stop hooks.
                          properties:
                            postStart:
                              description: This hook runs after the container starts.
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
                                      description: The scheme is HTTP (default) or
                                        HTTPS.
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
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            preStop:
                              description: This hook runs before the container is
                                stopped.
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
                                      description: The scheme is HTTP (default) or
                                        HTTPS.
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
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            stopSignal:
                              description: This signal stops the container.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        livenessProbe:
                          description: LivenessProbe restarts the sidecar if it fails.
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
                                  description: The mode is TLS or Plaintext (default).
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
                                  description: The host defaults to the pod's IP.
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
                                  description: The scheme is HTTP (default) or HTTPS.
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
                              description: The probe passes after this many consecutive
                                successes.
                              format: int32
                              type: integer
                            tcpSocket:
                              description: This opens a TCP connection.
                              properties:
                                host:
                                  description: The host defaults to the pod's IP.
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
                              description: The container has this long to exit after
                                the probe fails.
                              format: int64
                              type: integer
                            timeoutSeconds:
                              description: Each attempt may take this long.
                              format: int32
                              type: integer
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        name:
                          description: Name is a unique DNS label. The container is
                            named sidecar-NAME.
                          type: string
                        ports:
                          description: Ports lists the listening ports.
                          items:
                            properties:
                              containerPort:
                                description: This is the port number in the container.
                                format: int32
                                type: integer
                              hostIP:
                                description: The host port binds to this address.
                                type: string
                              hostPort:
                                description: This node port forwards to the container.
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
                          description: ReadinessProbe must pass before the first step
                            starts.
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
                                  description: The mode is TLS or Plaintext (default).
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
                                  description: The host defaults to the pod's IP.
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
                                  description: The scheme is HTTP (default) or HTTPS.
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
                              description: The probe passes after this many consecutive
                                successes.
                              format: int32
                              type: integer
                            tcpSocket:
                              description: This opens a TCP connection.
                              properties:
                                host:
                                  description: The host defaults to the pod's IP.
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
                              description: The container has this long to exit after
                                the probe fails.
                              format: int64
                              type: integer
                            timeoutSeconds:
                              description: Each attempt may take this long.
                              format: int32
                              type: integer
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        restartPolicy:
                          description: RestartPolicy is Always or unset. It needs
                            enable-kubernetes-sidecar to take effect.
                          type: string
                        script:
                          description: 'Script runs instead of command. Without a
                            #! line, it uses /bin/sh with set -e.'
                          type: string
                        securityContext:
                          description: SecurityContext sets the user and privileges.
                          properties:
                            allowPrivilegeEscalation:
                              description: If true, a process can gain more privileges
                                than its parent.
                              type: boolean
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
                            capabilities:
                              description: This adds or drops Linux capabilities.
                              properties:
                                add:
                                  description: These capabilities are granted.
                                  items:
                                    type: string
                                  type: array
                                drop:
                                  description: These capabilities are removed. ALL
                                    removes every one.
                                  items:
                                    type: string
                                  type: array
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            cgroupOptions:
                              description: This sets how the container's cgroup is
                                mounted.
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
                                  description: This names the node's profile for type
                                    Localhost.
                                  type: string
                                oci:
                                  description: This names a profile in a registry,
                                    for the type OCI.
                                  properties:
                                    baseProfile:
                                      description: The runtime permits only what this
                                        profile permits too.
                                      properties:
                                        localhostProfile:
                                          description: This names the node's profile
                                            for type Localhost.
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
                        startupProbe:
                          description: StartupProbe must pass before the other probes
                            start.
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
                                  description: The mode is TLS or Plaintext (default).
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
                                  description: The host defaults to the pod's IP.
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
                                  description: The scheme is HTTP (default) or HTTPS.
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
                              description: The probe passes after this many consecutive
                                successes.
                              format: int32
                              type: integer
                            tcpSocket:
                              description: This opens a TCP connection.
                              properties:
                                host:
                                  description: The host defaults to the pod's IP.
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
                              description: The container has this long to exit after
                                the probe fails.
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
                          description: StdinOnce closes stdin after the first client
                            detaches.
                          type: boolean
                        terminationMessagePath:
                          description: TerminationMessagePath is the file for the
                            exit message.
                          type: string
                        terminationMessagePolicy:
                          description: TerminationMessagePolicy is File or FallbackToLogsOnError.
                          type: string
                        tty:
                          description: TTY allocates a terminal. It requires stdin.
                          type: boolean
                        volumeDevices:
                          description: VolumeDevices lists the block devices to attach.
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
                                description: Each option is noexec, nodev or nosuid.
                                items:
                                  type: string
                                type: array
                              mountPath:
                                description: The volume is mounted at this path.
                                type: string
                              mountPropagation:
                                description: The mode is None, HostToContainer or
                                  Bidirectional.
                                type: string
                              name:
                                description: This names the volume.
                                type: string
                              readOnly:
                                description: If true, the mount is read-only.
                                type: boolean
                              recursiveReadOnly:
                                description: This makes submounts read-only. It is
                                  Disabled, IfPossible or Enabled.
                                type: string
                              subPath:
                                description: This path is mounted instead of the volume's
                                  root.
                                type: string
                              subPathExpr:
                                description: This is like subPath, but expands $(NAME)
                                  variables.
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
                          description: 'Workspaces lists workspaces to isolate: only
                            containers that list one mount it.'
                          items:
                            description: WorkspaceUsage restricts a workspace to the
                              containers that list it.
                            properties:
                              mountPath:
                                description: MountPath overrides the declared path.
                                type: string
                              name:
                                description: Name is the declared name of the workspace.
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
                        message: 'script and command are mutually exclusive: remove
                          one of them'
                        reason: FieldValueForbidden
                        rule: '!has(self.script) || self.script == "" || !has(self.command)
                          || size(self.command) == 0'
                    maxItems: 10000
                    type: array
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
                        description: ComputeResources sets default requests and limits.
                        properties:
                          claims:
                            description: The container uses these resource claims.
                            items:
                              properties:
                                name:
                                  description: This names a resource claim of the
                                    pod.
                                  type: string
                                request:
                                  description: 'This selects one request of the claim
                                    (default: all).'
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
                        description: Env sets variables that a step can override by
                          name.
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
                                      description: The path uses this version (default
                                        v1).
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
                                  description: This selects a container's request
                                    or limit.
                                  properties:
                                    containerName:
                                      description: 'This names the container (default:
                                        this container).'
                                      type: string
                                    divisor:
                                      anyOf:
                                      - type: integer
                                      - type: string
                                      description: The value is divided by this unit.
                                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                      x-kubernetes-int-or-string: true
                                    resource:
                                      description: This selects a resource, such as
                                        limits.cpu.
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
                      envFrom:
                        description: EnvFrom imports ConfigMaps and Secrets as variables.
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
                        description: ImagePullPolicy is Always, IfNotPresent or Never.
                        type: string
                      securityContext:
                        description: SecurityContext sets defaults that a step overrides
                          per field.
                        properties:
                          allowPrivilegeEscalation:
                            description: If true, a process can gain more privileges
                              than its parent.
                            type: boolean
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
                          capabilities:
                            description: This adds or drops Linux capabilities.
                            properties:
                              add:
                                description: These capabilities are granted.
                                items:
                                  type: string
                                type: array
                              drop:
                                description: These capabilities are removed. ALL removes
                                  every one.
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
                            description: If true, the container has full access to
                              the node.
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
                                description: This names the node's profile for type
                                  Localhost.
                                type: string
                              oci:
                                description: This names a profile in a registry, for
                                  the type OCI.
                                properties:
                                  baseProfile:
                                    description: The runtime permits only what this
                                      profile permits too.
                                    properties:
                                      localhostProfile:
                                        description: This names the node's profile
                                          for type Localhost.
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
                              description: This path is mounted instead of the volume's
                                root.
                              type: string
                            subPathExpr:
                              description: This is like subPath, but expands $(NAME)
                                variables.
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
                    description: Steps run in order, each after the previous step
                      succeeds.
                    items:
                      description: Step is a container that starts after the previous
                        step completes.
                      properties:
                        args:
                          description: Args are passed to the command. $(params.NAME[*])
                            expands an array.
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
                          description: Command replaces the image's entrypoint. It
                            cannot be set with script.
                          items:
                            type: string
                          type: array
                        computeResources:
                          description: ComputeResources sets requests and limits.
                          properties:
                            claims:
                              description: The container uses these resource claims.
                              items:
                                properties:
                                  name:
                                    description: This names a resource claim of the
                                      pod.
                                    type: string
                                  request:
                                    description: 'This selects one request of the
                                      claim (default: all).'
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
                                description: The value may use earlier variables as
                                  $(NAME).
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
                                        description: The path uses this version (default
                                          v1).
                                        type: string
                                      fieldPath:
                                        description: This selects a field, such as
                                          metadata.name.
                                        type: string
                                    required:
                                    - fieldPath
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  fileKeyRef:
                                    description: This selects a key of a file in a
                                      volume.
                                    properties:
                                      key:
                                        description: This selects the key.
                                        type: string
                                      optional:
                                        description: If true, the source may be missing.
                                        type: boolean
                                      path:
                                        description: This locates the file in the
                                          volume.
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
                                        description: 'This names the container (default:
                                          this container).'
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
                                        description: This selects a resource, such
                                          as limits.cpu.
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
                        envFrom:
                          description: EnvFrom imports ConfigMaps and Secrets as variables.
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
                          description: Image is the container image.
                          type: string
                        imagePullPolicy:
                          description: ImagePullPolicy is Always, IfNotPresent or
                            Never.
                          type: string
                        name:
                          description: Name is a unique DNS label. The container is
                            named step-NAME.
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
                                description: Value is a string, or an array or object
                                  of strings.
                                x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            - value
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        ref:
                          description: Ref selects a StepAction that defines the step.
                            It cannot be set with image.
                          properties:
                            name:
                              description: Name selects a StepAction in the run's
                                namespace.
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
                          description: 'Script runs instead of command. Without a
                            #! line, it uses /bin/sh with set -e.'
                          type: string
                        securityContext:
                          description: SecurityContext sets the user and privileges.
                          properties:
                            allowPrivilegeEscalation:
                              description: If true, a process can gain more privileges
                                than its parent.
                              type: boolean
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
                            capabilities:
                              description: This adds or drops Linux capabilities.
                              properties:
                                add:
                                  description: These capabilities are granted.
                                  items:
                                    type: string
                                  type: array
                                drop:
                                  description: These capabilities are removed. ALL
                                    removes every one.
                                  items:
                                    type: string
                                  type: array
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            cgroupOptions:
                              description: This sets how the container's cgroup is
                                mounted.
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
                                  description: This names the node's profile for type
                                    Localhost.
                                  type: string
                                oci:
                                  description: This names a profile in a registry,
                                    for the type OCI.
                                  properties:
                                    baseProfile:
                                      description: The runtime permits only what this
                                        profile permits too.
                                      properties:
                                        localhostProfile:
                                          description: This names the node's profile
                                            for type Localhost.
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
                        stderrConfig:
                          description: StderrConfig copies standard error to a file.
                          properties:
                            path:
                              description: Path is the file to write, relative to
                                workingDir unless absolute.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        stdoutConfig:
                          description: StdoutConfig copies standard output to a file.
                          properties:
                            path:
                              description: Path is the file to write, relative to
                                workingDir unless absolute.
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        timeout:
                          description: Timeout limits the step, such as 90s. The default
                            is no limit.
                          pattern: ^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$
                          type: string
                        volumeDevices:
                          description: VolumeDevices lists the block devices to attach.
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
                                description: Each option is noexec, nodev or nosuid.
                                items:
                                  type: string
                                type: array
                              mountPath:
                                description: The volume is mounted at this path.
                                type: string
                              mountPropagation:
                                description: The mode is None, HostToContainer or
                                  Bidirectional.
                                type: string
                              name:
                                description: This names the volume.
                                type: string
                              readOnly:
                                description: If true, the mount is read-only.
                                type: boolean
                              recursiveReadOnly:
                                description: This makes submounts read-only. It is
                                  Disabled, IfPossible or Enabled.
                                type: string
                              subPath:
                                description: This path is mounted instead of the volume's
                                  root.
                                type: string
                              subPathExpr:
                                description: This is like subPath, but expands $(NAME)
                                  variables.
                                type: string
                            required:
                            - mountPath
                            - name
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        when:
                          description: The step is skipped unless all of these expressions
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
                        workingDir:
                          description: WorkingDir is the initial directory.
                          type: string
                        workspaces:
                          description: 'Workspaces lists workspaces to isolate: only
                            containers that list one mount it.'
                          items:
                            description: WorkspaceUsage restricts a workspace to the
                              containers that list it.
                            properties:
                              mountPath:
                                description: MountPath overrides the declared path.
                                type: string
                              name:
                                description: Name is the declared name of the workspace.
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
                        message: 'script and command are mutually exclusive: remove
                          one of them'
                        reason: FieldValueForbidden
                        rule: '!has(self.script) || self.script == "" || !has(self.command)
                          || size(self.command) == 0'
                      - message: 'ref cannot be combined with image, command, args
                          or script: remove them, or remove ref'
                        reason: FieldValueForbidden
                        rule: '!has(self.ref) || (!has(self.image) || self.image ==
                          "") && (!has(self.script) || self.script == "") && (!has(self.command)
                          || size(self.command) == 0) && (!has(self.args) || size(self.args)
                          == 0)'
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
                              description: This is the file system, such as ext4.
                              type: string
                            partition:
                              description: This selects a partition instead of the
                                whole disk.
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
                              description: This is the file system, such as ext4.
                              type: string
                            kind:
                              description: The kind is Shared, Dedicated or Managed.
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
                              description: This Secret holds the account and key.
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
                              description: This directory is mounted (default /).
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
                              description: This is the file system, such as ext4.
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
                              description: Items map keys to files. If unset, all
                                keys are mounted.
                              items:
                                properties:
                                  key:
                                    description: This selects the key.
                                    type: string
                                  mode:
                                    description: This overrides defaultMode for the
                                      file.
                                    format: int32
                                    type: integer
                                  path:
                                    description: The value is written to this file.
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
                              description: This is the file system, such as ext4.
                              type: string
                            nodePublishSecretRef:
                              description: The driver uses this Secret to mount the
                                volume.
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
                                        description: The path uses this version (default
                                          v1).
                                        type: string
                                      fieldPath:
                                        description: This selects a field, such as
                                          metadata.name.
                                        type: string
                                    required:
                                    - fieldPath
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                  mode:
                                    description: This overrides defaultMode for the
                                      file.
                                    format: int32
                                    type: integer
                                  path:
                                    description: The value is written to this file.
                                    type: string
                                  resourceFieldRef:
                                    description: This selects a container's request
                                      or limit.
                                    properties:
                                      containerName:
                                        description: 'This names the container (default:
                                          this container).'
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
                                        description: This selects a resource, such
                                          as limits.cpu.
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
                              description: Set this to Memory to use RAM instead of
                                the node's disk.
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
                          description: This PVC is created and deleted with the pod.
                          properties:
                            volumeClaimTemplate:
                              description: This defines the PVC to create.
                              properties:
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
                                          description: The storage request sets the
                                            volume's size.
                                          type: object
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    selector:
                                      description: This selects eligible volumes by
                                        label.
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
                                          description: Labels must have these values.
                                          type: object
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                    storageClassName:
                                      description: If unset, the default StorageClass
                                        is used.
                                      type: string
                                    volumeAttributesClassName:
                                      description: This class holds the mutable attributes.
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
                              description: This is the file system, such as ext4.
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
                              description: These IDs identify the volume instead of
                                targetWWNs and lun.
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
                              description: This is the file system, such as ext4.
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
                              description: This is the file system, such as ext4.
                              type: string
                            partition:
                              description: This selects a partition instead of the
                                whole disk.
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
                              description: The repository is cloned into this directory.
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
                              description: This is a file or directory on the node.
                              type: string
                            type:
                              description: This sets the kind of file to require or
                                create. If unset, nothing is checked.
                              type: string
                          required:
                          - path
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        image:
                          description: This mounts an image's files.
                          properties:
                            pullPolicy:
                              description: The policy is Always, IfNotPresent or Never.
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
                              description: This is the file system, such as ext4.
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
                              description: This is the file system, such as ext4.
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
                              description: This is the file system, such as ext4.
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
                                                  description: The operator is In,
                                                    NotIn, Exists or DoesNotExist.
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
                                        description: The bundle is written to this
                                          file.
                                        type: string
                                      signerName:
                                        description: This selects the bundles of a
                                          signer.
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
                                    description: This mounts a ConfigMap's keys as
                                      files.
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
                                              description: The value is written to
                                                this file.
                                              type: string
                                            user:
                                              description: This UID owns the file,
                                                overriding defaultUser.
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
                                                  description: The path uses this
                                                    version (default v1).
                                                  type: string
                                                fieldPath:
                                                  description: This selects a field,
                                                    such as metadata.name.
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
                                              description: The value is written to
                                                this file.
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
                                                  description: The value is divided
                                                    by this unit.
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
                                              description: This UID owns the file,
                                                overriding defaultUser.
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
                                        description: This file receives the key and
                                          certificates.
                                        type: string
                                      keyPath:
                                        description: This file receives the key.
                                        type: string
                                      keyType:
                                        description: This selects the key type, such
                                          as ECDSAP256.
                                        type: string
                                      maxExpirationSeconds:
                                        description: This limits the certificate's
                                          lifetime.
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
                                              description: The value is written to
                                                this file.
                                              type: string
                                            user:
                                              description: This UID owns the file,
                                                overriding defaultUser.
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
                                    description: This mounts a ServiceAccount token
                                      as a file.
                                    properties:
                                      audience:
                                        description: 'The token is for this audience
                                          (default: the API server).'
                                        type: string
                                      expirationSeconds:
                                        description: 'The token is valid for this
                                          long (default: one hour).'
                                        format: int64
                                        type: integer
                                      path:
                                        description: The token is written to this
                                          file.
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
                              description: This is the file system, such as ext4.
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
                              description: This is the file system, such as ext4.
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
                              description: If true, the gateway connection uses TLS.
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
                              description: Items map keys to files. If unset, all
                                keys are mounted.
                              items:
                                properties:
                                  key:
                                    description: This selects the key.
                                    type: string
                                  mode:
                                    description: This overrides defaultMode for the
                                      file.
                                    format: int32
                                    type: integer
                                  path:
                                    description: The value is written to this file.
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
                              description: This is the file system, such as ext4.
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
                              description: This is the file system, such as ext4.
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
                    description: Workspaces declares the volumes that a run binds.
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
                          description: Optional lets a run leave the workspace unbound.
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
                - fieldPath: .steps
                  message: a task needs at least one step
                  reason: FieldValueRequired
                  rule: has(self.steps) && size(self.steps) > 0
              timeout:
                description: Timeout limits each attempt. It defaults to default-timeout-minutes,
                  and 0 means no limit.
                pattern: ^\+?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$
                type: string
              workspaces:
                description: Workspaces binds volumes to the task's workspaces.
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
            - fieldPath: .taskRef
              message: specify exactly one of taskRef and taskSpec
              rule: has(self.taskRef) != has(self.taskSpec)
            - fieldPath: .statusMessage
              message: 'statusMessage requires status: set status, or remove statusMessage'
              reason: FieldValueForbidden
              rule: '!has(self.statusMessage) || self.statusMessage == "" || has(self.status)
                && self.status != ""'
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
                description: Artifacts lists the inputs and outputs that the steps
                  reported.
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
                              size:
                                description: Size is the content's size in bytes.
                                format: int64
                                type: integer
                              uri:
                                description: URI locates the artifact.
                                type: string
                            type: object
                          type: array
                      type: object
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
                              size:
                                description: Size is the content's size in bytes.
                                format: int64
                                type: integer
                              uri:
                                description: URI locates the artifact.
                                type: string
                            type: object
                          type: array
                      type: object
                    type: array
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
              observedGeneration:
                description: ObservedGeneration is the generation that this status
                  reflects.
                format: int64
                type: integer
              podName:
                description: PodName identifies the current attempt's pod in the run's
                  namespace.
                type: string
              provenance:
                description: Provenance records the task's source and the feature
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
              resolvedTaskNamespace:
                description: ResolvedTaskNamespace is the namespace of the Task and
                  its StepActions, if that is not the run's.
                type: string
              results:
                description: Results lists the values that the task produced.
                items:
                  description: TaskRunResult is an output value.
                  properties:
                    name:
                      description: Name is the result's declared name.
                      type: string
                    type:
                      description: Type is string, array or object.
                      type: string
                    value:
                      description: Value is a string, or an array or object of strings.
                      x-kubernetes-preserve-unknown-fields: true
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
              sidecars:
                description: Sidecars reports the state of each sidecar.
                items:
                  description: SidecarState is the observed state of a sidecar.
                  properties:
                    container:
                      description: Container is the container's name in the pod.
                      type: string
                    imageID:
                      description: ImageID identifies the image that ran, by digest.
                      type: string
                    name:
                      description: Name identifies the sidecar.
                      type: string
                    running:
                      description: Running is set while the container runs.
                      properties:
                        startedAt:
                          description: The container started at this time.
                          format: date-time
                          type: string
                      type: object
                    terminated:
                      description: Terminated is set after the container exits.
                      properties:
                        containerID:
                          description: This ID identifies the container.
                          type: string
                        exitCode:
                          description: The process exited with this code.
                          format: int32
                          type: integer
                        finishedAt:
                          description: The container exited at this time.
                          format: date-time
                          type: string
                        message:
                          description: This is the container's termination message.
                          type: string
                        reason:
                          description: The reason is a one-word cause of the exit.
                          type: string
                        signal:
                          description: This signal ended the process.
                          format: int32
                          type: integer
                        startedAt:
                          description: The container started at this time.
                          format: date-time
                          type: string
                      required:
                      - exitCode
                      type: object
                    waiting:
                      description: Waiting is set until the container starts.
                      properties:
                        message:
                          description: The message gives details.
                          type: string
                        reason:
                          description: The reason is a one-word cause of the wait.
                          type: string
                      type: object
                  type: object
                type: array
              spanContext:
                additionalProperties:
                  type: string
                description: SpanContext identifies the run's trace.
                type: object
              startTime:
                description: StartTime is when the current attempt started.
                format: date-time
                type: string
              steps:
                description: Steps reports the state of each step, in order.
                items:
                  description: StepState is the observed state of a step.
                  properties:
                    container:
                      description: Container is the container's name in the pod.
                      type: string
                    imageID:
                      description: ImageID identifies the image that ran, by digest.
                      type: string
                    inputs:
                      description: Inputs lists the artifacts that the step consumed.
                      items:
                        description: Artifact is a named input or output of a step,
                          with one or more locations.
                        properties:
                          buildOutput:
                            description: BuildOutput is the name of subject before
                              Tekton v1.20.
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
                                      description: Location is the address in the
                                        storage.
                                      type: string
                                  required:
                                  - backend
                                  - digest
                                  - location
                                  type: object
                                size:
                                  description: Size is the content's size in bytes.
                                  format: int64
                                  type: integer
                                uri:
                                  description: URI locates the artifact.
                                  type: string
                              type: object
                            type: array
                        type: object
                      type: array
                    name:
                      description: Name identifies the step.
                      type: string
                    outputs:
                      description: Outputs lists the artifacts that the step produced.
                      items:
                        description: Artifact is a named input or output of a step,
                          with one or more locations.
                        properties:
                          buildOutput:
                            description: BuildOutput is the name of subject before
                              Tekton v1.20.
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
                                      description: Location is the address in the
                                        storage.
                                      type: string
                                  required:
                                  - backend
                                  - digest
                                  - location
                                  type: object
                                size:
                                  description: Size is the content's size in bytes.
                                  format: int64
                                  type: integer
                                uri:
                                  description: URI locates the artifact.
                                  type: string
                              type: object
                            type: array
                        type: object
                      type: array
                    provenance:
                      description: Provenance records the source of the step's StepAction.
                      properties:
                        featureFlags:
                          description: FeatureFlags holds the flag values that the
                            run used.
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
                              description: EntryPoint is the file or object within
                                the source.
                              type: string
                            uri:
                              description: URI locates the repository, registry or
                                file.
                              type: string
                          type: object
                      type: object
                    results:
                      description: Results lists the values that the step produced.
                      items:
                        description: TaskRunResult is an output value.
                        properties:
                          name:
                            description: Name is the result's declared name.
                            type: string
                          type:
                            description: Type is string, array or object.
                            type: string
                          value:
                            description: Value is a string, or an array or object
                              of strings.
                            x-kubernetes-preserve-unknown-fields: true
                        required:
                        - name
                        - value
                        type: object
                      type: array
                    running:
                      description: Running is set while the container runs.
                      properties:
                        startedAt:
                          description: The container started at this time.
                          format: date-time
                          type: string
                      type: object
                    terminated:
                      description: Terminated is set after the container exits.
                      properties:
                        containerID:
                          description: This ID identifies the container.
                          type: string
                        exitCode:
                          description: The process exited with this code.
                          format: int32
                          type: integer
                        finishedAt:
                          description: The container exited at this time.
                          format: date-time
                          type: string
                        message:
                          description: This is the container's termination message.
                          type: string
                        reason:
                          description: The reason is a one-word cause of the exit.
                          type: string
                        signal:
                          description: This signal ended the process.
                          format: int32
                          type: integer
                        startedAt:
                          description: The container started at this time.
                          format: date-time
                          type: string
                      required:
                      - exitCode
                      type: object
                    terminationReason:
                      description: TerminationReason is Completed, Continued, Error,
                        Skipped, TimeoutExceeded or Cancelled.
                      type: string
                    waiting:
                      description: Waiting is set until the container starts.
                      properties:
                        message:
                          description: The message gives details.
                          type: string
                        reason:
                          description: The reason is a one-word cause of the wait.
                          type: string
                      type: object
                  type: object
                type: array
              taskSpec:
                description: TaskSpec is the resolved task, with variables substituted.
                type: object
                x-kubernetes-preserve-unknown-fields: true
            type: object
        type: object
    selectableFields:
    - jsonPath: .spec.taskRef.name
    - jsonPath: .spec.serviceAccountName
    - jsonPath: .spec.status
    - jsonPath: .spec.managedBy
    - jsonPath: .status.podName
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
        description: TaskRun executes a Task once, with the given parameters and workspaces.
          Version v1beta1 is served for compatibility. See v1 for the field descriptions.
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
              computeResources:
                properties:
                  claims:
                    items:
                      properties:
                        name:
                          type: string
                        request:
                          type: string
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
              debug:
                properties:
                  breakpoints:
                    properties:
                      beforeSteps:
                        items:
                          type: string
                        type: array
                      onFailure:
                        type: string
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
                x-kubernetes-preserve-unknown-fields: true
              managedBy:
                type: string
              params:
                items:
                  properties:
                    name:
                      type: string
                    value:
                      x-kubernetes-preserve-unknown-fields: true
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              podTemplate:
                properties:
                  affinity:
                    properties:
                      nodeAffinity:
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            type: array
                          requiredDuringSchedulingIgnoredDuringExecution:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      podAffinity:
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            type: array
                          requiredDuringSchedulingIgnoredDuringExecution:
                            items:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            type: array
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      podAntiAffinity:
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            type: array
                          requiredDuringSchedulingIgnoredDuringExecution:
                            items:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            type: array
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  automountServiceAccountToken:
                    type: boolean
                  dnsConfig:
                    properties:
                      nameservers:
                        items:
                          type: string
                        type: array
                      options:
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      searches:
                        items:
                          type: string
                        type: array
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  dnsPolicy:
                    type: string
                  enableServiceLinks:
                    type: boolean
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
                  hostAliases:
                    items:
                      properties:
                        hostnames:
                          items:
                            type: string
                          type: array
                        ip:
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  hostNetwork:
                    type: boolean
                  hostUsers:
                    type: boolean
                  imagePullSecrets:
                    items:
                      properties:
                        name:
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  nodeSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  priorityClassName:
                    type: string
                  runtimeClassName:
                    type: string
                  schedulerName:
                    type: string
                  securityContext:
                    properties:
                      appArmorProfile:
                        properties:
                          localhostProfile:
                            type: string
                          type:
                            type: string
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      fsGroup:
                        type: integer
                      fsGroupChangePolicy:
                        type: string
                      runAsGroup:
                        type: integer
                      runAsNonRoot:
                        type: boolean
                      runAsUser:
                        type: integer
                      seLinuxChangePolicy:
                        type: string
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
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type:
                            type: string
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      supplementalGroups:
                        items:
                          type: integer
                        type: array
                      supplementalGroupsPolicy:
                        type: string
                      sysctls:
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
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
                  tolerations:
                    items:
                      properties:
                        effect:
                          type: string
                        key:
                          type: string
                        operator:
                          type: string
                        tolerationSeconds:
                          type: integer
                        value:
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  topologySpreadConstraints:
                    items:
                      properties:
                        labelSelector:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        matchLabelKeys:
                          items:
                            type: string
                          type: array
                        maxSkew:
                          type: integer
                        minDomains:
                          type: integer
                        nodeAffinityPolicy:
                          type: string
                        nodeTaintsPolicy:
                          type: string
                        topologyKey:
                          type: string
                        whenUnsatisfiable:
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  volumes:
                    items:
                      properties:
                        awsElasticBlockStore:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        azureDisk:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        azureFile:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        cephfs:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        cinder:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        configMap:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        csi:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        downwardAPI:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        emptyDir:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        ephemeral:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        fc:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        flexVolume:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        flocker:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        gcePersistentDisk:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        gitRepo:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        glusterfs:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        hostPath:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        image:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        iscsi:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        name:
                          type: string
                        nfs:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        persistentVolumeClaim:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        photonPersistentDisk:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        portworxVolume:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        projected:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        quobyte:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        rbd:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        scaleIO:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        secret:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        storageos:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        vsphereVolume:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                type: object
                x-kubernetes-preserve-unknown-fields: true
              retries:
                type: integer
              serviceAccountName:
                type: string
              sidecarSpecs:
                items:
                  properties:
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
                    name:
                      type: string
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              status:
                type: string
              statusMessage:
                type: string
              stepSpecs:
                items:
                  properties:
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
                    name:
                      type: string
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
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
                      properties:
                        name:
                          type: string
                        value:
                          x-kubernetes-preserve-unknown-fields: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  resolver:
                    type: string
                type: object
                x-kubernetes-preserve-unknown-fields: true
              taskSpec:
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
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        livenessProbe:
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
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        restartPolicy:
                          type: string
                        script:
                          type: string
                        securityContext:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        startupProbe:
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
                          cgroupOptions:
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
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  steps:
                    items:
                      properties:
                        args:
                          items:
                            type: string
                          type: array
                        artifacts:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        command:
                          items:
                            type: string
                          type: array
                        computeResources:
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
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        stderrConfig:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        stdoutConfig:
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
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        azureDisk:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        azureFile:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        cephfs:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        cinder:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        configMap:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        csi:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        downwardAPI:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        emptyDir:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        ephemeral:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        fc:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        flexVolume:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        flocker:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        gcePersistentDisk:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        gitRepo:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        glusterfs:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        hostPath:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        image:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        iscsi:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        name:
                          type: string
                        nfs:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        persistentVolumeClaim:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        photonPersistentDisk:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        portworxVolume:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        projected:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        quobyte:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        rbd:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        scaleIO:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        secret:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        storageos:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        vsphereVolume:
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
              timeout:
                type: string
              workspaces:
                items:
                  properties:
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
                    name:
                      type: string
                    persistentVolumeClaim:
                      properties:
                        claimName:
                          type: string
                        readOnly:
                          type: boolean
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
                    subPath:
                      type: string
                    volumeClaimTemplate:
                      properties:
                        apiVersion:
                          type: string
                        kind:
                          type: string
                        metadata:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        spec:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        status:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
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
              completionTime:
                type: string
              conditions:
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              observedGeneration:
                type: integer
              podName:
                type: string
              provenance:
                type: object
                x-kubernetes-preserve-unknown-fields: true
              resolvedTaskNamespace:
                type: string
              results:
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              retriesStatus:
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              sidecars:
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              spanContext:
                type: object
                x-kubernetes-preserve-unknown-fields: true
              startTime:
                type: string
              steps:
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              taskSpec:
                type: object
                x-kubernetes-preserve-unknown-fields: true
            type: object
            x-kubernetes-preserve-unknown-fields: true
        type: object
    served: true
    storage: false
    subresources:
      status: {}
