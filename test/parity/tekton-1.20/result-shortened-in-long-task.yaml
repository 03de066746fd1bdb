# A step writes 2 KiB to a result, which is more than one container's share in a pod with seven steps. The last step shortens it.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results: [{name: r}, {name: other}]
    steps:
    - {name: write, image: busybox, script: 'printf %2048s x > $(results.r.path); printf kept > $(results.other.path)'}
    - {name: a, image: busybox, script: 'wc -c < $(results.r.path)'}
    - {name: b, image: busybox, script: 'wc -c < $(results.r.path)'}
    - {name: c, image: busybox, script: 'wc -c < $(results.r.path)'}
    - {name: d, image: busybox, script: 'wc -c < $(results.r.path)'}
    - {name: e, image: busybox, script: 'wc -c < $(results.r.path)'}
    - {name: last, image: busybox, script: 'printf short > $(results.r.path)'}
