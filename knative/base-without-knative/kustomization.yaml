# The operator for a cluster without Knative. An overlay can name this folder in place of ../base. The two Knative Services
# become Deployments with the same containers, and the watcher replaces the ApiServerSource.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../base
  - services.yaml
  - watcher.yaml
patches:
  - patch: |
      $patch: delete
      apiVersion: sources.knative.dev/v1
      kind: ApiServerSource
      metadata:
        name: mysql-operator
        namespace: mysql-operator
  # The role that this binds is part of Knative.
  - patch: |
      $patch: delete
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRoleBinding
      metadata:
        name: mysql-operator-sinks
  - target: { group: serving.knative.dev, kind: Service }
    path: service-to-deployment.yaml
  # These pods leave a lost node as soon as Kubernetes notices the loss, and not 300 s later. They hold no state, so a needless
  # move costs only a restart. If all nodes seem lost at once, Kubernetes evicts nothing.
  - target: { group: apps, kind: Deployment }
    patch: |
      - op: add
        path: /spec/template/spec/tolerations
        value:
          - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 0 }
          - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 0 }
  # Events come directly from the pods of any namespace, as they otherwise may through Knative's gateway.
  - target: { kind: NetworkPolicy, name: mysql-operator }
    patch: |
      - op: replace
        path: /spec/ingress
        value:
          - from: [{ namespaceSelector: {} }]
            ports: [{ protocol: TCP, port: 8080 }]
