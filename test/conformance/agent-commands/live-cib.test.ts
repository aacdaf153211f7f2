// @module-tag system

import { bootCluster, InMemoryWorld } from '@holdfast/in-memory-cluster';
import { beforeEach, describe, expect, test } from 'vitest';
import type { Cluster } from '../../../packages/compat/pacemaker-tools/src/cluster.ts';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { bootRecordedCluster } from './recorded-cluster.ts';
import { viewOf } from './small-cluster-view.ts';

let world: InMemoryWorld;
beforeEach(() => {
  world = new InMemoryWorld();
});

function call(cluster: Cluster, [program = '', ...args]: readonly string[], environment = {}) {
  return runProgram({ program, args, environment }, cluster);
}

const on = (node: string, line: string, ...rest: string[]) =>
  call(viewOf(world, node), [...line.split(' '), ...rest]);
const output = async (line: string, ...rest: string[]) => (await on('n1', line, ...rest)).stdout;

describe('a patch', () => {
  beforeEach(() => bootRecordedCluster(world));

  /** Returns the patch with which DRBD 9's handler keeps the promoted role on some nodes. */
  async function fencePatch(nodes: readonly string[], ...options: string[]): Promise<string> {
    const tests = nodes.map(
      (each) => `<expression id="not-${each}" attribute="#uname" operation="ne" value="${each}"/>`,
    );
    const rule = `<rule id="drbd-rule" role="Promoted" score="-INFINITY">${tests.join('')}</rule>`;
    const before = await output('cibadmin -Q');
    const after = before
      .replace(/<rsc_location id="drbd.*?<\/rsc_location>/s, '')
      .replace(
        '</constraints>',
        `<rsc_location id="drbd-fence-by-handler-r0" rsc="db-clone">${rule}</rsc_location>$&`,
      )
      .replace(/ epoch="(\d+)"/, (_, epoch) => ` epoch="${Number(epoch) + 1}"`);
    return output('crm_diff -O', before, '-N', after, ...options);
  }
  const send = (cluster: Cluster, patch: string) =>
    call(cluster, ['cibadmin', '--patch', '-X', patch], { DRBD_RESOURCE: 'r0' });
  const banned = async () =>
    [
      ...(await output('crm_mon --as-xml')).matchAll(/<ban id="drbd-rule" resource="db-clone" node="(\w+)"/g),
    ].map(([, node]) => node);

  test.each([
    ['as it is queried', /^$/],
    ['as 0.10.0 printed it, without a schema', / validate-with="[^"]*"/],
  ])('leaves properties with underscores unchanged, and so does the CIB %s', async (_, omitted) => {
    for (const name of ['hana_ab1_site_srHook_EAST', 'p_mysql_REPL_INFO'])
      await on('n1', `crm_attribute -t crm_config -s hooks -n ${name} -v SFAIL`);
    const properties = await output('cibadmin -Q -o crm_config');
    expect(properties).toContain('name="hana_ab1_site_srHook_EAST"');
    expect(await send(viewOf(world, 'n3'), await fencePatch(['n3']))).toMatchObject({ code: 0 });
    const cib = await output('cibadmin -Q');
    expect(cib).toContain('validate-with="pacemaker-3.9"');
    expect(await on('n1', 'cibadmin --replace -X', cib.replace(omitted, ''))).toMatchObject({ code: 0 });
    expect(await output('cibadmin -Q -o crm_config')).toBe(properties);
  });

  test('places and narrows a constraint, whose bans crm_mon lists under the id of the rule', async () => {
    expect(await send(viewOf(world, 'n3'), await fencePatch(['n2', 'n3']))).toMatchObject({ code: 0 });
    expect(await banned()).toEqual(['n1']);
    const narrowed = await fencePatch(['n3'], '--cib');
    world.run(3000);
    expect(await send(viewOf(world, 'n3'), narrowed)).toMatchObject({ code: 0 });
    expect(await banned()).toEqual(['n2', 'n1']);
  });

  test.each(['before it is read', 'before it is committed'])('is outdated by a change %s', async (when) => {
    const [winner, loser] = [await fencePatch(['n3']), await fencePatch(['n1'])];
    const view = viewOf(world, 'n1');
    const overtake = () => send(viewOf(world, 'n3'), winner);
    if (when.endsWith('read')) await overtake();
    const request: Cluster['request'] = async (each) => {
      if (each.kind === 'change') await overtake();
      return view.request(each);
    };
    expect(await send({ ...view, request }, loser)).toMatchObject({ code: 103 });
    expect(await banned()).toEqual(['n2', 'n1']);
  });
});

describe.each<[string, () => unknown]>([
  ['without entries', () => bootCluster(world, ['n1', 'n2', 'n3'])],
  ['with imported ids', () => bootRecordedCluster(world)],
])('nodes %s', (_, boot) => {
  beforeEach(() => void boot());

  test('have the same id in every tool, also after they get an attribute', async () => {
    const id = (await output('crm_node -i')).trim();
    for (const change of [
      'crm_attribute -t reboot -n drbd-r0 -v 1',
      'crm_attribute -t forever -n rack -v 1',
    ]) {
      expect(await on('n1', change)).toMatchObject({ code: 0 });
      world.run(1000);
      const cib = await output('cibadmin -Q');
      for (const element of ['node', 'node_state'])
        expect(cib).toContain(`<${element} id="${id}" uname="n1"`);
      expect(cib).toContain(`<node id="${/dc-uuid="(\d+)"/.exec(cib)?.[1]}"`);
      expect(await output('crm_mon --as-xml')).toContain(`name="n1" id="${id}"`);
      expect(await output('corosync-cmapctl nodelist')).toMatch(
        new RegExp(`= n1\n.*nodeid \\(u32\\) = ${id}\n`),
      );
      expect(await output(`cibadmin -Q --xpath //node_state[@id='${id}']//nvpair`)).toContain('drbd-r0');
    }
    expect(await output('crm_attribute -l reboot -n drbd-r0 -G -q')).toBe('1\n');
    expect(await output('crm_attribute -l forever -n rack -G -q')).toBe('1\n');
  });

  test('are not changed by writing the CIB back, and can be edited by number', async () => {
    const nodes = () => viewOf(world, 'n1').configuration().configuration.nodes;
    const before = nodes();
    expect(await on('n1', 'cibadmin -R -X', await output('cibadmin -Q'))).toMatchObject({ code: 0 });
    expect(nodes()).toEqual(before);
    const id = /<node id="(\d+)" uname="n2"/.exec(await output('cibadmin -Q'))?.[1];
    expect(await on('n1', 'cibadmin -M -X', `<node id="${id}" description="edited"/>`)).toMatchObject({
      code: 0,
    });
    expect(nodes().find(({ name }) => name === 'n2')).toMatchObject({
      id: before[1]?.id ?? 'n2',
      description: 'edited',
    });
  });
});

describe('attrd_updater', () => {
  beforeEach(() => bootRecordedCluster(world));

  test('returns a dampened value on every node before the CIB has it', async () => {
    await on('n2', 'attrd_updater -n reach -U 1000 -d 30s');
    world.run(1000);
    for (const node of ['n1', 'n2', 'n3'])
      expect((await on(node, 'attrd_updater -n reach -Q -N n2')).stdout).toContain('value="1000"');
    expect(await output('cibadmin -Q')).not.toContain('reach');
    world.run(30_000);
    await on('n2', 'attrd_updater -n reach -D');
    world.run(1000);
    expect(await on('n1', 'attrd_updater -n reach -Q -N n2')).not.toMatchObject({ code: 0 });
    expect(await output('cibadmin -Q')).toContain('name="reach" value="1000"');
  });

  test('--pattern updates and deletes the attributes that match', async () => {
    for (const name of ['disk-a', 'disk-b -p', 'other']) await on('n1', `attrd_updater -U 1 -n ${name}`);
    await on('n1', 'attrd_updater -P ^disk- -U 2');
    await on('n1', 'attrd_updater -P a$ -D');
    const values = await Promise.all(
      ['disk-a', 'disk-b', 'other'].map((name) => output('attrd_updater -Q -n', name)),
    );
    expect(values.map((each) => /value="(.*)"/.exec(each)?.[1])).toEqual([undefined, '2', '1']);
  });

  test('--utilization gives a node the capacity that placement uses', async () => {
    const demand = '<utilization id="u"><nvpair id="u-cpu" name="cpu" value="2"/></utilization>';
    await on('n1', 'cibadmin -M -X', `<primitive id="d1">${demand}</primitive>`);
    await on('n1', 'crm_attribute -n placement-strategy -v utilization');
    await on('n2', 'attrd_updater -z -n cpu -U 1');
    world.run(3000);
    expect(world.trail.join()).not.toContain('n2 start d1');
    await on('n2', 'attrd_updater -n cpu -U 2');
    world.run(3000);
    expect(world.trail.join()).toContain('n2 start d1');
  });

  test.each(['--wait=cluster', '--wait=local -N n3'])(
    '%s returns when the value can be read',
    async (options) => {
      const view = viewOf(world, 'n2');
      expect(await on('n2', `attrd_updater -n reach -U 7 -d 30s ${options}`)).toMatchObject({ code: 0 });
      const replicated = options.endsWith('n3') ? view.attributesOf('n3') : view.replicatedAttributes?.();
      expect(JSON.stringify(replicated)).toContain('reach');
    },
  );
});

test('a running cluster has a dc-version, and no root attribute that the schema forbids', async () => {
  bootRecordedCluster(world);
  expect(await output('crm_attribute --type crm_config --query --name dc-version -q')).toBe(
    '2.1.5-holdfast\n',
  );
  expect(await output('cibadmin -Q --no-children')).not.toContain('have-watchdog');
});
