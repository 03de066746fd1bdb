/version: {major: "1", minor: "34", gitVersion: v1.34.0}
/apis/tekton.dev/v1/pipelineruns:
  items:
  - metadata: {namespace: ci, name: limited, annotations: &limit {millrace.dev/matrix-max-parallel: "1"}}
    status: {annotations: *limit, pipelineSpec: &matrix {tasks: [{name: a}], finally: [{name: m, matrix: {params: []}}]}}
  - metadata: {namespace: ci, name: completed, annotations: *limit}
    status: {completionTime: "2026-01-01T00:00:00Z", annotations: *limit, pipelineSpec: *matrix}
  - metadata: {namespace: ci, name: edited} # the limit is fixed when the run starts
    status: {annotations: {millrace.dev/max-parallel: "1"}, pipelineSpec: *matrix}
  - metadata: {namespace: ci, name: queued, annotations: *limit}
  - metadata: {namespace: ci, name: no-matrix, annotations: {millrace.dev/max-parallel: "1"}}
    status: {pipelineSpec: {tasks: [{name: a, taskRef: {resolver: git}}]}}
  - metadata: {namespace: ci, name: unlimited}
    status: {pipelineSpec: *matrix}
  - metadata: {namespace: ci, name: abandoned}
    status: {annotations: {millrace.dev/combinations.m: "4"}, pipelineSpec: *matrix}
  - metadata: {namespace: ci, name: rejected}
    status: {annotations: {millrace.dev/rejected.m: "CreateRunFailed: name taken"}, pipelineSpec: *matrix}
  - metadata: {namespace: ci, name: binding}
    status: {annotations: {millrace.dev/binding-defaults.a: $(params.p)}}
  - metadata: {namespace: ci, name: binding-a, annotations: {millrace.dev/binding-defaults: '{"params.p":"x"}'}}
  - metadata: {namespace: ci, name: prestarted, annotations: {millrace.dev/prestart: "true"}}
  - metadata: {namespace: ci, name: shared, annotations: {millrace.dev/prestart: shared-files}}
  - metadata: {namespace: ci, name: registry}
    status: {annotations: {millrace.dev/workspace-inputs: '{"repository":"r.example/files"}'}}
  - metadata: {namespace: ci, name: reuses-failure}
    status: {annotations: {millrace.dev/origin: first/1, millrace.dev/reused: '{"a":[{"name":"first-a","failed":true}]}'}}
  - metadata: {namespace: ci, name: reuses-success}
    status: {annotations: {millrace.dev/origin: first/1, millrace.dev/reused: '{"a":[{"name":"first-a"}]}'}}
/apis/tekton.dev/v1/taskruns:
  items:
  - metadata: {namespace: ci, name: task}
