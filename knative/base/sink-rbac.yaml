# What Knative's contract for sources asks of a MysqlSource. With Knative's role addressable-resolver, the reconciler reads the
# address of a sink.ref.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: mysql-operator-sinks
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: addressable-resolver
subjects:
  - kind: ServiceAccount
    name: mysql-operator
    namespace: mysql-operator
---
# Knative adds this to its role source-observer, with which it and `kn source list` find sources of all kinds.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: mysql-operator-source-observer
  labels:
    duck.knative.dev/source: 'true'
rules:
  - apiGroups: [example.com]
    resources: [mysqlsources]
    verbs: [get, list, watch]
