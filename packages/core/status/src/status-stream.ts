import type { NodeReport, StatusReport, StatusVersion, WholeStatus } from '@holdfast/protocol';
import { applyChange, changeBetween, type JsonChange } from './json-change.ts';

/** How many updates a node keeps while it waits for the whole status that they follow. */
const MAX_WAITING = 64;

/** One publication of the status: the change from the previous one, which may replace everything. */
export interface StatusUpdate extends StatusVersion {
  /** Absent if nothing has changed. */
  readonly change?: JsonChange;
}

/** A report in a form that changes little from one publication to the next. */
interface Published {
  /** The report, with the last forecast that was complete. Every change withdraws the forecast for a moment. */
  readonly report: StatusReport;
  readonly hasForecast: boolean;
}

/** Turns the reports of one term into updates. */
export class StatusSender {
  readonly term: number;
  readonly #life: string;
  #sequence = 0;
  /** What the receivers have. It shares nothing with a report, whose parts the leader may modify later. */
  #published: Published | undefined;

  constructor(term: number, life: string) {
    this.term = term;
    this.#life = life;
  }

  /** Returns the next update. The first one, and one with `isWhole`, does not depend on an earlier one. */
  update(report: StatusReport, { isWhole }: { readonly isWhole: boolean }): StatusUpdate {
    const forecast = report.forecast ?? this.#published?.report.forecast;
    const next: Published = {
      report: { ...report, nodes: report.nodes.map(withoutJitter), ...(forecast && { forecast }) },
      hasForecast: report.forecast !== undefined,
    };
    const found = changeBetween(isWhole ? undefined : this.#published, next);
    const change = found && (JSON.parse(JSON.stringify(found)) as JsonChange);
    if (change) this.#published = applyChange(this.#published, change) as Published;
    return { term: this.term, life: this.#life, sequence: ++this.#sequence, ...(change && { change }) };
  }

  /** Returns the result of all updates so far. */
  whole(): WholeStatus {
    const version = { term: this.term, life: this.#life, sequence: this.#sequence };
    return { kind: 'wholeStatus', ...version, body: this.#published };
  }
}

/** The time since the last heartbeat of a working link would change every node's entry in every report. */
function withoutJitter(node: NodeReport): NodeReport {
  if (node.state !== 'online') return node;
  return { ...node, links: node.links.map((link) => (link.up ? { ...link, lastHeardMs: 0 } : link)) };
}

/**
 * Rebuilds the leader's reports from updates that may be lost, repeated or reordered. A change is applied only to the
 * publication that it follows. A report is dated by the arrival of its update, so a delayed response never makes an old
 * report look new.
 */
export class StatusReceiver {
  readonly #accept: (report: StatusReport, atMs: number) => void;
  #source: Omit<StatusVersion, 'sequence'> | undefined;
  #held: { readonly sequence: number; readonly body: unknown } | undefined;
  #acceptedSequence = 0;
  readonly #waiting = new Map<number, { readonly change: JsonChange | undefined; readonly atMs: number }>();

  /** @param accept called with each newer report, and the time of its arrival */
  constructor(accept: (report: StatusReport, atMs: number) => void) {
    this.#accept = accept;
  }

  receiveUpdate(update: StatusUpdate, nowMs: number): void {
    const { term, life, sequence, change } = update;
    if (term < (this.#source?.term ?? 0) || !Number.isSafeInteger(sequence)) return;
    if (!this.#follows(update)) {
      this.#source = { term, life };
      this.#held = undefined;
      this.#acceptedSequence = 0;
      this.#waiting.clear();
    }
    if (sequence <= this.#acceptedSequence || this.#waiting.has(sequence)) return;
    this.#waiting.set(sequence, { change, atMs: nowMs });
    if (this.#waiting.size > MAX_WAITING) this.#waiting.delete(Math.min(...this.#waiting.keys()));
    this.#catchUp(sequence, (change as { to?: unknown } | undefined)?.to);
  }

  receiveWhole(whole: WholeStatus): void {
    if (this.#follows(whole)) this.#catchUp(whole.sequence, whole.body);
  }

  /** Returns whether this node needs the whole status in order to reach an update that it has received. */
  isBehind(update: StatusUpdate): boolean {
    return this.#follows(update) && update.sequence > this.#acceptedSequence;
  }

  #follows({ term, life }: StatusVersion): boolean {
    return term === this.#source?.term && life === this.#source.life;
  }

  /** Applies the updates that can be applied, starting from the whole status `body` if that is given and newer. */
  #catchUp(bodySequence: number, body: unknown): void {
    if (body !== undefined && bodySequence > (this.#held?.sequence ?? 0))
      this.#held = { sequence: bodySequence, body };
    const report = this.#applyWaiting();
    const sequence = this.#held?.sequence ?? 0;
    const atMs = this.#waiting.get(sequence)?.atMs;
    if (!report || atMs === undefined) return;
    for (const each of this.#waiting.keys()) if (each <= sequence) this.#waiting.delete(each);
    this.#acceptedSequence = sequence;
    this.#accept(report, atMs);
  }

  #applyWaiting(): StatusReport | undefined {
    if (!this.#held) return undefined;
    let { sequence, body } = this.#held;
    try {
      for (let next = this.#waiting.get(sequence + 1); next; next = this.#waiting.get(++sequence + 1))
        if (next.change) body = applyChange(body, next.change);
      this.#held = { sequence, body };
      const { report, hasForecast } = body as Published;
      const { forecast: _forecast, ...withoutForecast } = report;
      return hasForecast ? report : withoutForecast;
    } catch {
      // A malformed update must not end the daemon. This node is now behind, and asks for the whole status.
      this.#held = undefined;
      return undefined;
    }
  }
}
