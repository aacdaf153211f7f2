// @module-tag system

import { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { beforeEach, describe, expect, test } from 'vitest';
import type { Cluster, CommandRequest } from '../../../packages/compat/pacemaker-tools/src/cluster.ts';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { HoldfastError } from '../../../packages/shared/model/src/index.ts';
import type { ApiResponse } from '../../../packages/shared/protocol/src/index.ts';
import { bootRecordedCluster } from './recorded-cluster.ts';
import { viewOf } from './small-cluster-view.ts';

const NO_LEADER: ApiResponse = { ok: false, error: new HoldfastError('NO_LEADER').toJSON() };
const UNKNOWN_OUTCOME: ApiResponse = { ok: false, error: new HoldfastError('TIMEOUT').toJSON() };

let world: InMemoryWorld;
let view: Cluster;
beforeEach(() => {
  world = new InMemoryWorld();
  bootRecordedCluster(world);
  view = viewOf(world, 'n1');
});

function run([program = '', ...args]: readonly string[], overrides: Partial<Cluster> = {}) {
  return runProgram({ program, args, environment: {} }, { ...view, ...overrides });
}

/** Returns the command with which DRBD's handler keeps the promoted role on one node. */
function createConstraint(node: string): string[] {
  const expression = `<expression attribute="#uname" operation="ne" value="${node}" id="drbd-expr"/>`;
  const rule = `<rule role="Master" score="-INFINITY" id="drbd-rule">${expression}</rule>`;
  const location = `<rsc_location rsc="db-clone" id="drbd">${rule}</rsc_location>`;
  return ['cibadmin', '-C', '-o', 'constraints', '-X', location];
}

const constraints = async () => (await run(['cibadmin', '-Q', '-o', 'constraints'])).stdout;

/** Handles the first requests of one kind with `steps`, and passes all others to the cluster. */
function intercept(
  kind: CommandRequest['kind'],
  ...steps: ((request: CommandRequest) => Promise<ApiResponse>)[]
): Partial<Cluster> {
  return {
    request: (request) => {
      const step = request.kind === kind ? steps.shift() : undefined;
      return step ? step(request) : view.request(request);
    },
  };
}

describe('a change with cibadmin', () => {
  test.each([
    ['finds no leader', () => intercept('change', async () => NO_LEADER)],
    ['is lost with the leader', () => intercept('change', async () => UNKNOWN_OUTCOME)],
    [
      'is committed without a response',
      () => intercept('change', (request) => view.request(request).then(() => UNKNOWN_OUTCOME)),
    ],
    [
      'is committed just before its second copy',
      () =>
        intercept(
          'change',
          async () => UNKNOWN_OUTCOME,
          (request) => view.request(request).then(() => view.request(request)),
        ),
    ],
  ])('succeeds and is applied once if it %s', async (_, overrides) => {
    const { counter } = view.configuration();
    expect(await run(createConstraint('n3'), overrides())).toMatchObject({ code: 0, stderr: '' });
    expect(view.configuration().counter).toBe(counter + 1);
    expect(await constraints()).toContain('value="n3"');
  });

  test('fails if another node has created the same id meanwhile', async () => {
    const overtaken = intercept('change', () => run(createConstraint('n3')).then(() => UNKNOWN_OUTCOME));
    expect(await run(createConstraint('n1'), overtaken)).toMatchObject({ code: 1 });
    expect(await constraints()).toContain('value="n3"');
  });

  test.each([
    ['refused', async () => NO_LEADER],
    ['never answered', () => new Promise<ApiResponse>(() => undefined)],
  ])('times out if its requests are %s', async (_, request) => {
    expect(await run([...createConstraint('n3'), '-t', '50ms'], { request })).toMatchObject({ code: 124 });
  });

  test('keeps the role Master of a location rule, also through later changes', async () => {
    await run(createConstraint('n3'));
    const unrelated = ['cibadmin', '-M', '-X', '<primitive id="off" description="edited"/>'];
    expect(await run(unrelated)).toMatchObject({ code: 0 });
    expect(await constraints()).toContain('role="Master"');
  });
});

describe('a query with cibadmin', () => {
  test('waits for a leader only if it has a timeout', async () => {
    const election = () => intercept('preview', async () => NO_LEADER);
    expect(await run(['cibadmin', '-Q'], election())).toMatchObject({ code: 102 });
    expect((await run(['cibadmin', '-Q', '-t', '9'], election())).stdout).toContain('have-quorum="1"');
  });

  test('-Ql does not wait for a leader that has stopped responding', async () => {
    const silent = intercept('preview', () => new Promise(() => undefined));
    expect((await run(['cibadmin', '-Ql'], silent)).stdout).toContain('<clone id="db-clone"');
  });

  test('-Ql shows neither quorum, nor a DC, nor an unreachable node as fenced', async () => {
    world.kill('n2', true);
    world.kill('n3', true);
    world.run(10_000);
    const { stdout } = await run(['cibadmin', '-Ql']);
    expect(stdout).toContain('have-quorum="0"');
    expect(stdout).not.toContain('dc-uuid');
    expect(stdout).toContain('uname="n2" in_ccm="false" crmd="offline" join="down" expected="member"');
  });
});

describe('crmadmin -S', () => {
  test.each([
    [true, { code: 0, stdout: 'Controller on n2 in state S_NOT_DC: ok\n' }],
    [false, { code: 124, stdout: '' }],
  ])('follows the ping of an online node (responds: %s)', async (responds, result) => {
    const pings: unknown[] = [];
    const ping = async (node: string, timeoutMs: number) => {
      pings.push([node, timeoutMs]);
      return responds;
    };
    expect(await run(['crmadmin', '-t', '3600ms', '-S', 'n2'], { ping })).toMatchObject(result);
    expect(pings).toEqual([['n2', 3600]]);
  });

  test('refuses to report on a node that it cannot query', async () => {
    expect(await run(['crmadmin', '-S', 'n2'])).toMatchObject({ code: 4, stdout: '' });
  });
});
