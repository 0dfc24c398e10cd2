# Writes the characters' answers, with the language model that the secret `parlor-models` names.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ai-consumer
  labels:
    app: ai-consumer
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
      app: ai-consumer
  template:
    metadata:
      labels:
        app: ai-consumer
        parlor.role: "true"
    spec:
      containers:
        - name: ai-consumer
          args: [run, mind, --no-migrate]
          resources:
            requests:
              cpu: 200m
              memory: 96Mi
            limits:
              memory: 1Gi
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ai-consumer
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app: ai-consumer
