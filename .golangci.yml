# Everything is on, less what is listed here; each absence has its reason. A
# linter that has to be silenced in one place is silenced there, by name and
# with a reason (nolintlint insists), not here.
version: "2"

run:
  timeout: 1h # against what hangs; the first time, on a slow machine, all is compiled
  allow-serial-runners: true # of another checkout on this machine, which is waited for
  modules-download-mode: readonly

linters:
  default: all
  disable:
    # Shape: we measure a function by its ideas, and gocognit, which counts
    # nesting and not lines, comes nearest to that. Five more yardsticks would
    # argue with it. A switch with forty arms may be the clearest page here.
    - cyclop
    - funlen
    - gocyclo
    - maintidx
    - nestif
    # The first function in a file is the one to read first, exported or not.
    - funcorder
    - decorder
    - grouper
    # An inlined struct stands where its fields stand in the YAML.
    - embeddedstructfieldcheck
    # An empty line is punctuation. No machine should put in the commas.
    - nlreturn
    - wsl
    - wsl_v5
    # `i`, `q` and `tr` are fine names for what lives three lines.
    - varnamelen
    # `if err := f(); err != nil` is how Go is spoken.
    - noinlineerr
    # Named results say which of two times is which; nakedret guards the rest.
    - nonamedreturns
    # The zero value works: house rule for every config struct. A linter that
    # wants each field written down wants the opposite.
    - exhaustruct
    - exhaustruct_v5
    # 0o644, 30*time.Second and a bit shift of 3 are not magic. Numbers that
    # need a reason have a comment with the reason.
    - mnd
    - goconst
    # An error made with fmt.Errorf where it happens says more than a sentinel
    # that nobody compares; errorlint sees to those who compare.
    - err113
    # Wrapping is a house rule, but one that says what was being done. Wrapping
    # what already says it makes "get pod: get pod: not found".
    - wrapcheck
    # Indexes return interfaces of Go's own (iter.Seq) and constructors return
    # structs; neither needs supervision.
    - ireturn
    # Short interfaces, declared where they are used, are a house rule that the
    # import table helps with; a count of methods does not.
    - interfacebloat
    # API names are Kubernetes': imageID, resourceVersion, _key.
    - tagliatelle
    # Aligned tags make every new field a diff of its neighbours.
    - tagalign
    # Comments and schema markers are as long as they are; gofmt agrees.
    - lll
    # Conditions is read by value and appended to by pointer, as slices are.
    - recvcheck
    # What is hot is benchmarked. The rest may say fmt.Sprintf.
    - perfsprint
    # Tests here share nothing, but they share two cores: synctest bubbles are
    # fast enough in a row, and a story is easier to follow in order.
    - paralleltest
    - tparallel
    # Tests of claims use the public door; tests of a pure inside stand inside.
    - testpackage
    # Two tests that look alike may be about different things.
    - dupl
    # Drawings repeat words, and stories echo echo.
    - dupword
    # `Item(*wire.Object) error` is not made clearer by `object`.
    - inamedparam
    # What tidies up after ctx has ended needs another ctx.
    - contextcheck
    # Deprecated: replaced by gomodguard_v2, which has nothing to guard.
    - gomodguard

  settings:
    depguard:
      rules:
        the-chain-is-ours:
          list-mode: lax
          files: ["$all", "!**/test/oracle/**"]
          deny:
            - {pkg: k8s.io/client-go/tools/cache, desc: "the chain is ours: reflector, fifo, indexer"}
            - {pkg: k8s.io/client-go/util/workqueue, desc: "the queue is ours: workqueue"}
            - {pkg: k8s.io/client-go/informers, desc: "wired by hand in main.go"}
            - {pkg: sigs.k8s.io/controller-runtime, desc: "a raw controller"}
            - {pkg: knative.dev, desc: "a raw controller"}
            - {pkg: github.com/stretchr/testify, desc: "testing and go-cmp say it"}
    exhaustive:
      # A default is an answer for the ones to come.
      default-signifies-exhaustive: true
      # Other people's lists grow without asking us.
      ignore-types: ['^(reflect|syscall|k8s\.io/.*)\.']
    forbidigo:
      forbid:
        - {pattern: '^time\.Sleep$', msg: "wait for what you wait for, and for ctx"}
        - {pattern: '^(print|println)$', msg: "klog"}
        - {pattern: '^http\.DefaultClient$', msg: "it has no timeout"}
      analyze-types: false
    gocognit:
      min-complexity: 25
    gocritic:
      # "Capital letter in the name of a local": Kubernetes has K8s, Go has it not.
      disabled-checks: [captLocal]
    godot:
      # Drawings and lists need no full stop.
      exclude: ['[|─▶┘└│]$', '^\s*[-*]', ':$']
    gomoddirectives:
      # The benchmarks are a module beside, of this very tree.
      replace-local: true
    gosec:
      excludes:
        - G104 # errcheck's business.
        - G301 # Directories of a build and of shared volumes are for others to read.
        - G302 # Files too: an entrypoint that only root may run is of no use to a step.
        - G115 # Sizes are bounded where bytes come in, and the fuzzers look there.
        - G204 # The entrypoint runs what it is told to; that is its trade.
        - G304 # A program that opens files opens the files it is told to.
        - G306 # See G302.
        - G404 # Jitter is no secret.
        - G602 # It guesses at bounds; fuzzers try them.
        - G703 # See G304.
    govet:
      enable-all: true
      disable:
        - fieldalignment # Fields stand in the order in which they are best read.
        - shadow # An inner err shadows an outer one, and that is the point of scopes.
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - {name: exported, arguments: [sayRepetitiveInsteadOfStutters, disableChecksOnConstants]}
        - {name: package-comments}
        - {name: context-as-argument}
        - {name: error-return}
        - {name: error-strings}
        - {name: increment-decrement}
        - {name: indent-error-flow}
        - {name: range}
        - {name: receiver-naming}
        - {name: superfluous-else}
        - {name: time-naming}
        - {name: unexported-return}
        - {name: unreachable-code}
        - {name: var-declaration}
    staticcheck:
      checks:
        - all
        - -ST1000 # revive's package-comments says it once, not once a file.
        - -QF1001 # De Morgan was right, but not always clearer.

  exclusions:
    generated: lax
    paths:
      # Modules of their own, and scripts' company; not part of the product.
      - devcluster
      - \.build
    rules:
      # A deferred Close ends a read. What was written is closed in sight, and checked.
      - source: '^\s*defer .*\.Close\(\)'
        linters: [errcheck]
      - path: _test\.go
        linters:
          # A table of cases may stand at the top of its file.
          - gochecknoglobals
          # A story is as long as it is.
          - gocognit
          # In a bubble, sleeping is how time passes.
          - forbidigo
          # Files, servers, programs and contexts of a test are the test's own.
          - gosec
          - musttag
          - noctx
          - prealloc
          # Fakes take what the real thing takes, and use what they need.
          - unparam
          - forcetypeassert

formatters:
  enable: [gofmt, goimports]
  settings:
    gofmt:
      simplify: true

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
