# Runs Gavel as a cluster on this machine. scripts/run sources this file after it has built $build and
# set DATA_DIR.
# shellcheck shell=bash disable=SC2154

public_address=${BIND_ADDRESS:-127.0.0.1}  # of the dashboard and the API
local_address=$public_address              # of the same for this machine
[[ $local_address != 0.0.0.0 ]] || local_address=127.0.0.1
dashboard_url=http://$local_address:${FRONTEND_PORT:-8080}
export BIND_ADDRESS=127.0.0.1
export SECRETS_DIR=${SECRETS_DIR:-$DATA_DIR}  # shared by all processes
nodes=(1 2 3 4 5)
first_node_port=${RAFT_NODE_PORT:-9001}
coordinators=(1 2)
first_coordinator_port=${COORDINATOR_PORT:-9100}
# In the order of their start. They stop in the opposite order, each before those that it calls.
services=(gateway frontend)
declare -A port_of=()  # of the services behind the gateway, which the compose file lists
while read -r service port; do
    variable=${service^^}_PORT
    services=("$service" "${services[@]}")
    port_of[$service]=${!variable:-$port}
done < <(sed --quiet --regexp-extended 's|^ +\w+_SERVICE_URL: http://(\w+):([0-9]+)$|\1 \2|p' \
    "$(dirname "${BASH_SOURCE[0]}")/../docker-compose.yml")
logs=$DATA_DIR/logs
command_settings=$DATA_DIR/cluster.conf  # for commands such as `gavel backup`
ready_within_s=60
poll_s=0.2
launcher=()  # the command that starts a process
declare -A name_of=() pid_of=()  # name by process id, process id by name

node_port() {
    echo $((first_node_port + $1 - 1))
}

# node_urls [ID=]: prints the URLs of all nodes, separated by commas, each after its id if asked.
node_urls() {
    local node urls=()
    for node in "${nodes[@]}"; do
        urls+=("${1:+$node=}http://127.0.0.1:$(node_port "$node")")
    done
    (IFS=, && echo "${urls[*]}")
}

coordinator_port() {
    echo $((first_coordinator_port + $1 - 1))
}

# Prints the URLs of all coordinators, separated by commas.
coordinator_urls() {
    local number urls=()
    for number in "${coordinators[@]}"; do
        urls+=("http://127.0.0.1:$(coordinator_port "$number")")
    done
    (IFS=, && echo "${urls[*]}")
}

# Replaces this shell with the coordinator.
run_coordinator() {
    local auctions
    auctions=$(node_urls)
    PARTICIPANTS=auction_service=${auctions//,/|}
    PARTICIPANTS+=,bidding_service=http://127.0.0.1:${port_of[bidding_service]}
    PARTICIPANTS+=,history_service=http://127.0.0.1:${port_of[history_service]}
    PARTICIPANTS+=,notifier_service=http://127.0.0.1:${port_of[notifier_service]}
    PARTICIPANTS+=${FRAUD_CHECK_PORT:+,fraud_check=http://127.0.0.1:$FRAUD_CHECK_PORT}
    PARTICIPANTS+=${ADDED_PARTICIPANTS:+,$ADDED_PARTICIPANTS}
    COORDINATOR_PORT=$(coordinator_port "$1")
    export PARTICIPANTS COORDINATOR_PORT SERVICE=two_phase_coordinator
    export COORDINATOR_NAME=coordinator_$1 DATA_DIR=$DATA_DIR/coordinator-$1
    exec "${launcher[@]}" "$build/gavel"
}

# Replaces this shell with the example of an added participant.
run_fraud_check() {
    PORT=$FRAUD_CHECK_PORT exec "${launcher[@]}" "${FRAUD_CHECK_BIN:-$build/fraud_check}"
}

# Replaces this shell with the node.
run_node() {
    RAFT_PEERS=$(node_urls with_id)
    export RAFT_PEERS SERVICE=raft_node RAFT_NODE_ID=$1 DATA_DIR=$DATA_DIR/node-$1
    RAFT_NODE_PORT=$(node_port "$1")
    export RAFT_NODE_PORT
    exec "${launcher[@]}" "$build/gavel"
}

# Prints the settings with which services and commands find the services, one a line.
service_urls() {
    local service
    echo "AUCTION_SERVICE_URL=$(node_urls)"
    echo "COORDINATOR_URL=$(coordinator_urls)"
    for service in "${!port_of[@]}"; do
        echo "${service^^}_URL=http://127.0.0.1:${port_of[$service]}"
    done
    echo "GATEWAY_URL=http://$local_address:${GATEWAY_PORT:-8000}"
}

# A frontend stores nothing, so a command with its settings uses the URLs of all other services.
write_command_settings() {
    {
        echo SERVICE=frontend
        echo "SECRETS_DIR=\"$(realpath "$SECRETS_DIR")\""
        service_urls
    } >"$command_settings"
}

# Replaces this shell with the service.
run_service() {
    local urls
    mapfile -t urls < <(service_urls)
    export "${urls[@]}" SERVICE="$1"
    # data/history.db belongs to `scripts/run` without --cluster.
    export DATA_DIR=$DATA_DIR/history
    [[ $1 != gateway && $1 != frontend ]] || export BIND_ADDRESS=$public_address
    exec "${launcher[@]}" "$build/gavel"
}

# start NAME COMMAND...: starts it in its own session, so that Ctrl-C reaches only this
# script, which then stops the processes in order.
start() {
    local name=$1
    shift
    (launcher=(setsid) && "$@") </dev/null >"$logs/$name.log" 2>&1 &
    name_of[$!]=$name
    pid_of[$name]=$!
    echo $! >"$logs/$name.pid"
}

# stop NAME...: stops these processes and waits for their end.
stop() {
    local name pids=()
    for name in "$@"; do
        [[ -z ${pid_of[$name]-} ]] || pids+=("${pid_of[$name]}")
    done
    [[ ${#pids[@]} -gt 0 ]] || return 0
    kill -TERM "${pids[@]}" 2>/dev/null || true
    wait "${pids[@]}" 2>/dev/null || true
}

# The services stop first, because they log errors without the nodes.
stop_cluster() {
    trap '' INT TERM HUP
    echo "stopping"
    local place
    stop backup_service
    for ((place = ${#services[@]} - 1; place >= 0; place--)); do
        stop "${services[place]}"
        [[ ${services[place]} != gateway ]] || stop "${coordinators[@]/#/coordinator-}"
    done
    stop fraud_check "${nodes[@]/#/node-}"
    rm -f "$logs"/*.pid
    trap - EXIT
    echo "stopped"
}

# Whether a process has ended. If so, prints its last lines and sets `ended` to its name.
any_ended() {
    local pid status=0
    for pid in "${!name_of[@]}"; do
        kill -0 "$pid" 2>/dev/null && continue
        wait "$pid" || status=$?
        ended=${name_of[$pid]}
        unset "pid_of[$ended]" "name_of[$pid]"
        rm -f "$logs/$ended.pid"
        echo "$ended ended with status $status; the end of $logs/$ended.log:"
        tail -n 5 "$logs/$ended.log"
        return
    done
    return 1
}

# The gateway is ready without some of the other processes, so each is asked.
is_ready() {
    local url
    for url in "$dashboard_url" $(service_urls | cut --delimiter = --fields 2 | tr , ' '); do
        "$build/gavel" probe "$url/readyz" 2>/dev/null || return
    done
}

# Fails if a process ends.
wait_until_ready() {
    local deadline=$((SECONDS + ready_within_s)) ended
    until is_ready; do
        ! any_ended || return 1
        if [[ $SECONDS -gt $deadline ]]; then
            echo "the cluster was not ready within $ready_within_s s; its logs are in $logs"
            return 1
        fi
        sleep "$poll_s"
    done
}

print_places() {
    local node
    echo "dashboard  $dashboard_url/"
    echo "API        http://$local_address:${GATEWAY_PORT:-8000}/docs"
    for node in "${nodes[@]}"; do
        echo "node $node     http://127.0.0.1:$(node_port "$node")/raft/status, process" \
            "${pid_of[node-$node]}, data in $DATA_DIR/node-$node"
    done
    echo "logs       $logs"
    printf 'backup     SETTINGS_FILE=%q %q backup FOLDER\n' "$command_settings" "$build/gavel"
    echo "You can kill any two nodes. Ctrl-C stops everything."
}

# Runs until Ctrl-C, also without some of the nodes.
run_cluster() {
    local node number service ended
    (umask 077 && mkdir -p "$logs")
    write_command_settings
    trap stop_cluster EXIT
    trap 'exit 0' INT TERM HUP
    for node in "${nodes[@]}"; do
        start "node-$node" run_node "$node"
    done
    for service in "${services[@]}"; do
        start "$service" run_service "$service"
    done
    [[ -z ${FRAUD_CHECK_PORT-} ]] || start fraud_check run_fraud_check
    for number in "${coordinators[@]}"; do
        start "coordinator-$number" run_coordinator "$number"
    done
    wait_until_ready || exit 1
    print_places
    while true; do
        if any_ended; then
            [[ $ended == node-* ]] || exit 1
            echo "scripts/run --node ${ended#node-} starts it again"
        fi
        sleep "$poll_s"
    done 2>/dev/null  # without the messages of bash about killed processes
}
