import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Machine } from '../../harness/namespaces/machine.ts';
import { addressOf, Switch } from '../../harness/rack/switch.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const SERVER_PORT = 8000;

/** The virtual IP that clients connect to. */
export const SERVICE = addressOf('public', 100);
/** The servers' gateway for responses to unmasqueraded clients. It moves with the service address. */
export const GATEWAY = addressOf('public', 101);

/** Two load balancer hosts, two web servers and a client, each in its own namespaces. */
export class Machines {
  readonly directory = mkdtempSync(join(tmpdir(), 'holdfast-balancing-'));
  readonly network = new Switch();
  readonly directors: Machine[] = [];
  readonly servers: Machine[] = [];

  async open(): Promise<void> {
    await this.network.start(join(this.directory, 'switch'));
    for (const number of [1, 2]) this.directors.push(await this.#start(`d${number}`, number));
    for (const number of [3, 4]) this.servers.push(await this.#start(`w${number}`, number));
    for (const each of this.servers) await startServer(each);
  }

  async close(): Promise<void> {
    for (const each of [...this.directors, ...this.servers]) await each.powerOff();
    this.network.stop();
    rmSync(this.directory, { recursive: true, force: true });
  }

  async #start(name: string, number: number): Promise<Machine> {
    const directory = join(this.directory, name);
    mkdirSync(directory);
    const addresses = [addressOf('public', number)];
    const machine = new Machine({ name, directory, addresses, root: ROOT, fenceAgents: '' });
    await machine.powerOn();
    await this.network.connect(machine, number);
    return machine;
  }
}

/** Starts a web server that responds at once, without reading from disk. */
export async function startServer(machine: Machine): Promise<void> {
  const file = join(machine.options.directory, 'web.conf');
  const page = `server { listen ${SERVER_PORT} backlog=4096; location / { return 200 "${machine.name}"; } }`;
  writeFileSync(
    file,
    `error_log /dev/null; daemon off; master_process off; worker_rlimit_nofile 20000;
events { worker_connections 8000; } http { access_log off; ${page} }`,
  );
  await startProgram(machine, 'web', `nginx -c ${file}`);
}

export function serverAddress(server: Machine): string {
  return `${server.options.addresses[0]}:${SERVER_PORT}`;
}

/** Starts a background program and records its PID under `name` for `stopProgram`. */
export async function startProgram(machine: Machine, name: string, command: string): Promise<void> {
  const start = `setsid --fork sh -c 'echo $$ > /run/${name}; exec ${command}' < /dev/null > /dev/null 2>&1`;
  await machine.script(`${start}; until [ -s /run/${name} ]; do sleep 0.02; done; sleep 0.5`);
}

export async function stopProgram(
  machine: Machine,
  name: string,
  signal: 'TERM' | 'KILL' = 'TERM',
): Promise<void> {
  await machine.script(`kill -${signal} "$(cat /run/${name})"; rm /run/${name}`);
}

/** Runs an action of a Holdfast agent as the cluster would. */
export async function runAgent(
  machine: Machine,
  [type, action]: readonly [type: string, action: string],
  instance: string,
  parameters: Readonly<Record<string, string>>,
): Promise<void> {
  const values = Object.entries(parameters).map(([name, value]) => `OCF_RESKEY_${name}=${value}`);
  const own = [
    `OCF_RESOURCE_INSTANCE=${instance}`,
    'HA_RSCTMP=/run/resource-agents',
    'OCF_ROOT=/usr/lib/ocf',
  ];
  const agent = join(ROOT, 'resource-agents/dist/ocf/holdfast', type);
  const limit = 'OCF_RESKEY_CRM_meta_timeout=60000';
  await machine.script('exec env "$@"', 'sh', ...own, limit, ...values, agent, action);
}
