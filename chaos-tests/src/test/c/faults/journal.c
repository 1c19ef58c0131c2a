/*
 * Records when the bytes of a Raft log became durable, and when the member acted on them. The judge reads the records.
 *
 * Each process appends to a file of its own in the directory "journal", because a kill can cut the last record short. A record
 * is the line "NANOS KIND NUMBER OFFSET SIZE LENGTH NAME", followed by LENGTH bytes. NANOS is the time of the monotonic clock,
 * which all processes of a host share.
 *
 *   synced   an fsync has made these bytes durable at OFFSET of the segment or snapshot with the inode NUMBER and SIZE bytes
 *   names    the durable names in the directory NAME, which is "current" or "sm", in the format of durable.c
 *   wrote    the member is about to write these bytes to the watermark, run.json or peers.json
 *   reset    only the following records count; the test writes this at the beginning and after a power loss
 *
 * A record is complete before its call returns to the member. Without the directory "journal" nothing is recorded.
 */
#include "faults.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static int is_kept(void) {
    char path[PATH_MAX];
    return faults_place() != NULL && snprintf(path, sizeof path, "%s/journal", faults_place()) < PATH_MAX
        && access(path, F_OK) == 0;
}

/* Calls the system directly, because this library's own write would apply the rules. */
static void write_all(int fd, const char *bytes, size_t length) {
    while (length > 0) {
        ssize_t written = TEMP_FAILURE_RETRY(syscall(SYS_write, fd, bytes, length));
        if (written <= 0) {
            give_up();
        }
        bytes += written;
        length -= (size_t)written;
    }
}

/* Reads the clock under the lock, so that the records of a file are in the order of their times. */
static void append(const char *kind, ino_t number, off_t at, off_t size, const char *name, const void *bytes, size_t length) {
    static long long first_nanos; /* tells processes with the same id apart */
    char file[PATH_MAX];
    char line[NAME_MAX + 128];
    struct timespec now;
    pthread_mutex_lock(&lock);
    clock_gettime(CLOCK_MONOTONIC, &now);
    long long nanos = now.tv_sec * 1000000000LL + now.tv_nsec;
    if (first_nanos == 0) {
        first_nanos = nanos;
    }
    snprintf(file, sizeof file, "%s/journal/%lld-%d", faults_place(), first_nanos, (int)getpid());
    int fd = open(file, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0) {
        give_up();
    }
    int used = snprintf(line, sizeof line, "%lld %s %lu %lld %lld %zu %s\n", nanos, kind, (unsigned long)number,
                        (long long)at, (long long)size, length, name);
    write_all(fd, line, (size_t)used);
    write_all(fd, bytes, length);
    close(fd);
    pthread_mutex_unlock(&lock);
}

static int matches(const char *pattern, const char *path) {
    return fnmatch(pattern, path, 0) == 0;
}

/* The patterns include the temporary names under which a member writes a file before it renames the file. */
void journal_synced(int readable, const char *path, const struct stat *is, off_t from, off_t to) {
    if (!(matches("*/current/*log_*", path) || matches("*/sm/*snapshot.*", path)) || !is_kept()) {
        return;
    }
    to = to < is->st_size ? to : is->st_size;
    from = from < to ? from : to;
    char *bytes = malloc((size_t)(to - from) + 1);
    ssize_t length = bytes == NULL ? -1 : pread(readable, bytes, (size_t)(to - from), from);
    if (length < 0) {
        give_up();
    }
    append("synced", is->st_ino, from, is->st_size, last_part(path), bytes, (size_t)length);
    free(bytes);
}

void journal_names(const char *directory, const char *lines, size_t length) {
    if ((matches("*/current", directory) || matches("*/sm", directory)) && is_kept()) {
        append("names", 0, 0, 0, last_part(directory), lines, length);
    }
}

void journal_writing(const char *path, const void *bytes, size_t length) {
    const char *name = last_part(path);
    int kept = errno;
    if (bytes != NULL && (matches("*watermark", name) || matches("*run.json", name) || matches("*peers.json", name))
        && is_kept()) {
        append("wrote", 0, 0, 0, name, bytes, length);
    }
    errno = kept;
}
