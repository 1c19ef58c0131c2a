/*
 * Records what power loss would leave of the data directory:
 *
 *   durable/content/NUMBER   the bytes that the file with this inode number had at its last fsync
 *   durable/names/NUMBER     the names in the directory, as lines "NUMBER KIND NAME", at its last fsync or at the last fsync of a
 *                            file below it: ext4, XFS and btrfs keep the order of such changes
 *   durable/strict           if it exists, only an fsync of the directory itself keeps its names, which is all that POSIX promises
 *   durable/held/NUMBER      a second link to each such file: it keeps the number from being reused, and gives access to what was
 *                            written without fsync
 *
 * Writes are noted as they happen, and an fsync copies what was noted. The first fsync of a file in a process copies the whole
 * file. What a failed fsync should have covered is forgotten: Linux marks such pages clean, and no later fsync writes them.
 * Without the directory "durable" nothing is recorded. Recording needs file descriptors: a process that has none left ends.
 */
#include "faults.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#define FILES 256
#define LINE_BYTES (NAME_MAX + 32)

struct file {
    ino_t number;
    unsigned long used;
    int known; /* the copy has everything that earlier fsyncs covered */
    off_t from;
    off_t to;
};

static struct file files[FILES];
static unsigned long uses;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
/* Held while an fsync is recorded. Otherwise one thread could replace the names in a directory by those that it read earlier. */
static pthread_mutex_t recording = PTHREAD_MUTEX_INITIALIZER;

static int in_durable(char *out, const char *room, ino_t number) {
    int length = snprintf(out, PATH_MAX, "%s/durable/%s/%lu", faults_place(), room, (unsigned long)number);
    return length > 0 && length < PATH_MAX;
}

static int has(const char *what) {
    char path[PATH_MAX];
    return faults_place() != NULL && snprintf(path, sizeof path, "%s/durable/%s", faults_place(), what) < PATH_MAX
        && access(path, F_OK) == 0;
}

static int is_kept(void) {
    return has("names");
}

/* Without a complete record, a later power loss would not be realistic. */
void give_up(void) {
    static const char said[] = "the library of faults cannot record what was forced: ";
    const char *why = strerror(errno);
    syscall(SYS_write, STDERR_FILENO, said, sizeof said - 1);
    syscall(SYS_write, STDERR_FILENO, why, strlen(why));
    syscall(SYS_write, STDERR_FILENO, "\n", 1);
    abort();
}

/* The file's entry. If there is none, it replaces the entry that was used longest ago, whose file then counts as never seen. */
static struct file *entry(ino_t number) {
    struct file *oldest = &files[0];
    for (int i = 0; i < FILES; i++) {
        if (files[i].number == number) {
            files[i].used = ++uses;
            return &files[i];
        }
        if (files[i].used < oldest->used) {
            oldest = &files[i];
        }
    }
    *oldest = (struct file){.number = number, .used = ++uses};
    return oldest;
}

void durable_written(const struct place *where, off_t from, off_t to) {
    if (!S_ISREG(where->is.st_mode) || to <= from || !is_kept()) {
        return;
    }
    pthread_mutex_lock(&lock);
    struct file *file = entry(where->is.st_ino);
    if (file->to <= file->from) {
        file->from = from;
        file->to = to;
    } else {
        file->from = from < file->from ? from : file->from;
        file->to = to > file->to ? to : file->to;
    }
    pthread_mutex_unlock(&lock);
}

void durable_unknown(const struct place *where) {
    pthread_mutex_lock(&lock);
    entry(where->is.st_ino)->known = 0;
    pthread_mutex_unlock(&lock);
}

struct unsynced durable_fsync_begins(const struct place *where) {
    struct unsynced what = {0, 0, 0};
    if (S_ISREG(where->is.st_mode) && is_kept()) {
        pthread_mutex_lock(&lock);
        struct file *file = entry(where->is.st_ino);
        what = (struct unsynced){file->from, file->to, !file->known};
        file->known = 1;
        file->from = file->to = 0;
        pthread_mutex_unlock(&lock);
    }
    return what;
}

/* Calls the system directly, because this library's own write would apply the rules and note the bytes. */
static int copy_bytes(int from, int to, off_t at, off_t end) {
    char bytes[65536];
    while (at < end) {
        size_t wanted = end - at < (off_t)sizeof bytes ? (size_t)(end - at) : sizeof bytes;
        ssize_t read = pread(from, bytes, wanted, at);
        if (read <= 0) {
            return read == 0 ? 0 : -1;
        }
        if (syscall(SYS_pwrite64, to, bytes, (size_t)read, at) != read) {
            return -1;
        }
        at += read;
    }
    return 0;
}

static void keep_content(int fd, const char *path, struct unsynced what) {
    char link[64];
    char kept[PATH_MAX];
    char held[PATH_MAX];
    struct stat now;
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    if (fstat(fd, &now) != 0 || !in_durable(kept, "content", now.st_ino) || !in_durable(held, "held", now.st_ino)) {
        give_up();
    }
    linkat(AT_FDCWD, link, AT_FDCWD, held, AT_SYMLINK_FOLLOW);
    int from = open(link, O_RDONLY | O_CLOEXEC);
    int to = open(kept, O_RDWR | O_CREAT | O_CLOEXEC, now.st_mode & 0777);
    off_t begin = what.all ? 0 : what.from;
    off_t end = what.all ? now.st_size : what.to;
    if (from < 0 || to < 0 || copy_bytes(from, to, begin, end) != 0 || syscall(SYS_ftruncate, to, now.st_size) != 0) {
        give_up();
    }
    journal_synced(from, path, &now, begin, end);
    close(from);
    close(to);
}

/* Writes the entry's line of a record. Returns 0 if the entry is neither a file nor a subdirectory. */
static int line_of(const struct dirent *one, char line[LINE_BYTES]) {
    int directory = one->d_type == DT_DIR && strcmp(one->d_name, ".") != 0 && strcmp(one->d_name, "..") != 0;
    snprintf(line, LINE_BYTES, "%lu %c %s\n", (unsigned long)one->d_ino, directory ? 'd' : 'f', one->d_name);
    return directory || one->d_type == DT_REG;
}

/* Whether the record lists exactly the directory's current names. It usually does, and rewriting it is slower than the fsync. */
static int is_recorded(DIR *directory, const char *kept) {
    char recorded[LINE_BYTES];
    char current[LINE_BYTES];
    struct dirent *one;
    FILE *in = fopen(kept, "re");
    if (in == NULL) {
        return 0;
    }
    int same = 1;
    while (same && (one = readdir(directory)) != NULL) {
        if (line_of(one, current)) {
            same = fgets(recorded, sizeof recorded, in) != NULL && strcmp(recorded, current) == 0;
        }
    }
    same = same && fgetc(in) == EOF;
    fclose(in);
    rewinddir(directory);
    return same;
}

/* Records the current names in one directory. */
static void keep_names(const char *directory) {
    char kept[PATH_MAX];
    char made[PATH_MAX + 32];
    char held[PATH_MAX];
    struct stat is;
    struct dirent *one;
    DIR *open = opendir(directory);
    if (open == NULL || fstat(dirfd(open), &is) != 0 || !in_durable(kept, "names", is.st_ino) || is_recorded(open, kept)) {
        if (open != NULL) {
            closedir(open);
        }
        return;
    }
    snprintf(made, sizeof made, "%s.%d", kept, (int)syscall(SYS_gettid));
    char *lines;
    size_t length;
    FILE *out = fopen(made, "we");
    FILE *listing = open_memstream(&lines, &length);
    if (out == NULL || listing == NULL) {
        give_up();
    }
    while ((one = readdir(open)) != NULL) {
        char line[LINE_BYTES];
        if (line_of(one, line)) {
            fputs(line, listing);
        }
        if (one->d_type == DT_REG && in_durable(held, "held", one->d_ino)) {
            linkat(dirfd(open), one->d_name, AT_FDCWD, held, 0);
        }
    }
    fclose(listing);
    /* The journal comes first: after a kill in between, the next process finds these names unrecorded, and repeats both. */
    journal_names(directory, lines, length);
    fputs(lines, out);
    free(lines);
    fclose(out);
    closedir(open);
    if (syscall(SYS_rename, made, kept) != 0) {
        give_up();
    }
}

static void keep_synced(int fd, const struct place *where, struct unsynced what) {
    char directory[PATH_MAX];
    if (S_ISREG(where->is.st_mode)) {
        keep_content(fd, where->path, what);
    } else {
        keep_names(where->path);
    }
    if (has("strict")) {
        return;
    }
    /* Record all directories above it too, up to the data directory. */
    strcpy(directory, where->path);
    for (char *slash = strrchr(directory, '/'); slash != NULL; slash = strrchr(directory, '/')) {
        *slash = '\0';
        if (!path_is_below(directory)) {
            return;
        }
        keep_names(directory);
    }
}

void durable_synced(int fd, const struct place *where, struct unsynced what) {
    if (is_kept()) {
        pthread_mutex_lock(&recording);
        keep_synced(fd, where, what);
        pthread_mutex_unlock(&recording);
    }
}

void durable_directory_made(const char *path) {
    char kept[PATH_MAX];
    struct stat is;
    if (path_is_below(path) && is_kept() && stat(path, &is) == 0 && in_durable(kept, "names", is.st_ino)) {
        syscall(SYS_unlink, kept);
    }
}
