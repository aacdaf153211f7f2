import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { InstalledAgent } from './installed-agents.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

/** The reasons why the tests do not run an agent, by name pattern. The first match applies. */
const REASONS: readonly (readonly [RegExp, string])[] = [
  [/^(aliyun|aws|azure|gcp|oci|openstack|powervs)/, 'needs a cloud account'],
  [/^(db2|eDir88|ICP|jira|ora|SAP|sybase|vmware|WAS)/, 'needs commercial software'],
  [/^(clvm|Evms|jboss|minio|mysql-proxy|pingd|pound|rkt|vdo)/, 'its program is not packaged by Debian'],
  [
    /^(AudibleAlarm|HealthSMART|LinuxSCSI|ServeRAID|mpathpersist|scsi2reservation|sg_persist|storage-mon)/,
    'needs a dedicated disk or a speaker',
  ],
  [
    /^(iSCSI|iscsi|nvmet|AoE|ZFS|LVM|mdraid|Raid1|ManageRAID|crypt|sfex|CTDB|o2cb|nfs)/,
    'needs kernel modules and storage that the test hosts lack',
  ],
  [/^(docker|podman|lx|ManageVE|VirtualDomain|Xen)/, 'needs a host that runs containers or virtual machines'],
  [/^controld$/, 'use ocf:holdfast:dlm instead'],
  [/^remote$/, 'use a non-voting node instead'],
];
const OTHERWISE = 'the tests do not install its program';

/** Generates the content of `docs/installed-agents.md`. */
export function agentTable(agents: readonly InstalledAgent[], versions: string): string {
  const tested = testedAgents();
  const rows = agents.map((agent) => {
    const [, type = ''] = agent.name.split(':');
    const reason = REASONS.find(([pattern]) => pattern.test(type))?.[1] ?? OTHERWISE;
    const cells = [
      `\`${agent.name}\``,
      agent.metadata ? String(agent.metadata.parameters.length) : 'unreadable',
      list(agent.programs),
      list(agent.clusterCommands),
      tested.has(agent.name) ? 'yes' : `no: ${reason}`,
    ];
    return `| ${cells.join(' | ')} |`;
  });
  const readable = agents.filter(({ metadata }) => metadata).length;
  const run = agents.filter(({ name }) => tested.has(name)).length;
  return `# Debian resource agents

A test generates this table of the ${agents.length} resource agents that Debian installs with
${versions}.
Holdfast can read the metadata of ${readable} of them. The [cluster tests](../test/cluster/README.md) and the
[kernel tests](../test/kernel/README.md) run ${run}; the others are untested.

The **programs** column lists the programs that an agent looks for, some of them only with certain parameters.
Holdfast provides the [**cluster commands**](agents.md#commands-that-agents-call).

| agent | parameters | programs | cluster commands | tested |
| --- | --- | --- | --- | --- |
${rows.join('\n')}
`;
}

function list(names: readonly string[]): string {
  return names.join(', ') || '-';
}

/** Returns the agents that the cluster tests use, and those of the examples that the kernel tests load. */
function testedAgents(): Set<string> {
  const read = (directory: string) =>
    readdirSync(join(ROOT, directory), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts'))
      .map((file) => readFileSync(join(ROOT, directory, file), 'utf8'));
  const examples = [
    ...read('test/kernel')
      .join()
      .matchAll(/exampleConfiguration\('([\w-]+)'/g),
  ].map(([, name]) => readFileSync(join(ROOT, `examples/${name}/cluster.crm`), 'utf8'));
  const texts = [...read('test/cluster'), ...examples];
  return new Set(
    texts.flatMap((text) =>
      [...text.matchAll(/\bocf:((?:heartbeat|pacemaker):[\w-]+)/g)].map(([, name = '']) => name),
    ),
  );
}
