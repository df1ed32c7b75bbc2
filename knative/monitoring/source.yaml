# The pods of MysqlSources, in all namespaces. A scrape reaches no server, so it wakes no sleeping Mysql.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: mysql-operator-sources
  namespace: mysql-operator
spec:
  namespaceSelector:
    any: true
  selector:
    matchExpressions:
      - key: mysql.example.com/source
        operator: Exists
  podMetricsEndpoints:
    - port: status
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_label_mysql_example_com_source]
          targetLabel: name
