import type { ParsedStatement } from '@holdfast/formats';
import {
  type Configuration,
  HIDDEN_VALUE,
  HoldfastError,
  harmlessData,
  harmlessValue,
  isMaskedValue,
  type SecretTest,
} from '@holdfast/model';

export const PLACEHOLDER = /(?<!\*)\*{6}\d+/g;

/**
 * Replaces the hidden parts of a configuration with placeholders such as `******2`, and restores them in edited
 * statements. The number keeps a part with its parameter when statements are reordered, renamed or copied.
 */
export class SecretPlaceholders {
  /** The configuration with the placeholders. */
  readonly hidden: Configuration;
  readonly #parts = new Map<string, string>();
  /** The name of the value in which each placeholder stands. Under another name, its part might be displayed. */
  readonly #names = new Map<string, string>();
  /** The original values, by name and displayed value. */
  readonly #values = new Map<string, string>();
  readonly #isSecret: SecretTest;

  constructor(configuration: Configuration, isSecret: SecretTest) {
    this.#isSecret = isSecret;
    const hidden = harmlessData(configuration, isSecret, (part) => {
      const placeholder = `${HIDDEN_VALUE}${this.#parts.size + 1}`;
      this.#parts.set(placeholder, part);
      return placeholder;
    });
    const originals = stringsIn(configuration);
    let index = 0;
    this.hidden = mapStrings(hidden, (shown, name) => {
      const original = originals[index++] ?? shown;
      if (shown === original) return shown;
      this.#values.set(`${name}\n${shown}`, original);
      for (const placeholder of shown.match(PLACEHOLDER) ?? []) this.#names.set(placeholder, name);
      return shown;
    });
  }

  /** @throws HoldfastError CONFIG_INVALID with the position, if a hidden part would be displayed in its new place */
  restore(statements: readonly ParsedStatement[]): ParsedStatement[] {
    return statements.map(({ statement, position }) => ({
      position,
      statement: mapStrings(statement, (value, name) => {
        const original = this.#values.get(`${name}\n${value}`) ?? this.#restoreParts(name, value);
        if (original !== undefined) return original;
        const problem = `${name} contains a hidden part: leave it in its place, or enter all of the value`;
        throw new HoldfastError('CONFIG_INVALID', { problem }, position);
      }),
    }));
  }

  #restoreParts(name: string, value: string): string | undefined {
    const placeholders = (value.match(PLACEHOLDER) ?? []).filter((each) => this.#parts.has(each));
    if (placeholders.length === 0) return isMaskedValue(value) ? undefined : value;
    if (placeholders.some((each) => this.#names.get(each) !== name)) return undefined;
    const partOf = (placeholder: string) => this.#parts.get(placeholder) ?? placeholder;
    const restored = value.replace(PLACEHOLDER, partOf);
    const shown = (text: string) => harmlessValue(name, text, this.#isSecret);
    // If the parts make no difference to what is displayed, nothing of them is displayed.
    return shown(restored) === shown(value) ? restored : undefined;
  }
}

/** Returns all strings in plain data, in order. */
export function stringsIn(data: unknown): string[] {
  const strings: string[] = [];
  mapStrings(data, (value) => {
    strings.push(value);
    return value;
  });
  return strings;
}

/** Maps each string in plain data. The name is that of its parameter, or else of its field. */
function mapStrings<T>(data: T, map: (value: string, name: string) => string, name = ''): T {
  if (typeof data === 'string') return map(data, name) as T;
  if (Array.isArray(data)) return data.map((each) => mapStrings(each, map, name)) as T;
  if (typeof data !== 'object' || data === null) return data;
  const own = 'name' in data && typeof data.name === 'string' ? data.name : name;
  return Object.fromEntries(
    Object.entries(data).map(([key, value]) => [key, mapStrings(value, map, key === 'value' ? own : key)]),
  ) as T;
}
