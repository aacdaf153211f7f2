import { codec } from '@holdfast/model';
import type { PeerMessage } from './peer-message.ts';

const { accepts, byField, count, flag, lenient, nullable, number, oneOf, optional, record, scalar, string } =
  codec;

/** Maximum length of a list in a frame; far more than any cluster sends. */
const MAX_LIST = 100_000;

/** The name of a cluster, node, resource or operation in a frame. */
export const name = string(1, 512);
const text = string(0, 1024 * 1024);
const integer = scalar<number>('must be a whole number', Number.isSafeInteger);
const list = <T>(entry: codec.Codec<T>, limit = MAX_LIST) => codec.list(entry, limit);
const textRecord = record(text, MAX_LIST);
/** Validates a map from operation names to their options. */
const instanceOptions = record(textRecord, MAX_LIST);

const action = lenient({
  id: integer,
  kind: oneOf('resource', 'cluster', 'pseudo'),
  operation: name,
  operationKey: text,
  onNode: optional(text),
  resource: optional(lenient({ id: name, class: name, provider: optional(text), type: name })),
  attributes: textRecord,
  ownParameters: optional(list(text)),
  copyOptions: optional(instanceOptions),
  downed: list(text),
});

const token = lenient({ term: count, transition: count, configIndex: count, incarnation: count });

const operation = lenient({
  id: text,
  operation: name,
  operationKey: text,
  intervalMs: number,
  callId: integer,
  rcCode: integer,
  opStatus: integer,
  transitionKey: optional(text),
  transitionMagic: optional(text),
  exitReason: optional(text),
});

const history = lenient({
  id: name,
  class: text,
  provider: optional(text),
  type: text,
  operations: list(operation, 1000),
  copy: optional(lenient({ options: optional(instanceOptions), privateCounts: optional(flag) })),
  triedWith: optional(text),
});

const result = lenient({
  term: count,
  transition: count,
  action: integer,
  outcome: oneOf('done', 'failed', 'refused'),
  rcCode: integer,
  reason: nullable(text),
});

const confirmationMethod = nullable(oneOf('off', 'reset', 'fabric', 'watchdog', 'operator'));

const fencingNote = lenient({
  target: name,
  targetIncarnation: count,
  method: confirmationMethod,
  device: text,
  powerOn: optional(list(name)),
  done: flag,
  remainingMs: count,
});

const pledge = lenient({ term: count, votedFor: nullable(name), index: count, entryTerm: count });

const message = byField('kind', {
  consensus: lenient({ body: lenient({}) }),
  membership: lenient({ body: lenient({}), wallMs: optional(number) }),
  leaseAsk: lenient({ incarnation: count, sentAtMs: number, reportStalledMs: optional(number) }),
  lease: lenient({ term: count, incarnation: count, sentAtMs: number, quorumOffsetMs: number }),
  hello: lenient({
    incarnation: count,
    life: name,
    featureLevel: count,
    watchdogMs: nullable(count),
    watchdogRound: count,
    detectionMs: optional(count),
    timingIndex: optional(count),
    isResetting: optional(flag),
  }),
  command: lenient({ token, afterIndex: count, action }),
  barrier: lenient({ term: count, transition: count }),
  records: lenient({
    term: count,
    order: oneOf('cleanup', 'reprobe', 'attribute', 'fail'),
    resource: nullable(text),
    operation: nullable(text),
    name: nullable(text),
    value: nullable(text),
    dampenMs: optional(count),
  }),
  received: lenient({ term: count, transition: count, actions: list(integer) }),
  report: lenient({
    term: count,
    incarnation: count,
    bootSince: optional(count),
    afterOutage: optional(flag),
    sequence: count,
    full: flag,
    unsolicited: flag,
    obeyed: lenient({ term: count, transition: count }),
    histories: list(history),
    removed: list(name),
    attributes: nullable(textRecord),
    dampening: optional(record(count, MAX_LIST)),
    results: list(result),
    inFlight: list(text),
    appliedIndex: count,
    stateHash: text,
    fencings: optional(list(fencingNote, 1000)),
  }),
  reportReceived: lenient({ term: count, incarnation: count, sequence: count }),
  fence: lenient({
    term: count,
    attempt: count,
    target: name,
    agent: name,
    action: name,
    targetName: text,
    targetArgument: nullable(text),
    targetCheck: nullable(oneOf('list', 'status')),
    parameters: textRecord,
    timeoutMs: count,
    device: optional(name),
    targetIncarnation: optional(count),
    proves: optional(confirmationMethod),
    powerOn: optional(list(name)),
    checkAction: optional(text),
    checkAttempts: optional(count),
    checkTimeoutMs: optional(count),
    asksOnly: optional(flag),
  }),
  fenceAnswer: lenient({ term: count, attempt: count, ok: flag, problem: text }),
  rebootNotice: lenient({ run: fencingNote }),
  request: lenient({ id: count, request: lenient({ kind: name }) }),
  response: lenient({
    id: count,
    response: lenient({ ok: flag }),
    appliedIndex: optional(count),
  }),
  leave: lenient({ incarnation: count, demote: flag }),
  released: lenient({ incarnation: count, unconfirmed: optional(list(name)) }),
  barred: lenient({ cluster: name }),
  pledge: lenient({ pledge }),
  remembered: lenient({ peerId: name, incarnation: count, life: name, pledge: nullable(pledge) }),
  continues: lenient({ after: name }),
  rosterAsk: lenient({ index: count }),
  roster: lenient({
    index: count,
    members: list(lenient({ name, peerId: name, addresses: list(name, 16) })),
  }),
  statusAsk: lenient({}),
  wholeStatus: lenient({ term: count, life: name, sequence: count, body: lenient({}) }),
  standings: lenient({
    incarnation: count,
    sequence: count,
    mode: oneOf('idle', 'preparing', 'acting'),
    services: list(lenient({ id: name, holds: flag, score: nullable(number) })),
  }),
  outdated: lenient({ peerId: name, problem: text }),
} satisfies Record<PeerMessage['kind'], unknown>);

/** Returns whether a decoded value is a valid peer message. Unknown kinds are invalid. */
export function isPeerMessage(value: unknown): value is PeerMessage {
  return accepts(message, value);
}
