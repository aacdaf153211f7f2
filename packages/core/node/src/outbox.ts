import type { Log } from '@holdfast/cluster-state';
import type { Envelope, PeerMessage } from '@holdfast/protocol';
import type { NodeOutput } from './io.ts';

/** An envelope to which more messages may be added in this step. */
interface Draft {
  readonly kind: 'send';
  readonly to: string;
  readonly link?: number;
  readonly message: Envelope & { readonly parts: PeerMessage[] };
}

const ORDERS: ReadonlySet<PeerMessage['kind']> = new Set(['command', 'barrier', 'records', 'fence', 'lease']);
const NOTHING: readonly NodeOutput[] = [];

/** The outputs that affect only this host. */
const LOCAL_OUTPUTS: ReadonlySet<NodeOutput['kind']> = new Set([
  'persist',
  'runAgent',
  'cancelAgent',
  'watchdog',
  'answer',
  'log',
]);

/** Collects the outputs of one step. Messages to the same peer on the same link share one envelope. */
export class Outbox {
  #outputs: NodeOutput[] = [];
  #drafts: Draft[] = [];
  /** The same drafts by recipient, so that a round of heartbeats takes linear time. */
  readonly #draftsTo = new Map<string, Draft[]>();
  readonly #piggyback = new Map<string, PeerMessage>();
  readonly #self: string;
  readonly #cluster: string;
  /** Messages that the node sends to itself, between its leader and member roles. */
  readonly loopback: PeerMessage[] = [];
  step = 0;
  incarnation = 0;
  /** Random id of the current incarnation. */
  life = '';
  /** The `exit` output, which comes after all others, including the envelopes. */
  last: NodeOutput | undefined;
  /**
   * Whether the node must take no part in the cluster, because it is excluded (rules 10 and 16) or fenced, or its
   * incarnation is not on disk (rule 3). It then only stops instances, and sends only the notice of an outdated store.
   */
  isOffline = false;

  /** Sees every output first, and throws if it breaks an invariant. */
  invariants: { output(output: NodeOutput): void } | undefined;
  /**
   * Whether this node may give orders (S6). Raft can depose a leader in the middle of a step, before its parts are
   * discarded. An order that they sent then would carry the term of its successor.
   */
  isLeader: () => boolean = () => false;

  constructor(self: string, cluster: string) {
    this.#self = self;
    this.#cluster = cluster;
  }

  emit(output: NodeOutput): void {
    if (this.isOffline && !isLocal(output)) return;
    this.invariants?.output(output);
    this.#outputs.push(output);
  }

  /** Emits a log record. Events that make up the cluster history have typed fields (`EventFields`). */
  readonly log: Log = (level, event, message, fields) => {
    this.#outputs.push({ kind: 'log', record: { level, event, message, fields } });
  };

  /** Sends a message on the given link, or on the best one. A message to this node is delivered within the step. */
  send(to: string, part: PeerMessage, link?: number): void {
    if (ORDERS.has(part.kind) && !this.isLeader()) return;
    if (this.isOffline && part.kind !== 'outdated') return;
    if (to === this.#self) {
      this.loopback.push(part);
      return;
    }
    const before = this.#piggyback.size > 0 ? this.#piggyback.get(to) : undefined;
    if (before !== undefined) {
      this.#piggyback.delete(to);
      this.send(to, before, link);
    }
    const drafts = this.#draftsTo.get(to) ?? [];
    for (let at = drafts.length - 1; at >= 0; at--) {
      const draft = drafts[at] as Draft;
      if (draft.link === link || this.singleLink.has(to)) {
        draft.message.parts.push(part);
        return;
      }
    }
    const cluster = this.#cluster;
    const { incarnation, life } = this;
    const message = { cluster, incarnation, life, parts: [part] };
    const draft: Draft =
      link === undefined ? { kind: 'send', to, message } : { kind: 'send', to, link, message };
    this.#drafts.push(draft);
    if (drafts.push(draft) === 1) this.#draftsTo.set(to, drafts);
  }

  /**
   * Piggybacks a message ahead of the next one to that peer, replacing any that is still waiting. For messages that may
   * be late or lost, but must not arrive after later ones.
   */
  piggyback(to: string, part: PeerMessage): void {
    this.#piggyback.set(to, part);
  }

  /** Sends all waiting piggyback messages immediately. */
  flushPiggyback(): void {
    const waiting = [...this.#piggyback];
    this.#piggyback.clear();
    for (const [to, part] of waiting) this.send(to, part);
  }

  dropPiggyback(): void {
    this.#piggyback.clear();
  }

  /** Peers with only one link. Their messages share one envelope, whether or not a message names the link. */
  readonly singleLink = new Set<string>();

  /** Whether this step has a message for another node. */
  get hasMessages(): boolean {
    return this.#drafts.length > 0;
  }

  /** Returns the step's outputs in order. Envelopes come last, after the outputs that must take effect before them. */
  take(): readonly NodeOutput[] {
    this.step++;
    const outputs = this.#outputs;
    const drafts = this.#drafts;
    if (drafts.length > 0) {
      this.#drafts = [];
      this.#draftsTo.clear();
    }
    if (outputs.length === 0 && !this.last) return drafts.length > 0 ? drafts : NOTHING;
    for (const draft of drafts) outputs.push(draft);
    if (this.last) outputs.push(this.last);
    this.#outputs = [];
    return outputs;
  }
}

function isLocal(output: NodeOutput): boolean {
  return LOCAL_OUTPUTS.has(output.kind) || (output.kind === 'runFence' && output.run.action === 'metadata');
}
