import { CommandFailure, EXIT } from '../command-call.ts';

/** Parts of the monitor's output that are chosen by name. */
const SETS = {
  summary: ['stack', 'dc', 'times', 'counts', 'options', 'maint-mode'],
  fencing: ['fencing-failed', 'fencing-pending', 'fencing-succeeded'],
  others: ['nodes', 'resources', 'attributes', 'failcounts', 'operations', 'failures', 'tickets', 'bans'],
} as const;

/** One part of the output. */
export type Section = (typeof SETS)[keyof typeof SETS][number];

const ALL: readonly Section[] = Object.values(SETS).flat();
/** Parts that a text has unless it is told otherwise. */
const USUAL: readonly Section[] = [
  'stack',
  'dc',
  'times',
  'counts',
  'maint-mode',
  'nodes',
  'resources',
  'failures',
  'fencing-failed',
  'fencing-pending',
];

/** Chosen parts: the usual ones, changed by options in the order in which they are given. */
export class ChosenSections {
  readonly #chosen: Set<Section>;
  /** Beginning of the ids of the constraints that are shown as bans. */
  banPrefix = '';
  /** Set by `resources:KIND`, with which `pcs` asks for a bare list of `stonith`, `resource` or `any` resources. */
  pcsList: string | undefined;

  /** @param isWhole everything is usual, as in XML */
  constructor(isWhole: boolean) {
    this.#chosen = new Set(isWhole ? ALL : USUAL);
  }

  has(...sections: readonly Section[]): boolean {
    return sections.some((each) => this.#chosen.has(each));
  }

  /** Takes `--include` or `--exclude` with a list of names. @throws CommandFailure for names that there are not */
  take(option: 'include' | 'exclude', list: string): void {
    for (const name of list.split(',')) {
      const isEmptied = name === (option === 'include' ? 'none' : 'all');
      const isFilled = name === (option === 'include' ? 'all' : 'none');
      if (isEmptied || isFilled || (name === 'default' && option === 'include')) {
        const next = isEmptied ? [] : isFilled ? ALL.filter((each) => each !== 'options') : USUAL;
        this.#replace(next);
      } else for (const section of this.#named(option, name)) this.#set(section, option === 'include');
    }
  }

  #named(option: string, name: string): readonly Section[] {
    const [word = '', prefix] = name.split(':');
    if (word === 'bans') this.banPrefix = prefix ?? '';
    if (word === 'resources') this.pcsList = prefix;
    if (word === 'summary' || word === 'fencing') return SETS[word];
    if ((ALL as readonly string[]).includes(word)) return [word as Section];
    const words = ['all', 'default', 'none', 'summary', 'fencing', ...ALL].sort().join(', ');
    throw new CommandFailure(EXIT.usage, `--${option} options: ${words.replace('bans', 'bans[:PREFIX]')}`);
  }

  #replace(sections: readonly Section[]): void {
    this.#chosen.clear();
    for (const each of sections) this.#chosen.add(each);
  }

  #set(section: Section, isShown: boolean): void {
    if (isShown) this.#chosen.add(section);
    else this.#chosen.delete(section);
  }
}
