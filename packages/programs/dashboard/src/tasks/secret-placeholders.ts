import type { ParsedStatement } from '@holdfast/formats';
import {
  type Configuration,
  HIDDEN_VALUE,
  HoldfastError,
  isMaskedValue,
  type SecretTest,
  withoutSecrets,
} from '@holdfast/model';

/** Stands for a secret that was typed. */
const TYPED = 'typed-secret';
/** Marks a secret until it gets its number. Asterisks would not do, because the rest of the value may have some. */
const MARK = '\0';

/**
 * Replaces the secrets of a configuration with placeholders such as `******2`, and restores them in edited statements.
 * The number keeps a secret with its parameter when statements are reordered, renamed or copied.
 */
export class SecretPlaceholders {
  /** The configuration with the placeholders. */
  readonly hidden: Configuration;
  /** The original values, by parameter name and displayed value. Under another name, a secret would be displayed. */
  readonly #values = new Map<string, string>();

  readonly #isSecret: SecretTest;

  constructor(configuration: Configuration, isSecret: SecretTest) {
    this.#isSecret = isSecret;
    const originals = stringsIn(configuration);
    let index = 0;
    let count = 0;
    this.hidden = mapStrings(withoutSecrets(configuration, isSecret, MARK), (value, name) => {
      const original = originals[index++] ?? value;
      const shown = value === original ? value : value.replaceAll(MARK, () => `${HIDDEN_VALUE}${++count}`);
      if (isMaskedValue(shown)) this.#values.set(`${name}\n${shown}`, original);
      return shown;
    });
  }

  /** Replaces the secrets that the user has typed, so that no result depends on whether one is the present value. */
  withoutTyped(statements: readonly ParsedStatement[]): ParsedStatement[] {
    return statements.map(({ statement, position }) => {
      const masked = stringsIn(withoutSecrets(statement, this.#isSecret, TYPED));
      let index = 0;
      const map = (value: string) => {
        const other = masked[index++] ?? value;
        return isMaskedValue(value) ? value : other;
      };
      return { position, statement: mapStrings(statement, map) };
    });
  }

  /** @throws HoldfastError CONFIG_INVALID with the position, if a value with a placeholder was changed */
  restore(statements: readonly ParsedStatement[]): ParsedStatement[] {
    return statements.map(({ statement, position }) => ({
      position,
      statement: mapStrings(statement, (value, name) => {
        const original = isMaskedValue(value) ? this.#values.get(`${name}\n${value}`) : value;
        if (original !== undefined) return original;
        const problem = `${name} contains a hidden secret: leave the value unchanged, or enter all of it`;
        throw new HoldfastError('CONFIG_INVALID', { problem }, position);
      }),
    }));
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
