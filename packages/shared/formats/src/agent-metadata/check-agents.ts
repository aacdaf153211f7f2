import {
  type AttributeBlock,
  type BlockById,
  type Configuration,
  type Entity,
  entityKey,
  type Finding,
  type Primitive,
  parseAddressList,
  parseBoolean,
  parseDurationMs,
  primitivesOf,
  RESOURCE_META,
  type Resource,
  resourceBlocks,
  type Template,
} from '@holdfast/model';
import { addressProblem, poolProblem } from '@holdfast/pool';
import { findInBlocks } from '../edit/edit-attributes.ts';
import type { AgentParameter } from './agent-metadata.ts';
import { checkTimeouts } from './check-timeouts.ts';
import { genericParameters, isGenericParameter, TARGET_ARGUMENTS } from './generic-parameters.ts';
import { type KnownAgent, type KnownAgents, parameterProblem } from './known-agent.ts';
import { type Named, suggestName } from './suggest-name.ts';
import { findDuplicates } from './unique-parameters.ts';

type Agent = Primitive | Template;
type ReportProblem = (level: Finding['level'], problem: string) => void;

interface ConfiguredParameter {
  readonly name: string;
  readonly value: string | undefined;
}

/**
 * Validates resources against their agents' metadata. Unknown parameters and operations, missing required parameters
 * and values of the wrong type are errors; timeouts below the recommendation are warnings. Metadata is often
 * incomplete, so an unlisted parameter is only a warning if the agent's code reads it. Agents that are not in
 * `known` are skipped.
 */
export function checkAgents(configuration: Configuration, known: KnownAgents): Finding[] {
  const findings: Finding[] = [];
  const templates = new Map(configuration.templates.map((each) => [each.id, each]));
  const blockById = resourceBlocks(configuration);
  const check = (entity: Entity, agent: Agent, outer: readonly AttributeBlock[]): void => {
    const template = agent.kind === 'primitive' ? templates.get(agent.template ?? '') : undefined;
    const named = template ?? agent;
    const found = known.get(agentName(named));
    if (!found) return;
    const report: ReportProblem = (level, problem) =>
      findings.push({ level, entity: entityKey(entity), id: agent.id, problem: `${agent.id}: ${problem}` });
    const own = parametersOf(agent.params, blockById);
    checkNames(own, named, found, report);
    if (agent.kind === 'primitive') {
      const all = [...own, ...parametersOf([...(template?.params ?? []), ...outer], blockById)];
      checkRequired(all, named, found, report);
      checkHoldfastAgent(agentName(named), all, report);
      if (agentName(named) === 'ocf:heartbeat:portblock') checkPortblock(all, report);
      if (agentName(named) === 'ocf:holdfast:pool-member') checkPoolName(all, configuration, report);
      checkTimeouts({ agent, template, defaults: configuration.operationDefaults }, found, report);
    }
    checkActions(agent, named, found, report);
  };
  for (const value of configuration.templates) check({ kind: 'template', value }, value, []);
  for (const value of configuration.resources)
    for (const each of primitivesOf(value)) {
      check({ kind: 'resource', value }, each, outerParams(value));
      const agent = templates.get(each.template ?? '') ?? each;
      if (isPromotable(value) && lacksPromotion(known.get(agentName(agent)))) {
        const problem = `${value.id}: ${agentName(agent)} cannot be promoted`;
        findings.push({
          level: 'error',
          entity: entityKey({ kind: 'resource', value }),
          id: value.id,
          problem,
        });
      }
    }
  return [...findings, ...findDuplicates(configuration, known)];
}

/**
 * Reports values that Holdfast's agents reject on every node. Metadata cannot express these rules, and applying such a
 * value would stop a running resource.
 */
function checkHoldfastAgent(
  agent: string,
  given: readonly ConfiguredParameter[],
  report: ReportProblem,
): void {
  if (agent === 'ocf:holdfast:addresses') checkAddressLists(given, report);
  // An empty value counts as unset.
  const values = new Map(given.flatMap(({ name, value }) => (value ? [[name, value] as const] : [])));
  // Skip parameters that have several values (through rules), because the effective one depends on the node.
  const names = new Set(given.map(({ name }) => name));
  const isPlain = names.size === given.length && !names.has(ANY_NAME);
  if (!agent.startsWith('ocf:holdfast:') || !isPlain) return;
  const isPool = agent === 'ocf:holdfast:pool' && values.has('ip') && values.has('port');
  const problem = isPool ? poolProblem((name) => values.get(name)) : addressProblem(values.get('ip'));
  if (problem !== undefined) report('error', problem);
}

/** Checks the list of every node, because one invalid entry would stop all addresses of a set. */
function checkAddressLists(given: readonly ConfiguredParameter[], report: ReportProblem): void {
  const nic = given.find(({ name, value }) => name === 'nic' && value)?.value;
  for (const { name, value } of given) {
    const list = name === 'addresses' && value ? parseAddressList(value, nic) : [];
    if ('problem' in list) report('error', list.problem);
  }
}

/** Warns of a fault that no monitor shows. The metadata does not tell an affected agent from a corrected one. */
function checkPortblock(given: readonly ConfiguredParameter[], report: ReportProblem): void {
  if (!given.some(({ name, value }) => name === 'action' && value === 'unblock')) return;
  report(
    'warning',
    "Debian 12's portblock does not remove its rule for action=unblock, and reports success while the port stays " +
      'blocked; test the port from a client, and see /usr/share/doc/holdfast/reference/installed-agents.md',
  );
}

/** Warns if a pool member names something that is not a pool, such as the pool's clone. It would get no traffic. */
function checkPoolName(
  given: readonly ConfiguredParameter[],
  { resources, templates }: Configuration,
  report: ReportProblem,
): void {
  const named = given.find(({ name }) => name === 'pool')?.value;
  if (!named) return;
  const templatesById = new Map(templates.map((each) => [each.id, each]));
  const pools = resources
    .flatMap(primitivesOf)
    .filter((each) => agentName(templatesById.get(each.template ?? '') ?? each) === 'ocf:holdfast:pool')
    .map(({ id }) => id);
  if (pools.includes(named)) return;
  const others = pools.length > 0 ? ` (existing pools: ${pools.join(', ')})` : '';
  report('warning', `parameter pool: there is no ocf:holdfast:pool named ${named}${others}`);
}

/** Returns the full agent name, such as `ocf:heartbeat:IPaddr2` or `stonith:fence_ipmilan`. */
function agentName({ class: agentClass = '', provider, type = '' }: Agent): string {
  return [agentClass, ...(provider ? [provider] : []), type].join(':');
}

function isPromotable(resource: Resource): boolean {
  if (resource.kind !== 'clone') return false;
  return (
    resource.legacyMaster === true || parseBoolean(findInBlocks(resource.meta, 'promotable') ?? '') === true
  );
}

function lacksPromotion(known: KnownAgent | undefined): boolean {
  return (
    known !== undefined &&
    !known.reads.has('promote') &&
    !known.metadata.actions.some(({ name }) => name === 'promote')
  );
}

function outerParams(resource: Resource): readonly AttributeBlock[] {
  if (resource.kind === 'primitive') return [];
  return resource.kind === 'clone' ? [...resource.params, ...outerParams(resource.child)] : resource.params;
}

function parametersOf(blocks: readonly AttributeBlock[], blockById: BlockById): ConfiguredParameter[] {
  return blocks.flatMap((written) => {
    const block = written.idRef === undefined ? written : blockById(written.idRef);
    return (block?.pairs ?? []).flatMap(({ name, value, idRef }) => [
      // A pair given by `id-ref` could have any name, so no parameter can be reported as missing.
      { name: name ?? (idRef === undefined ? '' : ANY_NAME), value },
    ]);
  });
}

const ANY_NAME = '*';

function checkNames(
  given: readonly ConfiguredParameter[],
  agent: Agent,
  known: KnownAgent,
  report: ReportProblem,
): void {
  const { parameters } = known.metadata;
  const agentClass = agent.class ?? '';
  const byName = new Map(parameters.map((each) => [normalizeName(agentClass, each.name), each]));
  for (const { name, value } of given) {
    if (name === ANY_NAME || name === '' || isGenericParameter(agentClass, name)) continue;
    const parameter = byName.get(normalizeName(agentClass, name));
    if (parameter === undefined) reportUnknownParameter(name, given, agent, known, report);
    else if (value) {
      const problem = parameterProblem(parameter, value);
      if (problem)
        report(known.typed ? 'error' : 'warning', `parameter ${name} "${value.slice(0, 60)}" ${problem}`);
    }
  }
}

function reportUnknownParameter(
  name: string,
  given: readonly ConfiguredParameter[],
  agent: Agent,
  { metadata, reads }: KnownAgent,
  report: ReportProblem,
): void {
  if (reads.has(name)) {
    report('warning', `${name}: the agent reads this parameter, but its metadata does not list it`);
    return;
  }
  if (RESOURCE_META.has(name.replaceAll('_', '-'))) {
    report('error', `${name}: no such parameter; it is a meta attribute, so put it after the keyword meta`);
    return;
  }
  const names = metadata.parameters.filter((each) => !each.deprecated);
  const missing = missingParameters(given, agent, metadata.parameters);
  const suggestion = suggestName(name, [...names, ...genericParameters(agent.class ?? '')], missing);
  report(
    'error',
    suggestion === undefined
      ? `${name}: no such parameter of ${agentName(agent)}`
      : `${name}: no such parameter, did you mean ${suggestion}?`,
  );
}

function checkRequired(
  given: readonly ConfiguredParameter[],
  agent: Agent,
  known: KnownAgent,
  report: ReportProblem,
): void {
  for (const name of missingParameters(given, agent, known.metadata.parameters))
    report('error', `parameter ${name} is required`);
}

function missingParameters(
  given: readonly ConfiguredParameter[],
  agent: Agent,
  parameters: readonly AgentParameter[],
): string[] {
  const agentClass = agent.class ?? '';
  const set = new Set(
    given.filter(({ value }) => value !== '').map(({ name }) => normalizeName(agentClass, name)),
  );
  if (set.has(ANY_NAME)) return [];
  const isSet = ({ name, obsoletes }: AgentParameter): boolean =>
    set.has(normalizeName(agentClass, name)) ||
    (obsoletes !== undefined && set.has(normalizeName(agentClass, obsoletes))) ||
    parameters.some((each) => each.replacedWith === name && set.has(normalizeName(agentClass, each.name)));
  return parameters
    .filter((each) => each.required && !each.deprecated && !each.default && !isSet(each))
    .map(({ name }) => name)
    .filter((name) => agentClass !== 'stonith' || !TARGET_ARGUMENTS.has(name));
}

/** Normalizes a parameter name. Fence agents treat hyphens and underscores as equivalent. */
function normalizeName(agentClass: string, name: string): string {
  return agentClass === 'stonith' ? name.replaceAll('-', '_') : name;
}

/** Actions of the OCF resource agent API. The cluster does not invoke those that an agent lacks. */
const ACTIONS = ['start', 'stop', 'monitor', 'promote', 'demote', 'notify', 'migrate_to', 'migrate_from'];
const OTHER_ACTIONS = ['reload', 'reload-agent', 'restart', 'status', 'validate-all', 'meta-data'];
const ALWAYS = new Set(['start', 'stop', 'monitor']);

/**
 * Reports configured operations that the agent does not implement. A recurring one is an error, because the cluster
 * would still run it. Any other is a warning, because the cluster never calls it.
 */
function checkActions({ operations }: Agent, agent: Agent, known: KnownAgent, report: ReportProblem): void {
  if (agent.class === 'stonith') return;
  const names = known.metadata.actions.map(({ name }) => name);
  const offered = new Set([...names, ...known.reads]);
  for (const { name, attributes } of operations) {
    if (name === undefined || ALWAYS.has(name) || offered.has(name)) continue;
    const isKnown = [...ACTIONS, ...OTHER_ACTIONS].includes(name);
    const repeats = (parseDurationMs(attributes.interval ?? '0') ?? 0) > 0;
    const suggestion = isKnown ? undefined : suggestName(name, [...ACTIONS, ...names].map(withoutText));
    const problem = `${agentName(agent)} does not support the operation ${name}`;
    report(repeats ? 'error' : 'warning', suggestion ? `${problem}, did you mean ${suggestion}?` : problem);
  }
}

function withoutText(name: string): Named {
  return { name, shortText: '' };
}
