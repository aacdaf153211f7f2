// @module-tag system

import type { ApiResponse } from '@holdfast/protocol';
import { type FixedDesign, Scenario } from '@holdfast/simulator';
import { describe, expect, it } from 'vitest';
import { computePolicy } from './compute-policy.ts';

/** Restarts the daemon of the node that runs `data`, on a disk that has begun to refuse writes. */
function restartOnUnwritableDisk(design: FixedDesign) {
  const run = new Scenario({ seed: 1, computePolicy, design: { fencing: false, ...design } });
  const { world } = run;
  const where = () => world.checkers.exclusive.hostsOf('data');
  const host = world.host(where()[0] ?? '');
  if (design.noQuorumPolicy === 'stop') world.watchLosingSides();
  host.diskRefuses = true;
  host.terminateDaemon('killed', false);
  const { sentFrames } = host;
  world.startDaemon(host.name);
  return { run, world, host, where, framesSent: () => host.sentFrames - sentFrames };
}

describe('a daemon that restarts on a disk that refuses writes', () => {
  it.each([
    ['pair', 2],
    ['plain', 3],
  ] as const)(
    'applies no-quorum-policy=stop, sends nothing, and joins after the repair (%s)',
    (shape, hosts) => {
      const { run, world, host, where, framesSent } = restartOnUnwritableDisk({
        shape,
        hosts,
        noQuorumPolicy: 'stop',
      });
      const { generation } = host;
      run.run(40_000);
      expect([world.checkers.findings, where(), framesSent()]).toEqual([[], [], 0]);
      host.diskRefuses = false;
      run.run(30_000);
      expect([world.checkers.findings, where().length, host.generation]).toEqual([[], 1, generation]);
    },
  );

  it('leaves the resources running where the policy does, and says why it has no status', () => {
    const { run, world, host, where } = restartOnUnwritableDisk({ shape: 'pair', noQuorumPolicy: 'freeze' });
    run.run(40_000);
    const responses: ApiResponse[] = [];
    world.request(host.name, { kind: 'status' }, (response) => responses.push(response));
    run.run(100);
    expect(responses).toMatchObject([{ error: { code: 'MEMBER_STARTING' } }]);
    expect(where()).toEqual([host.name]);
  });

  it('joins only after the stop that is in progress when the disk recovers', () => {
    const { run, world, host, where, framesSent } = restartOnUnwritableDisk({
      shape: 'pair',
      noQuorumPolicy: 'stop',
    });
    const services = world.services.get(host.name)!;
    const runAgent = services.run.bind(services);
    let framesAtResult: number | undefined;
    services.run = (agent, done) => {
      if (agent.operation !== 'stop' || !host.diskRefuses) return runAgent(agent, done);
      host.diskRefuses = false;
      return runAgent(agent, (result) =>
        world.queue.after(5000, () => {
          framesAtResult = framesSent();
          done(result);
        }),
      );
    };
    run.run(60_000);
    expect([world.checkers.findings, framesAtResult, where().length]).toEqual([[], 0, 1]);
  });
});
