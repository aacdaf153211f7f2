import { GUARANTEE, HoldfastError } from '@holdfast/model';
import { type ExampleValue, type ExampleValues, NONE, neededValues } from './fill-example.ts';
import type { Example, Placeholder } from './read-example.ts';

/** Prompts the user for a value. The input is not echoed if it is a secret. */
export type Prompt = (question: string, isSecret?: boolean) => Promise<string>;

export interface CollectOptions {
  readonly machines: readonly string[];
  /** Values supplied in advance. Per-node values are separated by commas or whitespace. */
  readonly given: ReadonlyMap<string, string>;
  /** The prompt function. If absent, a missing value without a default is an error. */
  readonly ask?: Prompt | undefined;
  readonly log: (line: string) => void;
}

const NONE_KEYWORD = 'none';

const MACHINE = /^[A-Za-z0-9][\w.-]*$/;

/**
 * Parses a list of node names separated by commas or whitespace.
 * @throws HoldfastError USAGE if a name is invalid or repeated, or the example needs a different number of nodes
 */
export function readMachines(example: Example, text: string): string[] {
  const names = listOf(text);
  const wrong = names.find((each) => !MACHINE.test(each));
  if (wrong !== undefined) refuse(`invalid node name "${wrong}"`);
  const twice = names.find((each, at) => names.indexOf(each) !== at);
  if (twice !== undefined) refuse(`node ${twice} is listed twice`);
  if (!supportsNodeCount(example, names.length))
    refuse(`example ${example.name} requires ${machinesText(example)}, not ${names.length}`);
  return names;
}

/** Returns true if an example supports the given number of nodes. */
export function supportsNodeCount({ machines: { least, most } }: Example, count: number): boolean {
  return count >= least && count <= most;
}

/** Formats an example's supported node count, such as `2 nodes` or `3 to 5 nodes`. */
export function machinesText({ machines: { least, most } }: Pick<Example, 'machines'>): string {
  if (most === Number.POSITIVE_INFINITY) return `${least} or more nodes`;
  return `${least === most ? least : `${least} to ${most}`} nodes`;
}

/**
 * Collects all values that an example needs. Prompts for a value that was not supplied or, if prompting is not
 * possible, uses its default. @throws HoldfastError USAGE listing every missing or invalid value
 */
export async function collectValues(example: Example, options: CollectOptions): Promise<ExampleValues> {
  const { machines, given, ask } = options;
  const names = example.placeholders.map(({ name }) => name);
  const unknown = [...given.keys()].find((name) => !names.includes(name));
  if (unknown !== undefined)
    refuse(`unknown setting ${unknown} for example ${example.name} (available: ${names.join(', ')})`);
  const values = new Map<string, ExampleValue>();
  const problems = invalidValueErrors(example, options);
  const claims = new UniqueValues();
  // Report invalid values before the user spends time on the prompts.
  if (problems.length > 0 && ask) refuse(problems.join('; '));
  for (const placeholder of example.placeholders) {
    const { name, default: defaultValue } = placeholder;
    // Skip values that are no longer needed, such as the password of a device that was set to `none`.
    if (!neededValues(example, machines, values).includes(placeholder)) continue;
    // Resources that prefer availability need no fence device, so one is configured only if it is given.
    const needsNoDevice = name === 'power' && values.get(GUARANTEE) === 'availability';
    // With a replica to spare, the default mode costs no writes.
    const isUnneeded = needsNoDevice || (name === 'synchronous' && machines.length > 2);
    const text = given.get(name) ?? (isUnneeded ? NONE_KEYWORD : ask ? undefined : defaultValue);
    if (text !== undefined) {
      const value = readValue(placeholder, text, machines.length);
      if (value === undefined) continue;
      values.set(name, value);
      for (const [at, each] of (typeof value === 'object' ? value : [value]).entries()) {
        const label = labelOf(placeholder, machines[at]);
        const other = claims.claim(placeholder, each, label);
        if (other !== undefined) problems.push(`${String(each)} is used for both ${other} and ${label}`);
      }
    } else if (ask) values.set(name, await promptFor(placeholder, { ...options, ask }, claims));
    else problems.push(`${name} is missing (${describe(placeholder)})`);
  }
  if (problems.length > 0) refuse(`${problems.join('; ')}. Set values with --set NAME=VALUE`);
  return values;
}

function invalidValueErrors({ placeholders }: Example, { machines, given }: CollectOptions): string[] {
  return placeholders.flatMap((placeholder) => {
    const text = given.get(placeholder.name);
    if (text === undefined || readValue(placeholder, text, machines.length) !== undefined) return [];
    return [
      `invalid value for ${placeholder.name}: expected ${expectedFormat(placeholder, machines.length)}`,
    ];
  });
}

/** Tracks the values that must be unique, and the placeholder that uses each. */
class UniqueValues {
  readonly #holders = new Map<string, string>();

  /** Reserves a value. Returns the label of the placeholder that already has it, or undefined if it was free. */
  claim({ kind }: Placeholder, value: string | symbol, label: string): string | undefined {
    if (!kind.isDistinct || typeof value === 'symbol') return undefined;
    const key = value.toLowerCase().replace(/\.service$/, '');
    const holder = this.#holders.get(key);
    if (holder === undefined) this.#holders.set(key, label);
    return holder;
  }
}

function labelOf({ name, isEach }: Placeholder, machine: string | undefined): string {
  return isEach && machine !== undefined ? `${name} of ${machine}` : name;
}

async function promptFor(
  placeholder: Placeholder,
  { machines, ask, log }: CollectOptions & { readonly ask: Prompt },
  claims: UniqueValues,
): Promise<ExampleValue> {
  const { name, kind, isEach, default: defaultValue } = placeholder;
  log(`${name}: ${describe(placeholder)}`);
  const one = async (label: string): Promise<string | typeof NONE> => {
    for (;;) {
      const typed = await ask(
        `  ${label}${defaultValue === undefined ? '' : ` [${defaultValue}]`}: `,
        kind.isSecret,
      );
      const answer = kind.isSecret ? typed : typed.trim();
      const value = readValue({ ...placeholder, isEach: false }, answer || (defaultValue ?? ''), 1);
      if (typeof value === 'string' || value === NONE) {
        const other = claims.claim(placeholder, value, label);
        if (other === undefined) return value;
        log(`  this value is already used for ${other}`);
        continue;
      }
      log(`  invalid value: expected ${expectedFormat({ ...placeholder, isEach: false }, 1)}`);
    }
  };
  if (!isEach) return one(name);
  const found: string[] = [];
  for (const machine of machines) {
    const value = await one(labelOf(placeholder, machine));
    if (value === NONE) return NONE;
    found.push(value);
  }
  return found;
}

function readValue(
  { kind, isEach, isOptional }: Placeholder,
  text: string,
  machines: number,
): ExampleValue | undefined {
  if (isOptional && text === NONE_KEYWORD) return NONE;
  const parts = isEach ? listOf(text) : [text];
  // Control characters are rejected because a line break would terminate the statement.
  const fits = parts.every((each) => each !== '' && !/\p{Cc}/u.test(each) && kind.fits(each));
  if (!fits || (isEach && parts.length !== machines)) return undefined;
  return isEach ? parts : text;
}

function describe({ text, isOptional }: Placeholder): string {
  return isOptional ? `${text}, or ${NONE_KEYWORD}` : text;
}

function expectedFormat({ kind, isEach, isOptional }: Placeholder, machines: number): string {
  const each = isEach ? `, one for each of the ${machines} nodes` : '';
  return `${kind.text}${each}${isOptional ? `, or ${NONE_KEYWORD}` : ''}`;
}

function listOf(text: string): string[] {
  return text.split(/[\s,]+/).filter((each) => each !== '');
}

function refuse(problem: string): never {
  throw new HoldfastError('USAGE', { problem });
}
