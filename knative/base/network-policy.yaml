# All events reach the reconciler and the archiver through Knative's activator and ingress, including those
# from members' pods. Nothing else needs to connect to these pods.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: mysql-operator
  namespace: mysql-operator
spec:
  podSelector:
    matchExpressions:
      - key: serving.knative.dev/service
        operator: In
        values: [mysql-operator, mysql-operator-archive]
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector:
            matchExpressions:
              - key: kubernetes.io/metadata.name
                operator: In
                values: [knative-serving, knative-serving-ingress, kourier-system, istio-system, contour-internal]
