/*
 * A lock load generator. One thread acquires and releases locks on many connections, and measures throughput and
 * latency.
 *
 *   lock-load PORT PROTOCOL NAMES CONNECTIONS BATCH SECONDS
 *
 * PROTOCOL is one of:
 *   flom     the FLoM protocol, whose release has no response
 *   tokens   the FLoM protocol, with a fencing token in each grant
 *   leases   like tokens, but each connection has a lease and waits for the confirmation of each release
 *   redis    SET NX PX to acquire, and a compare-and-delete script to release
 * NAMES is one of:
 *   own      every lock of every connection has its own name
 *   hot      all connections use the same name
 *   paths    the names are the leaves of one tree
 *   pool     all connections request units of one numeric resource
 *   readers  1,000 names with a Zipf distribution, where nine out of ten locks are shared
 *   fresh    like own, but with a new connection for each lock
 * BATCH is the number of locks that a connection requests in one write and releases in one write.
 *
 * The first fifth of the time is a warm-up. The program prints the lock cycles per second; the median, 99th percentile,
 * 99.9th percentile and mean of the time from request to grant, in microseconds; and the total number of cycles
 * including the warm-up.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

enum { MESSAGE_BYTES = 512, BATCH_MAX = 64, NAMES = 1000, PICKS = 4096, EVENTS = 256, BUCKETS = 64 * 64 };

/* The messages that acquire and release one lock. */
struct lock {
    char take[MESSAGE_BYTES], release[MESSAGE_BYTES];
    size_t take_length, release_length;
};

/* Request numbers have a fixed width, so that they can be written into prepared messages. */
enum { FIRST_REQUEST = 100000000, REQUEST_DIGITS = 9 };
#define REQUEST " request=\"100000000\""

struct connection {
    int fd, number, awaited, releasing, request;
    uint64_t since;
    size_t kept;
    struct lock *held[BATCH_MAX];
    char answers[BATCH_MAX * MESSAGE_BYTES];
};

static struct sockaddr_in server;
static const char *names;
static int redis, tokens, leases, batch, poll_fd, lock_count;
static struct lock *locks;
/* In readers mode, names are drawn from this array, in which each name appears in proportion to its popularity. */
static int picks[PICKS];
static uint64_t grants, all_grants, waited, histogram[BUCKETS], random_state = 4711;

static void fail(const char *what) {
    perror(what);
    exit(1);
}

static int names_are(const char *kind) {
    return !strcmp(names, kind);
}

static uint64_t now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (uint64_t)time.tv_sec * 1000000000 + (uint64_t)time.tv_nsec;
}

static int random_below(int below) {
    random_state = random_state * 6364136223846793005u + 1442695040888963407u;
    return (int)((random_state >> 33) % (unsigned)below);
}

static void base64(const char *text, char *out) {
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    for (size_t length = strlen(text), i = 0; i < length; i += 3) {
        int second = i + 1 < length, third = i + 2 < length;
        int group = text[i] << 16 | (second ? text[i + 1] << 8 : 0) | (third ? text[i + 2] : 0);
        *out++ = digits[group >> 18];
        *out++ = digits[group >> 12 & 63];
        *out++ = second ? digits[group >> 6 & 63] : '=';
        *out++ = third ? digits[group & 63] : '=';
    }
    *out = 0;
}

/* Builds exactly the same bytes that the original FLoM client sends. */
static void flom_lock(struct lock *lock, const char *name, const char *wanted) {
    static const char message[] = "<?xml version=\"1.0\" encoding=\"UTF-8\" ?><msg level=\"3\" verb=\"%d\" step=\"8\">%s"
                                  "<resource name=\"%s\"%s%s/></msg>";
    static const char session[] = "<session peerid=\"5f0c1e2d3b4a59687766554433221100\"/>";
    char code[100];
    base64(name, code);
    lock->take_length = (size_t)snprintf(lock->take, MESSAGE_BYTES, message, 1, session, code, wanted,
            leases ? " token=\"1\"" REQUEST : tokens ? " token=\"1\"" : "");
    lock->release_length = (size_t)snprintf(lock->release, MESSAGE_BYTES, message, 2, "", code, " rollback=\"0\"",
            leases ? REQUEST " " : " ");
}

static size_t redis_command(char *out, const char *const *words) {
    int count = 0;
    while (words[count]) {
        count++;
    }
    int length = snprintf(out, MESSAGE_BYTES, "*%d\r\n", count);
    for (int i = 0; i < count; i++) {
        length += snprintf(out + length, (size_t)(MESSAGE_BYTES - length), "$%zu\r\n%s\r\n", strlen(words[i]), words[i]);
    }
    return (size_t)length;
}

static void redis_lock(struct lock *lock, const char *plain_name) {
    /* Include the process ID in the name, because Redis still holds the locks that the previous run did not release. */
    char name[100];
    snprintf(name, sizeof name, "%s:%d", plain_name, (int)getpid());
    static const char own[] = "5f0c1e2d3b4a5968";
    static const char script[] =
            "if redis.call('get',KEYS[1])==ARGV[1] then return redis.call('del',KEYS[1]) else return 0 end";
    const char *take[] = {"SET", name, own, "NX", "PX", "30000", NULL};
    const char *release[] = {"EVAL", script, "1", name, own, NULL};
    lock->take_length = redis_command(lock->take, take);
    lock->release_length = redis_command(lock->release, release);
}

static void make_locks(int connections) {
    int readers = names_are("readers");
    lock_count = names_are("hot") || names_are("pool") ? 1 : readers ? 2 * NAMES : connections * batch;
    locks = calloc((size_t)lock_count, sizeof *locks);
    for (int i = 0; i < lock_count; i++) {
        char name[64];
        snprintf(name, sizeof name, names_are("paths") ? "/load/branch%2$d/leaf%1$d" : names_are("pool") ? "load[1000000]" : "load%d",
                readers ? i / 2 : i, i / 8);
        if (redis) {
            redis_lock(&locks[i], name);
        } else {
            flom_lock(&locks[i], name, names_are("pool")     ? " wait=\"1\" quantity=\"3\" create=\"1\" lifespan=\"0\""
                                       : readers && i % 2 ? " mode=\"3\" wait=\"1\" create=\"1\" lifespan=\"0\""
                                                          : " mode=\"5\" wait=\"1\" create=\"1\" lifespan=\"0\"");
        }
    }
    double all = 0, sum = 0;
    for (int name = 1; name <= NAMES; name++) {
        all += 1.0 / name;
    }
    for (int pick = 0, name = 0; pick < PICKS; pick++) {
        while (sum + 1.0 / (name + 1) < all * pick / PICKS) {
            sum += 1.0 / ++name;
        }
        picks[pick] = name;
    }
}

/* Overwrites the value of the message's last attribute. */
static void set_request(char *message, size_t length, int request) {
    char *digit = memrchr(message, '"', length);
    for (int i = 0; i < REQUEST_DIGITS; i++, request /= 10) {
        *--digit = (char)('0' + request % 10);
    }
}

/* Opens the connection's lease, or closes it if the time to live is 0, and waits for the given state. */
static void set_lease(struct connection *client, int ttl, const char *state) {
    dprintf(client->fd, "<msg level=\"3\" verb=\"1\" step=\"8\"><session lease=\"lock-load-%010d-%010d\" ttl=\"%d\"/>"
            "<resource name=\"LQ==\" token=\"1\"/></msg>", (int)getpid(), client->number, ttl);
    size_t length = 0;
    while (!memmem(client->answers, length, state, strlen(state)) || memcmp(client->answers + length - 6, "</msg>", 6)) {
        ssize_t more = recv(client->fd, client->answers + length, sizeof client->answers - length, 0);
        if (more <= 0) {
            fail(state);
        }
        length += (size_t)more;
    }
}

static void send_batch(struct connection *client, int releasing) {
    char messages[BATCH_MAX * MESSAGE_BYTES];
    size_t length = 0;
    for (int i = 0; i < batch; i++) {
        struct lock *lock = client->held[i];
        size_t more = releasing ? lock->release_length : lock->take_length;
        memcpy(messages + length, releasing ? lock->release : lock->take, more);
        if (leases) {
            set_request(messages + length, more, FIRST_REQUEST + client->request + i);
        }
        length += more;
    }
    client->releasing = releasing;
    client->awaited = batch;
    if (send(client->fd, messages, length, MSG_NOSIGNAL) != (ssize_t)length) {
        fail("send");
    }
}

static void take(struct connection *client) {
    for (int i = 0; i < batch; i++) {
        int lock = names_are("readers") ? 2 * picks[random_below(PICKS)] + (random_below(10) > 0) : (client->number * batch + i) % lock_count;
        client->held[i] = &locks[lock];
    }
    client->request += batch;
    client->since = now();
    send_batch(client, 0);
}

static void connect_to_server(struct connection *client) {
    struct epoll_event event = {.events = EPOLLIN, .data.ptr = client};
    int on = 1;
    client->kept = 0;
    client->fd = socket(AF_INET, SOCK_STREAM, 0);
    if (client->fd < 0 || connect(client->fd, (struct sockaddr *)&server, sizeof server) < 0) {
        fail("connect");
    }
    setsockopt(client->fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    struct timeval timeout = {.tv_sec = 30};
    if (leases) {
        setsockopt(client->fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
        set_lease(client, 30000, client->request ? "renewed" : "opened");
    }
    epoll_ctl(poll_fd, EPOLL_CTL_ADD, client->fd, &event);
}

/*
 * Reads the available responses and returns how many report a completed operation. A "queued" response does not count.
 */
static int read_completed(struct connection *client) {
    const char *end_mark = redis ? "\r\n" : "</msg>";
    size_t mark_length = strlen(end_mark);
    ssize_t more = recv(client->fd, client->answers + client->kept, sizeof client->answers - client->kept, 0);
    if (more <= 0) {
        fail("recv");
    }
    char *from = client->answers, *end = from + client->kept + more, *mark;
    int count = 0;
    while ((mark = memmem(from, (size_t)(end - from), end_mark, mark_length))) {
        char *code = redis ? NULL : memmem(from, (size_t)(mark - from), " rc=\"", 5);
        if (redis ? *from == '-' || *from == '$' : !code || (code[5] != '0' && code[5] != '1')) {
            fprintf(stderr, "refused: %.*s\n", (int)(mark - from), from);
            exit(1);
        }
        count += redis || code[5] == '0';
        from = mark + mark_length;
    }
    client->kept = (size_t)(end - from);
    memmove(client->answers, from, client->kept);
    return count;
}

/* Adds a latency to the histogram. Buckets are exact below 128 ns, and accurate to 1.6 % above that. */
static void record(uint64_t nanos) {
    int shift = 57 - __builtin_clzll(nanos | 64);
    histogram[shift * 64 + (int)(nanos >> shift)]++;
    waited += nanos;
    grants++;
    all_grants++;
}

static double percentile_micros(double share) {
    uint64_t seen = 0;
    int bucket = 0;
    while ((double)(seen += histogram[bucket]) < share * (double)grants) {
        bucket++;
    }
    int shift = bucket < 128 ? 0 : bucket / 64 - 1;
    return (double)((uint64_t)(bucket - shift * 64) << shift) / 1000;
}

static void on_answers(struct connection *client) {
    client->awaited -= read_completed(client);
    if (client->awaited > 0) {
        return;
    }
    if (!client->releasing) {
        record(now() - client->since);
        send_batch(client, 1);
        if (redis || leases) {
            return;
        }
    }
    if (names_are("fresh")) {
        close(client->fd);
        connect_to_server(client);
    }
    take(client);
}

int main(int count, char **words) {
    if (count != 7) {
        fprintf(stderr, "usage: lock-load PORT flom|tokens|leases|redis NAMES CONNECTIONS BATCH SECONDS\n");
        return 2;
    }
    server = (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons((uint16_t)atoi(words[1]))};
    server.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    redis = !strcmp(words[2], "redis");
    tokens = !strcmp(words[2], "tokens");
    leases = !strcmp(words[2], "leases");
    names = words[3];
    int connections = atoi(words[4]);
    batch = atoi(words[5]);
    uint64_t nanos = (uint64_t)(atof(words[6]) * 1e9);
    make_locks(connections);
    poll_fd = epoll_create1(0);
    struct connection *clients = calloc((size_t)connections, sizeof *clients);
    for (int i = 0; i < connections; i++) {
        clients[i].number = i;
        connect_to_server(&clients[i]);
        take(&clients[i]);
    }
    uint64_t start = now(), counted = start + nanos / 5, time;
    int warm = 0;
    while ((time = now()) < start + nanos) {
        if (!warm && time >= counted) {
            warm = 1;
            counted = time;
            grants = waited = 0;
            memset(histogram, 0, sizeof histogram);
        }
        struct epoll_event events[EVENTS];
        int ready = epoll_wait(poll_fd, events, EVENTS, 1000);
        for (int i = 0; i < ready; i++) {
            on_answers(events[i].data.ptr);
        }
    }
    printf("%.0f %.1f %.1f %.1f %.1f %.0f\n", (double)grants * (batch * 1e9) / (double)(time - counted), percentile_micros(0.5),
            percentile_micros(0.99), percentile_micros(0.999), (double)waited / (double)grants / 1000, (double)all_grants * batch);
    for (int i = 0; leases && i < connections; i++) {
        set_lease(&clients[i], 0, "lease-over");
    }
    return 0;
}
