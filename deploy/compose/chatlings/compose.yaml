# Chatlings on RabbitMQ and PostgreSQL: companions that talk at six in the morning and in the evening.
#
#   deploy/compose/make-secrets
#   docker compose -f deploy/compose/chatlings/compose.yaml up --build
#
# Then http://localhost:8000. How to begin with few people: docs/worlds/mechanics.md, "Going live".
name: parlor-chatlings

x-role: &role
  extends:
    file: ../parts.yaml
    service: role
  environment:
    PARLOR_BUS: amqp://parlor@rabbitmq:5672/%2f
    PARLOR_BUS_PASSWORD_FILE: /run/secrets/rabbitmq-password
  secrets: [rabbitmq-password, postgres-password]
  depends_on:
    migrate:
      condition: service_completed_successfully
    rabbitmq:
      condition: service_healthy
    postgres:
      condition: service_healthy

services:
  postgres:
    extends:
      file: ../parts.yaml
      service: postgres

  rabbitmq:
    extends:
      file: ../parts.yaml
      service: rabbitmq

  # Builds the image and runs once: brings the schema and the queues to what the roles expect.
  migrate:
    <<: *role
    extends:
      file: ../parts.yaml
      service: migrate
    command: [migrate, --world=chatlings]
    depends_on:
      rabbitmq:
        condition: service_healthy
      postgres:
        condition: service_healthy

  gateway:
    <<: *role
    command: [run, gateway, --world=chatlings, --no-migrate]
    # For the key that signs access tokens.
    volumes: ["gateway:/data"]
    ports:
      - "127.0.0.1:${PARLOR_PORT:-8000}:8000"

  relay:
    <<: *role
    command: [run, relay, --world=chatlings, --no-migrate]

  characters:
    <<: *role
    command: [run, character, --world=chatlings, --no-migrate]

  # Has them talk, at their times. Never two of it.
  jobs:
    <<: *role
    command: [run, jobs, --world=chatlings, --no-migrate]

secrets:
  postgres-password:
    file: ../secrets/postgres-password
  rabbitmq-password:
    file: ../secrets/rabbitmq-password
  rabbitmq-user.conf:
    file: ../secrets/rabbitmq-user.conf

volumes:
  gateway:
  postgres:
  rabbitmq:

networks:
  # The servers have no route out. Only published ports can be reached from the host.
  inside:
    internal: true
  outside:
