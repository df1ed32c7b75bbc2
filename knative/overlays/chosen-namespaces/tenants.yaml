# For the namespace team-a. Copy all three for each namespace that has MysqlDatabases and is not in bindings.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: mysql-operator-tenant
  namespace: team-a
rules:
  - apiGroups: ['']
    resources: [secrets]
    verbs: [get, create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: mysql-operator-tenant
  namespace: team-a
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: mysql-operator-tenant
subjects:
  - kind: ServiceAccount
    name: mysql-operator
    namespace: mysql-operator
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: mysql-operator-versions
  namespace: team-a
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: mysql-operator-versions
subjects:
  - kind: ServiceAccount
    name: mysql-operator-resync
    namespace: mysql-operator
