import { CommandFailure, EXIT } from '../command-call.ts';

/** The sections of `crm_mon`'s output that `--include` and `--exclude` accept, by group. */
const SETS = {
  summary: ['stack', 'dc', 'times', 'counts', 'options', 'maint-mode'],
  fencing: ['fencing-failed', 'fencing-pending', 'fencing-succeeded'],
  others: ['nodes', 'resources', 'attributes', 'failcounts', 'operations', 'failures', 'tickets', 'bans'],
} as const;

export type Section = (typeof SETS)[keyof typeof SETS][number];

const ALL: readonly Section[] = Object.values(SETS).flat();
const DEFAULT_SECTIONS: readonly Section[] = [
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

/** The sections to show: the defaults, modified by the options in command-line order. */
export class ChosenSections {
  readonly #chosen: Set<Section>;
  /** Only constraints whose ids start with this prefix are shown as bans. */
  banPrefix = '';
  /** Set by `resources:KIND`, with which `pcs` asks for a bare list of `stonith`, `resource` or `any` resources. */
  pcsList: string | undefined;

  /** @param isWhole whether all sections are shown by default, as in XML output */
  constructor(isWhole: boolean) {
    this.#chosen = new Set(isWhole ? ALL : DEFAULT_SECTIONS);
  }

  has(...sections: readonly Section[]): boolean {
    return sections.some((each) => this.#chosen.has(each));
  }

  /** Applies an `--include` or `--exclude` list. @throws CommandFailure for an unknown section */
  take(option: 'include' | 'exclude', list: string): void {
    for (const name of list.split(',')) {
      const isEmptied = name === (option === 'include' ? 'none' : 'all');
      const isFilled = name === (option === 'include' ? 'all' : 'none');
      if (isEmptied || isFilled || (name === 'default' && option === 'include')) {
        const next = isEmptied ? [] : isFilled ? ALL.filter((each) => each !== 'options') : DEFAULT_SECTIONS;
        this.#replace(next);
      } else for (const section of this.#named(option, name)) this.#set(section, option === 'include');
    }
  }

  #named(option: string, name: string): readonly Section[] {
    const [key = '', prefix] = name.split(':');
    if (key === 'bans') this.banPrefix = prefix ?? '';
    if (key === 'resources') this.pcsList = prefix;
    if (key === 'summary' || key === 'fencing') return SETS[key];
    if ((ALL as readonly string[]).includes(key)) return [key as Section];
    const validNames = ['all', 'default', 'none', 'summary', 'fencing', ...ALL].sort().join(', ');
    throw new CommandFailure(
      EXIT.usage,
      `--${option} options: ${validNames.replace('bans', 'bans[:PREFIX]')}`,
    );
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
