/* Preloaded into sbd, this accepts the watchdog requests that the pipe of a simulated watchdog would refuse. */
#include <linux/ioctl.h>
#include <linux/watchdog.h>
#include <sys/syscall.h>
#include <unistd.h>

int ioctl(int file, unsigned long request, void *argument) {
  return _IOC_TYPE(request) == WATCHDOG_IOCTL_BASE ? 0 : syscall(SYS_ioctl, file, request, argument);
}
