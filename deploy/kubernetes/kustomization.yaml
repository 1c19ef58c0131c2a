# Three members; see docs/containers.md. Set the image here, and the storage class in members.yaml.
# On OpenShift, the pods need the security context constraint nonroot-v2, because they run as user 26670.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: raftkms
resources:
  # If you use Argo CD or Flux, uncomment the next line. These tools delete a namespace that disappears from this list.
  # - namespace.yaml
  - keep-volumes.yaml
  - members.yaml
  - network.yaml
images:
  - name: raftkms
    newName: raftkms
    newTag: 0.4.0
# The ConfigMap's name ends with a hash, so a changed script reaches only new pods. Old pods need the old script until
# `update` has run.
configMapGenerator:
  - name: raftkms-scripts
    files:
      - member.sh
    options:
      annotations:
        argocd.argoproj.io/sync-options: Prune=false
        argocd.argoproj.io/compare-options: IgnoreExtraneous
        kustomize.toolkit.fluxcd.io/prune: disabled
# Kustomize does not know that the objects in keep-volumes.yaml have no namespace.
transformers:
  - |
    apiVersion: builtin
    kind: PatchTransformer
    metadata: {name: cluster-wide}
    target: {name: raftkms-keep-volumes}
    patch: '[{"op": "add", "path": "/metadata/namespace", "value": ""}, {"op": "remove", "path": "/metadata/namespace"}]'
