/* alert_child.c: see kard/alert_child.h. libuv cannot drop capabilities between fork and exec. */
#include "kard/alert_child.h"

#include <linux/capability.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

int alert_child_main(char **argv)
{
    struct __user_cap_header_struct head = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct none[_LINUX_CAPABILITY_U32S_3] = {{0}};
    if (!getenv(ALERT_CHILD_VARIABLE) || !argv[0])
        return -1;
    unsetenv(ALERT_CHILD_VARIABLE);
    /* With no_new_privs, not even root regains capabilities by exec. */
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0 || syscall(SYS_capset, &head, none) < 0)
        return 1;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    execvp(argv[0], argv);
    return ALERT_CHILD_NO_PROGRAM;
}
