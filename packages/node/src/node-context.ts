import type { Membership } from '@holdfast/membership';
import type { Attention } from './attention.ts';
import type { Autonomy } from './authority/autonomy.ts';
import type { TieStanding } from './authority/tie-standing.ts';
import type { WitnessObjects } from './authority/witness-objects.ts';
import type { WonObjects } from './authority/won-objects.ts';
import type { DeafPeers } from './deaf-peers.ts';
import type { FenceSetup } from './fence-setup.ts';
import type { NodeOptions } from './io.ts';
import type { Lifecycle } from './lifecycle/lifecycle-machine.ts';
import type { FenceAgentKnowledge } from './member/fence-agent-knowledge.ts';
import type { FenceNotes } from './member/fence-notes.ts';
import type { Outbox } from './outbox.ts';
import type { HandsOff } from './replicated/hands-off.ts';
import type { Replica } from './replicated/replica.ts';
import type { Timing } from './timing.ts';

/** State shared by the components of a running node. The clock values are those of the current input. */
export interface NodeContext {
  readonly options: NodeOptions;
  readonly timing: Timing;
  readonly outbox: Outbox;
  readonly replica: Replica;
  readonly membership: Membership;
  /** Returns a seeded random number in [0, 1). */
  readonly random: () => number;
  /** The current incarnation of this node. */
  readonly incarnation: number;
  /** Capabilities of the fence agents in use. */
  readonly fenceAgents: FenceAgentKnowledge;
  /** Fence agent runs on this host that the log does not record yet. */
  readonly fenceNotes: FenceNotes;
  readonly fenceSetup: FenceSetup;
  readonly lifecycle: Lifecycle;
  readonly handsOff: HandsOff;
  readonly autonomy: Autonomy;
  readonly attention: Attention;
  readonly deafPeers: DeafPeers;
  readonly witnessObjects: WitnessObjects;
  readonly wonObjects: WonObjects;
  /** This node's state while it has no quorum. */
  readonly tie: TieStanding;
  nowMs: number;
  /** Epoch milliseconds; used only for display and date rules. */
  wallMs: number;
}
