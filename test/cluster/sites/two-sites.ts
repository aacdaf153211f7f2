import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StatusReport } from '@holdfast/protocol';
import {
  installedMachinesSkipReason,
  SystemdCluster,
  type SystemdContainer,
} from '../../harness/containers/systemd-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { run } from '../../harness/run-command.ts';
import { GENEROUS_TIMING, until } from '../../harness/timing.ts';

export type Site = 'east' | 'west';

const NODES: Readonly<Record<Site, readonly string[]>> = { east: ['e1', 'e2', 'e3'], west: ['w1'] };
const SERVICE_ADDRESS = addressOf('public', 100);
export const BOOTH_ADDRESSES = { east: addressOf('public', 101), west: addressOf('public', 102) } as const;
/** The addresses of the guide, and those of this test. Both sites get one virtual IP, so that ARP shows an overlap. */
const ADDRESSES: Readonly<Record<string, string>> = {
  '192.0.2.10': SERVICE_ADDRESS,
  '198.51.100.10': SERVICE_ADDRESS,
  '192.0.2.20': BOOTH_ADDRESSES.east,
  '198.51.100.20': BOOTH_ADDRESSES.west,
  '203.0.113.5': addressOf('public', 5),
};
/** booth's times in seconds. They are short, but leave room for a busy host. */
export const BOOTH_TIMES = { expire: 20, 'acquire-after': 6, timeout: 2, retries: 3 } as const;

/** The service. It holds a kernel lock that all hosts share, and records each start and each failure to get it. */
const UNIT = `[Service]
ExecStart=/bin/sh -c 'exec 9>> /mnt/shared/lock; flock -n 9 || hostname >> /mnt/shared/violations; \\
  hostname >> /mnt/shared/starts; exec sleep infinity'
`;

/** Returns the reason why the two sites are unavailable here, or undefined. */
export function twoSitesSkipReason(): string | undefined {
  const needed = ['/usr/sbin/boothd', '/usr/lib/ocf/resource.d/pacemaker/booth-site', '/usr/bin/gcc'];
  const missing = needed.find((path) => !existsSync(path));
  return installedMachinesSkipReason() ?? (missing && `${missing} is missing`);
}

function withTestAddresses(text: string): string {
  return text.replace(/\b\d+(?:\.\d+){3}\b/g, (address) => ADDRESSES[address] ?? address);
}

/** Two clusters and an arbitrator on hosts that have the Debian package, for the commands of docs/sites.md. */
export class TwoSites extends SystemdCluster {
  constructor() {
    super([...NODES.east, ...NODES.west, 'arb']);
    for (const { name } of this.machines) this.power.keepsOff.add(name);
  }

  override async open(): Promise<void> {
    await super.open();
    const source = join(import.meta.dirname, 'late-done.c');
    await run('gcc', ['-shared', '-fPIC', '-o', join(this.shared, 'late-done.so'), source]);
    for (const name of ['starts', 'violations']) writeFileSync(join(this.shared, name), '');
    writeFileSync(join(this.shared, 'shop.service'), UNIT);
    for (const host of this.machines)
      await host.type(`set -e; cd /mnt/shared; install late-done.so /usr/lib/
        echo /usr/lib/late-done.so > /etc/ld.so.preload; cp shop.service /etc/systemd/system/`);
    await Promise.all([this.#form('east'), this.#form('west')]);
    this.observe(SERVICE_ADDRESS);
  }

  nodes(site: Site): SystemdContainer[] {
    return NODES[site].map((name) => this.machine(name));
  }

  /** Runs a command line on the first node of a site that has power. */
  type(site: Site, line: string): Promise<string> {
    return this.machine(NODES[site].find((name) => this.machine(name).poweredOn) ?? site).type(line);
  }

  async status(site: Site): Promise<StatusReport> {
    return JSON.parse(await this.type(site, 'holdfast status --json; true')) as StatusReport;
  }

  /** Returns the node that runs booth at a site. */
  boothNode(site: Site): Promise<SystemdContainer> {
    return until(`booth at ${site}`, 60_000, async () => {
      const booth = (await this.status(site)).resources.find(({ id }) => id === 'booth-daemon');
      return booth?.role === 'Started' && this.machine(booth.nodes[0] ?? '');
    });
  }

  /** Returns the hosts on which the service has started, or has started while another host was running it. */
  journal(name: 'starts' | 'violations'): string[] {
    return readFileSync(join(this.shared, name), 'utf8').split('\n').filter(Boolean);
  }

  /**
   * Runs the commands of a section of the guide, and returns their output.
   * @param aliases the hosts for further prompts, or other hosts for `east` and `west`
   */
  async follow(title: string, aliases: Readonly<Record<string, SystemdContainer>> = {}): Promise<string> {
    const guide = readFileSync(join(ROOT, 'docs/sites.md'), 'utf8');
    const section = guide.split(/^#+ /m).find((each) => each.startsWith(`${title}\n`)) ?? '';
    const lines = [...withTestAddresses(section).matchAll(/^(\w+)# (\S.*)$/gm)];
    if (lines.length === 0) throw new Error(`the guide has no commands under "${title}"`);
    let output = '';
    for (const [, where = '', line = ''] of lines) {
      // The hosts have no route to a mirror, and inherit booth from this one.
      if (line.startsWith('apt install')) continue;
      const alias = aliases[where];
      for (const host of alias ? [alias] : this.#hostsOf(where)) output += await host.type(line);
      if (line === 'booth-keygen') await this.#distributeBoothFiles();
    }
    return output;
  }

  #hostsOf(word: string): SystemdContainer[] {
    if (word === 'east' || word === 'west') return this.nodes(word).slice(0, 1);
    if (word === 'nodes') return [...this.nodes('east'), ...this.nodes('west')];
    return word === 'all' ? this.machines : [this.machine(word)];
  }

  async #distributeBoothFiles(): Promise<void> {
    let text = withTestAddresses(readFileSync(join(ROOT, 'examples/two-sites/booth.conf'), 'utf8'));
    for (const [name, value] of Object.entries(BOOTH_TIMES))
      text = text.replace(new RegExp(`^( +${name} = )\\d+`, 'm'), `$1${value}`);
    writeFileSync(join(this.shared, 'booth.conf'), text);
    await this.machine('arb').type('cp -p /etc/booth/authkey /mnt/shared/');
    for (const host of this.machines)
      await host.type('cp -p /mnt/shared/authkey /mnt/shared/booth.conf /etc/booth/');
  }

  async #form(site: Site): Promise<void> {
    const [, ...others] = this.nodes(site);
    const settings = (host: SystemdContainer) =>
      JSON.stringify({
        name: host.name,
        links: [addressOf('link0', this.machines.indexOf(host) + 1)],
        ...GENEROUS_TIMING,
      });
    for (const host of this.nodes(site))
      await host.type(`mkdir -p /etc/holdfast; echo '${settings(host)}' > /etc/holdfast/holdfast.json`);
    const token = /^holdfast cluster join \S+$/m.exec(
      await this.type(site, `holdfast cluster init --name ${site}`),
    );
    for (const host of others) await host.type(token?.[0] ?? 'false');
    const device = `socket=/mnt/shared/power.sock pcmk_host_list="${NODES[site].join(' ')}"`;
    await this.type(
      site,
      `echo 'primitive power stonith:fence_rack meta provides=power params ${device}' | holdfast configure load update -`,
    );
    await until(`the nodes of ${site}`, 60_000, async () => {
      return (await this.status(site)).nodes.every(({ state, voter }) => state === 'online' && voter);
    });
  }
}
