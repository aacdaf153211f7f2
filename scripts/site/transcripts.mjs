// Renders the blocks in which commands follow a prompt, and all other lines are their output.

/** `$ `, or a name such as that of a node with `#` or `$`. A bare `#` or `>` begins a line of output. */
const PROMPT = /^(?:[\w@.-]+[#$]|\$) /;
const CONTINUED = /(?:\\|\||&&)$/;
const HERE_DOCUMENT = /(?<!<)<<-? *['"]?([A-Za-z_]\w*)/;

/** @typedef {{ prompt: string, command: string[], output: string[] }} Step */

/**
 * A block without a language counts if it begins with a prompt.
 * @param {string} language
 * @param {string} text
 */
export function isTranscript(language, text) {
  return (language === 'console' || language === '') && PROMPT.test(text);
}

/**
 * Splits a transcript wherever the prompt changes, so that the commands of two hosts are never copied together.
 * @param {string} text
 */
export function splitByHost(text) {
  /** @type {string[]} */
  const parts = [];
  let previous;
  for (const { prompt, command, output } of stepsOf(text)) {
    const before = prompt === previous ? parts.pop() : '';
    parts.push(`${before}${prompt}${[...command, ...output].join('\n')}\n`);
    previous = prompt;
  }
  return parts;
}

/**
 * Returns the HTML of a transcript. The copy button of VitePress omits the elements of the class `vp-copy-ignore`.
 * @param {string} text
 */
export function renderTranscript(text) {
  const steps = stepsOf(text).map(({ prompt, command, output }) =>
    [
      span('prompt vp-copy-ignore', prompt),
      span('command', command.join('\n')),
      span('output vp-copy-ignore', output.map((line) => `\n${line}`).join('')),
    ].join(''),
  );
  return `<pre class="transcript" tabindex="0" v-pre><code>${steps.join('\n')}</code></pre>`;
}

/** @param {string} text begins with a prompt */
function stepsOf(text) {
  /** @type {Step[]} */
  const steps = [];
  for (const line of text.trimEnd().split('\n')) {
    const step = steps.at(-1);
    const [prompt] = PROMPT.exec(line) ?? [];
    if (step && isIncomplete(step.command)) step.command.push(line);
    else if (prompt) steps.push({ prompt, command: [line.slice(prompt.length)], output: [] });
    else step?.output.push(line);
  }
  return steps;
}

/**
 * Returns true if a shell would read another line for the command.
 * @param {readonly string[]} lines
 */
function isIncomplete(lines) {
  const [, delimiter] = HERE_DOCUMENT.exec(lines.join('\n')) ?? [];
  if (delimiter !== undefined && !lines.some((line) => line.trim() === delimiter)) return true;
  return CONTINUED.test(lines.at(-1) ?? '');
}

/**
 * @param {string} classes
 * @param {string} text
 */
function span(classes, text) {
  const escaped = text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  return `<span class="${classes}">${escaped}</span>`;
}
