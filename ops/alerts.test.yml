# promtool test rules ops/alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: a cluster of which nobody leads
    interval: 1m
    input_series:
      - { series: 'gomq_build_info{job="gomq", instance="b1"}', values: 1x8 }
      - series: gomq_cluster_role{job="gomq", instance="b1"}
        values: 2 2 1x4 2x5
      - series: gomq_cluster_role{job="gomq", instance="b2"}
        values: 1x12
    alert_rule_test:
      - { eval_time: 2m, alertname: GomqNoLeader, exp_alerts: [] }
      - eval_time: 4m
        alertname: GomqNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, job: gomq }
            exp_annotations:
              summary: No broker of gomq serves clients.
              runbook: docs/operating/monitoring.md#gomqnoleader
      - { eval_time: 8m, alertname: GomqNoLeader, exp_alerts: [] }

  - name: a single broker that is down
    interval: 1m
    input_series:
      - { series: 'gomq_build_info{job="gomq", instance="b1"}', values: 1 stale _x3 1x5 }
      - series: up{job="gomq", instance="b1"}
        values: 1 0x4 1x5
    alert_rule_test:
      - eval_time: 3m
        alertname: GomqNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, job: gomq }
            exp_annotations:
              summary: No broker of gomq serves clients.
              runbook: docs/operating/monitoring.md#gomqnoleader
      - { eval_time: 7m, alertname: GomqNoLeader, exp_alerts: [] }

  - name: a disk that loses a gigabyte an hour and has twenty more than the reserve
    interval: 5m
    input_series:
      - series: gomq_disk_free_bytes{job="gomq", instance="b1"}
        values: 26e9-83e6x72
      - series: gomq_disk_reserve_bytes{job="gomq", instance="b1"}
        values: 268e6x72
    alert_rule_test:
      - eval_time: 6h
        alertname: GomqDiskFullSoon
        exp_alerts:
          - exp_labels: { severity: warning, job: gomq, instance: b1 }
            exp_annotations:
              summary: The disk of b1 will be nearly full within a day.
              runbook: docs/operating/monitoring.md#gomqdiskfullsoon

  - name: a log that fills its disk in ten days, beside one that grew fast for an hour
    interval: 5m
    input_series:
      - series: gomq_disk_lasts_seconds{job="gomq", instance="b1"}
        values: 864000-300x80
      - series: gomq_disk_lasts_seconds{job="gomq", instance="b2"}
        values: 864000x12 9e6x68
    alert_rule_test:
      - { eval_time: 5h, alertname: GomqDiskLastsDays, exp_alerts: [] }
      - eval_time: 6h10m
        alertname: GomqDiskLastsDays
        exp_alerts:
          - exp_labels: { severity: warning, job: gomq, instance: b1 }
            exp_annotations:
              summary: The log of b1 will fill its disk within two weeks.
              runbook: docs/operating/monitoring.md#gomqdisklastsdays

  - name: a broker whose scrubs fail, beside one that catches up after its start
    interval: 1m
    input_series:
      - series: gomq_scrub_overdue{job="gomq", instance="b1"}
        values: 1x40
      - series: gomq_scrub_overdue{job="gomq", instance="b2"}
        values: 1x10 0x30
    alert_rule_test:
      - { eval_time: 5m, alertname: GomqScrubOverdue, exp_alerts: [] }
      - eval_time: 35m
        alertname: GomqScrubOverdue
        exp_alerts:
          - exp_labels: { severity: warning, job: gomq, instance: b1 }
            exp_annotations:
              summary: The files of b1 may hold removed messages past their deadline.
              runbook: docs/operating/monitoring.md#gomqscruboverdue

  - name: an archive that falls behind, beside one that fails for a moment
    interval: 1m
    input_series:
      - series: gomq_archive_lag_seconds{job="gomq", instance="b1"}
        values: 0+60x20
      - series: gomq_archive_failing{job="gomq", instance="b2"}
        values: 1x2 0x18
    alert_rule_test:
      - { eval_time: 5m, alertname: GomqArchiveBehind, exp_alerts: [] }
      - eval_time: 10m
        alertname: GomqArchiveBehind
        exp_alerts:
          - exp_labels: { severity: warning, job: gomq, instance: b1 }
            exp_annotations:
              summary: The archive of b1 is behind, or cannot be written.
              runbook: docs/operating/monitoring.md#gomqarchivebehind

  - name: a broker that copies the log
    interval: 1m
    input_series:
      - series: gomq_replicas{job="gomq", instance="b1"}
        values: 3x20
      - series: gomq_in_sync_brokers{job="gomq", instance="b1"}
        values: 3 2x8 3x10
    alert_rule_test:
      - { eval_time: 5m, alertname: GomqCopyMissing, exp_alerts: [] }
      - eval_time: 7m
        alertname: GomqCopyMissing
        exp_alerts:
          - exp_labels: { severity: warning, job: gomq }
            exp_annotations:
              summary: Only 2 brokers of gomq have a complete copy of the log.
              runbook: docs/operating/monitoring.md#gomqcopymissing
      - { eval_time: 12m, alertname: GomqCopyMissing, exp_alerts: [] }

  - name: a disk that takes a second for each sync
    interval: 1m
    input_series:
      - series: gomq_publish_duration_seconds_bucket{job="gomq", instance="b1", le="0.5"}
        values: 0x30
      - series: gomq_publish_duration_seconds_bucket{job="gomq", instance="b1", le="1"}
        values: 0+60x30
      - series: gomq_publish_duration_seconds_bucket{job="gomq", instance="b1", le="+Inf"}
        values: 0+60x30
    alert_rule_test:
      - eval_time: 20m
        alertname: GomqPublishSlow
        exp_alerts:
          - exp_labels: { severity: warning, job: gomq }
            exp_annotations:
              summary: The 99th percentile of publish latency is 995ms.
              runbook: docs/operating/monitoring.md#gomqpublishslow

  - name: a queue whose only due jobs are retries
    interval: 1m
    input_series:
      - series: gomq_group_behind_seconds{group="$queues/q"}
        values: 0+60x30
      - series: gomq_group_open_jobs{group="$queues/q", reason="busy"}
        values: 5x30
    alert_rule_test:
      - eval_time: 20m
        alertname: GomqGroupBehind
        exp_alerts:
          - exp_labels: { severity: warning, group: $queues/q }
            exp_annotations:
              summary: The queue q is 20m 0s behind.
              runbook: docs/operating/monitoring.md#gomqgroupbehind

  - name: groups that need somebody, one that is paused on purpose, and one that may have nothing to do
    interval: 1m
    input_series:
      - series: gomq_group_behind_seconds{group="slow"}
        values: 0+60x30
      - series: gomq_group_lag_min{group="slow"}
        values: 5x30
      - series: gomq_group_behind_seconds{group="perhaps"}
        values: 0+60x30
      - series: gomq_group_lag_min{group="perhaps"}
        values: 0x30
      - series: gomq_group_members{group="perhaps"}
        values: 0x30
      - series: gomq_group_lag_min{group="paused"}
        values: 5x30
      - series: gomq_group_behind_seconds{group="paused"}
        values: 0+60x30
      - series: gomq_group_paused{group="paused"}
        values: 1x30
      - series: gomq_group_lag_min{group="deserted"}
        values: 5x30
      - series: gomq_group_members{group="deserted"}
        values: 0x30
      - series: gomq_group_dead_letters_total{group="mailer"}
        values: 0 0 2x28
    alert_rule_test:
      - eval_time: 20m
        alertname: GomqGroupBehind
        exp_alerts:
          - exp_labels: { severity: warning, group: slow }
            exp_annotations:
              summary: The group slow is 20m 0s behind.
              runbook: docs/operating/monitoring.md#gomqgroupbehind
      - eval_time: 11m
        alertname: GomqGroupStuck
        exp_alerts:
          - exp_labels: { severity: warning, group: deserted }
            exp_annotations:
              summary: The group deserted is stuck, and its messages are not being delivered.
              runbook: docs/operating/monitoring.md#gomqgroupstuck
      - eval_time: 3m
        alertname: GomqDeadLetters
        exp_alerts:
          - exp_labels: { severity: warning, group: mailer }
            exp_annotations:
              summary: The group mailer has new dead letters.
              runbook: docs/operating/monitoring.md#gomqdeadletters
      - { eval_time: 15m, alertname: GomqDeadLetters, exp_alerts: [] }

  - name: retention catches up with a group while the leader changes, and a subscription expires
    interval: 1m
    input_series:
      - series: gomq_group_at_risk{instance="b1", group="slow"}
        values: 0 0 1 1 1 stale
      - series: gomq_group_missed_messages{instance="b1", group="slow"}
        values: 0x4 stale
      - series: gomq_group_missed_messages{instance="b2", group="slow"}
        values: _x5 50x80
      - series: gomq_group_jobs_expired{instance="b2", group="$queues/mail"}
        values: _x5 0 0 1x60
      - series: gomq_expired_subscriptions_total{instance="b2"}
        values: _x5 0 0 1x80
    alert_rule_test:
      - { eval_time: 1m, alertname: GomqGroupAtRisk, exp_alerts: [] }
      - eval_time: 3m
        alertname: GomqGroupAtRisk
        exp_alerts:
          - exp_labels: { severity: warning, group: slow }
            exp_annotations:
              summary: Retention will remove messages of the group slow, unless the group catches up.
              runbook: docs/operating/monitoring.md#gomqgroupatrisk
      - { eval_time: 3m, alertname: GomqGroupMissedMessages, exp_alerts: [] }
      - eval_time: 6m
        alertname: GomqGroupMissedMessages
        exp_alerts:
          - exp_labels: { severity: critical, group: slow }
            exp_annotations:
              summary: Retention has removed messages that the group slow had not delivered.
              runbook: docs/operating/monitoring.md#gomqgroupmissedmessages
      - { eval_time: 70m, alertname: GomqGroupMissedMessages, exp_alerts: [] }
      - { eval_time: 6m, alertname: GomqJobsExpired, exp_alerts: [] }
      - eval_time: 8m
        alertname: GomqJobsExpired
        exp_alerts:
          - exp_labels: { severity: warning, group: $queues/mail }
            exp_annotations:
              summary: Jobs of $queues/mail have expired before a worker finished them.
              runbook: docs/operating/monitoring.md#gomqjobsexpired
      - { eval_time: 6m, alertname: GomqSubscriptionExpired, exp_alerts: [] }
      - eval_time: 8m
        alertname: GomqSubscriptionExpired
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: A durable subscription has expired with unacknowledged messages.
              runbook: docs/operating/monitoring.md#gomqsubscriptionexpired

  - name: a certificate that ends in three days
    interval: 1m
    input_series:
      - series: gomq_certificate_expiry_timestamp_seconds{instance="b1"}
        values: 259200x5
    alert_rule_test:
      - eval_time: 0m
        alertname: GomqCertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning, instance: b1 }
            exp_annotations:
              summary: The certificate of b1 expires in 3d 0h 0m 0s.
              runbook: docs/operating/monitoring.md#gomqcertificateexpires

  - name: a disk that hangs, and damage that is mended at once
    interval: 1m
    input_series:
      - { series: 'gomq_disk_stalled{instance="b1"}', values: "1x5" }
      - { series: 'gomq_damaged_segments{instance="b2"}', values: "0 0 1 0" }
    alert_rule_test:
      - eval_time: 2m
        alertname: GomqDiskFailing
        exp_alerts:
          - exp_labels: { severity: critical, instance: b1 }
            exp_annotations:
              summary: The disk of b1 hangs, or its log is damaged.
              runbook: docs/operating/monitoring.md#gomqdiskfailing

  - name: a clock that was ahead
    interval: 1m
    input_series:
      - { series: 'gomq_clock_ahead_seconds{instance="b1"}', values: "86400x5" }
      - { series: 'gomq_clock_ahead_seconds{instance="b2"}', values: "60x5" }
    alert_rule_test:
      - eval_time: 2m
        alertname: GomqClockAhead
        exp_alerts:
          - exp_labels: { severity: warning, instance: b1 }
            exp_annotations:
              summary: The clock of b1 is 1d 0h 0m 0s ahead of the system clock.
              runbook: docs/operating/monitoring.md#gomqclockahead

  - name: ids of messages near their limit
    interval: 1m
    input_series:
      - series: gomq_dedupe_ids{instance="b1"}
        values: 700x9 900x9
      - series: gomq_dedupe_ids_max{instance="b1"}
        values: 1000x19
    alert_rule_test:
      - { eval_time: 9m, alertname: GomqIdsNearLimit, exp_alerts: [] }
      - eval_time: 16m
        alertname: GomqIdsNearLimit
        exp_alerts:
          - exp_labels: { severity: warning, instance: b1 }
            exp_annotations:
              summary: The deduplication ids on b1 are at 90% of their limit.
              runbook: docs/operating/monitoring.md#gomqidsnearlimit

  - name: a leader whose members are down
    interval: 1m
    input_series:
      - { series: 'gomq_build_info{job="gomq", instance="b1"}', values: 1x20 }
      - { series: 'gomq_cluster_role{job="gomq", instance="b1"}', values: 2x20 }
      - { series: 'gomq_write_outage{job="gomq", instance="b1"}', values: 1x20 }
      - { series: 'gomq_disk_low{job="gomq", instance="b1"}', values: 0x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="GomqNothingStored"}', value: 1 }

  - name: a follower that is cut off, while the others store
    interval: 1m
    input_series:
      - { series: 'gomq_build_info{job="gomq", instance="b1"}', values: 1x20 }
      - { series: 'gomq_cluster_role{job="gomq", instance="b1"}', values: 2x20 }
      - { series: 'gomq_write_outage{job="gomq", instance="b1"}', values: 0x20 }
      - { series: 'gomq_in_sync_brokers{job="gomq", instance="b1"}', values: 2x20 }
      - { series: 'gomq_replicas{job="gomq", instance="b1"}', values: 3x20 }
      - { series: 'gomq_cluster_role{job="gomq", instance="b2"}', values: 1x20 }
      - { series: 'gomq_write_outage{job="gomq", instance="b2"}', values: 1x20 }
      - { series: 'gomq_in_sync_brokers{job="gomq", instance="b2"}', values: 3x20 }
      - { series: 'gomq_replicas{job="gomq", instance="b2"}', values: 3x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="GomqCopyMissing"}', value: 1 }

  - name: etcd is away, and the leader is suspended
    interval: 1m
    input_series:
      - { series: 'gomq_build_info{job="gomq", instance="b1"}', values: 1x20 }
      - { series: 'gomq_cluster_role{job="gomq", instance="b1"}', values: 3x20 }
      - { series: 'gomq_write_outage{job="gomq", instance="b1"}', values: 1x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="GomqNoLeader"}', value: 1 }
          - { labels: '{alertname="GomqNothingStored"}', value: 1 }

  - name: a full disk
    interval: 1m
    input_series:
      - { series: 'gomq_build_info{job="gomq", instance="b1"}', values: 1x20 }
      - { series: 'gomq_cluster_role{job="gomq", instance="b1"}', values: 2x20 }
      - { series: 'gomq_write_outage{job="gomq", instance="b1"}', values: 1x20 }
      - { series: 'gomq_disk_low{job="gomq", instance="b1"}', values: 1x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="GomqPublishesRefused"}', value: 1 }

  - name: followers with a full and a slow disk
    interval: 1m
    input_series:
      - { series: 'gomq_build_info{job="gomq", instance="b1"}', values: 1x20 }
      - { series: 'gomq_cluster_role{job="gomq", instance="b1"}', values: 2x20 }
      - { series: 'gomq_cluster_role{job="gomq", instance="b2"}', values: 1x20 }
      - { series: 'gomq_disk_low{job="gomq", instance="b2"}', values: 1x20 }
      - { series: 'gomq_disk_slow{job="gomq", instance="b3"}', values: 1x20 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="GomqFollowerDiskFull", instance="b2"}', value: 1 }
          - { labels: '{alertname="GomqDiskSlow", instance="b3"}', value: 1 }

  - name: a disk that hangs
    interval: 1m
    input_series:
      - { series: 'gomq_build_info{job="gomq", instance="b1"}', values: 1x20 }
      - { series: 'gomq_cluster_role{job="gomq", instance="b1"}', values: 2x20 }
      - { series: 'gomq_write_outage{job="gomq", instance="b1"}', values: 0x20 }
      - { series: 'gomq_log_end_offset{job="gomq", instance="b1"}', values: 9x20 }
      - { series: 'gomq_high_watermark{job="gomq", instance="b1"}', values: 7x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="GomqNothingStored"}', value: 1 }

  - name: a busy disk
    interval: 1m
    input_series:
      - { series: 'gomq_build_info{job="gomq", instance="b1"}', values: 1x20 }
      - { series: 'gomq_cluster_role{job="gomq", instance="b1"}', values: 2x20 }
      - { series: 'gomq_log_end_offset{job="gomq", instance="b1"}', values: 9+5x20 }
      - { series: 'gomq_high_watermark{job="gomq", instance="b1"}', values: 7+5x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []

  - name: a failed disk that ends the broker soon after each start
    interval: 1m
    input_series:
      - { series: 'gomq_build_info{job="gomq", instance="b1"}', values: 1x20 }
      - { series: 'gomq_cluster_role{job="gomq", instance="b1"}', values: 2x20 }
      - { series: 'process_start_time_seconds{job="gomq", instance="b1"}', values: 0+60x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="GomqBrokerRestarting"}', value: 1 }

  - name: one broker of several is down or frozen
    interval: 1m
    input_series:
      - { series: 'gomq_build_info{job="gomq", instance="b1"}', values: 1x20 }
      - { series: 'gomq_cluster_role{job="gomq", instance="b1"}', values: 2x20 }
      - { series: 'up{job="gomq", instance="b1"}', values: 1x20 }
      - { series: 'up{job="gomq", instance="b2"}', values: 0x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="GomqBrokerDown"}', value: 1 }

  - name: service discovery has lost all brokers
    interval: 1m
    input_series:
      - { series: 'gomq_build_info{job="gomq", instance="b1"}', values: 1 1 stale }
      - { series: 'up{job="gomq", instance="b1"}', values: 1 1 stale }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="GomqNoLeader"}', value: 1 }

  - name: dead letters before the first scrape of a new leader
    interval: 1m
    input_series:
      - { series: 'gomq_build_info{job="gomq", instance="b1"}', values: 1x20 }
      - { series: 'gomq_cluster_role{job="gomq", instance="b1"}', values: 2x20 }
      - { series: 'gomq_group_dead_letters_total{job="gomq", instance="b2", group="g"}', values: 0x14 stale }
      - { series: 'gomq_group_dead_letters_total{job="gomq", instance="b1", group="g"}', values: _x15 3x5 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="GomqDeadLetters"}', value: 1 }

  - name: as many dead letters before the first scrape after a restart as before it
    interval: 1m
    input_series:
      - { series: 'gomq_build_info{job="gomq", instance="b1"}', values: 1x20 }
      - { series: 'gomq_cluster_role{job="gomq", instance="b1"}', values: 2x20 }
      - { series: 'gomq_group_dead_letters_total{job="gomq", instance="b1", group="g"}', values: 3x20 }
      - { series: 'gomq_group_dead_messages{job="gomq", instance="b1", group="g"}', values: 3x14 6x5 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="GomqDeadLetters"}', value: 1 }

  - name: old dead letters at a new leader
    interval: 1m
    input_series:
      - { series: 'gomq_build_info{job="gomq", instance="b1"}', values: 1x20 }
      - { series: 'gomq_cluster_role{job="gomq", instance="b1"}', values: 2x20 }
      - { series: 'gomq_group_dead_messages{job="gomq", instance="b2", group="g"}', values: 3x14 stale }
      - { series: 'gomq_group_dead_messages{job="gomq", instance="b1", group="g"}', values: _x15 3x5 }
      - { series: 'gomq_group_dead_letters_total{job="gomq", instance="b1", group="g"}', values: _x15 0x5 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []

  - name: a group in which everything fails, and one in which some messages fail
    interval: 1m
    input_series:
      - { series: 'gomq_build_info{job="gomq", instance="b1"}', values: 1x20 }
      - { series: 'gomq_cluster_role{job="gomq", instance="b1"}', values: 2x20 }
      - { series: 'gomq_group_failed_total{job="gomq", instance="b1", group="all"}', values: 0+5x20 }
      - { series: 'gomq_group_done_total{job="gomq", instance="b1", group="all"}', values: 7x20 }
      - { series: 'gomq_group_failed_total{job="gomq", instance="b1", group="some"}', values: 0+5x20 }
      - { series: 'gomq_group_done_total{job="gomq", instance="b1", group="some"}', values: 0+5x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="GomqGroupFailing"}', value: 1 }

  - name: a group in which 99 of 100 attempts fail
    interval: 1m
    input_series:
      - { series: 'gomq_group_failed_total{group="g"}', values: 0+99x20 }
      - { series: 'gomq_group_done_total{group="g"}', values: 0+1x20 }
    alert_rule_test:
      - eval_time: 20m
        alertname: GomqGroupFailing
        exp_alerts:
          - exp_labels: { severity: warning, group: g }
            exp_annotations:
              summary: At least nine of ten attempts of the group g fail.
              runbook: docs/operating/monitoring.md#gomqgroupfailing

  - name: a job that runs for three hours, beside jobs of ten minutes
    interval: 1m
    input_series:
      - { series: 'gomq_group_oldest_in_work_seconds{group="hangs"}', values: 0+60x180 0x5 }
      - { series: 'gomq_group_oldest_in_work_seconds{group="slow"}', values: 600x185 }
    alert_rule_test:
      - { eval_time: 50m, alertname: GomqJobRunsLong, exp_alerts: [] }
      - eval_time: 3h
        alertname: GomqJobRunsLong
        exp_alerts:
          - exp_labels: { severity: warning, group: hangs }
            exp_annotations:
              summary: A job of the group hangs has been running for 3h 0m 0s.
              runbook: docs/operating/monitoring.md#gomqjobrunslong
      - { eval_time: 3h2m, alertname: GomqJobRunsLong, exp_alerts: [] }

  - name: a subscriber that hangs, beside one that catches up
    interval: 1m
    input_series:
      - { series: 'gomq_subscription_behind_seconds{client="audit-1",subscription="audit"}', values: 360+60x20 }
      - { series: 'gomq_subscription_behind_seconds{client="till",subscription="prices"}', values: 360+60x5 stale }
    alert_rule_test:
      - { eval_time: 9m, alertname: GomqSubscriptionBehind, exp_alerts: [] }
      - eval_time: 10m
        alertname: GomqSubscriptionBehind
        exp_alerts:
          - exp_labels: { severity: warning, client: audit-1, subscription: audit }
            exp_annotations:
              summary: The subscription audit of the client audit-1 is 16m 0s behind.
              runbook: docs/operating/monitoring.md#gomqsubscriptionbehind

  - name: 999,000 open jobs of a million
    interval: 1m
    input_series:
      - { series: 'gomq_lasting_jobs{job="gomq"}', values: 700000x9 999000x9 }
      - { series: 'gomq_jobs_max{job="gomq"}', values: 1000000x19 }
    alert_rule_test:
      - { eval_time: 9m, alertname: GomqJobsNearLimit, exp_alerts: [] }
      - eval_time: 10m
        alertname: GomqJobsNearLimit
        exp_alerts:
          - exp_labels: { severity: warning, job: gomq }
            exp_annotations:
              summary: The unfinished and dead jobs of gomq are at 99.9% of their limit.
              runbook: docs/operating/monitoring.md#gomqjobsnearlimit

  - name: finished jobs give way for ten minutes
    interval: 1m
    input_series:
      - { series: 'gomq_jobs_dropped_early_total{job="gomq"}', values: 0x9 10+10x9 100x70 }
    alert_rule_test:
      - { eval_time: 9m, alertname: GomqJobsDroppedEarly, exp_alerts: [] }
      - eval_time: 10m
        alertname: GomqJobsDroppedEarly
        exp_alerts:
          - exp_labels: { severity: warning, job: gomq }
            exp_annotations:
              summary: Finished jobs of gomq are removed before their time, because the memory for jobs is full.
              runbook: docs/operating/monitoring.md#gomqjobsdroppedearly
      - { eval_time: 85m, alertname: GomqJobsDroppedEarly, exp_alerts: [] }

  - name: the memory for the tables fills
    interval: 1m
    input_series:
      - { series: 'gomq_memory_fill_ratio{job="gomq"}', values: 0.7x9 0.9x9 }
    alert_rule_test:
      - { eval_time: 9m, alertname: GomqMemoryNearLimit, exp_alerts: [] }
      - eval_time: 10m
        alertname: GomqMemoryNearLimit
        exp_alerts:
          - exp_labels: { severity: warning, job: gomq }
            exp_annotations:
              summary: The tables of gomq are at 90% of their memory budget.
              runbook: docs/operating/monitoring.md#gomqmemorynearlimit

  - name: a pause that is forgotten over a change of the leader, beside one that holds nothing back
    interval: 1m
    input_series:
      - { series: 'gomq_group_paused{instance="b1", group="g"}', values: 1x30 stale }
      - { series: 'gomq_group_lag_min{instance="b1", group="g"}', values: 5x30 stale }
      - { series: 'gomq_group_paused{instance="b2", group="g"}', values: _x31 1x40 }
      - { series: 'gomq_group_lag_min{instance="b2", group="g"}', values: _x31 5x40 }
      - { series: 'gomq_group_paused{instance="b2", group="empty"}', values: 1x70 }
      - { series: 'gomq_group_lag_min{instance="b2", group="empty"}', values: 0x70 }
    alert_rule_test:
      - { eval_time: 55m, alertname: GomqGroupPaused, exp_alerts: [] }
      - eval_time: 65m
        alertname: GomqGroupPaused
        exp_alerts:
          - exp_labels: { severity: warning, group: g }
            exp_annotations:
              summary: The group g is paused, and its messages have waited for an hour.
              runbook: docs/operating/monitoring.md#gomqgrouppaused

  - name: jobs of a misspelt kind, beside a kind whose worker is deployed soon
    interval: 1m
    input_series:
      - { series: 'gomq_group_jobs_unhandled{group="$queues/mail"}', values: 3x20 }
      - { series: 'gomq_group_jobs_unhandled{group="$queues/sms"}', values: 9x5 0x15 }
    alert_rule_test:
      - { eval_time: 5m, alertname: GomqJobsUnhandled, exp_alerts: [] }
      - eval_time: 15m
        alertname: GomqJobsUnhandled
        exp_alerts:
          - exp_labels: { severity: warning, group: $queues/mail }
            exp_annotations:
              summary: The queue mail has jobs whose kind no worker handles.
              runbook: docs/operating/monitoring.md#gomqjobsunhandled

  - name: jobs for a misspelt group, beside a group whose first worker comes soon
    interval: 1m
    input_series:
      - { series: 'gomq_group_jobs_unread{group="mialer"}', values: 1x20 }
      - { series: 'gomq_group_jobs_unread{group="new"}', values: 1x5 0x15 }
    alert_rule_test:
      - { eval_time: 5m, alertname: GomqJobsUnread, exp_alerts: [] }
      - eval_time: 15m
        alertname: GomqJobsUnread
        exp_alerts:
          - exp_labels: { severity: warning, group: mialer }
            exp_annotations:
              summary: Jobs wait for the group mialer, which does not exist or does not read their topic.
              runbook: docs/operating/monitoring.md#gomqjobsunread

  - name: jobs of any name, beside a program that is no broker
    interval: 1m
    input_series:
      - { series: 'gomq_build_info{job="shop/mq", instance="b1"}', values: 1 1 stale }
      - { series: 'up{job="shop/mq", instance="b1"}', values: 1 1 0x18 }
      - { series: 'gomq_build_info{job="mail/mq", instance="b1"}', values: 1x20 }
      - { series: 'up{job="mail/mq", instance="b1"}', values: 1x20 }
      - { series: 'process_start_time_seconds{job="mail/mq", instance="b1"}', values: 0+60x20 }
      - { series: 'up{job="web", instance="w1"}', values: 0x20 }
      - { series: 'process_start_time_seconds{job="web", instance="w1"}', values: 0+60x20 }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="GomqNoLeader", job="shop/mq"}', value: 1 }
          - { labels: '{alertname="GomqBrokerDown", job="shop/mq"}', value: 1 }
          - { labels: '{alertname="GomqBrokerRestarting", job="mail/mq"}', value: 1 }
