# Clones a git repository, builds its Dockerfile with Buildah, pushes the image and reports its digest.
# page: docs/guides/build-image.md
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: build-image
spec:
  params:
  - name: url
    description: The git repository to clone.
  - name: revision
    description: A branch, a tag or a full commit hash.
    default: HEAD
  - name: image
    description: The name and tag to push.
  workspaces:
  - name: source
  results:
  - name: IMAGE_URL
    value: $(tasks.build.results.IMAGE_URL)
  - name: IMAGE_DIGEST
    value: $(tasks.build.results.IMAGE_DIGEST)
  tasks:
  - name: clone
    workspaces:
    - name: source
    taskSpec:
      workspaces:
      - name: source
      steps:
      - name: fetch
        image: docker.io/alpine/git:v2.49.1
        workingDir: $(workspaces.source.path)
        env:
        - name: URL
          value: $(params.url)
        - name: REVISION
          value: $(params.revision)
        script: |
          git init --quiet
          git fetch --quiet --depth=1 -- "$URL" "$REVISION"
          git checkout --quiet FETCH_HEAD
          echo "Checked out $(git rev-parse HEAD)"
  - name: build
    runAfter:
    - clone
    workspaces:
    - name: source
    taskSpec:
      workspaces:
      - name: source
      results:
      - name: IMAGE_URL
      - name: IMAGE_DIGEST
      steps:
      - name: buildah
        image: quay.io/buildah/stable:v1.43
        workingDir: $(workspaces.source.path)
        env:
        - name: IMAGE
          value: $(params.image)
        - name: HOME
          value: /tekton/home
        securityContext:
          runAsUser: 0
          capabilities:
            drop: [ALL]
            add: [SETUID, SETGID, SETFCAP]
        script: |
          buildah --storage-driver=vfs build --isolation=chroot --tag "$IMAGE" .
          buildah --storage-driver=vfs push --digestfile "$(results.IMAGE_DIGEST.path)" "$IMAGE"
          printf %s "$IMAGE" > "$(results.IMAGE_URL.path)"
