# The resync only reads: these lists, and what versions-rbac.yaml allows. All changes are left to the reconciler.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: mysql-operator-resync
  namespace: mysql-operator
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: mysql-operator-resync
rules:
  - apiGroups: [example.com]
    resources: [mysqls, mysqldatabases, mysqlsources]
    verbs: [list]
  - apiGroups: ['']
    resources: [namespaces]
    verbs: [list] # for spec.sharing.namespaceSelector
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [list]
  - apiGroups: ['']
    resources: [pods]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: mysql-operator-resync
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: mysql-operator-resync
subjects:
  - kind: ServiceAccount
    name: mysql-operator-resync
    namespace: mysql-operator
