# RBAC can name the pods that a member's token may patch, but not the fields. This leaves it the role labels.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: mysql-operator-member-agent
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: ['']
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [pods]
  matchConditions:
    - name: member-agent
      expression: request.userInfo.username.startsWith('system:serviceaccount:') && request.userInfo.username.endsWith('.mysql-agent')
  validations:
    - message: a member may not change the spec, owners or finalizers of a pod
      expression: >-
        object.spec == oldObject.spec &&
        dyn(object.metadata).?ownerReferences == dyn(oldObject.metadata).?ownerReferences &&
        object.metadata.?finalizers == oldObject.metadata.?finalizers
    - message: a member may not change other labels than role and reads
      expression: >-
        [[object.metadata.?labels.orValue({}), oldObject.metadata.?labels.orValue({})]].all(both, both.all(one, one.all(key,
        key in ['mysql.example.com/role', 'mysql.example.com/reads'] || both[0][?key] == both[1][?key])))
    - message: a member may not change other annotations than routed-by
      expression: >-
        [[object.metadata.?annotations.orValue({}), oldObject.metadata.?annotations.orValue({})]].all(both, both.all(one, one.all(key,
        key in ['mysql.example.com/routed-by'] || both[0][?key] == both[1][?key])))
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: mysql-operator-member-agent
spec:
  policyName: mysql-operator-member-agent
  validationActions: [Deny]
