# shellcheck shell=bash disable=SC2034,SC2154 # shares variables with tests/services
# PostgreSQL, with the durability that production has: commits are measured. Beside it a pooler, PgBouncer, through
# which one has a connection of the server for a session or for each transaction.
postgres_variable=PARLOR_TEST_POSTGRES_URL
postgres_package=postgresql
postgres_unit=postgresql
postgres_deadline_s=90
postgres_stop_signal=INT     # fast shutdown: ends sessions, writes a checkpoint
postgres_discard_signal=QUIT # immediate, but frees its shared memory

postgres_current=postgres-18

postgres_installed() { # Debian keeps the server outside PATH, one folder a version
    local found
    found=$(find /usr/lib/postgresql/*/bin -name postgres 2>/dev/null | sort -V | tail -n 1)
    found=${found:-$(command -v postgres)} || return 1
    dirname "$found"
}

postgres_missing() {
    if ! can_fetch "$postgres_current" && ! postgres_installed >/dev/null; then echo "$postgres_package"; fi
    # The pooler, which often sits between PostgreSQL and its clients.
    if [[ -z $(pgbouncer) ]]; then echo pgbouncer; fi
    if ! command -v openssl >/dev/null; then echo openssl; fi
}

pgbouncer() { PATH=$PATH:/usr/sbin type -P pgbouncer; }

quarter_of_memory() { # in MB, at least 1 GB
    awk '/^MemTotal:/ { mb = int($2 / 4096) } END { print (mb > 1024 ? mb : 1024) }' /proc/meminfo 2>/dev/null || echo 1024
}

postgres_prepare() {
    mkdir -p "$1/data"
    give_to postgres "$1/data"
    local become
    becoming postgres
    if ! "${become[@]}" test -w "$1/data"; then
        echo "the user postgres cannot enter $1: set TMPDIR to a directory that every user may enter"
        return 1
    fi
    # Stored with the data, which another version can't read.
    if can_fetch "$postgres_current"; then
        fetch "$postgres_current" postgresql=18
        echo "$programs/$postgres_current/bin" >"$1/programs"
    else
        postgres_installed >"$1/programs"
    fi
    # --no-sync: applies only to initdb's own files; the server itself runs with fsync.
    (cd "$1/data" && "${become[@]}" "$(<"$1/programs")/initdb" --pgdata="$1/data" --no-sync \
        --username=parlor --auth=trust --encoding=UTF8 --locale=C.UTF-8)
    cat >>"$1/data/postgresql.conf" <<END
listen_addresses = '127.0.0.1'
port = $(port "$1" server)
unix_socket_directories = ''
fsync = on
synchronous_commit = on
full_page_writes = on
wal_level = replica
max_connections = 300
# Every test has a schema of its own, and dropping one locks all its partitions.
max_locks_per_transaction = 256
# A quarter of the memory, taken as it is needed. With too little, who reads writes other people's pages first.
shared_buffers = $(quarter_of_memory)MB
# A checkpoint makes each page be written whole once more: only where much is written, one every 5 minutes.
max_wal_size = 16GB
timezone = 'UTC'
log_timezone = 'UTC'
log_line_prefix = '%m [%p] %d '
END
    echo '"parlor" ""' >"$1/pgbouncer.users"
    cat >"$1/pgbouncer.ini" <<END
[databases]
sessions = host=127.0.0.1 port=$(port "$1" server) dbname=postgres pool_mode=session pool_size=100
transactions = host=127.0.0.1 port=$(port "$1" server) dbname=postgres pool_mode=transaction pool_size=20
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = $(port "$1" pgbouncer)
unix_socket_dir =
auth_type = trust
auth_file = $1/pgbouncer.users
max_client_conn = 500
log_connections = 0
log_disconnections = 0
END
    # One port is set up like hosted PostgreSQL.
    certify "$1"
    give_to postgres "$1/server.key"
    cat >"$1/pgbouncer-tls.ini" <<END
%include $1/pgbouncer.ini
listen_port = $(port "$1" tls)
client_tls_sslmode = require
client_tls_key_file = $1/server.key
client_tls_cert_file = $1/server.crt
END
}

postgres_launch() {
    local become
    becoming postgres
    spawn "$1" server "${become[@]}" "$(<"$1/programs")/postgres" -D "$1/data"
    local door
    for door in pgbouncer pgbouncer-tls; do
        alive "$1/$door.pid" || spawn "$1" "$door" "${become[@]}" "$(pgbouncer)" --quiet "$1/$door.ini"
    done
}

postgres_answers() {
    "$(<"$1/programs")/pg_isready" --quiet --timeout=2 --host=127.0.0.1 --port="$(port "$1" server)" \
        --username=parlor --dbname=postgres && listening "$(port "$1" pgbouncer)" && listening "$(port "$1" tls)"
}

postgres_url() { echo "postgres://parlor@127.0.0.1:$(port "$1" server)/postgres"; }

# The pooler, whose databases are called sessions and transactions. And clients of the server's own version: older
# ones can't dump it.
postgres_more() {
    local bin
    printf 'export PARLOR_TEST_PGBOUNCER_URL=%q\n' "postgres://parlor@127.0.0.1:$(port "$1" pgbouncer)"
    printf 'export PARLOR_TEST_POSTGRES_TLS_URL=%q\n' \
        "postgres://parlor@127.0.0.1:$(port "$1" tls)/sessions?sslmode=verify-full&sslrootcert=$1/ca.pem"
    bin=$(<"$1/programs")
    if [[ $bin == "$programs"/* ]]; then offer "$bin"/{pg_dump,pg_restore,psql}; fi
}

# A server that was killed leaves a small segment of System V shared memory, which
# its next start would reuse. Line 7 of its lock file is the segment's key and id.
postgres_forget() {
    local id
    id=$(awk 'NR == 7 { print $2 }' "$1/data/postmaster.pid" 2>/dev/null) || true
    if [[ -n $id ]]; then ipcrm -m "$id" 2>/dev/null || true; fi
}

postgres_exec() {
    local dir=$1
    shift
    "$(<"$dir/programs")/psql" --no-psqlrc "$(postgres_url "$dir")" "$@"
}
