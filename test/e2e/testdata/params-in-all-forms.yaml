apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: params-in-all-forms-}
spec:
  params:
  - {name: word, value: hello}
  - {name: words, value: [a, "b c", ""]}
  - {name: dotted.name, value: dots}
  - {name: tricky, value: "$(params.word) $HOME $$ `id` $(id)"}
  taskSpec:
    params:
    - {name: word}
    - {name: words, type: array}
    - {name: dotted.name}
    - {name: tricky}
    - {name: defaulted, default: "from the Task"}
    steps:
    - name: arrays
      image: busybox
      command: [sh, -c, '[ "$#" = 7 ] && [ "$1" = a ] && [ "$2" = "b c" ] && [ -z "$3" ] && [ "$4" = end ] && [ "$6" = "b c" ]', sh]
      args: ["$(params.words[*])", "end", "$(params.words)"]
    - name: strings
      image: busybox
      env:
      - {name: WORD, value: "$(params.word)"}
      - {name: SECOND, value: "$(params.words[1])"}
      - {name: DOTTED, value: '$(params["dotted.name"])'}
      - {name: TRICKY, value: "$(params.tricky)"}
      script: |
        [ "$WORD" = hello ]
        [ "$SECOND" = "b c" ]
        [ "$DOTTED" = dots ]
        [ "$(params['defaulted'])" = "from the Task" ]
        # A value is text: what looks like a reference in it is not looked up again.
        case $TRICKY in '$('*HOME*) ;; *) echo "tricky: $TRICKY"; exit 1;; esac
    - name: dollars
      image: busybox
      # The shell's dollars are the shell's, whatever kubelet thinks of $(…).
      script: |
        HERE=there
        [ "$(echo $HERE)" = there ]
        [ "$(( 1 + 1 ))" = 2 ]
        [ "$$" -gt 0 ]
        printf '%s\n' '$(HERE) $$ $$$' | grep -F '$(HERE) $$ $$$'
