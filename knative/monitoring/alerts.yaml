# Each alert groups by namespace and name: the name of kube-state-metrics' own pod changes, and would start every clock anew.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: mysql-operator
  namespace: mysql-operator
spec:
  groups:
    - name: mysql-operator
      rules:
        - alert: MysqlUnavailable
          # Unknown counts too, because the pods of a lost node stay Ready until Kubernetes notices the loss.
          # while it wakes, a cluster that has slept for days is not available since days: hence `for`, and no look at the time
          expr: |
            max by (namespace, name) (mysql_cluster_size) > 0
            and on (namespace, name) (
              max by (namespace, name) (mysql_cluster_condition_since{type="Available", status!="True"})
              or max by (namespace, name) (label_replace(kube_statefulset_status_replicas_ready, "name", "$1", "statefulset", "(.*)") == 0)
                unless on (namespace, name) mysql_cluster_condition_since{type="Ready", reason="AgentFailing"}
            )
            and on (namespace, name) (time() - max by (namespace, name) (mysql_cluster_created) > 900)
            unless on (namespace, name) (
              mysql_cluster_sleep_info{phase!=""}
              and on (namespace, name) mysql_cluster_condition_since{type="Ready", reason=~"FallingAsleep|Asleep|Waking"}
            )
          for: 3m
          labels: { severity: critical }
          annotations:
            summary: The Mysql {{ $labels.namespace }}/{{ $labels.name }} takes no writes, or the operator cannot tell whether it does
            description: For three minutes, the condition Available has been False or Unknown, or no pod has been ready for another cause than its agent. A Mysql that hibernates, sleeps or is younger than 15 minutes does not count
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlunavailable
        - alert: MysqlNotReady
          expr: |
            time() - max by (namespace, name) (mysql_cluster_condition_since{type="Ready", status!="True"}) > 900
            unless on (namespace, name) max by (namespace, name) (mysql_cluster_paused) == 1
          for: 1m
          labels: { severity: warning }
          annotations:
            summary: The Mysql {{ $labels.namespace }}/{{ $labels.name }} has not been Ready for 15 minutes
            description: The condition Ready has not been True for 15 minutes, and the Mysql is not paused
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlnotready
        - alert: MysqlMemberCrashed
          expr: time() - max by (namespace, name) (mysql_cluster_member_last_crash) < 3600
          for: 1m
          labels: { severity: warning }
          annotations:
            summary: A member of the Mysql {{ $labels.namespace }}/{{ $labels.name }} has crashed
            description: Within the last hour, mysqld of a member has crashed or was killed for lack of memory
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlmembercrashed
        - alert: MysqlSpecNotSeen
          expr: |
            max by (namespace, name) (mysql_cluster_generation) != on (namespace, name) max by (namespace, name) (mysql_cluster_observed_generation)
            or max by (namespace, name) (mysql_cluster_generation) unless on (namespace, name) mysql_cluster_observed_generation
          for: 10m
          labels: { severity: critical }
          annotations:
            summary: The operator has not reconciled the last change of the Mysql {{ $labels.namespace }}/{{ $labels.name }}
            description: For ten minutes, the operator has not reconciled the newest spec
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlspecnotseen
        - alert: MysqlPoolerNotServing
          expr: |
            max by (namespace, name) (mysql_cluster_condition_since{type="PoolerReady", status!="True", reason!~"Hibernated|NotChecked"})
          for: 10m
          labels: { severity: critical }
          annotations:
            summary: The pooler of the Mysql {{ $labels.namespace }}/{{ $labels.name }} does not serve
            description: For ten minutes, no pod of the pooler has been ready, or logins through one have failed or timed out
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlpoolernotserving
        - alert: MysqlPoolerWaitsTimedOut
          expr: sum by (namespace, name) (increase(mysql_pooler_wait_timeouts_total[10m])) > 0
          for: 1m
          labels: { severity: warning }
          annotations:
            summary: Clients of the Mysql {{ $labels.namespace }}/{{ $labels.name }} got no connection from its pooler
            description: Within the last ten minutes, a login or a statement has failed because its wait for a server connection ran out
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlpoolerwaitstimedout
        - alert: MysqlBackupsNotCurrent
          expr: |
            time() - max by (namespace, name) (mysql_cluster_condition_since{type="Protected", status!="True"}) > 3600
            and on (namespace, name) max by (namespace, name) (mysql_cluster_backup_info)
          for: 1m
          labels: { severity: warning }
          annotations:
            summary: Backups of the Mysql {{ $labels.namespace }}/{{ $labels.name }} have not been current for an hour
            description: The Mysql has spec.backup, and the condition Protected has not been True for an hour
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlbackupsnotcurrent
        - alert: MysqlRestoreDiffers
          # a new backup may clear the difference within minutes, and the earlier recovery points stay wrong
          expr: max by (namespace, name) (max_over_time(mysql_cluster_restore_differing_tables[1h])) > 0
          for: 1m
          labels: { severity: critical }
          annotations:
            summary: A restore of the Mysql {{ $labels.namespace }}/{{ $labels.name }} differs from its live data
            description: Within the last hour, a verification's restore was known to have other rows than the live data
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlrestorediffers
        - alert: MysqlRowsNotCompared
          # The age of mysql_cluster_rows_equal_until would not do, because it also grows in an idle group.
          expr: |
            max by (namespace, name) (mysql_cluster_row_comparison_info{not_compared!=""})
            and on (namespace, name) max by (namespace, name) (mysql_cluster_size) > 0
            unless on (namespace, name) mysql_cluster_sleep_info{phase!=""}
          for: 1h
          labels: { severity: warning }
          annotations:
            summary: The comparison of the members of the Mysql {{ $labels.namespace }}/{{ $labels.name }} does not finish
            description: For an hour, status.rowComparison.notCompared has named an obstacle. A Mysql that hibernates or sleeps does not count
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlrowsnotcompared
        - alert: MysqlFollowBroken
          expr: max by (namespace, name) (mysql_cluster_follow_info{channel="Broken"})
          for: 5m
          labels: { severity: critical }
          annotations:
            summary: The Mysql {{ $labels.namespace }}/{{ $labels.name }} no longer replicates from its source
            description: For five minutes, the replication channel of a follower has been broken
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlfollowbroken
        - alert: MysqlDiskStalled
          expr: max by (namespace, name, member) (mysql_cluster_member_disk_info{disk="Stalled"})
          for: 1m
          labels: { severity: warning }
          annotations:
            summary: The volume of {{ $labels.member }} of the Mysql {{ $labels.namespace }}/{{ $labels.name }} hangs
            description: For a minute, the volume of a member has completed no write
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqldiskstalled
        - alert: MysqlDiskSlow
          expr: max by (namespace, name, member) (mysql_cluster_member_disk_info{disk="Slow"})
          for: 2m
          labels: { severity: warning }
          annotations:
            summary: The volume of {{ $labels.member }} of the Mysql {{ $labels.namespace }}/{{ $labels.name }} is slow
            description: For two minutes, a sync to the volume of a member has taken more than 100 ms
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqldiskslow
        - alert: MysqlSingleCopy
          expr: count by (namespace, name) (mysql_cluster_condition_since{type="SingleCopy", status="True"})
          for: 1m
          labels: { severity: warning }
          annotations:
            summary: The writes of the Mysql {{ $labels.namespace }}/{{ $labels.name }} have only one copy
            description: For a minute, the primary of a group has had no ONLINE secondary
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlsinglecopy
        - alert: MysqlReplicaLagging
          expr: max by (namespace, name) (mysql_cluster_member_lag_seconds{lagging="true"})
          for: 5m
          labels: { severity: warning }
          annotations:
            summary: A secondary of the Mysql {{ $labels.namespace }}/{{ $labels.name }} lags, and reads are stale if no other secondary serves
            description: For five minutes, a secondary has been too far behind. It is out of the read Service only while another secondary serves. If all secondaries lag, they stay in it and reads are stale
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlreplicalagging
        - alert: MysqlFollowerLagging
          expr: |
            max by (namespace, name) (mysql_cluster_follow_lag_seconds) >= 60
            unless on (namespace, name) mysql_cluster_follow_info{channel="Broken"}
          for: 10m
          labels: { severity: warning }
          annotations:
            summary: The Mysql {{ $labels.namespace }}/{{ $labels.name }} is more than a minute behind its source
            description: For ten minutes, a follower has been at least a minute behind its upstream
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlfollowerlagging
        - alert: MysqlSourceNotReady
          expr: time() - max by (namespace, name) (mysql_source_condition_since{type="Ready", status!="True"}) > 300
          for: 1m
          labels: { severity: critical }
          annotations:
            summary: The MysqlSource {{ $labels.namespace }}/{{ $labels.name }} sends no events
            description: For five minutes, a MysqlSource has been stopped, or has not reached its Mysql or its sink
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlsourcenotready
        - alert: MysqlSourceLagging
          expr: max by (namespace, name) (mysql_source_lag_seconds) >= 300 and on (namespace, name) mysql_source_streaming == 1
          for: 10m
          labels: { severity: warning }
          annotations:
            summary: The MysqlSource {{ $labels.namespace }}/{{ $labels.name }} is more than five minutes behind
            description: For ten minutes, a MysqlSource has been sending changes that are at least five minutes old
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlsourcelagging
        - alert: MysqlSourceDeadLetters
          # The second term covers a new pod whose counter is above zero when it is first scraped.
          expr: max by (namespace, name) (increase(mysql_source_dead_letters_total[30m]) > 0 or (mysql_source_dead_letters_total > 0 unless mysql_source_dead_letters_total offset 30m))
          for: 1m
          labels: { severity: warning }
          annotations:
            summary: The MysqlSource {{ $labels.namespace }}/{{ $labels.name }} sends events to its dead-letter sink
            description: In the last half hour, an event of a MysqlSource has gone to its dead-letter sink
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlsourcedeadletters
        - alert: MysqlResyncFailing
          # Knative reports the reconciler as ready even if it can no longer start, so only this alert detects that.
          # If the resync has never succeeded, the time counts from the creation of its CronJob.
          expr: time() - max(kube_cronjob_status_last_successful_time{cronjob="mysql-operator-resync"} or kube_cronjob_created{cronjob="mysql-operator-resync"}) > 900
          for: 1m
          labels: { severity: critical }
          annotations:
            summary: The operator accepts no events, or its resync does not run
            description: No run of the resync has succeeded for 15 minutes. It runs every five
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlresyncfailing
        - alert: MysqlOperatorDown
          # These Deployments exist only without Knative. Those of Knative have other names, and may be at zero.
          expr: max by (deployment) (kube_deployment_status_replicas_available{namespace="mysql-operator", deployment=~"mysql-operator(-archive|-watcher)?"}) == 0
          for: 5m
          labels: { severity: critical }
          annotations:
            summary: The operator's Deployment {{ $labels.deployment }} has no ready pod
            description: For five minutes, the reconciler, archiver or watcher of an installation without Knative has had no ready pod
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqloperatordown
        - alert: MysqlEventsRefused
          # no rate: where little happens, the first event that is refused may be the only one
          expr: |
            sum(http_client_request_duration_seconds_count{server_address=~"mysql-operator\\..+", http_response_status_code!~"2.."})
            > (sum(http_client_request_duration_seconds_count{server_address=~"mysql-operator\\..+", http_response_status_code!~"2.."} offset 30m) or vector(0))
            unless sum(http_client_request_duration_seconds_count{server_address=~"mysql-operator\\..+", http_response_status_code=~"2.."})
            > (sum(http_client_request_duration_seconds_count{server_address=~"mysql-operator\\..+", http_response_status_code=~"2.."} offset 30m) or vector(0))
          for: 10m
          labels: { severity: warning }
          annotations:
            summary: Event delivery to the reconciler is failing
            description: In the last half hour, the reconciler has accepted no event, and rejected or not answered at least one
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqleventsrefused
        - alert: MysqlPausedLong
          # no `for`: a restart of kube-state-metrics would start its clock anew
          expr: |
            max by (namespace, name) (min_over_time(mysql_cluster_paused[1d])) == 1
            and on (namespace, name) mysql_cluster_paused offset 1d == 1
          labels: { severity: info }
          annotations:
            summary: Reconciliation of the Mysql {{ $labels.namespace }}/{{ $labels.name }} has been paused for a day
            description: spec.paused has been true for a day
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlpausedlong
        - alert: MysqlVolumeFilling
          # other software also calls its volumes data-…-0; and a member that was cloned a moment ago has not filled its volume as fast as it seems
          expr: |
            label_replace(
              kubelet_volume_stats_available_bytes / kubelet_volume_stats_capacity_bytes < 0.1
              or predict_linear(kubelet_volume_stats_available_bytes[6h], 86400) < 0 and kubelet_volume_stats_available_bytes offset 6h,
              "name", "$1", "persistentvolumeclaim", "data-(.+)-[0-9]+"
            )
            and on (namespace, name) mysql_cluster_size
          for: 10m
          labels: { severity: warning }
          annotations:
            summary: The volume {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim }} is nearly full, or will be within a day
            description: For ten minutes, less than a tenth of a member's volume has been free, or it would be full within a day if it went on as in the last six hours
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlvolumefilling
        - alert: MysqlMetricsAbsent
          # there may be no Mysql at all: then nothing but the CronJob is missed. A member has our agent, or an older one these containers alone
          expr: |
            absent(kube_cronjob_info{namespace="mysql-operator", cronjob="mysql-operator-resync"})
            or absent(mysql_cluster_size) and on () count(
              kube_pod_container_info{container="mysqld-agent"}
              or kube_pod_container_info{container="mysqld"} unless on (namespace, pod) kube_pod_container_info{container!~"mysqld|exporter"}
            ) > 0
          for: 15m
          labels: { severity: warning }
          annotations:
            summary: Metrics of the operator are missing, so other alerts cannot fire
            description: For 15 minutes, Prometheus has had no series for the CronJob mysql-operator-resync, or none for Mysqls although members run
            runbook_url: https://example.com/mysql-operator/docs/user/monitoring.md#mysqlmetricsabsent
