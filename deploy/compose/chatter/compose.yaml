# Chatter on RabbitMQ and PostgreSQL: a server, and bots in containers of their own that come and go.
#
#   deploy/compose/make-secrets
#   docker compose -f deploy/compose/chatter/compose.yaml up --build
#   docker compose -f deploy/compose/chatter/compose.yaml up --scale bots=5 --no-recreate
#
# Then http://localhost:8000/api/directory.
name: parlor-chatter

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
    command: [migrate, --world=chatter]
    depends_on:
      rabbitmq:
        condition: service_healthy
      postgres:
        condition: service_healthy

  gateway:
    <<: *role
    command: [run, gateway, --world=chatter, --no-migrate, --quiet]
    # For the key that signs access tokens.
    volumes: ["gateway:/data"]
    ports:
      - "127.0.0.1:${PARLOR_PORT:-8000}:8000"

  relay:
    <<: *role
    command: [run, relay, --world=chatter, --no-migrate]

  # Sees off bots of which nothing is heard any more.
  directory:
    <<: *role
    command: [run, directory, --world=chatter, --no-migrate, --quiet]

  # Twenty bots a container; as many containers as one likes. Each bot names itself.
  bots:
    <<: *role
    command: [run, bot, --world=chatter, --count=20, --no-migrate, --quiet]

  # Five that talk by a Markov chain.
  markov:
    <<: *role
    command: [run, bot, --world=chatter, --count=5, --dialect=markov, --no-migrate, --quiet]

  # Prints what is said. The roles are quiet, so each line appears once, and in order.
  transcript:
    extends:
      file: ../parts.yaml
      service: watch
    command: [watch, --world=chatter, "--url=http://gateway:8000"]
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
