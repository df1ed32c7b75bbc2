apiVersion: sources.knative.dev/v1
kind: ApiServerSource
metadata:
  name: mysql-operator
  namespace: mysql-operator
  labels:
    app.kubernetes.io/name: mysql-operator
spec:
  serviceAccountName: mysql-operator-source
  # the events carry only names: the reconciler reads everything else live
  mode: Reference
  # an empty selector means all namespaces. Knative still writes their list into the adapter's Deployment: when a namespace comes or goes,
  # the adapter's pod is replaced
  namespaceSelector: {}
  # each entry costs Knative three access reviews for each namespace, so the less urgent kinds are left to the resync. So are CronJobs,
  # which the archiver keeps annotating, and ConfigMaps, whose scripts the adapter would list at each start
  resources:
    - apiVersion: example.com/v1alpha1
      kind: Mysql
    # the adapter exits on an unknown API version, but skips an unknown kind of a known one until its next start
    - apiVersion: example.com/v1alpha1
      kind: MysqlDatabase
    - apiVersion: v1
      kind: Pod
      selector:
        matchLabels:
          app: mysql
    # a Job whose pod is refused causes no other event
    - apiVersion: batch/v1
      kind: Job
      selector:
        matchLabels:
          app.kubernetes.io/managed-by: mysql-operator
    - apiVersion: v1
      kind: Service
      selector:
        matchLabels:
          app.kubernetes.io/managed-by: mysql-operator
    - apiVersion: apps/v1
      kind: StatefulSet
      selector:
        matchLabels:
          app.kubernetes.io/managed-by: mysql-operator
    - apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      selector:
        matchLabels:
          app.kubernetes.io/managed-by: mysql-operator
    - apiVersion: policy/v1
      kind: PodDisruptionBudget
      selector:
        matchLabels:
          app.kubernetes.io/managed-by: mysql-operator
    # the adapter's own pods: when one is replaced, the reconciler looks for the changes that neither of the two has reported
    - apiVersion: v1
      kind: Pod
      selector:
        matchLabels:
          eventing.knative.dev/source: apiserver-source-controller
          eventing.knative.dev/sourceName: mysql-operator
  sink:
    ref:
      apiVersion: serving.knative.dev/v1
      kind: Service
      name: mysql-operator
      namespace: mysql-operator
