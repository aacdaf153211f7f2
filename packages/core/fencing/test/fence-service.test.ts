import { EMPTY_CONFIGURATION, type Primitive } from '@holdfast/model';
import type { FenceResult } from '@holdfast/ports';
import type { FenceCommand } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { type FenceOutcome, FenceService, fenceDevices, type Requester } from '../src/index.ts';

const params = { pcmk_host_list: 'n2', pcmk_reboot_timeout: '5s', pcmk_reboot_retries: '1' };
const pairs = Object.entries(params).map(([name, value]) => ({ name, value }));
const unset = { meta: [], utilization: [], operations: [] };
const PDU: Primitive = {
  kind: 'primitive',
  id: 'pdu',
  class: 'stonith',
  type: 'fence_apc',
  params: [{ rules: [], pairs }],
  ...unset,
};
const devices = fenceDevices({ ...EMPTY_CONFIGURATION, resources: [PDU] });
const ORDER = {
  id: 'a',
  target: 'n2',
  targetIncarnation: 1,
  action: 'reboot',
  delayMs: 0,
  requestedBy: 'n1',
  reason: 'lost',
} as const;

/** The service of n1. As the leader it has n3 run the agents. */
class Node {
  nowMs = 0;
  isHostAdmitted = true;
  readonly sent: FenceCommand[] = [];
  readonly local: { action: string; isKilled: boolean; finish(rcCode: number): void }[] = [];
  readonly outcomes: FenceOutcome[] = [];
  readonly leader = this.#requester(false);
  readonly tie = this.#requester(true);
  readonly service = new FenceService({
    self: 'n1',
    setup: { devices, topology: [], attributesOf: () => new Map(), stateOf: () => ({}) },
    random: () => 0,
    nowMs: () => this.nowMs,
    term: () => 4,
    resendMs: () => 400,
    isAdmitted: () => this.isHostAdmitted,
    send: (_host, command) => this.sent.push(command),
    runHere: ({ action }, done) => {
      const finish = (rcCode: number) =>
        done({ runId: 0, rcCode, timedOut: false, execTimeMs: 1, output: '' } as FenceResult);
      const run = { action, isKilled: false, finish };
      this.local.push(run);
      return () => {
        run.isKilled = true;
      };
    },
    wake: () => undefined,
  });

  #requester(isTie: boolean): Requester {
    return { isTie, hostsOf: () => [isTie ? 'n1' : 'n3'], ended: (outcome) => this.outcomes.push(outcome) };
  }

  advanceTo(nowMs: number): void {
    this.nowMs = nowMs;
    this.service.advance();
  }

  ordered(requester: Requester): this {
    this.service.order(ORDER, requester);
    this.service.advance();
    return this;
  }

  answer(ok: boolean, term = 4): void {
    const attempt = this.sent.at(-1)?.attempt ?? 0;
    this.service.runs.answered({ kind: 'fenceAnswer', term, attempt, ok, problem: 'refused' });
    this.service.advance();
  }
}

describe('an order of the leader', () => {
  test('is sent again until it has a result, which must be of the same term', () => {
    const node = new Node();
    node.ordered(node.leader).advanceTo(400);
    expect(node.sent.map(({ attempt }) => attempt)).toEqual([1, 1]);
    node.answer(true, 3);
    expect(node.outcomes).toEqual([]);
    node.answer(true);
    expect(node.outcomes).toMatchObject([{ ok: true, device: 'pdu' }]);
    expect(node.service.nextDeadlineMs()).toBe(Number.POSITIVE_INFINITY);
  });

  test('fails two seconds after the timeout of its agent, and a later success confirms nothing', () => {
    const node = new Node();
    node.ordered(node.leader).advanceTo(6999);
    expect(node.outcomes).toEqual([]);
    node.advanceTo(7000);
    node.answer(true);
    expect(node.outcomes).toMatchObject([{ ok: false, reason: 'timed out waiting for the fence agent' }]);
  });

  test('fails when the node that runs its agent is lost', () => {
    const node = new Node();
    node.ordered(node.leader).isHostAdmitted = false;
    node.advanceTo(1);
    expect(node.outcomes).toMatchObject([{ ok: false, reason: 'n3, which ran the fence agent, is lost' }]);
  });

  test('is forgotten when the leader steps down, so that a tie can use the device', () => {
    const node = new Node();
    node.ordered(node.leader).service.stepDown();
    node.answer(true);
    expect(node.outcomes).toEqual([]);
    expect(node.ordered(node.tie).local).toHaveLength(1);
  });
});

describe('an order in a tie', () => {
  test('excludes one of the leader, which cannot withdraw it either', () => {
    const node = new Node();
    node.ordered(node.tie);
    expect(node.service.order(ORDER, node.leader)).toBe(false);
    node.service.cancel('n2', node.leader);
    node.service.stepDown();
    expect(node.local).toMatchObject([{ isKilled: false }]);
    node.service.cancel('n2', node.tie);
    expect(node.local).toMatchObject([{ isKilled: true }]);
  });
});

describe('the retry of a failed order', () => {
  test('waits in a tie until a device responds, and then for the grace period', () => {
    const node = new Node();
    const retryAtMs = () => node.service.retryAtMs('n2', node.tie, devices, 5000);
    expect(retryAtMs()).toBe(Number.POSITIVE_INFINITY);
    node.local[0]?.finish(1);
    expect(retryAtMs()).toBe(Number.POSITIVE_INFINITY);
    expect(node.service.nextDeadlineMs()).toBe(1000);
    node.advanceTo(1000);
    retryAtMs();
    node.local[1]?.finish(0);
    expect(node.local.map(({ action }) => action)).toEqual(['monitor', 'monitor']);
    expect(retryAtMs()).toBe(6000);
  });

  test('follows at once on the leader if no device responds', () => {
    const node = new Node();
    const retryAtMs = () => node.service.retryAtMs('n2', node.leader, devices, 5000);
    expect(retryAtMs()).toBe(Number.POSITIVE_INFINITY);
    node.advanceTo(300);
    node.answer(false);
    expect(retryAtMs()).toBe(300);
  });
});
