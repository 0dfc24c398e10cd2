# Sends what crashed processes left behind, and keeps the index of words. One is enough; two do no harm.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: relay
  labels:
    app: relay
    parlor.role: "true"
spec:
  replicas: 1
  strategy:
    type: RollingUpdate
    rollingUpdate:
      # The new one is ready before an old one goes.
      maxUnavailable: 0
      maxSurge: 1
  selector:
    matchLabels:
      app: relay
  template:
    metadata:
      labels:
        app: relay
        parlor.role: "true"
    spec:
      containers:
        - name: relay
          args: [run, relay, --no-migrate]
          resources:
            requests:
              cpu: 100m
              memory: 64Mi
            limits:
              memory: 512Mi
