/*
 * Preloaded into a member, so that a test can control the disk and the clock of the running member. The member does not notice.
 *
 *   RAFTKMS_FAULT_BELOW   the member's data directory: the rules concern the files and directories below it
 *   RAFTKMS_FAULT_PLACE   a directory of the test on the same file system:
 *     rules               what is to fail, be slow or be held (rules.c); a rename puts it in place of the old one
 *     held                the last call that was held
 *     failed-NAME         the last call that failed on the file NAME
 *     clock               three numbers (clock.c)
 *     durable/            what would be left after power loss; the test creates it (durable.c)
 *     journal/            when the Raft log became durable; the test creates it beside durable/ (journal.c)
 *   RAFTKMS_FAULT_STEPS   a socket of the test, which decides each call (steps.c)
 */
#ifndef FAULTS_H
#define FAULTS_H

#define _GNU_SOURCE
#include <limits.h>
#include <sys/stat.h>
#include <sys/types.h>

/* A file or directory of the member's data. */
struct place {
    struct stat is;
    char path[PATH_MAX];
};

/* The directory of the test; NULL without one. */
const char *faults_place(void);

/* Whether this descriptor is a file or directory in the data directory. Sockets and the like never are. */
int place_of(int fd, struct place *where);

/* Whether this path is in the data directory. */
int path_is_below(const char *path);

/* The name of a file without its directory. */
const char *last_part(const char *path);

/*
 * Applies the rules to a call on the file with this path: delays it, or holds it.
 * Returns the error with which the call must end, 0 for none.
 */
int rules_at(const char *call, const char *path);

/* A call that the test has been asked about, and the error with which it must end; 0 for none. */
struct step {
    int connection;
    int error;
};
struct step step_begins(const char *call, const char *path);
void step_ends(const struct step *step);

/* The free space in mebibytes according to the rules; -1 if they do not say. */
long rules_space(void);

/* Bytes of a file were written or cut off, and have not had an fsync yet. */
void durable_written(const struct place *where, off_t from, off_t to);

/* The same, but nobody knows which bytes. */
void durable_unknown(const struct place *where);

/* The bytes that an fsync has to make durable, noted before it begins: it does not cover later writes. */
struct unsynced {
    off_t from;
    off_t to;
    int all;
};
struct unsynced durable_fsync_begins(const struct place *where);
void durable_synced(int fd, const struct place *where, struct unsynced what);

/* A directory is new: it does not contain what an earlier directory with its inode number had. */
void durable_directory_made(const char *path);

/* Ends the process because a record cannot be written. */
void give_up(void);

/* An fsync has made this range of a file durable. */
void journal_synced(int readable, const char *path, const struct stat *is, off_t from, off_t to);

/* These are now the durable names in a directory. */
void journal_names(const char *directory, const char *lines, size_t length);

/* The member is about to write these bytes; NULL if they are not in one piece. */
void journal_writing(const char *path, const void *bytes, size_t length);

#endif
