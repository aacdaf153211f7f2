/**
 * Measures how long each query keeps the leader's main thread from sending heartbeats, in CPU time.
 *
 *   node --conditions=source test/bench/large-cluster/measure-blocks.ts [--resources 2000] [PATTERN]
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { startDevCluster } from '../../../packages/programs/lab/src/dev-cluster.ts';
import { clientOf } from '../../../packages/programs/lab/src/dev-faults.ts';
import { HOLDFAST, ROOT } from '../../harness/paths.ts';
import { pause } from '../../harness/timing.ts';

const { values, positionals } = parseArgs({
  options: { resources: { type: 'string', default: '2000' } },
  allowPositionals: true,
});
const RUNS = 3;
const ROUTES = ['status', 'configuration', 'state', 'explain', 'transition', 'audit', 'metrics'];
const QUERIES = [
  ...ROUTES.map((route) => `curl -sf --unix-socket "$HOLDFAST_SOCKET" http://holdfast/v1/${route}`),
  'curl -sf --unix-socket "$HOLDFAST_SOCKET" http://holdfast/v1/preview -d {}',
  'holdfast history',
  'holdfast cluster check',
  'holdfast node standby n2 --dry-run',
  'holdfast resource meta r1 set note $RANDOM',
  'cibadmin -Q',
  'cibadmin -Q -o nodes',
  `cibadmin -Q --xpath "//primitive[@id='r1']"`,
  'crm_verify -L',
  'crm_mon -1 -r',
  'crm_mon --output-as=xml',
  'crm_resource --list',
  'crm_resource --locate -r r1',
  'crm_resource --query-xml -r r1',
  'crm_resource --why',
  'crm_resource -r r1 --meta -p note -v $RANDOM',
  'crm_attribute -n note -v $RANDOM',
  'crm_attribute -N n1 -l reboot -n note -v $RANDOM',
  'crm_failcount -G -r r1 -N n1',
  'crm_node -l',
  'crm_ticket -l',
  'crmadmin -N',
  'stonith_admin --history n1',
  'corosync-quorumtool -s',
].filter((each) => each.includes(positionals[0] ?? ''));

const directory = mkdtempSync(join(tmpdir(), 'holdfast-blocks-'));
const { record, supervisor, stop } = await startDevCluster({ root: ROOT, directory, nodes: 2, httpPort: 0 });
try {
  const { leader } = await clientOf(record.members[0]!).status();
  const node = record.members.find(({ name }) => name === leader)!;
  const client = clientOf(node);
  const { stateDir } = JSON.parse(readFileSync(node.configFile, 'utf8')) as { readonly stateDir: string };
  const PATH = [join(stateDir, 'commands'), join(HOLDFAST, '..'), process.env.PATH].join(':');
  const env = { ...process.env, PATH, HOLDFAST_SOCKET: node.socket };
  const run = (line: string) => promisify(execFile)('bash', ['-c', line], { env, maxBuffer: 2 ** 28 });
  const define = (_: unknown, at: number) =>
    `primitive r${at} ocf:holdfast:data-directory params directory=/srv/r${at} op monitor interval=1h`;
  const statements = Array.from({ length: Number(values.resources) }, define);
  const file = join(directory, 'large.crm');
  writeFileSync(
    file,
    [
      'property enable-startup-probes=false stop-all-resources=true stonith-enabled=false',
      ...statements,
    ].join('\n'),
  );
  await run(`holdfast configure load ${file} --yes && holdfast status --wait idle`);
  const usedMs = () =>
    Number(readFileSync(`/proc/${supervisor.pidOf(node.name)}/schedstat`, 'utf8').split(' ')[0]) / 1e6;

  /** Returns the most CPU time that the main thread uses without answering a trivial request. */
  const longestBlockMs = async (line: string): Promise<number> => {
    let [isRunning, longestMs] = [true, 0];
    const query = run(`${line} > /dev/null`)
      .catch((error: { stderr: string }) => console.log(`  ${line}: ${error.stderr.trim().slice(0, 100)}`))
      .finally(() => {
        isRunning = false;
      });
    while (isRunning) {
      const beforeMs = usedMs();
      await client.daemon();
      longestMs = Math.max(longestMs, usedMs() - beforeMs);
    }
    await query;
    return longestMs;
  };
  console.log(`Longest block with ${values.resources} resources, as the median of ${RUNS} runs`);
  for (const line of QUERIES) {
    const blocksMs: number[] = [];
    for (let round = 0; round < RUNS; round++)
      blocksMs.push(await pause(200).then(() => longestBlockMs(line)));
    const medianMs = blocksMs.sort((one, other) => one - other)[RUNS >> 1] ?? 0;
    console.log(`${medianMs.toFixed(0).padStart(5)} ms  ${line.replace(/^curl.*holdfast\//, '/')}`);
  }
} finally {
  await stop();
  rmSync(directory, { recursive: true, force: true });
}
