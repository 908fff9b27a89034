/*
 * A library for LD_PRELOAD that simulates a hanging disk. While the symbolic link $HANGING_DISK exists, fsync and
 * fdatasync block for all files in the directory to which it points. While the symbolic link $SLOW_DISK exists, its
 * target is the number of milliseconds by which each of these calls is delayed.
 */
#define _GNU_SOURCE
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static int hangs(int descriptor) {
    char directory[PATH_MAX], file[PATH_MAX], entry[32];
    const char *marker = getenv("HANGING_DISK");
    ssize_t length = marker ? readlink(marker, directory, sizeof directory) : -1;
    snprintf(entry, sizeof entry, "/proc/self/fd/%d", descriptor);
    return length > 0 && readlink(entry, file, sizeof file) >= length && memcmp(file, directory, length) == 0;
}

static void delay(void) {
    char millis[16] = {0};
    const char *marker = getenv("SLOW_DISK");
    if (marker && readlink(marker, millis, sizeof millis - 1) > 0) {
        usleep(atoi(millis) * 1000);
    }
}

static int flush(long call, int descriptor) {
    delay();
    while (hangs(descriptor)) {
        usleep(50000);
    }
    return syscall(call, descriptor);
}

int fsync(int descriptor) { return flush(SYS_fsync, descriptor); }

int fdatasync(int descriptor) { return flush(SYS_fdatasync, descriptor); }
