/**
 * Lists the protobuf field numbers that `kubectl create` and Go clients need, from `generated.proto` of
 * Kubernetes 1.34.
 *
 * `2 spec JobSpec` means that field 2 is named `spec` and has the type JobSpec. A field without a type is a
 * string. `[]` marks a list, `{}` a map, `?` a field that is omitted when it is 0 or false, and `~` a message
 * whose fields are inlined into the enclosing object.
 */

export const MESSAGES = `
Job: 1 metadata ObjectMeta, 2 spec JobSpec, 3 status ignored
ObjectMeta: 1 name, 2 generateName, 3 namespace, 5 uid, 6 resourceVersion, 7 generation ignored, 8 creationTimestamp ignored,
  9 deletionTimestamp ignored, 10 deletionGracePeriodSeconds ignored, 11 labels string{}, 12 annotations string{},
  13 ownerReferences OwnerReference[], 14 finalizers string[], 17 managedFields ignored
DeleteOptions: 1 gracePeriodSeconds int, 2 preconditions Preconditions, 3 orphanDependents bool, 4 propagationPolicy,
  5 dryRun string[]
Preconditions: 1 uid, 2 resourceVersion
OwnerReference: 1 kind, 3 name, 4 uid, 5 apiVersion, 6 controller bool, 7 blockOwnerDeletion bool
JobSpec: 1 parallelism int, 2 completions int, 3 activeDeadlineSeconds int, 4 selector LabelSelector,
  5 manualSelector bool, 6 template PodTemplateSpec, 7 backoffLimit int, 8 ttlSecondsAfterFinished int,
  9 completionMode, 10 suspend bool, 11 podFailurePolicy PodFailurePolicy, 14 podReplacementPolicy
PodFailurePolicy: 1 rules PodFailurePolicyRule[]
PodFailurePolicyRule: 1 action, 3 onPodConditions PodFailurePolicyOnPodConditionsPattern[]
PodFailurePolicyOnPodConditionsPattern: 1 type, 2 status
LabelSelector: 1 matchLabels string{}, 2 matchExpressions LabelSelectorRequirement[]
LabelSelectorRequirement: 1 key, 2 operator, 3 values string[]
PodTemplateSpec: 1 metadata ObjectMeta, 2 spec PodSpec
PodSpec: 1 volumes Volume[], 2 containers Container[], 3 restartPolicy, 4 terminationGracePeriodSeconds int,
  5 activeDeadlineSeconds int, 6 dnsPolicy, 7 nodeSelector string{}, 8 serviceAccountName, 9 serviceAccount,
  10 nodeName, 11 hostNetwork bool?, 12 hostPID bool?, 13 hostIPC bool?,
  14 securityContext PodSecurityContext, 15 imagePullSecrets LocalObjectReference[], 16 hostname,
  17 subdomain, 18 affinity Affinity, 19 schedulerName, 20 initContainers Container[],
  21 automountServiceAccountToken bool, 22 tolerations Toleration[], 24 priorityClassName, 25 priority int,
  27 shareProcessNamespace bool, 29 runtimeClassName, 30 enableServiceLinks bool, 31 preemptionPolicy,
  32 overhead Quantity{}, 33 topologySpreadConstraints TopologySpreadConstraint[], 35 setHostnameAsFQDN bool,
  37 hostUsers bool, 40 resources ResourceRequirements, 41 hostnameOverride
Volume: 1 name, 2 ~ VolumeSource
VolumeSource: 2 emptyDir EmptyDirVolumeSource, 6 secret SecretVolumeSource,
  10 persistentVolumeClaim PersistentVolumeClaimVolumeSource, 19 configMap ConfigMapVolumeSource,
  26 projected ProjectedVolumeSource, 29 ephemeral EphemeralVolumeSource
EmptyDirVolumeSource: 1 medium, 2 sizeLimit Quantity
SecretVolumeSource: 1 secretName, 2 items KeyToPath[], 3 defaultMode int, 4 optional bool
KeyToPath: 1 key, 2 path, 3 mode int
PersistentVolumeClaimVolumeSource: 1 claimName, 2 readOnly bool?
ConfigMapVolumeSource: 1 ~ LocalObjectReference, 2 items KeyToPath[], 3 defaultMode int, 4 optional bool
LocalObjectReference: 1 name
ProjectedVolumeSource: 1 sources VolumeProjection[], 2 defaultMode int
VolumeProjection: 1 secret SecretProjection, 3 configMap ConfigMapProjection,
  4 serviceAccountToken ServiceAccountTokenProjection
SecretProjection: 1 ~ LocalObjectReference, 2 items KeyToPath[], 4 optional bool
ConfigMapProjection: 1 ~ LocalObjectReference, 2 items KeyToPath[], 4 optional bool
ServiceAccountTokenProjection: 1 audience, 2 expirationSeconds int, 3 path
EphemeralVolumeSource: 1 volumeClaimTemplate PersistentVolumeClaimTemplate
PersistentVolumeClaimTemplate: 1 metadata ObjectMeta, 2 spec PersistentVolumeClaimSpec
PersistentVolumeClaimSpec: 1 accessModes string[], 2 resources VolumeResourceRequirements, 3 volumeName,
  4 selector LabelSelector, 5 storageClassName, 6 volumeMode, 9 volumeAttributesClassName
VolumeResourceRequirements: 1 limits Quantity{}, 2 requests Quantity{}
Container: 1 name, 2 image, 3 command string[], 4 args string[], 5 workingDir, 6 ports ContainerPort[],
  7 env EnvVar[], 8 resources ResourceRequirements, 9 volumeMounts VolumeMount[], 13 terminationMessagePath,
  14 imagePullPolicy, 15 securityContext SecurityContext, 16 stdin bool?, 17 stdinOnce bool?, 18 tty bool?,
  19 envFrom EnvFromSource[], 20 terminationMessagePolicy, 24 restartPolicy
ContainerPort: 1 name, 2 hostPort int?, 3 containerPort int?, 4 protocol, 5 hostIP
EnvFromSource: 1 prefix, 2 configMapRef ConfigMapEnvSource, 3 secretRef SecretEnvSource
ConfigMapEnvSource: 1 ~ LocalObjectReference, 2 optional bool
SecretEnvSource: 1 ~ LocalObjectReference, 2 optional bool
EnvVar: 1 name, 2 value, 3 valueFrom EnvVarSource
EnvVarSource: 1 fieldRef ObjectFieldSelector, 2 resourceFieldRef ResourceFieldSelector,
  3 configMapKeyRef ConfigMapKeySelector, 4 secretKeyRef SecretKeySelector
ObjectFieldSelector: 1 apiVersion, 2 fieldPath
ResourceFieldSelector: 1 containerName, 2 resource, 3 divisor Quantity
ConfigMapKeySelector: 1 ~ LocalObjectReference, 2 key, 3 optional bool
SecretKeySelector: 1 ~ LocalObjectReference, 2 key, 3 optional bool
ResourceRequirements: 1 limits Quantity{}, 2 requests Quantity{}
VolumeMount: 1 name, 2 readOnly bool?, 3 mountPath, 4 subPath, 5 mountPropagation, 6 subPathExpr,
  7 recursiveReadOnly
SecurityContext: 1 capabilities Capabilities, 2 privileged bool, 4 runAsUser int, 5 runAsNonRoot bool,
  6 readOnlyRootFilesystem bool, 7 allowPrivilegeEscalation bool, 8 runAsGroup int, 9 procMount,
  11 seccompProfile SeccompProfile
Capabilities: 1 add string[], 2 drop string[]
SeccompProfile: 1 type, 2 localhostProfile
PodSecurityContext: 2 runAsUser int, 3 runAsNonRoot bool, 4 supplementalGroups int[], 5 fsGroup int,
  6 runAsGroup int, 9 fsGroupChangePolicy, 10 seccompProfile SeccompProfile, 12 supplementalGroupsPolicy,
  13 seLinuxChangePolicy
Affinity: 1 nodeAffinity NodeAffinity, 2 podAffinity PodAffinity, 3 podAntiAffinity PodAntiAffinity
NodeAffinity: 1 requiredDuringSchedulingIgnoredDuringExecution NodeSelector,
  2 preferredDuringSchedulingIgnoredDuringExecution PreferredSchedulingTerm[]
NodeSelector: 1 nodeSelectorTerms NodeSelectorTerm[]
NodeSelectorTerm: 1 matchExpressions NodeSelectorRequirement[], 2 matchFields NodeSelectorRequirement[]
NodeSelectorRequirement: 1 key, 2 operator, 3 values string[]
PreferredSchedulingTerm: 1 weight int?, 2 preference NodeSelectorTerm
PodAffinity: 1 requiredDuringSchedulingIgnoredDuringExecution PodAffinityTerm[],
  2 preferredDuringSchedulingIgnoredDuringExecution WeightedPodAffinityTerm[]
PodAffinityTerm: 1 labelSelector LabelSelector, 2 namespaces string[], 3 topologyKey,
  4 namespaceSelector LabelSelector, 5 matchLabelKeys string[], 6 mismatchLabelKeys string[]
WeightedPodAffinityTerm: 1 weight int?, 2 podAffinityTerm PodAffinityTerm
PodAntiAffinity: 1 requiredDuringSchedulingIgnoredDuringExecution PodAffinityTerm[],
  2 preferredDuringSchedulingIgnoredDuringExecution WeightedPodAffinityTerm[]
Toleration: 1 key, 2 operator, 3 value, 4 effect, 5 tolerationSeconds int
TopologySpreadConstraint: 1 maxSkew int?, 2 topologyKey, 3 whenUnsatisfiable, 4 labelSelector LabelSelector,
  5 minDomains int, 6 nodeAffinityPolicy, 7 nodeTaintsPolicy, 8 matchLabelKeys string[]
CronJob: 1 metadata ObjectMeta, 2 spec CronJobSpec, 3 status ignored
CronJobSpec: 1 schedule, 2 startingDeadlineSeconds int, 3 concurrencyPolicy, 4 suspend bool,
  5 jobTemplate JobTemplateSpec, 6 successfulJobsHistoryLimit int, 7 failedJobsHistoryLimit int, 8 timeZone
JobTemplateSpec: 1 metadata ObjectMeta, 2 spec JobSpec
ConfigMap: 1 metadata ObjectMeta, 2 data string{}, 3 binaryData bytes{}, 4 immutable bool
Secret: 1 metadata ObjectMeta, 2 data bytes{}, 3 type, 4 stringData string{}, 5 immutable bool
Pod: 1 metadata ObjectMeta, 2 spec PodSpec, 3 status ignored
PersistentVolumeClaim: 1 metadata ObjectMeta, 2 spec PersistentVolumeClaimSpec, 3 status ignored
StatefulSet: 1 metadata ObjectMeta, 2 spec StatefulSetSpec, 3 status ignored
StatefulSetSpec: 1 replicas int, 2 selector LabelSelector, 3 template PodTemplateSpec,
  4 volumeClaimTemplates PersistentVolumeClaim[], 5 serviceName, 6 podManagementPolicy,
  7 updateStrategy StatefulSetUpdateStrategy, 8 revisionHistoryLimit int, 9 minReadySeconds int?,
  10 persistentVolumeClaimRetentionPolicy StatefulSetPersistentVolumeClaimRetentionPolicy,
  11 ordinals StatefulSetOrdinals
StatefulSetUpdateStrategy: 1 type, 2 rollingUpdate RollingUpdateStatefulSetStrategy
RollingUpdateStatefulSetStrategy: 1 partition int, 2 maxUnavailable IntOrString
StatefulSetPersistentVolumeClaimRetentionPolicy: 1 whenDeleted, 2 whenScaled
StatefulSetOrdinals: 1 start int
Lease: 1 metadata ObjectMeta, 2 spec LeaseSpec
LeaseSpec: 1 holderIdentity, 2 leaseDurationSeconds int, 3 acquireTime MicroTime, 4 renewTime MicroTime,
  5 leaseTransitions int, 6 strategy, 7 preferredHolder
Event: 1 metadata ObjectMeta, 2 involvedObject ObjectReference, 3 reason, 4 message, 5 source EventSource,
  6 firstTimestamp Time, 7 lastTimestamp Time, 8 count int?, 9 type, 10 eventTime MicroTime, 11 series EventSeries,
  12 action, 13 related ObjectReference, 14 reportingComponent, 15 reportingInstance
Event@events.k8s.io: 1 metadata ObjectMeta, 2 eventTime MicroTime, 3 series EventSeries, 4 reportingController,
  5 reportingInstance, 6 action, 7 reason, 8 regarding ObjectReference, 9 related ObjectReference, 10 note, 11 type,
  12 deprecatedSource EventSource, 13 deprecatedFirstTimestamp Time, 14 deprecatedLastTimestamp Time,
  15 deprecatedCount int?
EventSource: 1 component, 2 host
EventSeries: 1 count int, 2 lastObservedTime MicroTime
ObjectReference: 1 kind, 2 namespace, 3 name, 4 uid, 5 apiVersion, 6 resourceVersion, 7 fieldPath
Namespace: 1 metadata ObjectMeta, 3 status ignored
ServiceAccount: 1 metadata ObjectMeta, 3 imagePullSecrets LocalObjectReference[],
  4 automountServiceAccountToken bool
Service: 1 metadata ObjectMeta, 2 spec ServiceSpec, 3 status ignored
ServiceSpec: 1 ports ServicePort[], 2 selector string{}, 3 clusterIP, 4 type, 5 externalIPs string[],
  7 sessionAffinity, 8 loadBalancerIP, 9 loadBalancerSourceRanges string[], 10 externalName,
  11 externalTrafficPolicy, 12 healthCheckNodePort int?, 13 publishNotReadyAddresses bool?,
  17 ipFamilyPolicy, 18 clusterIPs string[], 19 ipFamilies string[], 20 allocateLoadBalancerNodePorts bool,
  21 loadBalancerClass, 22 internalTrafficPolicy, 23 trafficDistribution
ServicePort: 1 name, 2 protocol, 3 port int?, 4 targetPort IntOrString, 5 nodePort int?, 6 appProtocol
ResourceQuota: 1 metadata ObjectMeta, 2 spec ResourceQuotaSpec, 3 status ignored
ResourceQuotaSpec: 1 hard Quantity{}, 2 scopes string[]
PodDisruptionBudget: 1 metadata ObjectMeta, 2 spec PodDisruptionBudgetSpec, 3 status ignored
PodDisruptionBudgetSpec: 1 minAvailable IntOrString, 2 selector LabelSelector, 3 maxUnavailable IntOrString,
  4 unhealthyPodEvictionPolicy
`;
