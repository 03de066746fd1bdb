apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: signed
  annotations:
    tekton.dev/signature: jVJIHFMxQx6/LmTIokwqDIfekkgEtvpdHYKFHZga92++nhrlLfGbaPUWFsFtWP2gl3K6q8crpFOoCQxJIZWz5drUWvtE4icrDzqd3fX6Mv0uPYG5oANltbPngBiEzNXR09mrJfOs1+khlU9ysz9L+3f3tRrWBkPSXXuXh5K+HopIwqw7QJxTSZTU5vW0j77ze+/lJR/dV2YoeWcVP/m364xf4jJgHkcNc5UpC67qoQudQOSj3qm8XdFKb5hrhWNK3ebQtDJPvq2dFNa87zhMYrsdlfG0Sz4thVX+WBVHMcYXfZPvW3Cz2TUUf9KWmCGqTbKf+LAd1DD+fMlF7j1cgw==
spec:
  params: [{name: p, default: 1}]
  results: [{name: r}]
  steps: [{image: busybox, timeout: 90s, script: echo signed}]
