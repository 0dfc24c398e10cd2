# shellcheck shell=bash disable=SC2034,SC2154 # shares variables with tests/services
# Redis. It keeps an append-only file, so that a restart finds its data again.
redis_variable=PARLOR_TEST_REDIS_URL
redis_package=redis-server
redis_unit=redis-server
redis_deadline_s=30
redis_stop_signal=TERM
redis_discard_signal=KILL

redis_current=redis-8

redis_installed() { command -v redis-server >/dev/null && command -v redis-cli >/dev/null; }

redis_missing() {
    if ! can_fetch "$redis_current" && ! redis_installed; then echo "$redis_package"; fi
}

redis_prepare() {
    mkdir -p "$1/data"
    # Stored with the data, which another version may not be able to read.
    if can_fetch "$redis_current"; then
        fetch "$redis_current" redis-server=8
        echo "$programs/$redis_current/bin" >"$1/programs"
    else
        dirname "$(command -v redis-server)" >"$1/programs"
    fi
}

redis_launch() {
    spawn "$1" server "$(<"$1/programs")/redis-server" --bind 127.0.0.1 --port "$(port "$1" server)" \
        --dir "$1/data" --save '' --appendonly yes --daemonize no
}

redis_answers() {
    [[ $(timeout 2 "$(<"$1/programs")/redis-cli" -h 127.0.0.1 -p "$(port "$1" server)" ping 2>/dev/null) == PONG ]]
}

redis_url() { echo "redis://127.0.0.1:$(port "$1" server)"; }

# Some tests start servers of their own.
redis_more() {
    local bin
    bin=$(<"$1/programs")
    if [[ $bin == "$programs"/* ]]; then offer "$bin/redis-server" "$bin/redis-cli"; fi
}

redis_exec() {
    local dir=$1
    shift
    "$(<"$dir/programs")/redis-cli" -h 127.0.0.1 -p "$(port "$dir" server)" "$@"
}
