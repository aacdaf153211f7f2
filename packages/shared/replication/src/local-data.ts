/** The kinds of data that replication does not carry to the next primary. */
export const LOCAL_DATA_KINDS = ['unlogged-tables', 'replication-slots', 'settings'] as const;
export type LocalDataKind = (typeof LOCAL_DATA_KINDS)[number];

/** Something that an instance of a database has, and that the others have only if they report it too. */
export interface LocalData {
  readonly kind: LocalDataKind;
  readonly name: string;
  /** Tells different values of one name apart without showing them, since a value may be a secret. */
  readonly digest?: string;
}

/** Returns the kinds that a resource's parameter `disposable` names. */
export function disposableKinds(parameter: string | undefined): LocalDataKind[] {
  const words = parameter?.split(/[\s,]+/) ?? [];
  return LOCAL_DATA_KINDS.filter((kind) => words.includes(kind));
}

/** Returns what a primary has and its successor lacks. */
export function dataLeftBehind(
  primary: readonly LocalData[] = [],
  successor: readonly LocalData[] = [],
): LocalData[] {
  const kept = new Set(successor.map(localDataToText));
  return primary.filter((each) => !kept.has(localDataToText(each)));
}

/** Encodes an item as one line. */
export function localDataToText({ kind, digest = '', name }: LocalData): string {
  return `${kind}:${digest}:${name.replaceAll('\n', ' ')}`;
}

/** Decodes a line. Returns undefined for a kind that only a later version knows. */
export function localDataFromText(text: string): LocalData | undefined {
  const [written, digest, ...name] = text.split(':');
  const kind = LOCAL_DATA_KINDS.find((each) => each === written);
  return kind && { kind, name: name.join(':'), ...(digest ? { digest } : {}) };
}
