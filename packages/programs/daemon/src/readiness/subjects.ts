import {
  booleanOr,
  type Configuration,
  ConfigurationFacts,
  isStorage,
  type Primitive,
  parseDurationMs,
} from '@holdfast/model';

/** A resource for which a node checks that it could start it. */
export interface Subject {
  readonly id: string;
  readonly agent: string;
  readonly primitive: Primitive;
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

/** A resource that makes files appear on its node. */
export interface Storage {
  readonly id: string;
  readonly agent: string;
  /** Its mount point, if its parameters name one. */
  readonly directory: string | undefined;
}

const DEFAULT_TIMEOUT_MS = 20_000;

/** Returns the resources that move between nodes, and those that provide storage. A clone needs no takeover. */
export function subjectsOf(configuration: Configuration): { subjects: Subject[]; storage: Storage[] } {
  const { primitives, resolved } = new ConfigurationFacts(configuration);
  const cloned = new Set(
    configuration.resources.flatMap(({ kind, id }) => (kind === 'group' || kind === 'primitive' ? [] : id)),
  );
  const subjects: Subject[] = [];
  const storage: Storage[] = [];
  for (const [id, { primitive, parents }] of primitives) {
    const agent = [primitive.class, primitive.provider, primitive.type].filter(Boolean).join(':');
    const [usual = new Map<string, string>(), ...conditional] = resolved.possibleParams(id);
    if (isStorage(primitive))
      storage.push({ id, agent, directory: usual.get('directory')?.replace(/\/+$/, '') });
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
    subjects.push({ ...read, primitive, definition: JSON.stringify(read) });
  }
  return { subjects, storage };
}
