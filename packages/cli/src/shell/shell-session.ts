import { formatConfiguredNodes } from '@holdfast/admin';
import {
  LEVELS as COMMANDS,
  helpTopic,
  LEVELS_IN_CONFIGURE,
  ROOT,
  splitLine,
  translateCrm,
  wholeWord,
} from '@holdfast/crmsh-pcs';
import { STATEMENT_KEYWORDS } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { completeWords } from '../complete/complete-words.ts';
import { CONFIGURE_COMMANDS, ConfigureLevel } from './configure-level.ts';
import { Preferences } from './preferences.ts';
import type { ShellHost } from './shell-host.ts';
import { EVENT_COMMANDS, TriedEvents } from './tried-events.ts';
import { COPY_COMMANDS, WorkingCopy } from './working-copy.ts';

const LEVELS = [
  'configure',
  'resource',
  'node',
  'cluster',
  'options',
  'ra',
  'cib',
  'corosync',
  'history',
  'site',
  'cibstatus',
  'assist',
] as const;
/** Levels of crmsh that ours lacks: what a script says there must not be taken for words of the level around it. */
const ELSEWHERE = ['template', 'script'] as const;
type Level = 'root' | (typeof LEVELS)[number] | (typeof ELSEWHERE)[number];

const TIMEFRAME = ['limit', 'timeframe'];
const LEAVE = ['up', 'end', 'back'];
const QUIT = ['quit', 'exit', 'bye'];

/**
 * The interactive shell: levels as in crmsh, and in `configure` a draft to which nothing else sees until `commit`.
 * It knows no terminal; lines go in, lines come out through the host.
 */
export class ShellSession {
  readonly #host: ShellHost;
  #level: Level = 'root';
  /** The level was entered from `configure`. */
  #isInside = false;
  readonly #preferences = new Preferences();
  /** A line was refused: a script commits only by its own word from then on. */
  #refused = false;
  readonly #configure: ConfigureLevel;
  readonly #copy: WorkingCopy;
  readonly #events: TriedEvents;
  /** Flags for the time that `history limit` chose. */
  #timeframe: readonly string[] = [];
  /** Lines that ended with a backslash so far. */
  #unfinished = '';

  constructor(host: ShellHost) {
    this.#host = host;
    this.#events = new TriedEvents(host);
    this.#configure = new ConfigureLevel(host, this.#preferences, this.#events);
    this.#copy = new WorkingCopy(host);
  }

  /** Text before the cursor. */
  get prompt(): string {
    if (this.#unfinished !== '') return '   > ';
    const level = this.#level === 'root' ? '' : this.#level;
    return `crm(${this.#copy.name ?? this.#host.clusterName})${level}${this.#configure.changed ? '*' : ''}# `;
  }

  /** True when something is not committed. */
  get isChanged(): boolean {
    return this.#configure.changed;
  }

  /** Takes one line; false when the shell is to end. @throws HoldfastError what a command refuses */
  async execute(line: string): Promise<boolean> {
    try {
      return await this.#execute(line);
    } catch (error) {
      this.#refused = true;
      throw error;
    }
  }

  async #execute(line: string): Promise<boolean> {
    if (/\\\s*$/.test(line)) {
      this.#unfinished += `${line}\n`;
      return true;
    }
    const text = (this.#unfinished + line).trim();
    this.#unfinished = '';
    if (text === '' || text.startsWith('#')) return true;
    const words = splitLine(text);
    const [command = ''] = words;
    if (QUIT.includes(command)) return !(await this.#leave());
    if (LEAVE.includes(command) || (command === 'cd' && (words[1] ?? '..') === '..')) {
      await this.#up();
      return true;
    }
    await this.#command(text, words);
    return true;
  }

  /** The same with names that the cluster knows. */
  async suggest(line: string): Promise<string[]> {
    const level = this.#level === 'root' ? [] : [this.#level];
    const live = await completeWords([...level, ...line.trimStart().split(/\s+/)], this.#host.names);
    return [...new Set([...this.complete(line), ...live])];
  }

  /** Words that may stand where the cursor is, without asking the cluster. */
  complete(line: string): string[] {
    const words = line.split(/\s+/);
    const last = words.at(-1) ?? '';
    return this.#candidates(words.length === 1).filter((each) => each.startsWith(last));
  }

  #candidates(isFirst: boolean): readonly string[] {
    if (!isFirst) return this.#configure.ids();
    const common = [...LEAVE.slice(0, 1), ...QUIT.slice(0, 1), 'help'];
    switch (this.#level) {
      case 'root':
        return [...LEVELS, 'status', 'verify', ...common];
      case 'configure':
        return [...CONFIGURE_COMMANDS, ...STATEMENT_KEYWORDS, ...common];
      case 'options':
        return ['show', 'set', 'reset', ...common];
      case 'cib':
        return [...COPY_COMMANDS, 'cibstatus', ...common];
      case 'cibstatus':
        return [...EVENT_COMMANDS, ...common];
      case 'assist':
        return ['template', 'weak-bond', ...common];
      default:
        return [...(COMMANDS[this.#level]?.keys() ?? []), ...common];
    }
  }

  async #up(): Promise<void> {
    if (this.#isInside) this.#goTo('configure');
    else await this.#leaveFor('root');
  }

  #goTo(level: Level, isInside = false): void {
    this.#level = level;
    this.#isInside = isInside;
  }

  /** A person may mend what cannot be committed; lines of a script that follow are for the other level. */
  async #leaveFor(level: Level): Promise<void> {
    try {
      await this.#leave();
    } catch (error) {
      if (!this.#host.isScript) throw error;
      this.#configure.close();
      this.#goTo(level);
      throw error;
    }
    this.#goTo(level);
  }

  /** True when the level may be left: nothing is uncommitted, or it was committed or given up. */
  async #leave(): Promise<boolean> {
    if (this.#configure.changed && (await this.#commitsOnLeaving())) await this.#configure.commit();
    this.#configure.close();
    return true;
  }

  async #commitsOnLeaving(): Promise<boolean> {
    const { isScript = false, warn } = this.#host;
    if (!isScript) return this.#host.confirm('There are uncommitted changes. Commit them?');
    // Half of what the script wanted may be worse than nothing.
    if (this.#refused) warn?.('lines were refused: what is not committed is not applied');
    return !this.#refused;
  }

  async #command(text: string, words: readonly string[]): Promise<void> {
    const [command = ''] = words;
    const level = this.#levelOf(command === 'cd' ? words[1] : command);
    if (level !== undefined && words.length === (command === 'cd' ? 2 : 1)) return this.#enter(level);
    if (command === 'help') {
      const within = this.#level === 'root' ? undefined : this.#level;
      return this.#host.run('help', helpTopic(words.slice(1), within));
    }
    const whole = this.#wholeCommand(words);
    if (whole[0] === 'cibstatus') return this.#events.execute(whole.slice(1));
    if (whole[0] === 'cib') return this.#copy.execute(whole.slice(1), () => this.#configure.follow());
    this.#copy.refuseAstray();
    if (this.#level === 'configure' && whole[0] === 'configure') return this.#configure.execute(text, words);
    if (this.#level === 'assist') return this.#configure.execute(whole.join(' '), whole);
    if (whole[0] === 'options') {
      for (const line of this.#preferences.execute(whole.slice(1))) this.#host.print(line);
      return;
    }
    if (whole[0] === 'node' && whole[1] === 'server') return this.#tellServers(whole.slice(2));
    if (whole[0] === 'node' && ['show', 'list'].includes(whole[1] ?? '')) return this.#tellNodes(whole[2]);
    if (whole[0] === 'history' && TIMEFRAME.includes(whole[1] ?? '')) {
      const [since, until] = whole.slice(2);
      this.#timeframe = [...(since ? ['--since', since] : []), ...(until ? ['--until', until] : [])];
      return;
    }
    const { id, argv } = translateCrm(whole);
    if (id === 'history') return this.#host.run(id, [...argv, ...this.#timeframe]);
    const keepsMembers = this.#preferences.get('manage-children') === 'never';
    if (keepsMembers && ['resource:start', 'resource:stop'].includes(id))
      return this.#host.run(id, [...argv, '--keep-members']);
    await this.#host.run(id, id === 'configure' ? [statementOf(text, words, argv)] : argv);
  }

  /** Nodes as they are configured. @throws HoldfastError NO_SUCH_OBJECT */
  async #tellNodes(wanted: string | undefined): Promise<void> {
    const { configuration } = await this.#host.fetch();
    const lines = formatConfiguredNodes(configuration.nodes, await this.#host.nodes(), wanted);
    if (lines.length === 0 && wanted !== undefined)
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id: wanted });
    for (const line of lines) this.#host.print(line);
  }

  /** Names by which the machines are reached. @throws HoldfastError NO_SUCH_OBJECT */
  async #tellServers(wanted: readonly string[]): Promise<void> {
    const known = await this.#host.names.nodes();
    const missing = wanted.find((each) => !known.includes(each));
    if (missing !== undefined) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id: missing });
    for (const each of wanted.length > 0 ? wanted : known) this.#host.print(each);
  }

  /** The words with the level that they are about, as behind `crm`. */
  #wholeCommand(words: readonly string[]): readonly string[] {
    const [first = '', second = ''] = words;
    const isStatus = second === 'cibstatus' || this.#level === 'cib';
    if (isStatus && words.includes('cibstatus')) return words.slice(words.indexOf('cibstatus'));
    if (this.#level === 'root')
      return first === 'configure' && LEVELS_IN_CONFIGURE.includes(second) ? words.slice(1) : words;
    const isInside = this.#level === 'configure' && LEVELS_IN_CONFIGURE.includes(first);
    // That word alone was a command, behind which others followed.
    const isPast =
      this.#level === 'history' && ![...TIMEFRAME, ...(COMMANDS.history?.keys() ?? [])].includes(first);
    return isInside || isPast ? words : [this.#level, ...words];
  }

  async #enter(level: Level): Promise<void> {
    const isElsewhere = ELSEWHERE.some((each) => each === level);
    // It changes a draft.
    if (level === 'assist' && this.#level !== 'configure' && !this.#isInside) translateCrm([level]);
    if (!isElsewhere || this.#host.isScript) {
      const staysInside = this.#level === 'configure' || this.#isInside;
      const isInner = level === 'assist' || LEVELS_IN_CONFIGURE.includes(level);
      if (staysInside && isInner) this.#goTo(level, true);
      else await this.#leaveFor(level);
    }
    // It tells what there is instead.
    if (isElsewhere) translateCrm([level]);
    if (level === 'history' && !this.#isInside) await this.#host.run('history', []);
  }

  /** The level that a word names; it may be shortened where levels are entered from. */
  #levelOf(word = ''): Level | undefined {
    // Without its name, `node` is an unfinished statement there.
    if (this.#level === 'configure' && STATEMENT_KEYWORDS.includes(word)) return undefined;
    const meant = this.#level === 'root' ? wholeWord(word, [...LEVELS, ...ELSEWHERE, ...ROOT.keys()]) : word;
    return [...LEVELS, ...ELSEWHERE].find((each) => each === meant);
  }
}

/** A statement behind `configure` as it was typed, quotes and all, its first word in full. */
function statementOf(
  text: string,
  [command = '', typed = '']: readonly string[],
  [whole = '']: readonly string[],
): string {
  const statement = text.slice(command.length).trim();
  return statement.startsWith(typed) ? whole + statement.slice(typed.length) : statement;
}
