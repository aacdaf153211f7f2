import { type OptionRule, scanArguments } from '@holdfast/text';
import { CommandFailure, EXIT, HelpRequested } from './command-call.ts';

export type { OptionRule };

/** Parsed options, keyed by the first name in their rule. Flags map to ''. The last occurrence wins. */
export type GivenOptions = ReadonlyMap<string, string>;

/**
 * Parses arguments as Pacemaker's tools do: `-n NAME`, `-nNAME`, `--name NAME`, `--name=NAME`, and combined short
 * options.
 * @param each called for every option in order, for options that may be repeated
 * @param words receives the positional arguments
 * @throws CommandFailure for an unknown option
 */
export function readOptions(
  args: readonly string[],
  rules: readonly OptionRule[],
  each?: (name: string, value: string) => void,
  words: string[] = [],
): GivenOptions {
  const given = new Map<string, string>();
  for (const { start, end, option } of scanArguments(args, rules, { hasShortOptions: true })) {
    if (args[start] === '--') {
      words.push(...args.slice(end));
      break;
    }
    if (!option) {
      words.push(...args.slice(start, end));
      continue;
    }
    const { name, shown, rule, value } = option;
    // Every Pacemaker tool accepts this layout option, so it is ignored.
    if (!rule && name === 'text-fancy') continue;
    if (!rule && /^(help(-.*)?|h|\?)$/.test(name)) throw new HelpRequested(rules.map(ruleText).join(''));
    if (!rule) throw new CommandFailure(EXIT.usage, `Unknown option ${shown}`);
    if (rule.value === 'text' && value === undefined)
      throw new CommandFailure(EXIT.usage, `Missing argument for ${shown}`);
    const [key = name] = rule.names;
    // Deleting first moves a repeated option to the end of the map, so that the last command wins.
    given.delete(key);
    given.set(key, value ?? '');
    each?.(key, value ?? '');
  }
  return given;
}

/** Parses options, each a separate argument, up to the first argument that is not a known option. */
export function readLeadingOptions(
  args: readonly string[],
  rules: readonly OptionRule[],
): { readonly given: GivenOptions; readonly rest: readonly string[] } {
  let end = 0;
  for (;;) {
    const [, letter, name = letter ?? '', value] =
      /^(?:-(\w)|--([\w-]{2,})(=.*)?)$/s.exec(args[end] ?? '') ?? [];
    const rule = rules.find(({ names }) => names.includes(name));
    const next = end + (rule?.value === 'text' && value === undefined ? 2 : 1);
    if (!rule || next > args.length || (rule.value === 'none' && value !== undefined))
      return { given: readOptions(args.slice(0, end), rules), rest: args.slice(end) };
    end = next;
  }
}

/** Formats an option for the usage text, such as `-n, --name=VALUE`. */
function ruleText({ names, value }: OptionRule): string {
  const argument = { none: '', text: '=VALUE', maybe: '[=VALUE]' }[value];
  const letters = names.filter((name) => name.length === 1).map((name) => `-${name}`);
  const words = names.filter((name) => name.length > 1).map((name) => `--${name}${argument}`);
  return `  ${[...letters, ...words].join(', ')}\n`;
}

/** Returns whichever of several mutually exclusive options was given last. */
export function lastOf<T extends string>(given: GivenOptions, names: readonly T[]): T | undefined {
  return [...given.keys()].filter((name): name is T => names.includes(name as T)).at(-1);
}

/** Parses a `NAME=VALUE` argument. */
export function parameterOf(text: string): Readonly<Record<string, string>> {
  const at = text.indexOf('=');
  return at < 0 ? { [text]: '' } : { [text.slice(0, at)]: text.slice(at + 1) };
}
