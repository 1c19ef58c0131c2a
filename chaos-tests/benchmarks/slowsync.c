// slowsync MICROSECONDS FILE COMMAND...: becomes COMMAND, and lets each of its fsync and fdatasync calls take that much longer.
// A seccomp filter hands the calls to a helper process, so Go programs, which bypass the C library, are slowed like all others.
// The helper appends one byte to FILE for each call, which shows that the delay has reached the command. Needs Linux 5.8.
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <pthread.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

static int listener, delay, tally;

static void *hold(void *id) {
  prctl(PR_SET_TIMERSLACK, 1);
  usleep(delay);
  struct seccomp_notif_resp go = {.id = (unsigned long)id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
  ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &go);
  if (write(tally, ".", 1) < 0) perror("slowsync");
  return NULL;
}

int main(int count, char **words) {
  if (count < 4) return fputs("usage: slowsync MICROSECONDS FILE COMMAND...\n", stderr), 2;
  delay = atoi(words[1]);
  tally = open(words[2], O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  if (tally < 0) return perror(words[2]), 1;
  struct sock_filter rules[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF)};
  struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_SPEC_ALLOW, &filter);
  if (listener < 0) return perror("seccomp"), 1;
  pid_t command = getpid();
  if (fork()) return close(listener), execvp(words[3], words + 3), perror(words[3]), 1;
  while (getppid() == command) {
    struct pollfd wait = {listener, POLLIN, 0};
    struct seccomp_notif call = {0};
    pthread_t thread;
    if (poll(&wait, 1, 500) < 1 || ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call)) continue;
    if (!pthread_create(&thread, NULL, hold, (void *)(unsigned long)call.id)) pthread_detach(thread);
  }
}
