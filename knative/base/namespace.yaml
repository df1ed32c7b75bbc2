apiVersion: v1
kind: Namespace
metadata:
  name: mysql-operator
  labels:
    app.kubernetes.io/name: mysql-operator
    # all pods here meet the strictest profile, and so do Knative's own since 1.12
    pod-security.kubernetes.io/enforce: restricted
