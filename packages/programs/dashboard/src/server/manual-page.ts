import { posix } from 'node:path';

const INLINE = /`([^`]+)`|\[([^\]]+)\]\(([^)\s]+)\)|\*\*(.+?)\*\*/gs;
const LIST_ITEM = /^(?:-|\d+\.) /m;
/** A fenced block of code, or else a run of lines that are not empty. */
const BLOCK = /^ *```.*\n([\s\S]*?)^ *```$|(?:^(?! *```).+\n?)+/gm;

/**
 * Renders a page of the manual as HTML. It knows only the Markdown that the runbooks use, and escapes all text.
 * @param page the page's path in the manual @param served the pages that a link can lead to
 */
export function renderManualPage(markdown: string, page: string, served: readonly string[]): string {
  const link = (words: string, target: string): string => {
    const [file = ''] = target.split('#');
    const other = file === '' ? page : posix.join(posix.dirname(page), file);
    if (served.includes(other)) return `<a href="${escaped(target)}">${inline(words)}</a>`;
    return `${inline(words)} <span class="quiet">(${escaped(target.includes(':') ? target : other)})</span>`;
  };
  const inline = (text: string): string => {
    let html = '';
    let at = 0;
    for (const { 0: all, 1: code, 2: words = '', 3: target, 4: bold = '', index } of text.matchAll(INLINE)) {
      html += escaped(text.slice(at, index));
      if (code !== undefined) html += `<code>${escaped(code)}</code>`;
      else html += target === undefined ? `<b>${inline(bold)}</b>` : link(words, target);
      at = index + all.length;
    }
    return html + escaped(text.slice(at));
  };
  const blocks = [...markdown.matchAll(BLOCK)].map(([text, code]) =>
    code === undefined ? renderBlock(text.trimEnd(), inline) : `<pre>${escaped(code)}</pre>`,
  );
  return [
    '<!doctype html><html lang="en"><meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    `<title>${escaped(/^# (.*)/.exec(markdown)?.[1] ?? page)}</title>`,
    '<link rel="icon" href="/icon.svg"><link rel="stylesheet" href="/style.css">',
    `<main class="manual">${blocks.join('\n')}</main>`,
  ].join('\n');
}

function renderBlock(text: string, inline: (text: string) => string): string {
  const each = (tag: string, parts: readonly string[]) =>
    parts.map((part) => `<${tag}>${inline(part.trim())}</${tag}>`).join('');
  const [, marks, title = ''] = /^(#{1,6}) (.*)$/.exec(text) ?? [];
  if (marks) {
    const id = title
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-');
    return `<h${marks.length} id="${id}">${inline(title)}</h${marks.length}>`;
  }
  if (text.startsWith('<!--')) return '';
  if (text.startsWith('    ')) return `<pre>${escaped(text.replace(/^ {4}/gm, ''))}</pre>`;
  if (text.startsWith('>')) return each('blockquote', [text.replace(/^> ?/gm, '')]);
  if (text.startsWith('|')) {
    const [head = [], , ...rows] = text.split('\n').map((row) =>
      row
        .split(/(?<!\\)\|/)
        .slice(1, -1)
        .map((cell) => cell.replaceAll('\\|', '|')),
    );
    return `<table><tr>${each('th', head)}${rows.map((row) => `<tr>${each('td', row)}`).join('')}</table>`;
  }
  if (text.search(LIST_ITEM) !== 0) return each('p', [text]);
  const items = each('li', text.split(LIST_ITEM).slice(1));
  // A block of code ends a list, so the steps after it must keep their numbers.
  return text.startsWith('-')
    ? `<ul>${items}</ul>`
    : `<ol start="${Number.parseInt(text, 10)}">${items}</ol>`;
}

function escaped(text: string): string {
  return text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
}
