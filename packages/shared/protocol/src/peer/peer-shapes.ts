import { codec, type GraphAction, type OperationRecord, type ResourceHistory } from '@holdfast/model';
import type { CommandResult, FencingNote, FencingToken, PeerMessage, PledgeFacts } from './peer-message.ts';

const { accepts, byField, count, flag, lenient, nullable, number, oneOf, optional, record, scalar, string } =
  codec;

/** Maximum length of a list in a frame; far more than any cluster sends. */
const MAX_LIST = 100_000;

/** The name of a cluster, node, resource or operation in a frame. */
export const name = string(1, 512);
const text = string(0, 1024 * 1024);
const integer = scalar<number>('must be a whole number', Number.isSafeInteger);
const list = <T>(entry: codec.Codec<T>, limit = MAX_LIST) => codec.list(entry, limit);
/** A field that is either true or absent. */
const mark = optional(oneOf(true));
const textRecord = record(text, MAX_LIST);
/** Validates a map from operation names to their options. */
const instanceOptions = record(textRecord, MAX_LIST);

/** Validates an object. The compiler infers its type from the context, and requires a validator for every field. */
function shape<T>(fields: codec.Fields<NoInfer<T>>): codec.Codec<T> {
  return lenient(fields as Record<string, codec.Codec<unknown>>) as codec.Codec<T>;
}

/** Validates only the given fields of an object, whose recipient checks the others. */
function opaque<T>(fields: Record<string, codec.Codec<unknown>> = {}): codec.Codec<T> {
  return lenient(fields) as codec.Codec<T>;
}

const action = shape<GraphAction>({
  id: integer,
  kind: oneOf('resource', 'cluster', 'pseudo'),
  operation: name,
  operationKey: text,
  internalOperationKey: optional(text),
  onNode: optional(text),
  onNodeUuid: optional(text),
  routerNode: optional(text),
  mode: optional(text),
  resource: optional(
    shape({ id: name, longId: optional(text), class: name, provider: optional(text), type: name }),
  ),
  attributes: textRecord,
  ownParameters: optional(list(text)),
  copyOptions: optional(instanceOptions),
  shutdownLock: optional(text),
  maintenance: optional(list(shape({ id: text, inMaintenance: text }))),
  downed: list(text),
});

const token = shape<FencingToken>({ term: count, transition: count, configIndex: count, incarnation: count });

const operation = shape<OperationRecord>({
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
  onNode: optional(text),
  lastRcChange: optional(number),
  lastRun: optional(number),
  execTimeMs: optional(number),
  queueTimeMs: optional(number),
  opDigest: optional(text),
  opRestartDigest: optional(text),
  opForceRestart: optional(text),
  opSecureDigest: optional(text),
  opSecureParams: optional(text),
  migrateSource: optional(text),
  migrateTarget: optional(text),
  extra: optional(textRecord),
});

const history = shape<ResourceHistory>({
  id: name,
  class: text,
  provider: optional(text),
  type: text,
  container: optional(text),
  operations: list(operation, 1000),
  extra: optional(textRecord),
  copy: optional(shape({ options: optional(instanceOptions), privateCounts: mark })),
  exited: mark,
  failsAgain: mark,
  triedWith: optional(text),
  neverRan: mark,
});

const result = shape<CommandResult>({
  term: count,
  transition: count,
  action: integer,
  outcome: oneOf('done', 'failed', 'refused'),
  rcCode: integer,
  reason: nullable(text),
});

const confirmationMethod = nullable(oneOf('off', 'reset', 'fabric', 'watchdog', 'operator'));

const fencingNote = shape<FencingNote>({
  target: name,
  targetIncarnation: count,
  method: confirmationMethod,
  device: text,
  powerOn: optional(list(name)),
  done: flag,
  remainingMs: count,
});

const pledge = shape<PledgeFacts>({ term: count, votedFor: nullable(name), index: count, entryTerm: count });

type Validators = { [Part in PeerMessage as Part['kind']]: codec.Codec<Omit<Part, 'kind'>> };

const VALIDATORS: Validators = {
  consensus: shape({ body: opaque() }),
  membership: shape({ body: opaque(), wallMs: optional(number) }),
  leaseAsk: shape({ incarnation: count, sentAtMs: number, reportStalledMs: optional(number) }),
  lease: shape({
    term: count,
    incarnation: count,
    sentAtMs: number,
    quorumOffsetMs: number,
    configIndex: optional(count),
  }),
  hello: shape({
    incarnation: count,
    life: name,
    featureLevel: count,
    watchdogMs: nullable(count),
    watchdogRound: count,
    detectionMs: optional(count),
    timingIndex: optional(count),
    isResetting: optional(flag),
  }),
  command: shape({ token, afterIndex: count, action }),
  barrier: shape({ term: count, transition: count, receipt: optional(count) }),
  records: shape({
    term: count,
    order: oneOf('cleanup', 'reprobe', 'attribute', 'fail'),
    resource: nullable(text),
    operation: nullable(text),
    name: nullable(text),
    value: nullable(text),
    dampenMs: optional(count),
  }),
  received: shape({ term: count, transition: count, actions: list(integer) }),
  report: shape({
    term: count,
    incarnation: count,
    bootSince: optional(count),
    afterOutage: optional(flag),
    receipt: optional(count),
    cores: optional(count),
    sequence: count,
    full: flag,
    unsolicited: flag,
    obeyed: shape({ term: count, transition: count }),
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
  reportReceived: shape({ term: count, incarnation: count, sequence: count }),
  fence: shape({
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
  fenceAnswer: shape({ term: count, attempt: count, ok: flag, problem: text }),
  rebootNotice: shape({ run: fencingNote }),
  request: shape({ id: count, request: opaque({ kind: name }) }),
  response: shape({
    id: count,
    response: opaque({ ok: flag }),
    appliedIndex: optional(count),
  }),
  leave: shape({ incarnation: count, demote: flag }),
  released: shape({ incarnation: count, unconfirmed: optional(list(name)) }),
  fenced: shape({ incarnation: count }),
  barred: shape({ cluster: name }),
  pledge: shape({ pledge }),
  remembered: shape({ peerId: name, incarnation: count, life: name, pledge: nullable(pledge) }),
  continues: shape({ after: name }),
  rosterAsk: shape({ index: count }),
  roster: shape({
    index: count,
    members: list(shape({ name, peerId: name, addresses: list(name, 16) })),
  }),
  statusAsk: shape({}),
  wholeStatus: shape({ term: count, life: name, sequence: count, body: opaque() }),
  standings: shape({
    incarnation: count,
    sequence: count,
    mode: oneOf('idle', 'preparing', 'acting'),
    services: list(shape({ id: name, holds: flag, score: nullable(number) })),
    isDelegated: optional(flag),
    holders: optional(list(shape({ node: name, id: name, score: nullable(number) }))),
  }),
  outdated: shape({ peerId: name, problem: text }),
};

const message = byField('kind', VALIDATORS);

/** Returns whether a decoded value is a valid peer message. Unknown kinds are invalid. */
export function isPeerMessage(value: unknown): value is PeerMessage {
  return accepts(message, value);
}
