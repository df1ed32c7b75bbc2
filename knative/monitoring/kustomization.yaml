# For a cluster with kube-state-metrics and the Prometheus operator. docs/user/monitoring.md says how the parts belong together.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - alerts.yaml
  - adapter.yaml
  - watcher.yaml
  - pooler.yaml
  - source.yaml
configMapGenerator:
  - name: mysql-operator-state-metrics
    namespace: mysql-operator
    files:
      - state-metrics.yaml
  # Grafana's sidecar loads each ConfigMap that has this label
  - name: mysql-operator-dashboard
    namespace: mysql-operator
    files:
      - mysql-operator.json=dashboard.json
    options:
      labels:
        grafana_dashboard: '1'
generatorOptions:
  disableNameSuffixHash: true
