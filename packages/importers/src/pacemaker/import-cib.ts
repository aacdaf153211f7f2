import { ConfigurationDraft, findInBlocks, parseCib, resourcesOf } from '@holdfast/formats';
import {
  type ClusterStatus,
  type Configuration,
  type ConfiguredNode,
  primitivesOf,
  type Resource,
  validateConfiguration,
} from '@holdfast/model';
import type { NamedNode } from '../corosync/corosync-members.ts';
import type { ForeignFile, ImportReport, NodeAttribute, Outcome } from '../import-result.ts';
import { type SourceObject, sourceObjects } from './cib-source-objects.ts';
import { convertOptions, optionOutcome, shownPair, withOption } from './cluster-options.ts';
import { convertResource } from './convert-resource.ts';
import { type DroppedObject, findUnsupportedResources, isSbdDevice } from './unsupported-resources.ts';

/** Attributes that Pacemaker uses internally to track nodes and failures. */
const PACEMAKER_INTERNAL = /^(#|fail-count-|last-failure-|(shutdown|terminate|probe_complete)$)/;

/**
 * Returns the transient node attributes, chiefly promotion scores. Many agents set these only on start or promote, so a
 * running primary that is taken over would otherwise have no score and be demoted.
 */
function transientAttributes({ nodes }: ClusterStatus): NodeAttribute[] {
  return nodes.flatMap(({ name: node, transientAttributes: blocks }) =>
    blocks.flatMap(({ pairs }) =>
      pairs.flatMap(({ name, value }) =>
        name === undefined || value === undefined || PACEMAKER_INTERNAL.test(name)
          ? []
          : [{ node, name, value }],
      ),
    ),
  );
}

/** The result of importing a CIB, as input to the rest of the import. */
export interface CibFacts {
  readonly configuration: Configuration;
  /** The full cluster nodes, without remote and guest nodes. */
  readonly nodes: readonly NamedNode[];
  readonly attributes: readonly NodeAttribute[];
}

const UNCHANGED: Outcome = ['kept', 'unchanged'];
/** Defaults to 1 on import. Otherwise services placed by past failures would move when maintenance is turned off. */
const STICKINESS = 'resource-stickiness';
const NO_REMOTE = 'non-voting nodes replace remote nodes: holdfast cluster token --no-vote';

/**
 * Imports a CIB of any schema for a cluster that will take over its services. Unsupported resources are dropped, and
 * `maintenance-mode` is turned on.
 * @param watchdogTimeout time after which a watchdog resets its node, such as `5s`; undefined if no file sets it
 * @throws HoldfastError XML_SYNTAX, XML_LIMIT, CIB_INVALID
 */
export function importCib(
  { name: file, text }: ForeignFile,
  watchdogTimeout: string | undefined,
  list: ImportReport,
): CibFacts {
  const reportProblem = ({ problem, position }: { problem: string; position: { line: number } }): void =>
    list.add('dropped', file, position.line, 'in this element', problem);
  const { configuration: whole, status } = parseCib(text, {
    source: file,
    onWarning: reportProblem,
    onStructure: reportProblem,
  });
  const outcomes = new Map<string, Outcome>();
  const resources = findUnsupportedResources(whole);
  const isSticky = findInBlocks(whole.resourceDefaults, STICKINESS) !== undefined;
  if (!isSticky)
    list.add(
      'changed',
      file,
      1,
      STICKINESS,
      'was not set and is now 1, so that healthy resources do not move to balance the load',
    );
  const draft = new ConfigurationDraft({
    ...whole,
    nodes: whole.nodes
      .filter((node) => isMember(node) && hasSettings(node))
      .map((node) => ({ ...node, id: node.name })),
    options: convertOptions(whole.options, {
      timeout: watchdogTimeout,
      replaceDisk: resources.some(isSbdDevice),
    }),
    resources: whole.resources.map((each) =>
      convertResource(each, (id, reason) => outcomes.set(id, ['changed', reason])),
    ),
    resourceDefaults: isSticky
      ? whole.resourceDefaults
      : withOption(whole.resourceDefaults, 'rsc-options', STICKINESS, '1'),
  });
  const before = new Set(draft.objects());
  const leftOut = [...resources, ...danglingConstraints(whole, draft)];
  for (const { id, reason } of leftOut) outcomes.set(id, ['dropped', reason]);
  draft.delete(leftOut.map(({ id }) => id));
  const configuration = draft.configuration();

  const lines = new Map<string, number>();
  const context: OutcomeContext = {
    isOld: !/^pacemaker-[34]\./.test(schemaOf(text)),
    gone: remoteNodeNames(whole),
    lost: (id) => {
      const found = draft.find(id);
      if (!found) return ['dropped', 'everything that it refers to was dropped'];
      return before.has(found) ? undefined : ['changed', 'references to dropped objects were removed'];
    },
  };
  for (const written of sourceObjects(text, file)) {
    const { id = '' } = written.element.attributes;
    if (!lines.has(id)) lines.set(id, written.element.line);
    const [outcome, reason] = outcomes.get(id) ?? outcomeOf(written, context);
    list.add(outcome, file, written.element.line, subjectOf(written), reason);
  }
  for (const { id, problem } of validateConfiguration(configuration).errors)
    list.add(
      'changed',
      file,
      lines.get(id) ?? 1,
      id,
      `fix this before you load the configuration: ${problem}`,
    );
  const nodes = whole.nodes.filter(isMember);
  const attributes = transientAttributes(status).filter(({ node }) =>
    nodes.some(({ name }) => name === node),
  );
  return { configuration, nodes, attributes };
}

/** Finds constraints on missing resources, which old schemas allowed. Pacemaker ignores such constraints. */
function danglingConstraints({ constraints }: Configuration, draft: ConfigurationDraft): DroppedObject[] {
  return constraints.flatMap((constraint) => {
    const missing = resourcesOf(constraint).find((id) => !draft.find(id));
    if (missing === undefined) return [];
    return [
      { id: constraint.id, reason: `refers to unknown resource ${missing}, so Pacemaker ignores it too` },
    ];
  });
}

/** Reads the schema name from the raw XML, because `parseCib` upgrades every document to the newest schema. */
function schemaOf(text: string): string {
  return /\svalidate-with\s*=\s*["']([^"']*)["']/.exec(text)?.[1] ?? '';
}

function isMember({ type }: Pick<ConfiguredNode, 'type'>): boolean {
  return type === undefined || type === 'member' || type === 'normal';
}

/** Returns whether a node entry has any settings. An entry without any is not needed for membership. */
function hasSettings({ attributes, utilization, description }: ConfiguredNode): boolean {
  return attributes.length > 0 || utilization.length > 0 || description !== undefined;
}

/** Returns the names of remote and guest nodes, which the import drops. */
function remoteNodeNames({ nodes, resources }: Configuration): ReadonlySet<string> {
  const guests = resources
    .flatMap((each: Resource) => primitivesOf(each))
    .flatMap(({ meta }) => findInBlocks(meta, 'remote-node') ?? []);
  return new Set([...guests, ...nodes.filter((node) => !isMember(node)).map(({ name }) => name)]);
}

interface OutcomeContext {
  readonly isOld: boolean;
  readonly gone: ReadonlySet<string>;
  /** Returns the outcome of an object affected by dropping other objects, or undefined if it is unchanged. */
  readonly lost: (id: string) => Outcome | undefined;
}

function outcomeOf({ section, element }: SourceObject, { isOld, gone, lost }: OutcomeContext): Outcome {
  const { id = '', name = '', value = '', node = '', type, rsc, ticket = 'NAME' } = element.attributes;
  const { granted = 'false' } = element.attributes;
  switch (section) {
    case 'crm_config':
      return optionOutcome(name, value, isOld);
    case 'nodes':
      return isMember(type === undefined ? {} : { type })
        ? ['kept', 'the host joins the cluster under this name']
        : ['dropped', NO_REMOTE];
    case 'tickets':
      return [
        'dropped',
        `ticket state is not imported, so tickets must be granted again; previously granted: ${granted}`,
      ];
    case 'rsc_defaults':
    case 'op_defaults':
      return UNCHANGED;
    case 'fencing-topology':
      return lost('fencing_topology') ?? UNCHANGED;
    default:
  }
  const missing = lost(id);
  if (missing) return missing;
  if (gone.has(node)) return ['changed', `has no effect until ${node} joins the cluster: ${NO_REMOTE}`];
  if (element.name !== 'rsc_ticket') return UNCHANGED;
  return [
    'changed',
    `${rsc ?? 'every resource in this constraint'} stops when maintenance mode is turned off, unless the ticket ` +
      `is granted to this cluster. Only if no other site holds the ticket, run: holdfast ticket grant ${ticket} ` +
      '--force',
  ];
}

function subjectOf({ element }: SourceObject): string {
  const { name, attributes } = element;
  if (name === 'nvpair') return shownPair(attributes['name'] ?? '', attributes['value'] ?? '');
  const agent =
    name === 'primitive' ? ['class', 'provider', 'type'].flatMap((each) => attributes[each] ?? []) : [];
  const id = attributes['uname'] ?? attributes['id'] ?? '';
  return `${name} ${id}${agent.length > 0 ? ` (${agent.join(':')})` : ''}`;
}
