/*
 * A library for LD_PRELOAD that lists the calls that change a directory named NAME.disk, and makes one of them fail.
 * FailingDisk controls it through these files next to the directory:
 *
 *   NAME.disk.fault   a symbolic link to "MODE OCCURRENCE STEP"; see FailingDisk.Fault
 *   NAME.disk.steps   receives a line for each call while that link exists, such as "sync /raft/N/current/log_N"
 *   NAME.disk.count   grows by one byte for each occurrence of STEP
 *   NAME.disk.struck  is created when the fault strikes
 *   NAME.disk.dead    makes every call fail, so that the directory stays as a killed process would leave it
 *   NAME.disk.synced  a folder with the content of each file at its last sync, under the number of its inode
 */
#define _GNU_SOURCE
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define SUFFIX ".disk"
#define LOG_HEADER_BYTES 8

enum verdict { ELSEWHERE, PASSES, FAILS, FAILS_HALFWAY };

/* Each call on a disk holds this for reading, so that FailingDisk.freeze can wait for those that have passed. */
static pthread_rwlock_t calls = PTHREAD_RWLOCK_INITIALIZER;
static __thread int is_in_call;

/* Ends a call that was judged, and returns its result. */
static long finish(long result) {
    if (is_in_call) {
        is_in_call = 0;
        pthread_rwlock_unlock(&calls);
    }
    return result;
}

/* Returns the path of a control file. It is valid until this thread's next call. */
static const char *control(const char *path, const char *name) {
    static __thread char file[PATH_MAX];
    snprintf(file, sizeof file, "%.*s" SUFFIX ".%s", (int) (strstr(path, SUFFIX) - path), path, name);
    return file;
}

/* Appends the text, and returns the new size of the file. */
static long append(const char *file, const char *text) {
    int descriptor = syscall(SYS_openat, AT_FDCWD, file, O_WRONLY | O_CREAT | O_APPEND, 0600);
    syscall(SYS_write, descriptor, text, strlen(text));
    long size = lseek(descriptor, 0, SEEK_CUR);
    close(descriptor);
    return size;
}

/* Names a step. Indexes, times and UUIDs differ between runs, so each becomes N. */
static void name_step(char *step, const char *call, const char *file) {
    step += sprintf(step, "%s %s", call, *file ? "" : ".");
    while (*file) {
        size_t uuid = *file == '-' ? 0 : strspn(file, "0123456789abcdef-");
        size_t number = isdigit(*file) && file[-1] != 'd' ? strspn(file, "0123456789-_") : 0;
        size_t length = uuid == 36 ? uuid : number;
        *step++ = length ? 'N' : *file;
        file += length ? length : 1;
    }
    strcpy(step, "\n");
}

static enum verdict judge(const char *call, const char *path) {
    const char *disk = strstr(path, SUFFIX);
    if (!disk || disk[strlen(SUFFIX)] == '.') {
        return ELSEWHERE;
    }
    pthread_rwlock_rdlock(&calls);
    is_in_call = 1;
    if (access(control(path, "dead"), F_OK) == 0) {
        errno = EIO;
        return FAILS;
    }
    char fault[PATH_MAX] = {0}, step[PATH_MAX + 32], mode[32];
    int occurrence, at;
    if (readlink(control(path, "fault"), fault, sizeof fault - 2) < 0
            || sscanf(strcat(fault, "\n"), "%31s %d %n", mode, &occurrence, &at) != 2) {
        return PASSES;
    }
    name_step(step, call, disk + strlen(SUFFIX));
    append(control(path, "steps"), step);
    int lasts = strcmp(mode, "LASTING") == 0;
    if (lasts && strncmp(step, fault + at, strcspn(step, " -")) == 0 && access(control(path, "struck"), F_OK) == 0) {
        errno = ENOSPC;
        return FAILS;
    }
    if (strcmp(step, fault + at) != 0 || append(control(path, "count"), ".") != occurrence) {
        return PASSES;
    }
    append(control(path, "struck"), "");
    if (!lasts && strcmp(mode, "ONCE") != 0) {
        append(control(path, "dead"), "");
    }
    errno = lasts ? ENOSPC : EIO;
    return lasts ? FAILS_HALFWAY : FAILS;
}

/* Judges a call on an open file. At the given offset of a log file, the call concerns the header. */
static enum verdict judge_open(const char *call, int descriptor, long header_offset) {
    char entry[32], name[32], path[PATH_MAX] = {0};
    long offset = lseek(descriptor, 0, SEEK_CUR);
    snprintf(entry, sizeof entry, "/proc/self/fd/%d", descriptor);
    if (offset < 0 || readlink(entry, path, sizeof path - 1) < 0) {
        return ELSEWHERE;
    }
    snprintf(name, sizeof name, "%s%s", call, offset == header_offset && strstr(path, "/log_") ? "-header" : "");
    return judge(name, path);
}

/* Returns how many of the bytes reach the file, or -1. */
static ssize_t accepted(enum verdict verdict, size_t count) {
    return verdict < FAILS ? (ssize_t) count : verdict == FAILS_HALFWAY && count > 1 ? (ssize_t) count / 2 : -1;
}

ssize_t write(int descriptor, const void *bytes, size_t count) {
    ssize_t part = accepted(judge_open("write", descriptor, 0), count);
    return finish(part < 0 ? -1 : syscall(SYS_write, descriptor, bytes, part));
}

ssize_t pwrite64(int descriptor, const void *bytes, size_t count, off64_t offset) {
    ssize_t part = accepted(judge_open("write-at", descriptor, -1), count);
    return finish(part < 0 ? -1 : syscall(SYS_pwrite64, descriptor, bytes, part, offset));
}

/* Ends the process if the library itself fails, because that must not look like a fault of the disk. */
static long checked(long result) {
    if (result < 0) {
        perror("failing-disk.c cannot record a sync");
        abort();
    }
    return result;
}

/* Records the content that survives a power failure. This replaces the sync of the real device. */
static int record_sync(int descriptor) {
    char entry[32], name[64], path[PATH_MAX] = {0};
    struct stat file;
    checked(fstat(descriptor, &file));
    snprintf(entry, sizeof entry, "/proc/self/fd/%d", descriptor);
    checked(readlink(entry, path, sizeof path - 1));
    if (!S_ISREG(file.st_mode)) {
        return 0;
    }
    /* A second link keeps a later file from getting this inode, and with it this content. */
    snprintf(name, sizeof name, "synced/%lu.link", (unsigned long) file.st_ino);
    if (linkat(AT_FDCWD, entry, AT_FDCWD, control(path, name), AT_SYMLINK_FOLLOW) != 0 && errno != EEXIST) {
        return errno == ENOENT ? 0 : checked(-1); /* A deleted file has nothing to keep. */
    }
    *strrchr(name, '.') = 0;
    int from = checked(syscall(SYS_openat, AT_FDCWD, entry, O_RDONLY));
    int to = checked(syscall(SYS_openat, AT_FDCWD, control(path, name), O_WRONLY | O_CREAT, 0600));
    off_t size = 0;
    while (checked(sendfile(to, from, &size, 1 << 20)) > 0) {
    }
    checked(syscall(SYS_ftruncate, to, size));
    close(from);
    return close(to);
}

int fsync(int descriptor) {
    /* A file may be opened only to be synced, as the log is at a start. Such steps are counted separately. */
    int is_read_only = (fcntl(descriptor, F_GETFL) & O_ACCMODE) == O_RDONLY;
    enum verdict verdict = judge_open(is_read_only ? "sync-reopened" : "sync", descriptor, LOG_HEADER_BYTES);
    if (verdict == ELSEWHERE) {
        return syscall(SYS_fsync, descriptor);
    }
    return finish(verdict == PASSES ? record_sync(descriptor) : -1);
}

int fdatasync(int descriptor) { return fsync(descriptor); }

int ftruncate64(int descriptor, off64_t size) {
    return finish(judge_open("truncate", descriptor, -1) >= FAILS ? -1 : syscall(SYS_ftruncate, descriptor, size));
}

int open64(const char *path, int flags, ...) {
    va_list more;
    va_start(more, flags);
    int mode = flags & O_CREAT ? va_arg(more, int) : 0;
    va_end(more);
    int fails = flags & O_CREAT && judge("create", path) >= FAILS;
    int descriptor = finish(fails ? -1 : syscall(SYS_openat, AT_FDCWD, path, flags, mode));
    if (strstr(path, SUFFIX ".dead")) {
        pthread_rwlock_wrlock(&calls);
        pthread_rwlock_unlock(&calls);
    }
    return descriptor;
}

int mkdir(const char *path, mode_t mode) {
    return finish(access(path, F_OK) != 0 && judge("create", path) >= FAILS ? -1 : mkdirat(AT_FDCWD, path, mode));
}

int rename(const char *from, const char *to) {
    return finish(judge("rename", from) >= FAILS ? -1 : renameat(AT_FDCWD, from, AT_FDCWD, to));
}

int unlink(const char *path) { return finish(judge("delete", path) >= FAILS ? -1 : unlinkat(AT_FDCWD, path, 0)); }

int rmdir(const char *path) {
    return finish(judge("delete", path) >= FAILS ? -1 : unlinkat(AT_FDCWD, path, AT_REMOVEDIR));
}
