import { AccessDocument, type AccessNode, selectNodes } from '@holdfast/access';
import { formatXml, parseCib, readXml, withNodeNames, type XmlElement } from '@holdfast/formats';
import {
  type Configuration,
  changedPlaces,
  HoldfastError,
  isOwnRecord,
  isRuntimeRecord,
  keptRecordNotes,
  type Rule,
  withMarks,
  withRecordsOf,
} from '@holdfast/model';
import type { Cluster } from '../cluster.ts';
import { CommandFailure, EXIT, succeed, type ToolResult } from '../command-call.ts';
import { commit } from '../commit.ts';
import { LeaderWait, timeoutMsOf } from '../leader-wait.ts';
import type { GivenOptions } from '../read-options.ts';
import { applyPatch, outdatedPatch } from './apply-patch.ts';
import { configurationDocument, documentOf, elementOf, findElement } from './cib-document.ts';
import { storedConfiguration } from './shown-cib.ts';

interface Edit {
  readonly command: 'create' | 'modify' | 'replace' | 'patch' | 'delete' | 'delete-all' | 'erase';
  readonly given: GivenOptions;
  /** The XML input of the command. */
  readonly text: string | undefined;
  /** Whether an agent or a handler makes the edit, so that what it changes is a runtime record. @default false */
  readonly isFromAgent?: boolean;
}

/** Applies the edit to the CIB and commits the difference as one transaction. @throws CommandFailure */
export async function editCib(cluster: Cluster, edit: Edit): Promise<ToolResult> {
  const { command, given, text } = edit;
  const element = text === undefined ? undefined : parseXmlInput(text);
  const wait = new LeaderWait(cluster, timeoutMsOf(given));
  // Never retry a patch or a whole CIB: it is based on one version, and would undo the concurrent change.
  const isVersioned = command === 'patch' || element?.name === 'cib';
  if (isVersioned) await wait.readBarrier();
  // An XPath is judged by what it selects, which may be status. An agent's compare-and-swap is spared that request.
  const needsStatus =
    command === 'patch' || (given.has('xpath') && !(edit.isFromAgent && command === 'modify'));
  const state = isVersioned || needsStatus ? await wait.leaderState() : undefined;
  const refuseRetry = (error: unknown): boolean => {
    // DRBD's fence handler starts over after this exit code, and then finds the constraint that has overtaken its own.
    if (command === 'patch' && error instanceof HoldfastError && error.code === 'CONFIG_CONFLICT')
      throw outdatedPatch();
    return false;
  };
  let notes: readonly string[] = [];
  const apply = (before: Configuration): Configuration => {
    const root = state && needsStatus ? documentOf(cluster, state) : configurationDocument(cluster);
    if (state && element?.name === 'cib' && command === 'replace')
      refuseOutdated(documentOf(cluster, state), element);
    const written = storedConfiguration(cluster, applyEdit(cluster, edit, root));
    // DRBD's fence handler recognizes its constraint by the text that it wrote.
    const members = edit.isFromAgent ? [] : cluster.nodes().map(({ name }) => name);
    const { configuration: edited, notes: renamed } = withNodeNames(before, written, members);
    const after = withRecordsKept(before, edited, edit, element);
    notes = [...renamed, ...keptRecordNotes(edited, after)];
    if (!edit.isFromAgent || cluster.fileHeader?.()) return after;
    return withMarks(
      after,
      changedPlaces(before, after).filter(({ name }) => !isOwnRecord(name)),
    );
  };
  await commit(cluster, apply, { shouldRetry: isVersioned ? refuseRetry : undefined, wait });
  return { ...succeed(''), stderr: notes.map((note) => `note: ${note}\n`).join('') };
}

/** Restores the runtime records that the input does not single out, because it may come from a backup. */
function withRecordsKept(
  before: Configuration,
  edited: Configuration,
  { command, isFromAgent }: Edit,
  element: XmlElement | undefined,
): Configuration {
  if (command.startsWith('delete') || (element && isRecordOnly(element))) return edited;
  // DRBD 9's fence handler narrows its own constraint with a patch.
  if (command === 'patch' && isFromAgent) return edited;
  // Marks protect against sections and whole documents. Operators may change what they have set with crm_attribute.
  const isSpecific = isFromAgent || command === 'patch' || element?.attributes.id !== undefined;
  return withRecordsOf(before, edited, isSpecific ? new Map() : undefined);
}

/** Edits the document `root` and returns its configuration. @throws CommandFailure */
function applyEdit(cluster: Cluster, { command, given, text }: Edit, root: XmlElement): Configuration {
  const xpath = given.get('xpath');
  // Parse the input again for each attempt, because the edit makes the element part of the document.
  const element = text === undefined ? undefined : parseXmlInput(text);
  const selected = xpath === undefined ? undefined : select(root, xpath, command);
  if (selected) statusOf(root)?.children.splice(0);
  if (command === 'erase') erase(root);
  else if (command === 'delete-all' || (command === 'delete' && xpath !== undefined)) {
    if (!selected) throw new CommandFailure(EXIT.usage, '--delete-all requires --xpath');
    for (const each of selected) remove(root, each);
  } else if (element === undefined)
    throw new CommandFailure(EXIT.usage, 'Specify the XML input with --xml-text, --xml-file or --xml-pipe');
  else if (command === 'patch') patch(root, element, cluster);
  else if (selected) editSelected(command, selected, element);
  else EDITS[command](root, element, given);
  // A complete CIB includes the status from when it was read. That status is ignored instead of rejected.
  if (element?.name !== 'cib' && command !== 'patch')
    refuseState(root, command.startsWith('delete') ? element?.name : given.get('scope'));
  const parsed = parseEdited(root, () => configurationDocument(cluster));
  return withMasterRules(root, parsed);
}

/**
 * Restores `role="Master"` in location rules, which parsing has upgraded to `Promoted`. DRBD's fence handler recognizes
 * its own constraint by comparing the text, and leaves I/O suspended if the constraint appears to be another node's.
 */
function withMasterRules(root: XmlElement, configuration: Configuration): Configuration {
  const locations = findElement(root, ({ name }) => name === 'constraints')?.children ?? [];
  const written = locations.flatMap(({ children }) => children.filter(({ name }) => name === 'rule'));
  const ids = new Set(
    written.flatMap(({ attributes }) => (attributes.role === 'Master' ? [attributes.id] : [])),
  );
  if (ids.size === 0) return configuration;
  const restore = (rule: Rule): Rule =>
    rule.role === 'Promoted' && ids.has(rule.id) ? { ...rule, role: 'Master' } : rule;
  const constraints = configuration.constraints.map((each) =>
    each.kind === 'location' ? { ...each, rules: each.rules.map(restore) } : each,
  );
  return { ...configuration, constraints };
}

/** Whether the element is one nvpair or location constraint, or has only runtime records. */
function isRecordOnly({ name, children }: XmlElement): boolean {
  const isRecord = (each: XmlElement) => each.name === 'nvpair' && isRuntimeRecord(each.attributes.name);
  return name === 'nvpair' || name === 'rsc_location' || (children.length > 0 && children.every(isRecord));
}

/** Names of the CIB elements that belong to the status instead of the configuration. */
const STATUS_ELEMENTS = /^(status|node_state|lrm\w*|transient_attributes|tickets|ticket_state)$/;

/** Rejects a write to the status section, which would otherwise appear to succeed. @throws CommandFailure */
function refuseState(root: XmlElement, subject: string | undefined): void {
  if (!STATUS_ELEMENTS.test(subject ?? '') && (statusOf(root)?.children.length ?? 0) === 0) return;
  throw stateRefused();
}

function stateRefused(): CommandFailure {
  const instead = 'use crm_attribute, crm_resource --cleanup or crm_ticket';
  return new CommandFailure(
    EXIT.unimplemented,
    `The status section is reported by the nodes and cannot be edited: ${instead}`,
  );
}

/** Parses the XML input of a command. @throws CommandFailure */
export function parseXmlInput(text: string): XmlElement {
  try {
    return readXml(text);
  } catch (error) {
    throw new CommandFailure(EXIT.configuration, (error as Error).message);
  }
}

/** Parses the edited CIB. @throws CommandFailure if the edit added anything that the parser would drop */
function parseEdited(root: XmlElement, unchanged: () => XmlElement): Configuration {
  const problems: string[] = [];
  const parse = (document: XmlElement, found: string[]) =>
    parseCib(formatXml(document), { keepsRules: true, onStructure: ({ problem }) => found.push(problem) });
  try {
    const { configuration } = parse(root, problems);
    const known: string[] = [];
    if (problems.length > 0) parse(unchanged(), known);
    const newProblem = problems.find((each) => !known.includes(each));
    if (newProblem === undefined) return configuration;
    throw new Error(newProblem);
  } catch (error) {
    const detail = `Update does not conform to the configured schema: ${(error as Error).message}`;
    throw new CommandFailure(EXIT.configuration, detail);
  }
}

/** Applies a patch of the whole CIB, unless it changes the status section. @throws CommandFailure */
function patch(root: XmlElement, changes: XmlElement, cluster: Cluster): void {
  const paths = changes.children.map(({ attributes }) => attributes.path ?? '');
  if (paths.some((path) => path.startsWith('/cib/status'))) throw stateRefused();
  // The digest also covers the status and the time, which change in a live cluster without a new version.
  if (!cluster.fileHeader?.()) delete changes.attributes.digest;
  applyPatch(root, changes, true);
}

function erase(root: XmlElement): void {
  const configuration = findElement(root, ({ name }) => name === 'configuration');
  for (const section of configuration?.children ?? []) section.children.length = 0;
}

const EDITS: Readonly<
  Record<
    Exclude<Edit['command'], 'erase' | 'delete-all' | 'patch'>,
    (root: XmlElement, given: XmlElement, o: GivenOptions) => void
  >
> = {
  create: (root, element, options) => {
    const section = sectionFor(root, options.get('scope'));
    // If the input is the section element itself, its children are created.
    for (const each of element.name === section.name ? element.children : [element]) {
      if (findCounterpart(root, each)) throw exists(each);
      section.children.push(each);
    }
  },
  modify: (root, element, options) => {
    const present = findCounterpart(root, element);
    if (present) merge(present, element);
    else if (options.has('allow-create')) sectionFor(root, options.get('scope')).children.push(element);
    else throw missing('cib_modify');
  },
  replace: (root, element) => {
    if (element.name === 'cib') refuseOutdated(root, element);
    const present = findCounterpart(root, element);
    if (!present) throw missing('cib_replace');
    Object.assign(present, { attributes: element.attributes, children: element.children });
  },
  delete: (root, { name, attributes }) => {
    const wanted = Object.entries(attributes);
    const matches = (each: XmlElement) =>
      each.name === name && wanted.every(([key, value]) => each.attributes[key] === value);
    const present = findElement(root, matches);
    if (present) remove(root, present);
  },
};

/** Rejects a CIB older than the current one, because it would undo later changes. @throws CommandFailure */
function refuseOutdated(present: XmlElement, next: XmlElement): void {
  const versions = ['admin_epoch', 'epoch'].map((name) => {
    const [known, given] = [present, next].map(({ attributes }) => Number(attributes[name] ?? 0));
    return (given ?? 0) - (known ?? 0);
  });
  const first = versions.find((each) => each !== 0) ?? 0;
  if (first >= 0) return;
  const detail = 'Call cib_replace failed: Update was older than existing configuration';
  throw new CommandFailure(EXIT.outdated, detail);
}

function findCounterpart(root: XmlElement, { name, attributes }: XmlElement): XmlElement | undefined {
  return findElement(root, (each) => each.name === name && each.attributes.id === attributes.id);
}

function sectionFor(root: XmlElement, scope: string | undefined): XmlElement {
  const section = scope === undefined ? undefined : findElement(root, ({ name }) => name === scope);
  if (section) return section;
  throw new CommandFailure(EXIT.noSuchObject, 'Specify an existing CIB section with --scope');
}

function merge(present: XmlElement, { attributes, children }: XmlElement): void {
  Object.assign(present.attributes, attributes);
  for (const child of children) {
    const known = present.children.find(
      (each) => each.name === child.name && each.attributes.id === child.attributes.id,
    );
    if (known) merge(known, child);
    else present.children.push(child);
  }
}

function remove(root: XmlElement, element: XmlElement): void {
  const parent = findElement(root, ({ children }) => children.includes(element));
  parent?.children.splice(parent.children.indexOf(element), 1);
}

function statusOf(root: XmlElement): XmlElement | undefined {
  return root.children.find(({ name }) => name === 'status');
}

/** Returns the elements to which an XPath applies the command. @throws CommandFailure if one of them is status */
function select(root: XmlElement, xpath: string, command: Edit['command']): XmlElement[] {
  const all = selectNodes(new AccessDocument(root), xpath);
  const nodes = command === 'delete-all' || command === 'modify' ? all : all.slice(0, 1);
  const isStatus = ({ nodeName, parentElement }: AccessNode): boolean =>
    parentElement?.parentElement ? isStatus(parentElement) : nodeName === 'status';
  const deletesRoot = command.startsWith('delete') && nodes.some((each) => !each.parentElement);
  if (deletesRoot || nodes.some(isStatus)) throw stateRefused();
  return nodes.map((node) => elementOf(root, node));
}

/** Applies the input to a selected element. Agents use the failure without a match as a compare-and-swap. */
function editSelected(command: keyof typeof EDITS, selected: readonly XmlElement[], input: XmlElement): void {
  const isSame = ({ name, attributes }: XmlElement) =>
    name === input.name && attributes.id === (input.attributes.id ?? attributes.id);
  const target = command === 'modify' ? selected.find(isSame) : selected[0];
  if (!target) throw missing(`cib_${command}`);
  if (command === 'modify') merge(target, input);
  else if (command === 'replace') Object.assign(target, input);
  else if (input.attributes.id !== undefined && target.children.some(isSame)) throw exists(input);
  else target.children.push(input);
}

function exists(element: XmlElement): CommandFailure {
  const attributes = {
    id: element.attributes.id,
    object_type: element.name,
    operation: 'cib_create',
    reason: 'File exists',
  };
  const update = { name: 'failed_update', attributes, children: [element] };
  const detail = formatXml({ name: 'failed', attributes: {}, children: [update] });
  return new CommandFailure(EXIT.exists, 'Call cib_create failed: File exists', detail);
}

function missing(call: string): CommandFailure {
  return new CommandFailure(EXIT.noSuchObject, `Call ${call} failed: No such device or address`);
}
