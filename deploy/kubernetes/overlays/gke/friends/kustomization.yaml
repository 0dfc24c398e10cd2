# Friends on Google GKE: docs/run/kubernetes.md
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: parlor
resources:
  - ../../../friends
components:
  - ../../../platforms/gke
  - ../../../friends/autoscaling
secretGenerator:
  - name: parlor-secrets
    files:
      - secrets/postgres-password
      - secrets/rabbitmq-password
      - secrets/rabbitmq-cookie
      - secrets/rabbitmq-user.conf
    literals:
      - rabbitmq-user=parlor
