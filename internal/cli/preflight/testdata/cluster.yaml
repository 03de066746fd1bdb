# API responses by path and continue token. A number is an error status.
/version: {gitVersion: v1.32.9-eks-1}
/api/v1/nodes:
  items:
  - {metadata: {name: a}, status: {nodeInfo: {operatingSystem: linux, architecture: arm64}}}
  - {metadata: {name: w}, status: {nodeInfo: {operatingSystem: windows, architecture: amd64}}}
/apis/apps/v1/deployments:
  items:
  - metadata:
      namespace: openshift-pipelines
      name: tekton-pipelines-controller
      labels: {app.kubernetes.io/name: controller, app.kubernetes.io/part-of: tekton-pipelines, app.kubernetes.io/version: v1.6.0}
      ownerReferences: [{kind: TektonInstallerSet, name: main}]
    spec: {replicas: 1, template: {spec: {serviceAccountName: tekton-pipelines-controller}}}
/apis/apiextensions.k8s.io/v1/customresourcedefinitions/tasks.tekton.dev:
  spec: {versions: [{name: v1, served: true, storage: true}]}
  status: {storedVersions: [v1alpha1, v1beta1, v1]}
/apis/apiextensions.k8s.io/v1/customresourcedefinitions/stepactions.tekton.dev:
  spec: {versions: [{name: v1alpha1, served: true}]}
/apis/apiextensions.k8s.io/v1/customresourcedefinitions/resolutionrequests.resolution.tekton.dev:
  spec: {versions: [{name: v1beta1, served: true, storage: true}]}
  status: {storedVersions: [v1alpha1, v1beta1]}
/apis/tekton.dev/v1beta1/clustertasks: {items: [{metadata: {name: old}}]}
/api/v1/namespaces/openshift-pipelines/configmaps/feature-flags:
  data: {enforce-nonfalsifiability: spire, disable-creds-init: ture, max-result-size: "0", enable-concise-resolver-syntax: "true", enable-param-enum: "true"}
/api/v1/namespaces/openshift-pipelines/configmaps/config-tracing: {data: {enabled: "true"}}
/api/v1/namespaces/openshift-pipelines/configmaps/git-resolver-config: {data: {default-url: "git@example.com:ci.git"}}
/apis/tekton.dev/v1/tasks:
  metadata: {continue: -page2}
  items:
  - {kind: Task, metadata: {namespace: ci, name: fine}, spec: {params: [{name: p, enum: [a]}], steps: [{image: a}]}}
  - {kind: Task, metadata: {namespace: ci, name: db}, spec: {steps: [{image: a}], sidecars: [{name: db, image: a}]}}
/apis/tekton.dev/v1/tasks-page2:
  items:
  - {kind: Task, metadata: {namespace: ci, name: windows}, spec: {steps: [{image: a, script: "#!win pwsh"}]}}
  - {kind: Task, metadata: {namespace: ci, name: newer}, spec: {steps: [{image: a}], future: true}}
/apis/tekton.dev/v1/pipelines:
  items:
  - {kind: Pipeline, metadata: {namespace: ci, name: default-url}, spec: {tasks: [{name: a, taskRef: {resolver: git}}, {name: b, taskRef: {resolver: git}}]}}
  - {kind: Pipeline, metadata: {namespace: ci, name: ssh}, spec: {tasks: [{name: a, taskRef: {resolver: git, params: [{name: url, value: "ssh://example.com/ci"}]}}]}}
  - {kind: Pipeline, metadata: {namespace: ci, name: ssh-port}, spec: {params: [{name: port}], tasks: [{name: a, taskRef: {resolver: git, params: [{name: url, value: "ssh://example.com:$(params.port)/ci"}]}}]}}
  - {kind: Pipeline, metadata: {namespace: ci, name: git-protocol}, spec: {tasks: [{name: a, taskRef: {resolver: git, params: [{name: url, value: "git://example.com/ci"}]}}]}}
  - {kind: Pipeline, metadata: {namespace: ci, name: ftp}, spec: {tasks: [{name: a, taskRef: {resolver: git, params: [{name: url, value: "ftp://example.com/ci"}]}}]}}
  - kind: Pipeline
    metadata: {namespace: ci, name: fine}
    spec:
      params: [{name: url}]
      tasks:
      - {name: a, taskRef: {resolver: git, params: [{name: url, value: $(params.url)}]}}
      - {name: b, taskRef: {resolver: git, params: [{name: url, value: "https://example.com/ci"}]}}
      - {name: c, taskRef: {resolver: git, params: [{name: repo, value: ci}]}}
      - {name: d, taskRef: {resolver: listed}}
/apis/tekton.dev/v1/taskruns:
  items:
  - {kind: TaskRun, metadata: {namespace: ci, name: running}, spec: {taskRef: {resolver: vault}}}
  - {kind: TaskRun, metadata: {namespace: ci, name: done}, spec: {taskRef: {resolver: vault}}, status: {completionTime: "2026-01-01T00:00:00Z"}}
  - {kind: TaskRun, metadata: {namespace: ci, name: foreign}, spec: {managedBy: example.com/other, taskRef: {resolver: vault}}}
/apis/tekton.dev/v1/pipelineruns: 403
/apis/tekton.dev/v1alpha1/verificationpolicies:
  items: [{metadata: {namespace: ci, name: kms}, spec: {authorities: [{name: a, key: {kms: "gcpkms://key"}}]}}]
