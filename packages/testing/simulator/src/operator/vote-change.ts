import type { MemberVoteAnswer } from '@holdfast/protocol';
import type { AdviceChecker } from '../checkers/l8-advice.ts';
import { ORIGIN, sendRequest } from './commands.ts';
import { FAULTS } from './faults.ts';
import { recover } from './recovery.ts';
import { type Script, spawn, waitFor } from './script.ts';
import type { Site } from './site.ts';

/** The attempts span 24 detection timeouts, because a link that has failed counts as healthy only after about 12. */
const ATTEMPTS = 120;
const FAULT_MS = 900_000;

/** Runs `holdfast node vote`, and checks that its success is true. Returns whether it succeeded. */
function* setVote(site: Site, node: string, voter: boolean): Script<boolean> {
  site.world.note(`operator: node vote ${node} ${voter ? 'on' : 'off'}`);
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const response = yield* sendRequest(site, { kind: 'memberVote', node, voter, origin: ORIGIN });
    if (response?.ok === false && response.error.code === 'CONFIG_UNSUPPORTED') return false;
    const answer = response?.ok ? (response.value as MemberVoteAnswer) : undefined;
    if (answer?.state === 'done') {
      const text = `the vote of ${node} is reported as changed, but the voters are ${answer.voters.join()}`;
      site.world.checkers.expect(answer.voters.includes(node) === voter, 'S3-votes', text);
      return true;
    }
    yield site.slowestDetectionMs / 5;
  }
  return false;
}

/** An episode in which the operator takes up to two votes while a fault strikes, and later gives them back. */
export function* changeVotes(site: Site, advice: AdviceChecker): Script {
  const { random, hosts, world } = site;
  const nodes = [
    ...new Set([random.pick([site.leader() ?? random.pick(hosts), random.pick(hosts)]), random.pick(hosts)]),
  ];
  for (const node of nodes) site.mayLackVote.add(node);
  const changes = nodes.map((node) => spawn(world.queue, takeVote(site, node)));
  yield random.pick([0, 5, 30, 200, 3000]);
  const name = random.pick(['link cut', 'power loss', 'daemon crash', 'daemon pause'] as const);
  const host = random.pick(hosts);
  world.note(`fault: ${name} at ${host}`);
  for (const { isDone } of [spawn(world.queue, FAULTS[name](site, host)), ...changes])
    yield* waitFor(isDone, FAULT_MS);
  yield* recover(site, advice);
  for (const node of nodes)
    if (!(yield* setVote(site, node, true)))
      world.checkers.report('L1-settles', `${node} did not regain its vote`);
  site.mayLackVote.clear();
  yield* recover(site, advice);
}

function* takeVote(site: Site, node: string): Script {
  yield* setVote(site, node, false);
}
