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
import { type Configuration, type Entity, entitiesOf, HIDDEN_VALUE } from '@holdfast/model';

export interface ShowOptions {
  /** Words that choose objects, as `selectObjects` of the model reads them; empty: all. */
  readonly words: readonly string[];
  /** @default by-id */
  readonly sorted?: 'by-id' | 'by-kind';
  /** Ids in the order in which they came, for `by-kind`. @default that of the configuration */
  readonly order?: readonly string[];
  /** The configuration that the word `changed` compares with. @default the same */
  readonly before?: Configuration;
}

/** The configuration, or some objects of it, as statements. @throws HoldfastError NO_SUCH_OBJECT */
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

/** `obscure:NAME` hides the values of a name, with `*` for any letters; the other words choose objects. */
function takeHidden(words: readonly string[]): { hide: string[]; chosen: string[] } {
  const hide = words.flatMap((each) => /^obscure:(.+)$/.exec(each)?.[1] ?? []);
  return { hide, chosen: words.filter((each) => !each.startsWith('obscure:')) };
}

/** The ids of the objects some words select. @throws HoldfastError NO_SUCH_OBJECT */
export function selectedIds(configuration: Configuration, words: readonly string[]): string[] {
  return selectObjects(new ConfigurationDraft(configuration).objects(), words).map((each) =>
    each.kind === 'node' ? each.node.name : (statementId(each) ?? ''),
  );
}

/** Schema of the CIB that is shown. */
export const SHOWN_SCHEMA = 'pacemaker-4.0';

/**
 * The configuration as a CIB, or the objects that words choose, in what holds them.
 * @param before the configuration that the word `changed` compares with
 * @throws HoldfastError NO_SUCH_OBJECT
 */
export function showXml(
  whole: Configuration,
  words: readonly string[] = [],
  before: Configuration = whole,
): string {
  const { hide, chosen } = takeHidden(words);
  const configuration = chosen.length === 0 ? whole : selectedPart(whole, chosen, before);
  const header = { 'validate-with': SHOWN_SCHEMA, admin_epoch: '0', epoch: '1', num_updates: '0' };
  const text = formatCib({ header, configuration, status: { nodes: [], tickets: [] } });
  if (hide.length === 0) return text;
  const isHidden = nameMatcher(hide);
  return text.replace(/(<nvpair\b[^>]* name="([^"]*)" value=")[^"]*/g, (all, before: string, name: string) =>
    isHidden(name) ? before + HIDDEN_VALUE : all,
  );
}

function selectedPart(whole: Configuration, words: readonly string[], before: Configuration): Configuration {
  const wanted = new Set(selected(whole, words, before).map(keyOf));
  // In XML a member stands in what holds it.
  const holdsWanted = (entity: Entity): boolean =>
    showObjects(configurationOf([entity])).some(({ statement }) => wanted.has(keyOf(statement)));
  return configurationOf(entitiesOf(whole).filter(holdsWanted));
}

function keyOf(statement: Statement): string {
  return statement.kind === 'node' ? `node ${statement.node.name}` : (statementId(statement) ?? '');
}
