import { listed } from '@holdfast/health';
import type { HistoryEvent } from '@holdfast/protocol';
import { durationText } from '@holdfast/text';
import { type KnownEvent, known } from './event-kinds.ts';
import { eventText } from './event-text.ts';

/** Time within which the nodes notice the same loss. Milliseconds. */
const SAME_LOSS_MS = 30_000;
/** Activity this shortly before quorum returns is part of the return, and does not show an earlier quorum. */
const RETURN_MS = 1000;
/** The events that a node logs only if a majority has a leader. */
const NEEDS_QUORUM: ReadonlySet<string> = new Set(['member-lost', 'transition', 'leader-changed']);

/** One loss of quorum, which several nodes may have recorded. */
interface Loss {
  readonly first: HistoryEvent;
  /** The nodes that recorded the loss. */
  readonly nodes: Set<string>;
  readonly missing: Set<string>;
  /** When each missing node first showed that it still had quorum. */
  readonly quorateSinceMs: Map<string, number>;
  readonly term: number;
  /** Whether it is certain that the other nodes kept their leader. */
  hadLeader: boolean;
  end?: HistoryEvent;
}

/**
 * Merges what the nodes recorded about quorum and the leader. A node cannot know whether the others have quorum without
 * it, but the merged history shows it: they declare the node lost, or carry on in another way.
 */
export class QuorumLosses {
  /** The text of each merged event. Null for an event that only repeats another. */
  readonly #texts = new Map<HistoryEvent, string | null>();
  readonly #beginnings = new Map<HistoryEvent, HistoryEvent>();
  /** The newest loss that each node recorded. */
  readonly #lossOf = new Map<string, Loss>();
  readonly #open = new Set<Loss>();
  readonly #all: Loss[] = [];
  /** The nodes that have started or lost quorum, and have not reached quorum since. */
  readonly #withoutQuorum = new Set<string>();
  readonly #declaredLostMs = new Map<string, number>();
  /** The newest election of which each node has learned. */
  readonly #elections = new Map<string, { readonly term: number; readonly atMs: number }>();
  /** The `leader-lost` events, each with the loss of quorum that its node recorded at about the same time. */
  readonly #leaderLosses: { readonly event: HistoryEvent; loss: Loss | undefined }[] = [];
  /** The position in `#leaderLosses` of each node's newest event. */
  readonly #newestLeaderLoss = new Map<string, number>();

  /** @param events oldest first, with the `leader-changed` events of all nodes */
  constructor(events: readonly HistoryEvent[]) {
    for (const event of events) this.#take(event);
    for (const loss of this.#all) this.#describe(loss);
    const terms = new Set<unknown>();
    for (const { event, loss } of this.#leaderLosses) {
      // An isolated node loses contact with a leader that is still working.
      if (terms.has(event.fields.term) || (loss && isIsolated(loss))) this.#texts.set(event, null);
      else terms.add(event.fields.term);
    }
  }

  /** Like `eventText`, but with one text for what several nodes saw. Null if the event adds nothing. */
  textOf(event: HistoryEvent): string | null {
    const text = this.#texts.get(event);
    return text === undefined ? eventText(event) : text;
  }

  /** Returns the first event of the loss to which a later event about quorum belongs. */
  beginningOf(event: HistoryEvent): HistoryEvent | undefined {
    return this.#beginnings.get(event);
  }

  #take(event: HistoryEvent): void {
    const typed = known(event);
    if (typed?.event === 'booted') this.#withoutQuorum.add(event.from);
    else if (typed?.event === 'quorum-lost') this.#lost(event, typed.fields);
    else if (typed?.event === 'quorum-reached') this.#reached(event, typed.fields);
    else if (typed?.event === 'leader-lost') {
      const loss = this.#lossOf.get(event.from);
      this.#newestLeaderLoss.set(event.from, this.#leaderLosses.length);
      this.#leaderLosses.push({ event, loss: loss && this.#open.has(loss) ? loss : undefined });
    } else if (typed && NEEDS_QUORUM.has(typed.event)) this.#noteActivity(typed);
  }

  #lost(event: HistoryEvent, fields: { readonly term: number; readonly missing: readonly string[] }): void {
    const { from, atMs } = event;
    const isRecent = (otherMs: number | undefined) => otherMs !== undefined && atMs - otherMs <= SAME_LOSS_MS;
    const newest = this.#all.at(-1);
    const isSame = newest && !newest.end && isRecent(newest.first.atMs) && !newest.nodes.has(from);
    const loss = newest && isSame ? newest : this.#begin(event, fields.term);
    if (loss.first !== event) {
      this.#texts.set(event, null);
      this.#beginnings.set(event, loss.first);
    }
    // The end of the node's earlier loss was not recorded.
    const earlier = this.#lossOf.get(from);
    if (earlier) this.#open.delete(earlier);
    this.#lossOf.set(from, loss);
    this.#withoutQuorum.add(from);
    loss.nodes.add(from);
    loss.quorateSinceMs.delete(from);
    for (const name of fields.missing) {
      loss.missing.add(name);
      // The others may have replaced a leader before it notices that it is cut off.
      const election = this.#elections.get(name);
      if (election && election.term > fields.term && !loss.nodes.has(name) && !loss.quorateSinceMs.has(name))
        loss.quorateSinceMs.set(name, election.atMs);
    }
    if (isRecent(this.#declaredLostMs.get(from))) loss.hadLeader = true;
    const leaderLoss = this.#leaderLosses[this.#newestLeaderLoss.get(from) ?? -1];
    if (leaderLoss && isRecent(leaderLoss.event.atMs)) leaderLoss.loss ??= loss;
  }

  #begin(first: HistoryEvent, term: number): Loss {
    const loss: Loss = {
      first,
      nodes: new Set(),
      missing: new Set(),
      quorateSinceMs: new Map(),
      term,
      hadLeader: false,
    };
    this.#all.push(loss);
    this.#open.add(loss);
    return loss;
  }

  #reached(event: HistoryEvent, fields: { readonly term: number; readonly lostForMs?: number }): void {
    const { from, atMs } = event;
    this.#withoutQuorum.delete(from);
    this.#declaredLostMs.delete(from);
    // If the loss precedes the period, only this event shows it.
    if (fields.lostForMs === undefined || this.#lossOf.has(from)) this.#texts.set(event, null);
    for (const loss of this.#open) {
      const isOwn = loss.nodes.has(from);
      if (!isOwn && isIsolated(loss, atMs)) continue;
      if (isOwn && fields.term === loss.term) loss.hadLeader = true;
      loss.end = event;
      this.#beginnings.set(event, loss.first);
      this.#open.delete(loss);
    }
  }

  #noteActivity(event: KnownEvent): void {
    const { from, atMs } = event;
    if (event.event === 'member-lost') this.#declaredLostMs.set(event.fields.node, atMs);
    if (this.#withoutQuorum.has(from)) return;
    if (event.event === 'leader-changed' && event.fields.leader === null) return;
    if (event.event === 'leader-changed') this.#elections.set(from, { term: event.fields.term, atMs });
    for (const { missing, quorateSinceMs } of this.#open)
      if (missing.has(from) && !quorateSinceMs.has(from)) quorateSinceMs.set(from, atMs);
  }

  #describe(loss: Loss): void {
    const { first, end } = loss;
    const nodes = listed([...loss.nodes].sort());
    const absent = [...loss.missing].filter((name) => !loss.nodes.has(name));
    const noContact = `no contact with ${absent.length > 0 ? listed(absent.sort()) : 'each other'}`;
    const isAlone = isIsolated(loss);
    if (isAlone) this.#texts.set(first, `${nodes} lost quorum (${noContact}); the other nodes kept it`);
    else if (end) this.#texts.set(first, `the cluster lost quorum: ${nodes} had ${noContact}`);
    else this.#texts.set(first, `${nodes} lost quorum: ${noContact}`);
    if (!end) return;
    const after = durationText(Math.max(0, end.atMs - first.atMs));
    this.#texts.set(end, `${isAlone ? end.from : 'the cluster'} regained quorum after ${after}`);
  }
}

/** Returns whether a majority kept quorum without the nodes that lost it. */
function isIsolated(loss: Loss, untilMs = loss.end?.atMs ?? Number.POSITIVE_INFINITY): boolean {
  return loss.hadLeader || [...loss.quorateSinceMs.values()].some((atMs) => atMs < untilMs - RETURN_MS);
}
