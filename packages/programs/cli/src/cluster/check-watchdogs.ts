import type { MachineReport } from '@holdfast/client';
import { FENCE_SBD, WATCHDOG_KINDS } from '@holdfast/model';
import { WATCHDOG_RISKS } from '@holdfast/protocol';
import { type CheckInput, type Finding, finding, good, listOf } from './finding.ts';
import { unarmedNodes, watchdogLack } from './watchdog-fencing.ts';

export function checkWatchdogs({
  status,
  machines,
  hasWatchdogTimeout,
  watchdogKind,
}: CheckInput): Finding[] {
  const absent = machines.machines.filter(({ watchdog }) => watchdog && !watchdog.present);
  if (absent.length > 0)
    return absent.map(({ node, watchdog }) =>
      finding('WATCHDOG_MISSING', `${watchdog?.device} does not exist on ${node}`),
    );
  if (status.resources.some(({ agent }) => agent === `stonith:${FENCE_SBD}`))
    return watchdogsBesideSbd(machines.machines);
  const witnesses = status.nodes.filter(({ witness }) => witness).map(({ name }) => name);
  const hosts = machines.machines.filter(({ node }) => !witnesses.includes(node));
  const lacks = hosts.flatMap(
    (each) => (hasWatchdogTimeout && watchdogKind && watchdogLack(each, watchdogKind)) || [],
  );
  if (lacks.length > 0)
    return lacks.map(({ problem, remedy }) =>
      finding('WATCHDOG_MISSING', `cannot be armed: ${problem}`, remedy),
    );
  // A device proves nothing by being there: its driver may not load, or it may have failed its test.
  const unarmed = hasWatchdogTimeout
    ? unarmedNodes(status).filter((name) => hosts.some(({ node, watchdog }) => node === name && watchdog))
    : [];
  if (unarmed.length > 0)
    return [
      finding(
        'WATCHDOG_MISSING',
        `is not armed on ${listOf(unarmed)}`,
        'see watchdog-unavailable in the log there',
      ),
    ];
  const without = hosts.filter(({ watchdog }) => !watchdog).map(({ node }) => node);
  const risks = watchdogKind ? [] : unchosenKinds(hosts);
  if (without.length === 0)
    return [good('watchdog', 'device present on every node', machines.unheard), ...risks];
  // With fence devices, a watchdog matters only when a device is unreachable, so having none is acceptable.
  if ((status.fencing.configured || status.fencing.unneeded) && without.length === hosts.length) return [];
  return [finding('WATCHDOG_UNUSED', `not configured on ${listOf(without)}`), ...risks];
}

/** A device in a node's settings is armed whatever its kind, and its name does not tell the kind. */
function unchosenKinds(hosts: readonly MachineReport[]): Finding[] {
  return WATCHDOG_KINDS.flatMap((kind) => {
    const nodes = hosts
      .filter(({ watchdogs }) =>
        watchdogs?.some((each) => each.kind === kind && each.isRunning && !each.problem),
      )
      .map(({ node }) => node);
    const risk = WATCHDOG_RISKS[kind];
    const action = `if you accept that, run: holdfast cluster watchdog ${kind}`;
    return risk && nodes.length > 0
      ? finding('WATCHDOG_KIND_UNCHOSEN', `of ${listOf(nodes)}: ${risk}`, action)
      : [];
  });
}

/** Reports the nodes whose daemon is given a watchdog although sbd needs it. A device can be opened only once. */
function watchdogsBesideSbd(machines: readonly MachineReport[]): Finding[] {
  const nodes = machines.filter(({ watchdog }) => watchdog).map(({ node }) => node);
  if (nodes.length === 0) return [];
  const text = `configured on ${listOf(nodes)}, but the daemon cannot arm a device that sbd holds`;
  return [finding('WATCHDOG_BESIDE_SBD', text)];
}
