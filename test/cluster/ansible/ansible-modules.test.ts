// @module-tag soak

import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { runById } from '../../../packages/programs/cli/test/run-by-id.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { scaled } from '../../harness/timing.ts';
import {
  absentTask,
  elementTask,
  generalTask,
  listingTask,
  type Pcs,
  resourceTask,
  type Task,
} from './replayed-modules.ts';

const BIN = join(ROOT, 'packages/cli/dist/bundle');
const DUMMY = 'ocf:heartbeat:Dummy';
const STATEFUL = 'ocf:heartbeat:Stateful';

const missing = ['/usr/lib/ocf/resource.d/heartbeat/Stateful', '/usr/sbin/fence_dummy'].find(
  (each) => !existsSync(each),
);
if (missing) console.warn(`Ansible's modules: skipped, ${missing} is missing`);

/** The directory of `ansible-playbook`, from an installation with community.general 11.3 or later. */
const ANSIBLE = process.env.HOLDFAST_ANSIBLE;

describe.skipIf(missing)("Ansible's modules for pcs", () => {
  let cluster: LoopbackCluster;
  /** The socket of a node that does not lead, and therefore learns of every change late. */
  let socket = '';

  const pcs: Pcs = (line) =>
    runById('pcs', [...line.split(/ +/), ...(line.startsWith('-f') ? [] : ['--socket', socket])]);

  async function run(program: string, args: readonly string[], more = {}): Promise<string> {
    const env = { ...process.env, HOLDFAST_SOCKET: socket, PATH: `${BIN}:${process.env.PATH}`, ...more };
    const done = await promisify(execFile)(program, args, { env, timeout: scaled(900_000) }).catch(
      (error) => {
        throw new Error(`${program}: ${error.stdout}${error.stderr}`);
      },
    );
    return done.stdout;
  }

  async function expectOneChange(task: Task): Promise<void> {
    expect(await task(pcs), 'the first run').toBe(true);
    expect((await pcs('status wait 30')).code).toBe(0);
    expect(await task(pcs), 'the second run').toBe(false);
  }

  beforeAll(async () => {
    cluster = await startLoopbackCluster({ nodes: 2 });
    socket = cluster.record.members[1]!.socket;
  });

  afterAll(() => cluster?.close());

  describe('community.general, replayed', () => {
    const ofResource = (command: string, tolerated?: string) =>
      generalTask('resource status d1', `resource ${command}`, tolerated);
    const ofDevice = (command: string, tolerated?: string) =>
      generalTask('stonith status f9', `stonith ${command}`, tolerated);

    test.each<[string, Task]>([
      [
        'resource present',
        ofResource(`create d1 ${DUMMY} op monitor interval=30 --wait=300`, 'already exists'),
      ],
      ['resource disabled', ofResource('disable d1')],
      ['resource enabled', ofResource('enable d1')],
      ['resource cloned', ofResource('clone d1 meta interleave=true --wait=300', 'already a clone resource')],
      ['resource absent', ofResource('remove d1', 'does not exist')],
      [
        'resource present, but stopped',
        ofResource(`create d1 ${DUMMY} meta target-role=Stopped --wait=300`, 'already exists'),
      ],
      ['stonith present', ofDevice('create f9 fence_dummy pcmk_host_list=n9 --wait=300', 'already exists')],
      ['stonith absent', ofDevice('remove f9', 'does not exist')],
      ['maintenance', generalTask('property config maintenance-mode', 'property set maintenance-mode=true')],
    ])('%s', (_, task) => expectOneChange(task));

    test('a resource that is created during maintenance is not waited for', async () => {
      const { err } = await pcs(`resource create d2 ${DUMMY} --wait=300`);
      expect(err).toContain('the change was made, but d2 is not running');
    });

    test('online', () => expectOneChange(generalTask('cluster status', 'cluster start --all --wait=300')));

    test('the status that the module compares contains no clock', async () => {
      expect((await pcs('cluster status')).out).not.toContain('Last updated');
    });

    test('info', async () => {
      const json = async (level: string) =>
        JSON.parse((await pcs(`${level} config --output-format=json`)).out);
      const addrs = [{ addr: expect.stringMatching(/^127\.[\d.]+$/), link: '0', type: 'IPv4' }];
      expect(await json('cluster')).toMatchObject({
        cluster_name: cluster.record.clusterName,
        nodes: ['n1', 'n2'].map((name) => ({ name, addrs })),
      });
      expect(await json('resource')).toMatchObject({ primitives: [{ id: 'd1' }, { id: 'd2' }] });
      expect(await json('stonith')).toEqual({ primitives: [], clones: [], groups: [], bundles: [] });
      expect(await json('constraint')).toMatchObject({ location: [], order_set: [] });
      expect((await json('property')).nvsets[0].nvpairs).toContainEqual(
        expect.objectContaining({ name: 'maintenance-mode', value: 'false' }),
      );
    });

    test('another node cannot be stopped', async () => {
      const { err, code } = await pcs('cluster stop n1 --wait=300');
      expect([code, err]).toEqual([64, expect.stringContaining('n1 can be stopped only on its own host')]);
    });
  });

  describe('pcs-modules-2, replayed', () => {
    const promotable = `resource create p-child ${STATEFUL} promotable meta notify=true`;
    test.each<[string, Task]>([
      ['a resource', resourceTask(`resource create o1 ${DUMMY} op monitor interval=30s`)],
      ['a changed resource', resourceTask(`resource create o1 ${DUMMY} fake=x meta priority=2`)],
      ['a forced change', resourceTask(`resource create o1 ${DUMMY} fake=y`, { scope: 'scope=resources' })],
      ['a group member', resourceTask(`resource create o2 ${DUMMY} --group g`)],
      ['a promotable clone', resourceTask(promotable, { clone: 'p' })],
      ['a fence device', resourceTask('stonith create f1 fence_dummy pcmk_host_list=n9')],
      ['a property', listingTask('property config', /^ batch-limit: 9$/m, 'property set batch-limit=9')],
      ['a node attribute', listingTask('node attribute', /^ n2: site=east$/m, 'node attribute n2 site=east')],
      [
        'a default',
        listingTask('resource defaults config', /^ +priority=5$/m, 'resource defaults update priority=5'),
      ],
      [
        'a location',
        elementTask('constraint location o1 prefers n2=50', 'rsc_location', { node: 'n2', score: '50' }),
      ],
      [
        'a location rule',
        elementTask('constraint location g rule constraint-id=east score=5 site eq east', 'rsc_location', {
          id: 'east',
        }),
      ],
      [
        'a colocation',
        elementTask(
          'constraint colocation add o1 with Promoted p INFINITY influence=true',
          'rsc_colocation',
          {
            'with-rsc-role': 'Promoted',
            score: 'INFINITY',
            influence: 'true',
          },
        ),
      ],
      [
        'an order',
        elementTask('constraint order start o1 then start g kind=Mandatory symmetrical=true', 'rsc_order', {
          'first-action': 'start',
          'then-action': 'start',
          kind: 'Mandatory',
          symmetrical: 'true',
        }),
      ],
      [
        'a fencing level',
        elementTask('stonith level add 1 n1 f1', 'fencing-level', {
          index: '1',
          target: 'n1',
          devices: 'f1',
        }),
      ],
      ['an absent constraint', absentTask('constraint', 'east')],
      ['an absent clone', absentTask('resource', 'p')],
      ['an absent fence device', absentTask('stonith', 'f1')],
    ])('%s', (_, task) => expectOneChange(task));
  });

  test('the audit trail and the status name a pcs command as it was typed', async () => {
    await run('pcs', ['property', 'set', 'batch-limit=7']);
    expect((await runById('audit', ['--socket', socket])).out).toMatch(/ pcs property set batch-limit=7/);
    expect((await pcs('status --full')).out).toMatch(/Last change: +\w{3} \w{3} .* via pcs on n2/);
    expect((await pcs('stonith history')).out).toBe('0 events found\n');
  });

  test('community.general changes nothing in check mode or in a second run', (context) => {
    context.skip(ANSIBLE === undefined, 'HOLDFAST_ANSIBLE is not set');
    const playbook = join(import.meta.dirname, 'community-general.yml');
    const settings = { ANSIBLE_HOME: cluster.directory, ANSIBLE_PIPELINING: 'true', LC_ALL: 'C.UTF-8' };
    return run(join(ANSIBLE!, 'ansible-playbook'), [playbook], settings);
  });
});
