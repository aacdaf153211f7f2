import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { installedAgents } from '@holdfast/admin';
import { useLocalAgents } from '@holdfast/crmsh-pcs';
import { formatXml, readXml, type XmlElement } from '@holdfast/formats';
import {
  AGENT_QUESTIONS,
  type CommandCall,
  type GivenOptions,
  isXmlRequested,
  resultXml,
  type ToolResult,
} from '@holdfast/pacemaker-tools';
import { cibFileOf } from '../command/cib-selection.ts';
import { createClient } from '../command/create-client.ts';
import { lsbMetadata } from './lsb-metadata.ts';

const STANDARDS = ['ocf', 'lsb', 'service', 'systemd', 'stonith'];
const INIT_SCRIPTS = '/etc/init.d';

/** Serves the `crm_resource` queries about installed agents. Returns undefined for any other invocation. */
export async function handleAgentQuery(
  call: CommandCall,
  given: GivenOptions,
): Promise<ToolResult | undefined> {
  const query = AGENT_QUESTIONS.crm_resource.find((each) => given.has(each));
  if (query === undefined) return undefined;
  const client = useLocalAgents(createClient(), cibFileOf({}));
  const subject = given.get(query) ?? '';
  if (query === 'list-standards')
    return listed(call, STANDARDS, {
      name: 'list',
      attributes: { name: 'standards', count: String(STANDARDS.length) },
      item: 'item',
    });
  if (query === 'show-metadata') {
    const [, script = ''] = /^(?:lsb|service):(.+)/.exec(subject) ?? [];
    if (script !== '' && initScripts().includes(script))
      return { code: 0, stdout: lsbMetadata(script, join(INIT_SCRIPTS, script)), stderr: '' };
    const { descriptions = [] } = await client.describeAgents([subject]);
    const metadata = descriptions.find(({ agent }) => agent === subject)?.metadata;
    if (metadata) return { code: 0, stdout: `${metadata.trimEnd()}\n`, stderr: '' };
    const problem = `Metadata query for ${subject} failed: No such device or address`;
    return { code: 105, stdout: '', stderr: `crm_resource: ${problem}\n` };
  }
  const agents = (await installedAgents(client)).map((each) => each.split(':'));
  const ocf = agents.filter(([standard]) => standard === 'ocf');
  if (query === 'list-ocf-providers') {
    const providers = ocf.map(([, provider = '']) => provider);
    return listed(call, providers, { name: 'providers', attributes: { standard: 'ocf' }, item: 'provider' });
  }
  if (query === 'list-ocf-alternatives') {
    const providers = ocf.flatMap(([, provider = '', type]) => (type === subject ? [provider] : []));
    if (providers.length === 0) return notFound(105, `No OCF providers found for ${subject}`);
    return listed(call, providers, { name: 'providers', attributes: { for: subject }, item: 'provider' });
  }
  const wanted = subject.split(':');
  const matching = agents.filter((parts) => wanted.every((each, index) => parts[index] === each));
  const names = subject === 'lsb' ? initScripts() : matching.map((parts) => parts.at(-1) ?? '');
  const [standard = '', provider] = wanted;
  if (names.length === 0) {
    const about = provider === undefined ? '' : ` and provider '${provider}'`;
    return notFound(1, `No agents found for standard '${standard}'${about}`);
  }
  return listed(call, names, { name: 'agents', attributes: { standard, provider }, item: 'agent' });
}

/** Lists the LSB init scripts on this host. Those of other nodes are not known. */
function initScripts(): string[] {
  if (!existsSync(INIT_SCRIPTS)) return [];
  const isScript = (name: string): boolean =>
    ((statSync(join(INIT_SCRIPTS, name), { throwIfNoEntry: false })?.mode ?? 0) & 0o100) !== 0;
  return readdirSync(INIT_SCRIPTS).filter(isScript).sort();
}

/** Serves the `stonith_admin` queries about fence agents. Returns undefined for any other invocation. */
export async function handleFenceAgentQuery(
  _call: CommandCall,
  given: GivenOptions,
): Promise<ToolResult | undefined> {
  const client = useLocalAgents(createClient(), cibFileOf({}));
  if (given.has('list-installed')) {
    const names = (await installedAgents(client)).flatMap((each) => /^stonith:(.+)/.exec(each)?.[1] ?? []);
    const count = `${names.length} fence device${names.length === 1 ? '' : 's'} found\n`;
    return { code: 0, stdout: names.map((each) => `${each}\n`).join('') + count, stderr: '' };
  }
  if (!given.has('metadata')) return undefined;
  const name = given.get('agent');
  if (name === undefined)
    return { code: 64, stdout: '', stderr: 'stonith_admin: --metadata requires --agent NAME\n' };
  const agent = `stonith:${name}`;
  const { descriptions = [] } = await client.describeAgents([agent]);
  const metadata = descriptions.find((each) => each.agent === agent)?.metadata;
  if (metadata) return { code: 0, stdout: fenceMetadata(metadata), stderr: '' };
  return { code: 105, stdout: '', stderr: "Can't get fence agent meta-data: No such device\n" };
}

/** Marks a fence agent's `action` parameter as optional, because the cluster supplies it. */
function fenceMetadata(text: string): string {
  const makeActionOptional = (element: XmlElement): XmlElement => {
    const isAction = element.name === 'parameter' && element.attributes['name'] === 'action';
    const attributes = isAction ? { ...element.attributes, required: '0' } : element.attributes;
    return { ...element, attributes, children: element.children.map(makeActionOptional) };
  };
  return formatXml(makeActionOptional(readXml(text)));
}

/** The XML element for a list, and the element name of its items. */
interface ListElement {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string | undefined>>;
  readonly item: string;
}

function listed(
  call: CommandCall,
  names: readonly string[],
  { name, attributes, item }: ListElement,
): ToolResult {
  const unique = [...new Set(names)];
  if (isXmlRequested(call)) {
    const children = unique.map((text) => ({ name: item, attributes: {}, children: [], text }));
    return { code: 0, stdout: resultXml(call, [{ name, attributes, children }]), stderr: '' };
  }
  return { code: 0, stdout: unique.map((each) => `${each}\n`).join(''), stderr: '' };
}

function notFound(code: number, problem: string): ToolResult {
  return { code, stdout: '', stderr: `crm_resource: ${problem}\n` };
}
