import { formatConfiguredNodes } from '@holdfast/admin';
import {
  LEVELS as COMMANDS,
  expandAbbreviation,
  helpTopic,
  LEVELS_IN_CONFIGURE,
  ROOT,
  splitLine,
  translateCrm,
} from '@holdfast/crmsh-pcs';
import { STATEMENT_KEYWORDS } from '@holdfast/formats';
import { type Configuration, HoldfastError, resolveNodeName } from '@holdfast/model';
import { completeWords } from '../complete/complete-words.ts';
import { CibStatusLevel, EVENT_COMMANDS } from './cibstatus-level.ts';
import { CONFIGURE_COMMANDS, ConfigureLevel } from './configure-level.ts';
import { holdsSecret } from './holds-secret.ts';
import { Preferences } from './preferences.ts';
import { SHADOW_COMMANDS, ShadowCibLevel } from './shadow-cib-level.ts';
import type { ShellHost } from './shell-host.ts';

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
/** Unsupported crmsh levels. A script still enters them, so that their commands do not run in another level. */
const UNSUPPORTED_LEVELS = ['template', 'script'] as const;
type Level = 'root' | (typeof LEVELS)[number] | (typeof UNSUPPORTED_LEVELS)[number];

const TIMEFRAME = ['limit', 'timeframe'];
/** Matches assignments, and `set` and `filter` with their abbreviations. */
const MAY_SET_VALUE = /=|(^|\s)(set?|fi\w*)\s/;
const LEAVE = ['up', 'end', 'back'];
const QUIT = ['quit', 'exit', 'bye'];

/**
 * The interactive shell, with crmsh's levels. Changes in `configure` stay in a draft until `commit`. It has no terminal
 * of its own: it takes lines as input and prints through the `ShellHost`.
 */
export class ShellSession {
  readonly #host: ShellHost;
  #level: Level = 'root';
  /** Whether the current level was entered from `configure`. */
  #isInsideConfigure = false;
  readonly #preferences = new Preferences();
  /** Whether a line has failed. After that, a script commits only on an explicit `commit`. */
  #hasFailedLine = false;
  readonly #configure: ConfigureLevel;
  readonly #shadow: ShadowCibLevel;
  readonly #events: CibStatusLevel;
  /** The flags for the time range set by `history limit`. */
  #timeframe: readonly string[] = [];
  /** The pending lines that ended with a backslash. */
  #unfinished = '';

  constructor(host: ShellHost) {
    this.#host = host;
    this.#events = new CibStatusLevel(host);
    this.#configure = new ConfigureLevel(host, this.#preferences, this.#events);
    this.#shadow = new ShadowCibLevel(host);
  }

  get prompt(): string {
    if (this.#unfinished !== '') return '   > ';
    const level = this.#level === 'root' ? '' : this.#level;
    return `crm(${this.#shadow.name ?? this.#host.clusterName})${level}${this.#configure.changed ? '*' : ''}# `;
  }

  get isChanged(): boolean {
    return this.#configure.changed;
  }

  /** The configuration with the uncommitted changes; undefined if there are none. */
  get pendingConfiguration(): Configuration | undefined {
    return this.#configure.pending?.after;
  }

  /** The text to which the position in the last line's error refers. */
  get sourceText(): string | undefined {
    return this.#configure.sourceText;
  }

  /** Returns true if a line that has been executed may contain a secret. */
  async mayHoldSecret(line: string): Promise<boolean> {
    if (holdsSecret(line)) return true;
    if (!MAY_SET_VALUE.test(line)) return false;
    // Only agents tell which other parameters are private, and a dry run leaves no resource that names its agent.
    if (line.includes('--dry-run')) return true;
    const configuration =
      this.pendingConfiguration ?? (await this.#host.fetchForDisplay()).base.configuration;
    return holdsSecret(line, await this.#host.secrets(configuration), configuration);
  }

  /** Executes one line. Returns false if the shell should exit. @throws HoldfastError if the command fails */
  async execute(line: string): Promise<boolean> {
    this.#configure.sourceText = undefined;
    try {
      return await this.#execute(line);
    } catch (error) {
      this.#hasFailedLine = true;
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

  /** Returns the completions for a line, including names from the cluster. */
  async suggest(line: string): Promise<string[]> {
    const level = this.#level === 'root' ? [] : [this.#level];
    const live = await completeWords([...level, ...line.trimStart().split(/\s+/)], this.#host.names);
    return [...new Set([...this.complete(line), ...live])];
  }

  /** Returns the completions for a line without querying the cluster. */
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
        return [...SHADOW_COMMANDS, 'cibstatus', ...common];
      case 'cibstatus':
        return [...EVENT_COMMANDS, ...common];
      case 'assist':
        return ['template', 'weak-bond', ...common];
      default:
        return [...(COMMANDS[this.#level]?.keys() ?? []), ...common];
    }
  }

  async #up(): Promise<void> {
    if (this.#isInsideConfigure) this.#goTo('configure');
    else await this.#leaveFor('root');
  }

  #goTo(level: Level, isInside = false): void {
    this.#level = level;
    this.#isInsideConfigure = isInside;
  }

  /** Switches level, committing first. If that fails, a user stays to fix the draft; a script drops the draft. */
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

  /** Commits or discards the pending changes. Returns true once the level can be left. */
  async #leave(): Promise<boolean> {
    if (this.#configure.changed && (await this.#commitsOnLeaving())) await this.#configure.commit();
    this.#configure.close();
    return true;
  }

  async #commitsOnLeaving(): Promise<boolean> {
    const { isScript = false, warn } = this.#host;
    if (!isScript) return this.#host.confirm('There are uncommitted changes. Commit them?');
    // Applying only part of a script may be worse than applying nothing.
    if (this.#hasFailedLine) warn?.('some lines failed, so the uncommitted changes were not applied');
    return !this.#hasFailedLine;
  }

  async #command(text: string, words: readonly string[]): Promise<void> {
    const [command = ''] = words;
    const level = this.#levelOf(command === 'cd' ? words[1] : command);
    if (level !== undefined && words.length === (command === 'cd' ? 2 : 1)) return this.#enter(level);
    if (command === 'help' || command === '?') {
      const within = this.#level === 'root' ? undefined : this.#level;
      return this.#host.run('help', helpTopic(words.slice(1), within));
    }
    const whole = this.#qualifiedCommand(words);
    if (whole[0] === 'cibstatus') return this.#events.execute(whole.slice(1), this.#configure.pending);
    if (whole[0] === 'cib') return this.#shadow.execute(whole.slice(1), () => this.#configure.rebase());
    this.#shadow.refuseAfterFailedSwitch();
    if (this.#level === 'configure' && whole[0] === 'configure') return this.#configure.execute(text, words);
    if (this.#level === 'assist') return this.#configure.execute(whole.join(' '), whole);
    if (whole[0] === 'options') {
      for (const line of this.#preferences.execute(whole.slice(1))) this.#host.print(line);
      return;
    }
    if (whole[0] === 'node' && whole[1] === 'server') return this.#printServers(whole.slice(2));
    if (whole[0] === 'node' && ['show', 'list'].includes(whole[1] ?? '')) return this.#printNodes(whole[2]);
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

  async #printNodes(wanted: string | undefined): Promise<void> {
    const { configuration } = (await this.#host.fetchForDisplay()).base;
    const nodes = await this.#host.nodes();
    const known = [...configuration.nodes, ...nodes].map(({ name }) => name);
    const name = wanted === undefined ? undefined : (resolveNodeName(known, wanted) ?? wanted);
    const lines = formatConfiguredNodes(configuration.nodes, nodes, name);
    if (lines.length === 0 && wanted !== undefined)
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id: wanted });
    for (const line of lines) this.#host.print(line);
  }

  /** Prints the names by which the nodes are reached. @throws HoldfastError NO_SUCH_OBJECT */
  async #printServers(wanted: readonly string[]): Promise<void> {
    const known = await this.#host.names.nodes();
    const missing = wanted.find((each) => resolveNodeName(known, each) === undefined);
    if (missing !== undefined) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id: missing });
    for (const each of wanted.length > 0 ? wanted : known) this.#host.print(each);
  }

  /** Prefixes a command with its level, as it would be written after `crm`. */
  #qualifiedCommand(words: readonly string[]): readonly string[] {
    const [first = '', second = ''] = words;
    const isStatus = second === 'cibstatus' || this.#level === 'cib';
    if (isStatus && words.includes('cibstatus')) return words.slice(words.indexOf('cibstatus'));
    if (this.#level === 'root')
      return first === 'configure' && LEVELS_IN_CONFIGURE.includes(second) ? words.slice(1) : words;
    const isInside = this.#level === 'configure' && LEVELS_IN_CONFIGURE.includes(first);
    // At the `history` level, a line that is not a history subcommand runs as a root-level command.
    const isRootCommand =
      this.#level === 'history' && ![...TIMEFRAME, ...(COMMANDS.history?.keys() ?? [])].includes(first);
    return isInside || isRootCommand ? words : [this.#level, ...words];
  }

  async #enter(level: Level): Promise<void> {
    const isUnsupported = UNSUPPORTED_LEVELS.some((each) => each === level);
    // `assist` edits a draft, so outside `configure` this call throws a usage error.
    if (level === 'assist' && this.#level !== 'configure' && !this.#isInsideConfigure) translateCrm([level]);
    if (!isUnsupported || this.#host.isScript) {
      const staysInside = this.#level === 'configure' || this.#isInsideConfigure;
      const isInner = level === 'assist' || LEVELS_IN_CONFIGURE.includes(level);
      if (staysInside && isInner) this.#goTo(level, true);
      else await this.#leaveFor(level);
    }
    // For an unsupported level, this call throws an error that names the alternative.
    if (isUnsupported) translateCrm([level]);
    if (level === 'history' && !this.#isInsideConfigure) await this.#host.run('history', []);
  }

  /** Returns the level that a token names. Abbreviations are accepted at the root level. */
  #levelOf(word = ''): Level | undefined {
    // In `configure`, a bare `node` is an incomplete statement, not a level.
    if (this.#level === 'configure' && STATEMENT_KEYWORDS.includes(word)) return undefined;
    const expanded =
      this.#level === 'root'
        ? expandAbbreviation(word, [...LEVELS, ...UNSUPPORTED_LEVELS, ...ROOT.keys()])
        : word;
    return [...LEVELS, ...UNSUPPORTED_LEVELS].find((each) => each === expanded);
  }
}

/** Returns the statement after `configure` as typed, including quotes, with its keyword expanded. */
function statementOf(
  text: string,
  [command = '', typed = '']: readonly string[],
  [whole = '']: readonly string[],
): string {
  const statement = text.slice(command.length).trim();
  return statement.startsWith(typed) ? whole + statement.slice(typed.length) : statement;
}
