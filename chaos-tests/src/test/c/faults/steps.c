/*
 * Lets a test decide each call that changes a file. If RAFTKMS_FAULT_STEPS names a Unix socket, each such call connects to it,
 * sends the line "CALL PATH", and waits for one byte: the error with which the call must end, or 0. The connection is closed
 * when the call has ended, so the test can examine the files between any two calls.
 *
 * A call is write, fsync, truncate, rename, link, unlink, mkdir or rmdir. The path of rename and link is the new name.
 */
#include "faults.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#define MUST(call, good)                                                     \
    if (TEMP_FAILURE_RETRY(call) != (good)) {                                \
        perror("the library of faults cannot reach the test");               \
        abort();                                                             \
    }

struct step step_begins(const char *call, const char *path) {
    const char *test = getenv("RAFTKMS_FAULT_STEPS");
    if (test == NULL || !path_is_below(path)) {
        return (struct step){-1, 0};
    }
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    char line[PATH_MAX + 16];
    unsigned char error;
    int length = snprintf(line, sizeof line, "%s %s\n", call, path);
    snprintf(address.sun_path, sizeof address.sun_path, "%s", test);
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    MUST(connect(fd, (struct sockaddr *)&address, sizeof address), 0)
    MUST(send(fd, line, (size_t)length, MSG_NOSIGNAL), length)
    MUST(recv(fd, &error, 1, 0), 1)
    return (struct step){fd, error};
}

void step_ends(const struct step *step) {
    int kept = errno;
    if (step->connection >= 0) {
        close(step->connection);
    }
    errno = kept;
}
