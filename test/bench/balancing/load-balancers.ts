import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { runAgent, SERVICE, serverAddress, startProgram, stopProgram } from './machines.ts';

/** A load balancer under test, with its own port on the service address. */
export interface LoadBalancer {
  readonly name: string;
  readonly port: number;
  readonly start: (director: Machine) => Promise<void>;
  readonly stop: (director: Machine) => Promise<void>;
  /** Reconfigures the running load balancer to send new requests to these servers only. */
  readonly serveBy: (director: Machine, servers: readonly Machine[]) => Promise<void>;
}

interface LoadBalancerOptions {
  readonly name: string;
  readonly port: number;
  readonly servers: readonly Machine[];
}

/** Returns a load balancer that uses `ocf:holdfast:pool`. `more` holds additional agent parameters. */
export function poolBalancer(
  options: LoadBalancerOptions,
  more: Readonly<Record<string, string>> = {},
): LoadBalancer {
  const { name, port, servers } = options;
  const run = (director: Machine, action: string, list = servers) => {
    const parameters = {
      ip: SERVICE,
      port: String(port),
      servers: list.map(serverAddress).join(' '),
      ...more,
    };
    return runAgent(director, ['pool', action], `pool-${port}`, parameters);
  };
  return {
    name,
    port,
    start: (director) => run(director, 'start'),
    stop: (director) => run(director, 'stop'),
    serveBy: (director, list) => run(director, 'reload-agent', list),
  };
}

/** Returns HAProxy in TCP mode, with health checks and retries. */
export function haproxyBalancer({ name, port, servers }: LoadBalancerOptions): LoadBalancer {
  const lines = servers.map(
    (each) => `  server ${each.name} ${serverAddress(each)} check inter 1s fall 2 rise 2`,
  );
  const text = `global
  stats socket /run/haproxy.sock level admin
defaults
  mode tcp
  timeout connect 3s
  timeout client 1m
  timeout server 1m
  retries 3
  option redispatch 1
listen web
  bind :${port}
${lines.join('\n')}
`;
  const sendCommand = `import socket, sys
s = socket.socket(socket.AF_UNIX); s.connect('/run/haproxy.sock'); s.sendall((sys.argv[1] + '\\n').encode())
while s.recv(999): pass`;
  return {
    name,
    port,
    start: async (director) => {
      const file = join(director.options.directory, 'haproxy.cfg');
      writeFileSync(file, text);
      await startProgram(director, 'haproxy', `haproxy -db -f ${file}`);
    },
    stop: (director) => stopProgram(director, 'haproxy'),
    serveBy: async (director, list) => {
      const state = (server: Machine) => (list.includes(server) ? 'ready' : 'drain');
      const commands = servers.map((each) => `set server web/${each.name} state ${state(each)}`);
      await director.script('exec python3 -c "$@"', 'sh', sendCommand, commands.join(';'));
    },
  };
}

/** Returns nginx as an HTTP reverse proxy. */
export function nginxBalancer({ name, port, servers }: LoadBalancerOptions): LoadBalancer {
  const write = (director: Machine, list: readonly Machine[]) => {
    const file = join(director.options.directory, 'nginx.conf');
    writeFileSync(
      file,
      `pid /run/nginx.pid; error_log /dev/null; daemon off; worker_processes auto; worker_rlimit_nofile 20000;
events { worker_connections 8000; }
http {
  access_log off;
  upstream web { ${list.map((each) => `server ${serverAddress(each)};`).join(' ')} }
  server { listen ${port} backlog=4096; location / { proxy_pass http://web; } }
}
`,
    );
    return file;
  };
  return {
    name,
    port,
    start: (director) => startProgram(director, 'nginx', `nginx -c ${write(director, servers)}`),
    stop: (director) => stopProgram(director, 'nginx'),
    serveBy: async (director, list) => {
      write(director, list);
      await director.script('kill -HUP "$(cat /run/nginx)"');
    },
  };
}
