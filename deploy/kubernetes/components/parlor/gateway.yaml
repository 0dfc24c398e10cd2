apiVersion: v1
kind: Service
metadata:
  name: gateway
  labels:
    app: gateway
    parlor.public: "true"
spec:
  selector:
    app: gateway
  ports:
    - name: http
      port: 80
      targetPort: http
    # Its usual port outside of a cluster.
    - name: usual
      port: 8000
      targetPort: http
---
# The HTTP API, live events and the web page.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gateway
  labels:
    app: gateway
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
      app: gateway
  template:
    metadata:
      labels:
        app: gateway
        parlor.role: "true"
    spec:
      containers:
        - name: gateway
          args: [run, gateway, --no-migrate]
          lifecycle:
            preStop:
              # Until no new request is sent here; then it ends what it has in hand.
              sleep:
                seconds: 5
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
  name: gateway
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app: gateway
