# With masking, "pkill -f dbproxy" must not find a Secret's mount path in the command lines of process 1 or of mask.
# Right (Tekton, and Millrace without the annotation): the step prints "finished" and succeeds.
apiVersion: v1
kind: Secret
metadata: {name: key}
stringData: {key: dummy-for-a-test}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r, annotations: {millrace.dev/mask-secrets: "true"}}
spec:
  taskSpec:
    volumes: [{name: key, secret: {secretName: key}}]
    steps:
    - name: s
      image: busybox
      volumeMounts: [{name: key, mountPath: /etc/dbproxy}]
      script: |
        for p in /proc/[0-9]*; do  # what pkill -f does, inside this container
          if cat $p/cmdline 2>/dev/null | tr '\0' ' ' | grep -q 'dbprox[y]'; then kill ${p#/proc/}; fi
        done
        sleep 2; echo finished
