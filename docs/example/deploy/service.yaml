apiVersion: serving.knative.dev/v1
kind: Service
metadata:
  name: notes
  labels:
    networking.knative.dev/visibility: cluster-local # it has no authentication
spec:
  template:
    spec:
      automountServiceAccountToken: false
      containers:
        - image: dev.local/notes:1
          env:
            - name: DATABASE_URL
              valueFrom: { secretKeyRef: { name: notes-web, key: pooler-uri } }
            - name: DATABASE_CA
              valueFrom: { secretKeyRef: { name: notes-web, key: ca.crt } }
          resources:
            requests: { cpu: 50m }
            limits: { memory: 256Mi }
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            seccompProfile: { type: RuntimeDefault }
