# What all roles share. Passwords are in the secret `parlor-secrets` and reach them as files.
apiVersion: v1
kind: ConfigMap
metadata:
  name: parlor
data:
  PARLOR_STORE: postgres://parlor@postgres-headless:5432/parlor
  PARLOR_STORE_PASSWORD_FILE: /secrets/postgres-password
  # All processes must roll the same dice.
  PARLOR_SEED: "7"
  # Uses the keys in the secret parlor-models, which may also name a model.
  PARLOR_LLM: auto
  # Times all processes, when there are as many as autoscaling makes, below max_connections of PostgreSQL.
  PARLOR_TUNING__STORE_CONNECTIONS: "4"
  PARLOR_LOG: info,lapin=off,rdkafka=off,librdkafka=off
  PARLOR_LOG_FORMAT: json
  # Names under which people and roles reach a role, by commas; addresses are always fine.
  PARLOR_ALLOWED_HOSTS: gateway,chat-ws,ai-companion-auth-service,ai-character-service,parlor.localhost
