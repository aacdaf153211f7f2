import {
  ConfigurationDraft,
  configurationOf,
  formatCib,
  nameMatcher,
  printConfiguration,
  type Statement,
  selectObjects,
  showObjects,
  statementId,
} from '@holdfast/formats';
import { type Configuration, cibHeader, type Entity, entitiesOf, HIDDEN_VALUE } from '@holdfast/model';

export interface ShowOptions {
  /** Object selectors in the syntax of `selectObjects`. An empty list selects all objects. */
  readonly words: readonly string[];
  /** @default by-id */
  readonly sorted?: 'by-id' | 'by-kind';
  /** Object ids in order of creation, used for `by-kind`. @default the order of the configuration */
  readonly order?: readonly string[];
  /** The baseline for the `changed` selector. @default the configuration being shown */
  readonly before?: Configuration;
}

/** Formats the configuration, or selected objects, as crmsh statements. @throws HoldfastError NO_SUCH_OBJECT */
export function showConfiguration(
  configuration: Configuration,
  { words, sorted = 'by-id', before = configuration, order }: ShowOptions,
): string {
  const { hide, chosen } = takeHidden(words);
  const wanted = new Set(selected(configuration, chosen, before).map(keyOf));
  return printConfiguration(configuration, {
    hide,
    sorted,
    ...(order ? { order } : {}),
    filter: ({ statement }) => chosen.length === 0 || wanted.has(keyOf(statement)),
  });
}

function selected(whole: Configuration, words: readonly string[], before: Configuration): Statement[] {
  const old = words.includes('changed') ? new ConfigurationDraft(before).objects() : [];
  return selectObjects(new ConfigurationDraft(whole).objects(), words, { before: old });
}

/** Separates `obscure:NAME` arguments, which mask values (`*` is a wildcard), from object selectors. */
function takeHidden(words: readonly string[]): { hide: string[]; chosen: string[] } {
  const hide = words.flatMap((each) => /^obscure:(.+)$/.exec(each)?.[1] ?? []);
  return { hide, chosen: words.filter((each) => !each.startsWith('obscure:')) };
}

/** Returns the ids of the objects that match the selectors. @throws HoldfastError NO_SUCH_OBJECT */
export function selectedIds(configuration: Configuration, words: readonly string[]): string[] {
  return selectObjects(new ConfigurationDraft(configuration).objects(), words).map((each) =>
    each.kind === 'node' ? each.node.name : (statementId(each) ?? ''),
  );
}

/**
 * Formats the configuration as CIB XML. With selectors, includes only those objects and their containers.
 * @param before the baseline for the `changed` selector
 * @param epoch the version of the configuration
 * @throws HoldfastError NO_SUCH_OBJECT
 */
export function showXml(
  whole: Configuration,
  words: readonly string[] = [],
  before: Configuration = whole,
  epoch?: number,
): string {
  const { hide, chosen } = takeHidden(words);
  const configuration = chosen.length === 0 ? whole : selectedPart(whole, chosen, before);
  const header = cibHeader(epoch);
  const text = formatCib({ header, configuration, status: { nodes: [], tickets: [] } });
  if (hide.length === 0) return text;
  const isHidden = nameMatcher(hide);
  return text.replace(/(<nvpair\b[^>]* name="([^"]*)" value=")[^"]*/g, (all, before: string, name: string) =>
    isHidden(name) ? before + HIDDEN_VALUE : all,
  );
}

function selectedPart(whole: Configuration, words: readonly string[], before: Configuration): Configuration {
  const wanted = new Set(selected(whole, words, before).map(keyOf));
  // XML nests a group member or clone child in its parent, so the parent has to be included.
  const holdsWanted = (entity: Entity): boolean =>
    showObjects(configurationOf([entity])).some(({ statement }) => wanted.has(keyOf(statement)));
  return configurationOf(entitiesOf(whole).filter(holdsWanted));
}

function keyOf(statement: Statement): string {
  return statement.kind === 'node' ? `node ${statement.node.name}` : (statementId(statement) ?? '');
}
