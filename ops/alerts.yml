# Alerts for GoMQ. docs/operating/monitoring.md says what to do for each.
# The brokers of one cluster share a scrape job of any name. It is known by its gomq_build_info of the last week.
# The broker lists its own alerts by the same rules, and a test compares the two.
groups:
  - name: gomq
    rules:
      - alert: GomqNoLeader
        # The last line: no broker has ever answered, or service discovery finds none.
        expr: |
          sum by (job) (gomq_cluster_role == bool 2) == 0
          or (sum by (job) (up) == 0 and on (job) last_over_time(gomq_build_info[7d]))
          or on () absent(gomq_build_info)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No broker of {{ or $labels.job "any job" }} serves clients.
          runbook: docs/operating/monitoring.md#gomqnoleader

      - alert: GomqNothingStored
        # A single follower that is cut off reports an outage too, so all must agree. The second part: a disk that hangs.
        expr: |
          (min by (job) (gomq_write_outage) == 1 unless on (job) (gomq_disk_low == 1 unless on (job, instance) gomq_cluster_role != 2))
          or count by (job) (
            gomq_cluster_role == 2 and gomq_log_end_offset > gomq_high_watermark and changes(gomq_high_watermark[3m]) == 0
          )
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The brokers of {{ $labels.job }} cannot store messages.
          runbook: docs/operating/monitoring.md#gomqnothingstored

      - alert: GomqDiskFailing
        expr: gomq_disk_stalled == 1 or gomq_damaged_segments > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The disk of {{ $labels.instance }} hangs, or its log is damaged.
          runbook: docs/operating/monitoring.md#gomqdiskfailing

      - alert: GomqPublishesRefused
        expr: gomq_disk_low == 1 unless on (job, instance) gomq_cluster_role != 2
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The disk of {{ $labels.instance }} is nearly full, and publishes are refused.
          runbook: docs/operating/monitoring.md#gomqpublishesrefused

      - alert: GomqFollowerDiskFull
        expr: (gomq_disk_low == 1 or gomq_disk_full == 1) and on (job, instance) gomq_cluster_role != 2
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The disk of the follower {{ $labels.instance }} is nearly full.
          runbook: docs/operating/monitoring.md#gomqfollowerdiskfull

      - alert: GomqDiskSlow
        expr: gomq_disk_slow == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The disk of {{ $labels.instance }} is much slower than those of the other brokers.
          runbook: docs/operating/monitoring.md#gomqdiskslow

      - alert: GomqDiskFullSoon
        expr: predict_linear(gomq_disk_free_bytes[6h], 86400) < gomq_disk_reserve_bytes
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: The disk of {{ $labels.instance }} will be nearly full within a day.
          runbook: docs/operating/monitoring.md#gomqdiskfullsoon

      - alert: GomqDiskLastsDays
        expr: gomq_disk_lasts_seconds < 14 * 86400
        for: 6h
        labels: { severity: warning }
        annotations:
          summary: The log of {{ $labels.instance }} will fill its disk within two weeks.
          runbook: docs/operating/monitoring.md#gomqdisklastsdays

      - alert: GomqScrubOverdue
        expr: gomq_scrub_overdue > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: The files of {{ $labels.instance }} may hold removed messages past their deadline.
          runbook: docs/operating/monitoring.md#gomqscruboverdue

      - alert: GomqArchiveBehind
        expr: gomq_archive_lag_seconds > 120 or gomq_archive_failing > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The archive of {{ $labels.instance }} is behind, or cannot be written.
          runbook: docs/operating/monitoring.md#gomqarchivebehind

      - alert: GomqBrokerDown
        expr: up == 0 and on (job) last_over_time(gomq_build_info[7d])
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The broker {{ $labels.instance }} does not answer.
          runbook: docs/operating/monitoring.md#gomqbrokerdown

      - alert: GomqBrokerRestarting
        expr: changes(process_start_time_seconds[15m]) > 2 and on (job, instance) last_over_time(gomq_build_info[15m])
        labels: { severity: critical }
        annotations:
          summary: The broker {{ $labels.instance }} keeps restarting.
          runbook: docs/operating/monitoring.md#gomqbrokerrestarting

      - alert: GomqCopyMissing
        # Only the leader counts: a follower that is cut off keeps its old numbers.
        expr: max by (job) (gomq_in_sync_brokers < gomq_replicas unless gomq_cluster_role != 2)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Only {{ $value }} brokers of {{ $labels.job }} have a complete copy of the log.
          runbook: docs/operating/monitoring.md#gomqcopymissing

      - alert: GomqCannotFailOver
        expr: max by (job) (gomq_leading_without_etcd) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The cluster {{ $labels.job }} works without etcd, and cannot fail over.
          runbook: docs/operating/monitoring.md#gomqcannotfailover

      - alert: GomqEtcdAlarm
        expr: max by (job) (gomq_etcd_alarms) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The etcd of {{ $labels.job }} has raised an alarm.
          runbook: docs/operating/monitoring.md#gomqetcdalarm

      - alert: GomqEtcdMemberDown
        expr: max by (job) (gomq_etcd_members_down) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: An etcd member of {{ $labels.job }} does not answer.
          runbook: docs/operating/monitoring.md#gomqetcdmemberdown

      - alert: GomqPublishSlow
        expr: histogram_quantile(0.99, sum by (job, le) (rate(gomq_publish_duration_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The 99th percentile of publish latency is {{ $value | humanizeDuration }}.
          runbook: docs/operating/monitoring.md#gomqpublishslow

      - alert: GomqDeadLetters
        # The counter begins anew with each leader, and increase() misses what it counted before its first scrape.
        expr: |
          max by (job, group) (
            increase(gomq_group_dead_letters_total[10m]) > 0
            or (gomq_group_dead_letters_total > 0 unless gomq_group_dead_letters_total offset 10m)
          )
          or max by (job, group) (gomq_group_dead_messages) > min by (job, group) (min_over_time(gomq_group_dead_messages[10m]))
        labels: { severity: warning }
        annotations:
          summary: The {{ print "group " $labels.group | reReplaceAll "^group .queues/" "queue " }} has new dead {{ if match "^.queues/" $labels.group }}jobs{{ else }}letters{{ end }}.
          runbook: docs/operating/monitoring.md#gomqdeadletters

      - alert: GomqGroupAtRisk
        expr: max by (job, group) (gomq_group_at_risk) > 0
        labels: { severity: warning }
        annotations:
          summary: Retention will remove messages of the group {{ $labels.group }}, unless the group catches up.
          runbook: docs/operating/monitoring.md#gomqgroupatrisk

      - alert: GomqGroupMissedMessages
        expr: |
          max by (job, group) (gomq_group_missed_messages)
          > min by (job, group) (min_over_time(gomq_group_missed_messages[1h]))
        labels: { severity: critical }
        annotations:
          summary: Retention has removed messages that the group {{ $labels.group }} had not delivered.
          runbook: docs/operating/monitoring.md#gomqgroupmissedmessages

      - alert: GomqJobsExpired
        expr: max by (job, group) (gomq_group_jobs_expired) > 0
        labels: { severity: warning }
        annotations:
          summary: Jobs of {{ $labels.group }} have expired before a worker finished them.
          runbook: docs/operating/monitoring.md#gomqjobsexpired

      - alert: GomqSubscriptionBehind
        expr: gomq_subscription_behind_seconds > 300
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The subscription {{ $labels.subscription }} of the client {{ $labels.client }} is {{ $value | humanizeDuration }} behind.
          runbook: docs/operating/monitoring.md#gomqsubscriptionbehind

      - alert: GomqSubscriptionExpired
        expr: |
          max by (job) (
            increase(gomq_expired_subscriptions_total[1h]) > 0
            or (gomq_expired_subscriptions_total > 0 unless gomq_expired_subscriptions_total offset 1h)
          )
        labels: { severity: warning }
        annotations:
          summary: A durable subscription has expired with unacknowledged messages.
          runbook: docs/operating/monitoring.md#gomqsubscriptionexpired

      - alert: GomqGroupFailing
        expr: |
          sum by (job, group) (increase(gomq_group_failed_total[10m])) > 2
          unless sum by (job, group) (increase(gomq_group_failed_total[10m]))
            < 9 * sum by (job, group) (increase(gomq_group_done_total[10m]))
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: At least nine of ten attempts of the {{ print "group " $labels.group | reReplaceAll "^group .queues/" "queue " }} fail.
          runbook: docs/operating/monitoring.md#gomqgroupfailing

      - alert: GomqGroupBehind
        expr: |
          gomq_group_behind_seconds > 300
          and ignoring (reason) (gomq_group_lag_min > 0 or gomq_group_open_jobs)
          unless gomq_group_paused == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The {{ print "group " $labels.group | reReplaceAll "^group .queues/" "queue " }} is {{ $value | humanizeDuration }} behind.
          runbook: docs/operating/monitoring.md#gomqgroupbehind

      - alert: GomqGroupStuck
        expr: |
          (gomq_group_window_full == 1 or ((gomq_group_lag_min > 0 or gomq_group_waiting > 0) and gomq_group_members == 0))
          unless gomq_group_paused == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The {{ print "group " $labels.group | reReplaceAll "^group .queues/" "queue " }} is stuck, and its messages are not being delivered.
          runbook: docs/operating/monitoring.md#gomqgroupstuck

      - alert: GomqGroupPaused
        expr: max by (job, group) (gomq_group_paused == 1 and (gomq_group_lag_min > 0 or gomq_group_waiting > 0))
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: The {{ print "group " $labels.group | reReplaceAll "^group .queues/" "queue " }} is paused, and its messages have waited for an hour.
          runbook: docs/operating/monitoring.md#gomqgrouppaused

      - alert: GomqJobsUnhandled
        expr: max by (job, group) (gomq_group_jobs_unhandled) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The {{ print "group " $labels.group | reReplaceAll "^group .queues/" "queue " }} has jobs whose kind no worker handles.
          runbook: docs/operating/monitoring.md#gomqjobsunhandled

      - alert: GomqJobsUnread
        expr: max by (job, group) (gomq_group_jobs_unread) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Jobs wait for the group {{ $labels.group }}, which does not exist or does not read their topic.
          runbook: docs/operating/monitoring.md#gomqjobsunread

      - alert: GomqJobRunsLong
        expr: max by (job, group) (gomq_group_oldest_in_work_seconds) > 3600
        labels: { severity: warning }
        annotations:
          summary: A job of the {{ print "group " $labels.group | reReplaceAll "^group .queues/" "queue " }} has been running for {{ $value | humanizeDuration }}.
          runbook: docs/operating/monitoring.md#gomqjobrunslong

      - alert: GomqJobsNearLimit
        expr: max by (job) (gomq_lasting_jobs / gomq_jobs_max) >= 0.8
        labels: { severity: warning }
        annotations:
          summary: The unfinished and dead jobs of {{ $labels.job }} are at {{ $value | humanizePercentage }} of their limit.
          runbook: docs/operating/monitoring.md#gomqjobsnearlimit

      - alert: GomqJobsDroppedEarly
        expr: |
          max by (job) (
            increase(gomq_jobs_dropped_early_total[1h]) > 0
            or (gomq_jobs_dropped_early_total > 0 unless gomq_jobs_dropped_early_total offset 1h)
          )
        labels: { severity: warning }
        annotations:
          summary: Finished jobs of {{ $labels.job }} are removed before their time, because the memory for jobs is full.
          runbook: docs/operating/monitoring.md#gomqjobsdroppedearly

      - alert: GomqMemoryNearLimit
        expr: max by (job) (gomq_memory_fill_ratio) >= 0.8
        labels: { severity: warning }
        annotations:
          summary: The tables of {{ $labels.job }} are at {{ $value | humanizePercentage }} of their memory budget.
          runbook: docs/operating/monitoring.md#gomqmemorynearlimit

      - alert: GomqIdsNearLimit
        expr: gomq_dedupe_ids / gomq_dedupe_ids_max >= 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The deduplication ids on {{ $labels.instance }} are at {{ $value | humanizePercentage }} of their limit.
          runbook: docs/operating/monitoring.md#gomqidsnearlimit

      - alert: GomqClockAhead
        expr: gomq_clock_ahead_seconds > 60
        labels: { severity: warning }
        annotations:
          summary: The clock of {{ $labels.instance }} is {{ $value | humanizeDuration }} ahead of the system clock.
          runbook: docs/operating/monitoring.md#gomqclockahead

      - alert: GomqCertificateExpires
        expr: gomq_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        labels: { severity: warning }
        annotations:
          summary: The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.
          runbook: docs/operating/monitoring.md#gomqcertificateexpires
