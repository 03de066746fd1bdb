# Flags for millrace run. Paths are relative to this file.
run: ci
filename: [.tekton, tasks]
namespace: builds
context: kind
service-account: builder
plain: true
param: [mode=fast, tag=all]
workspace: src=./app
placeholder: [revision=main]
disable: [portability]
runs:
  ci:
    param: [tag=ci]
    only: [test]
    result: [build.digest=abc]
    out: ["src:dist=out"]
    debug: true
    secret: ["git/token=env:TOKEN", "tls/key=file:key.pem"]
    allow-clone: true
  dev:
    skip: [deploy]
    watch: true
    task: [test]
    cache: [.cache]
    clone-task: [fetch]
