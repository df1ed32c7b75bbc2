# Only the permissions that the reconciler uses. It never deletes a volume claim, StatefulSet, Service or Secret: the garbage collection of
# Kubernetes does that.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: mysql-operator
  namespace: mysql-operator
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: mysql-operator
rules:
  - apiGroups: [example.com]
    resources: [mysqls]
    verbs: [get, patch] # patch: only to remove annotations that have done their work
  - apiGroups: [example.com]
    resources: [mysqlsources]
    verbs: [get, list]
  - apiGroups: [example.com]
    resources: [mysqls/status, mysqlsources/status]
    verbs: [patch]
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, create, patch]
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get, create, patch, delete] # the doorbell of spec.sleep, spec.pooler, and the pod of a MysqlSource
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list, create, patch, delete] # spec.networkPolicy; whether members reach each other's port 33062; why no member answers
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, create, patch]
  - apiGroups: ['']
    resources: [services]
    verbs: [get, list, create, patch]
  - apiGroups: ['']
    resources: [configmaps, secrets]
    verbs: [get, create, patch]
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, patch, delete] # patch: the role labels, and the agent's image. get: to grant it to the members
  - apiGroups: ['']
    resources: [serviceaccounts]
    verbs: [get, create, patch]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles, rolebindings]
    verbs: [get, create, patch] # without escalate and bind: it can grant only what it has
  - apiGroups: ['']
    resources: [persistentvolumeclaims]
    verbs: [list, create, patch] # create: the first volume of a restore. patch: to grow them, to set their owner, and to note what happened
  - apiGroups: [batch]
    resources: [cronjobs]
    verbs: [get, list, create, patch, delete] # delete: when spec.backup is removed
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, list, create, delete] # list: to report those that cannot run. delete: when spec.restore changes, or a node is lost
  - apiGroups: ['']
    resources: [events]
    verbs: [list]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: mysql-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: mysql-operator
subjects:
  - kind: ServiceAccount
    name: mysql-operator
    namespace: mysql-operator
