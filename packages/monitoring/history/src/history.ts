import { join } from 'node:path';
import { HoldfastError } from '@holdfast/model';
import type { CommittedChange } from '@holdfast/node';
import type { Logger } from '@holdfast/ports';
import type { HistoryQuery, MemberFacts, SupportRequest } from '@holdfast/protocol';
import { Journal, type JournalLine, readLines, readLinesInChunks, SerialQueue } from '@holdfast/store';
import { CatchUp } from './catch-up.ts';
import { EventRecorder } from './event-recorder.ts';
import type { EventSource } from './event-source.ts';
import { isAttributesLine, isDrillLine, isQuorumLossLine, QUORUM_WORDS } from './history-line.ts';
import { decodeHistoryMessage } from './history-messages.ts';
import {
  type HistoryPeers,
  historyResponse,
  linesResponse,
  requestFromAll,
  requestHistory,
} from './history-peers.ts';
import { HistoryReplicator, replicaNodesOf } from './history-replicator.ts';
import { InputArchive } from './input-archive.ts';
import { JsonText } from './json-text.ts';
import { unpackText } from './pack-input.ts';
import { newest, readEvents } from './read-events.ts';
import { type ArchivedVersion, VersionArchive } from './version-archive.ts';

const MEBIBYTE = 1024 * 1024;
/** Disk limit of each part of the history, compressed to about a tenth. With the open files, 64 MiB in total. */
const LIMITS = {
  events: 24 * MEBIBYTE,
  versions: 20 * MEBIBYTE,
  attributes: 4 * MEBIBYTE,
  inputs: 12 * MEBIBYTE,
  /** Drill reports are audit evidence for years, so everyday events must not displace them. */
  drills: MEBIBYTE,
} as const;

/** Total log size in one support report. Clients accept 64 MiB, and JSON escaping adds overhead. */
const LOG_CHARS = 36 * MEBIBYTE;

/** The time range of the requested log, and its maximum size in characters. */
export interface FactsRequest extends SupportRequest {
  readonly logChars?: number;
}

export interface HistoryOptions {
  readonly folder: string;
  readonly self: string;
  readonly source: EventSource;
  readonly peers: HistoryPeers;
  /** Collects this host's diagnostics and log for a support report. */
  readonly facts: (request: FactsRequest) => Promise<MemberFacts>;
  readonly logger: Logger;
}

/** The cluster's history, kept for weeks on every node. The cluster neither waits for it nor depends on it. */
export class History {
  readonly #options: HistoryOptions;
  readonly #events: Journal;
  readonly #attributes: Journal;
  readonly #changes: Journal;
  readonly #drills: Journal;
  readonly #versions: VersionArchive;
  readonly #inputs: InputArchive;
  readonly #replicator: HistoryReplicator;
  readonly #catchUp: CatchUp;
  readonly #lane = new SerialQueue();

  constructor(options: HistoryOptions) {
    this.#options = options;
    const { folder, self, source, peers } = options;
    const onProblem = (problem: string) => this.#logProblem(problem);
    const lane = this.#lane;
    const journal = (name: 'events' | 'versions' | 'attributes' | 'drills') =>
      new Journal({ folder, name, totalBytes: LIMITS[name], lane, onProblem });
    this.#events = journal('events');
    this.#attributes = journal('attributes');
    this.#changes = journal('versions');
    this.#drills = journal('drills');
    this.#versions = new VersionArchive(self, this.#changes, onProblem);
    this.#inputs = new InputArchive({
      folder: join(folder, 'inputs'),
      totalBytes: LIMITS.inputs,
      lane,
      onProblem,
    });
    this.#replicator = new HistoryReplicator(self, peers);
    this.#catchUp = new CatchUp({
      self,
      source,
      peers,
      journals: this.#journals,
      store: (lines) => this.#store(lines),
    });
    new EventRecorder({
      self,
      source,
      store: (line) => {
        this.#store([line]);
        if (isQuorumLossLine(line)) this.#events.sync();
      },
      replicate: (lines) => this.#replicator.add(lines),
    });
  }

  configured(change: CommittedChange): void {
    this.#versions.add(change);
  }

  /** Stores the compressed input of a transition that this leader computed, and replicates it. */
  storeInput(transition: string, packed: Uint8Array): void {
    this.#inputs.store(transition, packed);
    const { self, peers } = this.#options;
    const message = {
      kind: 'keepInput',
      transition,
      packed: Buffer.from(packed).toString('base64'),
    } as const;
    for (const peer of replicaNodesOf(self, peers.voters()))
      void requestHistory(peers, peer, message).catch(() => undefined);
  }

  /**
   * Merges the matching events of this node and all voters into the JSON of a `HistoryReport`. The voters have copies of
   * the other nodes' events, except for those that a node logged while it was isolated and then restarted.
   */
  async read(query: HistoryQuery): Promise<JsonText> {
    const { self, peers } = this.#options;
    const voters = peers.voters();
    const others = voters.filter((name) => name !== self);
    const nonVoters = peers.members().filter((name) => name !== self && !voters.includes(name));
    const words = query.words?.length ? query.words : QUORUM_WORDS;
    const [own, responses, ofNonVoters] = await Promise.all([
      readEvents(this.#journals, query),
      requestFromAll(peers, others, { kind: 'events', ...query }),
      nonVoters.length > 0
        ? requestFromAll(peers, nonVoters, { kind: 'events', ...query, words })
        : undefined,
    ]);
    let { lines, isCut } = own;
    for (const text of [...responses.values(), ...(ofNonVoters?.values() ?? [])]) {
      if (text === undefined) continue;
      const merged = newest([...(await readLinesInChunks(text)), ...lines]);
      lines = merged.lines;
      isCut ||= merged.isCut;
    }
    const heard = [self, ...others.filter((name) => responses.get(name) !== undefined)];
    const unheard = others.filter((name) => responses.get(name) === undefined);
    const copied = unheard.filter((name) =>
      replicaNodesOf(name, voters).some((each) => heard.includes(each)),
    );
    const rest = JSON.stringify({ heard, unheard, copied, isCut }).slice(1);
    return new JsonText(piecesOf(lines, rest));
  }

  /** Fetches a transition's input from any node, as `ClusterInformation` JSON. @throws HoldfastError */
  async input(transition: string): Promise<JsonText> {
    const packed = await this.#inputs.read(transition);
    const found = packed ?? (await this.#fetchFromPeers({ kind: 'input', transition }, fromBase64));
    if (!found) throw new HoldfastError('NOT_KEPT', { kind: 'transition', id: transition });
    return new JsonText([await this.#lane.run(() => unpackText(found))]);
  }

  /** Fetches a configuration version from any node, as `VersionReport` JSON. @throws HoldfastError */
  async version(version: number): Promise<JsonText> {
    const read = (text: string) => (text === '' ? undefined : (JSON.parse(text) as ArchivedVersion));
    const kept =
      (await this.#versions.read(version)) ??
      (await this.#fetchFromPeers({ kind: 'version', version }, read));
    if (!kept) throw new HoldfastError('NOT_KEPT', { kind: 'version', id: String(version) });
    return new JsonText(['{"base":', kept.base, ',"changes":[', kept.changes.join(), ']}']);
  }

  /** Collects the diagnostics and logs of all nodes into the JSON of a `SupportReport`. */
  async support(window: SupportRequest): Promise<JsonText> {
    const { self, peers, facts } = this.#options;
    const others = peers.members().filter((name) => name !== self);
    const request = { ...window, logChars: Math.floor(LOG_CHARS / (others.length + 1)) };
    const [own, responses] = await Promise.all([
      facts(request),
      requestFromAll(peers, others, { kind: 'support', ...request }),
    ]);
    const members = [...responses].map(([name, text]) => `,${JSON.stringify(name)}:${text ?? 'null'}`);
    return new JsonText([`{"members":{${JSON.stringify(self)}:`, JSON.stringify(own), ...members, '}}']);
  }

  /** Handles a history request from another node. @throws HoldfastError REQUEST_INVALID */
  async answer(bytes: Uint8Array): Promise<Uint8Array> {
    const message = decodeHistoryMessage(bytes);
    switch (message.kind) {
      case 'keep':
        this.#store(readLines(message.lines));
        return historyResponse('');
      case 'keepInput':
        this.#inputs.store(message.transition, Buffer.from(message.packed, 'base64'));
        return historyResponse('');
      case 'events':
        return linesResponse((await readEvents(this.#journals, message)).lines);
      case 'input': {
        const packed = await this.#inputs.read(message.transition);
        return historyResponse(packed ? Buffer.from(packed).toString('base64') : '');
      }
      case 'version': {
        const kept = await this.#versions.read(message.version);
        return historyResponse(kept ? JSON.stringify(kept) : '');
      }
      case 'support':
        return historyResponse(JSON.stringify(await this.#options.facts(message)));
    }
  }

  /** Frees disk space for the store. Configuration versions, drill reports and the newest events are kept. */
  async giveUpSpace(): Promise<void> {
    this.#inputs.clear();
    for (const journal of [this.#attributes, this.#events]) await journal.discardOld().catch(() => undefined);
  }

  /** Stops replication and resolves when the journals are flushed. */
  async stop(): Promise<void> {
    this.#replicator.stop();
    this.#catchUp.stop();
    await Promise.all(this.#journals.map((journal) => journal.flush()));
  }

  get #journals(): readonly Journal[] {
    return [this.#events, this.#changes, this.#attributes, this.#drills];
  }

  #store(lines: readonly JournalLine[]): void {
    for (const line of lines)
      (isAttributesLine(line) ? this.#attributes : isDrillLine(line) ? this.#drills : this.#events).append(
        line,
      );
  }

  async #fetchFromPeers<T>(
    message: Parameters<typeof requestFromAll>[2],
    read: (text: string) => T | undefined,
  ): Promise<T | undefined> {
    const { self, peers } = this.#options;
    const others = peers.voters().filter((name) => name !== self);
    for (const answer of (await requestFromAll(peers, others, message)).values()) {
      const found = answer === undefined ? undefined : read(answer);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  #logProblem(problem: string): void {
    const message = `cannot write the history: ${problem}`;
    this.#options.logger.log({ level: 'warn', event: 'history-lost', message, fields: { problem } });
  }
}

function fromBase64(text: string): Uint8Array | undefined {
  return text === '' ? undefined : Buffer.from(text, 'base64');
}

/** Yields the JSON of a history report in chunks of several hundred events. */
function* piecesOf(lines: readonly { readonly text: string }[], rest: string): Generator<string> {
  const BATCH_SIZE = 500;
  yield '{"events":[';
  for (let from = 0; from < lines.length; from += BATCH_SIZE) {
    const texts = lines.slice(from, from + BATCH_SIZE).map(({ text }) => text);
    yield `${from === 0 ? '' : ','}${texts.join()}`;
  }
  yield `],${rest}`;
}
