# Hogwarts, whole: the Master, seven places, Kafka and PostgreSQL. Nothing has to be made first.
#
#   docker compose up --build
#   curl http://localhost:3008/initiate
#
# The terminal shows each scene, and the page at http://localhost:8000 shows who is where. For a language model, put
# GEMINI_API_KEY or PARLOR_LLM into .env beside this file. The other worlds, and Kafka with a ZooKeeper, are in
# deploy/compose: see docs/run/compose.md.
name: parlor

x-role: &role
  extends:
    file: deploy/compose/parts.yaml
    service: role
  environment:
    PARLOR_BUS: kafka://parlor@kafka:9092
    PARLOR_BUS_PASSWORD_FILE: /run/secrets/kafka-password
  volumes: ["secrets:/run/secrets:ro"]
  depends_on:
    migrate:
      condition: service_completed_successfully
    postgres: &healthy
      condition: service_healthy
    kafka: *healthy

services:
  # Once: makes the passwords, where there are none. They stay in a volume that only these containers see.
  secrets:
    image: postgres:17-bookworm
    entrypoint: [bash, -c, "bash /make-secrets /run/secrets && chmod 755 /run/secrets"]
    volumes:
      - ./deploy/compose/make-secrets:/make-secrets:ro
      - secrets:/run/secrets
    restart: "no"
    networks: [inside]

  postgres:
    image: postgres:17-bookworm
    environment:
      POSTGRES_USER: parlor
      POSTGRES_DB: parlor
      POSTGRES_PASSWORD_FILE: /run/secrets/postgres-password
    volumes:
      - postgres:/var/lib/postgresql/data
      - secrets:/run/secrets:ro
    depends_on:
      secrets: &made
        condition: service_completed_successfully
    healthcheck:
      test: ["CMD", "pg_isready", "--host=127.0.0.1", "--username=parlor", "--dbname=parlor"]
      interval: 2s
      timeout: 10s
      retries: 30
      start_period: 10m
    restart: unless-stopped
    networks: [inside]

  kafka:
    image: apache/kafka:4.3.1
    hostname: kafka
    # Its log would bury the scenes; `docker compose logs` has it.
    attach: false
    entrypoint: [bash, /etc/parlor/start]
    environment:
      LOG_DIR: /tmp
      KAFKA_HEAP_OPTS: -Xms256m -Xmx512m
    volumes:
      - kafka:/var/lib/kafka/data
      - secrets:/run/secrets:ro
      - ./deploy/kubernetes/components/kafka/start:/etc/parlor/start:ro
      - ./deploy/kubernetes/components/kafka/answers:/etc/parlor/answers:ro
      - ./deploy/kubernetes/components/kafka/server.properties:/etc/parlor/server.properties:ro
    depends_on:
      secrets: *made
    healthcheck:
      test: ["CMD", "bash", "/etc/parlor/answers", "9092"]
      interval: 3s
      timeout: 10s
      retries: 60
      start_period: 10m
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    tmpfs: [/tmp]
    networks: [inside]

  # Builds the image and runs once: brings the schema and the topics to what the roles expect.
  migrate:
    <<: *role
    extends:
      file: deploy/compose/parts.yaml
      service: migrate
    command: [migrate, --world=hogwarts]
    depends_on:
      postgres: *healthy
      kafka: *healthy

  # Begins runs and tells who is where. 8000 is the usual port, 3008 the world's own.
  master:
    <<: *role
    command: [run, gateway, --world=hogwarts, --no-migrate, --quiet]
    # For the key that signs access tokens.
    volumes: ["secrets:/run/secrets:ro", "gateway:/data"]
    ports:
      - "127.0.0.1:${PARLOR_PORT:-8000}:8000"
      - "127.0.0.1:3008:3008"

  library:
    <<: *role
    command: [run, place, --world=hogwarts, --name=library, --no-migrate, --quiet]
    ports: ["127.0.0.1:3001:8000"]

  gryffindor:
    <<: *role
    command: [run, place, --world=hogwarts, --name=gryffindor, --no-migrate, --quiet]
    ports: ["127.0.0.1:3002:8000"]

  hut:
    <<: *role
    command: [run, place, --world=hogwarts, --name=hut, --no-migrate, --quiet]
    ports: ["127.0.0.1:3003:8000"]

  greenhouse:
    <<: *role
    command: [run, place, --world=hogwarts, --name=greenhouse, --no-migrate, --quiet]
    ports: ["127.0.0.1:3004:8000"]

  muggle-world:
    <<: *role
    command: [run, place, --world=hogwarts, --name=muggle-world, --no-migrate, --quiet]
    ports: ["127.0.0.1:3005:8000"]

  platform:
    <<: *role
    command: [run, place, --world=hogwarts, --name=platform, --no-migrate, --quiet]
    ports: ["127.0.0.1:3006:8000"]

  pitch:
    <<: *role
    command: [run, place, --world=hogwarts, --name=pitch, --no-migrate, --quiet]
    ports: ["127.0.0.1:3007:8000"]

  # Sends what a killed place left behind.
  relay:
    <<: *role
    command: [run, relay, --world=hogwarts, --no-migrate]

  # Prints each scene: who leaves which place, and where they are sent. The roles are quiet, so it appears once.
  owl-post:
    extends:
      file: deploy/compose/parts.yaml
      service: watch
    command: [watch, --world=hogwarts, "--url=http://master:8000"]
    depends_on:
      master:
        condition: service_started

volumes:
  gateway:
  secrets:
  postgres:
  kafka:

networks:
  # The servers have no route out. Only published ports can be reached from the host.
  inside:
    internal: true
  outside:
