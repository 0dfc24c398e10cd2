apiVersion: v1
kind: Service
metadata:
  name: ai-character-service
  labels:
    app: ai-character
spec:
  selector:
    app: ai-character
  ports:
    - name: http
      port: 80
      targetPort: http
    # Its usual port outside of a cluster.
    - name: usual
      port: 3000
      targetPort: http
---
# Whom people can talk with (/characters), and the characters that they make.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ai-character
  labels:
    app: ai-character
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
      app: ai-character
  template:
    metadata:
      labels:
        app: ai-character
        parlor.role: "true"
    spec:
      containers:
        - name: ai-character
          args: [run, characters, --no-migrate]
          lifecycle:
            preStop:
              # Until the gateways send no new request here.
              sleep:
                seconds: 5
          resources:
            requests:
              cpu: 100m
              memory: 96Mi
            limits:
              memory: 1Gi
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ai-character
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app: ai-character
---
# The gateways hand on to it who looks for characters.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ai-character
spec:
  podSelector:
    matchLabels:
      app: ai-character
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app: gateway
      ports:
        - port: http
