// Renders the runbooks that the dashboard serves.
import { posix } from 'node:path';
import { Marked } from 'marked';

/**
 * Renders a page of the manual as HTML. Raw HTML is shown as text, except for comments.
 * @param {string} markdown
 * @param {string} page the page's path in the manual
 * @param {readonly string[]} served the pages that a link can lead to
 */
export function renderManualPage(markdown, page, served) {
  const marked = new Marked({
    renderer: {
      html: ({ text }) => (text.startsWith('<!--') ? '' : escaped(text)),
      heading({ depth, text, tokens }) {
        const id = text
          .toLowerCase()
          .replace(/[^\w -]/g, '')
          .replaceAll(' ', '-');
        return `<h${depth} id="${id}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
      },
      link({ href, tokens }) {
        const words = this.parser.parseInline(tokens);
        const [file = ''] = href.split('#');
        const other = file === '' ? page : posix.join(posix.dirname(page), file);
        if (served.includes(other)) return `<a href="${escaped(href)}">${words}</a>`;
        return `${words} <span class="quiet">(${escaped(href.includes(':') ? href : other)})</span>`;
      },
    },
    // A bare address stays text, because a link that is not served would repeat it.
    tokenizer: { url: () => undefined },
  });
  return [
    '<!doctype html><html lang="en"><meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    `<title>${escaped(/^# (.*)/.exec(markdown)?.[1] ?? page)}</title>`,
    '<link rel="icon" href="/icon.svg"><link rel="stylesheet" href="/style.css">',
    `<main class="manual">${marked.parse(markdown, { async: false })}</main>`,
  ].join('\n');
}

/** @param {string} text */
function escaped(text) {
  return text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
}
