apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - namespace.yaml
  - function-rbac.yaml
  - list-rbac.yaml
  - archive-rbac.yaml
  - resync-rbac.yaml
  - versions-rbac.yaml
  - source-rbac.yaml
  - sink-rbac.yaml
  - people-rbac.yaml
  - function.yaml
  - archive.yaml
  - source.yaml
  - resync.yaml
  - network-policy.yaml
