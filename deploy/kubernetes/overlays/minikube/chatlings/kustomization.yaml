# Chatlings on minikube: docs/run/kubernetes.md
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: parlor
resources:
  - ../../../chatlings
components:
  - ../../../platforms/minikube
secretGenerator:
  - name: parlor-secrets
    files:
      - secrets/postgres-password
      - secrets/rabbitmq-password
      - secrets/rabbitmq-cookie
      - secrets/rabbitmq-user.conf
    literals:
      - rabbitmq-user=parlor
