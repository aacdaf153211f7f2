import { expect, test } from 'vitest';
import { outcomeOf } from '../../src/drain/command-outcome.ts';

test.each([
  [0, null, false, false, 'exited'],
  [0, null, true, false, 'rebooting'],
  [0, null, false, true, 'unknown'],
  [1, null, false, false, 'failed'],
  [1, null, true, false, 'failed'],
  [143, null, true, false, 'rebooting'],
  [null, 'SIGTERM', true, false, 'rebooting'],
  [null, 'SIGTERM', false, false, 'unknown'],
  [null, 'SIGINT', true, false, 'failed'],
] as const)(
  'code %s, signal %s, shutdown pending %s, client terminated %s: %s',
  (code, signal, isShuttingDown, isTerminated, step) => {
    expect(outcomeOf({ code, signal }, { isShuttingDown, reboots: false, isTerminated }).step).toBe(step);
  },
);

test('--reboots does not turn a killed command into a reboot', () => {
  const circumstances = { isShuttingDown: false, reboots: true, isTerminated: false };
  const steps = [0, 137].map((code) => outcomeOf({ code, signal: null }, circumstances).step);
  expect(steps).toEqual(['rebooting', 'unknown']);
});
