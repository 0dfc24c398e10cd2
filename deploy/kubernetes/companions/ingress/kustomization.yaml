# The way in leads WebSockets to chat-ws, and those of rooms to the gateway.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target:
      kind: Ingress
    patch: |-
      - op: add
        path: /spec/rules/0/http/paths/0
        value: {path: /ws, pathType: Prefix, backend: {service: {name: chat-ws, port: {name: http}}}}
      - op: add
        path: /spec/rules/0/http/paths/0
        value: {path: /ws/rooms, pathType: Prefix, backend: {service: {name: gateway, port: {name: http}}}}
  - target:
      kind: HTTPRoute
    patch: |-
      - op: add
        path: /spec/rules/0
        value:
          matches: [{path: {type: PathPrefix, value: /ws}}]
          backendRefs: [{name: chat-ws, port: 80}]
          timeouts: {request: 0s}
      - op: add
        path: /spec/rules/0
        value:
          matches: [{path: {type: PathPrefix, value: /ws/rooms}}]
          backendRefs: [{name: gateway, port: 80}]
          timeouts: {request: 0s}
