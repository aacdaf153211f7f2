import type { ChildProcess } from 'node:child_process';
import type { Switch } from '../rack/switch.ts';

/** A Python web server that responds on port 8000 with the name of its node. */
export const WEB_SERVER = `
import http.server, os
class Answer(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = os.environ['HOLDFAST_NODE'].encode()
        self.send_response(200)
        self.send_header('content-length', str(len(body)))
        self.end_headers()
        self.wfile.write(body)
    def log_message(self, *_): pass
http.server.ThreadingHTTPServer(('0.0.0.0', 8000), Answer).serve_forever()
`;

const CLIENT = `
import sys, time, urllib.request
while True:
    try: print(urllib.request.urlopen(sys.argv[1], timeout=5).read().decode(), flush=True)
    except BrokenPipeError: break
    except Exception as error: print('failed', round(time.time()), error, flush=True)
    time.sleep(0.02)
`;

/** Starts an outside client that sends 40 requests a second and appends each response or error to `answers`. */
export function startWebClient(network: Switch, url: string, answers: string[]): ChildProcess {
  return network.followClient('python3', ['-c', CLIENT, url], (line) => answers.push(line));
}

export const KEEP_ALIVE = `${import.meta.dirname}/keep_alive.py`;

/** Replaces an example's unit, because namespace hosts have no systemd. This server drops its requests at SIGTERM. */
export function withAbruptServer(configuration: string): string {
  const server = `ocf:holdfast:service params command="exec /usr/bin/python3 ${KEEP_ALIVE} serve" ready_tcp=127.0.0.1:80`;
  return configuration.replace('systemd:nginx', server);
}
