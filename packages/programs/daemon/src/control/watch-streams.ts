import type { ServerResponse } from 'node:http';
import type { LogRecord } from '@holdfast/ports';
import type { ApiResponse, ClusterEvent, StatusReport } from '@holdfast/protocol';

export interface WatchStreamsOptions {
  readonly status: () => Promise<ApiResponse>;
  readonly wallMs: () => number;
  /** Minimum time between two status events. @default 100 */
  readonly intervalMs?: number;
}

/** Maximum number of streams. A further stream evicts the one with the slowest client. */
const STREAM_LIMIT = 64;
/** Unread bytes at which a slow client is disconnected. It can reconnect to get the latest status. */
const BACKLOG_LIMIT_BYTES = 4 * 1024 * 1024;
/** Interval at which the status is polled even without activity, since links and ages change silently. */
const POLL_INTERVAL_MS = 1_000;
/** An unchanged status is resent at this interval, to update ages and detect dead clients. */
const KEEP_ALIVE_MS = 5_000;
/** Number of polls after which a status request is abandoned, as the node may have restarted meanwhile. */
const MAX_UNANSWERED_POLLS = 5;

/**
 * Serves GET /v1/watch as server-sent events: `status` with the full report whenever it changes, and `event` for each
 * log record of level info or above. Does no work while there are no clients.
 */
export class WatchStreams {
  readonly #options: WatchStreamsOptions;
  readonly #streams = new Set<ServerResponse>();
  #last = '';
  #timer: NodeJS.Timeout | undefined;
  #keepAlive: NodeJS.Timeout | undefined;
  #polls = 0;
  #isRequestPending = false;
  /** The id of the latest status request. Responses to earlier ones are stale. */
  #requestId = 0;
  #unansweredPolls = 0;
  #stale = false;

  constructor(options: WatchStreamsOptions) {
    this.#options = options;
  }

  open(response: ServerResponse): void {
    if (this.#streams.size >= STREAM_LIMIT) this.#slowest()?.destroy();
    response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' });
    response.flushHeaders();
    this.#streams.add(response);
    response.once('close', () => this.#forget(response));
    this.#last = '';
    this.#keepAlive ??= setInterval(() => this.#poll(), POLL_INTERVAL_MS);
    this.activity();
  }

  /** Schedules a status refresh after some activity, at most once per interval. */
  activity(): void {
    if (this.#streams.size === 0) return;
    if (this.#isRequestPending) this.#stale = true;
    else this.#timer ??= setTimeout(() => this.#report(false), this.#options.intervalMs ?? 100);
  }

  event(record: LogRecord): void {
    if (this.#streams.size === 0 || record.level === 'debug') return;
    const event: ClusterEvent = { ...record, atMs: this.#options.wallMs() };
    this.#write(`event: event\ndata: ${JSON.stringify(event)}\n\n`);
  }

  closeAll(): void {
    for (const stream of this.#streams) stream.end();
    clearTimeout(this.#timer);
    clearInterval(this.#keepAlive);
  }

  #poll(): void {
    this.#unansweredPolls = this.#isRequestPending ? this.#unansweredPolls + 1 : 0;
    if (this.#unansweredPolls >= MAX_UNANSWERED_POLLS) this.#isRequestPending = false;
    this.#polls = (this.#polls + 1) % (KEEP_ALIVE_MS / POLL_INTERVAL_MS);
    this.#report(this.#polls === 0);
  }

  #report(always: boolean): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#isRequestPending || this.#streams.size === 0) return;
    this.#isRequestPending = true;
    this.#stale = false;
    this.#unansweredPolls = 0;
    this.#requestId += 1;
    const requestId = this.#requestId;
    this.#options.status().then((answer) => {
      if (requestId !== this.#requestId) return;
      this.#isRequestPending = false;
      if (answer.ok) {
        const status = answer.value as StatusReport;
        const shape = JSON.stringify(withoutAges(status));
        if (always || shape !== this.#last) this.#write(`event: status\ndata: ${JSON.stringify(status)}\n\n`);
        this.#last = shape;
      } else if (always) this.#write(': waiting\n\n');
      if (this.#stale) this.activity();
    });
  }

  #write(text: string): void {
    for (const stream of this.#streams) {
      if (stream.writableLength > BACKLOG_LIMIT_BYTES) stream.destroy();
      else stream.write(text);
    }
  }

  /** Returns the stream with the most unread data, or the oldest one among equals. */
  #slowest(): ServerResponse | undefined {
    const streams = [...this.#streams];
    const most = Math.max(...streams.map(({ writableLength }) => writableLength));
    return streams.find(({ writableLength }) => writableLength === most);
  }

  #forget(stream: ServerResponse): void {
    this.#streams.delete(stream);
    if (this.#streams.size > 0) return;
    clearInterval(this.#keepAlive);
    clearTimeout(this.#timer);
    this.#keepAlive = undefined;
    this.#timer = undefined;
  }
}

/** Strips the ages and measurements from a status, because they vary constantly and do not count as a change. */
function withoutAges(status: StatusReport): unknown {
  return {
    ...status,
    ageMs: null,
    linkQuality: status.linkQuality?.map(({ state }) => state),
    nodes: status.nodes.map((node) => ({
      ...node,
      links: node.links.map((link) => ({ link: link.link, up: link.up })),
    })),
  };
}
