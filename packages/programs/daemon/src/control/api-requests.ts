import { DLM_BATCH } from '@holdfast/dlm';
import { HoldfastError, LIMITS, type TicketChange } from '@holdfast/model';
import { type ApiRequest, CONTROL_PATHS, DRAIN_STEPS, MAX_DRAIN_TIMEOUT_MS } from '@holdfast/protocol';
import { COST_KINDS } from '@holdfast/replication';
import type { RequestFields } from './request-fields.ts';

type Reader = (fields: RequestFields) => ApiRequest;

const MAX_WAIT_MS = 3_600_000;
/** Maximum number of parts of a staged change, given that each has at least one operation. */
const MAX_PARTS = LIMITS.operationsPerChange;

/** The routes that are forwarded directly to the node, each with a parser for its body or query. */
export const API_REQUESTS: Readonly<Record<string, Reader>> = {
  [CONTROL_PATHS.status]: (fields) => ({
    kind: 'status',
    ...(fields.value('leader') === 'true' && { ofLeader: true }),
  }),
  [CONTROL_PATHS.configuration]: () => ({ kind: 'configuration' }),
  [CONTROL_PATHS.change]: (fields) =>
    fields.value('staged') === undefined
      ? {
          kind: 'change',
          change: fields.value('change'),
          dryRun: fields.flag('dryRun', false),
          ...(fields.flag('allowDeletion', false) ? { allowDeletion: true } : {}),
          origin: fields.text('origin'),
        }
      : {
          kind: 'changeStaged',
          id: fields.text('staged'),
          parts: fields.count('parts', 0, MAX_PARTS),
          dryRun: fields.flag('dryRun', false),
          ...(fields.flag('allowDeletion', false) ? { allowDeletion: true } : {}),
          origin: fields.text('origin'),
        },
  [CONTROL_PATHS.stage]: (fields) => ({
    kind: 'stage',
    id: fields.text('staged'),
    part: fields.count('part', 0, MAX_PARTS),
    operations: fields.list('operations', LIMITS.operationsPerChange),
  }),
  [CONTROL_PATHS.cleanup]: (fields) => ({
    kind: 'cleanup',
    ...fields.optionalText('resource'),
    ...fields.optionalText('node'),
    ...fields.optionalText('operation'),
    ...(fields.flag('refresh', false) ? { refresh: true } : {}),
    origin: fields.text('origin'),
  }),
  [CONTROL_PATHS.fail]: (fields) => ({
    kind: 'fail',
    resource: fields.text('resource'),
    node: fields.text('node'),
    origin: fields.text('origin'),
  }),
  [CONTROL_PATHS.claim]: (fields) => ({
    kind: 'claim',
    name: fields.text('name'),
    // The instance is empty if the caller is an operator rather than an agent.
    copy: fields.value('copy') ? fields.text('copy') : '',
    ...(fields.value('value') === null ? { value: null } : fields.optionalText('value')),
    origin: fields.text('origin'),
  }),
  [CONTROL_PATHS.dlm]: (fields) => ({
    kind: 'dlm',
    batch: fields.read('batch', DLM_BATCH, 'a batch of DLM operations'),
  }),
  [CONTROL_PATHS.dlmView]: (fields) => ({
    kind: 'dlmView',
    ...(fields.value('after') === undefined
      ? {}
      : { after: fields.count('after', 0, Number.MAX_SAFE_INTEGER) }),
  }),
  [CONTROL_PATHS.drain]: (fields) => ({
    kind: 'drain',
    step: fields.oneOf('step', DRAIN_STEPS),
    id: fields.text('id'),
    timeoutMs: fields.count('timeoutMs', 1_800_000, MAX_DRAIN_TIMEOUT_MS),
    ...fields.optionalText('problem'),
    ...fields.optionalChoices('accept', COST_KINDS),
    origin: fields.text('origin'),
  }),
  [CONTROL_PATHS.fence]: (fields) => ({
    kind: 'fence',
    node: fields.text('node'),
    action: fields.oneOf('action', ['off', 'reboot', 'on']),
    origin: fields.text('origin'),
  }),
  [CONTROL_PATHS.confirmFenced]: (fields) => ({
    kind: 'confirmFenced',
    node: fields.text('node'),
    operator: fields.text('operator'),
    reason: fields.text('reason'),
  }),
  [CONTROL_PATHS.removeMember]: (fields) => ({
    kind: 'removeMember',
    node: fields.text('node'),
    origin: fields.text('origin'),
  }),
  [CONTROL_PATHS.memberVote]: (fields) => ({
    kind: 'memberVote',
    node: fields.text('node'),
    voter: fields.flag('voter'),
    origin: fields.text('origin'),
  }),
  [CONTROL_PATHS.timing]: (fields) => ({
    kind: 'timing',
    ...fields.optionalNumber('toleranceMs'),
    ...fields.optionalNumber('detectionMs'),
    origin: fields.text('origin'),
  }),
  [CONTROL_PATHS.memberAddresses]: (fields) => ({
    kind: 'memberAddresses',
    node: fields.text('node'),
    addresses: fields.texts('addresses').map(readAddress),
    origin: fields.text('origin'),
  }),
  [CONTROL_PATHS.leave]: (fields) => ({
    kind: 'leave',
    timeoutMs: fields.count('timeoutMs', 60_000, MAX_WAIT_MS),
  }),
  [CONTROL_PATHS.stopAll]: (fields) => ({ kind: 'stopAll', origin: fields.text('origin') }),
  [CONTROL_PATHS.attribute]: (fields) => ({
    kind: 'attribute',
    node: fields.text('node'),
    name: fields.text('name'),
    value: fields.value('value') === null ? null : fields.text('value'),
    lifetime: fields.oneOf('lifetime', ['forever', 'reboot']),
    ...(fields.value('dampenMs') === undefined ? {} : { dampenMs: fields.count('dampenMs', 0, MAX_WAIT_MS) }),
    origin: fields.text('origin'),
  }),
  [CONTROL_PATHS.siteTicket]: (fields) => ({
    kind: 'siteTicket',
    id: fields.text('id'),
    change: fields.value('change') as TicketChange | null,
    origin: fields.text('origin'),
  }),
  [CONTROL_PATHS.preview]: (fields) =>
    // With `local`, the field `change` is not read, and is therefore refused.
    fields.flag('local', false)
      ? { kind: 'preview', local: true }
      : { kind: 'preview', change: fields.value('change') },
  [CONTROL_PATHS.explain]: (fields) => ({ kind: 'explain', ...fields.optionalText('resource') }),
  [CONTROL_PATHS.transition]: (fields) => ({ kind: 'transition', ...fields.optionalText('id') }),
};

/** Parses the body or query of a route. A body must have no unknown fields. @throws HoldfastError REQUEST_INVALID */
export function readRequest(route: string, fields: RequestFields): ApiRequest {
  const request = API_REQUESTS[route]!(fields);
  if (route.startsWith('POST ')) fields.refuseOthers();
  return request;
}

/** Validates `host:port`, with an IPv6 host in brackets. @throws HoldfastError REQUEST_INVALID */
function readAddress(text: string): string {
  const port = /^(?:\[[0-9a-f:.]+\]|[^:[\]/\s]+):(\d{1,5})$/i.exec(text)?.[1];
  if (Number(port) > 0 && Number(port) <= 65_535) return text;
  throw new HoldfastError('REQUEST_INVALID', { problem: `invalid address "${text}": expected HOST:PORT` });
}
