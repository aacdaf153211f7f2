import { expect, test } from 'vitest';
import { durationFlagMs } from '../src/command/duration-flag.ts';
import { outcomeOf } from '../src/drain/command-outcome.ts';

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

test('a duration is read exactly or refused', () => {
  expect(['30m', '1.5h', '90'].map((text) => durationFlagMs('for', text))).toEqual([1.8e6, 5.4e6, 90_000]);
  for (const text of ['1h30m', '0', '8d', 'soon', '3months'])
    expect(() => durationFlagMs('for', text)).toThrow('expected a duration');
});
