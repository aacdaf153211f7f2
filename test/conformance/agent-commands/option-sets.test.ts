import { bootCluster, InMemoryWorld } from '@holdfast/in-memory-cluster';
import { beforeEach, describe, expect, test } from 'vitest';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { ConfigurationDraft, readStatements } from '../../../packages/shared/formats/src/index.ts';
import { viewOf } from './small-cluster-view.ts';

/** The node-specific set precedes the general one, and has the ID that a new set would get by default. */
const CONFIGURATION = `
  op_defaults op_defaults-options: rule #uname eq n1 timeout=5s
  op_defaults for-all: timeout=30s
  rsc_defaults rsc_defaults-options: rule #uname eq n1 resource-stickiness=7`;

describe('crm_attribute on sets of defaults', () => {
  let world: InMemoryWorld;

  beforeEach(() => {
    world = new InMemoryWorld();
    bootCluster(world, ['n1']);
    const draft = new ConfigurationDraft();
    draft.update(readStatements(CONFIGURATION, { source: 'test' }), 'create');
    world.configure('n1', draft.configuration());
    world.run(1000);
  });

  function call(...args: string[]) {
    return runProgram({ program: 'crm_attribute', args, environment: {} }, viewOf(world, 'n1'));
  }

  /** Returns each attribute set of a section as `ID NAME=VALUE ...`. */
  function sets(section: 'operationDefaults' | 'resourceDefaults'): string[] {
    const { configuration } = viewOf(world, 'n1').configuration();
    return configuration[section].map(({ id, pairs }) =>
      [id, ...pairs.map(({ name, value }) => `${name}=${value}`)].join(' '),
    );
  }

  test('deletes the only value of a set, and leaves a set with rules unchanged', async () => {
    const stdout = 'Deleted op_defaults attribute: id=for-all-timeout name=timeout\n';
    expect(await call('-t', 'op_defaults', '-n', 'timeout', '-D')).toEqual({ code: 0, stdout, stderr: '' });
    expect(sets('operationDefaults')).toEqual(['op_defaults-options timeout=5s', 'for-all']);
    expect(await call('-t', 'op_defaults', '-n', 'timeout', '-G')).toMatchObject({ code: 105 });
    expect(await call('-t', 'op_defaults', '-n', 'timeout', '-v', '40s')).toMatchObject({ code: 0 });
    expect(sets('operationDefaults')).toEqual(['op_defaults-options timeout=5s', 'for-all timeout=40s']);
  });

  test('creates a new set if all existing sets have rules', async () => {
    const name = ['-t', 'rsc_defaults', '-n', 'resource-stickiness'];
    expect(await call(...name, '-v', '9')).toEqual({ code: 0, stdout: '', stderr: '' });
    expect(await call(...name, '-G', '-q')).toMatchObject({ stdout: '9\n' });
    expect(sets('resourceDefaults')).toEqual([
      'rsc_defaults-options resource-stickiness=7',
      'rsc_defaults-options-1 resource-stickiness=9',
    ]);
  });

  test.each([
    [['-D'], 'op_defaults-options'],
    [['-v', '8s'], 'op_defaults-options timeout=8s'],
  ])('changes a set with rules if it is named explicitly: %s', async (command, left) => {
    const named = ['-t', 'op_defaults', '-s', 'op_defaults-options', '-n', 'timeout'];
    expect(await call(...named, ...command)).toMatchObject({ code: 0, stderr: '' });
    expect(sets('operationDefaults')).toEqual([left, 'for-all timeout=30s']);
    const { configuration } = viewOf(world, 'n1').configuration();
    expect(configuration.operationDefaults[0]?.rules).toHaveLength(1);
  });

  test('updates an nvpair by ID, and creates one with a given ID and set', async () => {
    expect(await call('-t', 'op_defaults', '-i', 'for-all-timeout', '-v', '50s')).toMatchObject({ code: 0 });
    expect(sets('operationDefaults')).toEqual(['op_defaults-options timeout=5s', 'for-all timeout=50s']);
    const made = ['-t', 'op_defaults', '-s', 'own', '-i', 'own-pair', '-n', 'interval', '-v', '9s'];
    expect(await call(...made)).toMatchObject({ code: 0 });
    const { configuration } = viewOf(world, 'n1').configuration();
    expect(configuration.operationDefaults[2]).toMatchObject({ id: 'own', pairs: [{ id: 'own-pair' }] });
    expect(await call('-t', 'op_defaults', '-i', 'nothing', '-G')).toMatchObject({ code: 105 });
  });
});
