# Hogwarts on Kafka and PostgreSQL: the Master and seven places, a container each.
#
#   deploy/compose/make-secrets
#   docker compose -f deploy/compose/hogwarts/compose.yaml up --build
#   curl http://localhost:3008/initiate
#
# Kafka needs no ZooKeeper any more. Who wants to see the two together, as they were until Kafka 3.9:
#
#   docker compose -f deploy/compose/hogwarts/compose.yaml --profile zookeeper up --build
name: parlor-hogwarts

x-role: &role
  extends:
    file: ../parts.yaml
    service: role
  environment:
    PARLOR_BUS: kafka://parlor@kafka:9092
    PARLOR_BUS_PASSWORD_FILE: /run/secrets/kafka-password
  secrets: [kafka-password, postgres-password]
  depends_on:
    migrate:
      condition: service_completed_successfully
    postgres: &healthy
      condition: service_healthy
    # Whichever of the two is chosen; both are called `kafka` in the network.
    kafka: &chosen
      condition: service_healthy
      required: false
    kafka-3: *chosen

x-kafka: &kafka
  # Its log would bury the scenes; `docker compose logs` has it.
  attach: false
  hostname: kafka
  environment:
    LOG_DIR: /tmp
    KAFKA_HEAP_OPTS: -Xms256m -Xmx512m
  secrets: [kafka-password]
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

services:
  postgres:
    extends:
      file: ../parts.yaml
      service: postgres

  # .env beside this file chooses the profile `kraft`.
  kafka:
    <<: *kafka
    image: apache/kafka:4.3.1
    profiles: [kraft]
    entrypoint: [bash, /etc/parlor/start]
    volumes:
      - kafka:/var/lib/kafka/data
      - ../../kubernetes/components/kafka/start:/etc/parlor/start:ro
      - ../../kubernetes/components/kafka/answers:/etc/parlor/answers:ro
      - ../../kubernetes/components/kafka/server.properties:/etc/parlor/server.properties:ro
    networks: [inside]

  zookeeper:
    image: zookeeper:3.9.4
    profiles: [zookeeper]
    volumes:
      - zookeeper:/data
      - zookeeper-log:/datalog
    healthcheck:
      test: ["CMD", "zkServer.sh", "status"]
      interval: 3s
      timeout: 10s
      retries: 30
      start_period: 10m
    restart: unless-stopped
    networks: [inside]

  kafka-3:
    <<: *kafka
    image: apache/kafka:3.9.1
    profiles: [zookeeper]
    entrypoint: [/opt/kafka/bin/kafka-server-start.sh, /etc/parlor/zookeeper.properties]
    depends_on:
      zookeeper: *healthy
    volumes:
      - kafka-3:/var/lib/kafka/data
      - ../../kubernetes/components/kafka/answers:/etc/parlor/answers:ro
      - ./zookeeper.properties:/etc/parlor/zookeeper.properties:ro
    networks:
      inside:
        aliases: [kafka]

  # Builds the image and runs once: brings the schema and the topics to what the roles expect.
  migrate:
    <<: *role
    extends:
      file: ../parts.yaml
      service: migrate
    command: [migrate, --world=hogwarts]
    depends_on:
      postgres: *healthy
      kafka: *chosen
      kafka-3: *chosen

  # Begins runs and tells who is where. 8000 is the usual port, 3008 the world's own.
  master:
    <<: *role
    command: [run, gateway, --world=hogwarts, --no-migrate, --quiet]
    # For the key that signs access tokens.
    volumes: ["gateway:/data"]
    ports:
      - "127.0.0.1:${PARLOR_PORT:-8000}:8000"
      - "127.0.0.1:3008:3008"

  library:
    <<: *role
    command: [run, place, --world=hogwarts, --name=library, --no-migrate, --quiet]
    ports:
      - "127.0.0.1:3001:8000"

  gryffindor:
    <<: *role
    command: [run, place, --world=hogwarts, --name=gryffindor, --no-migrate, --quiet]
    ports:
      - "127.0.0.1:3002:8000"

  hut:
    <<: *role
    command: [run, place, --world=hogwarts, --name=hut, --no-migrate, --quiet]
    ports:
      - "127.0.0.1:3003:8000"

  greenhouse:
    <<: *role
    command: [run, place, --world=hogwarts, --name=greenhouse, --no-migrate, --quiet]
    ports:
      - "127.0.0.1:3004:8000"

  muggle-world:
    <<: *role
    command: [run, place, --world=hogwarts, --name=muggle-world, --no-migrate, --quiet]
    ports:
      - "127.0.0.1:3005:8000"

  platform:
    <<: *role
    command: [run, place, --world=hogwarts, --name=platform, --no-migrate, --quiet]
    ports:
      - "127.0.0.1:3006:8000"

  pitch:
    <<: *role
    command: [run, place, --world=hogwarts, --name=pitch, --no-migrate, --quiet]
    ports:
      - "127.0.0.1:3007:8000"

  # Sends what a killed place left behind.
  relay:
    <<: *role
    command: [run, relay, --world=hogwarts, --no-migrate]

  # Prints each scene: who leaves which place, and where they are sent. The roles are quiet, so it appears once.
  owl-post:
    extends:
      file: ../parts.yaml
      service: watch
    command: [watch, --world=hogwarts, "--url=http://master:8000"]
    depends_on:
      master:
        condition: service_started

secrets:
  postgres-password:
    file: ../secrets/postgres-password
  kafka-password:
    file: ../secrets/kafka-password

volumes:
  gateway:
  postgres:
  kafka:
  kafka-3:
  zookeeper:
  zookeeper-log:

networks:
  # The servers have no route out. Only published ports can be reached from the host.
  inside:
    internal: true
  outside:
