// @module-tag system

import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ControlClient } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { ClusterNode, type NodeInput, type NodeOptions, type NodeOutput } from '@holdfast/node';
import type { ApiRequest, ApiResponse } from '@holdfast/protocol';
import { REQUEST_HANDLERS } from '@holdfast/requests';
import { afterEach, describe, expect, test } from 'vitest';
import { errorResponse } from '../../../../shared/protocol/src/api-error.ts';
import { parseLocalConfiguration } from '../../src/configuration/local-configuration.ts';
import { decodeJoinToken, encodeJoinToken } from '../../src/join/join-token.ts';
import { Daemon } from '../../src/lifecycle/daemon.ts';
import { hostAdapters } from '../../src/lifecycle/host-adapters.ts';
import { networkAdapters } from '../../src/lifecycle/network-adapters.ts';

/** A stub core that handles only invitations and joins, for testing the daemon with a real disk and network. */
class JoinOnlyCore extends ClusterNode {
  readonly #options: NodeOptions;
  #invitation: { peerId: string; expiresAtMs: number } | undefined;
  constructor(options: NodeOptions) {
    super(options, REQUEST_HANDLERS);
    this.#options = options;
  }

  override step(input: NodeInput): readonly NodeOutput[] {
    if (input.kind === 'shutdown') return [{ kind: 'exit', clean: true, reason: 'left' }];
    if (input.kind !== 'request') return [];
    const { request, requestId } = input;
    const peers: NodeOutput[] =
      request.kind === 'token'
        ? [
            {
              kind: 'peers',
              peers: [
                {
                  name: `joiner-${request.ticketPeerId}`,
                  peerId: request.ticketPeerId,
                  addresses: [],
                  role: 'joiner',
                },
              ],
            },
          ]
        : [];
    const again: NodeOutput[] =
      request.kind === 'cleanup' ? [{ kind: 'exit', clean: true, reason: 'asked to', again: true }] : [];
    return [...peers, { kind: 'answer', requestId, response: this.#answer(request, input.wallMs) }, ...again];
  }

  override nextDeadlineMs(): number {
    return Infinity;
  }

  #answer(request: ApiRequest, wallMs: number): ApiResponse {
    const { clusterName, clusterUuid, name, peerId, addresses } = this.#options;
    const members = [{ name, peerId, addresses }];
    // A daemon without a leader soon asks for the status, which this core cannot build.
    if (request.kind === 'status') return errorResponse(new HoldfastError('NO_LEADER'));
    if (request.kind === 'token') {
      this.#invitation = { peerId: request.ticketPeerId, expiresAtMs: wallMs + request.validMs };
      return {
        ok: true,
        value: { clusterName, clusterUuid, members, expiresAtMs: this.#invitation.expiresAtMs },
      };
    }
    if (request.kind === 'join' && request.ticketPeerId === this.#invitation?.peerId) {
      const self = { name: request.name, peerId: request.peerId, addresses: request.addresses };
      return { ok: true, value: { clusterName, clusterUuid, members: [...members, self] } };
    }
    if (request.kind === 'join') {
      return errorResponse(
        new HoldfastError('TOKEN_INVALID', { problem: 'it was used before or never given out' }),
      );
    }
    return { ok: true, value: { term: 1, nodes: [] } };
  }
}

interface Running {
  readonly daemon: Daemon;
  readonly client: ControlClient;
  readonly directory: string;
  readonly ended: Promise<number>;
}

const running: Running[] = [];
let port = 21_000 + (process.pid % 10_000);

async function startDaemon(
  name: string,
  directory = mkdtempSync(join(tmpdir(), 'holdfast-daemon-')),
  onLog: (event: string) => void = () => undefined,
  joinTimeoutMs = 20_000,
): Promise<Running> {
  const socket = join(directory, 's');
  const settings = {
    name,
    stateDir: join(directory, 'state'),
    socket,
    links: [`127.0.0.1:${port++}`],
    detectionTimeoutMs: 3000,
  };
  let daemon: Daemon | undefined;
  const ended = new Promise<number>((resolve) => {
    daemon = new Daemon({
      configuration: parseLocalConfiguration(JSON.stringify(settings), 'test'),
      adapters: {
        ...networkAdapters([]),
        ...hostAdapters({
          policyWorker: new URL('file:///none'),
          accessWorker: new URL('file:///none'),
          checkWorker: new URL('file:///none'),
        }),
        createCore: (options) => new JoinOnlyCore(options),
      },
      logger: {
        log: ({ event }) => onLog(event),
        flush: () => undefined,
        reopen: () => undefined,
        problem: undefined,
      },
      joinTimeoutMs,
      onStopped: resolve,
      onFatal: (error) => {
        throw error;
      },
    });
  });
  await daemon!.start();
  const entry = {
    daemon: daemon!,
    client: new ControlClient({ socketPath: socket, origin: 'test' }),
    directory,
    ended,
  };
  running.push(entry);
  return entry;
}

async function stop({ daemon, ended }: Running): Promise<number> {
  daemon.shutdown();
  return ended;
}

afterEach(async () => {
  for (const entry of running.splice(0)) {
    await stop(entry);
    rmSync(entry.directory, { recursive: true, force: true });
  }
});

describe('a daemon that is not part of a cluster', () => {
  test('reports its identity and refuses every request that needs a cluster', async () => {
    const { client, directory } = await startDaemon('alpha');
    expect(await client.daemon()).toMatchObject({ name: 'alpha', state: 'waiting', clusterName: null });
    await expect(client.status()).rejects.toMatchObject({ code: 'NOT_A_MEMBER' });
    expect(readFileSync(join(directory, 'holdfastd.pid'), 'utf8')).toBe(`${process.pid}\n`);
  });

  test('can initialize a cluster once, and is still its member after a restart', async () => {
    const first = await startDaemon('alpha');
    const made = await first.client.init({ clusterName: 'shop' });
    expect(made).toMatchObject({ state: 'member', clusterName: 'shop' });
    await expect(first.client.init({ clusterName: 'other' })).rejects.toMatchObject({
      code: 'ALREADY_A_MEMBER',
    });
    expect(statSync(join(first.directory, 'state', 'identity.key')).mode & 0o777).toBe(0o600);
    expect(await stop(first)).toBe(0);
    running.length = 0;
    const again = await startDaemon('alpha', first.directory);
    expect(await again.client.daemon()).toMatchObject({
      state: 'member',
      clusterUuid: made.clusterUuid,
      peerId: made.peerId,
    });
  });
});

describe('a cluster node', () => {
  test('refuses attribute names and values from agents that XML cannot represent', async () => {
    const { client, directory } = await startDaemon('alpha');
    await client.init({ clusterName: 'shop' });
    const command = join(directory, 'state', 'commands', 'crm_attribute');
    const set = (name: string, value: string) =>
      new Promise<{ code: number | null; stderr: string }>((resolve) => {
        const args = ['-l', 'reboot', '-n', name, '-v', value];
        const child = execFile(command, args, { timeout: 10_000 }, (_error, _stdout, stderr) =>
          resolve({ code: child.exitCode, stderr }),
        );
      });
    expect(await set('note', 'plain')).toEqual({ code: 0, stderr: '' });
    for (const [name, value] of [
      ['note', 'a\u001bb'],
      ['a\u001bb', 'note'],
    ] as const) {
      const answer = await set(name, value);
      expect(answer.code).toBe(78);
      expect(answer.stderr).toContain('at position 2, which XML does not allow');
    }
  });
});

describe('a daemon whose node is restarting as a new incarnation', () => {
  test('exits if a shutdown is requested between the two incarnations', async () => {
    const entry = await startDaemon('alpha', undefined, (event) => {
      if (event === 'member-again') entry.daemon.shutdown();
    });
    await entry.client.init({ clusterName: 'shop' });
    // The response may be lost, because the daemon exits.
    await entry.client.cleanup().catch(() => undefined);
    expect(await entry.ended).toBe(0);
    running.length = 0;
    rmSync(entry.directory, { recursive: true, force: true });
  });
});

describe('joining', () => {
  test('with a join token creates a node with its own permanent identity', async () => {
    const first = await startDaemon('alpha');
    await first.client.init({ clusterName: 'shop' });
    const { token } = await first.client.token({ name: 'beta' });
    // The token carries the timing, which the joining host must have too.
    expect(decodeJoinToken(token).timing).toEqual({ heartbeatIntervalMs: 200, detectionTimeoutMs: 3000 });
    const second = await startDaemon('beta');
    const joined = await second.client.join(token);
    const founder = await first.client.daemon();
    expect(joined).toMatchObject({ state: 'member', clusterName: 'shop', clusterUuid: founder.clusterUuid });
    expect(joined.peerId).not.toBe(founder.peerId);
  });

  test('is refused if the timing differs, unless the token is too old to state it', async () => {
    const first = await startDaemon('alpha');
    const made = await first.client.init({ clusterName: 'shop' });
    const { timing, ...old } = decodeJoinToken((await first.client.token()).token);
    expect(made.timing).toEqual(timing);
    const second = await startDaemon('beta');
    const fast = encodeJoinToken({ ...old, timing: { heartbeatIntervalMs: 60, detectionTimeoutMs: 300 } });
    await expect(second.client.join(fast)).rejects.toThrow(
      'set "detectionTimeoutMs": 300, "heartbeatIntervalMs": 60 in its settings file',
    );
    expect(await second.client.join(encodeJoinToken(old))).toMatchObject({ state: 'member' });
  });

  test("checks token expiry by the cluster's clock, because a new host's clock may be wrong", async () => {
    const first = await startDaemon('alpha');
    await first.client.init({ clusterName: 'shop' });
    const { token } = await first.client.token({ validMs: 60_000 });
    const passed = encodeJoinToken({ ...decodeJoinToken(token), expiresAtMs: 2000 });
    const second = await startDaemon('beta');
    expect(await second.client.join(passed)).toMatchObject({ state: 'member', clusterName: 'shop' });
    const unreachable = {
      name: 'gone',
      peerId: (await second.client.daemon()).peerId,
      addresses: ['127.0.0.1:9'],
    };
    const third = await startDaemon('gamma', undefined, undefined, 100);
    const lost = encodeJoinToken({ ...decodeJoinToken(passed), members: [unreachable] });
    await expect(third.client.join(lost)).rejects.toMatchObject({
      code: 'TOKEN_EXPIRED',
      details: { expiredAt: '1970-01-01T00:00:02.000Z' },
    });
  });

  test('with a token that the cluster no longer knows fails and leaves the host outside the cluster', async () => {
    const first = await startDaemon('alpha');
    await first.client.init({ clusterName: 'shop' });
    const { token } = await first.client.token();
    await first.client.token();
    const second = await startDaemon('beta');
    await expect(second.client.join('hf1.nonsense')).rejects.toMatchObject({ code: 'TOKEN_INVALID' });
    const failure = second.client.join(token);
    await expect(failure).rejects.toMatchObject({ code: 'TOKEN_INVALID' });
    expect(await second.client.daemon()).toMatchObject({ state: 'waiting' });
  });
});
