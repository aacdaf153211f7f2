import { parseBoolean, parseDurationMs, parseSecretReference } from '@holdfast/model';
import type { MetadataFailure } from './agent-failure.ts';
import type { AgentMetadata, AgentParameter } from './agent-metadata.ts';
import { parseAgentMetadata } from './parse-agent-metadata.ts';

/** A node's description of an installed agent. See `AgentDescription` in the protocol package. */
export interface DescribedAgent {
  readonly agent: string;
  readonly metadata: string | null;
  readonly reads: readonly string[];
}

/** An agent whose metadata was parsed successfully. */
export interface KnownAgent {
  readonly metadata: AgentMetadata;
  /** Names that the agent's code reads, whether or not its metadata documents them. */
  readonly reads: ReadonlySet<string>;
  /** Whether the declared types are reliable. False if one of the agent's own defaults does not match its type. */
  readonly typed: boolean;
}

/** Agents by name (`ocf:heartbeat:IPaddr2`). The value is undefined if the metadata is missing or invalid. */
export type KnownAgents = ReadonlyMap<string, KnownAgent | undefined>;

/** Parses the agent descriptions that nodes report. */
export function knownAgents(described: readonly DescribedAgent[]): KnownAgents {
  return new Map(described.map((each) => [each.agent, knownAgent(each)]));
}

function knownAgent({ metadata: xml, reads }: DescribedAgent): KnownAgent | undefined {
  const read = xml === null ? undefined : parseAgentMetadata(xml);
  if (!read?.ok) return undefined;
  const { metadata } = read;
  const typed = metadata.parameters.every(
    (each) => !each.default || parameterProblem(each, each.default) === undefined,
  );
  return { metadata, reads: new Set(reads), typed };
}

/** Returns the warning for resources that cannot be checked because their agent's metadata cannot be read. */
export function unreadableAgentWarning(
  users: string,
  { agent, node, problem, cannotRun }: MetadataFailure & { readonly agent: string; readonly node: string },
): string {
  const what = cannotRun ? `agent ${agent} cannot run` : `the metadata of ${agent} cannot be read`;
  return `${users}: ${what} on ${node}, so the parameters were not checked: ${problem}`;
}

/** Returns why a value does not match a parameter's type, or undefined if it does or the type is not checked. */
export function parameterProblem(parameter: AgentParameter, value: string): string | undefined {
  // The value behind a reference is known only on the node that runs the agent.
  if (parseSecretReference(value)) return undefined;
  const { options, shortText, longText } = parameter;
  const text = value.trim();
  const problem = typeProblem(parameter.type, text, options);
  // Accept any value that the description mentions, such as `safe` for the boolean `force_unmount`.
  const described = `${shortText} ${longText}`.split(/[^\w./:-]+/);
  return problem === undefined || described.includes(text) ? undefined : problem;
}

function typeProblem(type: string, text: string, options: readonly string[]): string | undefined {
  switch (type) {
    case 'boolean':
      return parseBoolean(text) === undefined ? 'is not a boolean (true or false)' : undefined;
    case 'integer':
      // Check only the first digit, because agents accept lists, ranges and units as integers: `80,443`, `10s`.
      return /^[+-]?\d/.test(text) ? undefined : 'is not a number';
    case 'second':
    case 'time':
    case 'duration':
      return /^\d+\.\d+$/.test(text) || parseDurationMs(text) !== undefined ? undefined : 'is not a duration';
    case 'select':
      return options.length === 0 || options.some((each) => each.toLowerCase() === text.toLowerCase())
        ? undefined
        : `is not one of ${options.join(', ')}`;
    default:
      return undefined;
  }
}

/** Returns the names of the parameters that the agents mark `private`. */
export function privateParameterNames(descriptions: Parameters<typeof knownAgents>[0]): string[] {
  return [...knownAgents(descriptions).values()].flatMap((agent) =>
    (agent?.metadata.parameters ?? []).flatMap((each) => (each.private ? each.name : [])),
  );
}
