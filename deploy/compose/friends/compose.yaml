# Friends on RabbitMQ and PostgreSQL, a container for each role.
#
#   deploy/compose/make-secrets
#   docker compose -f deploy/compose/friends/compose.yaml up --build
#
# Then http://localhost:8000. With ../observability.yaml as a second -f there are Prometheus, Grafana and
# traces besides.
name: parlor-friends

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
    command: [migrate, --world=friends]
    depends_on:
      rabbitmq:
        condition: service_healthy
      postgres:
        condition: service_healthy

  gateway:
    <<: *role
    command: [run, gateway, --world=friends, --no-migrate, --quiet]
    # For the key that signs access tokens.
    volumes: ["gateway:/data"]
    ports:
      - "127.0.0.1:${PARLOR_PORT:-8000}:8000"

  relay:
    <<: *role
    command: [run, relay, --world=friends, --no-migrate]

  jobs:
    <<: *role
    command: [run, jobs, --world=friends, --no-migrate, --quiet]

  ross:
    <<: *role
    command: [run, character, --world=friends, --name=Ross, --no-migrate, --quiet]

  rachel:
    <<: *role
    command: [run, character, --world=friends, --name=Rachel, --no-migrate, --quiet]

  joey:
    <<: *role
    command: [run, character, --world=friends, --name=Joey, --no-migrate, --quiet]

  chandler:
    <<: *role
    command: [run, character, --world=friends, --name=Chandler, --no-migrate, --quiet]

  # Prints what is said. The roles are quiet, so each line appears once, and in order.
  transcript:
    extends:
      file: ../parts.yaml
      service: watch
    command: [watch, --world=friends, "--url=http://gateway:8000"]
    depends_on:
      gateway:
        condition: service_started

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
