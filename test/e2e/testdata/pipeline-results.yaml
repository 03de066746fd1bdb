# Results of every kind go from task to task, by result, matrix and finally.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {generateName: pipeline-results-}
spec:
  pipelineSpec:
    results:
    - {name: all, value: "$(tasks.fan.results.out[*])"}
    tasks:
    - name: make
      taskSpec:
        results: [{name: text}, {name: list, type: array}, {name: pair, type: object, properties: {a: {}, b: {}}}]
        steps:
        - image: busybox
          script: |
            printf '%s%s' "it's $" '(params.nothing) "fine"' > $(results.text.path)
            printf '["x","y z"]' > $(results.list.path)
            printf '{"a":"1","b":"2"}' > $(results.pair.path)
    - name: fan
      matrix: {params: [{name: one, value: "$(tasks.make.results.list[*])"}]}
      taskSpec:
        params: [{name: one}]
        results: [{name: out}]
        steps: [{image: busybox, env: [{name: ONE, value: $(params.one)}], script: 'printf %s "<$ONE>" > $(results.out.path)'}]
    - name: use
      params:
      - {name: text, value: $(tasks.make.results.text)}
      - {name: pair, value: "$(tasks.make.results.pair[*])"}
      - {name: second, value: "$(tasks.make.results.list[1])"}
      - {name: outs, value: ["$(tasks.fan.results.out[*])"]}
      taskSpec:
        params: [{name: text}, {name: pair, type: object, properties: {a: {}, b: {}}}, {name: second}, {name: outs, type: array}]
        steps:
        - image: busybox
          env: [{name: TEXT, value: $(params.text)}, {name: PAIR, value: $(params.pair.a)$(params.pair.b)}, {name: SECOND, value: $(params.second)}]
          command:
          - sh
          - -ec
          - |
            [ "$TEXT" = "it's $"'(params.nothing) "fine"' ]
            [ "$PAIR" = 12 ]
            [ "$SECOND" = "y z" ]
            [ "$1|$2" = "<x>|<y z>" ]
          - sh
          args: ["$(params.outs[*])"]
