apiVersion: example.com/v1alpha1
kind: Mysql
metadata:
  name: shop
spec:
  size: 3
  image: docker.io/library/mysql:9.7
  resources:
    requests: { cpu: 100m }
    limits: { memory: 1Gi }
  storage:
    size: 2Gi
  pooler: {}
  sleep:
    afterIdle: 1m
  backup:
    store:
      bucket: backups
      endpoint: http://s3.default.svc:7070
      credentialsSecret: s3
