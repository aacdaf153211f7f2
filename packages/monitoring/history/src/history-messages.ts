import { HoldfastError } from '@holdfast/model';
import type { HistoryMessage, HistoryQuery } from '@holdfast/protocol';

type Fields = Readonly<Record<string, unknown>>;

const READERS: { readonly [K in HistoryMessage['kind']]: (fields: Fields) => HistoryMessage } = {
  keep: ({ lines }) => ({ kind: 'keep', lines: text(lines) }),
  keepInput: ({ transition, packed }) => ({
    kind: 'keepInput',
    transition: text(transition),
    packed: text(packed),
  }),
  events: (fields) => ({ kind: 'events', ...readHistoryQuery(fields) }),
  input: ({ transition }) => ({ kind: 'input', transition: text(transition) }),
  version: ({ version }) => ({ kind: 'version', version: count(version) }),
  support: ({ sinceMs, untilMs, logChars }) => ({
    kind: 'support',
    sinceMs: count(sinceMs),
    untilMs: count(untilMs),
    ...(logChars === undefined ? {} : { logChars: count(logChars) }),
  }),
};

const MAX_SEARCH_TERMS = 100;

/** Decodes a history request from another node. @throws HoldfastError REQUEST_INVALID */
export function decodeHistoryMessage(bytes: Uint8Array): HistoryMessage {
  let fields: Fields;
  try {
    fields = (JSON.parse(Buffer.from(bytes).toString('utf8')) ?? {}) as Fields;
  } catch {
    throw refuse('not valid JSON');
  }
  const { kind } = fields;
  if (typeof kind !== 'string' || !Object.hasOwn(READERS, kind))
    throw refuse('unknown kind of history request');
  return READERS[kind as HistoryMessage['kind']](fields);
}

/** Validates a history query. @throws HoldfastError REQUEST_INVALID */
export function readHistoryQuery({ sinceMs, untilMs, words, names }: Fields): HistoryQuery {
  return {
    sinceMs: count(sinceMs),
    untilMs: count(untilMs),
    ...(words !== undefined && { words: terms('words', words) }),
    ...(names !== undefined && { names: terms('names', names) }),
  };
}

function terms(field: string, value: unknown): string[] {
  if (!Array.isArray(value) || value.length > MAX_SEARCH_TERMS)
    throw refuse(`"${field}" must be a list of strings`);
  return value.map(text);
}

function text(value: unknown): string {
  if (typeof value !== 'string') throw refuse('expected a string');
  return value;
}

function count(value: unknown): number {
  if (typeof value !== 'number' || !Number.isFinite(value) || value < 0)
    throw refuse('expected a non-negative number');
  return value;
}

function refuse(problem: string): HoldfastError {
  return new HoldfastError('REQUEST_INVALID', { problem });
}
