import { setTimeout as sleep } from 'node:timers/promises';
import { editConfiguration, fetchConfiguration } from '@holdfast/admin';
import type {
  ControlClient,
  MachineReport,
  MachinesReport,
  NodeReport,
  StatusReport,
} from '@holdfast/client';
import { findWatchdogs, withHolders } from '@holdfast/executor/find-watchdogs';
import type { ConfigurationDraft } from '@holdfast/formats';
import { assess } from '@holdfast/health';
import { ConfigurationFacts, HoldfastError, WATCHDOG_KINDS, type WatchdogKind } from '@holdfast/model';
import {
  acceptedWatchdogs,
  describeWatchdog,
  WATCHDOG_RISKS,
  type WatchdogDevice,
  whyNoWatchdog,
} from '@holdfast/protocol';
import { setOptions } from '../command/set-options.ts';
import { configuredWatchdog, isConfigured } from './daemon-settings-file.ts';
import { listOf } from './finding.ts';

const DEFAULT_TIMEOUT = '5s';
const ARMING_MS = 60_000;
const POLL_MS = 200;

/** What is known of the watchdogs of a node that can run resources. */
export interface WatchdogHost extends Pick<MachineReport, 'node' | 'watchdogs' | 'platform'> {
  readonly isUnheard?: boolean;
}

const REMEDIES: Partial<Record<NonNullable<WatchdogDevice['problem']>, string>> = {
  missing: 'load the driver, or remove "watchdog" from holdfast.json and restart the daemon',
  'in-use': "make the other program release it, as by removing systemd's RuntimeWatchdogSec",
  'not-installed': "install a kernel that has the driver, such as the distribution's standard one",
};
const ADD_BY_PLATFORM: Readonly<Record<string, string>> = {
  KVM: 'add the watchdog i6300esb with the action reset to the virtual machine, and power it off and on',
  VMware: 'power the virtual machine off, and add a watchdog timer to it',
};
const ADD_ELSEWHERE =
  'load the driver of its hardware watchdog, or add a watchdog to the virtual machine (see hypervisors.md)';

/** Returns the nodes that need a watchdog. A witness runs nothing, and so needs none. */
export function watchdogHosts(
  { nodes }: Pick<StatusReport, 'nodes'>,
  { machines }: MachinesReport,
): WatchdogHost[] {
  return nodes
    .filter(({ witness }) => !witness)
    .map(({ name }) => machines.find(({ node }) => node === name) ?? { node: name, isUnheard: true });
}

/** Returns the nodes that have no armed watchdog, although they are online and not in maintenance. */
export function unarmedNodes(status: StatusReport): string[] {
  if (assess(status).problems.some(({ code }) => code === 'CLUSTER_MAINTENANCE')) return [];
  return status.nodes
    .filter(
      (each) =>
        each.state === 'online' && !each.witness && !each.maintenance && each.watchdogMs === undefined,
    )
    .map(({ name }) => name);
}

/** Returns this host before it belongs to a cluster. A daemon that is already set up may hold a device itself. */
export async function ownWatchdogHost(): Promise<WatchdogHost> {
  const devices = await findWatchdogs({ device: configuredWatchdog() });
  return { node: 'this host', watchdogs: isConfigured() ? devices : withHolders(devices) };
}

/** Returns the strongest kind that all hosts have, or undefined if one has no watchdog at all. */
export function commonKind(hosts: readonly WatchdogHost[]): WatchdogKind | undefined {
  return WATCHDOG_KINDS.find((kind) =>
    hosts.every(({ watchdogs = [] }) => acceptedWatchdogs(watchdogs, kind).length > 0),
  );
}

/** Says what a host lacks for watchdog fencing, and what to do. Returns undefined if it lacks nothing. */
export function watchdogLack(
  { node, watchdogs, platform, isUnheard }: WatchdogHost,
  weakest: WatchdogKind,
): { readonly problem: string; readonly remedy: string } | undefined {
  if (isUnheard) return { problem: `${node} did not respond`, remedy: `start ${node}` };
  if (!watchdogs)
    return {
      problem: `${node} runs an earlier version`,
      remedy: `finish the upgrade of Holdfast on ${node}`,
    };
  if (acceptedWatchdogs(watchdogs, weakest).length > 0) return undefined;
  const step =
    weakest === 'hardware' && watchdogs.some(({ kind }) => kind === 'emulated')
      ? 'use a fence device, because a virtual machine has no hardware watchdog'
      : (watchdogs.map(({ problem }) => problem && REMEDIES[problem]).find(Boolean) ??
        ADD_BY_PLATFORM[platform?.name ?? ''] ??
        ADD_ELSEWHERE);
  return { problem: `on ${node}, ${whyNoWatchdog(watchdogs, weakest)}`, remedy: `on ${node}, ${step}` };
}

/**
 * @param command the words that precede a kind on the command line
 * @throws HoldfastError WATCHDOG_REFUSED unless every host has a watchdog of at least that kind
 */
export function requireWatchdogs(
  hosts: readonly WatchdogHost[],
  weakest: WatchdogKind,
  command: string,
): void {
  const lacks = hosts.flatMap((each) => watchdogLack(each, weakest) ?? []);
  if (lacks.length === 0) return;
  const weaker = commonKind(hosts);
  const choice = weaker
    ? [`or run "${command} ${weaker}", if you accept that ${WATCHDOG_RISKS[weaker]}`]
    : [];
  throw new HoldfastError('WATCHDOG_REFUSED', {
    problem: lacks.map(({ problem }) => problem).join('; '),
    remedy: [...lacks.map(({ remedy }) => remedy), ...choice].join('; '),
  });
}

/** Turns watchdog fencing on, or off if no kind is given. A timeout that is set stays while it is on. */
export function setWatchdogFencing(
  draft: ConfigurationDraft,
  facts: ConfigurationFacts,
  weakest: WatchdogKind | undefined,
): void {
  const keepsTimeout = weakest !== undefined && facts.value('fencing-watchdog-timeout') > 0;
  const timeouts = {
    'fencing-watchdog-timeout': weakest && DEFAULT_TIMEOUT,
    'stonith-watchdog-timeout': undefined,
  };
  setOptions(draft, { 'fencing-watchdog': weakest, ...(keepsTimeout ? {} : timeouts) });
}

/**
 * Waits until the other nodes rely on a watchdog of at least that kind on each of the nodes, or on none without a kind.
 * Returns a line for each node.
 * @throws HoldfastError TIMEOUT
 */
export async function awaitWatchdogs(
  client: ControlClient,
  weakest: WatchdogKind | undefined,
  isWaitedFor: (node: NodeReport) => boolean,
): Promise<string[]> {
  for (const startMs = performance.now(); ; await sleep(POLL_MS)) {
    // In this order, because a node withdraws its former timeout before it arms anew.
    const { machines } = await client.machines([]);
    const status = await client.status();
    const states = status.nodes.filter(isWaitedFor).map(({ name, watchdogMs }) => {
      const { watchdogs = [] } = machines.find(({ node }) => node === name) ?? {};
      const armed = acceptedWatchdogs(watchdogs, weakest ?? 'softdog').find(({ isRunning }) => isRunning);
      const isDone = weakest
        ? armed?.armedFor === weakest && watchdogMs !== undefined
        : !armed && watchdogMs === undefined;
      return { name, isDone, text: armed ? `${describeWatchdog(armed)} is armed` : 'no watchdog is armed' };
    });
    const pending = states.filter(({ isDone }) => !isDone).map(({ name }) => name);
    if (pending.length === 0) return states.map(({ name, text }) => `${name}: ${text}`);
    if (performance.now() - startMs < ARMING_MS) continue;
    const problem =
      `the change is committed, but has had no effect on ${listOf(pending)}; ` +
      'see watchdog-unavailable in the log there';
    throw new HoldfastError('TIMEOUT', {
      operation: 'the change of the watchdogs',
      timeoutMs: ARMING_MS,
      problem,
    });
  }
}

/**
 * Turns watchdog fencing on unless it is on already, and confirms in either case that the nodes are armed. Returns the
 * lines that report a change.
 * @throws HoldfastError WATCHDOG_REFUSED, TIMEOUT
 */
export async function ensureWatchdogFencing(
  client: ControlClient,
  weakest: WatchdogKind,
  command: string,
): Promise<string[]> {
  const facts = new ConfigurationFacts((await fetchConfiguration(client)).configuration);
  const isOn = facts.value('fencing-watchdog') === weakest && facts.value('fencing-watchdog-timeout') > 0;
  // A node that is down does not fail a command that has nothing to change.
  const counts = ({ state }: NodeReport) => !isOn || state === 'online';
  const nodes = (await client.status()).nodes.filter(counts);
  requireWatchdogs(watchdogHosts({ nodes }, await client.machines([])), weakest, command);
  if (!isOn) await editConfiguration(client, (draft) => setWatchdogFencing(draft, facts, weakest), {});
  const isDue = (node: NodeReport) =>
    counts(node) && !node.witness && !node.maintenance && !facts.value('maintenance-mode');
  const lines = await awaitWatchdogs(client, weakest, isDue);
  return isOn ? [] : [...(lines.length > 0 ? lines : ['watchdog fencing is on']), ...riskNote(weakest)];
}

/** Returns the risk of a kind as a line of output, if it has one. */
export function riskNote(kind: WatchdogKind): string[] {
  return WATCHDOG_RISKS[kind] ? [`note: ${WATCHDOG_RISKS[kind]}`] : [];
}
