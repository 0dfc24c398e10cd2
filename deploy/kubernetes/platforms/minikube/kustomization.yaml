# One machine: one of everything, small, and an image that was built inside it. docs/run/kubernetes.md
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - ingress.yaml
images:
  - name: parlor
    newName: parlor
    newTag: latest
patches:
  - target:
      kind: StatefulSet
      labelSelector: parlor.disk=true
    patch: |-
      - op: replace
        path: /spec/replicas
        value: 1
      - op: replace
        path: /spec/template/spec/containers/0/resources
        value: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 1Gi}}
      - op: replace
        path: /spec/volumeClaimTemplates/0/spec/resources/requests/storage
        value: 1Gi
  # One node has no others whose queues it could wait for.
  - target:
      kind: StatefulSet
      name: rabbitmq
    patch: |-
      - op: remove
        path: /spec/template/spec/containers/0/lifecycle
  - target:
      kind: StatefulSet
      name: kafka
    patch: |-
      - op: replace
        path: /spec/template/spec/containers/0/env/2/value
        value: "1"
  - target:
      kind: Deployment
      labelSelector: parlor.role=true
    patch: |-
      - op: replace
        path: /spec/replicas
        value: 1
  - target:
      labelSelector: parlor.role=true
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/imagePullPolicy
        value: IfNotPresent
