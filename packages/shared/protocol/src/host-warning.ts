import { codec } from '@holdfast/model';
import { findingRow } from './finding-catalogue.ts';
import { type Remedy, type StatusWarning, statusWarning, type WarningCode } from './status-warning.ts';

/** A warning about a host, in the form in which its daemon publishes it to the other nodes. */
export interface HostWarning extends StatusWarning {
  /** The text to show instead if many nodes report the same key. */
  readonly manyText?: string;
}

/** The most warnings that are taken from one message. */
export const MAX_HOST_WARNINGS = 20;
const MAX_CHARS = 600;
const MAX_ARGUMENTS = 20;
const RESOURCES = codec.list(codec.string(1, MAX_CHARS), 100);
/** A later time could not be formatted. */
const TIME = codec.where(codec.count, (ms) => ms < 2 ** 48);
const TIMES = codec.list(TIME, 10);

type Unchecked<T> = Partial<Record<keyof T, unknown>>;

/**
 * Returns the well-formed warnings in a node's gossip. A node speaks only for its own host.
 * @param usualCode the code of a warning that has none, like the early warnings of 0.13.0
 */
export function hostWarningsIn(
  from: string,
  payload: readonly unknown[],
  usualCode?: WarningCode,
): HostWarning[] {
  const warnings = payload.flatMap((each) => {
    const { code = usualCode, ...sent }: Unchecked<HostWarning> = each ?? {};
    const fact = sent.fact ?? sent.text;
    if (typeof code !== 'string' || !findingRow(code)?.isOfHost || typeof fact !== 'string') return [];
    const remedy = remedyIn(sent.remedy ?? {});
    const { resources, timesMs, atMs } = sent;
    const about = {
      nodes: [from],
      ...textsIn(sent, ['key', 'cause', 'advice']),
      ...(remedy && { remedy }),
      ...(codec.accepts(RESOURCES, resources) && { resources }),
      ...(codec.accepts(TIMES, timesMs) && { timesMs }),
      ...(codec.accepts(TIME, atMs) && { atMs }),
    };
    return {
      ...statusWarning(code as WarningCode, fact.slice(0, MAX_CHARS), about),
      ...textsIn(sent, ['manyText']),
    };
  });
  return warnings.slice(0, MAX_HOST_WARNINGS);
}

/** A remedy is never shortened, because that could change its command or drop its precondition. */
function remedyIn(sent: Unchecked<Remedy>): Remedy | undefined {
  const { arguments: words, precondition = '', purpose = '' } = sent;
  if (!Array.isArray(words) || words.length > MAX_ARGUMENTS) return undefined;
  const fits = (text: unknown) => typeof text === 'string' && text.length <= MAX_CHARS;
  return [...words, precondition, purpose].every(fits)
    ? { arguments: words, ...textsIn(sent, ['precondition', 'purpose']) }
    : undefined;
}

function textsIn<Name extends string>(
  sent: Partial<Record<NoInfer<Name>, unknown>>,
  names: readonly Name[],
): Partial<Record<Name, string>> {
  const texts: Partial<Record<Name, string>> = {};
  for (const name of names) {
    const text = sent[name];
    if (typeof text === 'string') texts[name] = text.slice(0, MAX_CHARS);
  }
  return texts;
}
