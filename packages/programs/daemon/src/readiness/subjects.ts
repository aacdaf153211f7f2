import {
  booleanOr,
  type Configuration,
  ConfigurationFacts,
  type Primitive,
  parseDurationMs,
} from '@holdfast/model';
import { StartOrder } from './start-order.ts';
import type { Supplier } from './supplies.ts';

/** A resource for which a node checks that it could start it. */
export interface Subject {
  readonly id: string;
  readonly agent: string;
  readonly primitive: Primitive;
  /** The id of its group, or its own. */
  readonly top: string;
  /** Its parameters, or undefined if rules make them depend on the node or the time. */
  readonly parameters: Readonly<Record<string, string>> | undefined;
  /** The entries of `same-files`. */
  readonly sameFiles: readonly string[];
  /** From its `validate-all` operation. */
  readonly test: {
    readonly isEnabled: boolean;
    readonly command: string | undefined;
    readonly timeoutMs: number;
  };
  /** Changes whenever something that the checks read from the configuration does. */
  readonly definition: string;
}

/** What the checks read from a configuration. */
export interface Subjects {
  /** The resources that move between nodes. A clone needs no takeover. */
  readonly subjects: ReadonlyMap<string, Subject>;
  readonly suppliers: readonly Supplier[];
  readonly order: StartOrder;
}

const DEFAULT_TIMEOUT_MS = 20_000;

export function subjectsOf(configuration: Configuration): Subjects {
  const { primitives, resolved } = new ConfigurationFacts(configuration);
  const cloned = new Set(
    configuration.resources.flatMap(({ kind, id }) => (kind === 'group' || kind === 'primitive' ? [] : id)),
  );
  const subjects = new Map<string, Subject>();
  const suppliers: Supplier[] = [];
  for (const [id, { primitive, parents }] of primitives) {
    const agent = [primitive.class, primitive.provider, primitive.type].filter(Boolean).join(':');
    const [usual = new Map<string, string>(), ...conditional] = resolved.possibleParams(id);
    suppliers.push({ id, agent, primitive, values: Object.fromEntries(usual) });
    if (primitive.class === 'stonith' || parents.some((each) => cloned.has(each))) continue;
    const operation = resolved.context.references
      .operations(primitive)
      .find(({ name }) => name === 'validate-all');
    const { enabled, timeout = '' } = operation?.attributes ?? {};
    const command = operation?.params
      .flatMap(({ pairs }) => pairs)
      .find(({ name }) => name === 'command')?.value;
    const read = {
      id,
      agent,
      parameters: conditional.length > 0 ? undefined : Object.fromEntries(usual),
      sameFiles:
        resolved
          .meta(id)
          .get('same-files')
          ?.match(/[^\s,]+/g) ?? [],
      test: {
        isEnabled: booleanOr(enabled, true),
        command,
        timeoutMs: parseDurationMs(timeout) || DEFAULT_TIMEOUT_MS,
      },
    };
    subjects.set(id, { ...read, primitive, top: parents[0] ?? id, definition: JSON.stringify(read) });
  }
  return { subjects, suppliers, order: new StartOrder(configuration, primitives) };
}
