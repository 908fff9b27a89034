# The script of helm test. It takes a lock, checks that no other client gets it, releases it, takes it again, and checks HTTP.
# LOCK_HOST, LOCK_PORT, HTTP_PORT and HEALTH_PORT locate the server. LOCK_NAME is the resource, and LOCK_TIMEOUT the wait in ms.
# LOCK_TLS holds the TLS options for flom, and HTTP_TOKEN the operator token, if the chart knows it.
# A port is empty, and is skipped, if it uses TLS for which this pod has no certificate or client.
set -eu
export FLOM_TOKEN=${HTTP_TOKEN-}

lock() {
    # shellcheck disable=SC2086
    flom -a "$LOCK_HOST" -p "$LOCK_PORT" ${LOCK_TLS-} -d 0 -r "$LOCK_NAME" "$@"
}

fail() {
    echo "FAILED: $*" >&2
    exit 1
}

# Prints the status of GET http://HOST:PORT/PATH. It uses only the shell, because the image has no HTTP client.
status() {
    local version code rest
    exec 3<>"/dev/tcp/$LOCK_HOST/$1"
    printf 'GET /%s HTTP/1.1\r\nHost: %s:%s\r\n%sConnection: close\r\n\r\n' "$2" "$LOCK_HOST" "$1" \
        "${HTTP_TOKEN:+Authorization: Bearer $HTTP_TOKEN$'\r\n'}" >&3
    read -r version code rest <&3
    exec 3<&- 3>&-
    echo "$code"
}

if [ -n "$LOCK_PORT" ]; then
    echo "taking the lock $LOCK_NAME on $LOCK_HOST:$LOCK_PORT"
    lock -o "$LOCK_TIMEOUT" -- sh -c \
        'flom -a "$LOCK_HOST" -p "$LOCK_PORT" $LOCK_TLS -d 0 -r "$LOCK_NAME" -o 0 -- true; [ $? -eq 98 ]' ||
        fail "the lock was not granted, or granted twice"

    echo "taking it again, now that it is free"
    lock -o 0 -- true || fail "the lock was not released"
fi

if [ -n "$HEALTH_PORT" ]; then
    for group in liveness readiness; do
        echo "checking $group on $LOCK_HOST:$HEALTH_PORT"
        code=$(status "$HEALTH_PORT" "actuator/health/$group")
        [ "$code" = 200 ] || fail "$group returned status $code"
    done
fi

if [ -n "$HTTP_PORT" ]; then
    echo "checking the lock view on $LOCK_HOST:$HTTP_PORT"
    code=$(status "$HTTP_PORT" locks)
    # Without a token, other hosts must not see locks.
    [ "$code" = 200 ] || [ "$code${HTTP_TOKEN-}" = 401 ] || fail "the lock view returned status $code"
fi
echo "flomd works"
