# Without Knative, the watcher counts how its events were answered. With Knative, this selects no pod.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: mysql-operator-watcher
  namespace: mysql-operator
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: mysql-operator-watcher
  podMetricsEndpoints:
    - port: http
