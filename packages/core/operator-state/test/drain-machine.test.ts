import type { Drain, DrainEvent } from '@holdfast/protocol/log';
import { expect, test } from 'vitest';
import { type DrainFacts, dueEvent, nextDrain, SILENCE_LIMIT_MS } from '../src/drain-machine.ts';

const BEGIN: DrainEvent = { type: 'begin', timeoutMs: 1000, resources: [] };
const START: DrainEvent = { type: 'start', incarnation: 3 };
const FAIL: DrainEvent = { type: 'fail', problem: 'no' };
const EXITED: DrainEvent = { type: 'exited' };
const REBOOTING: DrainEvent = { type: 'rebooting' };

function after(...events: readonly DrainEvent[]): Drain | null {
  let drain: Drain | null = null;
  for (const event of events) drain = nextDrain(drain, { id: 'a', node: 'n1', event, atMs: 0 });
  return drain;
}

function due(events: readonly DrainEvent[], facts: Partial<DrainFacts>): string | undefined {
  const usual = { wallMs: 0, isMember: true, hasRebooted: false, silentMs: 0, obstacle: undefined };
  return dueEvent(after(...events) as Drain, { ...usual, ...facts })?.type;
}

test('the node is in standby from the start of a drain until its command has exited', () => {
  expect(after(BEGIN)).toMatchObject({ phase: 'moving', standby: true });
  expect(after(BEGIN, START)).toMatchObject({ phase: 'running', standby: true, incarnation: 3 });
  expect(after(BEGIN, START, EXITED)).toMatchObject({ phase: 'returning', standby: false });
  expect(after(BEGIN, START, EXITED, { type: 'complete' })).toBeNull();
});

test.each<DrainEvent>([BEGIN, START, FAIL, { type: 'cancel' }])('another drain cannot $type', (event) => {
  const held = after(BEGIN);
  expect(nextDrain(held, { id: 'b', node: 'n1', event, atMs: 5 })).toBe(held);
});

test('no late report continues a drain that waits for one', () => {
  const events = [BEGIN, START, REBOOTING];
  for (const type of ['exited', 'complete', 'cancel'] as const)
    expect(after(...events, { type })?.phase).toBe('rebooting');
  expect(due(events, { silentMs: SILENCE_LIMIT_MS })).toBeUndefined();
  expect(due(events, { hasRebooted: true })).toBe('rebooted');
});

test('a client that vanishes fails the drain, unless the host has rebooted', () => {
  expect(due([BEGIN, START], { silentMs: SILENCE_LIMIT_MS - 1 })).toBeUndefined();
  expect(due([BEGIN, START], { silentMs: SILENCE_LIMIT_MS })).toBe('fail');
  expect(due([BEGIN, START], { silentMs: SILENCE_LIMIT_MS, hasRebooted: true })).toBe('rebooted');
});

test('a timeout in any phase fails the drain, which then keeps the lock until it is cleared', () => {
  for (const events of [[BEGIN], [BEGIN, START], [BEGIN, START, REBOOTING], [BEGIN, START, EXITED]]) {
    expect(due(events, { wallMs: 999, obstacle: 'lag' })).toBeUndefined();
    expect(due(events, { wallMs: 1000, obstacle: 'lag' })).toBe('fail');
    expect(due([...events, FAIL], { wallMs: 1e9, hasRebooted: true })).toBeUndefined();
    expect(after(...events, FAIL, { type: 'cancel' })?.phase).toBe('failed');
    expect(after(...events, FAIL, { type: 'clear' })).toBeNull();
  }
});

test('a failure keeps the node in standby only if the command has run', () => {
  expect(after(BEGIN, FAIL)?.standby).toBe(false);
  expect(after(BEGIN, START, FAIL)?.standby).toBe(true);
});
