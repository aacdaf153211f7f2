import { HoldfastError } from '@holdfast/model';

/** crmsh's preferences and their defaults, in the order in which crmsh lists them. */
const DEFAULTS: Readonly<Record<string, string>> = {
  editor: process.env.EDITOR ?? 'vi',
  pager: process.env.PAGER ?? 'less',
  user: '',
  'skill-level': 'expert',
  output: 'color',
  colorscheme: 'yellow,normal,cyan,red,green,magenta',
  'sort-elements': 'yes',
  'check-frequency': 'always',
  'check-mode': 'strict',
  wait: 'no',
  'add-quotes': 'yes',
  'manage-children': 'ask',
};

const SWITCHES = ['sort-elements', 'wait', 'add-quotes'];

/**
 * The preferences of one shell session. Only `editor`, `sort-elements` and `manage-children` have an effect. The others
 * are accepted so that crmsh scripts run unchanged.
 */
export class Preferences {
  readonly #values = new Map(Object.entries(DEFAULTS));

  get(name: string): string {
    return this.#values.get(name) ?? '';
  }

  is(name: string): boolean {
    return this.get(name) === 'yes';
  }

  /** Executes a command of the `options` level and returns its output. @throws HoldfastError USAGE */
  execute([command = 'show', ...words]: readonly string[]): string[] {
    switch (command) {
      case 'show':
      case 'list':
        return this.#show(words[0]);
      case 'reset':
        for (const [name, value] of Object.entries(DEFAULTS)) this.#values.set(name, value);
        return [];
      case 'save':
        throw new HoldfastError('USAGE', {
          problem: 'preferences cannot be saved: they last for one session only',
        });
      case 'set':
        return this.#set(words[0] ?? '', words.slice(1));
      default:
        return this.#set(command, words);
    }
  }

  #show(only: string | undefined): string[] {
    const wanted = only === undefined ? undefined : this.#known(only);
    return [...this.#values]
      .filter(([name]) => wanted === undefined || name === wanted)
      .map(([name, value]) => `${name} "${value}"`);
  }

  #set(written: string, words: readonly string[]): string[] {
    const name = this.#known(written);
    const value = words.join(' ');
    if (value === '') throw new HoldfastError('USAGE', { problem: `missing value for ${name}` });
    this.#values.set(name, SWITCHES.includes(name) ? asSwitch(name, value) : value);
    return [];
  }

  #known(written: string): string {
    const name = written.replace(/^core\./, '').replaceAll('_', '-');
    if (!this.#values.has(name)) throw new HoldfastError('USAGE', { problem: `unknown option "${written}"` });
    return name;
  }
}

function asSwitch(name: string, value: string): string {
  if (/^(yes|true|on|1)$/i.test(value)) return 'yes';
  if (/^(no|false|off|0)$/i.test(value)) return 'no';
  throw new HoldfastError('USAGE', { problem: `invalid value "${value}" for ${name}: expected yes or no` });
}
