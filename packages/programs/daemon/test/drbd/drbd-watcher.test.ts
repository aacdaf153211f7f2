import { readConfiguration } from '@holdfast/formats';
import { EMPTY_REVISIONED_CONFIGURATION } from '@holdfast/model';
import { drbdStateAttribute } from '@holdfast/replication';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { DrbdWatcher } from '../../src/drbd/drbd-watcher.ts';

const DRBD = 'primitive disk ocf:linbit:drbd params drbd_resource=r0';
const OTHER = 'primitive web ocf:test:Dummy';
const ATTRIBUTE = drbdStateAttribute('disk');

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

/** Starts a watcher on a host with an unconnected primary. The test changes the returned object. */
function watch(configuration: string, version = '8.4.11') {
  const host = {
    configuration: readConfiguration(configuration),
    attributes: new Map<string, string>(),
    isLoaded: true,
    isSuspended: false,
    isBroken: false,
    runs: 0,
    fencing: 'resource-and-stonith',
  };
  const procDrbd = () =>
    `version: ${version}\n 0: cs:StandAlone ro:Primary/Unknown ds:UpToDate/DUnknown   ${host.isSuspended ? 's' : 'r'}-----\n`;
  const events = () =>
    `exists resource name:r0 role:Primary suspended:${host.isSuspended ? 'user' : 'no'}\n` +
    'exists device name:r0 volume:0 minor:0 disk:UpToDate\nexists -\n';
  new DrbdWatcher({
    seen: {
      self: 'n1',
      configuration: () => ({ ...EMPTY_REVISIONED_CONFIGURATION, configuration: host.configuration }),
      attributesOf: () => Object.fromEntries(host.attributes),
      request: async (request) => {
        if (request.kind !== 'attribute') throw new Error(`unexpected request ${request.kind}`);
        if (request.value === null) host.attributes.delete(request.name);
        else host.attributes.set(request.name, request.value);
        return { ok: true, value: null };
      },
    },
    runner: {
      run: async ({ file }) => {
        if (file !== 'drbdsetup') {
          const stdout = `drbdsetup new-resource r0\ndrbdsetup new-peer r0 1 --fencing=${host.fencing}\n/bin/sh -c handler\n`;
          return { code: 0, stdout, stderr: '' };
        }
        host.runs += 1;
        return { code: host.isBroken ? 20 : 0, stdout: host.isBroken ? '' : events(), stderr: '' };
      },
    },
    readProcDrbd: async () => (host.isLoaded ? procDrbd() : undefined),
  }).onActivity();
  return host;
}

test('nothing is polled without a DRBD resource', () => {
  watch(OTHER);
  expect(vi.getTimerCount()).toBe(0);
});

test('drbdsetup does not run while the module is not loaded', async () => {
  const host = watch(DRBD);
  host.isLoaded = false;
  await vi.advanceTimersByTimeAsync(5000);
  expect([host.runs, host.attributes.size]).toEqual([0, 0]);
});

test('with DRBD 8.4, drbdsetup runs when /proc/drbd shows a change', async () => {
  const host = watch(DRBD);
  await vi.advanceTimersByTimeAsync(10_000);
  expect([host.runs, host.attributes.get(ATTRIBUTE)]).toEqual([1, 'standalone']);
  host.isSuspended = true;
  await vi.advanceTimersByTimeAsync(1500);
  expect([host.runs, host.attributes.get(ATTRIBUTE)]).toEqual([2, 'suspended,standalone']);
});

test('with DRBD 9, a change is published within seconds, and a failure withdraws the state', async () => {
  const host = watch(DRBD, '9.2.8');
  await vi.advanceTimersByTimeAsync(1500);
  host.isSuspended = true;
  await vi.advanceTimersByTimeAsync(2000);
  expect(host.attributes.get(ATTRIBUTE)).toBe('suspended,standalone');
  host.isBroken = true;
  await vi.advanceTimersByTimeAsync(2000);
  expect(host.attributes.size).toBe(0);
});

test('the attribute is restored if it is cleared, and removed with its resource', async () => {
  const host = watch(DRBD);
  await vi.advanceTimersByTimeAsync(1500);
  host.attributes.clear();
  await vi.advanceTimersByTimeAsync(1000);
  expect(host.attributes.size).toBe(1);
  host.configuration = readConfiguration(OTHER);
  await vi.advanceTimersByTimeAsync(1000);
  expect([host.attributes.size, vi.getTimerCount()]).toEqual([0, 0]);
});

test('settings without fencing are published until they are corrected, unless the resource allows them', async () => {
  const [host, allowed] = [watch(DRBD), watch(`${DRBD} meta unfenced-promotion=true`)];
  for (const each of [host, allowed]) each.fencing = 'dont-care';
  await vi.advanceTimersByTimeAsync(1500);
  expect([host, allowed].map(({ attributes }) => attributes.get(ATTRIBUTE))).toEqual([
    'standalone,unfenced',
    'standalone',
  ]);
  host.fencing = 'resource-and-stonith';
  await vi.advanceTimersByTimeAsync(31_000);
  expect(host.attributes.get(ATTRIBUTE)).toBe('standalone');
});
