# What the installations here are made of; each takes its parts by `extends`. This file starts nothing.
services:
  # A container of Parlor's image.
  parlor:
    image: ${PARLOR_IMAGE:-parlor:latest}
    env_file:
      - path: ../../.env
        required: false
      - path: .env
        required: false
      - role.env
    environment:
      PARLOR_STORE: postgres://parlor@postgres:5432/parlor
      PARLOR_STORE_PASSWORD_FILE: /run/secrets/postgres-password
    restart: unless-stopped
    stop_grace_period: 15s
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    # Any role may call a language model, on the internet or on this machine.
    networks: [inside, outside]
    extra_hosts: ["host.docker.internal:host-gateway"]

  # A role that keeps running. It starts after `migrate`, which has provided the image.
  role:
    extends:
      service: parlor
    pull_policy: never

  # Runs once, before the roles. It alone builds the image: several builds of one tag would collide.
  migrate:
    extends:
      service: parlor
    build:
      context: ../..
      dockerfile: deploy/Dockerfile
    restart: "no"
    healthcheck:
      disable: true

  # Prints what the characters say and do.
  watch:
    extends:
      service: role
    environment:
      # It talks only to the gateway, and has no access to the store.
      PARLOR_STORE: ""
      PARLOR_STORE_PASSWORD_FILE: ""
    stop_signal: SIGINT
    # It serves nothing that could be checked, but older versions of Compose fail `up --wait` without a check.
    healthcheck:
      test: ["CMD", "/parlor", "--version"]

  postgres:
    image: postgres:17-bookworm
    environment:
      POSTGRES_USER: parlor
      POSTGRES_DB: parlor
      POSTGRES_PASSWORD_FILE: /run/secrets/postgres-password
    secrets: [postgres-password]
    volumes:
      - postgres:/var/lib/postgresql/data
    healthcheck:
      # By TCP: while it initialises, the image runs a server that takes none.
      test: ["CMD", "pg_isready", "--host=127.0.0.1", "--username=parlor", "--dbname=parlor"]
      interval: 2s
      timeout: 10s
      retries: 30
      start_period: 10m
    restart: unless-stopped
    networks: [inside]

  rabbitmq:
    image: rabbitmq:4.2-management
    hostname: rabbitmq
    # A command that runs as root during the first start would create a cookie file that the broker can't read.
    user: rabbitmq
    volumes:
      - rabbitmq:/var/lib/rabbitmq
      - ./rabbitmq/rabbitmq.conf:/etc/rabbitmq/conf.d/30-parlor.conf:ro
      - ./rabbitmq/enabled_plugins:/etc/rabbitmq/enabled_plugins:ro
    secrets:
      - source: rabbitmq-user.conf
        target: /etc/rabbitmq/conf.d/40-user.conf
    ports:
      - "127.0.0.1:15672:15672"
    healthcheck:
      # The broker opens this port last. Its own tools start a virtual machine, which is slow on a busy host.
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/5672"]
      interval: 3s
      timeout: 10s
      retries: 24
      start_period: 10m
    restart: unless-stopped
    networks: [inside, outside]

  # A cache: what it forgets is found again in PostgreSQL, so it keeps nothing on disk.
  redis:
    image: redis:8.8
    command: [redis-server, /run/secrets/redis.conf]
    secrets: [redis.conf]
    healthcheck:
      # It answers, be it that one has to sign in first.
      test: ["CMD-SHELL", "redis-cli ping | grep -qE 'PONG|NOAUTH'"]
      interval: 2s
      timeout: 10s
      retries: 30
      start_period: 10m
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    user: "999:999"
    security_opt: ["no-new-privileges:true"]
    networks: [inside]
