# Companions on Amazon EKS: docs/run/kubernetes.md
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: parlor
resources:
  - ../../../companions
components:
  - ../../../platforms/eks
  - ../../../companions/ingress
  - ../../../companions/autoscaling
secretGenerator:
  - name: parlor-secrets
    files:
      - secrets/postgres-password
      - secrets/rabbitmq-password
      - secrets/rabbitmq-cookie
      - secrets/rabbitmq-user.conf
      - secrets/redis-password
      - secrets/redis.conf
    literals:
      - rabbitmq-user=parlor
