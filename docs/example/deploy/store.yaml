# An S3 server for trying backups. They are lost with its pod, and its key is public.
apiVersion: v1
kind: Secret
metadata:
  name: s3
stringData:
  AWS_ACCESS_KEY_ID: tutorial
  AWS_SECRET_ACCESS_KEY: not-a-secret
---
apiVersion: v1
kind: Service
metadata:
  name: s3
spec:
  selector: { app: s3 }
  ports: [{ port: 7070 }]
---
apiVersion: v1
kind: Pod
metadata:
  name: s3
  labels: { app: s3 }
spec:
  automountServiceAccountToken: false
  containers:
    - name: s3
      image: docker.io/versity/versitygw:v1.8.0
      args: [--access, $(AWS_ACCESS_KEY_ID), --secret, $(AWS_SECRET_ACCESS_KEY), --port, ":7070", posix, /data]
      envFrom: [{ secretRef: { name: s3 } }]
      resources:
        requests: { cpu: 10m, memory: 64Mi }
      volumeMounts:
        - { name: data, mountPath: /data }
        - { name: bucket, mountPath: /data/backups } # each folder is a bucket
  volumes:
    - { name: data, emptyDir: {} }
    - { name: bucket, emptyDir: {} }
