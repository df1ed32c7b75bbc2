apiVersion: example.com/v1alpha1
kind: Mysql
metadata:
  name: mysql-seed
spec:
  size: 3
  image: docker.io/library/mysql:5.7
