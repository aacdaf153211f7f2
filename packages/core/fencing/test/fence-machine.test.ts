import { expect, test } from 'vitest';
import { FenceLifecycle } from '../src/fence-machine.ts';

const waiting = () => new FenceLifecycle().send('begin');

test('a request that has reached the devices is proposed only after they have confirmed it', () => {
  for (const request of [waiting(), waiting().send('run'), waiting().send('run').send('exhausted')])
    expect(() => request.send('propose')).toThrow('statechart');
  expect(() => waiting().send('confirmed')).toThrow('statechart');
  expect(waiting().send('run').send('confirmed').send('propose').state).toBe('proposed');
});

test('a reachable target withdraws a request only while no agent runs', () => {
  expect(waiting().can('targetReachable')).toBe(true);
  expect(waiting().send('run').can('targetReachable')).toBe(false);
  expect(new FenceLifecycle().send('awaitAgent').can('targetReachable')).toBe(false);
});

test('a proposed fencing confirmation cannot be withdrawn', () => {
  const proposed = new FenceLifecycle().send('propose');
  expect([proposed.can('targetRestarted'), proposed.can('targetReachable')]).toEqual([false, false]);
});
