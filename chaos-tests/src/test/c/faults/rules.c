/*
 * Rules, one on each line. A call is write, fsync or rename; written, synced and renamed stand for the instant after it:
 *
 *   fail CALL ERROR NAMES    the call does nothing and ends with this error number
 *   slow CALL MILLIS NAMES   the call takes this much longer
 *   stutter CALL PERCENT NAMES LEAST MOST
 *                            each call by itself takes LEAST to MOST milliseconds longer, with a chance of PERCENT; the
 *                            delay ends early once no such rule is left
 *   hold CALL 0 NAMES        the call waits until the rule is gone; the file "held" tells that it waits
 *   leave space MIB *        this many mebibytes are reported as free
 *
 * NAMES is a shell pattern for the last part of the path.
 */
#include "faults.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

#define STUTTER_POLL_MILLIS 20

/* The numbers of a rule. Only "stutter" has the last two. */
struct numbers {
    int first;
    unsigned least;
    unsigned most;
};

const char *last_part(const char *path) {
    const char *slash = strrchr(path, '/');
    return slash == NULL ? path : slash + 1;
}

/* The numbers of the first rule of this kind that matches. If there is none, the first number is -1. */
static struct numbers numbers_of(const char *kind, const char *call, const char *path) {
    char file[PATH_MAX];
    char line[1024];
    char said[3][256];
    struct numbers read = {0, 0, 0};
    struct numbers found = {-1, 0, 0};
    FILE *in;
    snprintf(file, sizeof file, "%s/rules", faults_place());
    if (access(file, R_OK) != 0 || (in = fopen(file, "re")) == NULL) {
        return found;
    }
    while (found.first < 0 && fgets(line, sizeof line, in) != NULL) {
        if (sscanf(line, "%255s %255s %d %255s %u %u", said[0], said[1], &read.first, said[2], &read.least, &read.most) >= 4
            && strcmp(said[0], kind) == 0 && strcmp(said[1], call) == 0
            && fnmatch(said[2], last_part(path), 0) == 0) {
            found = read;
        }
    }
    fclose(in);
    return found;
}

static int rule(const char *kind, const char *call, const char *path) {
    return numbers_of(kind, call, path).first;
}

static long long monotonic_millis(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

/* No seed could repeat these delays, because the order of a member's calls differs from run to run. */
static void stutter(const char *call, const char *path) {
    unsigned dice[2];
    struct numbers said = numbers_of("stutter", call, path);
    if (said.first <= 0 || getrandom(dice, sizeof dice, 0) != sizeof dice || dice[0] % 100 >= (unsigned)said.first) {
        return;
    }
    long long left = said.least + dice[1] % (said.most - said.least + 1);
    long long end = monotonic_millis() + left;
    while (left > 0 && rule("stutter", call, path) > 0) {
        usleep((useconds_t)(left < STUTTER_POLL_MILLIS ? left : STUTTER_POLL_MILLIS) * 1000);
        left = end - monotonic_millis();
    }
}

/* Writes a file that names the call, and in a second line the process. */
static void tell(const char *what, const char *call, const char *path) {
    char file[PATH_MAX];
    FILE *out;
    snprintf(file, sizeof file, "%s/%s", faults_place(), what);
    out = fopen(file, "we");
    if (out != NULL) {
        fprintf(out, "%s %s\n%ld\n", call, last_part(path), (long)getpid());
        fclose(out);
    }
}

/* Writes one such file for each file that a call has failed on. */
static void tell_failed(const char *call, const char *path) {
    char what[PATH_MAX];
    snprintf(what, sizeof what, "failed-%s", last_part(path));
    tell(what, call, path);
}

long rules_space(void) {
    return faults_place() == NULL ? -1 : rule("leave", "space", "");
}

int rules_at(const char *call, const char *path) {
    int wait;
    int error;
    if (faults_place() == NULL) {
        return 0;
    }
    if (rule("hold", call, path) >= 0) {
        tell("held", call, path);
        do {
            usleep(1000);
        } while (rule("hold", call, path) >= 0);
    }
    wait = rule("slow", call, path);
    if (wait > 0) {
        usleep((useconds_t)wait * 1000);
    }
    stutter(call, path);
    error = rule("fail", call, path);
    if (error <= 0) {
        return 0;
    }
    tell_failed(call, path);
    return error;
}
