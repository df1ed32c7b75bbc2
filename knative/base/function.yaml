apiVersion: serving.knative.dev/v1
kind: Service
metadata:
  name: mysql-operator
  namespace: mysql-operator
  labels:
    app.kubernetes.io/name: mysql-operator
    # events come from inside the cluster only
    networking.knative.dev/visibility: cluster-local
spec:
  template:
    metadata:
      labels:
        app.kubernetes.io/name: mysql-operator
      annotations:
        # each scrape would be a request that keeps the pod
        prometheus.io/scrape: 'false'
        autoscaling.knative.dev/min-scale: '0'
        # a second pod would do no harm, but it would be useless
        autoscaling.knative.dev/max-scale: '1'
        # long enough for the pod to look again at the changes that an event has started, short enough for it to be gone soon
        autoscaling.knative.dev/window: 30s
    spec:
      serviceAccountName: mysql-operator
      # 0 is no limit: with a limit, Knative's queue would answer 503 to the requests that do not fit
      containerConcurrency: 0
      # includes the cold start
      timeoutSeconds: 60
      enableServiceLinks: false
      containers:
        - name: function
          image: dev.local/mysql-operator:latest
          imagePullPolicy: IfNotPresent
          ports:
            - containerPort: 8080
          env:
            # below the memory limit, because V8 lets its heap grow until an option stops it
            - name: NODE_OPTIONS
              value: --max-old-space-size=160 --max-semi-space-size=8
            # This makes glibc return the 32 KiB blocks of V8's compilers to the system as soon as they are freed.
            - name: MALLOC_MMAP_THRESHOLD_
              value: '32768'
            # an elected primary moves the role labels itself, so that a failover does not wait for the reconciler
            - name: MEMBER_ROUTING
              value: 'true'
          resources:
            requests:
              cpu: 50m
              memory: 128Mi
            # no CPU limit: it would slow down the cold start, and when a primary dies, the repair waits for that
            limits:
              memory: 256Mi
          # without periodSeconds and startupProbe, Knative probes every 50 ms and lets the first event in at once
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
