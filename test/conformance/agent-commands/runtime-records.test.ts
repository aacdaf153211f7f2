// @module-tag system

import { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { beforeEach, describe, expect, test } from 'vitest';
import type { Cluster } from '../../../packages/compat/pacemaker-tools/src/cluster.ts';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { configurationDifference } from '../../../packages/libraries/admin/src/history/configuration-difference.ts';
import {
  ConfigurationDraft,
  declaredConfiguration,
  preserveRuntimeRecords,
  printConfiguration,
  readConfiguration,
  readStatements,
} from '../../../packages/shared/formats/src/index.ts';
import {
  type Configuration,
  HoldfastError,
  validateConfiguration,
  withRecordsOf,
} from '../../../packages/shared/model/src/index.ts';
import { bootRecordedCluster } from './recorded-cluster.ts';
import { viewOf } from './small-cluster-view.ts';

const HOOK = 'crm_attribute -t crm_config -s SAPHanaSR -n hana_ab1_site_srHook_EAST';
const AGENT = { OCF_RESOURCE_INSTANCE: 'db' };
const HANDLER = { DRBD_RESOURCE: 'r0' };
const ban = (node: string) => `<rsc_location id="outdated" rsc="db-clone" node="${node}" score="-INFINITY"/>`;

let world: InMemoryWorld;
let view: Cluster;
beforeEach(() => {
  world = new InMemoryWorld();
  bootRecordedCluster(world);
  view = viewOf(world, 'n2');
});

async function run(line: string, environment = {}, ...rest: string[]): Promise<string> {
  const [program = '', ...args] = line.split(' ');
  const { code, stdout, stderr } = await runProgram({ program, args: [...args, ...rest], environment }, view);
  expect(code, stderr).toBe(0);
  return stdout;
}

const present = () => view.configuration().configuration;
const show = () => printConfiguration(present());
const apply = (file: string) => declaredConfiguration(present(), readStatements(file), []);

function load(onto: Configuration, file: string): Configuration {
  const draft = new ConfigurationDraft(onto);
  preserveRuntimeRecords(draft, () => draft.resetTo(readConfiguration(file)));
  return draft.configuration();
}

describe.each<[string, (file: string) => Configuration]>([
  ['apply', (file) => apply(file).configuration],
  ['load replace', (file) => load(present(), file)],
  ['restore', (file) => withRecordsOf(present(), readConfiguration(file))],
])('%s of an older file', (_, replace) => {
  const result = (file: string) => printConfiguration(replace(file));

  test('keeps what a hook and an agent have changed since, and undoes settings', async () => {
    await run(`${HOOK} -v SOK`);
    await run('crm_attribute -l forever -n lpa_ab1_lpt -v 1000', AGENT);
    await run('crm_attribute -z -n cpu -v 4', AGENT);
    const file = show();
    await run(`${HOOK} -v SFAIL`);
    await run('crm_attribute -l forever -n lpa_ab1_lpt -v 10', AGENT);
    await run('crm_attribute -z -n cpu -v 8', AGENT);
    expect(configurationDifference(present(), replace(file), () => false)).toEqual([]);
    await run('crm_attribute -n batch-limit -v 3', AGENT);
    await run('crm_attribute -z -n memory -v 3');
    expect(result(file)).toMatch(/lpa_ab1_lpt=10\b.*cpu=8.*srHook_EAST=SFAIL/s);
    expect(result(file)).not.toMatch(/SOK|lpt=1000|batch-limit|memory/);
  });

  test('deletes nothing that they have written since', async () => {
    const file = show();
    await run(`${HOOK} -v SFAIL`);
    await run('crm_attribute -l forever -n #lpa:x -v 10', AGENT);
    await run('cibadmin -C -o constraints -X', HANDLER, ban('n1'));
    for (const text of ['srHook_EAST=SFAIL', /#lpa:x"?=10/, 'location outdated'])
      expect(result(file)).toMatch(text);
    expect(configurationDifference(present(), replace(file), () => false)).toEqual([]);
  });

  test('brings back nothing that they have deleted, even if it is older than the marks', async () => {
    const draft = new ConfigurationDraft(present());
    const old = 'property SAPHanaSR: hana_ab1_site_srHook_EAST=SOK\nlocation outdated db-clone -inf: n1';
    draft.update(readStatements(`${old}\nnode 2: n2 attributes pgsql-data-status=LATEST`));
    world.configure('n1', draft.configuration());
    world.run(1000);
    const file = show();
    expect(file).toMatch(/LATEST.*SOK/s);
    await run(`${HOOK} -D`);
    await run('crm_attribute -l forever -n pgsql-data-status -D', AGENT);
    await run('cibadmin -D -X', HANDLER, ban('n1'));
    expect(result(file)).not.toMatch(/SOK|LATEST|location outdated/);
  });

  test('changes an attribute that the file takes over, also after later calls of crm_attribute', async () => {
    await run('crm_attribute -N n1 -n rack -v 1');
    const file = `${show().replace('rack=1', 'rack=2')}\nproperty holdfast-records: runtime-attribute-rack=false`;
    const taken = file.replace(/property holdfast-records:[\s\\]*runtime-attribute-rack=n1\n/, '');
    world.configure('n1', replace(taken));
    world.run(1000);
    expect(show()).toContain('rack=2');
    await run('crm_attribute -N n1 -n rack -v 3');
    expect(result(taken)).toContain('rack=2');
  });
});

test('apply says what it has kept, and its advice works', async () => {
  await run('crm_attribute -N n1 -n rack -v 1');
  const file = show().replace('rack=1', 'rack=2').replace('node 3: n3', 'node 3: n3 attributes rack=3');
  const { configuration, notes } = apply(file);
  expect(printConfiguration(configuration)).toMatch(/rack=1.*rack=3/s);
  expect(notes).toEqual([expect.stringContaining('rack of n1 is a runtime record')]);
  const advised = apply(`${file}\n${/"(.*)"/.exec(notes[0] ?? '')?.[1]}`);
  expect(advised.notes).toEqual([]);
  expect(configurationDifference(present(), advised.configuration, () => false).join()).toMatch(/\+.*rack=2/);
});

test('a file can declare a record that has no mark yet', () => {
  const before = readConfiguration('property SAPHanaSR: hook=SFAIL');
  const file = 'property SAPHanaSR: hook=SOK\nproperty holdfast-records: runtime-option-hook=true';
  const { configuration } = declaredConfiguration(before, readStatements(file), []);
  expect(printConfiguration(configuration)).toMatch(/hook=SFAIL.*runtime-option-hook=true/s);
});

test('a backup carries the records and their marks to a new cluster, without warnings about the marks', async () => {
  await run('crm_attribute -l forever -n lpa_ab1_lpt -v 1000', AGENT);
  const stale = show();
  await run('crm_attribute -l forever -n lpa_ab1_lpt -v 10', AGENT);
  const rebuilt = load(readConfiguration(''), show());
  expect(printConfiguration(load(rebuilt, stale))).toMatch(/lpa_ab1_lpt=10\b/);
  expect(JSON.stringify(validateConfiguration(rebuilt))).not.toContain('runtime-');
});

test('the CIB hides the marks, and replacing a section keeps them and says so', async () => {
  await run(`${HOOK} -v SOK`);
  const section = await run('cibadmin -Q -o crm_config');
  expect(`${section}${await run('crm_attribute -G')}`).not.toContain('runtime-');
  await run(`${HOOK} -v SFAIL`);
  const { stderr } = await runProgram(
    { program: 'cibadmin', args: ['-R', '-X', section], environment: {} },
    view,
  );
  expect(stderr).toContain('hana_ab1_site_srHook_EAST is a runtime record');
  await run('cibadmin -D -X', {}, '<rsc_location id="d1-on-n1"/>');
  expect(show()).toMatch(/SFAIL.*runtime-option-hana/s);
});

test('a user who may not write the mark can still write the value', async () => {
  const { request } = view;
  const error = new HoldfastError('ACCESS_DENIED').toJSON();
  view = {
    ...view,
    request: async (each) => (each.kind === 'change' ? { ok: false, error } : request(each)),
  };
  await run('crm_attribute -N n1 -n rack -v 1');
  expect(show()).toContain('rack=1');
});
