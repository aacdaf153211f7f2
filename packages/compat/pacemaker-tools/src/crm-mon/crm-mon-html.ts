import { escapeAttribute, escapeText } from '@holdfast/formats';
import type { NodeInstance, ResourceInstance } from '@holdfast/policy-engine';
import { nodeCondition, nodeHealth, nodeTitle, type StatusContext, type StatusLine } from '@holdfast/what-if';

/** A piece of text and its CSS class. */
export type Span = readonly [text: string, className?: string];

/** A status line, optionally with the styled text that replaces it in HTML. */
export interface PageLine extends StatusLine {
  readonly spans?: readonly Span[];
}

/** Creates a line that has the same words in text and in HTML. */
export function spanLine(...spans: readonly Span[]): PageLine {
  return { text: spans.map(([text]) => text).join(''), spans, children: [] };
}

export interface HtmlOptions {
  /** Interval at which browsers reload the page. Undefined disables reloading. */
  readonly refreshSeconds?: number | undefined;
  readonly title?: string | undefined;
  readonly stylesheet?: string | undefined;
}

/**
 * Default styles, with the class names of Pacemaker's HTML output: green is healthy, amber needs attention, red has
 * failed, and blue was set by an operator. Each colour has a contrast ratio of at least 4.5 against white.
 */
const STYLE = [
  'body { font-family: system-ui, sans-serif; line-height: 1.5; margin: 2rem }',
  '.bold, .warning { font-weight: 600 }',
  '.online, .rsc-ok { color: #1a7f37 }',
  '.health_yellow, .rsc-multiple, .rsc-failure-ignored { color: #9a6700 }',
  '.offline, .health_red, .rsc-failed, .warning { color: #b3261e }',
  '.maint, .standby, .rsc-managed { color: #0b57d0 }',
].join('\n');

/** Writes the sections of a status as an HTML document. */
export function statusHtml(
  sections: readonly PageLine[],
  { refreshSeconds, title = 'Cluster Status', stylesheet }: HtmlOptions,
): string {
  const refresh = `<meta http-equiv="refresh" content="${refreshSeconds}">`;
  const link = `<link rel="stylesheet" href="${escapeAttribute(stylesheet ?? '')}">`;
  return [
    '<!DOCTYPE html>',
    '<html lang="en">',
    '<head>',
    `<title>${escapeText(title)}</title>`,
    '<meta charset="utf-8">',
    ...(refreshSeconds === undefined ? [] : [refresh]),
    `<style>${STYLE}</style>`,
    ...(stylesheet === undefined ? [] : [link]),
    '</head>',
    '<body>',
    ...sections.map((section) => block('h2', section)),
    '</body>',
    '</html>\n',
  ].join('\n');
}

function block(tag: string, { text, compactText, children }: PageLine): string {
  return `<${tag}>${escapeText(compactText ?? text.replace(/:$/, ''))}</${tag}>\n${list(children.map(itemOf))}`;
}

function itemOf(line: PageLine): string {
  const { text, compactText = text, children, resource, spans } = line;
  if (spans && line.node) return nodeItem(spans, children[0]);
  if (spans) return item(spans.map(span));
  if (children.length > 0) return item([block('h3', line)], true);
  return item([
    resource?.isPrimitive ? span([text, resourceClass(resource, line)]) : escapeText(compactText),
  ]);
}

function nodeItem([title = [''], ...state]: readonly Span[], resources: PageLine | undefined): string {
  const spans = state.map(span).join('');
  if (!resources) return item([span(title), spans]);
  const running = resources.children.length === 0 ? '' : itemOf(resources);
  const status = item([`${span(['Status:'])}${spans}${running}`], true);
  return item([`<h3>${escapeText(title[0])}</h3>\n${list([status])}`], true);
}

const ONLINE: Span = [' online', 'online'];
/** The HTML wording for each condition of a node that is neither offline nor unclean. */
const CONDITIONS: Readonly<Record<string, readonly Span[]>> = {
  online: [ONLINE],
  pending: [[' pending', 'online']],
  maintenance: [ONLINE, [' (in maintenance mode)', 'maint']],
  standby: [ONLINE, [' (in standby)', 'standby']],
  'standby (on-fail)': [ONLINE, [' (in standby, on-fail)', 'standby']],
  'standby (with active resources)': [ONLINE, [' (in standby, with active resources)', 'standby']],
};

/** Returns the name of a node, followed by its state and `suffix`. */
export function nodeSpans(node: NodeInstance, context: StatusContext, suffix: string): Span[] {
  const condition = nodeCondition(node);
  const health = nodeHealth(node, context.state.options);
  const spans: Span[] = [[`${nodeTitle(node, context)}:`, 'bold']];
  spans.push(...(CONDITIONS[condition] ?? [[` ${condition}`, 'offline']]));
  if (health !== 'green') spans.push([` (health is ${health.toUpperCase()})`, `health_${health}`]);
  return suffix === '' ? spans : [...spans, [suffix]];
}

function resourceClass(resource: ResourceInstance, { stopped }: PageLine): string {
  if (!resource.blocked && (resource.maintenance || !resource.managed)) return 'rsc-managed';
  if (resource.ignoreFailure) return 'rsc-failure-ignored';
  if (resource.failed || stopped) return 'rsc-failed';
  return resource.runningOn.length > 1 ? 'rsc-multiple' : 'rsc-ok';
}

function span([text, className]: Span): string {
  return `<span${className === undefined ? '' : ` class="${className}"`}>${escapeText(text)}</span>`;
}

function item(parts: readonly string[], isBlock = false): string {
  const inside = parts.join('');
  return isBlock || parts.length > 1 ? `<li>\n${inside}\n</li>` : `<li>${inside}</li>`;
}

function list(items: readonly string[]): string {
  return items.length > 1 ? `<ul>\n${items.join('\n')}\n</ul>` : `<ul>${items.join('')}</ul>`;
}
