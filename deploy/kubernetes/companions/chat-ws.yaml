apiVersion: v1
kind: Service
metadata:
  name: chat-ws
  labels:
    app: chat-ws
    parlor.public: "true"
spec:
  selector:
    app: chat-ws
  ports:
    - name: http
      port: 80
      targetPort: http
    # Its usual port outside of a cluster.
    - name: usual
      port: 8004
      targetPort: http
---
# The WebSocket. An update loses no session: the new pod is ready first; the old one gets no new
# connection, then closes those it has with 1001, and clients come back to another pod with `session` and
# `after` (docs/program/talks.md).
apiVersion: apps/v1
kind: Deployment
metadata:
  name: chat-ws
  labels:
    app: chat-ws
    parlor.role: "true"
spec:
  replicas: 2
  strategy:
    type: RollingUpdate
    rollingUpdate:
      # The new one is ready before an old one goes.
      maxUnavailable: 0
      maxSurge: 1
  selector:
    matchLabels:
      app: chat-ws
  template:
    metadata:
      labels:
        app: chat-ws
        parlor.role: "true"
    spec:
      containers:
        - name: chat-ws
          args: [run, chat-ws, --no-migrate]
          env:
            # Where the others tell it what is new, and find it.
            - name: PARLOR_DELIVERIES
              value: 0.0.0.0:9004
            - name: PARLOR_DELIVERIES_AT
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
          lifecycle:
            preStop:
              # Until no new connection comes here; then those it has are told to go elsewhere.
              sleep:
                seconds: 5
          resources:
            requests:
              cpu: 200m
              memory: 128Mi
            limits:
              memory: 1Gi
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: chat-ws
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app: chat-ws
---
# People, from wherever the way in is; and the roles that have something to tell them.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: chat-ws
spec:
  podSelector:
    matchLabels:
      app: chat-ws
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: http
    - from:
        - podSelector:
            matchLabels:
              parlor.role: "true"
      ports:
        - port: deliveries
