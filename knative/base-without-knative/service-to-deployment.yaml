# Turns a Knative Service into a Deployment of one pod.
- { op: replace, path: /apiVersion, value: apps/v1 }
- { op: replace, path: /kind, value: Deployment }
- { op: add, path: /spec/replicas, value: 1 }
- { op: remove, path: /metadata/labels/networking.knative.dev~1visibility }
- { op: remove, path: /spec/template/metadata/annotations }
- { op: remove, path: /spec/template/spec/containerConcurrency }
# Knative also uses the request timeout as the pod's grace period.
- { op: move, from: /spec/template/spec/timeoutSeconds, path: /spec/template/spec/terminationGracePeriodSeconds }
# The pods get the label that Knative would give them, so that NetworkPolicies and log queries select them in both modes.
- { op: copy, from: /metadata/name, path: /spec/template/metadata/labels/serving.knative.dev~1service }
- { op: add, path: /spec/selector, value: { matchLabels: {} } }
- { op: copy, from: /metadata/name, path: /spec/selector/matchLabels/serving.knative.dev~1service }
# A startup probe replaces the readiness probe, so that the only pod does not leave its Service when it is busy.
- { op: remove, path: /spec/template/spec/containers/0/readinessProbe }
- op: add
  path: /spec/template/spec/containers/0/startupProbe
  value: { httpGet: { path: /healthz, port: 8080 }, periodSeconds: 1, failureThreshold: 120 }
# A process that hangs for two minutes is restarted, because no scale to zero would ever replace it.
- op: add
  path: /spec/template/spec/containers/0/livenessProbe
  value: { httpGet: { path: /healthz, port: 8080 }, periodSeconds: 30, timeoutSeconds: 10, failureThreshold: 4 }
