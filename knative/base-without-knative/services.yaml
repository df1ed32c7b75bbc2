# These Services have the names and the port of Knative's, so that running agents, doorbells and poolers keep their addresses.
apiVersion: v1
kind: Service
metadata:
  name: mysql-operator
  namespace: mysql-operator
  labels:
    app.kubernetes.io/name: mysql-operator
spec:
  selector:
    serving.knative.dev/service: mysql-operator
  ports:
    - name: http
      port: 80
      targetPort: 8080
---
apiVersion: v1
kind: Service
metadata:
  name: mysql-operator-archive
  namespace: mysql-operator
  labels:
    app.kubernetes.io/name: mysql-operator-archive
spec:
  selector:
    serving.knative.dev/service: mysql-operator-archive
  ports:
    - name: http
      port: 80
      targetPort: 8080
