# Tests for `promtool test rules`. `make lint WHAT=alerts` copies this file next to millrace.rules and runs it.
# Each test spells out the alert's expanded text, so that a change to a template shows up in review.
rule_files: [millrace.rules]
evaluation_interval: 1m
tests:
- name: no replica is scraped from the sixth minute on
  interval: 1m
  input_series:
  - {series: 'informer_store_objects{job="millrace",namespace="tekton-pipelines",pod="a",resource="pods",tier="plain"}', values: '1x5 stale'}
  alert_rule_test:
  - {eval_time: 5m, alertname: MillraceAbsent, exp_alerts: []}
  - {eval_time: 10m, alertname: MillraceAbsent, exp_alerts: []}
  - eval_time: 11m
    alertname: MillraceAbsent
    exp_alerts:
    - exp_labels: {severity: critical, job: millrace}
      exp_annotations:
        summary: No Millrace replica is being scraped.
        description: No replica has been scraped for five minutes. Check that the pods are running and that the NetworkPolicy lets Prometheus reach port 9090.
        runbook_url: docs/operate/monitoring.md#millraceabsent
- name: the leader is killed, and the other takes over within a minute
  interval: 1m
  input_series:
  - {series: 'leader_election_master_status{job="millrace",namespace="tekton-pipelines",pod="a",name="millrace-controller"}', values: '1x5 stale'}
  - {series: 'leader_election_master_status{job="millrace",namespace="tekton-pipelines",pod="b",name="millrace-controller"}', values: '0x6 1x20'}
  alert_rule_test:
  - {eval_time: 7m, alertname: MillraceNoLeader, exp_alerts: []}
  - {eval_time: 20m, alertname: MillraceNoLeader, exp_alerts: []}
  - {eval_time: 20m, alertname: MillraceTwoLeaders, exp_alerts: []}
- name: the leader is killed, and no replica takes over
  interval: 1m
  input_series:
  - {series: 'leader_election_master_status{job="millrace",namespace="tekton-pipelines",pod="a",name="millrace-controller"}', values: '1x5 stale'}
  - {series: 'leader_election_master_status{job="millrace",namespace="tekton-pipelines",pod="b",name="millrace-controller"}', values: '0x20'}
  alert_rule_test:
  - {eval_time: 7m, alertname: MillraceNoLeader, exp_alerts: []}
  - eval_time: 8m
    alertname: MillraceNoLeader
    exp_alerts:
    - exp_labels: {severity: critical, namespace: tekton-pipelines}
      exp_annotations:
        summary: Millrace has no leader, so no run is reconciled.
        description: Replicas in tekton-pipelines are up, but none has been an active leader for two minutes. Check the millrace-controller Lease, then its holder's log and /readyz.
        runbook_url: docs/operate/monitoring.md#millracenoleader
- name: one shard range is reassigned within a minute, and another stays unassigned
  interval: 1m
  input_series:
  - {series: 'sharding_share_ratio{job="millrace",namespace="tekton-pipelines",pod="a"}', values: '1 1 0 0.5x20'}
  - {series: 'sharding_share_ratio{job="millrace",namespace="tekton-pipelines",pod="b"}', values: '0 0 0 0.5x5 stale'}
  alert_rule_test:
  - {eval_time: 8m, alertname: MillraceNamespacesUnserved, exp_alerts: []}
  - {eval_time: 13m, alertname: MillraceNamespacesUnserved, exp_alerts: []}
  - eval_time: 16m
    alertname: MillraceNamespacesUnserved
    exp_alerts:
    - exp_labels: {severity: critical, namespace: tekton-pipelines}
      exp_annotations:
        summary: Some namespaces have no shard.
        description: The shards in tekton-pipelines have covered only 50% of the namespace hash range for five minutes. Check the millrace-shard-* Leases and each replica's log.
        runbook_url: docs/operate/monitoring.md#millracenamespacesunserved
- name: two replicas report leadership
  interval: 1m
  input_series:
  - {series: 'leader_election_master_status{job="millrace",namespace="tekton-pipelines",pod="a",name="millrace-controller"}', values: '1x20'}
  - {series: 'leader_election_master_status{job="millrace",namespace="tekton-pipelines",pod="b",name="millrace-controller"}', values: '0x5 1x20'}
  alert_rule_test:
  - {eval_time: 7m, alertname: MillraceTwoLeaders, exp_alerts: []}
  - eval_time: 8m
    alertname: MillraceTwoLeaders
    exp_alerts:
    - exp_labels: {severity: critical, namespace: tekton-pipelines}
      exp_annotations:
        summary: 2 Millrace replicas report leadership.
        description: More than one replica in tekton-pipelines has reported holding the Lease for two minutes. Check whether two installations are scraped as one, or else delete the pod that does not hold the Lease.
        runbook_url: docs/operate/monitoring.md#millracetwoleaders
- name: one replica is near its limit, another is not
  interval: 1m
  input_series:
  - {series: 'process_resident_memory_bytes{job="millrace",namespace="tekton-pipelines",pod="a"}', values: '470000000x40'}
  - {series: 'go_gc_gomemlimit_bytes{job="millrace",namespace="tekton-pipelines",pod="a"}', values: '512000000x40'}
  - {series: 'process_resident_memory_bytes{job="millrace",namespace="tekton-pipelines",pod="b"}', values: '100000000x40'}
  - {series: 'go_gc_gomemlimit_bytes{job="millrace",namespace="tekton-pipelines",pod="b"}', values: '512000000x40'}
  alert_rule_test:
  - {eval_time: 14m, alertname: MillraceMemoryNearLimit, exp_alerts: []}
  - eval_time: 15m
    alertname: MillraceMemoryNearLimit
    exp_alerts:
    - exp_labels: {severity: warning, job: millrace, namespace: tekton-pipelines, pod: a}
      exp_annotations:
        summary: a uses 91.8% of its memory limit.
        description: Near the limit, garbage collection uses more CPU and the process may be OOM-killed. Check the cache size by resource and raise the limit.
        runbook_url: docs/operate/monitoring.md#millracememorynearlimit
- name: one watch stops receiving events, another receives one each minute
  interval: 1m
  input_series:
  - {series: 'informer_last_event_age_seconds{job="millrace",namespace="tekton-pipelines",pod="a",resource="pods"}', values: '0+60x30'}
  - {series: 'informer_last_event_age_seconds{job="millrace",namespace="tekton-pipelines",pod="a",resource="tasks"}', values: '30x30'}
  alert_rule_test:
  - {eval_time: 10m, alertname: MillraceWatchSilent, exp_alerts: []}
  - eval_time: 11m
    alertname: MillraceWatchSilent
    exp_alerts:
    - exp_labels: {severity: warning, job: millrace, namespace: tekton-pipelines, pod: a, resource: pods}
      exp_annotations:
        summary: a has received no watch event for pods in 11m 0s.
        description: A healthy watch receives a bookmark every minute. Check the reflector state on /debug/pipeline and the log for watch errors.
        runbook_url: docs/operate/monitoring.md#millracewatchsilent
- name: occasional relists and many initial lists
  interval: 1m
  input_series:
  - {series: 'informer_relists_total{job="millrace",namespace="tekton-pipelines",pod="a",resource="pods",cause="expired"}', values: '0x20 1x20 2x40'}
  - {series: 'informer_relists_total{job="millrace",namespace="tekton-pipelines",pod="a",resource="pods",cause="start"}', values: '0+1x80'}
  alert_rule_test:
  - {eval_time: 80m, alertname: MillraceListsAgain, exp_alerts: []}
- name: a list every five minutes
  interval: 1m
  input_series:
  - {series: 'informer_relists_total{job="millrace",namespace="tekton-pipelines",pod="a",resource="pods",cause="expired"}', values: '0x4 1x4 2x4 3x4 4x4 5x4 6x4 7x4 8x4 9x4 10x4 11x4 12x4 13x4 14x4'}
  alert_rule_test:
  - {eval_time: 30m, alertname: MillraceListsAgain, exp_alerts: []}
  - eval_time: 70m
    alertname: MillraceListsAgain
    exp_alerts:
    - exp_labels: {severity: warning, namespace: tekton-pipelines, pod: a, resource: pods}
      exp_annotations:
        summary: a relisted pods 12.2 times in an hour.
        description: A relist means that a watch could not resume. Check the cause label of informer_relists_total.
        runbook_url: docs/operate/monitoring.md#millracelistsagain
- name: an RBAC permission is missing
  interval: 1m
  input_series:
  - {series: 'informer_failures_total{job="millrace",namespace="tekton-pipelines",pod="a",resource="pods",state="watch-listing"}', values: '0+2x60'}
  alert_rule_test:
  - {eval_time: 15m, alertname: MillraceWatchFails, exp_alerts: []}
  - eval_time: 40m
    alertname: MillraceWatchFails
    exp_alerts:
    - exp_labels: {severity: warning, namespace: tekton-pipelines, pod: a, resource: pods}
      exp_annotations:
        summary: a repeatedly fails to list or watch pods.
        description: The cache is becoming stale. Check the log for the response; 403 means a missing RBAC permission, and 404 a missing CRD.
        runbook_url: docs/operate/monitoring.md#millracewatchfails
- name: a server restarts
  interval: 1m
  input_series:
  - {series: 'informer_failures_total{job="millrace",namespace="tekton-pipelines",pod="a",resource="pods",state="watching"}', values: '0x5 4x60'}
  alert_rule_test:
  - {eval_time: 20m, alertname: MillraceWatchFails, exp_alerts: []}
  - {eval_time: 40m, alertname: MillraceWatchFails, exp_alerts: []}
- name: an object is quarantined and then recovers
  interval: 1m
  input_series:
  - {series: 'quarantined_keys{job="millrace",namespace="tekton-pipelines",pod="a",resource="pods"}', values: '0x2 1x20 0x20'}
  alert_rule_test:
  - {eval_time: 16m, alertname: MillraceQuarantine, exp_alerts: []}
  - eval_time: 18m
    alertname: MillraceQuarantine
    exp_alerts:
    - exp_labels: {severity: warning, job: millrace, namespace: tekton-pipelines, pod: a, resource: pods}
      exp_annotations:
        summary: 1 pods are quarantined.
        description: Their latest versions cannot be cached, and runs that need them wait. Check the log of a for the names and errors.
        runbook_url: docs/operate/monitoring.md#millracequarantine
  - {eval_time: 30m, alertname: MillraceQuarantine, exp_alerts: []}
- name: an index function panics once
  interval: 1m
  input_series:
  - {series: 'informer_index_failures_total{job="millrace",namespace="tekton-pipelines",pod="a",resource="pods"}', values: '0x10 1x100'}
  alert_rule_test:
  - {eval_time: 9m, alertname: MillraceIndexFails, exp_alerts: []}
  - eval_time: 12m
    alertname: MillraceIndexFails
    exp_alerts:
    - exp_labels: {severity: warning, job: millrace, namespace: tekton-pipelines, pod: a, resource: pods}
      exp_annotations:
        summary: An index function for pods panicked.
        description: An object is cached but missing from that index. Report this bug with the stack from the log of a.
        runbook_url: docs/operate/monitoring.md#millraceindexfails
  - {eval_time: 90m, alertname: MillraceIndexFails, exp_alerts: []}
- name: the cache lags all the time
  interval: 1m
  input_series:
  - {series: 'stale_sync_waits_total{job="millrace",namespace="tekton-pipelines",pod="a",controller="taskrun"}', values: '0+1x60'}
  alert_rule_test:
  - {eval_time: 15m, alertname: MillraceCacheLags, exp_alerts: []}
  - eval_time: 40m
    alertname: MillraceCacheLags
    exp_alerts:
    - exp_labels: {severity: warning, job: millrace, namespace: tekton-pipelines, pod: a, controller: taskrun}
      exp_annotations:
        summary: The cache of a lags behind its own writes.
        description: The taskrun controller waits more than ten seconds for watches to deliver its writes. Check informer_processing_latency_seconds, then the API server and etcd.
        runbook_url: docs/operate/monitoring.md#millracecachelags
- name: the cache lags for a minute
  interval: 1m
  input_series:
  - {series: 'stale_sync_waits_total{job="millrace",namespace="tekton-pipelines",pod="a",controller="taskrun"}', values: '0x5 9x60'}
  alert_rule_test:
  - {eval_time: 19m, alertname: MillraceCacheLags, exp_alerts: []}
  - {eval_time: 40m, alertname: MillraceCacheLags, exp_alerts: []}
- name: keys wait, and no reconcile completes
  interval: 1m
  input_series:
  - {series: 'workqueue_depth{job="millrace",namespace="tekton-pipelines",pod="a",name="taskrun"}', values: '3x60'}
  - {series: 'controller_runtime_reconcile_total{job="millrace",namespace="tekton-pipelines",pod="a",controller="taskrun",result="success"}', values: '0+10x10 100x50'}
  alert_rule_test:
  - {eval_time: 20m, alertname: MillraceQueueStuck, exp_alerts: []}
  - eval_time: 30m
    alertname: MillraceQueueStuck
    exp_alerts:
    - exp_labels: {severity: critical, job: millrace, namespace: tekton-pipelines, pod: a, name: taskrun}
      exp_annotations:
        summary: 3 keys are waiting in the taskrun queue, and none is being processed.
        description: No reconcile has completed for ten minutes. Check /debug/pipeline and /healthz on a.
        runbook_url: docs/operate/monitoring.md#millracequeuestuck
- name: keys wait, and reconciles complete
  interval: 1m
  input_series:
  - {series: 'workqueue_depth{job="millrace",namespace="tekton-pipelines",pod="a",name="taskrun"}', values: '3x60'}
  - {series: 'controller_runtime_reconcile_total{job="millrace",namespace="tekton-pipelines",pod="a",controller="taskrun",result="success"}', values: '0+10x60'}
  alert_rule_test:
  - {eval_time: 30m, alertname: MillraceQueueStuck, exp_alerts: []}
- name: another controller's queue is stuck
  interval: 1m
  input_series:
  - {series: 'workqueue_depth{job="other",namespace="tekton-pipelines",pod="a",name="taskrun"}', values: '3x60'}
  alert_rule_test:
  - {eval_time: 30m, alertname: MillraceQueueStuck, exp_alerts: []}
- name: one key in fifty waits long
  interval: 1m
  input_series:
  - {series: 'workqueue_queue_duration_seconds_bucket{job="millrace",namespace="tekton-pipelines",pod="a",name="taskrun",le="10"}', values: '0+49x60'}
  - {series: 'workqueue_queue_duration_seconds_bucket{job="millrace",namespace="tekton-pipelines",pod="a",name="taskrun",le="100"}', values: '0+50x60'}
  - {series: 'workqueue_queue_duration_seconds_bucket{job="millrace",namespace="tekton-pipelines",pod="a",name="taskrun",le="+Inf"}', values: '0+50x60'}
  alert_rule_test:
  - {eval_time: 10m, alertname: MillraceQueueSlow, exp_alerts: []}
  - eval_time: 30m
    alertname: MillraceQueueSlow
    exp_alerts:
    - exp_labels: {severity: warning, namespace: tekton-pipelines, name: taskrun}
      exp_annotations:
        summary: The p99 wait in the taskrun queue exceeds ten seconds.
        description: Keys arrive faster than workers process them. Check worker utilization and reconcile duration.
        runbook_url: docs/operate/monitoring.md#millracequeueslow
- name: no key waits long
  interval: 1m
  input_series:
  - {series: 'workqueue_queue_duration_seconds_bucket{job="millrace",namespace="tekton-pipelines",pod="a",name="taskrun",le="10"}', values: '0+50x60'}
  - {series: 'workqueue_queue_duration_seconds_bucket{job="millrace",namespace="tekton-pipelines",pod="a",name="taskrun",le="100"}', values: '0+50x60'}
  - {series: 'workqueue_queue_duration_seconds_bucket{job="millrace",namespace="tekton-pipelines",pod="a",name="taskrun",le="+Inf"}', values: '0+50x60'}
  alert_rule_test:
  - {eval_time: 30m, alertname: MillraceQueueSlow, exp_alerts: []}
- name: all workers are busy
  interval: 1m
  input_series:
  - {series: 'controller_runtime_max_concurrent_reconciles{job="millrace",namespace="tekton-pipelines",pod="a",controller="taskrun"}', values: '16x60'}
  - {series: 'controller_runtime_active_workers{job="millrace",namespace="tekton-pipelines",pod="a",controller="taskrun"}', values: '16x60'}
  alert_rule_test:
  - {eval_time: 14m, alertname: MillraceWorkersBusy, exp_alerts: []}
  - eval_time: 31m
    alertname: MillraceWorkersBusy
    exp_alerts:
    - exp_labels: {severity: warning, job: millrace, namespace: tekton-pipelines, pod: a, controller: taskrun}
      exp_annotations:
        summary: Nearly all taskrun workers have been busy for half an hour.
        description: Queue waits will grow. Before raising --workers, check controller_runtime_reconcile_time_seconds and rest_client_request_duration_seconds for a slow API server.
        runbook_url: docs/operate/monitoring.md#millraceworkersbusy
- name: half of the workers are busy
  interval: 1m
  input_series:
  - {series: 'controller_runtime_max_concurrent_reconciles{job="millrace",namespace="tekton-pipelines",pod="a",controller="taskrun"}', values: '16x60'}
  - {series: 'controller_runtime_active_workers{job="millrace",namespace="tekton-pipelines",pod="a",controller="taskrun"}', values: '8x60'}
  alert_rule_test:
  - {eval_time: 40m, alertname: MillraceWorkersBusy, exp_alerts: []}
- name: a reconcile never returns
  interval: 1m
  input_series:
  - {series: 'workqueue_longest_running_processor_seconds{job="millrace",namespace="tekton-pipelines",pod="a",name="taskrun"}', values: '0+60x30'}
  - {series: 'workqueue_longest_running_processor_seconds{job="millrace",namespace="tekton-pipelines",pod="a",name="pipelinerun"}', values: '170x30'}
  alert_rule_test:
  - {eval_time: 9m, alertname: MillraceWorkerStuck, exp_alerts: []}
  - eval_time: 10m
    alertname: MillraceWorkerStuck
    exp_alerts:
    - exp_labels: {severity: critical, job: millrace, namespace: tekton-pipelines, pod: a, name: taskrun}
      exp_annotations:
        summary: A taskrun worker has been processing one key for 10m 0s.
        description: The reconcile outlived its three-minute timeout. Save /debug/pprof/goroutine from a, then delete the pod.
        runbook_url: docs/operate/monitoring.md#millraceworkerstuck
- name: a third of the reconciles fail
  interval: 1m
  input_series:
  - {series: 'controller_runtime_reconcile_total{job="millrace",namespace="tekton-pipelines",pod="a",controller="taskrun",result="success"}', values: '0+2x60'}
  - {series: 'controller_runtime_reconcile_total{job="millrace",namespace="tekton-pipelines",pod="a",controller="taskrun",result="error"}', values: '0+1x60'}
  - {series: 'controller_runtime_reconcile_errors_total{job="millrace",namespace="tekton-pipelines",pod="a",controller="taskrun"}', values: '0+1x60'}
  alert_rule_test:
  - {eval_time: 15m, alertname: MillraceReconcilesFail, exp_alerts: []}
  - eval_time: 30m
    alertname: MillraceReconcilesFail
    exp_alerts:
    - exp_labels: {severity: warning, namespace: tekton-pipelines, controller: taskrun}
      exp_annotations:
        summary: 33.33% of taskrun reconciles fail.
        description: Failed keys are retried with backoff. Check the log for the error, and /debug/key for an affected key.
        runbook_url: docs/operate/monitoring.md#millracereconcilesfail
- name: one reconcile in ten fails
  interval: 1m
  input_series:
  - {series: 'controller_runtime_reconcile_total{job="millrace",namespace="tekton-pipelines",pod="a",controller="taskrun",result="success"}', values: '0+9x60'}
  - {series: 'controller_runtime_reconcile_total{job="millrace",namespace="tekton-pipelines",pod="a",controller="taskrun",result="error"}', values: '0+1x60'}
  - {series: 'controller_runtime_reconcile_errors_total{job="millrace",namespace="tekton-pipelines",pod="a",controller="taskrun"}', values: '0+1x60'}
  alert_rule_test:
  - {eval_time: 30m, alertname: MillraceReconcilesFail, exp_alerts: []}
- name: nothing is reconciled
  interval: 1m
  input_series:
  - {series: 'controller_runtime_reconcile_total{job="millrace",namespace="tekton-pipelines",pod="a",controller="taskrun",result="success"}', values: '5x60'}
  - {series: 'controller_runtime_reconcile_errors_total{job="millrace",namespace="tekton-pipelines",pod="a",controller="taskrun"}', values: '1x60'}
  alert_rule_test:
  - {eval_time: 30m, alertname: MillraceReconcilesFail, exp_alerts: []}
- name: a key panics
  interval: 1m
  input_series:
  - {series: 'reconcile_poisoned_keys{job="millrace",namespace="tekton-pipelines",pod="a",controller="taskrun"}', values: '0x2 1x60'}
  - {series: 'reconcile_poisoned_keys{job="millrace",namespace="tekton-pipelines",pod="a",controller="pipelinerun"}', values: '0x60'}
  alert_rule_test:
  - {eval_time: 7m, alertname: MillraceKeyPanics, exp_alerts: []}
  - eval_time: 8m
    alertname: MillraceKeyPanics
    exp_alerts:
    - exp_labels: {severity: warning, job: millrace, namespace: tekton-pipelines, pod: a, controller: taskrun}
      exp_annotations:
        summary: 1 taskrun keys panic on every reconcile.
        description: Other keys are unaffected. Report this bug with the run's YAML and the stack from the log of a.
        runbook_url: docs/operate/monitoring.md#millracekeypanics
- name: a key is in a hot loop
  interval: 1m
  input_series:
  - {series: 'reconcile_hot_loop_keys{job="millrace",namespace="tekton-pipelines",pod="a",controller="taskrun"}', values: '0x2 1x60'}
  - {series: 'reconcile_hot_loop_keys{job="millrace",namespace="tekton-pipelines",pod="a",controller="pipelinerun"}', values: '0x60'}
  alert_rule_test:
  - {eval_time: 17m, alertname: MillraceHotLoop, exp_alerts: []}
  - eval_time: 18m
    alertname: MillraceHotLoop
    exp_alerts:
    - exp_labels: {severity: warning, job: millrace, namespace: tekton-pipelines, pod: a, controller: taskrun}
      exp_annotations:
        summary: 1 taskrun keys are in a hot loop.
        description: The keys are rate-limited, so others are unaffected. Find them on /debug/pipeline, and their causes on /debug/key.
        runbook_url: docs/operate/monitoring.md#millracehotloop
- name: one request in ten has no answer
  interval: 1m
  input_series:
  - {series: 'rest_client_requests_total{job="millrace",namespace="tekton-pipelines",pod="a",host="s",method="GET",code="200"}', values: '0+9x60'}
  - {series: 'rest_client_requests_total{job="millrace",namespace="tekton-pipelines",pod="a",host="s",method="GET",code="<error>"}', values: '0+1x60'}
  alert_rule_test:
  - {eval_time: 5m, alertname: MillraceServerErrors, exp_alerts: []}
  - eval_time: 30m
    alertname: MillraceServerErrors
    exp_alerts:
    - exp_labels: {severity: warning, namespace: tekton-pipelines, pod: a}
      exp_annotations:
        summary: 10% of API requests from a fail.
        description: Runs are delayed and will catch up automatically. Check the API server, etcd and the network.
        runbook_url: docs/operate/monitoring.md#millraceservererrors
- name: objects are not found, and versions conflict
  interval: 1m
  input_series:
  - {series: 'rest_client_requests_total{job="millrace",namespace="tekton-pipelines",pod="a",host="s",method="GET",code="200"}', values: '0+9x60'}
  - {series: 'rest_client_requests_total{job="millrace",namespace="tekton-pipelines",pod="a",host="s",method="GET",code="404"}', values: '0+5x60'}
  - {series: 'rest_client_requests_total{job="millrace",namespace="tekton-pipelines",pod="a",host="s",method="GET",code="409"}', values: '0+5x60'}
  - {series: 'rest_client_requests_total{job="millrace",namespace="tekton-pipelines",pod="a",host="s",method="GET",code="429"}', values: '0+1x60'}
  alert_rule_test:
  - {eval_time: 30m, alertname: MillraceServerErrors, exp_alerts: []}
  - {eval_time: 30m, alertname: MillraceServerThrottles, exp_alerts: []}
- name: requests are throttled
  interval: 1m
  input_series:
  - {series: 'rest_client_requests_total{job="millrace",namespace="tekton-pipelines",pod="a",host="s",method="GET",code="200"}', values: '0+90x60'}
  - {series: 'rest_client_requests_total{job="millrace",namespace="tekton-pipelines",pod="a",host="s",method="GET",code="429"}', values: '0+30x60'}
  alert_rule_test:
  - {eval_time: 10m, alertname: MillraceServerThrottles, exp_alerts: []}
  - eval_time: 30m
    alertname: MillraceServerThrottles
    exp_alerts:
    - exp_labels: {severity: warning, namespace: tekton-pipelines, pod: a}
      exp_annotations:
        summary: The API server is throttling a (429).
        description: API Priority and Fairness is rejecting requests, which delays runs. Check apiserver_flowcontrol_rejected_requests_total by flow schema and reason.
        runbook_url: docs/operate/monitoring.md#millraceserverthrottles
- name: there is no certificate
  interval: 1m
  input_series:
  - {series: 'webhook_certificate_expiry_timestamp_seconds{job="millrace",namespace="tekton-pipelines",pod="a"}', values: '0x30'}
  alert_rule_test:
  - {eval_time: 9m, alertname: MillraceNoCertificate, exp_alerts: []}
  - eval_time: 10m
    alertname: MillraceNoCertificate
    exp_alerts:
    - exp_labels: {severity: critical, job: millrace, namespace: tekton-pipelines, pod: a}
      exp_annotations:
        summary: a has no webhook certificate.
        description: Admission and v1beta1 conversion are unavailable. Check the millrace-webhook-certs Secret and the pod's log.
        runbook_url: docs/operate/monitoring.md#millracenocertificate
  - {eval_time: 30m, alertname: MillraceCertificateExpires, exp_alerts: []}
- name: a certificate is not replaced
  interval: 1m
  input_series:
  - {series: 'webhook_certificate_expiry_timestamp_seconds{job="millrace",namespace="tekton-pipelines",pod="a"}', values: '90000x80'}
  alert_rule_test:
  - {eval_time: 70m, alertname: MillraceCertificateExpires, exp_alerts: []}
  - eval_time: 76m
    alertname: MillraceCertificateExpires
    exp_alerts:
    - exp_labels: {severity: critical, job: millrace, namespace: tekton-pipelines, pod: a}
      exp_annotations:
        summary: The webhook certificate of a expires in 23h 44m 0s.
        description: Renewal is more than a day overdue. Check the pod's log for errors writing the millrace-webhook-certs Secret.
        runbook_url: docs/operate/monitoring.md#millracecertificateexpires
  - {eval_time: 76m, alertname: MillraceNoCertificate, exp_alerts: []}
- name: a certificate is replaced in time
  interval: 1m
  input_series:
  - {series: 'webhook_certificate_expiry_timestamp_seconds{job="millrace",namespace="tekton-pipelines",pod="a"}', values: '604800x80'}
  alert_rule_test:
  - {eval_time: 80m, alertname: MillraceCertificateExpires, exp_alerts: []}
- name: one review in ten cannot be read
  interval: 1m
  input_series:
  - {series: 'controller_runtime_webhook_requests_total{job="millrace",namespace="tekton-pipelines",pod="a",webhook="/validate",code="200"}', values: '0+9x60'}
  - {series: 'controller_runtime_webhook_requests_total{job="millrace",namespace="tekton-pipelines",pod="a",webhook="/validate",code="400"}', values: '0+1x60'}
  alert_rule_test:
  - {eval_time: 5m, alertname: MillraceWebhookFails, exp_alerts: []}
  - eval_time: 30m
    alertname: MillraceWebhookFails
    exp_alerts:
    - exp_labels: {severity: warning, namespace: tekton-pipelines, webhook: /validate}
      exp_annotations:
        summary: 10% of webhook requests to /validate fail.
        description: The requests were malformed or exceeded a limit; admission denials are not counted. Check the code label and the log.
        runbook_url: docs/operate/monitoring.md#millracewebhookfails
- name: all reviews are answered
  interval: 1m
  input_series:
  - {series: 'controller_runtime_webhook_requests_total{job="millrace",namespace="tekton-pipelines",pod="a",webhook="/validate",code="200"}', values: '0+9x60'}
  alert_rule_test:
  - {eval_time: 30m, alertname: MillraceWebhookFails, exp_alerts: []}
- name: one review in fifty is slow
  interval: 1m
  input_series:
  - {series: 'controller_runtime_webhook_latency_seconds_bucket{job="millrace",namespace="tekton-pipelines",pod="a",webhook="/validate",le="1"}', values: '0+49x60'}
  - {series: 'controller_runtime_webhook_latency_seconds_bucket{job="millrace",namespace="tekton-pipelines",pod="a",webhook="/validate",le="2.5"}', values: '0+50x60'}
  - {series: 'controller_runtime_webhook_latency_seconds_bucket{job="millrace",namespace="tekton-pipelines",pod="a",webhook="/validate",le="+Inf"}', values: '0+50x60'}
  alert_rule_test:
  - {eval_time: 10m, alertname: MillraceWebhookSlow, exp_alerts: []}
  - eval_time: 30m
    alertname: MillraceWebhookSlow
    exp_alerts:
    - exp_labels: {severity: warning, namespace: tekton-pipelines, webhook: /validate}
      exp_annotations:
        summary: The p99 latency of /validate exceeds one second.
        description: Creating a run waits for the webhook, and the API server skips it after five seconds. Check the pods for CPU throttling.
        runbook_url: docs/operate/monitoring.md#millracewebhookslow
- name: no review is slow
  interval: 1m
  input_series:
  - {series: 'controller_runtime_webhook_latency_seconds_bucket{job="millrace",namespace="tekton-pipelines",pod="a",webhook="/validate",le="1"}', values: '0+50x60'}
  - {series: 'controller_runtime_webhook_latency_seconds_bucket{job="millrace",namespace="tekton-pipelines",pod="a",webhook="/validate",le="2.5"}', values: '0+50x60'}
  - {series: 'controller_runtime_webhook_latency_seconds_bucket{job="millrace",namespace="tekton-pipelines",pod="a",webhook="/validate",le="+Inf"}', values: '0+50x60'}
  alert_rule_test:
  - {eval_time: 30m, alertname: MillraceWebhookSlow, exp_alerts: []}
- name: the API server does not trust the certificate
  interval: 1m
  input_series:
  - {series: 'webhook_tls_handshake_errors_total{job="millrace",namespace="tekton-pipelines",pod="a"}', values: '0+3x60'}
  alert_rule_test:
  - {eval_time: 15m, alertname: MillraceWebhookDistrusted, exp_alerts: []}
  - eval_time: 40m
    alertname: MillraceWebhookDistrusted
    exp_alerts:
    - exp_labels: {severity: warning, job: millrace, namespace: tekton-pipelines, pod: a}
      exp_annotations:
        summary: TLS handshakes with the webhook on a are failing.
        description: The API server probably does not trust the certificate. Compare each caBundle with the millrace-webhook-certs Secret, and check whether another controller overwrites it.
        runbook_url: docs/operate/monitoring.md#millracewebhookdistrusted
- name: a port scan causes a few handshake errors
  interval: 1m
  input_series:
  - {series: 'webhook_tls_handshake_errors_total{job="millrace",namespace="tekton-pipelines",pod="a"}', values: '0x5 20x60'}
  alert_rule_test:
  - {eval_time: 19m, alertname: MillraceWebhookDistrusted, exp_alerts: []}
  - {eval_time: 40m, alertname: MillraceWebhookDistrusted, exp_alerts: []}
- name: a setting is wrong, and is corrected
  interval: 1m
  input_series:
  - {series: 'settings_invalid{job="millrace",namespace="tekton-pipelines",pod="a",configmap="config-defaults",key="default-timeout-minutes"}', values: '_x2 1x10 stale'}
  alert_rule_test:
  - {eval_time: 6m, alertname: MillraceSettingInvalid, exp_alerts: []}
  - eval_time: 8m
    alertname: MillraceSettingInvalid
    exp_alerts:
    - exp_labels: {severity: warning, job: millrace, namespace: tekton-pipelines, pod: a, configmap: config-defaults, key: default-timeout-minutes}
      exp_annotations:
        summary: The key default-timeout-minutes in ConfigMap config-defaults is invalid.
        description: The key is unknown, or its value is invalid. Run kubectl get events -A --field-selector reason=InvalidSetting for the fix.
        runbook_url: docs/operate/monitoring.md#millracesettinginvalid
  - {eval_time: 15m, alertname: MillraceSettingInvalid, exp_alerts: []}
- name: runs wait for a quota
  interval: 1m
  input_series:
  - {series: 'quota_waiting_runs{job="millrace",namespace="tekton-pipelines",pod="a",resource="pipelineruns"}', values: '2x40 0x10'}
  - {series: 'quota_waiting_runs{job="millrace",namespace="tekton-pipelines",pod="a",resource="taskruns"}', values: '5x20 0x30'}
  alert_rule_test:
  - {eval_time: 29m, alertname: MillraceRunsWaitForQuota, exp_alerts: []}
  - eval_time: 35m
    alertname: MillraceRunsWaitForQuota
    exp_alerts:
    - exp_labels: {severity: info, namespace: tekton-pipelines, resource: pipelineruns}
      exp_annotations:
        summary: Some pipelineruns have been waiting for a ResourceQuota for 30 minutes.
        description: Each waiting run names the quota in its message. Raise the quota, or delete finished runs and their PVCs.
        runbook_url: docs/operate/monitoring.md#millracerunswaitforquota
  - {eval_time: 45m, alertname: MillraceRunsWaitForQuota, exp_alerts: []}
- name: a node has no image volumes
  interval: 1m
  input_series:
  - {series: 'taskrun_entrypoint_fallbacks_total{job="millrace",namespace="tekton-pipelines",pod="a"}', values: '0x10 3x100'}
  alert_rule_test:
  - {eval_time: 9m, alertname: MillraceEntrypointFallsBack, exp_alerts: []}
  - eval_time: 12m
    alertname: MillraceEntrypointFallsBack
    exp_alerts:
    - exp_labels: {severity: info, namespace: tekton-pipelines}
      exp_annotations:
        summary: 3 pods in the last hour could not mount the entrypoint image and were recreated.
        description: A node's container runtime does not support image volumes. Upgrade it or set --entrypoint-mode=init-container.
        runbook_url: docs/operate/monitoring.md#millraceentrypointfallsback
  - {eval_time: 90m, alertname: MillraceEntrypointFallsBack, exp_alerts: []}
- name: three of four TaskRuns fail
  interval: 1m
  input_series:
  - {series: 'tekton_pipelines_controller_taskrun_total{job="millrace",namespace="tekton-pipelines",pod="a",status="success"}', values: '0+1x120'}
  - {series: 'tekton_pipelines_controller_taskrun_total{job="millrace",namespace="tekton-pipelines",pod="a",status="failed"}', values: '0+3x120'}
  - {series: 'tekton_pipelines_controller_taskrun_total{job="millrace",namespace="tekton-pipelines",pod="a",status="cancelled"}', values: '0x120'}
  alert_rule_test:
  - {eval_time: 10m, alertname: MillraceTaskRunsFail, exp_alerts: []}
  - eval_time: 60m
    alertname: MillraceTaskRunsFail
    exp_alerts:
    - exp_labels: {severity: info, namespace: tekton-pipelines}
      exp_annotations:
        summary: 75% of TaskRuns failed in the last hour.
        description: Check the reasons with kubectl get taskruns -A. If many Tasks are affected, check images, nodes and quotas.
        runbook_url: docs/operate/monitoring.md#millracetaskrunsfail
- name: two TaskRuns of two fail
  interval: 1m
  input_series:
  - {series: 'tekton_pipelines_controller_taskrun_total{job="millrace",namespace="tekton-pipelines",pod="a",status="success"}', values: '0x120'}
  - {series: 'tekton_pipelines_controller_taskrun_total{job="millrace",namespace="tekton-pipelines",pod="a",status="failed"}', values: '0x10 1x10 2x100'}
  - {series: 'tekton_pipelines_controller_taskrun_total{job="millrace",namespace="tekton-pipelines",pod="a",status="cancelled"}', values: '0x120'}
  alert_rule_test:
  - {eval_time: 60m, alertname: MillraceTaskRunsFail, exp_alerts: []}
- name: three of four PipelineRuns fail
  interval: 1m
  input_series:
  - {series: 'tekton_pipelines_controller_pipelinerun_total{job="millrace",namespace="tekton-pipelines",pod="a",status="success"}', values: '0+1x120'}
  - {series: 'tekton_pipelines_controller_pipelinerun_total{job="millrace",namespace="tekton-pipelines",pod="a",status="failed"}', values: '0+3x120'}
  - {series: 'tekton_pipelines_controller_pipelinerun_total{job="millrace",namespace="tekton-pipelines",pod="a",status="cancelled"}', values: '0x120'}
  alert_rule_test:
  - {eval_time: 10m, alertname: MillracePipelineRunsFail, exp_alerts: []}
  - eval_time: 60m
    alertname: MillracePipelineRunsFail
    exp_alerts:
    - exp_labels: {severity: info, namespace: tekton-pipelines}
      exp_annotations:
        summary: 75% of PipelineRuns failed in the last hour.
        description: Check the reasons with kubectl get pipelineruns -A, then inspect the failed TaskRuns.
        runbook_url: docs/operate/monitoring.md#millracepipelinerunsfail
- name: two PipelineRuns of two fail
  interval: 1m
  input_series:
  - {series: 'tekton_pipelines_controller_pipelinerun_total{job="millrace",namespace="tekton-pipelines",pod="a",status="success"}', values: '0x120'}
  - {series: 'tekton_pipelines_controller_pipelinerun_total{job="millrace",namespace="tekton-pipelines",pod="a",status="failed"}', values: '0x10 1x10 2x100'}
  - {series: 'tekton_pipelines_controller_pipelinerun_total{job="millrace",namespace="tekton-pipelines",pod="a",status="cancelled"}', values: '0x120'}
  alert_rule_test:
  - {eval_time: 60m, alertname: MillracePipelineRunsFail, exp_alerts: []}
- name: metrics recorded under Tekton's names keep their values and labels
  interval: 1m
  input_series:
  - {series: 'workqueue_depth{job="millrace",name="taskrun"}', values: '7x5'}
  - {series: 'workqueue_depth{job="other",name="taskrun"}', values: '9x5'}
  - {series: 'workqueue_work_duration_seconds_bucket{job="millrace",name="pipelinerun",le="+Inf"}', values: '3x5'}
  promql_expr_test:
  - expr: '{__name__=~"kn_workqueue_.+"}'
    eval_time: 3m
    exp_samples:
    - {labels: 'kn_workqueue_depth{job="millrace",name="taskrun"}', value: 7}
    - {labels: 'kn_workqueue_process_duration_seconds_bucket{job="millrace",name="pipelinerun",le="+Inf"}', value: 3}
- name: etcd grows, and its quota becomes known later
  interval: 1m
  input_series:
  - {series: 'apiserver_storage_size_bytes{job="apiserver",storage_cluster_id="etcd-0"}', values: '1000000000x9 1610612736x30'}
  - {series: 'etcd_server_quota_backend_bytes{job="etcd"}', values: '_x20 8589934592x20'}
  alert_rule_test:
  - {eval_time: 9m, alertname: MillraceEtcdFilling, exp_alerts: []}
  - eval_time: 16m
    alertname: MillraceEtcdFilling
    exp_alerts:
    - exp_labels: {severity: warning}
      exp_annotations:
        summary: etcd uses 75% of its quota.
        description: A full etcd rejects every write in the cluster. Keep fewer finished runs or pods, and then defragment etcd.
        runbook_url: docs/operate/monitoring.md#millraceetcdfilling
  - {eval_time: 25m, alertname: MillraceEtcdFilling, exp_alerts: []}
