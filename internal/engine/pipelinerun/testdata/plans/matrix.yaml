kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - name: build
      displayName: "$(params.os) with $(params.browser) and $(params.flag)"
      params: [{name: flag, value: f}]
      matrix:
        params: [{name: os, value: [linux, mac]}, {name: browser, value: [chrome, safari]}]
        include:
        - {name: all, params: [{name: common, value: c}]}
        - {name: "mac of $(params.os)", params: [{name: os, value: mac}, {name: extra, value: e}]}
        - {params: [{name: os, value: bsd}]}
      taskSpec: {params: [{name: os}, {name: browser, default: ""}, {name: flag}, {name: common, default: ""}, {name: extra, default: ""}], results: [{name: url}, {name: sometimes}], steps: [{image: x}]}
    - {name: single, matrix: {params: [{name: os, value: [linux]}]}, taskSpec: {params: [{name: os}], steps: [{image: x}]}}
    - {name: none, matrix: {params: [{name: os, value: []}]}, taskSpec: {params: [{name: os}], steps: [{image: x}]}}
    - name: gather
      params:
      - {name: urls, value: "$(tasks.build.results.url[*])"}
      - {name: count, value: "$(tasks.build.matrix.length) $(tasks.build.matrix.sometimes.length)"}
      taskSpec: {params: [{name: urls, type: array}, {name: count}], steps: [{image: x}]}
    results: [{name: urls, value: "$(tasks.build.results.url[*])"}]
---
kind: Moment
at: 5s
say: four of five have ended
end:
  run-build-0: {reason: Succeeded, results: {url: u0}}
  run-build-1: {reason: Succeeded, results: {url: u1, sometimes: s1}}
  run-build-2: {reason: Succeeded, results: {url: u2}}
  run-build-4: {reason: Succeeded, results: {url: u4}}
---
kind: Moment
at: 6s
say: the last one has
end: {run-build-3: {reason: Succeeded, results: {url: u3}}}
---
kind: Moment
at: 7s
say: all end
end: {run-gather: {reason: Succeeded}, run-single: {reason: Succeeded}}
