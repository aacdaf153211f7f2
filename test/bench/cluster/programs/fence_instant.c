/* fence_rack without the start of Python. FENCE_RACK is the path of that agent, which supplies the metadata. */
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

int main(int argc, char **argv) {
  char line[512], action[64] = "reboot", port[256] = "-", reply[4096] = "";
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  while (argc == 1 && fgets(line, sizeof line, stdin)) {
    sscanf(line, "action=%63s", action);
    sscanf(line, "port=%255s", port);
    sscanf(line, "socket=%107s", address.sun_path);
  }
  if (argc > 1 || strcmp(action, "metadata") == 0) {
    execl(FENCE_RACK, "fence_rack", "-o", "metadata", (char *)NULL);
    return 1;
  }
  int device = socket(AF_UNIX, SOCK_STREAM, 0);
  if (connect(device, (struct sockaddr *)&address, sizeof address) != 0) return 1;
  dprintf(device, "%s %s\n", action, port);
  if (read(device, reply, sizeof reply - 1) < 2) return 1;
  return strncmp(reply, "ok", 2) == 0 ? 0 : 1;
}
