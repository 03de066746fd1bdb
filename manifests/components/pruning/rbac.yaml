- op: add
  path: /rules/-
  value: {apiGroups: [tekton.dev], resources: [pipelineruns, taskruns], verbs: [delete]}
- op: add
  path: /rules/-
  value: {apiGroups: [""], resources: [configmaps], resourceNames: [tekton-pruner-default-spec], verbs: [get]}
- op: add
  path: /rules/-
  value: {apiGroups: [""], resources: [configmaps], resourceNames: [tekton-pruner-namespace-spec], verbs: [list]}
