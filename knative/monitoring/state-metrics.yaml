# For kube-state-metrics: --custom-resource-state-config-file. It needs list and watch on mysqls and mysqlsources of example.com, and on customresourcedefinitions.
kind: CustomResourceStateMetrics
spec:
  resources:
    - groupVersionKind: { group: example.com, version: v1alpha1, kind: Mysql }
      metricNamePrefix: mysql_cluster
      labelsFromPath:
        name: [metadata, name]
        namespace: [metadata, namespace]
      metrics:
        - name: size
          help: Desired number of members; 0 is a cluster that hibernates
          each: { type: Gauge, gauge: { path: [spec, size] } }
        - name: paused
          help: 1 while reconciliation is paused
          each: { type: Gauge, gauge: { path: [spec, paused], nilIsZero: true } }
        - name: created
          help: When it was created
          each: { type: Gauge, gauge: { path: [metadata, creationTimestamp] } }
        - name: generation
          help: Generation of its spec, which each change raises
          each: { type: Gauge, gauge: { path: [metadata, generation] } }
        - name: observed_generation
          help: Generation of the spec that the operator last reconciled
          each: { type: Gauge, gauge: { path: [status, observedGeneration] } }
        # a time and no yes or no: a query subtracts it, and a restart of Prometheus or of kube-state-metrics starts no clock anew
        - name: condition_since
          help: Last transition time of a condition
          each:
            type: Gauge
            gauge:
              path: [status, conditions]
              labelsFromPath: { type: [type], status: [status], reason: [reason] }
              valueFrom: [lastTransitionTime]
        - name: sleep_info
          help: 1 for each Mysql with spec.sleep; unless it is awake, the label phase is FallingAsleep, Asleep or Waking
          labelsFromPath: { phase: [status, sleep, phase] }
          each: { type: Info, info: { path: [spec, sleep], labelsFromPath: { after_idle: [afterIdle] } } }
        - name: follow_info
          help: 1 for each Mysql with spec.follow; until its promotion, the label channel is Starting, Running or Broken
          labelsFromPath: { channel: [status, follow, channel] }
          each: { type: Info, info: { path: [spec, follow], labelsFromPath: { host: [host] } } }
        - name: follow_lag_seconds
          help: How far a follower is behind its upstream, rounded down as in status.follow.lagSeconds; 0 for any other Mysql
          each: { type: Gauge, gauge: { path: [status, follow, lagSeconds], nilIsZero: true } }
        - name: backup_info
          help: 1 for each Mysql with spec.backup
          each: { type: Info, info: { path: [spec, backup, store], labelsFromPath: { bucket: [bucket] } } }
        - name: restore_compared
          help: When a restore last equalled the live data, with spec.backup.compareRows; 0 if never
          each: { type: Gauge, gauge: { path: [status, backup, lastCompared, time], nilIsZero: true } }
        - name: restore_estimate_seconds
          help: How long a restore to the latest point would take, as in status.backup.restoreEstimate; 0 without a backup
          each: { type: Gauge, gauge: { path: [status, backup, restoreEstimate, seconds], nilIsZero: true } }
        - name: restore_differing_tables
          help: Tables in which a restore differed from the live data, until a comparison holds
          each: { type: Gauge, gauge: { path: [status, backup, difference, count], nilIsZero: true } }
        - name: rows_equal_until
          help: Up to when all tables were found equal on all members of a group; 0 if never
          each: { type: Gauge, gauge: { path: [status, rowComparison, equalUntil], nilIsZero: true } }
        - name: row_comparison_info
          help: 1 for each Mysql; while the standing comparison does not finish, the label not_compared has status.rowComparison.notCompared
          labelsFromPath: { not_compared: [status, rowComparison, notCompared] }
          each: { type: Info, info: { path: [metadata], labelsFromPath: { uid: [uid] } } }
        - name: member_lag_seconds
          help: How far a secondary is behind, rounded down as in status.members[].lagSeconds; 0 for any other member
          each:
            type: Gauge
            gauge: { path: [status, members], valueFrom: [lagSeconds], nilIsZero: true, labelsFromPath: { member: [name], lagging: [lagging] } }
        - name: member_disk_info
          help: 1 for each member; the label disk is Stalled while its volume hangs and Slow while it is slow, as in status.members[].disk
          each:
            type: Info
            info:
              path: [status, members]
              labelsFromPath: { member: [name], disk: [disk] }
        - name: member_last_crash
          help: When mysqld of a member last crashed; absent if it never did
          each:
            type: Gauge
            gauge:
              path: [status, crashes]
              labelsFromPath: { member: [name], reason: [lastReason] }
              valueFrom: [lastTime]
        - name: member_info
          help: 1 for each member, as the operator last saw it
          each:
            type: Info
            info:
              path: [status, members]
              labelsFromPath: { member: [name], role: [role], state: [state], version: [version] }
    - groupVersionKind: { group: example.com, version: v1alpha1, kind: MysqlSource }
      metricNamePrefix: mysql_source
      labelsFromPath:
        name: [metadata, name]
        namespace: [metadata, namespace]
      metrics:
        - name: condition_since
          help: Last transition time of a condition of a MysqlSource
          each:
            type: Gauge
            gauge:
              path: [status, conditions]
              labelsFromPath: { type: [type], status: [status], reason: [reason] }
              valueFrom: [lastTransitionTime]
