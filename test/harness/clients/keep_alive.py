"""An HTTP server and client that keep their connections open and repeat nothing.

    keep_alive.py serve               answers with the host name on port 80, for /slow after 3 s
    keep_alive.py ask HOST PATH...    requests each path in a loop, and prints each answer or "failed ..."
"""
import http.client
import http.server
import os
import socket
import socketserver
import sys
import threading
import time


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'

    def handle(self):
        self.opened = time.monotonic()
        super().handle()

    def do_GET(self):
        time.sleep(3 if self.path == '/slow' else 0)
        body = socket.gethostname().encode()
        self.send_response(200)
        self.send_header('Content-Length', str(len(body)))
        # This is nginx's keepalive_time.
        if time.monotonic() - self.opened > 4:
            self.send_header('Connection', 'close')
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


def ask(host, path):
    connection = http.client.HTTPConnection(host, timeout=20)
    while True:
        try:
            connection.request('GET', path)
            response = connection.getresponse()
            body = response.read().decode()
            line = body if response.status == 200 else f'failed {response.status}'
        except (OSError, http.client.HTTPException) as error:
            line = f'failed {error!r}'
            connection.close()
        os.write(1, f'{line}\n'.encode())
        time.sleep(0.05)


if sys.argv[1] == 'serve':
    socketserver.TCPServer.allow_reuse_address = True
    socketserver.ThreadingTCPServer(('', 80), Handler).serve_forever()
for each in sys.argv[3:]:
    threading.Thread(target=ask, args=(sys.argv[2], each)).start()
