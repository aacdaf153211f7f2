import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { StatusReport } from '../../../../packages/libraries/client/src/index.ts';
import { createMachines } from '../../../harness/namespaces/create-machines.ts';
import type { Machine } from '../../../harness/namespaces/machine.ts';
import { NamespaceCluster } from '../../../harness/namespaces/namespace-cluster.ts';
import { FENCE_AGENTS, HOLDFAST, ROOT } from '../../../harness/paths.ts';
import { GENEROUS_TIMING, until } from '../../../harness/timing.ts';

const PATH = [
  join(import.meta.dirname, 'bin'),
  dirname(HOLDFAST),
  join(ROOT, 'packages/daemon/dist/bundle'),
  '/usr/sbin:/usr/bin:/sbin:/bin',
].join(':');

/** Gives a host the paths of an installation, backed by its own disk. `$0` is the shared layer, `$1` the address. */
const MOUNT = `set -e
mount -t overlay overlay -o "lowerdir=$0/etc:/etc" /etc
mount -t overlay overlay -o "lowerdir=$0/lib:/usr/lib" /usr/lib
mount -t tmpfs -o mode=755 tmpfs /var/lib
mkdir -p /var/lib/holdfast /var/lib/nginx /run/holdfast /run/systemd/system
mount --bind /srv/settings /etc/holdfast
mount --bind /srv/nginx /etc/nginx
mount --bind /srv/state /var/lib/holdfast
ip address flush scope global
ip address add "$1/24" dev eth0`;

const NGINX_CONFIGURATION = `daemon off;
events {}
http {
  access_log off;
  server {
    listen 80;
  }
}
`;

/** The cluster of the runbooks: a virtual IP and nginx that prefer m2, on hosts that look like installed ones. */
export class ShopCluster extends NamespaceCluster {
  readonly #layer = join(this.directory, 'layer');

  async openShop(count: number): Promise<void> {
    for (const each of ['etc/holdfast', 'lib/holdfast'])
      mkdirSync(join(this.#layer, each), { recursive: true });
    symlinkSync(join(ROOT, 'resource-agents/dist/ocf'), join(this.#layer, 'lib/holdfast/agents'));
    symlinkSync(FENCE_AGENTS, join(this.#layer, 'lib/holdfast/fence'));
    this.machines.push(...createMachines(this.directory, count, {}));
    for (const machine of this.machines) {
      this.install(machine);
      const settings = { name: machine.name, links: [addressOf(machine)], ...GENEROUS_TIMING };
      writeFileSync(join(machine.disk, 'settings/holdfast.json'), JSON.stringify(settings, null, 2));
      writeFileSync(join(machine.disk, 'settings/enabled'), '');
    }
    await this.powerUp();
    for (const machine of this.machines) await machine.awaitDaemon();
    const { client } = this.machine('m1');
    await client.init({ clusterName: 'shop' });
    for (const machine of this.machines.slice(1)) {
      const { token } = await until('a token', 20_000, () => client.token({ name: machine.name }));
      await machine.client.join(token, { timeoutMs: 60_000 });
    }
    await this.settled();
    await this.configure(`
primitive power stonith:fence_rack meta provides=power params socket="${this.powerSocket}" \
  pcmk_host_list="${this.machines.map(({ name }) => name).join(' ')}"
primitive address ocf:holdfast:vip params ip=192.0.2.10 op monitor interval=10s
primitive web ocf:holdfast:service params command="exec nginx" ready_tcp=127.0.0.1:80 op monitor interval=10s
group site address web
location site-on-m2 site 100: m2
location site-on-m1 site 50: m1
location power-on-m1 power 100: m1
rsc_defaults resource-stickiness=1 start-retry-interval=10s monitor-retries=1
`);
    await this.atHome();
  }

  /** Replaces the disk of a host that is off with one on which the packages have just been installed. */
  install({ disk }: Machine): void {
    rmSync(disk, { recursive: true, force: true });
    for (const each of ['settings', 'state', 'nginx']) mkdirSync(join(disk, each), { recursive: true });
    writeFileSync(join(disk, 'nginx/nginx.conf'), NGINX_CONFIGURATION);
    writeFileSync(join(disk, 'journal'), '');
  }

  /** Runs a command line as an operator would, and returns all that it prints, whatever its exit code. */
  type(node: string, line: string): Promise<string> {
    return this.machine(node).script('exec env -i PATH="$0" sh -c "$1; true" 2>&1', PATH, line);
  }

  /** Waits until the status on m1 meets a condition. */
  reaches(what: string, isReached: (status: StatusReport) => boolean): Promise<StatusReport> {
    return until(what, 60_000, async () => {
      const status = await this.machine('m1').client.status();
      return isReached(status) && status;
    });
  }

  /** Waits until all nodes are online and the service runs on m2. */
  async atHome(): Promise<void> {
    await until('web on m2', 60_000, async () => (await this.holderOf('web')) === 'm2');
    await this.settled();
  }

  override logs(lines = 15): string {
    const tail = ({ disk }: Machine) => readFileSync(join(disk, 'journal'), 'utf8').split('\n').slice(-lines);
    return this.machines.flatMap((machine) => [`--- ${machine.name}`, ...tail(machine)]).join('\n');
  }

  protected override async switchOn(machine: Machine, connect: () => Promise<void>): Promise<void> {
    await machine.powerOn();
    await connect();
    await machine.script(MOUNT, this.#layer, addressOf(machine));
    rmSync(machine.socket, { force: true });
    symlinkSync(`/proc/${machine.pid}/root/run/holdfast/holdfast.sock`, machine.socket);
    await this.type(machine.name, 'test -e /etc/holdfast/enabled && systemctl start holdfastd');
  }
}

function addressOf({ name }: Machine): string {
  return `192.0.2.${name.slice(1)}`;
}
