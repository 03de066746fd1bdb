# Params work in volumes, envFrom and valueFrom.
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {key: from-map}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  params:
  - {name: m, value: settings}
  - {name: p, value: X_}
  - {name: v, value: $(context.taskRun.name)-volume}
  taskSpec:
    volumes:
    - name: $(params.v)
      configMap: {name: $(params.m)}
    steps:
    - env:
      - name: A
        valueFrom:
          configMapKeyRef: {name: $(params.m), key: key}
      envFrom:
      - prefix: $(params.p)
        configMapRef: {name: $(params.m)}
      volumeMounts:
      - {name: $(params.v), mountPath: /m}
      image: busybox
      script: echo $A $X_key; cat /m/key
