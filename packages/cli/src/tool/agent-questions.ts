import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { installedAgents } from '@holdfast/admin';
import { tellLocalAgents } from '@holdfast/crmsh-pcs';
import { formatXml, readXml, type XmlElement } from '@holdfast/formats';
import {
  AGENT_QUESTIONS,
  type CommandAnswer,
  type CommandCall,
  type GivenOptions,
  isXmlAsked,
  resultXml,
} from '@holdfast/pacemaker-tools';
import { cibFileOf } from '../command/chosen-file.ts';
import { connectHere } from '../command/connect-here.ts';

const STANDARDS = ['ocf', 'lsb', 'service', 'systemd', 'stonith'];

/** Serves the `crm_resource` queries about installed agents. Returns undefined for any other invocation. */
export async function answerAboutAgents(
  call: CommandCall,
  given: GivenOptions,
): Promise<CommandAnswer | undefined> {
  const asked = AGENT_QUESTIONS.crm_resource.find((each) => given.has(each));
  if (asked === undefined) return undefined;
  const client = tellLocalAgents(connectHere(), cibFileOf({}));
  const subject = given.get(asked) ?? '';
  if (asked === 'list-standards')
    return listed(call, STANDARDS, {
      name: 'list',
      attributes: { name: 'standards', count: String(STANDARDS.length) },
      item: 'item',
    });
  if (asked === 'show-metadata') {
    const { descriptions = [] } = await client.describeAgents([subject]);
    const metadata = descriptions.find(({ agent }) => agent === subject)?.metadata;
    if (metadata) return { code: 0, stdout: `${metadata.trimEnd()}\n`, stderr: '' };
    const problem = `Metadata query for ${subject} failed: No such device or address`;
    return { code: 105, stdout: '', stderr: `crm_resource: ${problem}\n` };
  }
  const agents = (await installedAgents(client)).map((each) => each.split(':'));
  const ocf = agents.filter(([standard]) => standard === 'ocf');
  if (asked === 'list-ocf-providers') {
    const providers = ocf.map(([, provider = '']) => provider);
    return listed(call, providers, { name: 'providers', attributes: { standard: 'ocf' }, item: 'provider' });
  }
  if (asked === 'list-ocf-alternatives') {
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
  const folder = '/etc/init.d';
  if (!existsSync(folder)) return [];
  const isScript = (name: string): boolean => (statSync(join(folder, name)).mode & 0o100) !== 0;
  return readdirSync(folder).filter(isScript).sort();
}

/** Serves the `stonith_admin` queries about fence agents. Returns undefined for any other invocation. */
export async function answerAboutFenceAgents(
  _call: CommandCall,
  given: GivenOptions,
): Promise<CommandAnswer | undefined> {
  const client = tellLocalAgents(connectHere(), cibFileOf({}));
  if (given.has('list-installed')) {
    const names = (await installedAgents(client)).flatMap((each) => /^stonith:(.+)/.exec(each)?.[1] ?? []);
    const count = `${names.length} fence device${names.length === 1 ? '' : 's'} found\n`;
    return { code: 0, stdout: names.map((each) => `${each}\n`).join('') + count, stderr: '' };
  }
  if (!given.has('metadata')) return undefined;
  const name = given.get('agent');
  if (name === undefined)
    return { code: 64, stdout: '', stderr: 'stonith_admin: name the agent: --agent NAME\n' };
  const agent = `stonith:${name}`;
  const { descriptions = [] } = await client.describeAgents([agent]);
  const metadata = descriptions.find((each) => each.agent === agent)?.metadata;
  if (metadata) return { code: 0, stdout: fenceMetadata(metadata), stderr: '' };
  return { code: 105, stdout: '', stderr: "Can't get fence agent meta-data: No such device\n" };
}

/** Marks a fence agent's `action` parameter as optional, because the cluster supplies it. */
function fenceMetadata(text: string): string {
  const free = (element: XmlElement): XmlElement => {
    const isAction = element.name === 'parameter' && element.attributes['name'] === 'action';
    const attributes = isAction ? { ...element.attributes, required: '0' } : element.attributes;
    return { ...element, attributes, children: element.children.map(free) };
  };
  return formatXml(free(readXml(text)));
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
): CommandAnswer {
  const unique = [...new Set(names)];
  if (isXmlAsked(call)) {
    const children = unique.map((text) => ({ name: item, attributes: {}, children: [], text }));
    return { code: 0, stdout: resultXml(call, [{ name, attributes, children }]), stderr: '' };
  }
  return { code: 0, stdout: unique.map((each) => `${each}\n`).join(''), stderr: '' };
}

function notFound(code: number, problem: string): CommandAnswer {
  return { code, stdout: '', stderr: `crm_resource: ${problem}\n` };
}
