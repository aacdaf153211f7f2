import { type ApiRequest, CONTROL_PATHS } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { API_REQUESTS, readRequest } from '../../src/control/api-requests.ts';
import { RequestFields } from '../../src/control/request-fields.ts';

/** Request kinds whose routes have their own parser, or that only nodes send to each other. */
const UNROUTED = [
  'token',
  'addPageToken',
  'revokePageToken',
  'pageAuthority',
  'endPageAuthority',
  'join',
  'resourceAction',
] as const;

type Routed = Exclude<ApiRequest['kind'], (typeof UNROUTED)[number]>;

const origin = 'me';
/** Every kind of request with its route. The type makes the compiler reject a missing kind. */
const REQUESTS: {
  readonly [K in Routed]: readonly [string, Omit<Extract<ApiRequest, { kind: K }>, 'kind'>];
} = {
  status: [CONTROL_PATHS.status, {}],
  configuration: [CONTROL_PATHS.configuration, {}],
  change: [CONTROL_PATHS.change, { change: { operations: [] }, dryRun: true, origin }],
  changeStaged: [CONTROL_PATHS.change, { id: 'x', parts: 2, dryRun: false, origin }],
  stage: [CONTROL_PATHS.stage, { id: 'x', part: 1, operations: [1] }],
  cleanup: [
    CONTROL_PATHS.cleanup,
    { resource: 'web', node: 'n1', operation: 'start', refresh: true, origin },
  ],
  fail: [CONTROL_PATHS.fail, { resource: 'web', node: 'n1', origin }],
  claim: [CONTROL_PATHS.claim, { name: 'speaker', copy: 'web:0', value: 'x', origin }],
  dlm: [CONTROL_PATHS.dlm, { batch: { session: 's', first: 1, operations: [], acknowledged: 0 } }],
  dlmView: [CONTROL_PATHS.dlmView, { after: 7 }],
  drain: [CONTROL_PATHS.drain, { step: 'failed', id: 'x', timeoutMs: 5, problem: 'no', origin }],
  fence: [CONTROL_PATHS.fence, { node: 'n1', action: 'off', origin }],
  confirmFenced: [CONTROL_PATHS.confirmFenced, { node: 'n1', operator: 'ann', reason: 'unplugged' }],
  removeMember: [CONTROL_PATHS.removeMember, { node: 'n1', origin }],
  memberVote: [CONTROL_PATHS.memberVote, { node: 'n1', voter: true, origin }],
  timing: [CONTROL_PATHS.timing, { toleranceMs: 0, detectionMs: 300, origin }],
  memberAddresses: [CONTROL_PATHS.memberAddresses, { node: 'n1', addresses: ['n1:7000'], origin }],
  leave: [CONTROL_PATHS.leave, { timeoutMs: 5 }],
  stopAll: [CONTROL_PATHS.stopAll, { origin }],
  attribute: [
    CONTROL_PATHS.attribute,
    { node: 'n1', name: 'rack', value: null, lifetime: 'reboot', dampenMs: 5, origin },
  ],
  siteTicket: [CONTROL_PATHS.siteTicket, { id: 'T', change: null, origin }],
  preview: [CONTROL_PATHS.preview, { change: { operations: [] } }],
  explain: [CONTROL_PATHS.explain, { resource: 'web' }],
  transition: [CONTROL_PATHS.transition, { id: '4' }],
};

test.each(Object.entries(REQUESTS))(
  'a %s request is parsed unchanged by the control API',
  (kind, [route, asked]) => {
    // The route for a staged change expects its id in the field `staged`.
    const body = 'id' in asked && /configuration/.test(route) ? { ...asked, staged: asked.id } : asked;
    expect(API_REQUESTS[route]?.(new RequestFields(body))).toEqual({ kind, ...asked });
  },
);

test.each([[undefined], [null]])('a claim request may have the value %s', (value) => {
  const asked = { name: 'speaker', ...(value === undefined ? {} : { value }), origin };
  const read = API_REQUESTS[CONTROL_PATHS.claim]?.(new RequestFields(asked));
  expect(read).toEqual({ kind: 'claim', copy: '', ...asked });
});

test('a misspelt field is refused, and those of released clients are not', () => {
  const read = (body: object) => readRequest(CONTROL_PATHS.cleanup, new RequestFields({ origin, ...body }));
  expect(() => read({ resorce: 'web' })).toThrow('unknown field "resorce"');
  expect(read({ kind: 'cleanup', resource: 'web', node: null })).toMatchObject({ resource: 'web' });
});
