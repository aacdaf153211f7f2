import type { ReportRegistry } from '@holdfast/cluster-state';
import { isCutOff } from '@holdfast/cluster-state';
import { deviceOn, type FenceHost, type FenceStep, rankHosts } from '@holdfast/fencing';
import { OCF, OP_STATUS, type ResourceHistory } from '@holdfast/model';
import type { FenceBans } from '@holdfast/planning';
import type { Uses } from '../../node-context.ts';
import type { DeviceHealth } from './device-health.ts';

type Context = Uses<'options' | 'timing' | 'replica' | 'membership' | 'stalledReports' | 'nowMs'>;

/** Selects the nodes that can run a fence agent: any node that reaches the device, not only the leader. */
export class FenceHosts {
  bans: FenceBans = {};
  /** Health check results from nodes that do not monitor the device. */
  readonly health: DeviceHealth;
  readonly #context: Context;
  readonly #reports: ReportRegistry;

  constructor(context: Context, reports: ReportRegistry, health: DeviceHealth) {
    this.#context = context;
    this.#reports = reports;
    this.health = health;
  }

  /** Returns true if a node is not the target, can run the step, and has not seen its device fail. */
  canRun(step: FenceStep, target: string, name: string): boolean {
    if (name === target || this.of(step, target, [name]).length === 0) return false;
    return this.reaches(step.device.id, name) !== false;
  }

  /** Returns whether a node reached a device when it last tried; undefined if it has not tried. */
  reaches(device: string, name: string): boolean | undefined {
    const tried = this.monitors(device, name) ? undefined : this.health.reaches(device, name);
    return tried ?? hasReached(this.#historyOf(device, name));
  }

  /** Returns true if a recurring monitor of the device is active on the node. */
  monitors(device: string, name: string): boolean {
    return newestOf(this.#historyOf(device, name), ['start', 'stop'])?.operation === 'monitor';
  }

  #historyOf(device: string, name: string): ResourceHistory | undefined {
    const incarnation = this.#context.replica.state.members.get(name)?.incarnation ?? 0;
    return this.#reports.current(name, incarnation)?.histories.get(device);
  }

  /** Returns the reachable nodes that can run the step, best first. The leader wins a tie, to save a message. */
  of({ device, action }: FenceStep, target: string, among?: readonly string[]): string[] {
    const { replica, membership } = this.#context;
    const { self } = replica.consensus;
    const hosts: FenceHost[] = [];
    for (const name of among ?? replica.state.members.keys()) {
      const { status, incarnation = 0 } = replica.state.members.get(name) ?? {};
      const entry = this.#reports.current(name, incarnation);
      const present =
        name === self || (membership.stateOf(name) === 'alive' && !isCutOff(this.#context, name));
      if (status !== 'admitted' || !present || (entry === undefined && name !== self)) continue;
      if (!deviceOn(device, name)) continue;
      const reaches = hasReached(entry?.histories.get(device.id));
      const host = { name, reaches, banned: this.bans[device.id]?.includes(name) ?? false };
      if (name === self) hosts.unshift(host);
      else hosts.push(host);
    }
    return rankHosts({ device, action, target, hosts });
  }
}

/** Returns whether the device's last start or monitor on the node succeeded; undefined if there was none. */
function hasReached(history: ResourceHistory | undefined): boolean | undefined {
  const newest = newestOf(history, ['start']);
  return newest && newest.rcCode === OCF.ok;
}

/** Returns the newest completed record that is a recurring monitor or one of the `others` operations. */
function newestOf(
  history: ResourceHistory | undefined,
  others: readonly string[],
): ResourceHistory['operations'][number] | undefined {
  let newest: ResourceHistory['operations'][number] | undefined;
  for (const each of history?.operations ?? []) {
    const counts = others.includes(each.operation) || (each.operation === 'monitor' && each.intervalMs > 0);
    if (!counts || each.opStatus === OP_STATUS.pending) continue;
    if (newest === undefined || each.callId > newest.callId) newest = each;
  }
  return newest;
}
