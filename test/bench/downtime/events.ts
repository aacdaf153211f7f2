// What each kind of event does to the hosts.
import { randomInt } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { drop, strictFirewall } from '../../harness/products/faults.ts';
import { bmcParameters } from '../../harness/rack/bmc.ts';
import { pause, until } from '../../harness/timing.ts';
import type { Host, Hosts } from './hosts.ts';
import type { Product } from './products.ts';
import type { Event } from './schedule.ts';

/** The cluster that an event happens to. */
export interface Site {
  readonly hosts: Hosts;
  readonly product: Product;
  /** Waits until the cluster has recovered. Returns false if it does not without a person. */
  recovers(): Promise<boolean>;
  /** Waits until the client is served again, or this time has passed. */
  servesWithin(limitMs: number): Promise<void>;
}

/** A host that has lost power or hangs is reset after this time, unless it has been fenced. */
const DEAD_MS = 20_000;
const DEAD_WITH_SLOW_DEVICE_MS = 40_000;
/** A host without any power gets it back when the service has returned, or after this time. */
const UNPLUGGED_MS = 120_000;
/** The first of two faults precedes the second by this time, and outlasts it by at most the other. */
const DOUBLE_FAULT = { leadMs: 10_000, restMs: 30_000 };
const CLOCK_STEP_SECONDS = 3600;
const CPUS = availableParallelism();

/** Takes every block, and again whenever one becomes free, as a runaway log does. */
const FILL = `fallocate -l $(df --output=avail -k / | tail -1)K /var/log/filler
setsid --fork sh -c 'echo $$ > /run/filler; while sleep 0.2; do cat /dev/zero >> /var/log/filler; done' > /dev/null 2>&1`;
const FREE = 'pkill -s "$(cat /run/filler)"; rm -f /var/log/filler';

const CRASH = 'systemctl kill -s KILL nginx';
const TYPO = '/etc/nginx/conf.d/typo.conf';

const pin = (cpus: string) =>
  `for pid in $(ps -e -o pid=); do taskset -a -c -p ${cpus} $pid; done > /dev/null 2>&1; true`;
/** The host gets one core, on which each of 20 loops has a session of its own and so a share like that of a daemon. */
const OVERLOAD = `${pin(`${CPUS - 1}`)}
for body in : /bin/true; do for each in $(seq 10); do
  setsid --fork sh -c "while [ ! -e /run/calm ]; do $body; done" > /dev/null 2>&1
done; done`;
const CALM = `touch /run/calm; ${pin(`0-${CPUS - 1}`)}; sleep 0.5; rm /run/calm`;

const portsOf = ({ name }: Host) => `"${name}-*"`;
const isolation = (host: Host) => [`iifname ${portsOf(host)}`, `oifname ${portsOf(host)}`];

/** Returns a check that a host is still in its present boot. */
function sameBoot(hosts: Hosts, host: Host): () => boolean {
  const { pid } = host;
  return () => hosts.isUp(host) && host.pid === pid;
}

/** Applies an event to these hosts, and returns when the fault has ended. A double fault also hits `idle`. */
export async function applyEvent(
  site: Site,
  event: Event,
  targets: readonly Host[],
  idle: Host,
): Promise<void> {
  const { hosts, product } = site;
  const [host] = targets as [Host];
  const isUp = sameBoot(hosts, host);
  const lasting = async (begin: Promise<() => Promise<unknown>>) => {
    const endMs = Date.now() + ('seconds' in event ? event.seconds * 1000 : 0);
    const end = await begin;
    await pause(Math.max(0, endMs - Date.now()));
    await end();
  };
  const between = (begin: string, end: string) =>
    Promise.all(
      targets.map((each) => {
        const isStillUp = sameBoot(hosts, each);
        return lasting(each.type(begin).then(() => async () => isStillUp() && each.type(end)));
      }),
    ).then(() => undefined);
  // A short cut can fall between two of keepalived's advertisements, and random loss can spare all of them.
  const mayDropNothing = event.kind === 'packet loss' || (event.kind === 'short cut' && event.seconds <= 1);
  const dropping = (...matches: string[]) =>
    lasting(drop(hosts, ...matches).then((end) => () => end({ mayDropNothing })));

  switch (event.kind) {
    case 'power loss':
    case 'hang':
      return stayDead(hosts, host, event.kind === 'hang');
    case 'power loss with BMC': {
      const plugIn = await unplug(hosts, host);
      await site.servesWithin(UNPLUGGED_MS);
      return plugIn();
    }
    case 'slow device':
      hosts.setSlowDevices(true);
      await stayDead(hosts, host, event.fault === 'hang', DEAD_WITH_SLOW_DEVICE_MS);
      await site.recovers();
      return hosts.setSlowDevices(false);
    case 'double fault': {
      const end = await (event.lasting === 'full disk' ? fillDisk : unplug)(hosts, idle);
      await pause(DOUBLE_FAULT.leadMs);
      // The first fault may already have stopped the service, or cost the active host.
      const second =
        isUp() &&
        (event.fault === 'power loss'
          ? stayDead(hosts, host, false)
          : host.type(`${CRASH} || ! pgrep -x nginx`));
      await Promise.all([second, site.servesWithin(DOUBLE_FAULT.restMs)]);
      return end();
    }
    case 'broken configuration':
      return between(`echo typo > ${TYPO}; ${CRASH}`, `rm ${TYPO}; ${product.cleanUp}`);
    case 'service crash':
      return void (await host.type(CRASH));
    case 'daemon crash':
      return void (await host.type(`kill -KILL $(${product.daemons[event.daemon]})`));
    case 'pause':
    case 'long pause':
      hosts.setFrozen(host, true);
      return dropping(...isolation(host)).finally(() => isUp() && hosts.setFrozen(host, false));
    case 'short cut':
      if (event.from === 'everything') return dropping(...isolation(host));
      return dropping(`iifname ${portsOf(host)} oifname "m*"`, `iifname "m*" oifname ${portsOf(host)}`);
    case 'packet loss':
      return dropping(`iifname "m*" oifname "m*" numgen random mod 100 < ${event.percent}`);
    case 'firewall reload':
      return between(strictFirewall(randomInt(1, 65_536)), 'nft delete table ip wall');
    case 'carrier loss': {
      const set = (state: string) => hosts.network.run('ip', 'link', 'set', `${host.name}-public`, state);
      await lasting(set('down').then(() => async () => isUp() && set('up')));
      if (product.afterCarrierLoss && isUp()) await host.type(product.afterCarrierLoss);
      return;
    }
    case 'full disk':
      return between(FILL, FREE);
    case 'overload':
      return between(OVERLOAD, CALM);
    case 'clock step':
      return stepClock(hosts, host, event.seconds);
    case 'rolling reboot':
      return rebootInTurn(site);
    case 'configuration change':
      for (const command of product.changes[event.change]) {
        for (const each of product.isConfiguredPerHost ? targets : [host]) await each.type(command);
        if (!(await site.recovers())) return;
      }
  }
}

/** Cuts the power of a host and of its BMC. Returns the function that restores it. */
async function unplug(hosts: Hosts, host: Host): Promise<() => Promise<void>> {
  const reviveBmc = await drop(hosts, `ip daddr ${bmcParameters(hosts.machines.indexOf(host) + 1).ip}`);
  await hosts.powerOff(host);
  return async () => {
    await reviveBmc({ mayDropNothing: true });
    await hosts.pressReset(host);
  };
}

/** Returns the function that frees the disk. */
async function fillDisk(hosts: Hosts, host: Host): Promise<() => Promise<void>> {
  await host.type(FILL);
  return async () => void (hosts.isUp(host) && (await host.type(FREE)));
}

async function stayDead(hosts: Hosts, host: Host, hangs: boolean, deadMs = DEAD_MS): Promise<void> {
  const beganMs = Date.now();
  await (hangs ? hosts.hang(host) : hosts.powerOff(host));
  const isFenced = () =>
    hangs
      ? hosts.power.executed.some(({ machine, atMs }) => machine === host.name && atMs >= beganMs)
      : hosts.bmcs.get(host)?.isOn;
  while (!isFenced() && Date.now() < beganMs + deadMs) await pause(100);
  if (!isFenced()) await hosts.pressReset(host);
}

async function stepClock(hosts: Hosts, host: Host, seconds: number): Promise<void> {
  hosts.setClock(host, CLOCK_STEP_SECONDS);
  const stepSeconds = Number(await host.exec('date', '+%s')) - Date.now() / 1000;
  if (stepSeconds < CLOCK_STEP_SECONDS / 2) throw new Error(`the clock of ${host.name} has not moved`);
  await pause(seconds * 1000);
  hosts.setClock(host, 0);
}

async function rebootInTurn({ hosts, product, recovers }: Site): Promise<void> {
  for (const host of hosts.machines) {
    const isUp = sameBoot(hosts, host);
    // The shutdown would wait for a process whose parent is outside of the container.
    await host.exec('systemd-run', '--unit=maintenance', 'sh', '-c', product.reboot);
    await until(`the reboot of ${host.name}`, 120_000, () => !isUp());
    if (!(await recovers())) return;
  }
}
