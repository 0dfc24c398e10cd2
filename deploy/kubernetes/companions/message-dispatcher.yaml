# Stores what characters answer, and hands it to the pod of chat-ws that holds the session.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: message-dispatcher
  labels:
    app: message-dispatcher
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
      app: message-dispatcher
  template:
    metadata:
      labels:
        app: message-dispatcher
        parlor.role: "true"
    spec:
      containers:
        - name: message-dispatcher
          args: [run, dispatcher, --no-migrate]
          resources:
            requests:
              cpu: 100m
              memory: 64Mi
            limits:
              memory: 512Mi
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: message-dispatcher
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app: message-dispatcher
