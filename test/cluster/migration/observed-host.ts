import { chmodSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '../../harness/namespaces/machine.ts';

/** Logs the uptime, the user, the groups and the arguments of the running script as one line. */
const LOG = `read -r now _ < /proc/uptime; line=; for each; do line="$line <$each>"; done
while read -r key id _; do case $key in Uid:|Gid:) line="$line $key$id";; esac; done < /proc/self/status
echo "$now$line" >> /srv/$log`;

/** `check NAME CODES1 CODES2 CODES3` exits with the codes of the current phase in turn. The code `h` hangs. */
const CHECK = `#!/bin/sh
log=checks; ${LOG}
name=$1; read -r phase < /srv/phase; shift "$phase"; codes=$1
count=0; [ ! -s "/srv/counts/$name-$phase" ] || read -r count < "/srv/counts/$name-$phase"
echo $((count + 1)) > "/srv/counts/$name-$phase"
skip=$((count % \${#codes})); while [ $skip -gt 0 ]; do codes=\${codes#?}; skip=$((skip - 1)); done
case $codes in h*) exec sleep 100;; 0*) exit 0;; *) exit 1;; esac
`;

const EQUIP = `mount -t sysfs sysfs /sys; mount --bind /srv/passwd /etc/passwd; install -d -m 777 /srv/counts
ip link add up$0 up type veth peer name down$0; ip link set down$0 up; ip address add fd00:2::$0/64 dev eth2 nodad`;
const START_APP = `setsid bash -c 'echo $$ > /run/app.pid; exec -a shop-$0 sleep 9999' app >/dev/null 2>&1 &`;

/** What is compared between keepalived and Holdfast on one host. */
export interface HostState {
  readonly addresses: readonly string[];
  readonly routes: readonly string[];
  readonly rules: readonly string[];
  /** The address from which the host connects to an IPv6 neighbour. */
  readonly source: string | undefined;
  /** The distinct calls of check scripts. */
  readonly checks: readonly string[];
  /** All calls of notify scripts in their order, by the first argument. */
  readonly notifications: Readonly<Record<string, readonly string[]>>;
}

/** Installs the scripts, links and processes that the configurations track. */
export async function equip(machine: Machine): Promise<void> {
  const write = (name: string, text: string, mode: number) => {
    writeFileSync(join(machine.disk, name), text);
    chmodSync(join(machine.disk, name), mode);
  };
  chmodSync(machine.disk, 0o755);
  write('check', CHECK, 0o755);
  write('writable', CHECK, 0o777);
  write('notify', `#!/bin/sh\nlog=notifications; ${LOG}\n`, 0o755);
  for (const log of ['checks', 'notifications']) write(log, '', 0o666);
  const users = readFileSync('/etc/passwd', 'utf8').replace(/^keepalived_script:.*\n/m, '');
  write(
    'passwd',
    users + (machine.name === 'm2' ? 'keepalived_script:x:4711:4712::/:/bin/false\n' : ''),
    0o644,
  );
  for (const name of ['flag', 'level']) write(name, '0\n', 0o644);
  write('phase', '1\n', 0o644);
  await machine.script(`${EQUIP}\n${START_APP}`, machine.name.slice(1));
}

/** Enters phase 2, in which everything that m1 tracks fails, or phase 3, in which it recovers. */
export async function enterPhase(machine: Machine, phase: 2 | 3): Promise<void> {
  writeFileSync(join(machine.disk, 'phase.new'), `${phase}\n`, { mode: 0o644 });
  renameSync(join(machine.disk, 'phase.new'), join(machine.disk, 'phase'));
  if (machine.name !== 'm1') return;
  const change =
    phase === 2 ? 'kill $(cat /run/app.pid); ip link set down1 down' : `ip link set down1 up; ${START_APP}`;
  await machine.script(`echo $0 > /srv/flag; echo $0 > /srv/level; ${change}`, phase === 2 ? '1' : '0');
}

/** Returns how often a check has run in a phase. */
export function runsOf(machine: Machine, name: string, phase: number): number {
  const path = join(machine.disk, 'counts', `${name}-${phase}`);
  return existsSync(path) ? Number(readFileSync(path, 'utf8')) : 0;
}

/** Returns the median time between two runs of a check, in whole seconds. */
export function intervalOf(machine: Machine, name: string): number {
  const times = callsOf(machine, 'checks').flatMap(({ atS, call }) =>
    call.startsWith(`<${name}>`) ? atS : [],
  );
  const gaps = times.slice(1).map((atS, at) => atS - (times[at] ?? 0));
  return Math.round(gaps.sort((a, b) => a - b)[gaps.length >> 1] ?? 0);
}

function callsOf(machine: Machine, log: string): { atS: number; call: string }[] {
  const text = readFileSync(join(machine.disk, log), 'utf8');
  return [...text.matchAll(/^(\S+) (.*)\n/gm)].map(([, atS, call = '']) => ({ atS: Number(atS), call }));
}

/** Reads the state of a host, without the flag `nodad` and the routing protocol, which identify the program. */
export async function observe(machine: Machine): Promise<HostState> {
  const commands = ['-o address', '-o route show table all', 'rule', 'route get fd00:2::fe'];
  const output = await machine.script(commands.map((each) => `ip ${each}`).join('; echo @; '));
  const [addresses = [], routes = [], rules = [], [source = ''] = []] = output.split('@\n').map((part) =>
    part
      .replace(/^\d+: +| (nodad|secondary|linkdown|proto (keepalived|18|199))\b/gm, '')
      .split('\n')
      .map((line) => line.replace(/\s+/g, ' ').trim())
      .filter((line) => line !== '' && !/fe80:|ff00:/.test(line))
      .sort(),
  );
  const notifications: Record<string, string[]> = {};
  for (const { call } of callsOf(machine, 'notifications')) {
    const [name = ''] = call.split(' ');
    notifications[name] = [...(notifications[name] ?? []), call];
  }
  const checks = [...new Set(callsOf(machine, 'checks').map(({ call }) => call))].sort();
  return { addresses, routes, rules, source: /src (\S+)/.exec(source)?.[1], checks, notifications };
}
