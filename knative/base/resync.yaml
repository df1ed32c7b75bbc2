apiVersion: batch/v1
kind: CronJob
metadata:
  name: mysql-operator-resync
  namespace: mysql-operator
  labels:
    app.kubernetes.io/name: mysql-operator
spec:
  schedule: '*/5 * * * *'
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 200
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 2
  jobTemplate:
    metadata:
      labels:
        app.kubernetes.io/name: mysql-operator
    spec:
      activeDeadlineSeconds: 240
      backoffLimit: 1
      ttlSecondsAfterFinished: 3600
      template:
        metadata:
          labels:
            app.kubernetes.io/name: mysql-operator
          # in a mesh, any other kind of proxy would keep the Job from ending
          annotations:
            sidecar.istio.io/nativeSidecar: 'true'
            config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
            config.beta.linkerd.io/proxy-enable-native-sidecar: 'true'
        spec:
          serviceAccountName: mysql-operator-resync
          restartPolicy: Never
          enableServiceLinks: false
          containers:
            - name: resync
              image: dev.local/mysql-operator:latest
              imagePullPolicy: IfNotPresent
              command: [node, /app/resync.cjs]
              env:
                # enough for 10,000 Mysqls, because the resync reads in pages and keeps none of them
                - name: NODE_OPTIONS
                  value: --max-old-space-size=64 --max-semi-space-size=4
                # as often as the schedule says
                - name: RESYNC_PERIOD_MINUTES
                  value: '5'
                # the reconciler's address, in any cluster domain. A SinkBinding would set the same, but needs a webhook that has to be up
                - name: K_SINK
                  value: http://mysql-operator.mysql-operator.svc/
                - name: ARCHIVE_SINK
                  value: http://mysql-operator-archive.mysql-operator.svc/
              resources:
                requests:
                  cpu: 50m
                  memory: 64Mi
                limits:
                  memory: 256Mi
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                runAsNonRoot: true
                capabilities:
                  drop: [ALL]
                seccompProfile:
                  type: RuntimeDefault
