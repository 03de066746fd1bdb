# All linters are enabled except those listed below, each with its reason. To silence a linter
# in one place, use a nolint comment that names the linter and gives the reason.
version: "2"

run:
  timeout: 1h # the first run compiles every dependency, which is slow on a small machine
  allow-serial-runners: true # wait for a run in another checkout instead of failing
  modules-download-mode: readonly

linters:
  default: all
  disable:
    # gocognit already limits complexity. It counts nesting, so it allows a long, flat switch.
    - cyclop
    - funlen
    - gocyclo
    - maintidx
    - nestif
    # Declarations are in reading order, whether or not they are exported.
    - funcorder
    - decorder
    - grouper
    # An embedded struct is placed where its fields appear in the YAML.
    - embeddedstructfieldcheck
    # Authors decide where blank lines go.
    - nlreturn
    - wsl
    - wsl_v5
    # Short names such as `i` and `tr` are fine in a small scope.
    - varnamelen
    # `if err := f(); err != nil` is idiomatic Go.
    - noinlineerr
    # Names distinguish results of the same type. nakedret prevents their misuse.
    - nonamedreturns
    # Config structs have usable zero values, so literals may omit fields.
    - exhaustruct
    - exhaustruct_v5
    # Literals such as 0o644 and 30*time.Second are clear. Other numbers get a comment.
    - mnd
    - goconst
    # A sentinel error is useful only if a caller compares it. errorlint checks those comparisons.
    - err113
    # Wrapping every error produces messages such as "get pod: get pod: not found".
    - wrapcheck
    # Constructors already return structs, and indexes return standard types such as iter.Seq.
    - ireturn
    # Interfaces are declared where they are used, with only the methods needed there.
    - interfacebloat
    # JSON field names follow Kubernetes: imageID, resourceVersion, _key.
    - tagliatelle
    # With aligned tags, adding a field changes the lines around it.
    - tagalign
    # Slice types such as Conditions need value receivers to read and pointer receivers to append.
    - recvcheck
    # Hot paths have benchmarks. Other code may use fmt.Sprintf.
    - perfsprint
    # Tests that use synctest are fast enough in sequence, and their output is easier to read.
    - paralleltest
    - tparallel
    # Guarantees are tested through the exported API, but unexported functions have tests too.
    - testpackage
    # Similar tests may cover different behaviour.
    - dupl
    # Diagrams and test scripts repeat words on purpose.
    - dupword
    # A parameter name adds nothing to a method such as `Item(*wire.Object) error`.
    - inamedparam
    # Cleanup that runs after cancellation needs a new context.
    - contextcheck
    # Deprecated in favour of gomodguard_v2.
    - gomodguard

  settings:
    depguard:
      rules:
        forbidden-imports:
          list-mode: lax
          files: ["$all", "!**/test/oracle/**", "!**/crcache/**", "!**/bench/manager/**", "!**/bench/controllers/**"]
          deny:
            - {pkg: k8s.io/client-go/tools/cache, desc: "use Millrace's reflector, fifo and indexer"}
            - {pkg: k8s.io/client-go/util/workqueue, desc: "use Millrace's workqueue"}
            - {pkg: k8s.io/client-go/informers, desc: "wire the informer pipeline in main.go"}
            - {pkg: sigs.k8s.io/controller-runtime, desc: "Millrace uses no controller framework"}
            - {pkg: knative.dev, desc: "Millrace uses no controller framework"}
            - {pkg: github.com/stretchr/testify, desc: "use testing and go-cmp"}
    exhaustive:
      # A default case handles values that are added later.
      default-signifies-exhaustive: true
      # Dependencies can add enum values in any release.
      ignore-types: ['^(reflect|syscall|k8s\.io/.*)\.']
    forbidigo:
      forbid:
        - {pattern: '^time\.Sleep$', msg: "select on a timer or event, and on ctx.Done()"}
        - {pattern: '^(print|println)$', msg: "use klog"}
        - {pattern: '^http\.DefaultClient$', msg: "use a client with a timeout"}
      analyze-types: false
    gocognit:
      min-complexity: 25
    gocritic:
      # Allow local names that start with a capital letter, such as K8s.
      disabled-checks: [captLocal]
    godot:
      # Diagrams and lists need no full stop.
      exclude: ['[|─▶┘└│]$', '^\s*[-*]', ':$']
    gomoddirectives:
      # The bench and crcache modules import the main module from this checkout.
      replace-local: true
    gosec:
      excludes:
        - G104 # errcheck reports unchecked errors.
        - G301 # Other users must be able to read build output and shared volumes.
        - G302 # Steps that do not run as root must be able to execute the entrypoint.
        - G115 # Sizes are validated when input is parsed, and the parsers are fuzzed.
        - G204 # The entrypoint exists to run commands that users supply.
        - G304 # Users supply file paths through flags and arguments.
        - G306 # See G302.
        - G404 # Jitter does not need cryptographic randomness.
        - G602 # This bounds check reports false positives. Fuzz tests cover slice bounds.
        - G703 # See G304.
    govet:
      enable-all: true
      disable:
        - fieldalignment # Fields are ordered for readability.
        - shadow # Shadowing err in an inner scope is idiomatic.
    lll:
      line-length: 160
      tab-width: 4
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
        - -ST1000 # revive's package-comments reports this once per package.
        - -QF1001 # Applying De Morgan's laws does not always make a condition clearer.

  exclusions:
    generated: lax
    paths:
      # Build output.
      - \.build
    rules:
      # Close is deferred only for readers. Writers are closed explicitly, and that error is checked.
      - source: '^\s*defer .*\.Close\(\)'
        linters: [errcheck]
      # A kubebuilder marker cannot span lines.
      - source: '^\s*// \+kubebuilder:'
        linters: [lll]
      - path: _test\.go
        linters:
          # Tables of test cases may be package variables.
          - gochecknoglobals
          # Scenario tests may be long.
          - gocognit
          # In a synctest bubble, time.Sleep advances the fake clock.
          - forbidigo
          # Tests use only files, servers and programs that they set up.
          - gosec
          - musttag
          - noctx
          - prealloc
          # Fakes keep the real signature, even if they ignore some parameters.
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
