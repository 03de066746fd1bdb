# expect: Succeeded=False reason=CouldntGetPipeline message="nobody-made-this"
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {generateName: pipeline-missing-}
spec: {pipelineRef: {name: nobody-made-this}}
