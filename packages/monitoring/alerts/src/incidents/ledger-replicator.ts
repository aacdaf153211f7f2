import { readFileSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { IncidentLedger, type LedgerEntry, parseLedger } from '@holdfast/health';
import { type StatusWarning, warningKey } from '@holdfast/protocol';
import { replaceFile } from '@holdfast/store/files';

/** Gossip topic on which nodes exchange their incident ledgers. */
export const INCIDENTS_TOPIC = 'incidents';

export interface LedgerReplicatorOptions {
  readonly file: string;
  readonly publish: (topic: string, payload: unknown) => void;
  /** Default: true. */
  readonly isVoter?: () => boolean;
  /** Called when another node has added to the ledger. */
  readonly onMerged: () => void;
  readonly onProblem: (problem: string) => void;
}

/** A node answers an outdated ledger within this time, unless another node has answered first. */
const ANSWER_MS = 500;
/** Interval at which a ledger with entries is published again, because gossip can be lost. */
const REPEAT_MS = 30_000;

/**
 * Keeps the ledger on disk and equal on all nodes. It gossips as the Trickle algorithm does (RFC 6206): a node speaks
 * after a random delay, and not at all if another has said the same. An empty ledger causes no traffic.
 */
export class LedgerReplicator {
  readonly ledger = new IncidentLedger();
  readonly #options: LedgerReplicatorOptions;
  #timer: NodeJS.Timeout | undefined;
  #saved: Promise<void> = Promise.resolve();
  #isSaveQueued = false;
  #isStopped = false;

  constructor(options: LedgerReplicatorOptions) {
    this.#options = options;
    try {
      const stored = parseLedger(JSON.parse(readFileSync(options.file, 'utf8')));
      if (stored === undefined) throw new Error('the content is not a list of incidents');
      this.ledger.merge(stored);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') this.#report('read', error);
    }
  }

  /** Merges entries of this node, and publishes the ledger if they change it. */
  put(entries: readonly LedgerEntry[]): void {
    if (!entries.map((entry) => this.ledger.put(entry)).includes(true)) return;
    this.#save();
    this.publish();
  }

  /** Hides warnings about past events on all nodes. Other warnings are left alone. */
  dismiss(warnings: readonly StatusWarning[]): void {
    const dismissed = warnings.flatMap((each) =>
      each.atMs === undefined ? [] : [[warningKey(each), each.atMs] as const],
    );
    if (!this.ledger.merge({ entries: [], finished: [], dismissed })) return;
    this.#save();
    this.publish();
    // Without entries the ledger is not published again, and gossip can be lost.
    this.#schedule(REPEAT_MS);
  }

  /** Resolves when all changes so far have been written, or their write has failed. */
  saved(): Promise<void> {
    return this.#saved;
  }

  receive(payload: unknown): void {
    const data = parseLedger(payload);
    if (data === undefined) return;
    const isChanged = this.ledger.merge(data);
    if (this.ledger.isAheadOf(data)) this.offer();
    else this.#repeatLater();
    if (!isChanged) return;
    this.#save();
    this.#options.onMerged();
  }

  /** Publishes the ledger now. Nodes that know more will answer. */
  publish(): void {
    if (this.#isStopped) return;
    this.#repeatLater();
    this.#options.publish(INCIDENTS_TOPIC, this.ledger.toData());
  }

  /** Publishes the ledger soon, unless another node publishes at least as much first. */
  offer(): void {
    this.#schedule(this.#turn() * ANSWER_MS);
  }

  /** Resolves when the ledger has been written. */
  stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    return this.#saved;
  }

  #repeatLater(): void {
    clearTimeout(this.#timer);
    if (this.ledger.entries.length > 0) this.#schedule(REPEAT_MS * (1 + this.#turn()));
  }

  /** Voters speak first. Every node hears them at once, whereas non-voters hear each other too late to keep quiet. */
  #turn(): number {
    return Math.random() + (this.#options.isVoter?.() === false ? 1.5 : 0);
  }

  #schedule(afterMs: number): void {
    clearTimeout(this.#timer);
    if (!this.#isStopped) this.#timer = setTimeout(() => this.publish(), afterMs);
  }

  #save(): void {
    if (this.#isSaveQueued) return;
    this.#isSaveQueued = true;
    this.#saved = this.#saved.then(() => this.#write()).catch((error) => this.#report('write', error));
  }

  /** The write is synced, because a node that has reported the loss of quorum is likely to be fenced. */
  async #write(): Promise<void> {
    const { file } = this.#options;
    this.#isSaveQueued = false;
    const text = JSON.stringify(this.ledger.toData());
    await mkdir(dirname(file), { recursive: true, mode: 0o700 });
    await replaceFile(file, text, { mode: 0o600 });
  }

  #report(action: string, error: unknown): void {
    this.#options.onProblem(`cannot ${action} ${this.#options.file}: ${(error as Error).message}`);
  }
}
