# Hogwarts on Amazon EKS: docs/run/kubernetes.md
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: parlor
resources:
  - ../../../hogwarts
components:
  - ../../../platforms/eks
  - ../../../hogwarts/autoscaling
secretGenerator:
  - name: parlor-secrets
    files:
      - secrets/postgres-password
      - secrets/kafka-password
    literals:
      - kafka-user=parlor
