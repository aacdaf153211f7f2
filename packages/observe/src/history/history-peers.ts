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
  /** Sends a `status` request to the local node. */
  readonly status: () => Promise<ApiResponse>;
  /** Sends a request to another node. Rejects on timeout. */
  readonly ask: Transport['request'];
}

/** Prefix of every response. A node of an older version responds without it. */
const HEAD = 'holdfast-history 1\n';

const ASK_TIMEOUT_MS = 5_000;
/** Timeout of a `support` request, for which the peer has to read its log. */
const LOG_TIMEOUT_MS = 30_000;

/** Thrown when a peer runs a version that has no history. */
export class KeepsNoHistory extends Error {}

/** Sends a history request to a node and returns the response. @throws Error on timeout; `KeepsNoHistory` */
export async function askForHistory(
  peers: HistoryPeers,
  to: string,
  message: HistoryMessage,
): Promise<string> {
  const bytes = Buffer.from(JSON.stringify(message));
  const timeoutMs = message.kind === 'support' ? LOG_TIMEOUT_MS : ASK_TIMEOUT_MS;
  const answer = await peers.ask({ to, protocol: HISTORY_PROTOCOL, bytes, timeoutMs });
  const text = Buffer.from(answer).toString('utf8');
  if (!text.startsWith(HEAD)) throw new KeepsNoHistory(`${to} keeps no history`);
  return text.slice(HEAD.length);
}

/** Encodes a response to another node. */
export function historyAnswer(text: string): Uint8Array {
  return Buffer.from(HEAD + text);
}

/** Lines encoded per turn of the event loop, which takes a few milliseconds. */
const AT_ONCE = 500;

/** Encodes journal lines as a response, in batches so as not to block the event loop. */
export async function linesAnswer(lines: readonly JournalLine[]): Promise<Uint8Array> {
  const pieces = [Buffer.from(HEAD)];
  for (let from = 0; from < lines.length; from += AT_ONCE) {
    const some = lines.slice(from, from + AT_ONCE);
    pieces.push(Buffer.from(some.map(formatLine).join('')));
    await setImmediate();
  }
  return Buffer.concat(pieces);
}

/** Returns the nodes that the status shows as down, since a link to a dead node can look healthy for long. */
async function membersAway({ status }: HistoryPeers): Promise<ReadonlySet<string>> {
  const answer = await status().catch(() => undefined);
  if (!answer?.ok) return new Set();
  const { nodes } = answer.value as StatusReport;
  const away = nodes.filter(({ state }) => state !== 'online' && state !== 'pending');
  return new Set(away.map(({ name }) => name));
}

/** Queries the nodes in parallel, skipping those that are down. A node without a response maps to undefined. */
export async function askAll(
  peers: HistoryPeers,
  members: readonly string[],
  message: HistoryMessage,
): Promise<ReadonlyMap<string, string | undefined>> {
  const away = await membersAway(peers);
  const answers = members.map(async (to) => {
    const answer = away.has(to) ? undefined : askForHistory(peers, to, message).catch(() => undefined);
    return [to, await answer] as const;
  });
  return new Map(await Promise.all(answers));
}
