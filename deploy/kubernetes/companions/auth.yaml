apiVersion: v1
kind: Service
metadata:
  name: ai-companion-auth-service
  labels:
    app: auth
spec:
  selector:
    app: auth
  ports:
    - name: http
      port: 80
      targetPort: http
    # Its usual port outside of a cluster.
    - name: usual
      port: 3001
      targetPort: http
---
# Signs people in, and is the only one that can make tokens. Each pod has a key of its own, which ends with
# it; the others find the public half in the database, where it stays longer than a token is good.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: auth
  labels:
    app: auth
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
      app: auth
  template:
    metadata:
      labels:
        app: auth
        parlor.role: "true"
    spec:
      containers:
        - name: auth
          args: [run, auth, --no-migrate]
          lifecycle:
            preStop:
              # Until the gateways send no new request here.
              sleep:
                seconds: 5
          resources:
            requests:
              cpu: 200m
              memory: 96Mi
            limits:
              memory: 512Mi
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: auth
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app: auth
---
# The gateways hand on to it who wants to sign in.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: auth
spec:
  podSelector:
    matchLabels:
      app: auth
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app: gateway
      ports:
        - port: http
