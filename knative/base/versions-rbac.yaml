# The resync compares the versions of objects that cause no events. It asks only for their metadata, but RBAC has no verb for that.
# A role of its own, because an install may bind it in chosen namespaces only, or not at all.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: mysql-operator-versions
rules:
  - apiGroups: ['']
    resources: [secrets, configmaps]
    verbs: [get]
  - apiGroups: [batch]
    resources: [cronjobs]
    verbs: [get]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles, rolebindings]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: mysql-operator-versions
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: mysql-operator-versions
subjects:
  - kind: ServiceAccount
    name: mysql-operator-resync
    namespace: mysql-operator
