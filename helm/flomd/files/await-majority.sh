# The preStop hook of a cluster node. It delays the stop while the majority needs this node: Kubernetes does not apply
# disruption budgets to updates. The pod has left its Services by then, but the node keeps voting.
# Arguments: the scheme and the port of the meters, the DNS name of all ready pods, the DNS name of this pod without its
# first label, the minimum duration in seconds, and the maximum wait in seconds.
set -u
scheme=$1 port=$2 ready_pods=$3 own_pod=$FLOM_CLUSTER_NODE.$4 min_seconds=$5 max_seconds=$6
# Once the quorum has needed this node, an election or a DNS failure stops the wait only if it lasts this long.
tolerance_seconds=30
# A node that has failed counts as serving until its lease expires: 5 s by default, or twice that after an election.
detection_seconds=12

log() {
    echo "preStop: $*" >>/proc/1/fd/1
}

meters() {
    local request=$'GET /actuator/prometheus HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n'
    if [ "$scheme" = HTTPS ]; then
        timeout 5 openssl s_client -quiet -connect "127.0.0.1:$port" <<<"$request"
    else
        { printf %s "$request" >&3 && timeout 5 cat <&3; } 3<>"/dev/tcp/127.0.0.1/$port"
    fi
}

gauge() {
    sed -En "s/^flom_cluster_$1(\{.*\})? ([0-9]+).*/\2/p" <<<"$scrape" | grep -m 1 . || echo 0
}

addresses() {
    timeout 5 getent ahosts "$1" | cut -d ' ' -f 1 | sort -u
}

# Prints whether the quorum needs this node:
#   spare     the others have a majority without it
#   doubtful  the metrics say so too, but too few pods are ready, because they are terminating or have just failed
#   needed    the others have a majority only with it
# Prints nothing if there is no majority to keep: this node has none, or the other pods are being deleted as well.
role() {
    local scrape members majority others
    scrape=$(meters 2>/dev/null)
    [ "$(gauge ready)" = 1 ] || return
    members=$(gauge members)
    majority=$((members / 2 + 1))
    others=$(comm -23 <(addresses "$ready_pods") <(addresses "$own_pod") | wc -l)
    if [ "$members" -lt 3 ]; then
        echo spare
    elif [ "$(gauge nodes_open)" -gt "$majority" ]; then
        if [ "$others" -ge "$majority" ]; then echo spare; else echo doubtful; fi
    elif [ "$others" -ge $((majority - 1)) ]; then
        echo needed
    fi
}

# Always wait for the minimum duration, which Kubernetes needs to stop routing new clients to this pod.
waiting='' tolerated_until=$min_seconds
while :; do
    case $(role) in
        spare) deadline=$min_seconds ;;
        doubtful) deadline=$((min_seconds + detection_seconds)) ;;
        needed)
            [ -n "$waiting" ] || log "the majority needs this node; it will stop when another node is back, or after $max_seconds s"
            waiting=yes tolerated_until=$((SECONDS + tolerance_seconds))
            deadline=$tolerated_until
            ;;
        *) deadline=$tolerated_until ;;
    esac
    if [ "$SECONDS" -ge "$min_seconds" ] && { [ "$SECONDS" -ge "$deadline" ] || [ "$SECONDS" -ge "$max_seconds" ]; }; then
        break
    fi
    sleep 1
done
[ -z "$waiting" ] || log "stopping this node after waiting $SECONDS s"
