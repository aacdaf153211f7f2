/* api_write SOCKET COUNT TAG: makes COUNT configuration changes in turn, over one connection to Holdfast. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static int fail(const char *problem) {
  fprintf(stderr, "api_write: %s\n", problem);
  return 1;
}

/* Reads one response and returns its body, or NULL. */
static char *read_response(int fd, char *data, size_t size) {
  for (size_t have = 0;;) {
    ssize_t got = read(fd, data + have, size - 1 - have);
    if (got <= 0) return NULL;
    have += got;
    data[have] = 0;
    char *end = strstr(data, "\r\n\r\n"), *length = strcasestr(data, "content-length:");
    if (end && length && have >= (size_t)(end + 4 - data) + strtoul(length + 15, NULL, 10)) return end + 4;
  }
}

int main(int argc, char **argv) {
  if (argc != 4) return fail("usage: SOCKET COUNT TAG");
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  snprintf(address.sun_path, sizeof address.sun_path, "%s", argv[1]);
  int fd = socket(AF_UNIX, SOCK_STREAM, 0);
  if (connect(fd, (struct sockaddr *)&address, sizeof address) != 0) return fail("cannot connect");
  char body[512], request[1024], data[65536];
  for (int i = 0; i < atoi(argv[2]); i++) {
    int length = snprintf(body, sizeof body,
        "{\"change\":{\"operations\":[{\"kind\":\"put\",\"entity\":{\"kind\":\"resource-defaults\",\"value\":"
        "{\"id\":\"%s\",\"rules\":[],\"pairs\":[{\"id\":\"%s-v\",\"name\":\"bench-value\",\"value\":\"%d\"}]}}}]},"
        "\"origin\":\"bench\"}", argv[3], argv[3], i);
    int size = snprintf(request, sizeof request,
        "POST /v1/configuration HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\n"
        "content-length: %d\r\n\r\n%s", length, body);
    if (write(fd, request, size) != size) return fail("cannot send");
    char *response = read_response(fd, data, sizeof data);
    if (!response) return fail("the connection was closed");
    if (strncmp(response, "{\"ok\":true", 10) != 0) return fail(response);
  }
  return 0;
}
