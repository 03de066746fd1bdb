# The results of a matrix with named include entries are in the order of the child runs' names, and not of the YAML.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: order}
spec:
  taskRunTemplate: {podTemplate: {securityContext: {runAsUser: 65532}}}
  pipelineSpec:
    tasks:
    - name: build
      matrix:
        include:
        - {name: web, params: [{name: part, value: web}]}
        - {name: api, params: [{name: part, value: api}]}
        - {name: db, params: [{name: part, value: db}]}
      taskSpec:
        params: [{name: part}]
        results: [{name: image}]
        steps: [{name: build, image: busybox, script: 'printf $(params.part) > $(results.image.path)'}]
    - name: collect
      params: [{name: images, value: '$(tasks.build.results.image[*])'}]
      taskSpec:
        params: [{name: images, type: array}]
        steps: [{name: list, image: busybox, command: [echo], args: ['$(params.images[*])']}]
