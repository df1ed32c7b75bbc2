# The adapter of the ApiServerSource may watch these kinds.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: mysql-operator-source
  namespace: mysql-operator
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: mysql-operator-source
rules:
  - apiGroups: [example.com]
    resources: [mysqls, mysqldatabases, mysqlsources]
    verbs: [get, list, watch]
  - apiGroups: ['']
    resources: [pods, services]
    verbs: [get, list, watch]
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list, watch]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch]
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: mysql-operator-source
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: mysql-operator-source
subjects:
  - kind: ServiceAccount
    name: mysql-operator-source
    namespace: mysql-operator
