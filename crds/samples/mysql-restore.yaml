# A new Mysql with everything that the bucket has of mysql-sample (mysql-backup.yaml). The old one may go on beside it.
apiVersion: example.com/v1alpha1
kind: Mysql
metadata:
  name: mysql-copy
spec:
  size: 3
  image: docker.io/library/mysql:9.7
  resources:
    requests: { cpu: 500m }
    limits: { memory: 2Gi }
  restore:
    name: mysql-sample
    # targetTime: "2026-12-17T14:02:59Z"    the data of this moment
    store:
      bucket: backups
      credentialsSecret: s3
