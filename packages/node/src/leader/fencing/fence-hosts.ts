import { type FenceHost, type FenceStep, rankHosts } from '@holdfast/fencing';
import { OCF, OP_STATUS, type ResourceHistory } from '@holdfast/model';
import type { NodeContext } from '../../node-context.ts';
import type { MemberBoard } from '../members/member-board.ts';
import type { DeviceAnswers } from './device-answers.ts';

/** Devices and the members that location rules keep them from, by the last plan. */
export type FenceBans = Readonly<Record<string, readonly string[]>>;

/** Says which members can run a fence agent: everybody who reaches the device, not the leader alone. */
export class FenceHosts {
  bans: FenceBans = {};
  /** Answers to members that tried a device which they do not watch. */
  readonly answers: DeviceAnswers;
  readonly #context: NodeContext;
  readonly #board: MemberBoard;

  constructor(context: NodeContext, board: MemberBoard, answers: DeviceAnswers) {
    this.#context = context;
    this.#board = board;
    this.answers = answers;
  }

  /** Members other than the target that can run it, and have not seen the device fail. */
  reaching(step: FenceStep, target: string): string[] {
    const { id } = step.device;
    return this.of(step, target).filter((name) => {
      const tried = this.watches(id, name) ? undefined : this.answers.reaches(id, name);
      return name !== target && (tried ?? hasReached(this.#historyOf(id, name))) !== false;
    });
  }

  /** True if the device is monitored there now. */
  watches(device: string, name: string): boolean {
    return newestOf(this.#historyOf(device, name), ['start', 'stop'])?.operation === 'monitor';
  }

  #historyOf(device: string, name: string): ResourceHistory | undefined {
    const incarnation = this.#context.replica.state.members.get(name)?.incarnation ?? 0;
    return this.#board.current(name, incarnation)?.histories.get(device);
  }

  /** Members in contact, the best first; among equals the leader, as nothing has to travel then. */
  of({ device, action }: FenceStep, target: string): string[] {
    const { replica, membership } = this.#context;
    const { self } = replica.consensus;
    const hosts: FenceHost[] = [];
    for (const { name, status, incarnation } of replica.state.members.values()) {
      const entry = this.#board.current(name, incarnation);
      const present = name === self || membership.stateOf(name) === 'alive';
      if (status !== 'admitted' || !present || (entry === undefined && name !== self)) continue;
      const reaches = hasReached(entry?.histories.get(device.id));
      const host = { name, reaches, banned: this.bans[device.id]?.includes(name) ?? false };
      if (name === self) hosts.unshift(host);
      else hosts.push(host);
    }
    return rankHosts({ device, action, target, hosts });
  }
}

/** True if the device answered when it was last started or watched there; undefined if it never was. */
function hasReached(history: ResourceHistory | undefined): boolean | undefined {
  const newest = newestOf(history, ['start']);
  return newest && newest.rcCode === OCF.ok;
}

/** The last recurring monitor, or one of the other operations if that came later. */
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
