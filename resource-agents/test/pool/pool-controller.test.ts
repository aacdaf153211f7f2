// @module-tag system

import { type PoolServer, readServer } from '@holdfast/pool';
import { expect, test, vi } from 'vitest';
import type { Balancer, DesiredService } from '../../ocf/pool/balancer.ts';
import { PoolController } from '../../ocf/pool/pool-controller.ts';
import { PoolRegistry, type RunProgram } from '../../shared/pool/pool-registry.ts';
import { desiredService } from '../desired-service.ts';

const servers = ['10.0.0.2', '10.0.0.3'].map((each) => readServer(each) as PoolServer);
const command = (ask: string) => ({ kind: 'command' as const, ask, statuses: '', timeoutMs: 60_000 });

/** Creates a pool controller whose fake balancer only records which servers get clients. */
function controllerFor(settings: DesiredService, run: RunProgram = async () => '') {
  const served: string[] = [];
  const said: string[] = [];
  const balancer = {
    lookMs: 60_000,
    apply: async ({ shares }: DesiredService) => {
      served.push(shares.map(({ server }) => server.address).join(' '));
    },
    connections: async () => undefined,
  };
  const keeper = new PoolController(settings, {
    registry: new PoolRegistry('p', run),
    balancerOf: () => balancer as unknown as Balancer,
    log: (text) => said.push(text),
    onProblem: () => undefined,
  });
  return { keeper, served, said };
}

test('the controller keeps running when the cluster is unavailable, and does not repeat the error', async () => {
  const runProgram = vi.fn((_command: string) => Promise.reject(new Error('no daemon')));
  const check = { kind: 'none' as const, ask: '', statuses: '', timeoutMs: 1 };
  const { keeper, served, said } = controllerFor(
    desiredService({ servers, intervalMs: 20, check }),
    runProgram,
  );
  await keeper.start();
  const rounds = () => runProgram.mock.calls.filter(([program]) => program === 'crm_node').length;
  await vi.waitUntil(() => rounds() > 2, { timeout: 20_000 });
  keeper.stop();
  expect(served.at(-1)).toBe('10.0.0.2 10.0.0.3');
  expect(said.filter((line) => line.includes('no daemon'))).toHaveLength(2);
});

test('a server whose health check hangs does not keep the others from getting clients', async () => {
  const check = command('test $POOL_SERVER = 10.0.0.3 || exec sleep 10');
  const runProgram = vi.fn(async (_command: string, _args: readonly string[]) => '');
  const { keeper, served } = controllerFor(desiredService({ servers, check }), runProgram);
  await keeper.start();
  expect(served.at(-1)).toBe('10.0.0.3');
  const words = runProgram.mock.calls.map(([, args]) => decodeURIComponent(args.join(' ')));
  expect(words.join()).toContain('first health check is in progress');
  keeper.stop();
}, 20_000);

test('a changed health check takes effect immediately, however long the interval is', async () => {
  const settings = desiredService({ servers, intervalMs: 3_600_000, check: command('false') });
  const { keeper, served } = controllerFor(settings);
  await keeper.start();
  expect(served.at(-1)).toBe('');
  await keeper.change({ ...settings, check: command('true') });
  await vi.waitUntil(() => served.at(-1) === '10.0.0.2 10.0.0.3', { timeout: 20_000 });
  keeper.stop();
}, 30_000);
