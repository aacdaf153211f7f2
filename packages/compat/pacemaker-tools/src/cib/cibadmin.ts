import { AccessDocument, type AccessNode, selectNodes } from '@holdfast/access';
import { formatXml, type XmlElement, type XmlOutput } from '@holdfast/formats';
import { CIB_SCHEMA } from '@holdfast/model';
import type { Cluster } from '../cluster.ts';
import {
  type CommandCall,
  CommandFailure,
  EXIT,
  inputOf,
  isFromAgent,
  succeed,
  type ToolResult,
} from '../command-call.ts';
import { LeaderWait, timeoutMsOf } from '../leader-wait.ts';
import { type GivenOptions, lastOf, type OptionRule, readOptions } from '../read-options.ts';
import { cibDocument, elementOf, findElement, getsOwnCopy, localCibDocument } from './cib-document.ts';
import { editCib, parseXmlInput } from './cib-edit.ts';
import { drbdHandlerDocument } from './drbd-handler-document.ts';
import { digestOf, fileDigestOf } from './make-patch.ts';

export const RULES: readonly OptionRule[] = [
  { names: ['query', 'Q'], value: 'none' },
  { names: ['create', 'C'], value: 'none' },
  { names: ['modify', 'M'], value: 'none' },
  { names: ['replace', 'R'], value: 'none' },
  { names: ['patch', 'P'], value: 'none' },
  { names: ['delete', 'D'], value: 'none' },
  { names: ['delete-all', 'd'], value: 'none' },
  { names: ['erase', 'E'], value: 'none' },
  { names: ['upgrade', 'u'], value: 'none' },
  { names: ['bump', 'B'], value: 'none' },
  { names: ['empty', 'a'], value: 'maybe' },
  { names: ['md5-sum', '5'], value: 'none' },
  { names: ['md5-sum-versioned', '6'], value: 'none' },
  { names: ['show-access', 'S'], value: 'maybe' },
  { names: ['scope', 'o'], value: 'text' },
  { names: ['xpath', 'A'], value: 'text' },
  { names: ['node-path', 'e'], value: 'none' },
  { names: ['no-children', 'n'], value: 'none' },
  { names: ['xml-text', 'X'], value: 'text' },
  { names: ['xml-file', 'x'], value: 'text' },
  { names: ['xml-pipe', 'p'], value: 'none' },
  { names: ['timeout', 't'], value: 'text' },
  { names: ['user', 'U'], value: 'text' },
  { names: ['node', 'N'], value: 'text' },
  { names: ['local', 'l'], value: 'none' },
  { names: ['sync-call', 's'], value: 'none' },
  { names: ['force', 'f'], value: 'none' },
  { names: ['allow-create', 'c'], value: 'none' },
  { names: ['verbose', 'V'], value: 'none' },
];

const COMMANDS = [
  'query',
  'create',
  'modify',
  'replace',
  'patch',
  'delete',
  'delete-all',
  'erase',
  'upgrade',
  'bump',
  'empty',
  'md5-sum',
  'md5-sum-versioned',
] as const;
const DANGEROUS: readonly string[] = ['delete-all', 'erase', 'upgrade'];

/** Implements `cibadmin`, which queries the CIB as XML and modifies its configuration section. */
export async function cibadmin(call: CommandCall, cluster: Cluster): Promise<ToolResult> {
  const positionals: string[] = [];
  const given = new Map(readOptions(call.args, RULES, undefined, positionals));
  if (positionals.length > 0)
    throw new CommandFailure(EXIT.usage, `Unexpected arguments: ${positionals.join(' ')}`);
  const command = lastOf(given, COMMANDS);
  if (command === undefined) throw new CommandFailure(EXIT.usage, 'Must specify a command option');
  if (DANGEROUS.includes(command) && !given.has('force')) {
    const problem =
      'The supplied command is considered dangerous.  To prevent accidental destruction of the cluster, ';
    throw new CommandFailure(EXIT.unsafe, `${problem}the --force flag is required in order to proceed.`);
  }
  if (given.has('show-access'))
    throw new CommandFailure(EXIT.usage, '--show-access is not supported: use "pcs acl" to list permissions');
  switch (command) {
    case 'empty':
      return succeed(emptyCib(given.get('empty')));
    case 'md5-sum':
    case 'md5-sum-versioned':
      return succeed(digestText(xmlInput(call, given), command === 'md5-sum'));
    case 'upgrade':
    case 'bump':
      // Both are no-ops: the schema is always the latest, and every change increments the version.
      return succeed('');
    case 'query':
      return succeed(await query(call, cluster, given));
    default: {
      const text = xmlInput(call, given);
      return editCib(cluster, { command, given, text, isFromAgent: isFromAgent(call) });
    }
  }
}

async function query(call: CommandCall, cluster: Cluster, given: GivenOptions): Promise<string> {
  const xpath = given.get('xpath');
  const answer = (root: XmlElement) =>
    xpath === undefined ? shown(scopeIn(root, given), given) : selected(root, xpath, given);
  if (!given.has('local') && !given.has('timeout') && getsOwnCopy(call, cluster))
    try {
      return answer(await localCibDocument(cluster));
    } catch (error) {
      // Only a leader can say that something does not exist. The copy has no ticket states, for example.
      if (!(error instanceof CommandFailure && error.code === EXIT.noSuchObject)) throw error;
    }
  return answer(await queriedDocument(call, cluster, given));
}

function queriedDocument(call: CommandCall, cluster: Cluster, given: GivenOptions): Promise<XmlElement> {
  if (given.has('local') && call.environment.DRBD_RESOURCE && !cluster.fileHeader?.())
    return drbdHandlerDocument(cluster, timeoutMsOf(given));
  if (given.has('local')) return localCibDocument(cluster);
  // Agents query the CIB in their monitors, which a wait of 30 s would time out, so a query waits only on request.
  return cibDocument(cluster, given.has('timeout') ? new LeaderWait(cluster, timeoutMsOf(given)) : undefined);
}

function xmlInput(call: CommandCall, given: GivenOptions): string | undefined {
  if (given.has('xml-pipe')) return inputOf(call, '-');
  const file = given.get('xml-file');
  return file === undefined ? given.get('xml-text') : inputOf(call, file);
}

/** Computes the digest for `--md5-sum` or `--md5-sum-versioned`. @throws CommandFailure */
function digestText(text: string | undefined, isOfFile: boolean): string {
  if (text === undefined)
    throw new CommandFailure(EXIT.usage, 'Please supply XML to process with -X, -x or -p');
  const document = parseXmlInput(text);
  return `${isOfFile ? fileDigestOf(document) : digestOf(document)}\n`;
}

/** CRM feature set of the emulated Pacemaker version. */
const FEATURE_SET = '3.16.1';

/** Returns an empty CIB. @param schema value of its `validate-with` attribute */
export function emptyCib(schema: string | undefined): string {
  const section = (name: string, children: readonly XmlOutput[] = []): XmlOutput => ({
    name,
    attributes: {},
    children,
  });
  const parts = ['crm_config', 'nodes', 'resources', 'constraints'].map((name) => section(name));
  const root = section('cib', [section('configuration', parts), section('status')]);
  const versions = { crm_feature_set: FEATURE_SET, epoch: '1', num_updates: '0', admin_epoch: '0' };
  return formatXml({ ...root, attributes: { 'validate-with': schema || CIB_SCHEMA, ...versions } });
}

function scopeIn(root: XmlElement, given: GivenOptions): XmlElement {
  const scope = given.get('scope');
  if (scope === undefined || scope === 'all') return root;
  const found = findElement(root, ({ name }) => name === scope);
  if (found) return found;
  throw notFound('cib_query');
}

function selected(root: XmlElement, xpath: string, given: GivenOptions): string {
  const document = new AccessDocument(root);
  const nodes = selectNodes(document, xpath);
  if (nodes.length === 0) throw notFound('cib_query');
  if (given.has('node-path')) return nodes.map((node) => `${pathOf(node)}\n`).join('');
  const elements = nodes.map((node) => elementOf(root, node));
  const [only] = elements;
  if (elements.length === 1 && only) return shown(only, given);
  return formatXml({ name: 'xpath-query', attributes: {}, children: elements });
}

function pathOf(node: AccessNode): string {
  const own = node.id === undefined ? node.nodeName : `${node.nodeName}[@id='${node.id}']`;
  return `${node.parentElement ? pathOf(node.parentElement) : ''}/${own}`;
}

function shown(element: XmlElement, given: GivenOptions): string {
  return formatXml(given.has('no-children') ? { ...element, children: [] } : element);
}

function notFound(call: string): CommandFailure {
  return new CommandFailure(EXIT.noSuchObject, `Call ${call} failed: No such device or address`);
}
