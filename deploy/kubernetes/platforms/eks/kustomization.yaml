# Amazon EKS: disks of EBS (gp3), a load balancer in front, an image from ECR. docs/run/kubernetes.md says what to
# put in the places of ACCOUNT, REGION and the host's name.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - ingress.yaml
  - storage.yaml
images:
  - name: parlor
    newName: ACCOUNT.dkr.ecr.REGION.amazonaws.com/parlor
    newTag: v0.2.0
patches:
  - target:
      kind: StatefulSet
      labelSelector: parlor.disk=true
    patch: |-
      - op: add
        path: /spec/volumeClaimTemplates/0/spec/storageClassName
        value: parlor-gp3
  - target:
      kind: ConfigMap
      name: parlor
    patch: |-
      - op: replace
        path: /data/PARLOR_ALLOWED_HOSTS
        value: gateway,chat-ws,ai-companion-auth-service,ai-character-service,parlor.example.com
  # A pod is ready when the load balancer has found it well, too, so that an update never leaves it without any.
  - target:
      kind: Namespace
      name: parlor
    patch: |-
      - op: add
        path: /metadata/labels/elbv2.k8s.aws~1pod-readiness-gate-inject
        value: enabled
  # Until the load balancer sends nothing here any more, which takes it longer than a proxy in the cluster; then they
  # have as long as elsewhere to end what they have in hand. Not measured.
  - target:
      kind: Deployment
      name: gateway|chat-ws
    patch: |-
      - op: replace
        path: /spec/template/spec/containers/0/lifecycle/preStop/sleep/seconds
        value: 40
      - op: replace
        path: /spec/template/spec/terminationGracePeriodSeconds
        value: 80
