apiVersion: batch/v1
kind: Job
metadata:
  name: notes-migrate
spec:
  backoffLimit: 0 # look at a failed migration before it runs again
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      containers:
        - name: migrate
          image: dev.local/notes:1
          command: [node, src/migrate.ts]
          env:
            - name: DATABASE_URL # direct: a migration gains nothing from the pooler
              valueFrom: { secretKeyRef: { name: notes-migrator, key: uri } }
            - name: DATABASE_CA
              valueFrom: { secretKeyRef: { name: notes-migrator, key: ca.crt } }
          resources:
            requests: { cpu: 50m }
            limits: { memory: 256Mi }
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            seccompProfile: { type: RuntimeDefault }
