/** An option of a command, with all of its short and long names. */
export interface OptionRule {
  readonly names: readonly string[];
  /** Whether the option takes a value. `maybe` takes the next argument unless that is itself an option. */
  readonly value: 'none' | 'text' | 'maybe';
}

interface ScannedOption {
  /** The name as it is written, without dashes. */
  readonly name: string;
  /** The name with its dashes, for messages. */
  readonly shown: string;
  /** Undefined for an unknown option. */
  readonly rule: OptionRule | undefined;
  /** Undefined if no value is given, even where the rule requires one. */
  readonly value: string | undefined;
}

interface ScannedArgument {
  /** Index of the argument. */
  readonly start: number;
  /** Index after the argument, or after its value if that is a separate argument. */
  readonly end: number;
  /** Absent for a positional argument and for `--`. */
  readonly option?: ScannedOption;
}

/**
 * Splits a command line into positional arguments and options: `--name VALUE` and `--name=VALUE`. It rejects nothing
 * and continues after `--`, because the commands differ in both. Node's `parseArgs` cannot serve them: it has no
 * optional values, and it reads a score such as `-inf:` as short options.
 * @param hasShortOptions whether to read `-n VALUE`, `-nVALUE` and combined letters too
 */
export function* scanArguments(
  args: readonly string[],
  rules: readonly OptionRule[],
  { hasShortOptions = false } = {},
): Generator<ScannedArgument> {
  const ruleOf = (name: string) => rules.find(({ names }) => names.includes(name));
  for (let start = 0, end = 1; start < args.length; start = end++) {
    const arg = args[start] ?? '';
    const scan = (name: string, shown: string, attached: string | undefined): ScannedArgument => {
      const rule = ruleOf(name);
      const value = attached ?? (takesNext(rule, args[end]) ? args[end++] : undefined);
      return { start, end, option: { name, shown, rule, value } };
    };
    if (arg.startsWith('--') && arg !== '--') {
      const at = arg.indexOf('=');
      const shown = at < 0 ? arg : arg.slice(0, at);
      yield scan(shown.slice(2), shown, at < 0 ? undefined : arg.slice(at + 1));
    } else if (hasShortOptions && /^-[^-]/.test(arg)) {
      for (let at = 1; at < arg.length; at++) {
        const name = arg.charAt(at);
        const takesRest = (ruleOf(name)?.value ?? 'none') !== 'none' && at + 1 < arg.length;
        yield scan(name, `-${name}`, takesRest ? arg.slice(at + 1) : undefined);
        if (takesRest) break;
      }
    } else yield { start, end };
  }
}

function takesNext(rule: OptionRule | undefined, next: string | undefined): boolean {
  if (next === undefined) return false;
  return rule?.value === 'text' || (rule?.value === 'maybe' && !next.startsWith('-'));
}
