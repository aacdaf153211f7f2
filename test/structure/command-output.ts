import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { bootCluster, configure, InMemoryWorld } from '@holdfast/in-memory-cluster';
import { FakeControlServer } from '../../packages/programs/cli/test/fake-control-server.ts';
import { runById } from '../../packages/programs/cli/test/run-by-id.ts';
import { type GuideStep, OMITTED, readGuide, stepsOf } from '../harness/guide-steps.ts';

/**
 * The commands whose output the reference takes from a page, as the beginning of their line there. List only steps
 * that a test in test/cluster runs and compares.
 */
const TRANSCRIBED: Readonly<Record<string, readonly string[]>> = {
  'operations.md': [
    'status',
    'cluster check',
    'node standby m2 --dry-run',
    'node standby m2 --wait',
    'node online',
  ],
  'first-cluster.md': ['cluster init', 'cluster remove', 'configure load', 'configure delete'],
  'postgresql.md': ['db create', 'db settings', 'db rotate', 'db psql', 'db remove'],
  'postgresql-backups.md': ['db backup --repository'],
  'databases.md': ['db status', 'db switchover'],
  'drills.md': ['drill service --address 192.0.2.10:80 --dry-run'],
  'runbooks/service-does-not-start.md': [
    'resource why',
    'resource cleanup',
    'history incident',
    'history incident i',
  ],
  'runbooks/node-cannot-be-fenced.md': ['node fence', 'node confirm'],
  'runbooks/no-quorum.md': ['cluster recover'],
  'runbooks/replace-host.md': ['cluster token', 'cluster join', 'cluster stop', 'cluster check --fence'],
  'runbooks/renumber-host.md': ['resource stop', 'resource start', 'node address'],
};

/** The commands that are run against the state of an in-memory cluster, with their arguments. */
const RUN: Readonly<Record<string, readonly string[]>> = {
  'resource list': [],
  'node list': [],
  'configure show': ['address', 'web', 'site'],
};

const CONFIGURATION = `primitive power stonith:fence_test meta provides=power params pcmk_host_list="m1 m2 m3"
primitive address ocf:holdfast:vip params ip=192.0.2.10 op monitor interval=10s
primitive web systemd:nginx op monitor interval=10s
group site address web`;

const keepalivedConf = (priority: number) => `vrrp_instance web {
  interface eth0
  virtual_router_id 51
  priority ${priority}
  virtual_ipaddress {
    192.0.2.10/24
  }
}
`;

/** Returns runs of the common commands with their real output, for the command reference. */
export async function commandRuns(): Promise<GuideStep[]> {
  return [...transcribedRuns(), agentTestRun(), ...(await inMemoryRuns()), await importRun()];
}

/** Runs a command, and returns the lines of its output. */
async function outputOf(name: string, args: readonly string[]): Promise<string[]> {
  const { out, err, code } = await runById(name.replace(' ', ':'), args);
  if (code !== 0 || err !== '') throw new Error(`"holdfast ${name}" failed: ${err}`);
  return stripVTControlCharacters(out).trimEnd().split('\n');
}

function transcribedRuns(): GuideStep[] {
  return Object.entries(TRANSCRIBED).flatMap(([page, beginnings]) => {
    const steps = stepsOf(readGuide(page));
    return beginnings.map((words) => {
      const step = steps.find(({ command }) => command.startsWith(`holdfast ${words}`));
      if (!step?.shown.length) throw new Error(`${page} shows no output of "holdfast ${words}"`);
      return step;
    });
  });
}

/** Returns the first and the last checks of the shell tutorial, whose output is in a block of its own. */
function agentTestRun(): GuideStep {
  const section = readGuide('writing-agents-shell.md', '2. Test the agent');
  const [, command, output] = /^(holdfast agent test .*)\n```\n\n```text\n([^`]*)\n```/m.exec(section) ?? [];
  if (!command || !output) throw new Error('the shell tutorial shows no output of "holdfast agent test"');
  const lines = output.split('\n');
  return { node: 'm1', command, shown: [...lines.slice(0, 2), OMITTED, ...lines.slice(-4)] };
}

async function importRun(): Promise<GuideStep> {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-reference-'));
  const argumentsIn = (folder: string) => [
    `m1=${folder}m1.conf`,
    `m2=${folder}m2.conf`,
    '--out',
    `${folder}moved`,
  ];
  try {
    writeFileSync(join(directory, 'm1.conf'), keepalivedConf(101));
    writeFileSync(join(directory, 'm2.conf'), keepalivedConf(100));
    const lines = await outputOf('import keepalived', argumentsIn(`${directory}/`));
    return {
      node: 'm1',
      command: ['holdfast import keepalived', ...argumentsIn('')].join(' '),
      shown: lines.map((line) => line.replaceAll(`${directory}/`, '')),
    };
  } finally {
    rmSync(directory, { recursive: true });
  }
}

async function inMemoryRuns(): Promise<GuideStep[]> {
  const server = serverOfCluster();
  await server.listen();
  try {
    const runs: GuideStep[] = [];
    for (const [name, args] of Object.entries(RUN)) {
      const shown = await outputOf(name, [...args, '--socket', server.socket]);
      runs.push({ node: 'm1', command: ['holdfast', name, ...args].join(' '), shown });
    }
    return runs;
  } finally {
    await server.close();
  }
}

/** Returns a control server that reports the status and the configuration of a settled cluster. */
function serverOfCluster(): FakeControlServer {
  const world = new InMemoryWorld();
  bootCluster(world, ['m1', 'm2', 'm3']);
  configure(world, CONFIGURATION);
  world.run(10_000);
  const leader = world.leader()?.node;
  const [status, configuration] = [leader?.status(), leader?.configuration()];
  if (!status || !configuration) throw new Error('the cluster has no leader');
  // In-memory hosts have no IP addresses.
  const nodes = status.nodes.map((node, index) => ({ ...node, addresses: [`192.0.2.${index + 1}:7420`] }));
  const server = new FakeControlServer();
  server.state = configuration;
  server.alter = () => ({ ...status, nodes });
  return server;
}
