# For people: whoever has the built-in role view, edit or admin in a namespace has it for Mysqls, MysqlDatabases and MysqlSources, too
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: mysql-operator-view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: 'true'
rules:
  - apiGroups: [example.com]
    resources: [mysqls, mysqls/status, mysqldatabases, mysqldatabases/status, mysqlsources, mysqlsources/status]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: mysql-operator-edit
  labels:
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
rules:
  - apiGroups: [example.com]
    resources: [mysqls, mysqldatabases, mysqlsources]
    verbs: [create, update, patch, delete, deletecollection]
  - apiGroups: [example.com]
    resources: [mysqls/scale]
    verbs: [get, update, patch]
