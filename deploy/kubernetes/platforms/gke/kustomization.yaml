# Google GKE: fast disks, a load balancer of Google's in front, an image from Artifact Registry.
# docs/run/kubernetes.md says what to put in the places of PROJECT, REGION, the host's name and the load balancer's
# address (203.0.113.10).
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - ingress.yaml
  - backend.yaml
images:
  - name: parlor
    newName: REGION-docker.pkg.dev/PROJECT/parlor/parlor
    newTag: v0.2.0
patches:
  - target:
      kind: StatefulSet
      labelSelector: parlor.disk=true
    patch: |-
      - op: add
        path: /spec/volumeClaimTemplates/0/spec/storageClassName
        value: premium-rwo
  - target:
      kind: ConfigMap
      name: parlor
    patch: |-
      - op: replace
        path: /data/PARLOR_ALLOWED_HOSTS
        value: gateway,chat-ws,ai-companion-auth-service,ai-character-service,parlor.example.com
      # Google's proxies, and the load balancer's own address, which they put after that of who asks.
      - op: add
        path: /data/PARLOR_TRUSTED_PROXIES
        value: 35.191.0.0/16,130.211.0.0/22,203.0.113.10
  - target:
      kind: Service
      labelSelector: parlor.public=true
    patch: |-
      - op: add
        path: /metadata/annotations
        value:
          cloud.google.com/neg: '{"ingress": true}'
          cloud.google.com/backend-config: '{"default": "people"}'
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
