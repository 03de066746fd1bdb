apiVersion: v1
kind: Service
metadata:
  name: millrace-controller
  namespace: tekton-pipelines
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/component: controller
spec:
  selector:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/component: controller
  ports:
  - {name: metrics, port: 9090, targetPort: metrics}
---
# Scrape configurations written for Tekton select this name, its labels and its port.
apiVersion: v1
kind: Service
metadata:
  name: tekton-pipelines-controller
  namespace: tekton-pipelines
  labels:
    app: tekton-pipelines-controller
    app.kubernetes.io/name: controller
    app.kubernetes.io/component: controller
    app.kubernetes.io/instance: default
spec:
  selector:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/component: controller
  ports:
  - {name: http-metrics, port: 9090, targetPort: metrics}
