import { execFile, execFileSync, spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, onTestFailed, test } from 'vitest';
import { buildPackage } from '../built-package.ts';
import { ROOT } from '../paths.ts';
import { type HoldfastNode, nodeNamed, type TestCluster } from '../test-cluster.ts';
import { scaled } from '../timing.ts';

export const GUESTS = ['node1', 'node2', 'node3'] as const;
export type Guest = (typeof GUESTS)[number];
type GuestNode = HoldfastNode & { readonly name: Guest };

/** The exit status of a command, and its standard output and standard error. */
export interface Outcome {
  readonly code: number;
  readonly output: string;
}

/** The directory of the cached image and snapshots. `run/` in it holds the disks of the running guests. */
export const LAB = process.env.HOLDFAST_LAB ?? join(ROOT, '.holdfast/kernel-lab');
const GUESTS_SCRIPT = join(import.meta.dirname, 'guests.sh');
const PROGRAMS = [
  'qemu-system-x86_64',
  'qemu-img',
  'mmdebstrap',
  'dpkg-scanpackages',
  'cpio',
  'socat',
  'mariadb',
  'psql',
  'faketime',
];
/** Long enough to build the image and all snapshots that a scenario starts from. */
const SCENARIO_TIMEOUT_MS = scaled(45 * 60_000);

const startedMs = performance.now();
let debianPackage: { readonly path: string; readonly hash: string } | undefined;

/** Defines a test that uses the guests. If it fails, the end of each guest's journal and console is printed. */
export function scenario(name: string, body: () => Promise<void>): void {
  test(name, { timeout: SCENARIO_TIMEOUT_MS }, async ({ skip }) => {
    const missing = missingRequirement();
    skip(missing !== undefined, missing);
    onTestFailed(printLogs, 120_000);
    progress(name);
    // The runner prints a failure only when the whole file has ended.
    await body().catch((error: unknown) => {
      progress(`failed: ${error}`);
      throw error;
    });
  });
}

afterAll(async () => {
  if (missingRequirement() === undefined && !process.env.HOLDFAST_LAB_KEEP) await guests.close();
});

/** Prints a step at once, because a scenario takes minutes. */
export function progress(step: string): void {
  process.stderr.write(`[${Math.round((performance.now() - startedMs) / 1000)} s] ${step}\n`);
}

/** Restores the snapshot of that name. If there is none for this package yet, `prepare` creates its state first. */
export async function snapshot(name: string, prepare: () => Promise<void>): Promise<void> {
  const id = `${name}-${packageUnderTest().hash}`;
  if (existsSync(join(LAB, 'snapshots', id))) {
    await control(['restore', id]);
    return;
  }
  await prepare();
  await control(['save', id]);
  progress(`saved the snapshot ${name}`);
}

/** Provides three booted guests on which Holdfast is installed but not started. */
export function bootedGuests(): Promise<void> {
  return snapshot('booted', freshGuests);
}

/**
 * Boots such guests from their disks. Guests from a snapshot would first have to translate all their code again.
 * @param slowdown how many times slower than real time their clocks run
 */
export async function freshGuests(slowdown?: number): Promise<void> {
  await control(['up', packageUnderTest().path], { LAB_SLOWDOWN: `${slowdown ?? ''}` });
  await Promise.all(GUESTS.map(waitForBoot));
}

/** Provides the guests of `bootedGuests`, with Debian's SELinux policy in enforcing mode. */
export async function enforcingGuests(): Promise<void> {
  await control(['up', packageUnderTest().path, 'enforcing']);
  await Promise.all(GUESTS.map(waitForBoot));
}

/** Runs a bash script as root in a guest. The exit status is not 0 if the guest does not answer. */
export function tryRun(guest: Guest, script: string, timeoutSeconds = 600): Promise<Outcome> {
  return guestsScript(['run', guest], script, { LAB_TIMEOUT: `${timeoutSeconds}` });
}

/** Runs a script with `set -e` and returns its output. @throws Error if it fails */
export async function run(guest: Guest, script: string, timeoutSeconds = 600): Promise<string> {
  const { code, output } = await tryRun(guest, `set -e\n${script}`, timeoutSeconds);
  if (code !== 0)
    throw new Error(`the script exited with ${code} on ${guest}:\n${script.slice(0, 1000)}\n${output}`);
  return output;
}

/** Writes a file in a guest, and creates its directory. */
export async function putFile(guest: Guest, path: string, content: string, mode = '644'): Promise<void> {
  const encoded = Buffer.from(content).toString('base64');
  await run(guest, `base64 -d << END | install -D -m ${mode} /dev/stdin '${path}'\n${encoded}\nEND`);
}

/** Runs a program of this host in the network of the guests, where it has the address 10.77.0.254. */
export function runClient(program: string, args: readonly string[], input = ''): Promise<Outcome> {
  return guestsScript(['client', program, ...args], input);
}

/** The guests as a test cluster. `boot` returns when the guest accepts commands. */
export const guests: TestCluster<GuestNode> = {
  machines: GUESTS.map((name) => ({
    name,
    exec: (...argv) => run(name, argv.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(' ')),
    holdfast: (command) => run(name, `holdfast ${command}`),
  })),
  machine: (name) => nodeNamed(guests.machines, name),
  async powerOff({ name }) {
    await control(['power', name, 'off']);
    progress(`${name} is powered off`);
  },
  async boot({ name }) {
    await control(['power', name, 'on']);
    await waitForBoot(name);
  },
  cut: ({ name }) => setLink(name, 'cluster', 'down'),
  heal: ({ name }) => setLink(name, 'cluster', 'up'),
  spawnClient: (...argv) => spawn(GUESTS_SCRIPT, ['client', ...argv], { env: { ...process.env, LAB } }),
  close: () => control(['down']),
};

/** Pauses or resumes a guest, as its hypervisor does for a backup. Its clocks stand still meanwhile. */
export async function setPaused(guest: Guest, isPaused: boolean): Promise<void> {
  await control(['power', guest, isPaused ? 'pause' : 'resume']);
  progress(`${guest} is ${isPaused ? 'paused' : 'resumed'}`);
}

/** Sets how long each request of `fence_lab` takes. */
export async function setFencingDelay(seconds: number): Promise<void> {
  await control(['fencing-delay', `${seconds}`]);
}

/** Returns the requests of `fence_lab` since the last restore, such as `node2 reboot`. */
export function fencingRequests(): string[] {
  return readFileSync(join(LAB, 'run/power.history'), 'utf8').split('\n').filter(Boolean);
}

/** Connects or disconnects the cable of a guest's eth0 (`cluster`) or eth1 (`replication`). */
export async function setLink(
  guest: Guest,
  network: 'cluster' | 'replication',
  state: 'up' | 'down',
): Promise<void> {
  await control(['link', guest, network === 'cluster' ? '0' : '1', state]);
  progress(`the ${network} link of ${guest} is ${state}`);
}

/** Returns the id of the guest's current boot, or undefined if the guest does not answer. */
export async function bootId(guest: Guest): Promise<string | undefined> {
  const { code, output } = await tryRun(guest, 'cat /proc/sys/kernel/random/boot_id', 15);
  return code === 0 ? output.trim() : undefined;
}

/** Polls until `condition` returns a truthy value, and returns that value. @throws Error after the timeout */
export async function waitFor<T>(
  what: string,
  condition: () => T | Promise<T>,
  timeoutSeconds = 240,
): Promise<NonNullable<Exclude<T, false>>> {
  const deadlineMs = performance.now() + scaled(timeoutSeconds * 1000);
  for (; performance.now() < deadlineMs; await sleep(2000)) {
    const value = await condition();
    if (!value) continue;
    progress(what);
    return value as NonNullable<Exclude<T, false>>;
  }
  throw new Error(`timed out after ${timeoutSeconds} s waiting until ${what}`);
}

async function waitForBoot(guest: Guest): Promise<void> {
  await waitFor(`${guest} has booted`, () => bootId(guest));
}

/** Builds the image and the package, unless HOLDFAST_LAB_PACKAGE names one. */
function packageUnderTest(): { readonly path: string; readonly hash: string } {
  if (debianPackage) return debianPackage;
  execFileSync(join(import.meta.dirname, 'build-image.sh'), {
    env: { ...process.env, LAB },
    stdio: 'inherit',
  });
  const path = process.env.HOLDFAST_LAB_PACKAGE ?? buildPackage().debian;
  if (path === undefined) throw new Error('`npm run package` built no Debian package');
  debianPackage = { path, hash: createHash('sha256').update(readFileSync(path)).digest('hex').slice(0, 12) };
  return debianPackage;
}

function missingRequirement(): string | undefined {
  if (process.getuid?.() !== 0) return 'the kernel tests need root';
  if (process.arch !== 'x64' || !existsSync('/dev/net/tun'))
    return 'the kernel tests need x86-64 and /dev/net/tun';
  const missing = PROGRAMS.filter((name) => spawnSync('sh', ['-c', `command -v ${name}`]).status !== 0);
  return missing.length > 0 ? `the kernel tests need ${missing.join(', ')}` : undefined;
}

async function control(args: readonly string[], env?: Record<string, string>): Promise<void> {
  const { code, output } = await guestsScript(args, '', env);
  if (code !== 0) throw new Error(`guests.sh ${args.join(' ')} exited with ${code}: ${output}`);
}

function guestsScript(
  args: readonly string[],
  input: string,
  env: Record<string, string> = {},
): Promise<Outcome> {
  return new Promise((resolve) => {
    const options = { env: { ...process.env, LAB, ...env }, timeout: 1_500_000, maxBuffer: 64 * 1024 * 1024 };
    const child = execFile(GUESTS_SCRIPT, args, options, (error, stdout, stderr) => {
      resolve({ code: error === null ? 0 : Number(error.code) || 255, output: stdout + stderr });
    });
    // A guest that is off closes the connection before it has read the script. The exit status reports that.
    child.stdin?.on('error', () => undefined).end(input);
  });
}

async function printLogs(): Promise<void> {
  const script =
    'crm_mon -1; journalctl -q -b -u holdfastd -o cat | cut -c1-300 | tail -40; tail -n 20 /run/holdfast-node/agents/*.log; dmesg | tail -25';
  const outcomes = await Promise.all(GUESTS.map((guest) => tryRun(guest, script, 60)));
  for (const [index, guest] of GUESTS.entries())
    process.stderr.write(`--- ${guest}\n${outcomes[index]?.output}\n`);
}
