import { setImmediate } from 'node:timers/promises';
import type { Transport } from '@holdfast/ports';
import {
  type ApiResponse,
  HISTORY_PROTOCOL,
  type HistoryMessage,
  type StatusReport,
} from '@holdfast/protocol';
import { formatLine, type JournalLine } from '@holdfast/store';

/** The history's interface to the other nodes. */
export interface HistoryPeers {
  /** Returns the names of all voters, including this node if it is one. */
  readonly voters: () => readonly string[];
  readonly members: () => readonly string[];
  readonly status: () => Promise<ApiResponse>;
  /** Sends a request to another node. Rejects on timeout. */
  readonly request: Transport['request'];
}

/** Prefix of every response, which tells it from a refusal of the protocol. */
const RESPONSE_PREFIX = 'holdfast-history 1\n';

const REQUEST_TIMEOUT_MS = 5_000;
/** Timeout of a `support` request, for which the peer has to read its log. */
const LOG_TIMEOUT_MS = 30_000;

/** Sends a history request to a node. @throws Error on timeout, or if the node refuses it */
export async function requestHistory(
  peers: HistoryPeers,
  to: string,
  message: HistoryMessage,
): Promise<string> {
  const bytes = Buffer.from(JSON.stringify(message));
  const timeoutMs = message.kind === 'support' ? LOG_TIMEOUT_MS : REQUEST_TIMEOUT_MS;
  const response = await peers.request({ to, protocol: HISTORY_PROTOCOL, bytes, timeoutMs });
  const text = Buffer.from(response).toString('utf8');
  if (!text.startsWith(RESPONSE_PREFIX)) throw new Error(`${to} has refused the request`);
  return text.slice(RESPONSE_PREFIX.length);
}

/** Encodes a response to another node. */
export function historyResponse(text: string): Uint8Array {
  return Buffer.from(RESPONSE_PREFIX + text);
}

/** Lines encoded per turn of the event loop, which takes a few milliseconds. */
const BATCH_SIZE = 500;

/** Encodes journal lines as a response, in batches so as not to block the event loop. */
export async function linesResponse(lines: readonly JournalLine[]): Promise<Uint8Array> {
  const pieces = [Buffer.from(RESPONSE_PREFIX)];
  for (let from = 0; from < lines.length; from += BATCH_SIZE) {
    const some = lines.slice(from, from + BATCH_SIZE);
    pieces.push(Buffer.from(some.map(formatLine).join('')));
    await setImmediate();
  }
  return Buffer.concat(pieces);
}

/** Returns the nodes that are down. Uses the status, because a link to a dead node can look healthy for a while. */
async function nodesDown({ status }: HistoryPeers): Promise<ReadonlySet<string>> {
  const response = await status().catch(() => undefined);
  if (!response?.ok) return new Set();
  const { nodes } = response.value as StatusReport;
  const down = nodes.filter(({ state }) => state !== 'online' && state !== 'pending');
  return new Set(down.map(({ name }) => name));
}

/** Queries the nodes in parallel, skipping those that are down. A node without a response maps to undefined. */
export async function requestFromAll(
  peers: HistoryPeers,
  members: readonly string[],
  message: HistoryMessage,
): Promise<ReadonlyMap<string, string | undefined>> {
  const down = await nodesDown(peers);
  const responses = members.map(async (to) => {
    const response = down.has(to) ? undefined : requestHistory(peers, to, message).catch(() => undefined);
    return [to, await response] as const;
  });
  return new Map(await Promise.all(responses));
}
