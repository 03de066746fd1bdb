# $$ and $(NAME) surround step results in args, env and the pod template
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  podTemplate: {env: [{name: P, value: "$(A)+$$(steps.a.results.r)"}]}
  taskSpec:
    steps:
    - {name: a, image: busybox, script: "printf 'x$$' > $(step.results.r.path); printf '[\"a\",\"b\"]' > $(step.results.l.path)", results: [{name: r}, {name: l, type: array}]}
    - name: b
      image: busybox
      command: [sh, -c, 'printf "<%s>\n" "$A" "$B" "$C" "$P" "$@"', x]
      args: ["$(echo $$ $(steps.a.results.r) $(V))", "$(A)", "$$(A)", "$$(steps.none)", "$$(steps.a.results.l[*])", $(L)]
      env: [{name: V, value: v}, {name: A, value: "1$(steps.a.results.r)"}, {name: B, value: "$(A)$$(A)"}, {name: A, value: "$(A)2"}, {name: C, value: "$$$$(steps.a.results.r)$"}, {name: L, value: "$(steps.a.results.l[1])"}]
