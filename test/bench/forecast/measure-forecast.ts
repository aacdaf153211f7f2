// Measures how long the node loss forecast of a large cluster takes, with one request per node to the daemon's policy
// thread, and how long each request blocks the event loop. Needs neither root nor Pacemaker. Usage:
//   node --conditions=source test/bench/forecast/measure-forecast.ts
//        [--members N] [--resources N] [--questions N]
import { parseArgs } from 'node:util';
import { parseCib } from '@holdfast/formats';
import type { ClusterInformation, NodeState } from '@holdfast/model';
import { PolicyThread } from '../../../packages/programs/daemon/src/policy/policy-thread.ts';
import { generateCib } from '../scheduler/generator/generate-cib.ts';

const { values: flags } = parseArgs({
  options: {
    members: { type: 'string', default: '32' },
    resources: { type: 'string', default: '1000' },
    questions: { type: 'string' },
  },
});

/** Generates an idle cluster. It consists of plain objects, as the reports of real nodes do. */
function steadyCluster(): ClusterInformation {
  const cib = generateCib(Number(flags.members), Number(flags.resources), 'steady');
  return JSON.parse(JSON.stringify(parseCib(Buffer.from(cib))));
}

/** Returns the state that the leader simulates for a node that is lost and fenced. */
const asFenced = ({ id, name }: NodeState): NodeState => ({
  id,
  name,
  inCcm: 'false',
  crmd: 'offline',
  join: 'down',
  expected: 'down',
  transientAttributes: [],
  resources: [],
  hasHistory: false,
});

let answered: () => void = () => undefined;
const thread = new PolicyThread({
  entry: new URL('../../../packages/programs/daemon/src/policy/policy-worker.ts', import.meta.url),
  timeoutMs: 600_000,
  memoryMb: 512,
  logger: { log: ({ message }) => console.log(message) },
  onDone: () => answered(),
  onForecast: () => answered(),
  onInputPacked: () => undefined,
  privateNames: async () => [],
});

/** Returns the total time until the response, and how long sending the request blocked the event loop. */
async function time(sendRequest: () => void): Promise<{ readonly wholeMs: number; readonly mainMs: number }> {
  const answer = new Promise<void>((resolve) => {
    answered = resolve;
  });
  const beganMs = performance.now();
  sendRequest();
  const mainMs = performance.now() - beganMs;
  await answer;
  return { wholeMs: performance.now() - beganMs, mainMs };
}

const cluster = steadyCluster();
const { nodes } = cluster.status;
try {
  const transition = await time(() => thread.compute(1, cluster));
  console.log(
    `first plan: ${transition.wholeMs.toFixed(0)} ms, main loop ${transition.mainMs.toFixed(1)} ms`,
  );
  const used = process.cpuUsage();
  const pieces: number[] = [];
  let wholeMs = 0;
  const members = nodes.slice(0, Number(flags.questions ?? nodes.length));
  for (const [at, member] of members.entries()) {
    const status = {
      ...cluster.status,
      nodes: nodes.map((node) => (node === member ? asFenced(node) : node)),
    };
    const question = await time(() => thread.computeForecast(at + 2, { ...cluster, status }, member.name));
    pieces.push(question.mainMs);
    wholeMs += question.wholeMs;
  }
  const { user, system } = process.cpuUsage(used);
  const median = pieces.sort((a, b) => a - b)[Math.floor(pieces.length / 2)] ?? 0;
  const cpu = ((user + system) / 1e6).toFixed(1);
  console.log(`${members.length} questions: ${(wholeMs / 1000).toFixed(1)} s, ${cpu} s of processor time`);
  console.log(`main loop for each: median ${median.toFixed(1)} ms, most ${pieces.at(-1)?.toFixed(1)} ms`);
  console.log(`memory of the process: ${(process.resourceUsage().maxRSS / 1024).toFixed(0)} MiB at most`);
} finally {
  await thread.stop();
}
