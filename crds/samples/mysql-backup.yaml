# A Mysql with a backup now and each night, kept for thirty days. Put in your bucket and its credentials.
# Applied over mysql-sample.yaml, the resources start a rolling update.
apiVersion: v1
kind: Secret
metadata:
  name: s3
stringData:
  AWS_ACCESS_KEY_ID: me
  AWS_SECRET_ACCESS_KEY: secret
---
apiVersion: example.com/v1alpha1
kind: Mysql
metadata:
  name: mysql-sample
spec:
  size: 3
  image: docker.io/library/mysql:9.7
  resources:
    requests: { cpu: 500m }
    limits: { memory: 2Gi }
  backup:
    store:
      bucket: backups
      credentialsSecret: s3
    schedule: "0 3 * * *"
    retentionPolicy: 30d
