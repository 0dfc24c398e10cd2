# Companions on RabbitMQ, Redis and PostgreSQL: people talk with characters, a container for each role.
#
#   deploy/compose/make-secrets
#   docker compose -f deploy/compose/companions/compose.yaml up --build
#
# All is at http://localhost:8000, the WebSocket at ws://localhost:8000/ws/tony-stark; without a gateway between
# at ws://localhost:8004/ws/tony-stark.
name: parlor-companions

x-role: &role
  extends:
    file: ../parts.yaml
    service: role
  environment: &environment
    PARLOR_BUS: amqp://parlor@rabbitmq:5672/%2f
    PARLOR_BUS_PASSWORD_FILE: /run/secrets/rabbitmq-password
    PARLOR_CACHE: redis://parlor@redis:6379
    PARLOR_CACHE_PASSWORD_FILE: /run/secrets/redis-password
  secrets: [rabbitmq-password, postgres-password, redis-password]
  depends_on: &after
    migrate:
      condition: service_completed_successfully
    rabbitmq: &healthy
      condition: service_healthy
    postgres: *healthy
    redis: *healthy

services:
  postgres:
    extends:
      file: ../parts.yaml
      service: postgres

  rabbitmq:
    extends:
      file: ../parts.yaml
      service: rabbitmq

  redis:
    extends:
      file: ../parts.yaml
      service: redis

  # Builds the image and runs once: brings the schema and the queues to what the roles expect.
  migrate:
    <<: *role
    extends:
      file: ../parts.yaml
      service: migrate
    command: [migrate, --world=companions]
    depends_on:
      rabbitmq: *healthy
      postgres: *healthy

  # The way in for people. It hands on who signs in, who looks for characters, and who talks with them.
  gateway:
    <<: *role
    command: [run, gateway, --world=companions, --no-migrate]
    environment:
      <<: *environment
      PARLOR_AUTH_ADDR: auth:8000
      PARLOR_CHARACTERS_ADDR: characters:8000
      PARLOR_CHAT_ADDR: chat-ws:8000
    depends_on:
      <<: *after
      auth: *healthy
      characters: *healthy
      chat-ws: *healthy
    ports:
      - "127.0.0.1:${PARLOR_PORT:-8000}:8000"

  # The only one that can make tokens. Its key lives and ends with it; the others find the public half in
  # the database, where it stays as long as a token may be good.
  auth:
    <<: *role
    command: [run, auth, --world=companions, --no-migrate]
    tmpfs: ["/data:uid=65532,gid=65532,mode=0700"]

  # Whom people can talk with, and the characters that they make.
  characters:
    <<: *role
    command: [run, characters, --world=companions, --no-migrate]

  # The WebSocket. The others find it by the name under which it is told what is new.
  chat-ws:
    <<: *role
    command: [run, chat-ws, --world=companions, --no-migrate]
    environment:
      <<: *environment
      PARLOR_DELIVERIES: 0.0.0.0:9004
      PARLOR_DELIVERIES_AT: chat-ws
    ports:
      - "127.0.0.1:${PARLOR_CHAT_PORT:-8004}:8000"

  # Writes the characters' answers, with the language model that .env names.
  ai-consumer:
    <<: *role
    command: [run, mind, --world=companions, --no-migrate]

  message-dispatcher:
    <<: *role
    command: [run, dispatcher, --world=companions, --no-migrate]

  relay:
    <<: *role
    command: [run, relay, --world=companions, --no-migrate]

secrets:
  postgres-password:
    file: ../secrets/postgres-password
  rabbitmq-password:
    file: ../secrets/rabbitmq-password
  rabbitmq-user.conf:
    file: ../secrets/rabbitmq-user.conf
  redis-password:
    file: ../secrets/redis-password
  redis.conf:
    file: ../secrets/redis.conf

volumes:
  postgres:
  rabbitmq:

networks:
  # The servers have no route out. Only published ports can be reached from the host.
  inside:
    internal: true
  outside:
