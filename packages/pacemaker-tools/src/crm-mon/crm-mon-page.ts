import { type Line, treeOf } from './crm-mon-tree.ts';

/** Choices that people make about the page. */
export interface PageView {
  /** Browsers load it again after this time. Undefined: never. */
  readonly refreshSeconds?: number | undefined;
  readonly title?: string | undefined;
  /** Address of a style sheet. */
  readonly stylesheet?: string | undefined;
}

/**
 * Colours of the classes, whose names are those that style sheets for the reference's page use: green is well, amber
 * wants a look, red is broken, blue is somebody's choice. Each has a contrast of at least 4.5 to white.
 */
const STYLE = [
  'body { font-family: system-ui, sans-serif; line-height: 1.5; margin: 2rem }',
  '.bold, .warning { font-weight: 600 }',
  '.online, .rsc-ok { color: #1a7f37 }',
  '.health_yellow, .rsc-multiple, .rsc-failure-ignored { color: #9a6700 }',
  '.offline, .health_red, .rsc-failed, .warning { color: #b3261e }',
  '.maint, .standby, .rsc-managed { color: #0b57d0 }',
].join('\n');

/** The text of the monitor as a page. */
export function statusPage(
  text: string,
  { refreshSeconds, title = 'Cluster Status', stylesheet }: PageView,
): string {
  const refresh = `<meta http-equiv="refresh" content="${refreshSeconds}">`;
  const link = `<link rel="stylesheet" href="${escaped(stylesheet ?? '').replaceAll('"', '&quot;')}">`;
  const sections = text
    .trim()
    .split('\n\n')
    // Every resource says by itself that it is not managed.
    .filter((each) => /^\w/.test(each))
    .map((each) => {
      const [head = '', ...lines] = each.split('\n');
      const name = head.replace(/:$/, '');
      return `<h2>${escaped(name)}</h2>\n${list(treeOf(lines).map((line) => itemOf(line, name)))}`;
    });
  return [
    '<!DOCTYPE html>',
    '<html lang="en">',
    '<head>',
    `<title>${escaped(title)}</title>`,
    '<meta charset="utf-8">',
    ...(refreshSeconds === undefined ? [] : [refresh]),
    `<style>${STYLE}</style>`,
    ...(stylesheet === undefined ? [] : [link]),
    '</head>',
    '<body>',
    ...sections,
    '</body>',
    '</html>\n',
  ].join('\n');
}

function itemOf({ text, children }: Line, section: string): string {
  const words = text.replace(/^ *\* /, '');
  if (section === 'Cluster Summary') return item(summaryOf(words));
  if (section === 'Node List') return nodeItem(words, children);
  const below = () => list(children.map((each) => itemOf(each, section)));
  const named = words.replace(/^Node: (?=.*:$)/, '');
  if (named !== words) return item([`<h3>${escaped(named)}</h3>\n${below()}`], true);
  if (children.length > 0) return item([`<h3>${escaped(words.replace(/:$/, ''))}</h3>\n${below()}`], true);
  if (/^\S+( \(\S+\))?\t\(/.test(words)) return item([span(words, resourceClass(words))]);
  if (section === 'Node Attributes') return item([escaped(words.trim().replace(/\s+: /g, ': '))]);
  return item([escaped(section === 'Tickets' ? words.replace(': ', ':\t') : words)]);
}

/** A line of the summary, with the name of its fact in bold. */
function summaryOf(words: string): string[] {
  const [, name, value = ''] = /^(Stack|Current DC|Last updated|Last change): *(.*)$/.exec(words) ?? [];
  const [, before, after] = /^(.*)DISABLED(.*)$/.exec(words) ?? [];
  if (before !== undefined) return [span(before), span('DISABLED', 'bold'), span(after ?? '')];
  if (name === undefined) return [span(words)];
  const title = span(`${name}: `, 'bold');
  if (name === 'Current DC' && value === 'NONE') return [title, span(value, 'warning')];
  const [, dc, quorum] = /^(.* -) partition (\S+) quorum$/.exec(value) ?? [];
  if (dc === undefined) return [title, span(value)];
  const state = span(` ${quorum}`, quorum === 'with' ? undefined : 'warning');
  return [title, span(dc), span(' partition'), state, span(' quorum')];
}

/** `Node n1 (1): standby, feature set 3.16.1`, and with `:` at its end what runs there. */
function nodeItem(words: string, children: readonly Line[]): string {
  const [, name = '', state = '', features] = /^\w+ (.+?): (.*?)(, feature set [^:]*)?:?$/.exec(words) ?? [];
  const spans = [...stateOf(state), ...(features ? [span(features)] : [])].join('');
  if (!words.endsWith(':')) return item([span(`${name}:`, 'bold'), spans]);
  const running = children.flatMap((each) => each.children).map((each) => itemOf(each, 'Resources'));
  const resources = running.length === 0 ? '' : item([`<h3>Resources</h3>\n${list(running)}`], true);
  const status = item([`${span('Status:')}${spans}${resources}`], true);
  return item([`<h3>${escaped(name)}:</h3>\n${list([status])}`], true);
}

function stateOf(state: string): string[] {
  const [, condition = '', health] = /^(.*?)( \(health is \w+\))?$/.exec(state) ?? [];
  const ill = health ? [span(health, `health_${/is (\w+)/.exec(health)?.[1]?.toLowerCase()}`)] : [];
  if (/^(OFFLINE|UNCLEAN)/.test(condition)) return [span(` ${condition}`, 'offline'), ...ill];
  const online = span(' online', 'online');
  if (condition === 'online') return [online, ...ill];
  if (condition === 'maintenance') return [online, span(' (in maintenance mode)', 'maint'), ...ill];
  const standby = /^standby(?: \((.*)\))?$/.exec(condition);
  if (!standby) return [span(` ${condition}`, 'online'), ...ill];
  return [online, span(` (in standby${standby[1] ? `, ${standby[1]}` : ''})`, 'standby'), ...ill];
}

/** The worst that a line says of a resource. */
function resourceClass(words: string): string {
  if (/\((.*, )?(unmanaged|maintenance)\b/.test(words)) return 'rsc-managed';
  if (/failure ignored/.test(words)) return 'rsc-failure-ignored';
  if (/\t +(ORPHANED +)?(FAILED|Stopped)/.test(words)) return 'rsc-failed';
  return / \[ \S+ .*\]$/.test(words) ? 'rsc-multiple' : 'rsc-ok';
}

function span(text: string, name?: string): string {
  return `<span${name === undefined ? '' : ` class="${name}"`}>${escaped(text)}</span>`;
}

function item(parts: readonly string[], isBlock = false): string {
  const inside = parts.join('');
  return isBlock || parts.length > 1 ? `<li>\n${inside}\n</li>` : `<li>${inside}</li>`;
}

function list(items: readonly string[]): string {
  return items.length > 1 ? `<ul>\n${items.join('\n')}\n</ul>` : `<ul>${items.join('')}</ul>`;
}

function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}
