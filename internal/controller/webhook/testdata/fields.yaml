# Each case gives the verdict for a client without and with strict field validation, and text
# that the first verdict's message or stored object contains. "tekton" gives Tekton's two
# verdicts where they differ.

# Embedded specs ignore case.
- {kind: PipelineRun, verdicts: stored stored, want: '"runAfter":["a"]', spec: {pipelineSpec: {tasks: [{name: a, taskRef: {name: t}}, {name: b, runafter: [a], taskRef: {name: t}}]}}}
- {kind: PipelineRun, verdicts: stored stored, want: '"workingDir":"/tmp"', spec: {pipelineSpec: {Tasks: [{Name: a, taskspec: {Steps: [{IMAGE: i, workingdir: /tmp}]}}]}}}
- {kind: TaskRun, verdicts: stored stored, want: '"default":["a"],"name":"p","type":"array"', spec: {taskSpec: {Params: [{name: p, Default: [a]}], steps: [{image: i}]}}}
- {kind: Pipeline, verdicts: stored stored, want: '"onError":"continue"', spec: {tasks: [{name: a, taskSpec: {steps: [{image: i, onerror: continue}]}}]}}
- {kind: Task, verdicts: stored stored, want: '"emptyDir":{}', spec: {steps: [{image: i}], volumes: [{name: v, emptydir: {}}]}}
- {kind: TaskRun, verdicts: stored stored, want: '"runAsNonRoot":true', spec: {taskRef: {name: t}, podTemplate: {securityContext: {runasnonroot: true}}}}
- {kind: PipelineRun, verdicts: stored stored, want: '"nodeAffinity":{}', spec: {pipelineRef: {name: p}, taskRunSpecs: [{pipelineTaskName: a, podTemplate: {affinity: {nodeaffinity: {}}}}]}}
- {kind: TaskRun, verdicts: stored stored, want: '"storageClassName":"s"', spec: {taskRef: {name: t}, workspaces: [{name: w, volumeClaimTemplate: {spec: {storageclassname: s}}}]}}
- {kind: TaskRun, beta: true, verdicts: stored stored, want: '"computeResources":{"limits":{"cpu":"500m"}}', spec: {taskSpec: {Steps: [{image: i, Resources: {limits: {cpu: 0.5}}}]}}}
- {kind: PipelineRun, beta: true, verdicts: stored stored, want: '"runAsUser":7', spec: {pipelineRef: {name: p}, podTemplate: {securityContext: {runasuser: 7}}}}

# Two spellings of one field.
- {kind: TaskRun, verdicts: stored stored, want: '"workingDir":"/a"', spec: {taskSpec: {steps: [{image: i, workingDir: /a, workingdir: /a}]}}}
- {kind: TaskRun, verdicts: warned warned, tekton: stored stored, want: '"workingDir":"/b"', spec: {taskSpec: {steps: [{image: i, workingDir: /a, workingdir: /b}]}}}
- {kind: TaskRun, verdicts: warned warned, tekton: stored stored, want: '"workingDir":"/a"', spec: {taskSpec: {steps: [{image: i, workingDir: /a, WorkingDir: /b}]}}}
- {kind: TaskRun, verdicts: warned warned, tekton: stored stored, want: '"securityContext":{"runAsGroup":2,"runAsUser":1}', spec: {taskSpec: {steps: [{image: i, securityContext: {runAsUser: 1}, securitycontext: {runAsGroup: 2}}]}}}
- {kind: TaskRun, verdicts: warned warned, tekton: stored stored, want: '"env":[{"name":"B","value":"a"}]', spec: {taskSpec: {steps: [{image: i, Env: [{name: A, value: a}, {name: C}], env: [{name: B}]}]}}}

# An embedded spec drops a stray field too, but not a typo or a guard.
- {kind: PipelineRun, verdicts: rejected rejected, want: 'use when instead', spec: {pipelineSpec: {tasks: [{name: a, taskRef: {name: t}, conditions: [{conditionRef: c}]}]}}}
- {kind: TaskRun, verdicts: rejected rejected, want: 'did you mean "script"?', spec: {taskSpec: {steps: [{image: i, scrpt: s}]}}}
- {kind: PipelineRun, verdicts: rejected rejected, want: 'runAfter has no effect here', spec: {pipelineSpec: {tasks: [{name: a, taskSpec: {runAfter: [b], steps: [{image: i}]}}]}}}
- {kind: TaskRun, verdicts: warned rejected, tekton: rejected rejected, want: 'spec.taskSpec.steps[0].description: unknown field', gone: description, spec: {taskSpec: {steps: [{image: i, description: d}]}}}
- {kind: Task, verdicts: warned rejected, tekton: rejected rejected, want: 'spec.volumes[0].size: unknown field', gone: size, spec: {steps: [{image: i}], volumes: [{name: v, size: 1}]}}
- {kind: TaskRun, verdicts: warned rejected, tekton: rejected rejected, want: 'securityContext.privileged: unknown field', gone: privileged, spec: {taskRef: {name: t}, podTemplate: {securityContext: {privileged: false}}}}
- {kind: TaskRun, verdicts: warned rejected, tekton: rejected rejected, want: 'another API version; v1 calls it computeResources', gone: limits, spec: {taskSpec: {steps: [{image: i, resources: {limits: {cpu: 1}}}]}}}

# A step's workspaces ignore case and stray fields everywhere.
- {kind: TaskRun, verdicts: warned warned, tekton: rejected rejected, want: 'workspaces[0].readOnly: unknown field', gone: readOnly, spec: {taskSpec: {workspaces: [{name: w}], steps: [{image: i, workspaces: [{name: w, readOnly: true}]}]}, workspaces: [{name: w, emptyDir: {}}]}}
- {kind: Task, verdicts: stored stored, tekton: warned rejected, want: '"mountPath":"/w"', spec: {workspaces: [{name: w}], steps: [{image: i, workspaces: [{name: w, mountpath: /w}]}]}}

# v1 fields take effect in a v1beta1 object.
- {kind: TaskRun, beta: true, verdicts: stored stored, tekton: rejected rejected, want: '"computeResources":{"limits":{"cpu":1}}', spec: {taskSpec: {steps: [{image: i, computeResources: {limits: {cpu: 1}}}]}}}
- {kind: Task, beta: true, verdicts: stored stored, tekton: warned rejected, want: '"stepTemplate":{"computeResources":{"limits":{"cpu":"500m"}}}', spec: {stepTemplate: {computeResources: {limits: {cpu: 0.5}}}, steps: [{image: i}]}}
- {kind: PipelineRun, beta: true, verdicts: stored stored, tekton: warned rejected, want: '"taskRunTemplate":{"serviceAccountName":"robot"}', spec: {pipelineRef: {name: p}, taskRunTemplate: {serviceAccountName: robot}}}
- {kind: PipelineRun, beta: true, verdicts: stored stored, tekton: warned rejected, want: '"taskRunSpecs":[{"pipelineTaskName":"a","podTemplate":{"hostNetwork":true},"serviceAccountName":"robot"}]', spec: {pipelineRef: {name: p}, taskRunSpecs: [{pipelineTaskName: a, serviceAccountName: robot, podTemplate: {hostNetwork: true}}]}}
- {kind: TaskRun, beta: true, verdicts: stored stored, tekton: warned rejected, want: '"sidecarSpecs":[{"computeResources":{"limits":{"cpu":2}},"name":"c"}],"stepSpecs":[{"computeResources":{"limits":{"cpu":1}},"name":"s"}]', spec: {taskRef: {name: t}, stepSpecs: [{name: s, computeResources: {limits: {cpu: 1}}}], sidecarSpecs: [{name: c, resources: {limits: {cpu: 2}}}]}}
- {kind: PipelineRun, beta: true, verdicts: warned warned, tekton: warned rejected, want: '"taskRunTemplate":{"serviceAccountName":"beta"}', spec: {pipelineRef: {name: p}, serviceAccountName: beta, taskRunTemplate: {serviceAccountName: robot}}}

# Elsewhere, a stray field is dropped.
- {kind: Task, verdicts: warned rejected, want: '"steps":[{', gone: description, spec: {steps: [{image: i, description: d}]}}
- {kind: Task, beta: true, verdicts: warned rejected, want: 'spec.params[0].required', gone: required, spec: {params: [{name: p, required: false}], steps: [{image: i}]}}
- {kind: Task, verdicts: warned rejected, want: 'spec.steps[0].resources', gone: limits, spec: {steps: [{image: i, resources: {limits: {cpu: 1}}}]}}
- {kind: Pipeline, beta: true, verdicts: warned rejected, want: 'spec.tasks[0].serviceAccountName', gone: robot, spec: {tasks: [{name: a, taskRef: {name: t}, serviceAccountName: robot}]}}
- {kind: PipelineRun, verdicts: warned rejected, want: 'spec.serviceAccountName', gone: robot, spec: {pipelineRef: {name: p}, serviceAccountName: robot}}
- {kind: PipelineRun, beta: true, verdicts: warned rejected, want: 'spec.podTemplate.labels', gone: robot, spec: {pipelineRef: {name: p}, podTemplate: {labels: {a: robot}}}}
- {kind: Pipeline, verdicts: warned rejected, want: 'spec.tasks[0].conditions', gone: conditions, spec: {tasks: [{name: a, taskRef: {name: t}, conditions: []}]}}

# A typo or a guard is not dropped.
- {kind: Pipeline, verdicts: rejected rejected, tekton: warned rejected, want: 'did you mean "runAfter"?', spec: {tasks: [{name: a, taskRef: {name: t}}, {name: b, taskRef: {name: t}, runafter: [a]}]}}
- {kind: Pipeline, beta: true, verdicts: rejected rejected, tekton: warned rejected, want: 'did you mean "runAfter"?', spec: {tasks: [{name: a, taskRef: {name: t}}, {name: b, taskRef: {name: t}, run_after: [a]}]}}
- {kind: Pipeline, verdicts: rejected rejected, tekton: warned rejected, want: 'did you mean "when"?', spec: {tasks: [{name: a, taskRef: {name: t}, whne: [{input: a, operator: in, values: [b]}]}]}}
- {kind: Pipeline, verdicts: rejected rejected, tekton: warned rejected, want: 'Tekton calls it "when"', spec: {tasks: [{name: a, taskRef: {name: t}, if: "false"}]}}
- {kind: Task, verdicts: rejected rejected, tekton: warned rejected, want: 'Tekton calls it "script"', spec: {steps: [{image: i, run: make test}]}}
- {kind: Pipeline, verdicts: rejected rejected, tekton: warned rejected, want: 'when has no effect here', spec: {tasks: [{name: a, taskRef: {name: t, when: [{input: a, operator: in, values: [b]}]}}]}}
- {kind: Pipeline, verdicts: rejected rejected, tekton: warned rejected, want: 'use when instead', spec: {tasks: [{name: a, taskRef: {name: t}, conditions: [{conditionRef: c}]}]}}
- {kind: Pipeline, beta: true, verdicts: rejected rejected, tekton: warned rejected, want: 'use when instead', spec: {tasks: [{name: a, taskRef: {name: t}, conditions: [{conditionRef: c}]}]}}
- {kind: PipelineRun, beta: true, verdicts: rejected rejected, tekton: warned rejected, want: 'use taskRunSpecs instead', spec: {pipelineRef: {name: p}, serviceAccountNames: [{taskName: a, serviceAccountName: s}]}}
- {kind: PipelineRun, verdicts: rejected rejected, tekton: warned rejected, want: 'did you mean "timeouts"?', spec: {pipelineRef: {name: p}, timeout: 1m}}
- {kind: TaskRun, verdicts: rejected rejected, tekton: warned rejected, want: 'did you mean "nodeSelector"?', spec: {taskRef: {name: t}, podTemplate: {nodeselector: {a: b}}}}

# What Go clients and tkn write.
- {kind: Pipeline, verdicts: stored stored, want: '"steps":[{', spec: {tasks: [{name: a, taskSpec: {spec: null, metadata: {}, steps: [{name: "", image: i, computeResources: {}}]}}]}}
- {kind: Pipeline, beta: true, verdicts: stored stored, want: '"steps":[{', spec: {tasks: [{name: a, taskSpec: {spec: null, metadata: {}, stepTemplate: {name: "", resources: {}}, steps: [{name: "", image: i, resources: {}}]}}]}}
- {kind: TaskRun, verdicts: stored stored, want: '"generateName":"x-"', spec: {taskRef: {name: t}, workspaces: [{name: w, volumeClaimTemplate: {metadata: {generateName: x-, creationTimestamp: null, ownerReferences: [{apiVersion: v1, kind: Pod, name: p, uid: u}]}, status: {}}}]}}
- {kind: Task, verdicts: stored stored, tekton: warned rejected, want: '"resources":{}', spec: {stepTemplate: {name: "", resources: {}}, steps: [{name: "", image: i, resources: {}}], sidecars: [{name: s, image: i, resources: {}}]}}
- {kind: Pipeline, verdicts: stored stored, tekton: rejected rejected, want: '"resources":{}', spec: {tasks: [{name: a, taskSpec: {spec: null, metadata: {}, steps: [{name: "", image: i, resources: {}}]}}]}}

# v1beta1 fields that Tekton has removed.
- {kind: TaskRun, beta: true, verdicts: stored stored, tekton: rejected rejected, want: '"params":[{"name":"bundle","value":"registry.test/b"},{"name":"name","value":"t"},{"name":"kind","value":"Task"}],"resolver":"bundles"', spec: {taskRef: {name: t, bundle: registry.test/b}}}
- {kind: PipelineRun, beta: true, verdicts: stored stored, tekton: rejected rejected, want: '{"name":"kind","value":"Pipeline"}],"resolver":"bundles"', spec: {pipelineRef: {name: p, bundle: registry.test/b}}}
- {kind: Pipeline, beta: true, verdicts: stored stored, tekton: rejected rejected, want: '{"name":"kind","value":"Task"}],"resolver":"bundles"', spec: {tasks: [{name: a, taskRef: {name: t, bundle: registry.test/b}}]}}
- {kind: Task, beta: true, verdicts: warned warned, tekton: rejected rejected, want: 'spec.resources: this field does not exist in v1', spec: {resources: {}, steps: [{image: i}]}}
- {kind: TaskRun, beta: true, verdicts: warned warned, tekton: rejected rejected, want: 'spec.taskSpec.resources', spec: {taskSpec: {resources: {inputs: [{name: src, type: git}]}, steps: [{image: i}]}}}
- {kind: Pipeline, beta: true, verdicts: warned warned, tekton: rejected rejected, want: 'spec.tasks[a].resources', spec: {tasks: [{name: a, resources: {inputs: [{name: a, resource: b}]}, taskRef: {name: t}}]}}
- {kind: Pipeline, beta: true, verdicts: rejected rejected, want: 'spec.tasks[0].resources.inputs[0].from: Forbidden', spec: {tasks: [{name: a, resources: {inputs: [{name: a, resource: b, from: [c]}]}, taskRef: {name: t}}]}}
- {kind: PipelineRun, beta: true, verdicts: warned warned, tekton: stored stored, want: 'has no effect', spec: {resources: [], pipelineRef: {name: p}}}
- {kind: TaskRun, beta: true, verdicts: warned warned, tekton: stored stored, want: 'has no effect', spec: {taskRef: {name: t, bundle: ""}}}
# debug.breakpoint is known, but debug itself is an alpha field.
- {kind: TaskRun, beta: true, verdicts: rejected rejected, tekton: warned rejected, want: 'set enable-api-fields to "alpha"', spec: {taskRef: {name: t}, debug: {breakpoint: [onFailure]}}}
