import { entitiesOf, entityKey } from '../change/entity.ts';
import type { Configuration } from '../configuration/configuration.ts';
import { ConfigurationFacts } from '../configuration/configuration-facts.ts';
import { namedExclusive } from '../configuration/guarantee.ts';
import { FAILOVER_ALTERNATIVES } from '../configuration/no-effect.ts';
import { primitivesOf } from '../configuration/primitives-of.ts';
import type { Primitive, Resource } from '../configuration/resource.ts';
import { LIMITS } from '../limits.ts';
import { matchNodeName } from '../values/node-name.ts';
import { checkEntity } from './check-entity.ts';
import { EMPTY_INDEX, updateIndex } from './configuration-index.ts';
import { findCloneRestarts } from './find-clone-restarts.ts';
import { findGuaranteeErrors } from './find-guarantee-errors.ts';
import { findHiddenCharacters } from './find-hidden-characters.ts';
import { findIneffectiveSettings } from './find-ineffective-settings.ts';
import { findLongValues } from './find-long-values.ts';
import { findLoops } from './find-loops.ts';
import { findPasswordErrors } from './find-password-errors.ts';
import { findPrimaryPulls } from './find-primary-pulls.ts';
import { findProposalErrors } from './find-proposal-errors.ts';
import { findRedisRisks } from './find-redis-risks.ts';
import { findSharedAddresses } from './find-shared-addresses.ts';
import { findSharedData } from './find-shared-data.ts';
import { findSharedDisks } from './find-shared-disks.ts';
import { findTooManyPairs } from './find-too-many-pairs.ts';
import type { Finding } from './finding.ts';

/** The result of validating a configuration, which may be applied if there are no errors. */
export interface ValidationResult {
  readonly errors: readonly Finding[];
  readonly warnings: readonly Finding[];
}

/** Additional context for validating a configuration. */
export interface ValidationOptions {
  /** Names of the cluster nodes. Constraints that name any other node cause a warning. @default not checked */
  readonly nodes?: readonly string[];
}

/** Checks a whole configuration: every object, ids, references, constraint loops, fencing, nodes, addresses. */
export function validateConfiguration(
  configuration: Configuration,
  options: ValidationOptions = {},
): ValidationResult {
  const entities = entitiesOf(configuration);
  const differences = entities.map((after) => ({ key: entityKey(after), before: undefined, after }));
  const ofEntities: Finding[] = [];
  for (const { key, after } of differences)
    checkEntity(after, (level, id, problem) => ofEntities.push({ level, entity: key, id, problem }));
  const tooMany = findTooManyPairs(configuration);
  const findings: readonly Finding[] = [
    ...updateIndex(EMPTY_INDEX, differences, () => entities).findings,
    ...ofEntities,
    // Cycle detection visits every pair, so it is skipped if there are too many.
    ...(tooMany.length > 0 ? tooMany : findLoops(configuration)),
    ...nodeWarnings(configuration, options.nodes),
    ...fencingWarnings(configuration),
    ...findRedisRisks(configuration),
    ...findPrimaryPulls(configuration),
    ...findCloneRestarts(configuration),
    ...findSharedAddresses(configuration),
    ...sharedDataWarnings(configuration, options.nodes),
    ...findProposalErrors(entities),
    ...findLongValues(entities),
    ...findGuaranteeErrors(configuration),
    ...findHiddenCharacters(entities),
    ...findPasswordErrors(configuration),
    ...findIneffectiveSettings(configuration),
  ];
  return {
    errors: findings.filter((each) => each.level === 'error').slice(0, LIMITS.reportedProblems),
    warnings: findings.filter((each) => each.level === 'warning').slice(0, LIMITS.reportedProblems),
  };
}

/** The leader refuses such a change, because only it knows which nodes can run resources. */
function sharedDataWarnings(configuration: Configuration, nodes?: readonly string[]): Finding[] {
  const names = nodes ?? configuration.nodes.map(({ name }) => name);
  const found = findSharedData(configuration, names.length > 0 ? names : ['any node']);
  return [...found, ...findSharedDisks(configuration)].map((each) => ({ ...each, level: 'warning' }));
}

/** Warns about location constraints that name an unknown node. This is allowed, but is often a typo. */
function nodeWarnings(configuration: Configuration, nodes: readonly string[] | undefined): Finding[] {
  if (nodes === undefined) return [];
  const names = [...nodes, ...configuration.nodes.map(({ name }) => name)];
  const known = new Set([...names, ...configuration.nodes.map(({ id }) => id)]);
  const findings: Finding[] = [];
  for (const value of configuration.constraints) {
    if (value.kind !== 'location' || value.node === undefined || known.has(value.node)) continue;
    if (matchNodeName(names, value.node) !== undefined) continue;
    findings.push({
      level: 'warning',
      entity: entityKey({ kind: 'constraint', value }),
      id: value.id,
      problem: `${value.id}: unknown node ${value.node}`,
    });
  }
  return findings;
}

function fencingWarnings(configuration: Configuration): Finding[] {
  const facts = new ConfigurationFacts(configuration);
  if (facts.value('fencing-watchdog-timeout') > 0) return [];
  const { resources, templates } = configuration;
  const classOf = (each: Primitive): string | undefined =>
    each.class ?? templates.find(({ id }) => id === each.template)?.class;
  if (resources.length === 0 || resources.flatMap(primitivesOf).some((each) => classOf(each) === 'stonith'))
    return [];
  if (facts.guarantees.exclusive.length === 0) return [];
  const named = namedExclusive(facts.guarantees);
  const effect = named
    ? `${named} will not be recovered from a lost node`
    : 'the resources of a lost node will not be recovered';
  const problems = [`no fence device is configured: ${effect}; to fail over, ${FAILOVER_ALTERNATIVES}`];
  if (!facts.value('fencing-enabled'))
    problems.push(
      'fencing-enabled=false gives no failover; set guarantee=availability on addresses and stateless services',
    );
  const entity = entityKey({ kind: 'resource', value: resources[0] as Resource });
  return problems.map((problem) => ({ level: 'warning', entity, id: 'fencing', problem }));
}
