import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type AgentMetadata, parseAgentMetadata } from '../../../packages/shared/formats/src/index.ts';

const OCF_ROOT = '/usr/lib/ocf';
const DIRECTORY = join(OCF_ROOT, 'resource.d');
/** Shell libraries that agents source. An agent needs every program that its libraries check for. */
const LIBRARIES = [
  'mysql-common.sh',
  'apache-conf.sh',
  'http-mon.sh',
  'nfsserver-redhat.sh',
  'ora-common.sh',
];

/** The Pacemaker commands that agents call, whether or not Holdfast implements them. */
const COMMAND_NAMES =
  'attrd_updater|cibadmin|crm_attribute|crm_failcount|crm_master|crm_mon|crm_node|crm_resource|crm_simulate|' +
  'crm_standby|crm_ticket|stonith_admin';
const SBIN = '(?:/usr/sbin|\\$HA_SBIN_DIR|\\$\\{HA_SBIN_DIR\\})/';
const CLUSTER_COMMAND = new RegExp(`(?<![\\w/.-])(?:${SBIN})?(${COMMAND_NAMES})(?![\\w.-])`, 'g');
/** Functions of the OCF shell library, each with the cluster command that it calls. */
const WRAPPERS: Readonly<Record<string, string>> = {
  ocf_promotion_score: 'crm_attribute',
  crm_mon_no_validation: 'crm_mon',
};

/** A resource agent that is installed on this host. */
export interface InstalledAgent {
  /** The provider and type, as in `heartbeat:redis`. */
  readonly name: string;
  /** Undefined if the metadata cannot be read. */
  readonly metadata: AgentMetadata | undefined;
  /** The cluster commands that the agent calls. */
  readonly clusterCommands: readonly string[];
  /** The programs without which the agent reports "not installed". Some depend on its parameters. */
  readonly programs: readonly string[];
}

/**
 * Returns the agents of the `heartbeat` and `pacemaker` providers that these Debian packages install, sorted by name.
 * Other packages, such as booth-pacemaker, add agents to the same directories on some hosts.
 */
export function installedAgents(packages: readonly string[]): InstalledAgent[] {
  const files = new Set(execFileSync('dpkg-query', ['-L', ...packages], { encoding: 'utf8' }).split('\n'));
  return ['heartbeat', 'pacemaker'].flatMap((provider) =>
    readdirSync(join(DIRECTORY, provider))
      .filter((type) => !type.startsWith('.') && files.has(join(DIRECTORY, provider, type)))
      .sort((a, b) => a.localeCompare(b, 'en'))
      .map((type) => readAgent(provider, type)),
  );
}

function readAgent(provider: string, type: string): InstalledAgent {
  const path = join(DIRECTORY, provider, type);
  const source = withoutComments(readFileSync(path, 'latin1'));
  const libraries = LIBRARIES.filter((name) => source.includes(name));
  const texts = [
    source,
    ...libraries.map((name) => withoutComments(readFileSync(libraryPath(name), 'latin1'))),
  ];
  const text = texts.join('\n');
  const metadata = metadataOf(path);
  return {
    name: `${provider}:${type}`,
    metadata,
    clusterCommands: clusterCommandsIn(text),
    programs: programsIn(text, metadata),
  };
}

function libraryPath(name: string): string {
  return join(OCF_ROOT, 'lib/heartbeat', name);
}

function withoutComments(text: string): string {
  return text.replace(/^\s*#.*$/gm, '');
}

/** Reads an agent's metadata in an empty network namespace, because some agents contact cloud services. */
function metadataOf(path: string): AgentMetadata | undefined {
  const env = { OCF_ROOT, PATH: '/usr/sbin:/usr/bin:/sbin:/bin', LC_ALL: 'C', HA_SBIN_DIR: '/usr/sbin' };
  try {
    const options = {
      env,
      timeout: 20_000,
      stdio: ['ignore', 'pipe', 'ignore'] as ['ignore', 'pipe', 'ignore'],
    };
    const parsed = parseAgentMetadata(
      execFileSync('unshare', ['--net', path, 'meta-data'], { ...options, encoding: 'utf8' }),
    );
    return parsed.ok ? parsed.metadata : undefined;
  } catch {
    return undefined;
  }
}

function clusterCommandsIn(text: string): string[] {
  const wrapped = Object.entries(WRAPPERS).flatMap(([name, command]) =>
    text.includes(name) ? [command] : [],
  );
  const called = [...text.matchAll(CLUSTER_COMMAND)].map(([, name = '']) => name);
  return [...new Set([...wrapped, ...called])].sort();
}

/** Matches the names of parameters that specify a program to run. */
const PROGRAM_PARAMETER = /^(.*bin|.*binary|.*binpath|.*cli|.*ctl|httpd|psql)$/;

/** Returns the programs that an agent checks for or that its parameter defaults name. */
function programsIn(text: string, metadata: AgentMetadata | undefined): string[] {
  const binaries = readFileSync(libraryPath('ocf-binaries'), 'utf8');
  const words = [...text.matchAll(/\b(?:check_binary|have_binary)\s+"?(\$?\{?[\w/.-]+\}?)"?/g)];
  const checked = words.map(([, word = '']) => resolved(word, { text, binaries, metadata }));
  const required = /^OCF_REQUIRED_BINARIES="?([\w .-]+)"?$/m.exec(text)?.[1]?.split(' ') ?? [];
  const named = (metadata?.parameters ?? []).filter(({ name }) => PROGRAM_PARAMETER.test(name));
  const programs = [...checked, ...required, ...named.map((each) => each.default ?? '')];
  const names = programs.map((program) => basename(program.split(' ')[0] ?? ''));
  return [...new Set(names)].filter((name) => name !== 'detect' && /^[\w.+-]{2,}$/.test(name)).sort();
}

interface Scope {
  readonly text: string;
  readonly binaries: string;
  readonly metadata: AgentMetadata | undefined;
}

/** Resolves a shell token to a program name. Returns an empty string if it cannot be determined. */
function resolved(word: string, scope: Scope, depth = 0): string {
  const variable = /^\$\{?(\w+)\}?$/.exec(word)?.[1];
  if (variable === undefined || depth > 2) return /[$`(]/.test(word) ? '' : word;
  const { text, binaries, metadata } = scope;
  const parameter = /^OCF_RESKEY_(\w+)$/.exec(variable)?.[1];
  if (parameter) return metadata?.parameters.find(({ name }) => name === parameter)?.default ?? '';
  const assigned = new RegExp(`^\\s*(?:: \\$\\{)?${variable}:?="?([^"\\n]*?)"?\\}?"?$`, 'm');
  return resolved(assigned.exec(text)?.[1] ?? assigned.exec(binaries)?.[1] ?? '', scope, depth + 1);
}
