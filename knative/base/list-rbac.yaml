# The permissions that the reconciler needs in all namespaces, to find missed changes and to write the status
# of MysqlDatabases. This is a separate role, because an installation may bind the reconciler's
# other permissions in chosen namespaces only.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: mysql-operator-list
rules:
  - apiGroups: [example.com]
    resources: [mysqls, mysqldatabases, mysqlsources]
    verbs: [list]
  - apiGroups: [example.com]
    resources: [mysqldatabases/status]
    verbs: [patch]
  - apiGroups: ['']
    resources: [namespaces]
    verbs: [list] # for spec.sharing.namespaceSelector
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: mysql-operator-list
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: mysql-operator-list
subjects:
  - kind: ServiceAccount
    name: mysql-operator
    namespace: mysql-operator
