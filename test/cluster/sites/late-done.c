/*
 * A preloaded library for Debian 12's booth. It reads the host's addresses until a netlink datagram begins with
 * NLMSG_DONE, but recent kernels append that message to the last datagram, so booth would wait forever. This library
 * repeats the message in a datagram of its own. It does nothing in other programs.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <linux/netlink.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

static struct nlmsghdr done;

static int is_booth;

/* booth overwrites its name when it starts. */
__attribute__((constructor)) static void read_name(void) {
  const char *name = program_invocation_short_name;
  is_booth = strncmp(name, "booth", 5) == 0 || strcmp(name, "geostore") == 0;
}

static int is_booth_netlink(int socket) {
  if (!is_booth) return 0;
  struct sockaddr_storage address;
  socklen_t length = sizeof address;
  return getsockname(socket, (struct sockaddr *)&address, &length) == 0 && address.ss_family == AF_NETLINK;
}

ssize_t recvmsg(int socket, struct msghdr *message, int flags) {
  if (!is_booth_netlink(socket)) return syscall(SYS_recvmsg, socket, message, flags);
  struct nlmsghdr *first = message->msg_iov->iov_base;
  if (done.nlmsg_type == NLMSG_DONE) {
    *first = done;
    first->nlmsg_len = sizeof done;
    done.nlmsg_type = 0;
    return sizeof done;
  }
  ssize_t received = syscall(SYS_recvmsg, socket, message, flags);
  int left = received;
  for (struct nlmsghdr *each = first; NLMSG_OK(each, left); each = NLMSG_NEXT(each, left))
    if (each != first && each->nlmsg_type == NLMSG_DONE) done = *each;
  return received;
}
