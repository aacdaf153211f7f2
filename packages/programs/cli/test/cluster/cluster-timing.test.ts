import { type ControlClient, type DaemonReport, DEFAULT_SOCKET, type MemberTiming } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { DEFAULT_TIMING, timingFor } from '@holdfast/protocol';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { prepareMachine } from '../../src/cluster/prepare-machine.ts';
import { readTiming } from '../../src/cluster/read-timing.ts';

interface FakeHost {
  /** The timing in the settings file; undefined if there is no file. */
  file: MemberTiming | undefined;
  /** The timing of the daemon; undefined if it is not running. */
  running: MemberTiming | undefined;
  isMember: boolean;
  canStart: boolean;
  restarts: number;
}

/** The settings file, systemd and the daemon are all simulated, so no test touches the real ones. */
const host = vi.hoisted(() => ({}) as FakeHost);

vi.mock('../../src/cluster/daemon-settings-file.ts', () => ({
  LOCAL_CONFIGURATION: 'holdfast.json',
  isConfigured: () => host.file !== undefined,
  shortHostname: () => 'a',
  writeLocalConfiguration: ({ timing }: { timing?: MemberTiming }) => {
    host.file = timing ?? host.file ?? DEFAULT_TIMING;
  },
}));
vi.mock('node:fs', async (original) => ({ ...(await original<object>()), existsSync: () => true }));
vi.mock('node:child_process', () => ({
  spawnSync: (_program: string, args: readonly string[]) => {
    if (args.includes('restart')) {
      host.restarts++;
      host.running = host.canStart ? host.file : undefined;
    }
    return { status: 0, stdout: host.running ? 'active' : 'failed' };
  },
}));

describe('--detection-timeout', () => {
  test.each([
    ['300ms', 300, 60],
    ['1s', 1000, 200],
    ['1.5s', 1500, 300],
    ['5', 5000, 1000],
    ['1min', 60_000, 2000],
  ])('accepts %s', (text, detectionTimeoutMs, heartbeatIntervalMs) => {
    expect(readTiming(text)).toEqual({ detectionTimeoutMs, heartbeatIntervalMs });
  });

  test.each([
    ['300', /in seconds; did you mean 300ms\?$/],
    ['100', /in seconds$/],
    ['299ms', /must be from 300ms to 1min$/],
    ['61s', /must be from 300ms to 1min$/],
    ['1s500ms', /expected a duration/],
    ['1,5s', /expected a duration/],
    ['3x', /expected a duration/],
    ['', /expected a duration/],
  ])('refuses "%s"', (text, message) => {
    expect(() => readTiming(text)).toThrow(message);
  });
});

describe('preparing a host for a timing', () => {
  const FAST = timingFor(300);
  const SETTINGS = /set "detectionTimeoutMs": 300, "heartbeatIntervalMs": 60 in its settings file/;
  const runAs = (uid: number) => vi.spyOn(process as { getuid(): number }, 'getuid').mockReturnValue(uid);

  beforeEach(() => {
    const timing = DEFAULT_TIMING;
    Object.assign(host, { file: timing, running: timing, isMember: false, canStart: true, restarts: 0 });
    runAs(0);
  });
  afterEach(() => void vi.restoreAllMocks());

  function prepare(socketPath = DEFAULT_SOCKET): Promise<DaemonReport> {
    const daemon = async () => {
      if (!host.running) throw new HoldfastError('NOT_CONNECTED', { socket: socketPath, problem: 'stopped' });
      const [state, clusterName] = host.isMember ? ['member', 'shop'] : ['waiting', null];
      return { name: 'a', addresses: [], state, clusterName, timing: host.running };
    };
    return prepareMachine({
      client: { socketPath, daemon } as unknown as ControlClient,
      given: {},
      findAddresses: async () => ['192.0.2.1'],
      timing: FAST,
      log: () => undefined,
    });
  }

  test.each([
    ['a new host', { file: undefined, running: undefined }, 1],
    ['a waiting daemon with other timing', {}, 1],
    ['a stopped daemon with a settings file', { running: undefined }, 2],
    ['a waiting daemon with that timing', { file: FAST, running: FAST }, 0],
  ])('gives it to %s', async (_, before, restarts) => {
    Object.assign(host, before);
    expect((await prepare()).timing).toEqual(FAST);
    expect(host).toMatchObject({ file: FAST, restarts });
  });

  test.each([
    ['running', DEFAULT_TIMING],
    ['stopped', undefined],
  ])('keeps the timing of a member that is %s', async (_, running) => {
    Object.assign(host, { isMember: true, running });
    expect((await prepare()).timing).toEqual(DEFAULT_TIMING);
    expect(host.file).toEqual(DEFAULT_TIMING);
  });

  test('keeps the timing of a daemon that does not start, because it may be a member', async () => {
    Object.assign(host, { running: undefined, canStart: false });
    await expect(prepare()).rejects.toMatchObject({ code: 'NOT_CONNECTED' });
    expect(host.file).toEqual(DEFAULT_TIMING);
  });

  test('accepts a daemon on another socket only if it already has the timing', async () => {
    await expect(prepare('other.sock')).rejects.toThrow(SETTINGS);
    host.running = FAST;
    expect((await prepare('other.sock')).timing).toEqual(FAST);
    expect(host).toMatchObject({ file: DEFAULT_TIMING, restarts: 0 });
  });

  test('names the settings to a user who may not change them', async () => {
    runAs(1000);
    await expect(prepare()).rejects.toThrow(SETTINGS);
  });
});
