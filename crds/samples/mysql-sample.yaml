apiVersion: example.com/v1alpha1
kind: Mysql
metadata:
  name: mysql-sample
spec:
  size: 3
  image: docker.io/library/mysql:9.7
