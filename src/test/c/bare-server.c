/*
 * A baseline that shows the upper limit for the speed of a lock server. It has one thread, keeps no state, and sends
 * the same response to every lock request.
 *
 *   bare-server      listens on a free port of 127.0.0.1 and prints the port number
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

enum { EVENTS = 256, BUFFER_BYTES = 65536 };

static const char ANSWER[] = "<?xml version=\"1.0\" encoding=\"UTF-8\" ?><msg level=\"3\" verb=\"1\" step=\"16\">"
                             "<session peerid=\"5f0c1e2d3b4a59687766554433221100\"/><answer rc=\"0\"/></msg>";
/*
 * Each occurrence of this text counts as a complete request, because the benchmark clients never send partial requests.
 */
static const char LOCK[] = "verb=\"1\"";

static void answer(int fd) {
    static char read_bytes[BUFFER_BYTES], answers[BUFFER_BYTES];
    ssize_t length = recv(fd, read_bytes, sizeof read_bytes, 0);
    if (length <= 0) {
        close(fd);
        return;
    }
    size_t to_send = 0;
    const char *from = read_bytes, *end = read_bytes + length;
    while ((from = memmem(from, (size_t)(end - from), LOCK, sizeof LOCK - 1))) {
        from += sizeof LOCK - 1;
        memcpy(answers + to_send, ANSWER, sizeof ANSWER - 1);
        to_send += sizeof ANSWER - 1;
    }
    if (to_send > 0) {
        send(fd, answers, to_send, MSG_NOSIGNAL);
    }
}

int main(void) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t size = sizeof address;
    int on = 1, listener = socket(AF_INET, SOCK_STREAM, 0), poll_fd = epoll_create1(0);
    if (bind(listener, (struct sockaddr *)&address, size) < 0 || listen(listener, 1024) < 0) {
        perror("listen");
        return 1;
    }
    getsockname(listener, (struct sockaddr *)&address, &size);
    printf("%d\n", ntohs(address.sin_port));
    fflush(stdout);
    struct epoll_event event = {.events = EPOLLIN, .data.fd = listener}, events[EVENTS];
    epoll_ctl(poll_fd, EPOLL_CTL_ADD, listener, &event);
    while (1) {
        int ready = epoll_wait(poll_fd, events, EVENTS, -1);
        for (int i = 0; i < ready; i++) {
            if (events[i].data.fd != listener) {
                answer(events[i].data.fd);
                continue;
            }
            event.data.fd = accept(listener, NULL, NULL);
            setsockopt(event.data.fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
            epoll_ctl(poll_fd, EPOLL_CTL_ADD, event.data.fd, &event);
        }
    }
}
