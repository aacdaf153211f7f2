import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './paths.ts';

/** Stands for lines of output that a guide leaves out. */
export const OMITTED = '...';

/** A guide shows this prompt of `cluster join`. The tests pass the token on standard input, and get no prompt. */
export const JOIN_PROMPT = 'join token:';

/** Gives the token to a guide's `cluster join`. Other commands stay as they are. */
export function withToken(command: string, token: string): string {
  return command.startsWith('holdfast cluster join') ? `echo ${token} | ${command}` : command;
}

/** A command in a `console` block of a guide, with the output that the guide shows below it. */
export interface GuideStep {
  /** The node that the prompt names. */
  readonly node: string;
  readonly command: string;
  readonly shown: readonly string[];
}

/** The parts of an output that differ between runs, with their replacements. */
const VARYING: readonly (readonly [RegExp, string])[] = [
  [/\s+/g, ' '],
  // A simulated watchdog counts as hardware if the tests run on a physical host.
  [/(?<=timer, )hardware\b/g, 'emulated'],
  [/\bhf1\.\S+/g, 'TOKEN'],
  [/(?<=:)[0-9a-f]{32}(?=@)/g, 'PASSWORD'],
  [/\bsince [^(]*\([^)]*\)/g, 'since TIME'],
  [/\b\d+(\.\d+)? m?s\b/g, 'DURATION'],
  [/\b\d+(\.\d+){3}\b/g, 'IP'],
  [/\b[mn]\d\b/g, 'NODE'],
  [/\S*\/(?=\w+\.crm\b)/g, ''],
];

/** Returns a page of the manual, or only its section with the given second-level heading. */
export function readGuide(page: string, heading?: string): string {
  const text = readFileSync(join(ROOT, 'docs', page), 'utf8');
  if (heading === undefined) return text;
  const section = text.split('\n## ').find((each) => each.startsWith(`${heading}\n`));
  if (section === undefined) throw new Error(`${page} has no section "${heading}"`);
  return section;
}

/** Returns the commands of all `console` blocks in a text, in order. */
export function stepsOf(text: string): GuideStep[] {
  return [...text.matchAll(/^```console\n(.*?)^```/gms)]
    .flatMap(([, block = '']) => block.split(/^(?=\w+# )/m))
    .map((step) => {
      const [prompt = '', ...shown] = step.trimEnd().split('\n');
      const [, node = '', command = ''] = /^(\w+)# (.*)/.exec(prompt) ?? [];
      return { node, command, shown };
    });
}

/** Replaces node names, addresses, times and tokens with fixed words, and ignores where lines are wrapped. */
export function normalizeOutput(output: string): string {
  return VARYING.reduce((text, [pattern, word]) => text.replace(pattern, word), output).trim();
}

/** Returns the lines that a guide shows for a step, but that its real output lacks. */
export function missingLines({ shown }: GuideStep, output: string): string[] {
  const actual = normalizeOutput(output);
  return shown.filter(
    (line) => line !== OMITTED && line !== JOIN_PROMPT && !actual.includes(normalizeOutput(line)),
  );
}
