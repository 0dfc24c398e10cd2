# What every role has besides its own.
- op: add
  path: /spec/template/spec/automountServiceAccountToken
  value: false
# Variables of other services, as Kubernetes would set them, are none of its settings.
- op: add
  path: /spec/template/spec/enableServiceLinks
  value: false
- op: add
  path: /spec/template/spec/terminationGracePeriodSeconds
  value: 45
- op: add
  path: /spec/template/spec/securityContext
  value:
    runAsNonRoot: true
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    seccompProfile:
      type: RuntimeDefault
- op: add
  path: /spec/template/spec/containers/0/image
  value: parlor
- op: add
  path: /spec/template/spec/containers/0/envFrom
  value:
    - configMapRef:
        name: parlor
    # The language model of all roles, if this secret exists: PARLOR_LLM, GEMINI_API_KEY and other keys.
    - secretRef:
        name: parlor-models
        optional: true
- op: add
  path: /spec/template/spec/containers/0/securityContext
  value:
    allowPrivilegeEscalation: false
    readOnlyRootFilesystem: true
    capabilities:
      drop: [ALL]
- op: add
  path: /spec/template/spec/containers/0/volumeMounts
  value:
    - name: secrets
      mountPath: /secrets
      readOnly: true
- op: add
  path: /spec/template/spec/volumes
  value:
    - name: secrets
      secret:
        secretName: parlor-secrets
        items:
          - key: postgres-password
            path: postgres-password
