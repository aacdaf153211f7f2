// @module-tag system

import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { findProcess } from '@holdfast/agent-sdk';
import { parseAgentMetadata } from '@holdfast/formats';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { BuiltAgents } from './built-agents.ts';

const agents = new BuiltAgents({ HOLDFAST_DEV_NODE: 'dev7/n9' });
const directory = join(agents.directory, 'dev');
const parameters = { directory, marker: 'dev7/%n' };

beforeAll(() => agents.start());
afterAll(() => agents.stop());

const fence = (action: string, target?: string) =>
  agents.fence({ agent: 'fence_dev', action, parameters, ...(target === undefined ? {} : { target }) });

async function pidFrom(path: string): Promise<number> {
  await expect.poll(() => existsSync(path) && readFileSync(path, 'utf8').trim()).toMatch(/^\d+/);
  return Number.parseInt(readFileSync(path, 'utf8'), 10);
}

/** Starts a fake daemon with a node marker. Its children have their own sessions and ignore SIGTERM or keep forking. */
async function boot(node: string): Promise<{ daemon: number; children: number[] }> {
  const folder = join(directory, node);
  mkdirSync(join(folder, 'state/agents'), { recursive: true });
  const script = `
    setsid sh -c 'trap "" TERM; echo $$ > ${folder}/stubborn; while :; do sleep 0.05; done' &
    setsid sh -c 'echo $$ > ${folder}/forker; while :; do setsid sh -c "sleep 0.3" & sleep 0.01; done' &
    env -u HOLDFAST_DEV_NODE setsid sh -c 'echo $$ > ${folder}/unmarked; while :; do sleep 0.05; done' &
    echo $$ > ${folder}/state/holdfastd.pid; trap "" TERM; while :; do sleep 0.1; done`;
  const child = spawn('/bin/sh', ['-c', script], {
    detached: true,
    stdio: 'ignore',
    env: { ...process.env, HOLDFAST_DEV_NODE: `dev7/${node}` },
  });
  child.unref();
  const daemon = await pidFrom(join(folder, 'state/holdfastd.pid'));
  const children = await Promise.all(
    ['stubborn', 'forker', 'unmarked'].map((name) => pidFrom(join(folder, name))),
  );
  return { daemon, children };
}

describe('fence_dev', () => {
  test('returns its metadata', async () => {
    const parsed = parseAgentMetadata((await fence('metadata')).output);
    expect(parsed).toMatchObject({ ok: true, metadata: { name: 'fence_dev' } });
    expect(parsed.ok && parsed.metadata.actions.map((each) => each.name)).toEqual(
      expect.arrayContaining(['on', 'off', 'reboot', 'status', 'list', 'monitor']),
    );
  });

  test('kills a daemon and all its descendants, but no process of another node', async () => {
    const first = await boot('n1');
    const second = await boot('n2');
    expect(await fence('monitor')).toMatchObject({ rcCode: 0 });
    expect(await fence('list')).toMatchObject({ rcCode: 0, output: 'n1,\nn2,\n' });
    expect(await fence('status', 'n1')).toMatchObject({ rcCode: 0 });

    expect(await fence('off', 'n1')).toMatchObject({ rcCode: 0 });
    for (const pid of [first.daemon, ...first.children]) expect(findProcess(pid)).toBeUndefined();
    expect(await fence('status', 'n1')).toMatchObject({ rcCode: 2 });
    expect(readFileSync(join(directory, 'n1/power'), 'utf8')).toBe('off\n');
    for (const pid of [second.daemon, ...second.children]) expect(findProcess(pid)).toBeDefined();

    expect(await fence('off', 'n1')).toMatchObject({ rcCode: 0 });
    expect(await fence('reboot', 'n2')).toMatchObject({ rcCode: 0 });
    for (const pid of [second.daemon, ...second.children]) expect(findProcess(pid)).toBeUndefined();
    expect(readFileSync(join(directory, 'n2/power'), 'utf8')).toBe('on\n');
  });

  test("kills the processes in agents' pid files, but not a process that reused a pid", async () => {
    mkdirSync(join(directory, 'n3/state/agents'), { recursive: true });
    const stray = spawn('sleep', ['60'], { detached: true, stdio: 'ignore' });
    const other = spawn('sleep', ['60'], { detached: true, stdio: 'ignore' });
    const startedAt = findProcess(stray.pid!)!.startedAt;
    writeFileSync(join(directory, 'n3/state/agents/service-a.pid'), `${stray.pid}\n${startedAt}\n`);
    writeFileSync(join(directory, 'n3/state/agents/service-b.pid'), `${other.pid}\nanother time\n`);
    writeFileSync(join(directory, 'n3/state/holdfastd.pid'), `${other.pid}\n`);
    writeFileSync(join(directory, 'n3/state/agents/Dummy-a.state'), '');
    writeFileSync(join(directory, 'n3/state/agents/service-a.log'), '');
    expect(await fence('off', 'n3')).toMatchObject({ rcCode: 0 });
    expect(readdirSync(join(directory, 'n3/state/agents'))).toEqual(['service-a.log']);
    expect(findProcess(stray.pid!)).toBeUndefined();
    expect(findProcess(other.pid!)).toBeDefined();
    other.kill('SIGKILL');
  });

  test('does not report an unknown node as off, and refuses to fence its own node', async () => {
    expect(await fence('off', 'n8')).toMatchObject({
      rcCode: 1,
      reason: expect.stringContaining('node n8 not found'),
    });
    expect(await fence('off', '../n1')).toMatchObject({ rcCode: 1 });
    expect(await fence('off')).toMatchObject({ rcCode: 1 });
    mkdirSync(join(directory, 'n9'), { recursive: true });
    expect(await fence('off', 'n9')).toMatchObject({
      rcCode: 1,
      reason: expect.stringContaining('cannot fence itself'),
    });
  });

  test('powers containers through the switchboard socket and treats any unexpected reply as a failure', async () => {
    const orders: string[] = [];
    const switchboard = createServer((socket) => {
      socket.once('data', (data) => {
        const order = data.toString().trim();
        orders.push(order);
        socket.end(
          order.startsWith('status') ? 'off' : order.split(' ')[1] === 'n1' ? 'ok' : 'there is no machine n8',
        );
      });
    });
    const path = join(agents.directory, 'switchboard.sock');
    await new Promise<void>((resolve) => switchboard.listen(path, resolve));
    const order = (action: string, target: string) =>
      agents.fence({ agent: 'fence_dev', action, target, parameters: { directory, switchboard: path } });
    expect(await order('reboot', 'n1')).toMatchObject({ rcCode: 0 });
    expect(await order('status', 'n1')).toMatchObject({ rcCode: 2 });
    expect(await order('off', 'n8')).toMatchObject({
      rcCode: 1,
      reason: expect.stringContaining('no machine n8'),
    });
    switchboard.close();
    expect(await order('off', 'n1')).toMatchObject({ rcCode: 1 });
    expect(orders).toEqual(['off n1', 'on n1', 'status n1', 'off n8'].map((each) => `${each} ${hostname()}`));
  });
});
