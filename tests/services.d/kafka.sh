# shellcheck shell=bash disable=SC2034,SC2154 # shares variables with tests/services
# Apache Kafka: one node, broker and controller at once (KRaft). Debian has no
# package of it, so its jars come by Maven, once for all checkouts.
kafka_variable=PARLOR_TEST_KAFKA_BROKERS
kafka_package=maven
kafka_unit=
kafka_deadline_s=120
kafka_stop_signal=TERM
kafka_discard_signal=KILL

# One folder per pom.xml, so that a changed version is fetched again.
kafka_pom=$here/services.d/kafka/pom.xml
kafka_jars=$cache/kafka-$(sha256sum "$kafka_pom" | cut -c 1-12)
kafka_other=()
if [[ $versions == oldest ]]; then
    kafka_jars=$cache/oldest-${kafka_jars##*/}
    kafka_other=(-Dkafka.version=3.9.1)
fi

kafka_java() {
    if [[ -n ${JAVA_HOME:-} ]]; then echo "$JAVA_HOME/bin/java"; else command -v java; fi
}

kafka_missing() {
    if ! kafka_java >/dev/null; then echo default-jre-headless; fi
    if ! command -v openssl >/dev/null; then echo openssl; fi
    if [[ ! -d $kafka_jars ]] && ! command -v mvn >/dev/null; then echo "$kafka_package"; fi
}

kafka_prepare() {
    kafka_fetch
    certify "$1"
    cat "$1/server.key" "$1/server.crt" >"$1/server.pem"
    cat >"$1/server.properties" <<END
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:$(port "$1" controller)
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://127.0.0.1:$(port "$1" server),SASL_SSL://127.0.0.1:$(port "$1" secure),CONTROLLER://127.0.0.1:$(port "$1" controller)
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT
# One door as hosted Kafka has it: TLS, and a user with a password.
listener.name.sasl_ssl.ssl.keystore.type=PEM
listener.name.sasl_ssl.ssl.keystore.location=$1/server.pem
listener.name.sasl_ssl.sasl.enabled.mechanisms=SCRAM-SHA-512
listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
# That user may do everything, until a test sets rules for topics of its own.
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
allow.everyone.if.no.acl.found=true
super.users=User:ANONYMOUS
log.dirs=$1/data
# One node holds every copy of Kafka's own topics; few partitions, as each one
# costs files and start-up time.
offsets.topic.replication.factor=1
offsets.topic.num.partitions=4
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.state.log.num.partitions=4
share.coordinator.state.topic.replication.factor=1
share.coordinator.state.topic.min.isr=1
share.coordinator.state.topic.num.partitions=4
# Hosted Kafka mostly has this off; a test must not pass because it is on.
auto.create.topics.enable=false
# No second member is coming that the first one should wait for.
group.initial.rebalance.delay.ms=0
END
    kafka_java_run -Xmx128m kafka.tools.StorageTool format \
        --cluster-id 4L6g3nShT-eMCtK--X86sw --config "$1/server.properties" \
        --add-scram "SCRAM-SHA-512=[name=parlor,password=$kafka_password]"
}

kafka_password=only-for-tests

kafka_fetch() {
    local partial
    if [[ -d $kafka_jars ]]; then return 0; fi
    say "kafka: fetching its jars (once)"
    partial=$(mktemp -d "$cache/kafka-partial.XXXXXX")
    cp "$kafka_pom" "$partial/pom.xml"
    (cd "$partial" && mvn -B -q "${kafka_other[@]}" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory=jars)
    # Install atomically; a concurrent run may have finished first.
    mv -T "$partial/jars" "$kafka_jars" || true
    rm -rf "$partial"
}

# The serial collector and a small heap: this broker shares a small machine
# with the tests and with other servers.
kafka_java_run() { "$(kafka_java)" -XX:+UseSerialGC "${kafka_java_settings[@]}" -cp "$kafka_jars/*" "$@"; }
kafka_java_settings=(
    -Dorg.slf4j.simpleLogger.logFile=System.out
    -Dorg.slf4j.simpleLogger.showDateTime=true
    '-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS'
    -Dorg.slf4j.simpleLogger.showShortLogName=true
)
# Use only the faster of Java's two JIT compilers.
if [[ $brief ]]; then kafka_java_settings+=(-XX:TieredStopAtLevel=1); fi

kafka_launch() {
    spawn "$1" server "$(kafka_java)" -Xms256m -Xmx512m -XX:+UseSerialGC "${kafka_java_settings[@]}" \
        -cp "$kafka_jars/*" kafka.Kafka "$1/server.properties"
}

# It answers ApiVersions (key 18, version 0, correlation id 7, no client id),
# which it does once its start is complete: error code 0 after the echoed id.
kafka_answers() {
    # shellcheck disable=SC2016 # for the inner shell
    [[ $(timeout 3 bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$1" &&
            printf "\0\0\0\x0a\0\x12\0\0\0\0\0\x07\xff\xff" >&3 &&
            head -c 10 <&3 | tail -c 6 | od -An -tx1' - "$(port "$1" server)" 2>/dev/null) == " 00 00 00 07 00 00" ]]
}

kafka_url() { echo "127.0.0.1:$(port "$1" server)"; }

# The secured listener, in the form that Parlor accepts.
kafka_more() {
    printf 'export PARLOR_TEST_KAFKA_TLS_URL=%q\n' "kafka://parlor:$kafka_password@127.0.0.1:$(port "$1" secure)\
?security.protocol=SASL_SSL&sasl.mechanism=SCRAM-SHA-512&ssl.ca.location=$1/ca.pem"
}

kafka_exec() {
    local dir=$1 tool=${2:?which class of org.apache.kafka.tools?} package=org.apache.kafka.tools
    shift 2
    # Before Kafka 4, this tool is in the broker's own jar.
    if [[ $versions == oldest && $tool == AclCommand ]]; then package=kafka.admin; fi
    "$(kafka_java)" -Xmx256m -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=error \
        -cp "$kafka_jars/*" "$package.$tool" --bootstrap-server "$(kafka_url "$dir")" "$@"
}
