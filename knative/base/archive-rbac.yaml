# Only the permissions that the archiver uses. It reads each Mysql's store settings, and records its progress
# on the backup CronJob. It changes nothing else.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: mysql-operator-archive
  namespace: mysql-operator
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: mysql-operator-archive
rules:
  - apiGroups: [example.com]
    resources: [mysqls]
    verbs: [get, list] # list: whether a prefix leads into another namespace's folder
  - apiGroups: ['']
    resources: [secrets] # of the members' accounts, of the store, and the key of encrypted backups
    verbs: [get]
  - apiGroups: ['']
    resources: [pods]
    verbs: [list]
  - apiGroups: [batch]
    resources: [cronjobs]
    verbs: [get, patch] # patch: the annotation with the record
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: mysql-operator-archive
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: mysql-operator-archive
subjects:
  - kind: ServiceAccount
    name: mysql-operator-archive
    namespace: mysql-operator
