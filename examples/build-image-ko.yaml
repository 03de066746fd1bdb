# Clones a git repository, builds its Go program with ko, pushes the image and reports its digest. It meets the Pod Security level restricted.
# page: docs/guides/build-image.md
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  generateName: ko-
spec:
  params:
  - {name: url, value: https://git.example.com/team/app.git}
  - {name: image, value: registry.example.com/team/app:v1}
  serviceAccountName: ci
  podTemplate:
    securityContext:
      runAsNonRoot: true
      runAsUser: 65532
      seccompProfile: {type: RuntimeDefault}
  taskSpec:
    params:
    - {name: url, description: The git repository to clone.}
    - {name: revision, description: "A branch, a tag or a full commit hash.", default: HEAD}
    - {name: package, description: The Go package of the program., default: .}
    - {name: image, description: The name and tag to push.}
    results:
    - name: IMAGE_URL
    - name: IMAGE_DIGEST
    stepTemplate:
      env:
      - {name: HOME, value: /tekton/home}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
    steps:
    - name: fetch
      image: docker.io/alpine/git:v2.49.1
      args: [$(params.url), $(params.revision)]
      script: |
        git init --quiet /workspace/source
        cd /workspace/source
        git fetch --quiet --depth=1 -- "$1" "$2"
        git checkout --quiet FETCH_HEAD
    - name: ko
      image: ghcr.io/ko-build/ko:v0.18.1
      env:
      - {name: GOTOOLCHAIN, value: auto} # download a newer Go if go.mod requires one
      args: [$(params.image), $(params.package)]
      script: |
        case ${1##*/} in *:*) ;; *) echo "The param image needs a tag, as in $1:v1" >&2; exit 1 ;; esac
        cd /workspace/source
        pushed=$(KO_DOCKER_REPO="${1%:*}" ko build --bare --tags "${1##*:}" -- "$2")
        printf %s "$1" > "$(results.IMAGE_URL.path)"
        printf %s "${pushed#*@}" > "$(results.IMAGE_DIGEST.path)"
