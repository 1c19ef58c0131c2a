/*
 * Preloaded into one process, which then lacks threads or file descriptors for as long as a test says so. It needs no
 * privileges, and affects no other process. Scarcity.java writes the file that RAFTKMS_SHORTAGE names.
 */
#define _GNU_SOURCE
#undef _FORTIFY_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { THREADS = 1, DESCRIPTORS = 2 };

static volatile struct {
    int resource;
    /* How many more threads or files the process gets before the shortage begins. */
    int grants;
    /* The resource that is lacking now. */
    int lacking;
} *control;

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static int is_due(int resource) {
    return control && control->resource == resource && control->grants <= 0;
}

static void count(int resource) {
    if (control && control->resource == resource && control->grants > 0) __sync_fetch_and_sub(&control->grants, 1);
}

/* With the kernel's own limit, every call that needs a descriptor fails. */
static void follow_control(void) {
    static int limited;
    pthread_mutex_lock(&lock);
    int due = is_due(DESCRIPTORS);
    if (due || limited) {
        struct rlimit limit;
        getrlimit(RLIMIT_NOFILE, &limit);
        limit.rlim_cur = due ? 3 : limit.rlim_max;
        setrlimit(RLIMIT_NOFILE, &limit);
        control->lacking = due ? DESCRIPTORS : 0;
    }
    limited = due;
    if (is_due(THREADS)) control->lacking = THREADS;
    else if (control && control->lacking == THREADS) control->lacking = 0;
    pthread_mutex_unlock(&lock);
}

static void *watch(void *unused) {
    for (;;) {
        follow_control();
        usleep(20000);
    }
    return unused;
}

int pthread_create(pthread_t *thread, const pthread_attr_t *attributes, void *(*run)(void *), void *argument) {
    if (run != watch && is_due(THREADS)) {
        follow_control();
        return EAGAIN;
    }
    count(THREADS);
    __typeof__(pthread_create) *real = dlsym(RTLD_NEXT, "pthread_create");
    return real(thread, attributes, run, argument);
}

/* Java opens its files with this function. */
int open64(const char *path, int flags, ...) {
    va_list rest;
    va_start(rest, flags);
    int mode = (flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(rest, int) : 0;
    va_end(rest);
    follow_control();
    count(DESCRIPTORS);
    return syscall(SYS_openat, AT_FDCWD, path, flags, mode);
}

__attribute__((constructor)) static void begin(void) {
    /* The launcher's shell forks, which the lock would not survive. The suite "launcher" tests that shell. */
    if (strcmp(program_invocation_short_name, "java") != 0 && strcmp(program_invocation_short_name, "raftkms") != 0) return;
    int file = open(getenv("RAFTKMS_SHORTAGE"), O_RDWR);
    control = mmap(NULL, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    pthread_t watcher;
    if (control == MAP_FAILED || pthread_create(&watcher, NULL, watch, NULL) != 0) _exit(2);
    close(file);
}
