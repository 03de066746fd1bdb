# Every spelling of a reference, in the fields that take one. In a value, context
# variables are expanded and param references are not.
kind: TaskRun
metadata: {name: params}
spec:
  params:
  - {name: image, value: bash}
  - {name: words, value: [one, "two $(params.image)", "three"]}
  - {name: odd.name, value: dotted}
  - {name: sly, value: "$(params.image) $(context.taskRun.name)"}
  - {name: extra, value: nobody asked for it}
  - {name: cm, value: my-config}
  - {name: object, value: {a: "1"}}
  - {name: number, value: 5}
  - {name: none, value: []}
  taskSpec:
    params:
    - {name: image}
    - {name: words, type: array}
    - {name: odd.name}
    - {name: sly}
    - {name: cm}
    - {name: number}
    - {name: defaulted, default: by default}
    - {name: list, type: array, default: [x, z]}
    - {name: none, type: array}
    - {name: object, type: object, properties: {a: {type: string}, b: {type: string}}, default: {a: "0", b: "2"}}
    - {name: on-error, default: continue}
    volumes:
    - name: $(params.cm)-volume
      configMap: {name: $(params.cm), items: [{key: $(params.cm), path: "p/$(params.cm)"}]}
    steps:
    - name: all
      image: $(params.image):$(params.number)
      command: ["echo", "$(params.words)", "$(params.words[*])", "$(params['words'])", "$(params.none)"]
      args:
      - $(params.list[*])
      - $(params.list[0])$(params["list"][1])
      - $(params["odd.name"]) $(params['odd.name']) $(params.odd.name)
      - $(inputs.params.defaulted)
      - $(params.object.a)$(params.object.b) $(params["object"]["a"])
      - $(params.sly)
      - $(context.taskRun.namespace)/$(context.taskRun.name)/$(context.taskRun.uid) $(context.task.name) $(context.task.retry-count)
      - $(NOT_OURS) $(date) $$(params.image) $($(params.image)) $(params.image
      env:
      - {name: A, value: "$(params.defaulted)"}
      - {name: B, valueFrom: {secretKeyRef: {name: "$(params.cm)-secret", key: "$(params.defaulted)"}}}
      envFrom:
      - {prefix: "$(params.image)_", configMapRef: {name: $(params.cm)}}
      workingDir: $(params.image)/dir
      onError: $(params.on-error)
      volumeMounts:
      - {name: $(params.cm)-volume, mountPath: "/$(params.image)", subPath: "$(params.cm)"}
    - name: shell
      image: busybox
      script: |
        #!/bin/bash
        echo $(params.extra) $(params.words[2]) $(steps.step-all.exitCode.path) $(credentials.path) $(date)
      timeout: 90s
  podTemplate:
    nodeSelector: {disk: $(params.image)}
    env:
    - {name: TEMPLATE, value: "$(params.defaulted) $(context.taskRun.name)"}
