import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { UnitGuards, UnitPermits, type UnitProperties, unitOf } from '@holdfast/executor';
import { readConfiguration } from '@holdfast/formats';
import { expect, onTestFinished, test, vi } from 'vitest';
import { GuardKeeper } from '../../src/readiness/guard-keeper.ts';

const WEB = 'primitive web systemd:web';

/** A node `m1` with its own directories for units. */
function host(statements: string, onError = (error: unknown): void => expect.unreachable(String(error))) {
  const root = mkdtempSync(join(tmpdir(), 'holdfast-guards-'));
  const [etc, run] = [join(root, 'etc'), join(root, 'run')];
  for (const each of [etc, run]) mkdirSync(each);
  const permits = new UnitPermits(run);
  const guards = new UnitGuards({ permits, stateDirectory: '/var/lib/holdfast', directory: etc });
  const state = {
    configuration: readConfiguration(statements),
    authority: true,
    featureLevel: 11,
    owners: new Map([['web', [{ node: 'm2', incarnation: 1 }]]]),
    inMaintenance: [] as string[],
    running: [] as string[],
  };
  const reload = vi.fn(async () => true);
  const unit = (agent: string) => ({ name: unitOf(agent), ExecStart: 'works' }) as UnitProperties;
  const keeper = new GuardKeeper({
    seen: { self: 'm1', configuration: () => ({ configuration: state.configuration }) as never },
    node: () => state,
    isInMaintenance: (_, node) => state.inMaintenance.includes(node),
    units: {
      unitsOf: (agent) => [unit(agent)],
      wantedBy: () => [],
      read: async () => true,
      runningAmong: () => state.running,
    },
    permits,
    guards,
    reload,
    takeDueReload: () => false,
    onError,
  });
  keeper.start();
  onTestFinished(() => {
    keeper.stop();
    rmSync(root, { recursive: true });
  });
  const probe = () => permits.set(['web.service'], 'cluster', false);
  const guarded = () => keeper.update().then(async () => [...(await guards.list())]);
  const permitted = () => keeper.update().then(() => readdirSync(permits.directoryOf('web.service')));
  return { etc, state, keeper, permits, reload, probe, guarded, permitted };
}

test('a unit is guarded from its probe until its resource is deleted', async () => {
  const { etc, state, reload, probe, guarded } = host(WEB);
  expect(await guarded()).toEqual([]);
  probe();
  expect([await guarded(), await guarded()]).toEqual([['web.service'], ['web.service']]);
  state.configuration = { ...state.configuration, resources: [] };
  expect([await guarded(), readdirSync(etc), reload.mock.calls.length]).toEqual([[], [], 2]);
});

test.each([
  [`${WEB}\nclone all web`, []],
  [`${WEB}\nclone one web meta clone-max=1`, ['web.service']],
  [`${WEB}\ngroup site web\nlocation own site resource-discovery=never -inf: m1`, []],
  [`${WEB}\nlocation own web resource-discovery=never -inf: m2`, ['web.service']],
])('%j guards %j', async (statements, units) => {
  const { probe, guarded } = host(statements);
  probe();
  expect(await guarded()).toEqual(units);
});

test.each([{ authority: false }, { featureLevel: 10 }])('nothing is written with %j', async (change) => {
  const { state, probe, guarded } = host(WEB);
  Object.assign(state, change);
  probe();
  expect(await guarded()).toEqual([]);
});

test('maintenance permits a start, unless the cluster still manages the instance on another node', async () => {
  const { state, probe, permitted } = host(WEB);
  probe();
  state.inMaintenance = ['m1'];
  expect(await permitted()).toEqual([]);
  state.inMaintenance = ['m1', 'm2'];
  expect(await permitted()).toEqual(['maintenance']);
  state.inMaintenance = [];
  expect(await permitted()).toEqual([]);
});

test.each([
  [[], []],
  [['systemd:web'], ['maintenance']],
])('a daemon that leaves in maintenance while %j runs keeps the permits %j', async (running, kept) => {
  const { state, keeper, probe, permitted } = host(WEB);
  probe();
  Object.assign(state, { inMaintenance: ['m1', 'm2'], running });
  expect(await permitted()).toEqual(['maintenance']);
  keeper.stop();
  expect(await permitted()).toEqual(kept);
});

test("the guards of the host's other daemon are left alone", async () => {
  const { etc, permits, guarded } = host(WEB);
  await new UnitGuards({ permits, stateDirectory: '/srv/other', directory: etc }).write('db.service');
  expect([await guarded(), readdirSync(etc)]).toEqual([[], ['db.service.d']]);
});

test('a guard that cannot be written is reported, and a reload that fails is repeated', async () => {
  const { etc, keeper, permits, reload, probe } = host(`${WEB}\nprimitive db systemd:db`);
  writeFileSync(join(etc, 'web.service.d'), '');
  probe();
  permits.set(['db.service'], 'cluster', false);
  reload.mockResolvedValueOnce(false);
  for (let round = 0; round < 3; round++) await keeper.update();
  expect(keeper.failures).toEqual([{ agent: 'systemd:web', kind: 'unguarded', unit: 'web.service' }]);
  expect(reload).toHaveBeenCalledTimes(2);
});

test('a directory that cannot be read is reported, and other units still get their guards', async () => {
  const onError = vi.fn();
  const { etc, keeper, probe } = host(WEB, onError);
  // Unlike a mode, a loop also stops root.
  symlinkSync('db.service.d', join(etc, 'db.service.d'));
  probe();
  await keeper.update();
  expect(onError.mock.calls).toMatchObject([[{ code: 'ELOOP' }]]);
  expect(readdirSync(join(etc, 'web.service.d'))).toHaveLength(1);
});
