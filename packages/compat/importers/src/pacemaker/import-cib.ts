import { openFencingDecisions } from '@holdfast/fencing';
import { ConfigurationDraft, findInBlocks, parseCib, resourcesOf } from '@holdfast/formats';
import {
  type ClusterInformation,
  type ClusterStatus,
  type Configuration,
  type ConfiguredNode,
  matchNodeName,
  primitivesOf,
  type Resource,
  validateConfiguration,
} from '@holdfast/model';
import type { NamedNode } from '../corosync/corosync-members.ts';
import type { ForeignFile, ImportReport, NodeAttribute, Outcome } from '../import-result.ts';
import { innerElements, type SourceObject, sourceObjects } from './cib-source-objects.ts';
import {
  convertOptions,
  differingDefaults,
  optionOutcome,
  shownPair,
  withOption,
} from './cluster-options.ts';
import type { ReportChange } from './convert-resource.ts';
import { convertResource } from './convert-resource.ts';
import { type ImportedCluster, importedCluster, missingFencing } from './imported-cluster.ts';
import { reportLockUsers } from './lock-users.ts';
import { defaultOutcome, reportDifferences } from './object-differences.ts';
import { replaceAgents, usesPoisonPill } from './replaced-agents.ts';
import { pinScsiKeys, type ScsiKeySource } from './scsi-keys.ts';
import { reportTickets, ticketStateOutcome } from './site-tickets.ts';
import { type DroppedObject, findUnsupportedResources } from './unsupported-resources.ts';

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

export interface Cib {
  readonly file: ForeignFile;
  readonly information: ClusterInformation;
  /** The full cluster nodes, without remote and guest nodes. */
  readonly nodes: readonly NamedNode[];
}

/** What the other files of the cluster contribute to the import of its CIB. */
export interface CibContext {
  /** The names of the hosts that will join the cluster. */
  readonly members: readonly string[];
  /** The time after which a watchdog resets its node, such as `5s`. Undefined if no file sets it. */
  readonly watchdogTimeout: string | undefined;
  readonly sbdDisks: readonly string[];
  readonly scsiKeys: ScsiKeySource;
}

/** The result of importing a CIB, as input to the rest of the import. */
export interface CibFacts {
  readonly cluster: ImportedCluster;
  readonly attributes: readonly NodeAttribute[];
}

/** Defaults to 1 on import. Otherwise services placed by past failures would move when maintenance is turned off. */
const STICKINESS = 'resource-stickiness';
const NO_REMOTE = 'non-voting nodes replace remote nodes: holdfast cluster token --no-vote';
/** The value that `cibsecret` leaves in the CIB in place of a secret. */
const SECRET_REFERENCE = 'lrm://';

/** Parses a CIB of any schema, and reports what cannot be read. @throws XML_SYNTAX, XML_LIMIT, CIB_INVALID */
export function readCib(file: ForeignFile, list: ImportReport): Cib {
  const reportProblem = ({ problem, position }: { problem: string; position: { line: number } }): void =>
    list.add('dropped', file.name, position.line, 'in this element', problem);
  const information = parseCib(file.text, {
    source: file.name,
    onWarning: reportProblem,
    onStructure: reportProblem,
  });
  return { file, information, nodes: information.configuration.nodes.filter(isMember) };
}

/**
 * Imports a CIB for a cluster that will take over its services. Unsupported resources are dropped, and
 * `maintenance-mode` is turned on.
 */
export function importCib(cib: Cib, context: CibContext, list: ImportReport): CibFacts {
  const { members, watchdogTimeout, sbdDisks, scsiKeys } = context;
  const { configuration: original, status } = cib.information;
  const changes = new Map<string, Set<string>>();
  const reportChange: ReportChange = (id, reason) => {
    changes.set(id, (changes.get(id) ?? new Set<string>()).add(reason));
  };
  const whole = pinScsiKeys(replaceAgents(original, sbdDisks, reportChange), scsiKeys, reportChange);
  const resources = findUnsupportedResources(whole);
  const isSticky = findInBlocks(whole.resourceDefaults, STICKINESS) !== undefined;
  const draft = new ConfigurationDraft({
    ...whole,
    nodes: whole.nodes
      .filter((node) => isMember(node) && hasSettings(node))
      .map((node) => ({ ...node, id: node.name })),
    options: convertOptions(whole.options, { timeout: watchdogTimeout, belongToSbd: usesPoisonPill(whole) }),
    resources: whole.resources.map((each) => convertResource(each, reportChange)),
    resourceDefaults: isSticky
      ? whole.resourceDefaults
      : withOption(whole.resourceDefaults, 'rsc-options', STICKINESS, '1'),
  });
  const before = new Set(draft.objects());
  const leftOut = [...resources, ...danglingConstraints(whole, draft)];
  const dropped = new Map(leftOut.map(({ id, reason }) => [id, reason]));
  draft.delete(leftOut.map(({ id }) => id));
  const isOld = !/^pacemaker-[34]\./.test(schemaOf(cib.file.text));
  const cluster = importedCluster(draft.configuration(), members, isOld);
  reportDifferences(cluster, reportChange);
  reportFencingDecisions(cluster, reportChange);
  reportLockUsers(cluster.configuration, reportChange);
  reportTickets(cluster.configuration, status, reportChange);

  const reportUnset: ReportChange = (name, reason) => list.add('changed', cib.file.name, 1, name, reason);
  if (!isSticky)
    reportUnset(
      STICKINESS,
      'was not set and is now 1, so that healthy resources do not move to balance the load',
    );
  for (const [name, reason] of differingDefaults(cluster)) reportUnset(name, reason);
  const fencing = missingFencing(cluster);
  if (fencing !== undefined) reportUnset('fence device', fencing);
  const lost = (id: string): Outcome | undefined => {
    const reason = dropped.get(id);
    if (reason !== undefined) return ['dropped', reason];
    const found = draft.find(id);
    if (!found) return ['dropped', 'everything that it refers to was dropped'];
    return before.has(found) ? undefined : ['changed', 'references to dropped objects were removed'];
  };
  reportObjects(cib.file, { cluster, changes, dropped, gone: remoteNodeNames(whole), lost }, list);
  const attributes = transientAttributes(status).filter(({ node }) =>
    cib.nodes.some(({ name }) => name === node),
  );
  return { cluster, attributes };
}

/** Pacemaker guesses in these cases. The import cannot know better, so it leaves them to the operator. */
function reportFencingDecisions({ configuration, members }: ImportedCluster, report: ReportChange): void {
  for (const { devices, problem, remedy } of openFencingDecisions(configuration, members))
    for (const id of devices)
      report(id, `decide this before you load the configuration: ${problem}; ${remedy}`);
}

/** Reports the outcome of each object in the CIB, and the errors that would keep the result from being loaded. */
function reportObjects({ name: file, text }: ForeignFile, context: OutcomeContext, list: ImportReport): void {
  const { errors } = validateConfiguration(context.cluster.configuration);
  const invalid = new Set(errors.map(({ id }) => id));
  const lines = new Map<string, number>();
  for (const written of sourceObjects(text, file)) {
    const { id = '' } = written.element.attributes;
    if (!lines.has(id)) lines.set(id, written.element.line);
    const [outcome, reason] = outcomeOf(written, context);
    // The error below is the outcome of an invalid object.
    if (outcome === 'kept' && invalid.has(id)) continue;
    list.add(outcome, file, written.element.line, subjectOf(written), reason);
  }
  for (const { id, problem } of errors) {
    const reason = `fix this before you load the configuration: ${problem}`;
    list.add('changed', file, lines.get(id) ?? 1, id, reason);
  }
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
function hasSettings({ attributes, utilization, description, score }: ConfiguredNode): boolean {
  return attributes.length > 0 || utilization.length > 0 || description !== undefined || score !== undefined;
}

/** Returns the names of remote and guest nodes, which the import drops. */
function remoteNodeNames({ nodes, resources }: Configuration): string[] {
  const guests = resources
    .flatMap((each: Resource) => primitivesOf(each))
    .flatMap(({ meta }) => findInBlocks(meta, 'remote-node') ?? []);
  return [...guests, ...nodes.filter((node) => !isMember(node)).map(({ name }) => name)];
}

interface OutcomeContext {
  readonly cluster: ImportedCluster;
  /** The ways in which each object behaves differently, by its id. */
  readonly changes: ReadonlyMap<string, ReadonlySet<string>>;
  /** The reason for each object that was dropped, by its id. */
  readonly dropped: ReadonlyMap<string, string>;
  /** The names of remote and guest nodes. */
  readonly gone: readonly string[];
  /** Returns the outcome of an object that was dropped or refers to dropped objects, and otherwise undefined. */
  readonly lost: (id: string) => Outcome | undefined;
}

function outcomeOf(written: SourceObject, context: OutcomeContext): Outcome {
  const { id = '', uname = id, type } = written.element.attributes;
  switch (written.section) {
    case 'crm_config':
      return optionOutcome(written, context.cluster);
    case 'rsc_defaults':
    case 'op_defaults':
      return defaultOutcome(written, context.cluster);
    case 'nodes':
      if (!isMember(type === undefined ? {} : { type })) return ['dropped', NO_REMOTE];
      return context.cluster.members.includes(uname)
        ? ['kept', 'the host joins the cluster under this name']
        : ['changed', 'no holdfast.json has this name: if the host still exists, join it with --node NAME'];
    case 'tickets':
      return ticketStateOutcome({ ...written.element.attributes, id });
    case 'fencing-topology':
      return objectOutcome(written, context, levelLoss(written, context));
    default:
      return objectOutcome(written, context, context.lost(id));
  }
}

/** Returns the effect of dropped fence devices on one fencing level, if any. */
function levelLoss({ element }: SourceObject, { dropped, lost }: OutcomeContext): Outcome | undefined {
  const devices = (element.attributes['devices'] ?? '').split(',').map((each) => each.trim());
  if (devices.includes('watchdog') && !dropped.has('watchdog') && lost('watchdog'))
    return [
      'changed',
      'watchdog fencing is not a level: remove "watchdog" from it; an armed watchdog counts without one',
    ];
  const gone = devices.filter((id) => dropped.has(id));
  if (gone.length === 0) return undefined;
  if (gone.length === devices.length) return ['dropped', 'all of its devices were dropped'];
  const rest = devices.filter((id) => !gone.includes(id));
  return [
    'changed',
    `${gone.join(', ')} was dropped, so ${rest.join(', ')} alone now counts as successful fencing. If that leaves the ` +
      'node with power, it causes a split brain: add a replacement to this level before you load the configuration',
  ];
}

/** @param loss the effect that dropping objects has on this one, if any */
function objectOutcome(
  { element }: SourceObject,
  { changes, gone }: OutcomeContext,
  loss: Outcome | undefined,
): Outcome {
  if (loss?.[0] === 'dropped') return loss;
  const { id = '', node, target } = element.attributes;
  const inner = innerElements(element).map(({ attributes }) => attributes);
  const inRules = inner.flatMap((each) => (each['attribute'] === '#uname' ? [each['value']] : []));
  const remote = [node, target, ...inRules].find((name) => matchNodeName(gone, name ?? '') !== undefined);
  const reasons = [
    ...(changes.get(id) ?? []),
    loss?.[1],
    remote !== undefined && `has no effect until ${remote} joins the cluster: ${NO_REMOTE}`,
    inner.some((each) => each['attribute'] === '#id') &&
      '#id is now the name of a node instead of its Corosync node id: use #uname in the rule',
  ].filter((each) => typeof each === 'string');
  const secrets = inner.filter((each) => each['value'] === SECRET_REFERENCE).map((each) => each['name']);
  const files = secrets.length > 0 ? `; keep cibsecret's files for ${secrets.join(', ')} on each node` : '';
  return reasons.length > 0 ? ['changed', `${reasons.join('; ')}${files}`] : ['kept', `unchanged${files}`];
}

function subjectOf({ element }: SourceObject): string {
  const { name, attributes } = element;
  if (name === 'nvpair') return shownPair(attributes['name'] ?? '', attributes['value'] ?? '');
  const agent =
    name === 'primitive' ? ['class', 'provider', 'type'].flatMap((each) => attributes[each] ?? []) : [];
  const id = attributes['uname'] ?? attributes['id'] ?? '';
  return `${name} ${id}${agent.length > 0 ? ` (${agent.join(':')})` : ''}`;
}
