import { campaignRank, isReachable, type TimedPart } from '@holdfast/cluster-state';
import { findVoter, isMajority } from '@holdfast/consensus';
import type { Uses } from '../node-context.ts';
import type { TieDevices } from './tie-devices.ts';
import type { TieEvidence } from './tie-evidence.ts';

type Context = Uses<
  | 'options'
  | 'timing'
  | 'timers'
  | 'outbox'
  | 'replica'
  | 'membership'
  | 'fenceSetup'
  | 'autonomy'
  | 'dirtyFlags'
  | 'nowMs'
>;

/** The number of nodes whose power is queried at the same time. Each query is a process. */
const MAX_QUERIED = 8;

/**
 * Ends the tolerance for a silent node whose fence devices report that it is off. The node that would fence it asks:
 * the leader, its likely successor, or the other of two voters. The evidence confirms nothing (rule 14).
 */
export class SilentPeers implements TimedPart {
  readonly #context: Context;
  readonly #newEvidence: () => TieEvidence;
  readonly #devices: Pick<TieDevices, 'queriedLevels'>;
  readonly #queries = new Map<string, TieEvidence>();

  constructor(context: Context, newEvidence: () => TieEvidence, devices: Pick<TieDevices, 'queriedLevels'>) {
    this.#context = context;
    this.#newEvidence = newEvidence;
    this.#devices = devices;
  }

  advance(): void {
    const { membership, nowMs, dirtyFlags } = this.#context;
    const tolerated = this.#findTolerated();
    const wanted = tolerated.length > 0 && this.#wouldFence() ? tolerated.slice(0, MAX_QUERIED) : [];
    for (const [name, evidence] of this.#queries) {
      if (wanted.includes(name)) continue;
      evidence.reset();
      this.#queries.delete(name);
    }
    for (const name of wanted) {
      const evidence = this.#queries.get(name) ?? this.#newEvidence();
      this.#queries.set(name, evidence);
      if (evidence.isPeerDown) {
        membership.reportDown(name, nowMs);
        dirtyFlags.dirty = true;
        this.#context.outbox.log('warn', 'peer-off', `${name} is silent, and its power is off`, {
          peer: name,
        });
      } else {
        const untilMs = toleranceEndingMs(this.#context, name);
        evidence.advance(name, () => this.#devices.queriedLevels(name), false, untilMs);
      }
    }
  }

  /** Returns the admitted nodes that are silent, and whose tolerance is not about to end anyway. */
  #findTolerated(): string[] {
    const { replica, membership, timing, timers } = this.#context;
    const found: string[] = [];
    if (timing.toleratedMs === 0) return found;
    for (const { name, status } of replica.state.members.values()) {
      const state = membership.stateOf(name);
      if (status !== 'admitted' || (state !== 'suspected' && state !== 'silent' && state !== 'left'))
        continue;
      if (!timers.hasPassed('power query', toleranceEndingMs(this.#context, name))) found.push(name);
      else timers.hasPassed('end of the tolerance', membership.toleratedUntilMs(name));
    }
    return found;
  }

  #wouldFence(): boolean {
    const { replica, membership, fenceSetup, autonomy } = this.#context;
    const { self, leader, members } = replica.consensus;
    const { voters } = members.members;
    if (!fenceSetup.enabled || autonomy.isFencingSuspended) return false;
    if (replica.isLeader) return true;
    if (leader !== undefined && membership.stateOf(leader) === 'alive') return false;
    if (findVoter(members.members, self)?.witness !== false || campaignRank(this.#context) > 0) return false;
    return voters.length === 2 || isMajority(voters, (name) => isReachable(this.#context, name));
  }
}

/** Returns the time from which the loss of a silent peer is imminent, so that a tie begins to use the devices. */
export function toleranceEndingMs({ membership, timing }: Context, peer: string): number {
  return membership.toleratedUntilMs(peer) - timing.detectionMs / 2;
}
