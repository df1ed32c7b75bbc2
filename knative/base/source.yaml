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
  resources:
    # Generated from src/runtime/event/watched-resources.ts by `npm run generate`: do not edit.
    - apiVersion: example.com/v1alpha1
      kind: Mysql
    - apiVersion: example.com/v1alpha1
      kind: MysqlDatabase
    - apiVersion: example.com/v1alpha1
      kind: MysqlSource
    - apiVersion: v1
      kind: Pod
      selector:
        matchLabels:
          app: mysql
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
    # The generated entries end here.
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
