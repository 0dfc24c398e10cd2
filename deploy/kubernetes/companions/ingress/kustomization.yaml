# The way in leads WebSockets to chat-ws.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target:
      kind: Ingress
    patch: |-
      - op: add
        path: /spec/rules/0/http/paths/0
        value: {path: /ws, pathType: Prefix, backend: {service: {name: chat-ws, port: {name: http}}}}
  - target:
      kind: HTTPRoute
    patch: |-
      - op: add
        path: /spec/rules/0
        value:
          matches: [{path: {type: PathPrefix, value: /ws}}]
          backendRefs: [{name: chat-ws, port: 80}]
          timeouts: {request: 0s}
