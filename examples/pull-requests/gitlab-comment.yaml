# Posts the list of failures on a GitLab merge request. This is not a whole file: append it to the .tekton/ci.yaml that "millrace init" writes.
# page: docs/guides/pull-requests.md
    finally:
    - name: comment
      when: [{input: $(tasks.status), operator: in, values: [Failed]}]
      taskSpec:
        steps:
        - name: post
          image: docker.io/library/buildpack-deps:scm
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          env:
          - {name: FAILURES, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['millrace.dev/failures']"}}}
          - {name: PROJECT, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['pipelinesascode.tekton.dev/target-project-id']"}}}
          - {name: NUMBER, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['pipelinesascode.tekton.dev/pull-request']"}}}
          - {name: REPOSITORY, value: "{{ repo_url }}"}
          script: |
            test -n "$NUMBER" || exit 0 # a push, or millrace run
            # The indentation makes a code block, in which GitLab and PAC ignore mentions and commands.
            printf '%s failed:\n\n%s\n' $(context.pipelineRun.name) "$FAILURES" | sed '3,$s/^/    /' |
              curl --silent --show-error --fail --output /dev/null --data-urlencode body@- \
                --header "PRIVATE-TOKEN: $(cat $(workspaces.git-auth.path)/git-provider-token)" \
                "$(echo "$REPOSITORY" | cut -d/ -f1-3)/api/v4/projects/$PROJECT/merge_requests/$NUMBER/notes"
  timeouts: {pipeline: 65m, tasks: 1h}
