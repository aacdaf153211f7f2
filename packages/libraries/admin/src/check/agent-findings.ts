import type { AgentsReport } from '@holdfast/client';
import { checkAgents, knownAgents, suggestAgent, unreadableAgentWarning } from '@holdfast/formats';
import {
  type Configuration,
  EMPTY_CONFIGURATION,
  type ErrorFinding,
  type Finding,
  HoldfastError,
  namedAgents,
} from '@holdfast/model';
import type { AgentSource } from '../configuration/installed-agents.ts';
import { shortStopTimeouts } from './stop-timeouts.ts';

/** Problems found by checking a configuration against the metadata of its agents. */
export interface AgentFindings {
  /** Problems that block a change unless it is forced. */
  readonly errors: readonly ErrorFinding[];
  readonly warnings: readonly string[];
}

/**
 * Checks a configuration against the metadata of its agents, on whichever node they are installed. Omits findings that
 * `before` already had, and queries only the agents of changed resources.
 * @throws HoldfastError NOT_CONNECTED, TIMEOUT
 */
export async function agentFindings(
  client: AgentSource,
  configuration: Configuration,
  before: Configuration = EMPTY_CONFIGURATION,
): Promise<AgentFindings> {
  const { errors, warnings } = await metadataFindings(client, configuration, before);
  const short = await shortStopTimeouts(configuration, changedPart(configuration, before).resources);
  const old = short.length > 0 ? await shortStopTimeouts(before, before.resources) : [];
  const added = short.filter(({ problem }) => !old.some((each) => each.problem === problem));
  return { errors: [...errors, ...added], warnings };
}

async function metadataFindings(
  client: AgentSource,
  configuration: Configuration,
  before: Configuration,
): Promise<AgentFindings> {
  const users = namedAgents(changedPart(configuration, before));
  const names = [...users.keys()];
  if (names.length === 0) return { errors: [], warnings: [] };
  const report = await fetchAgentsReport(client, names);
  if (report === undefined) return { errors: [], warnings: [] };
  if (report === 'late') return { errors: [], warnings: [NOT_CHECKED] };
  const known = knownAgents(report.descriptions ?? []);
  const old = new Set(checkAgents(before, known).map(({ problem }) => problem));
  const found = checkAgents(configuration, known).filter(({ problem }) => !old.has(problem));
  const missing = missingAgents(report, configuration, before);
  const { error: errors = [], warning: warnings = [] } = Object.groupBy(
    [...missing, ...found],
    ({ level }) => level,
  );
  // The refusal of an agent that no node can execute already gives the cause.
  const refused = missing.flatMap(({ level, agent }) => (level === 'error' ? agent : []));
  const unchecked = (report.unreadable ?? [])
    .filter(({ agent }) => !refused.includes(agent))
    .map((each) => unreadableAgentWarning(`${users.get(each.agent)}`, each));
  return { errors, warnings: [...unchecked, ...warnings.map(({ problem }) => problem)] };
}

const NOT_CHECKED = 'timed out reading agent metadata; parameters were not validated';

async function fetchAgentsReport(
  client: AgentSource,
  names: readonly string[],
): Promise<AgentsReport | 'late' | undefined> {
  try {
    return await client.describeAgents(names);
  } catch (error) {
    // A CIB file has no agents.
    if (error instanceof HoldfastError && error.code === 'NEEDS_CLUSTER') return undefined;
    if (error instanceof HoldfastError && error.code === 'TIMEOUT') return 'late';
    throw error;
  }
}

/** Keeps only the resources and templates that differ from `before`, compared by object identity. */
function changedPart(configuration: Configuration, before: Configuration): Configuration {
  const old = new Set<unknown>([...before.resources, ...before.templates]);
  return {
    ...configuration,
    resources: configuration.resources.filter((each) => !old.has(each)),
    templates:
      configuration.resources === before.resources
        ? configuration.templates.filter((each) => !old.has(each))
        : configuration.templates,
  };
}

interface Missing extends Finding {
  readonly agent: string;
}

/** Reports missing agents. A missing unit or init script is only a warning: it may be installed later. */
function missingAgents(report: AgentsReport, configuration: Configuration, before: Configuration): Missing[] {
  const { node, descriptions, unheard = [], installed = [], unreadable = [] } = report;
  const users = namedAgents(configuration);
  const old = namedAgents(before);
  const described = new Set(descriptions?.map(({ agent }) => agent));
  return report.missing
    .filter((name) => !old.has(name) && !described.has(name))
    .map((name): Missing => {
      const id = `${users.get(name)}`;
      const user = { agent: name, id, entity: `resource/${id}` } as const;
      const about = `${id}: agent ${name} is not installed`;
      if (!/^(ocf|stonith):/.test(name)) return { ...user, level: 'warning', problem: `${about} on ${node}` };
      const cause = unreadable.find(({ agent }) => agent === name)?.problem;
      const suggestion = suggestAgent(name, installed);
      const hint = cause ? `: ${cause}` : suggestion === undefined ? '' : `, did you mean ${suggestion}?`;
      if (unheard.length === 0) return { ...user, level: 'error', problem: `${about} on any node${hint}` };
      return {
        ...user,
        level: 'warning',
        problem: `${about} on ${node}, and ${unheard.join(', ')} did not respond${hint}`,
      };
    });
}
