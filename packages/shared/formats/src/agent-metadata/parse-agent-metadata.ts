import { HoldfastError, parseBoolean, parseDurationMs } from '@holdfast/model';
import { readXml, type XmlElement } from '../cib-xml/xml-element.ts';
import type { AgentAction, AgentMetadata, AgentParameter, HoldfastExtensions } from './agent-metadata.ts';

/** Limits on the metadata document, because it is the output of third-party programs. */
const LIMITS = { maxSize: 1024 * 1024, maxDepth: 32, maxElements: 20_000 };

/** The parsed metadata, or the reason why parsing failed. */
export type AgentMetadataResult =
  { readonly ok: true; readonly metadata: AgentMetadata } | { readonly ok: false; readonly problem: string };

const CURRENT_ROLES: Readonly<Record<string, string>> = { master: 'Promoted', slave: 'Unpromoted' };

/**
 * Parses the metadata of a resource agent (OCF resource agent API 1.0 and 1.1) or a fence agent. Unknown elements and
 * attributes are ignored so that agents of any version work. Fails only if the input is not a metadata document.
 */
export function parseAgentMetadata(xml: string): AgentMetadataResult {
  let root: XmlElement;
  let holdfast: HoldfastExtensions | undefined;
  try {
    root = readXml(documentOf(xml), LIMITS);
    holdfast = readHoldfastExtensions(xml);
  } catch (error) {
    if (error instanceof HoldfastError) return { ok: false, problem: error.message };
    throw error;
  }
  if (root.name !== 'resource-agent') {
    return { ok: false, problem: `the root element is ${root.name}, not resource-agent` };
  }
  const name = root.attributes.name;
  if (!name) return { ok: false, problem: 'the agent has no name' };
  return { ok: true, metadata: { ...readAgent(root, name), ...(holdfast && { holdfast }) } };
}

const END = '</resource-agent>';

/** Extracts the XML document from an agent's output, dropping surrounding warnings and the OCF 1.0 DOCTYPE. */
function documentOf(output: string): string {
  const start = Math.max(0, output.search(/<(\?xml|!DOCTYPE|resource-agent)/));
  const end = output.lastIndexOf(END);
  return output.slice(start, end < 0 ? undefined : end + END.length).replace(/<!DOCTYPE\s[^[<>]*>/, '');
}

/** Parses the `<?holdfast ...?>` instruction from the raw XML, because the XML parser drops instructions. */
function readHoldfastExtensions(xml: string): HoldfastExtensions | undefined {
  const instruction = /<\?holdfast\s([^<>]*?)\?>/.exec(xml)?.[1];
  if (instruction === undefined) return undefined;
  const { attributes } = readXml(`<holdfast ${instruction}/>`, LIMITS);
  const pidFile = attributes['pid-file'];
  return { ...(pidFile ? { pidFile } : {}), resident: flag(attributes.resident) };
}

function readAgent(root: XmlElement, name: string): AgentMetadata {
  return {
    name,
    version: child(root, 'version')?.text.trim() ?? root.attributes.version ?? '',
    shortText: text(root, 'shortdesc') || (root.attributes.shortdesc ?? ''),
    longText: text(root, 'longdesc'),
    parameters: elements(root, 'parameters', 'parameter').map(readParameter),
    actions: elements(root, 'actions', 'action').map(readAction),
  };
}

function readParameter(element: XmlElement): AgentParameter {
  const { attributes } = element;
  const content = child(element, 'content');
  const name = attributes.name ?? '';
  const deprecated = child(element, 'deprecated');
  const replacement = deprecated && child(deprecated, 'replaced-with')?.attributes.name;
  const replacedWith = replacement ?? attributes['replaced-with'];
  const uniqueGroup = attributes['unique-group'] ?? (flag(attributes.unique) ? name : undefined);
  const defaultValue = content?.attributes.default;
  return {
    name,
    type: content?.attributes.type ?? 'string',
    ...(defaultValue === undefined ? {} : { default: defaultValue }),
    required: flag(attributes.required),
    ...(uniqueGroup === undefined ? {} : { uniqueGroup }),
    reloadable: flag(attributes.reloadable),
    private: flag(attributes.private),
    deprecated: deprecated !== undefined || flag(attributes.deprecated),
    ...(replacedWith === undefined ? {} : { replacedWith }),
    ...(attributes.obsoletes === undefined ? {} : { obsoletes: attributes.obsoletes }),
    options: (content?.children ?? [])
      .filter((option) => option.name === 'option')
      .map((option) => option.attributes.value ?? ''),
    shortText: text(element, 'shortdesc'),
    longText: text(element, 'longdesc'),
  };
}

function readAction(element: XmlElement): AgentAction {
  const { name = '', timeout, interval, depth, role, automatic } = element.attributes;
  const startDelay = element.attributes['start-delay'];
  return {
    name,
    ...duration('timeoutMs', timeout),
    ...duration('intervalMs', interval),
    ...duration('startDelayMs', startDelay),
    ...(depth === undefined ? {} : { depth }),
    ...(role === undefined ? {} : { role: CURRENT_ROLES[role.toLowerCase()] ?? role }),
    automatic: flag(automatic),
    onTarget: flag(element.attributes.on_target),
  };
}

function duration<Name extends string>(name: Name, value: string | undefined): { [Key in Name]?: number } {
  const ms = value === undefined ? undefined : parseDurationMs(value);
  return (ms === undefined ? {} : { [name]: ms }) as { [Key in Name]?: number };
}

function flag(value: string | undefined): boolean {
  return value !== undefined && parseBoolean(value) === true;
}

function child(element: XmlElement, name: string): XmlElement | undefined {
  return element.children.find((each) => each.name === name);
}

function elements(root: XmlElement, container: string, name: string): XmlElement[] {
  return root.children
    .filter((each) => each.name === container)
    .flatMap((each) => each.children.filter((inner) => inner.name === name));
}

/** Returns the English description, or else the first one. */
function text(element: XmlElement, name: string): string {
  const all = element.children.filter((each) => each.name === name);
  const chosen = all.find((each) => /^en/i.test(each.attributes.lang ?? 'en')) ?? all[0];
  return chosen?.text.trim() ?? '';
}
