# Each alert has a runbook in docs/operate/monitoring.md and tests in hack/tools/manifests.
# That page also explains how to turn runbook_url into a link.
#   critical  runs are not being reconciled, or soon will not be
#   warning   a problem that will not resolve by itself
#   info      a problem with a user's runs or with nodes, not with the controller
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: millrace
  namespace: tekton-pipelines
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/part-of: millrace
spec:
  groups:
  - name: millrace-replicas
    rules:
    - alert: MillraceAbsent
      expr: absent(informer_store_objects{job="millrace"})
      for: 5m
      labels: {severity: critical}
      annotations:
        summary: No Millrace replica is being scraped.
        description: No replica has been scraped for five minutes. Check that the pods are running and that the NetworkPolicy lets Prometheus reach port 9090.
        runbook_url: docs/operate/monitoring.md#millraceabsent
    - alert: MillraceNoLeader
      expr: sum by (namespace) (leader_election_master_status{job="millrace"}) == 0
      for: 2m
      labels: {severity: critical}
      annotations:
        summary: Millrace has no leader, so no run is reconciled.
        description: Replicas in {{ $labels.namespace }} are up, but none has been an active leader for two minutes. Check the millrace-controller Lease, then its holder's log and /readyz.
        runbook_url: docs/operate/monitoring.md#millracenoleader
    - alert: MillraceTwoLeaders
      expr: sum by (namespace) (leader_election_master_status{job="millrace"}) > 1
      for: 2m
      labels: {severity: critical}
      annotations:
        summary: '{{ $value }} Millrace replicas report leadership.'
        description: More than one replica in {{ $labels.namespace }} has reported holding the Lease for two minutes. Check whether two installations are scraped as one, or else delete the pod that does not hold the Lease.
        runbook_url: docs/operate/monitoring.md#millracetwoleaders
    - alert: MillraceNamespacesUnserved
      expr: sum by (namespace) (sharding_share_ratio{job="millrace"}) < 0.999
      for: 5m
      labels: {severity: critical}
      annotations:
        summary: Some namespaces have no shard.
        description: The shards in {{ $labels.namespace }} have covered only {{ $value | humanizePercentage }} of the namespace hash range for five minutes. Check the millrace-shard-* Leases and each replica's log.
        runbook_url: docs/operate/monitoring.md#millracenamespacesunserved
    - alert: MillraceMemoryNearLimit
      expr: process_resident_memory_bytes{job="millrace"} / go_gc_gomemlimit_bytes{job="millrace"} > 0.9
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: '{{ $labels.pod }} uses {{ $value | humanizePercentage }} of its memory limit.'
        description: Near the limit, garbage collection uses more CPU and the process may be OOM-killed. Check the cache size by resource and raise the limit.
        runbook_url: docs/operate/monitoring.md#millracememorynearlimit
  - name: millrace-chain
    rules:
    - alert: MillraceWatchSilent
      expr: informer_last_event_age_seconds{job="millrace"} > 300
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: '{{ $labels.pod }} has received no watch event for {{ $labels.resource }} in {{ $value | humanizeDuration }}.'
        description: A healthy watch receives a bookmark every minute. Check the reflector state on /debug/pipeline and the log for watch errors.
        runbook_url: docs/operate/monitoring.md#millracewatchsilent
    - alert: MillraceListsAgain
      expr: sum by (namespace, pod, resource) (increase(informer_relists_total{job="millrace",cause!="start"}[1h])) > 6
      labels: {severity: warning}
      annotations:
        summary: '{{ $labels.pod }} relisted {{ $labels.resource }} {{ $value | humanize }} times in an hour.'
        description: A relist means that a watch could not resume. Check the cause label of informer_relists_total.
        runbook_url: docs/operate/monitoring.md#millracelistsagain
    - alert: MillraceWatchFails
      expr: sum by (namespace, pod, resource) (increase(informer_failures_total{job="millrace"}[15m])) > 10
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: '{{ $labels.pod }} repeatedly fails to list or watch {{ $labels.resource }}.'
        description: The cache is becoming stale. Check the log for the response; 403 means a missing RBAC permission, and 404 a missing CRD.
        runbook_url: docs/operate/monitoring.md#millracewatchfails
    - alert: MillraceQuarantine
      expr: quarantined_keys{job="millrace"} > 0
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: '{{ $value }} {{ $labels.resource }} are quarantined.'
        description: Their latest versions cannot be cached, and runs that need them wait. Check the log of {{ $labels.pod }} for the names and errors.
        runbook_url: docs/operate/monitoring.md#millracequarantine
    - alert: MillraceIndexFails
      expr: increase(informer_index_failures_total{job="millrace"}[1h]) > 0
      labels: {severity: warning}
      annotations:
        summary: An index function for {{ $labels.resource }} panicked.
        description: An object is cached but missing from that index. Report this bug with the stack from the log of {{ $labels.pod }}.
        runbook_url: docs/operate/monitoring.md#millraceindexfails
    - alert: MillraceCacheLags
      expr: increase(stale_sync_waits_total{job="millrace"}[15m]) > 5
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: The cache of {{ $labels.pod }} lags behind its own writes.
        description: The {{ $labels.controller }} controller waits more than ten seconds for watches to deliver its writes. Check informer_processing_latency_seconds, then the API server and etcd.
        runbook_url: docs/operate/monitoring.md#millracecachelags
  - name: millrace-queue
    rules:
    - alert: MillraceQueueStuck
      expr: |
        min_over_time(workqueue_depth{job="millrace"}[10m]) > 0
        unless on (namespace, pod, name)
        label_replace(sum by (namespace, pod, controller) (rate(controller_runtime_reconcile_total{job="millrace"}[10m])) > 0, "name", "$1", "controller", "(.*)")
      for: 5m
      labels: {severity: critical}
      annotations:
        summary: '{{ $value }} keys are waiting in the {{ $labels.name }} queue, and none is being processed.'
        description: No reconcile has completed for ten minutes. Check /debug/pipeline and /healthz on {{ $labels.pod }}.
        runbook_url: docs/operate/monitoring.md#millracequeuestuck
    - alert: MillraceQueueSlow
      expr: histogram_quantile(0.99, sum by (namespace, name, le) (rate(workqueue_queue_duration_seconds_bucket{job="millrace"}[10m]))) > 10
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: The p99 wait in the {{ $labels.name }} queue exceeds ten seconds.
        description: Keys arrive faster than workers process them. Check worker utilization and reconcile duration.
        runbook_url: docs/operate/monitoring.md#millracequeueslow
    - alert: MillraceWorkersBusy
      expr: avg_over_time(controller_runtime_active_workers{job="millrace"}[15m]) / controller_runtime_max_concurrent_reconciles{job="millrace"} > 0.9
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: Nearly all {{ $labels.controller }} workers have been busy for half an hour.
        description: Queue waits will grow. Before raising --workers, check controller_runtime_reconcile_time_seconds and rest_client_request_duration_seconds for a slow API server.
        runbook_url: docs/operate/monitoring.md#millraceworkersbusy
    - alert: MillraceWorkerStuck
      expr: workqueue_longest_running_processor_seconds{job="millrace"} > 240
      for: 5m
      labels: {severity: critical}
      annotations:
        summary: A {{ $labels.name }} worker has been processing one key for {{ $value | humanizeDuration }}.
        description: The reconcile outlived its three-minute timeout. Save /debug/pprof/goroutine from {{ $labels.pod }}, then delete the pod.
        runbook_url: docs/operate/monitoring.md#millraceworkerstuck
    - alert: MillraceReconcilesFail
      expr: |
        sum by (namespace, controller) (rate(controller_runtime_reconcile_errors_total{job="millrace"}[10m]))
        / sum by (namespace, controller) (rate(controller_runtime_reconcile_total{job="millrace"}[10m])) > 0.2
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: '{{ $value | humanizePercentage }} of {{ $labels.controller }} reconciles fail.'
        description: Failed keys are retried with backoff. Check the log for the error, and /debug/key for an affected key.
        runbook_url: docs/operate/monitoring.md#millracereconcilesfail
    - alert: MillraceKeyPanics
      expr: reconcile_poisoned_keys{job="millrace"} > 0
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: '{{ $value }} {{ $labels.controller }} keys panic on every reconcile.'
        description: Other keys are unaffected. Report this bug with the run's YAML and the stack from the log of {{ $labels.pod }}.
        runbook_url: docs/operate/monitoring.md#millracekeypanics
    - alert: MillraceHotLoop
      expr: reconcile_hot_loop_keys{job="millrace"} > 0
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: '{{ $value }} {{ $labels.controller }} keys are in a hot loop.'
        description: The keys are rate-limited, so others are unaffected. Find them on /debug/pipeline, and their causes on /debug/key.
        runbook_url: docs/operate/monitoring.md#millracehotloop
  - name: millrace-server
    rules:
    - alert: MillraceServerErrors
      expr: |
        sum by (namespace, pod) (rate(rest_client_requests_total{job="millrace",code=~"5..|<error>"}[10m]))
        / sum by (namespace, pod) (rate(rest_client_requests_total{job="millrace"}[10m])) > 0.05
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: '{{ $value | humanizePercentage }} of API requests from {{ $labels.pod }} fail.'
        description: Runs are delayed and will catch up automatically. Check the API server, etcd and the network.
        runbook_url: docs/operate/monitoring.md#millraceservererrors
    - alert: MillraceServerThrottles
      expr: sum by (namespace, pod) (rate(rest_client_requests_total{job="millrace",code="429"}[10m])) > 0.1
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: The API server is throttling {{ $labels.pod }} (429).
        description: API Priority and Fairness is rejecting requests, which delays runs. Check apiserver_flowcontrol_rejected_requests_total by flow schema and reason.
        runbook_url: docs/operate/monitoring.md#millraceserverthrottles
  - name: millrace-webhook
    rules:
    - alert: MillraceNoCertificate
      expr: webhook_certificate_expiry_timestamp_seconds{job="millrace"} == 0
      for: 10m
      labels: {severity: critical}
      annotations:
        summary: '{{ $labels.pod }} has no webhook certificate.'
        description: Admission and v1beta1 conversion are unavailable. Check the millrace-webhook-certs Secret and the pod's log.
        runbook_url: docs/operate/monitoring.md#millracenocertificate
    - alert: MillraceCertificateExpires
      expr: (webhook_certificate_expiry_timestamp_seconds{job="millrace"} > 0) - time() < 86400
      for: 15m
      labels: {severity: critical}
      annotations:
        summary: The webhook certificate of {{ $labels.pod }} expires in {{ $value | humanizeDuration }}.
        description: Renewal is more than a day overdue. Check the pod's log for errors writing the millrace-webhook-certs Secret.
        runbook_url: docs/operate/monitoring.md#millracecertificateexpires
    - alert: MillraceWebhookFails
      expr: |
        sum by (namespace, webhook) (rate(controller_runtime_webhook_requests_total{job="millrace",code!="200"}[10m]))
        / sum by (namespace, webhook) (rate(controller_runtime_webhook_requests_total{job="millrace"}[10m])) > 0.05
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: '{{ $value | humanizePercentage }} of webhook requests to {{ $labels.webhook }} fail.'
        description: The requests were malformed or exceeded a limit; admission denials are not counted. Check the code label and the log.
        runbook_url: docs/operate/monitoring.md#millracewebhookfails
    - alert: MillraceWebhookSlow
      expr: histogram_quantile(0.99, sum by (namespace, webhook, le) (rate(controller_runtime_webhook_latency_seconds_bucket{job="millrace"}[10m]))) > 1
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: The p99 latency of {{ $labels.webhook }} exceeds one second.
        description: Creating a run waits for the webhook, and the API server skips it after five seconds. Check the pods for CPU throttling.
        runbook_url: docs/operate/monitoring.md#millracewebhookslow
    - alert: MillraceWebhookDistrusted
      expr: increase(webhook_tls_handshake_errors_total{job="millrace"}[15m]) > 10
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: TLS handshakes with the webhook on {{ $labels.pod }} are failing.
        description: The API server probably does not trust the certificate. Compare each caBundle with the millrace-webhook-certs Secret, and check whether another controller overwrites it.
        runbook_url: docs/operate/monitoring.md#millracewebhookdistrusted
  - name: millrace-runs
    rules:
    - alert: MillraceSettingInvalid
      expr: settings_invalid{job="millrace"} > 0
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: The key {{ $labels.key }} in ConfigMap {{ $labels.configmap }} is invalid.
        description: The key is unknown, or its value is invalid. Run kubectl get events -A --field-selector reason=InvalidSetting for the fix.
        runbook_url: docs/operate/monitoring.md#millracesettinginvalid
    - alert: MillraceRunsWaitForQuota
      expr: max by (namespace, resource) (quota_waiting_runs{job="millrace"}) > 0
      for: 30m
      labels: {severity: info}
      annotations:
        summary: Some {{ $labels.resource }} have been waiting for a ResourceQuota for 30 minutes.
        description: Each waiting run names the quota in its message. Raise the quota, or delete finished runs and their PVCs.
        runbook_url: docs/operate/monitoring.md#millracerunswaitforquota
    - alert: MillraceEntrypointFallsBack
      expr: sum by (namespace) (increase(taskrun_entrypoint_fallbacks_total{job="millrace"}[1h])) > 0
      labels: {severity: info}
      annotations:
        summary: '{{ $value | humanize }} pods in the last hour could not mount the entrypoint image and were recreated.'
        description: A node's container runtime does not support image volumes. Upgrade it or set --entrypoint-mode=init-container.
        runbook_url: docs/operate/monitoring.md#millraceentrypointfallsback
    - alert: MillraceEtcdFilling
      # Managed clusters hide etcd's metrics, so the quota defaults to etcd's own 2 GiB.
      expr: max(apiserver_storage_size_bytes) / (min(etcd_server_quota_backend_bytes) or vector(2 * 1024 ^ 3)) > 0.7
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: etcd uses {{ $value | humanizePercentage }} of its quota.
        description: A full etcd rejects every write in the cluster. Keep fewer finished runs or pods, and then defragment etcd.
        runbook_url: docs/operate/monitoring.md#millraceetcdfilling
    - alert: MillraceTaskRunsFail
      expr: |
        sum by (namespace) (increase(tekton_pipelines_controller_taskrun_total{job="millrace",status="failed"}[1h]))
        / sum by (namespace) (increase(tekton_pipelines_controller_taskrun_total{job="millrace"}[1h])) > 0.5
        and sum by (namespace) (increase(tekton_pipelines_controller_taskrun_total{job="millrace"}[1h])) > 10
      for: 15m
      labels: {severity: info}
      annotations:
        summary: '{{ $value | humanizePercentage }} of TaskRuns failed in the last hour.'
        description: Check the reasons with kubectl get taskruns -A. If many Tasks are affected, check images, nodes and quotas.
        runbook_url: docs/operate/monitoring.md#millracetaskrunsfail
    - alert: MillracePipelineRunsFail
      expr: |
        sum by (namespace) (increase(tekton_pipelines_controller_pipelinerun_total{job="millrace",status="failed"}[1h]))
        / sum by (namespace) (increase(tekton_pipelines_controller_pipelinerun_total{job="millrace"}[1h])) > 0.5
        and sum by (namespace) (increase(tekton_pipelines_controller_pipelinerun_total{job="millrace"}[1h])) > 10
      for: 15m
      labels: {severity: info}
      annotations:
        summary: '{{ $value | humanizePercentage }} of PipelineRuns failed in the last hour.'
        description: Check the reasons with kubectl get pipelineruns -A, then inspect the failed TaskRuns.
        runbook_url: docs/operate/monitoring.md#millracepipelinerunsfail
  # Tekton's names for the work queue metrics; see docs/operate/migration.md.
  - name: millrace-tekton-names
    rules:
    - {record: kn_workqueue_depth, expr: 'workqueue_depth{job="millrace"}'}
    - {record: kn_workqueue_adds_total, expr: 'workqueue_adds_total{job="millrace"}'}
    - {record: kn_workqueue_retries_total, expr: 'workqueue_retries_total{job="millrace"}'}
    - {record: kn_workqueue_unfinished_work_seconds, expr: 'workqueue_unfinished_work_seconds{job="millrace"}'}
    - {record: kn_workqueue_longest_running_processor_seconds, expr: 'workqueue_longest_running_processor_seconds{job="millrace"}'}
    - {record: kn_workqueue_queue_duration_seconds_bucket, expr: 'workqueue_queue_duration_seconds_bucket{job="millrace"}'}
    - {record: kn_workqueue_queue_duration_seconds_sum, expr: 'workqueue_queue_duration_seconds_sum{job="millrace"}'}
    - {record: kn_workqueue_queue_duration_seconds_count, expr: 'workqueue_queue_duration_seconds_count{job="millrace"}'}
    - {record: kn_workqueue_process_duration_seconds_bucket, expr: 'workqueue_work_duration_seconds_bucket{job="millrace"}'}
    - {record: kn_workqueue_process_duration_seconds_sum, expr: 'workqueue_work_duration_seconds_sum{job="millrace"}'}
    - {record: kn_workqueue_process_duration_seconds_count, expr: 'workqueue_work_duration_seconds_count{job="millrace"}'}
