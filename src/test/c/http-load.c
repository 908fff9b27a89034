/*
 * An HTTP load generator. One thread drives many connections, and sends the next request on each as soon as the
 * previous response has arrived.
 *
 *   http-load PORT WHAT CONNECTIONS SECONDS
 *
 * WHAT is either "leases" or a path. With "leases", each connection opens a lease and repeatedly acquires and releases
 * its own lock. With a path, each connection sends GET requests and accepts any status.
 *
 * The first fifth of the time is a warm-up. The program prints the responses per second after the warm-up, and then the
 * total number of responses including the warm-up.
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

enum { REQUEST_BYTES = 1024, ANSWER_BYTES = 65536, EVENTS = 256 };

struct connection {
    int fd, number, releases;
    uint64_t lock;
    size_t kept;
    char answer[ANSWER_BYTES];
};

static const char *what;
static int leases;

static void fail(const char *why) {
    perror(why);
    exit(1);
}

static uint64_t now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (uint64_t)time.tv_sec * 1000000000 + (uint64_t)time.tv_nsec;
}

static int lease_request(struct connection *client, char *out) {
    char form[64] = "";
    if (!client->releases) {
        /* Only the first request opens the lease. */
        snprintf(form, sizeof form, "resource=/load/%d/%d%s", (int)getpid(), client->number,
                client->lock++ ? "" : "&ttl=10m");
    }
    int length = snprintf(out, REQUEST_BYTES,
            "%s /api/v1/lease/locks/%llu HTTP/1.1\r\nHost: localhost\r\nFlom-Lease: http-load-of-process-%07d-%07d\r\n"
            "%sContent-Length: %zu\r\n\r\n%s",
            client->releases ? "DELETE" : "PUT", (unsigned long long)client->lock, (int)getpid(), client->number,
            client->releases ? "" : "Content-Type: application/x-www-form-urlencoded\r\n", strlen(form), form);
    client->releases = !client->releases;
    return length;
}

static void send_request(struct connection *client) {
    char request[REQUEST_BYTES];
    int length = leases ? lease_request(client, request)
                        : snprintf(request, REQUEST_BYTES, "GET %s HTTP/1.1\r\nHost: localhost\r\n\r\n", what);
    client->kept = 0;
    if (send(client->fd, request, (size_t)length, MSG_NOSIGNAL) != length) {
        fail("send");
    }
}

/* Reads from the connection and returns whether the complete response has arrived. */
static int is_answered(struct connection *client) {
    ssize_t more = recv(client->fd, client->answer + client->kept, ANSWER_BYTES - 1 - client->kept, 0);
    if (more <= 0) {
        fail("recv");
    }
    client->kept += (size_t)more;
    client->answer[client->kept] = 0;
    char *end = strstr(client->answer, "\r\n\r\n");
    if (!end) {
        return 0;
    }
    char *length = strcasestr(client->answer, "\r\ncontent-length:");
    if ((leases && strncmp(client->answer, "HTTP/1.1 200", 12)) || !length || length > end) {
        fprintf(stderr, "refused: %s\n", client->answer);
        exit(1);
    }
    return client->kept >= (size_t)(end + 4 - client->answer) + (size_t)atol(length + 17);
}

int main(int count, char **words) {
    if (count != 5) {
        fprintf(stderr, "usage: http-load PORT leases|PATH CONNECTIONS SECONDS\n");
        return 2;
    }
    struct sockaddr_in server = {.sin_family = AF_INET, .sin_port = htons((uint16_t)atoi(words[1]))};
    server.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    what = words[2];
    leases = !strcmp(what, "leases");
    int connections = atoi(words[3]), poll_fd = epoll_create1(0), on = 1;
    uint64_t nanos = (uint64_t)(atof(words[4]) * 1e9);
    struct connection *clients = calloc((size_t)connections, sizeof *clients);
    for (int i = 0; i < connections; i++) {
        struct epoll_event event = {.events = EPOLLIN, .data.ptr = &clients[i]};
        clients[i].number = i;
        clients[i].fd = socket(AF_INET, SOCK_STREAM, 0);
        if (connect(clients[i].fd, (struct sockaddr *)&server, sizeof server) < 0) {
            fail("connect");
        }
        setsockopt(clients[i].fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
        epoll_ctl(poll_fd, EPOLL_CTL_ADD, clients[i].fd, &event);
        send_request(&clients[i]);
    }
    uint64_t start = now(), counted = start + nanos / 5, time, answers = 0, before = 0;
    while ((time = now()) < start + nanos) {
        if (!before && time >= counted) {
            counted = time;
            before = answers + 1;
        }
        struct epoll_event events[EVENTS];
        int ready = epoll_wait(poll_fd, events, EVENTS, 1000);
        for (int i = 0; i < ready; i++) {
            struct connection *client = events[i].data.ptr;
            if (is_answered(client)) {
                answers++;
                send_request(client);
            }
        }
    }
    printf("%.0f %llu\n", (double)(answers - before) * 1e9 / (double)(time - counted), (unsigned long long)answers);
    return 0;
}
