import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { InstalledAgent } from './installed-agents.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const LOADED_EXAMPLE = /(?:exampleFor\([\w.]+, '|exampleConfiguration\('|loadExample\('|`example )([\w-]+)/g;

/** The reasons why the tests do not run an agent, by name pattern. The first match applies. */
const REASONS: readonly (readonly [RegExp, string])[] = [
  [/^(aliyun|aws|azure|gcp|oci|openstack|powervs)/, 'need a cloud account'],
  [/^(db2|eDir88|ICP|jira|ora|SAP|sybase|vmware|WAS)/, 'need commercial software'],
  [/^(clvm|Evms|jboss|minio|mysql-proxy|pingd|pound|rkt|vdo)/, 'programs that Debian does not package'],
  [
    /^(AudibleAlarm|HealthSMART|LinuxSCSI|ServeRAID|mpathpersist|scsi2reservation|sg_persist|storage-mon)/,
    'need a dedicated disk or a speaker',
  ],
  [
    /^(iSCSI|iscsi|nvmet|AoE|ZFS|LVM|mdraid|Raid1|ManageRAID|crypt|sfex|CTDB|o2cb|nfs)/,
    'need other kernel modules and storage',
  ],
  [/^(docker|lx|ManageVE|Xen)/, 'other container engines and hypervisors'],
  [/^controld$/, 'replaced by ocf:holdfast:dlm'],
  [/^remote$/, 'replaced by non-voting nodes'],
];
const OTHERWISE = 'programs that the tests do not install';

/** The correction of `portblock` that the page gives, as a program for sed. */
export const PORTBLOCK_REPAIR = `s/"^DROP\${w}\${1}/"^DROP\${w}\\\\(\${1}\\\\|$([ $1 = tcp ] \\&\\& echo 6 || echo 17)\\\\)/`;

/** Generates the content of `docs/reference/installed-agents.md`. */
export function agentTable(agents: readonly InstalledAgent[], versions: string): string {
  const tested = testedAgents();
  const run = agents.filter(({ name }) => tested.has(name));
  const untested = [...REASONS.map(([, reason]) => reason), OTHERWISE].map((reason) => {
    const group = agents.filter(({ name }) => !tested.has(name) && reasonFor(name) === reason);
    return group.length === 0 ? '' : `\n## Untested: ${reason}\n\n${group.map(entry).join('')}`;
  });
  const readable = agents.filter(({ metadata }) => metadata).length;
  return `# Debian resource agents

A test generates this list of the ${agents.length} resource agents that Debian installs with
${versions}.
Holdfast can read the metadata of ${readable} of them, and \`holdfast agent show\` prints their parameters.

Each entry names the programs that the agent looks for, some of them only with certain parameters, and the
[cluster commands](agents.md#commands-that-agents-call) that it calls, which Holdfast provides.

## Known faults

\`heartbeat:portblock\` never removes its firewall rule, because it looks for \`tcp\` or \`udp\` where iptables 1.8.9 prints a number. With
\`action=unblock\` it reports success while the port stays blocked, so the usual iSCSI or NFS group is shown as running and serves no
client. The rule also stays after a stop. Pacemaker is affected too, and \`holdfast configure\` warns of it. Leave the agent out, or install a
corrected copy on every node and use it as \`ocf:local:portblock\`:

    mkdir -p /usr/lib/ocf/resource.d/local && cd /usr/lib/ocf/resource.d
    sed '${PORTBLOCK_REPAIR}' heartbeat/portblock > local/portblock
    chmod +x local/portblock

## Tested

The [cluster tests](../../test/cluster/README.md) and the [kernel tests](../../test/kernel/README.md)
run these ${run.length} agents.
\`dnsupdate\`, \`podman\` and \`VirtualDomain\` run only in the [soak tier](../../CONTRIBUTING.md#run-the-tests).

${run.map(entry).join('')}${untested.join('')}`;
}

function reasonFor(agent: string): string {
  const [, type = ''] = agent.split(':');
  return REASONS.find(([pattern]) => pattern.test(type))?.[1] ?? OTHERWISE;
}

function entry({ name, programs, clusterCommands }: InstalledAgent): string {
  const calls = clusterCommands.length > 0 ? `calls ${clusterCommands.join(', ')}` : '';
  const needs = [programs.join(', '), calls].filter(Boolean).join('; ');
  return `- \`${name}\`${needs && `: ${needs}`}\n`;
}

/** Returns the agents that the cluster tests use, and those of the examples that the tests load. */
function testedAgents(): Set<string> {
  const read = (directory: string) =>
    readdirSync(join(ROOT, directory), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts'))
      .map((file) => readFileSync(join(ROOT, directory, file), 'utf8'));
  const loaders = ['test/kernel', 'test/cluster/guests', 'test/cluster/network'].flatMap(read).join();
  const examples = [...loaders.matchAll(LOADED_EXAMPLE)].map(([, name]) =>
    readFileSync(join(ROOT, `examples/${name}/cluster.crm`), 'utf8'),
  );
  // An agent that is only written to a CIB file does not run.
  const texts = [...read('test/cluster'), ...examples].map((text) => text.replace(/pcs -f .*/g, ''));
  return new Set(
    texts.flatMap((text) =>
      [...text.matchAll(/\bocf:((?:heartbeat|pacemaker):[\w-]+)/g)].map(([, name = '']) => name),
    ),
  );
}
