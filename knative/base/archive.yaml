# The archiver copies the binary logs of all Mysqls to their buckets.
# It is separate from the reconciler, so that a flood of writes never competes with a failover.
apiVersion: serving.knative.dev/v1
kind: Service
metadata:
  name: mysql-operator-archive
  namespace: mysql-operator
  labels:
    app.kubernetes.io/name: mysql-operator-archive
    # events come from inside the cluster only
    networking.knative.dev/visibility: cluster-local
spec:
  template:
    metadata:
      labels:
        app.kubernetes.io/name: mysql-operator-archive
      annotations:
        # each scrape would be a request that keeps the pod
        prometheus.io/scrape: 'false'
        autoscaling.knative.dev/min-scale: '0'
        # a second pod would archive the same once more
        autoscaling.knative.dev/max-scale: '1'
        # the primary of a cluster that is written to calls every 45 seconds: a pod that stays costs less than a start each time
        autoscaling.knative.dev/window: 60s
    spec:
      serviceAccountName: mysql-operator-archive
      # 0 is no limit: the archiver has a queue of its own
      containerConcurrency: 0
      # longer than the archiver takes to respond, including a cold start
      timeoutSeconds: 60
      enableServiceLinks: false
      containers:
        - name: archive
          image: dev.local/mysql-operator:latest
          imagePullPolicy: IfNotPresent
          command: [node, /app/archive.cjs]
          ports:
            - containerPort: 8080
          env:
            # logs pass through in small buffers outside of this heap
            - name: NODE_OPTIONS
              value: --max-old-space-size=64 --max-semi-space-size=1
            # unless it is set, glibc raises this after the first upload, and then keeps the buffers of later ones
            - name: MALLOC_MMAP_THRESHOLD_
              value: '131072'
          resources:
            requests:
              cpu: 50m
              memory: 128Mi
            limits:
              memory: 256Mi
          readinessProbe:
            httpGet:
              path: /healthz
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            capabilities:
              drop: [ALL]
            seccompProfile:
              type: RuntimeDefault
