"""A stand-in for a provider's API on the router: `provider_api.py ADDRESS TOKEN FILE`.

GET /holder names the server that has the address, and GET /assign/N routes it to 10.77.2.N. If FILE holds a number,
an assignment takes that many seconds. If it holds "limit", every request is refused.
"""
import http.server
import pathlib
import socketserver
import subprocess
import sys
import time

address, token, mode_file = sys.argv[1:]


class Handler(http.server.BaseHTTPRequestHandler):
    holder = 'none'

    def do_GET(self):
        mode = pathlib.Path(mode_file).read_text()
        if self.headers['Authorization'] != token:
            return self.send_error(401)
        if mode == 'limit':
            return self.send_error(429)
        if self.path.startswith('/assign/'):
            time.sleep(float(mode))
            server = int(self.path.split('/')[2])
            subprocess.run(['ip', 'route', 'replace', address, 'via', f'10.77.2.{server}'], check=True)
            Handler.holder = str(server)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(Handler.holder.encode())

    def log_message(self, *_):
        pass


socketserver.ThreadingTCPServer(('', 8080), Handler).serve_forever()
