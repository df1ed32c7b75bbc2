# After the adapter was replaced, the function lists the Mysqls of all namespaces. A role of its own, because an install may bind the function's
# other permissions in chosen namespaces only.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: mysql-operator-list
rules:
  - apiGroups: [example.com]
    resources: [mysqls]
    verbs: [list]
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
