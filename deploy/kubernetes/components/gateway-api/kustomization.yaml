# The way in by Gateway API instead of an Ingress, for clusters that have an implementation of it. It comes right after the
# platform in an overlay's `components`. docs/run/kubernetes.md names the class of some implementations.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - way-in.yaml
patches:
  - patch: |-
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata:
        name: gateway
      $patch: delete
