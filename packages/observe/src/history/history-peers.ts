import { setImmediate } from 'node:timers/promises';
import type { Transport } from '@holdfast/ports';
import {
  type ApiResponse,
  HISTORY_PROTOCOL,
  type HistoryMessage,
  type StatusReport,
} from '@holdfast/protocol';
import { formatLine, type JournalLine } from '@holdfast/store';

/** The other members, as the history needs them. */
export interface HistoryPeers {
  /** Members with a vote, this one too if it has one. */
  readonly voters: () => readonly string[];
  /** All members. */
  readonly members: () => readonly string[];
  /** Answer to a request `status`. */
  readonly status: () => Promise<ApiResponse>;
  /** Rejects when there is no answer in time. */
  readonly ask: Transport['request'];
}

/** Beginning of every answer. A member of an older version says something else. */
const HEAD = 'holdfast-history 1\n';

/** Longest wait for another member. */
const ASK_TIMEOUT_MS = 5_000;
/** Of one that has to read its log. */
const LOG_TIMEOUT_MS = 30_000;

/** The answer of a member whose version has no history. */
export class KeepsNoHistory extends Error {}

/** Puts a message to another member, and returns what it says. @throws Error when it does not answer; KeepsNoHistory */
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

/** An answer to another member. */
export function historyAnswer(text: string): Uint8Array {
  return Buffer.from(HEAD + text);
}

/** Lines that are written in one go: some milliseconds of work. */
const AT_ONCE = 500;

/** The same for journal lines, in pieces, so that nothing else has to wait for all of them. */
export async function linesAnswer(lines: readonly JournalLine[]): Promise<Uint8Array> {
  const pieces = [Buffer.from(HEAD)];
  for (let from = 0; from < lines.length; from += AT_ONCE) {
    const some = lines.slice(from, from + AT_ONCE);
    pieces.push(Buffer.from(some.map(formatLine).join('')));
    await setImmediate();
  }
  return Buffer.concat(pieces);
}

/** Members that are off or gone by the status: a link to one may look sound for long. */
async function membersAway({ status }: HistoryPeers): Promise<ReadonlySet<string>> {
  const answer = await status().catch(() => undefined);
  if (!answer?.ok) return new Set();
  const { nodes } = answer.value as StatusReport;
  const away = nodes.filter(({ state }) => state !== 'online' && state !== 'pending');
  return new Set(away.map(({ name }) => name));
}

/** Asks, all at once, those that are there: somebody waits. Answers by member; undefined: it gave none. */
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
