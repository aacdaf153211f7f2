// @module-tag system

import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { executeAction } from '@holdfast/agent-sdk';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { dataDirectory } from '../ocf/data-directory/data-directory.ts';
import { BuiltAgents } from './built-agents.ts';

const agents = new BuiltAgents({ HOLDFAST_NODE: 'n1' });
beforeAll(() => agents.start());
afterAll(() => agents.stop());

describe('a data directory', () => {
  const directory = join(agents.directory, 'shared');
  const act = (node: string, action: string, environment = {}) =>
    executeAction(dataDirectory, {
      action,
      environment: {
        OCF_RESOURCE_INSTANCE: 'data',
        OCF_RESKEY_directory: directory,
        HOLDFAST_NODE: node,
        HA_RSCTMP: join(agents.directory, node),
        ...environment,
      },
      log: () => {},
    });

  test('is created, claimed and released', async () => {
    await agents.checkLifecycle('data-directory', { directory }, () => {
      expect(readFileSync(join(directory, '.holdfast-claim'), 'utf8')).toMatch(/^test on n1 since /);
    });
  });

  test('that another node has claimed counts as stopped, and a stop leaves that claim intact', async () => {
    expect(await act('n1', 'start')).toEqual({ code: 0 });
    expect(await act('n2', 'start')).toEqual({ code: 0 });
    expect(await act('n1', 'monitor')).toEqual({ code: 7 });
    expect(await act('n1', 'stop')).toEqual({ code: 0 });
    expect(await act('n2', 'monitor')).toEqual({ code: 0 });
    // Simulate a reboot, which loses the run directory.
    renameSync(join(agents.directory, 'n2'), join(agents.directory, 'lost'));
    expect(await act('n2', 'monitor')).toEqual({ code: 7 });
    renameSync(join(agents.directory, 'lost'), join(agents.directory, 'n2'));
    expect(await act('n2', 'stop')).toEqual({ code: 0 });
  });

  test('is not created in place of a volume that is not mounted', async () => {
    const volume = join(agents.directory, 'a volume');
    const fstab = join(agents.directory, 'fstab');
    mkdirSync(volume, { recursive: true });
    symlinkSync(volume, join(agents.directory, 'link'));
    const entries = ['/', '/proc', 'none', volume.replace(' ', '\\040')];
    writeFileSync(fstab, entries.map((each) => `/dev/x ${each} ext4 nofail 0 0\n`).join(''));
    const start = (path: string) => act('n1', 'start', { OCF_RESKEY_directory: path, LIBMOUNT_FSTAB: fstab });
    for (const path of [volume, `${volume}/web/files`, join(agents.directory, 'link/web')])
      expect(await start(path)).toEqual({ code: 1, reason: expect.stringContaining('not mounted') });
    expect(readdirSync(volume)).toEqual([]);
    expect(await start(`${volume}-2`)).toEqual({ code: 0 });
    // The volume is mounted, so only the creation fails.
    expect((await start('/proc/web')).reason).toContain('mkdir');
  });

  test('that cannot be created fails with the reason', async () => {
    writeFileSync(join(agents.directory, 'file'), '');
    const result = await agents.expectCode(
      'data-directory',
      'start',
      { directory: join(agents.directory, 'file/x') },
      1,
    );
    expect(result.exitReason).toContain('ENOTDIR');
    await agents.expectCode('data-directory', 'validate-all', { directory: 'relative' }, 6);
    await agents.expectCode('data-directory', 'validate-all', { directory, mode: '999' }, 6);
    rmSync(join(agents.directory, 'file'));
  });
});

describe('an endpoint', () => {
  // This port is below the ephemeral range, so other tests' connections cannot occupy it.
  const port = 10_000 + (process.pid % 10_000);
  const socket = join(agents.directory, 'web.sock');
  const parameters = { listen: `127.0.0.1:${port}`, target: socket };
  let service: Server;

  beforeAll(async () => {
    mkdirSync(agents.directory, { recursive: true });
    service = createServer((client) => {
      // A check of the endpoint closes its connection without reading the response, which resets it.
      client.on('error', () => undefined);
      client.resume().end('HTTP/1.0 200 OK\r\n\r\nserved');
    });
    await new Promise<void>((resolve) => service.listen(socket, resolve));
  });
  afterAll(() => new Promise<void>((resolve) => service.close(() => resolve())));

  const get = async () => (await fetch(`http://127.0.0.1:${port}/`)).text();

  test('forwards connections while it is running', async () => {
    await agents.checkLifecycle('endpoint', parameters, async () => {
      expect(await get()).toBe('served');
    });
    await expect(get()).rejects.toThrow();
  });

  test('whose address is in use fails to start, and does not mistake the other listener for itself', async () => {
    await agents.expectCode('endpoint', 'start', parameters, 0);
    const second = await agents.run('endpoint', 'start', parameters, { resource: 'second' });
    expect(second.rcCode).toBe(1);
    expect(second.exitReason).toContain('cannot listen on');
    expect((await agents.run('endpoint', 'monitor', parameters, { resource: 'second' })).rcCode).toBe(7);
    expect(await get()).toBe('served');
    await agents.expectCode('endpoint', 'stop', parameters, 0);
  });

  test('rejects invalid parameters', async () => {
    await agents.expectCode('endpoint', 'validate-all', { ...parameters, listen: 'x' }, 6);
    await agents.expectCode('endpoint', 'validate-all', { ...parameters, target: 'relative.sock' }, 6);
  });
});
