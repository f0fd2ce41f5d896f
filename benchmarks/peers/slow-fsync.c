// slow-fsync MICROSECONDS COMMAND...: runs a command with a delay before each fsync and fdatasync. Needs Linux 5.5.
// A seccomp filter also reaches programs that bypass the C library, such as etcd, and leaves other calls at full speed.
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

// How many calls can wait at the same time.
#define THREADS 8

static int listener;
static useconds_t delay;

static void *serve(void *unused) {
    for (;;) {
        struct seccomp_notif call = {0};
        if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0) {
            usleep(delay);
            struct seccomp_notif_resp reply = {.id = call.id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
            ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &reply);
        }
    }
    return unused;
}

static int fail(const char *what) {
    perror(what);
    return 1;
}

int main(int count, char **arguments) {
    if (count < 3) {
        fputs("Usage: slow-fsync MICROSECONDS COMMAND...\n", stderr);
        return 2;
    }
    delay = (useconds_t) atol(arguments[1]);
    struct sock_filter rules[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
    };
    struct sock_fprog filter = {sizeof rules / sizeof rules[0], rules};
    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    listener = (int) syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &filter);
    if (listener < 0) {
        return fail("slow-fsync: seccomp");
    }
    // The command keeps this process id, and a child that ends with it answers the calls.
    pid_t command = getpid();
    pid_t child = fork();
    if (child < 0) {
        return fail("slow-fsync: fork");
    }
    if (child > 0) {
        execvp(arguments[2], arguments + 2);
        return fail(arguments[2]);
    }
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != command) {
        return 0;
    }
    pthread_t thread;
    for (int i = 1; i < THREADS; i++) {
        pthread_create(&thread, NULL, serve, NULL);
    }
    serve(NULL);
}
