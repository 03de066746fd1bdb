# A database sidecar. Steps wait until it is ready, and it is stopped when they complete.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  generateName: sidecar-
spec:
  taskSpec:
    sidecars:
    - name: server
      image: busybox
      script: |
        mkdir /www && echo "hello from the sidecar" > /www/index.html
        httpd -f -p 8080 -h /www
      readinessProbe:
        tcpSocket: {port: 8080}
    steps:
    - name: ask
      image: busybox
      script: wget -q -O - http://127.0.0.1:8080/
