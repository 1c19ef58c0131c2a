# Apply this once, before the rest: kubectl apply -f namespace.yaml
# Deleting a namespace deletes its volumes. For that reason, kustomization.yaml omits this file, and Argo CD and Flux
# are told to keep the namespace.
apiVersion: v1
kind: Namespace
metadata:
  name: raftkms
  labels:
    pod-security.kubernetes.io/enforce: restricted
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
