apiVersion: example.com/v1alpha1
kind: MysqlSource
metadata:
  name: changes
spec:
  mysql:
    name: mysql-sample
  tables: [app.*]
  sink:
    uri: http://event-display.default.svc/
