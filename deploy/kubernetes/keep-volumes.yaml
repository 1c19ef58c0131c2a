# This policy blocks the deletion of the members' namespace. Earlier manifests included the Namespace object, so a tool
# that prunes will try to delete the namespace during an upgrade. All installations share this policy.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: raftkms-keep-volumes
  annotations:
    # Apply the policy before Argo CD prunes.
    argocd.argoproj.io/sync-wave: "-1"
spec:
  # An error in this policy must not block other namespaces.
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
      - apiGroups: ["", discovery.k8s.io, networking.k8s.io]
        apiVersions: [v1]
        operations: [DELETE]
        resources: [namespaces, persistentvolumeclaims, pods, configmaps, services, endpointslices, networkpolicies]
  # The policy does not use the volume claims as parameters. After a policy is deleted and created again, Kubernetes
  # 1.34 does not notice new parameters.
  matchConditions:
    - name: belongs-to-raftkms
      expression: >-
        request.resource.resource == 'namespaces'
        ? oldObject.metadata.name.contains('raftkms')
        && oldObject.metadata.?labels[?'pod-security.kubernetes.io/enforce'].orValue('') == 'restricted'
        : oldObject.metadata.?labels[?'app.kubernetes.io/name'].orValue('') == 'raftkms'
        || oldObject.metadata.?labels[?'kubernetes.io/service-name'].orValue('') == 'raftkms'
        || oldObject.metadata.name.matches('^raftkms($|-started-|-scripts-)')
  validations:
    - expression: >-
        request.resource.resource != 'namespaces' || oldObject.metadata.?annotations[?'raftkms-may-delete'].orValue('') == 'true'
      message: Deleting this namespace destroys the volumes of its raftkms members. To allow the deletion, annotate the namespace with raftkms-may-delete=true.
    # A new policy takes a second to apply, so a prune can be faster. Kubernetes waits five seconds before it empties a namespace.
    - expression: >-
        request.resource.resource == 'namespaces' || !has(namespaceObject.metadata.deletionTimestamp)
        || namespaceObject.metadata.?annotations[?'raftkms-may-delete'].orValue('') == 'true'
      message: This namespace was deleted while it held volumes of raftkms members. See docs/operate/deploy/kubernetes-maintenance.md, "Argo CD and Flux".
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: raftkms-keep-volumes
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
spec:
  policyName: raftkms-keep-volumes
  validationActions: [Deny]
