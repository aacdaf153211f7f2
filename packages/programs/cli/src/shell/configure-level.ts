import {
  configurationDifference,
  endedMaintenance,
  optionOrDefault,
  type ProposedChange,
  showConfiguration,
  showXml,
} from '@holdfast/admin';
import { expandAbbreviation, replacementOf } from '@holdfast/crmsh-pcs';
import {
  addWeakBond,
  ConfigurationDraft,
  loadUpdate,
  modifyGroup,
  preserveRuntimeRecords,
  printConfiguration,
  readStatements,
  STATEMENT_KEYWORDS,
  type Statement,
  selectObjects,
  setObjectValue,
  shareTemplate,
  statementId,
} from '@holdfast/formats';
import {
  CIB_SCHEMA,
  CLUSTER_OPTIONS,
  type Configuration,
  type ErrorFinding,
  HoldfastError,
  isTrue,
  type RevisionedConfiguration,
  validateConfiguration,
} from '@holdfast/model';
import { editUntilAccepted } from '../command/edit-until-accepted.ts';
import type { CibStatusLevel } from './cibstatus-level.ts';
import { setDefaultTimeouts } from './default-timeouts.ts';
import type { Preferences } from './preferences.ts';
import type { ShellHost } from './shell-host.ts';

/** The commands of the `configure` level, other than statements. */
export const CONFIGURE_COMMANDS = [
  'show',
  'diff',
  'commit',
  'verify',
  'refresh',
  'delete',
  'rename',
  'modgroup',
  'set',
  'filter',
  'edit',
  'erase',
  'save',
  'load',
  'get-property',
  'schema',
  'default-timeouts',
  'assist',
  'simulate',
] as const;

const ALIASES: Readonly<Record<string, string>> = {
  remove: 'delete',
  rm: 'delete',
  get_property: 'get-property',
  default_timeouts: 'default-timeouts',
  validate_all: 'verify',
  'validate-all': 'verify',
  ptest: 'simulate',
};
/** All keywords of the `configure` level that may be abbreviated. */
const CONFIGURE_KEYWORDS: readonly string[] = [
  ...CONFIGURE_COMMANDS,
  ...Object.keys(ALIASES),
  ...STATEMENT_KEYWORDS,
];
/** The commands that change nothing, and therefore work without a leader. */
const DISPLAY_COMMANDS = ['show', 'diff', 'get-property', 'verify', 'schema', 'save'];
/** crmsh commands that are no-ops here: its internal test hooks, and the schema upgrade. */
const NO_OP_COMMANDS = ['_test', '_regtest', '_objects', 'upgrade'];

/** The shell's `configure` level. Changes accumulate in a private draft until `commit`. */
export class ConfigureLevel {
  readonly #host: ShellHost;
  readonly #preferences: Preferences;
  readonly #events: CibStatusLevel;
  #base: RevisionedConfiguration | undefined;
  #draft: ConfigurationDraft | undefined;
  #changed = false;
  /** The text that was parsed last, to which the position of an error refers. */
  sourceText: string | undefined;

  constructor(host: ShellHost, preferences: Preferences, events: CibStatusLevel) {
    this.#host = host;
    this.#preferences = preferences;
    this.#events = events;
  }

  get changed(): boolean {
    return this.#changed;
  }

  /** The uncommitted changes, as `commit` would make them. */
  get pending(): ProposedChange | undefined {
    const before = this.#base?.configuration;
    return this.#changed && before && this.#draft
      ? { before, after: this.#draft.copy().result(before) }
      : undefined;
  }

  /** Returns the ids in the draft, for completion. */
  ids(): string[] {
    return this.#draft?.objects().flatMap((each) => statementId(each) ?? []) ?? [];
  }

  /** Discards uncommitted changes. */
  close(): void {
    this.#base = undefined;
    this.#draft = undefined;
    this.#changed = false;
  }

  /**
   * Rebases the draft after a switch to another CIB. The draft is kept if the old and new CIB have the same
   * configuration. Otherwise the user must agree to drop the draft; returns false if the user declines.
   */
  async rebase(): Promise<boolean> {
    const { configuration } = this.#base ?? {};
    if (!this.#changed || !configuration) {
      this.close();
      return true;
    }
    const next = await this.#host.fetch();
    if (printConfiguration(next.configuration) === printConfiguration(configuration)) this.#base = next;
    else if (
      await this.#host.confirm(
        'The uncommitted changes are based on a different configuration. Discard them?',
      )
    )
      this.close();
    else return false;
    return true;
  }

  /** Executes one line. @throws HoldfastError if the command fails */
  async execute(line: string, [typed = '', ...words]: readonly string[]): Promise<void> {
    if (NO_OP_COMMANDS.includes(typed)) return;
    const written = expandAbbreviation(typed, CONFIGURE_KEYWORDS) ?? typed;
    const text = line.startsWith(typed) ? written + line.slice(typed.length) : line;
    const command = ALIASES[written] ?? written;
    const { base, draft } = await (DISPLAY_COMMANDS.includes(command)
      ? this.#openForDisplay()
      : this.#open());
    switch (command) {
      case 'show':
        return this.#print(await this.#shown(draft, words));
      case 'diff':
        return this.#diff(base.configuration, draft, words);
      case 'save':
        return this.#save(draft.configuration(), words);
      case 'get-property':
        return this.#getProperty(draft, words);
      case 'verify':
        // The whole configuration is verified, but any named resource must exist.
        for (const id of words) draft.get(id);
        return this.#verify(draft.configuration());
      case 'simulate':
        return this.#events.simulate(words, this.pending);
      case 'schema':
        return this.#host.print(CIB_SCHEMA);
      case 'commit': {
        const unknown = words.find((each) => !['force', 'replace'].includes(each));
        if (unknown !== undefined)
          throw new HoldfastError('USAGE', {
            problem: `invalid argument "${unknown}"; usage: commit [force]`,
          });
        return this.commit(words.includes('force'));
      }
      case 'refresh':
        return this.close();
      case 'edit':
        this.#draft = await this.#edited(draft, words);
        if (this.#draft === draft) return;
        break;
      case 'load':
        this.#draft = await this.#loaded(base.configuration, draft.copy(), words);
        for (const each of endedMaintenance(draft.configuration(), this.#draft.configuration()))
          this.#host.warn?.(`warning: ${each}`);
        break;
      case 'default-timeouts': {
        const next = draft.copy();
        await setDefaultTimeouts(next, words, (agent) => this.#host.advice(agent));
        this.#draft = next;
        break;
      }
      default: {
        // Edit a copy, so that a rejected statement leaves the draft unchanged.
        const next = draft.copy();
        this.#edit(next, command, words, text);
        // Build the configuration now, because an invalid draft would make every later command fail, even `show`.
        next.configuration();
        this.#draft = next;
      }
    }
    this.#changed = true;
  }

  /** Commits the draft as one transaction. `force` overrides agent metadata errors. */
  async commit(force = false): Promise<void> {
    const { base, draft } = await this.#open();
    const { notes, warnings, operations } = await this.#host.commit(base, draft, force);
    for (const note of notes) this.#host.print(`note: ${note}`);
    for (const warning of warnings) this.#host.print(`warning: ${warning}`);
    this.#host.print(
      operations.length === 0
        ? 'nothing to commit'
        : `committed: ${operations.map((each) => each.id).join(' ')}`,
    );
    this.close();
  }

  #edit(draft: ConfigurationDraft, command: string, words: readonly string[], text: string): void {
    const [first = '', second = ''] = words;
    switch (command) {
      case 'delete':
        draft.delete(
          words.flatMap((each) => {
            if (['--force', '-f'].includes(each)) return [];
            return /[*?]/.test(each) ? selectObjects(draft.objects(), [each]).map(nameOf) : [each];
          }),
        );
        break;
      case 'rename':
        draft.rename(first, second);
        break;
      case 'modgroup':
        changeGroup(draft, words);
        break;
      case 'assist':
        for (const id of assist(draft, words)) this.#host.print(`created: ${id}`);
        break;
      case 'set':
        if (words.length < 2)
          throw new HoldfastError('USAGE', { problem: 'missing value; usage: set ID.NAME VALUE' });
        setObjectValue(draft, first, words.slice(1).join(' '));
        break;
      case 'erase':
        if (words.length > 0 && first !== 'nodes')
          throw new HoldfastError('USAGE', {
            problem:
              'use "erase" to delete everything except the nodes, or "erase nodes" to delete the nodes',
          });
        preserveRuntimeRecords(draft, () => draft.erase(first === 'nodes' ? 'nodes' : 'others'));
        break;
      case 'filter':
        // An empty filter command would produce no output and so delete every selected object.
        if (first.trim() === '')
          throw new HoldfastError('USAGE', { problem: 'missing program; usage: filter PROGRAM [OBJECT]...' });
        this.#filter(draft, first, words.slice(1));
        break;
      default: {
        const instead = replacementOf(['configure', command]);
        if (instead !== undefined)
          throw new HoldfastError('USAGE', { problem: `"${command}" is not supported; instead: ${instead}` });
        draft.update(this.#parse(text), 'create');
      }
    }
  }

  /** Opens objects in the editor, and returns the draft with the result. */
  #edited(draft: ConfigurationDraft, words: readonly string[]): Promise<ConfigurationDraft> {
    const { text, ids } = selection(draft, words);
    return editUntilAccepted(text, {
      edit: (current, line) => this.#host.edit(current, this.#preferences.get('editor'), line),
      confirm: this.#host.isScript ? undefined : (question) => this.#host.confirm(question),
      report: (line) => this.#host.print(line),
      accept: async (changed) => {
        if (changed === text) return draft;
        const next = draft.copy();
        next.replaceSelection(ids, this.#parse(changed));
        next.configuration();
        return next;
      },
    });
  }

  #filter(draft: ConfigurationDraft, program: string, words: readonly string[]): void {
    const { text, ids } = selection(draft, words);
    const changed = this.#host.filter(program, text);
    if (changed !== text) draft.replaceSelection(ids, this.#parse(changed));
  }

  #parse(text: string, source?: string): ReturnType<typeof readStatements> {
    this.sourceText = text;
    return readStatements(text, source === undefined ? {} : { source });
  }

  async #open(): Promise<{ base: RevisionedConfiguration; draft: ConfigurationDraft }> {
    this.#base ??= await this.#host.fetch();
    this.#draft ??= new ConfigurationDraft(this.#base.configuration);
    return { base: this.#base, draft: this.#draft };
  }

  /** Like `#open`, but a stale configuration is used for one command only, and never becomes the base of the draft. */
  async #openForDisplay(): Promise<{ base: RevisionedConfiguration; draft: ConfigurationDraft }> {
    if (this.#base) return this.#open();
    const { base, isStale } = await this.#host.fetchForDisplay();
    if (isStale) return { base, draft: new ConfigurationDraft(base.configuration) };
    this.#base = base;
    return this.#open();
  }

  async #shown(draft: ConfigurationDraft, words: readonly string[]): Promise<string> {
    const configuration = draft.configuration();
    const shown = await this.#host.shown(configuration);
    const before = await this.#host.shown(this.#base?.configuration ?? configuration);
    if (words[0] === 'xml') return showXml(shown, words.slice(1), before, this.#base?.counter);
    const sorted = this.#preferences.is('sort-elements') ? 'by-id' : 'by-kind';
    const order = draft.objects().map(nameOf);
    return showConfiguration(shown, { words, sorted, before, order });
  }

  /** Shows the uncommitted changes. With arguments, runs `configure diff`, which compares what is committed. */
  async #diff(before: Configuration, draft: ConfigurationDraft, words: readonly string[]): Promise<void> {
    if (words.length > 0) return this.#host.run('configure:diff', words);
    const after = draft.result(before);
    const lines = configurationDifference(before, after, await this.#host.secrets(before, after));
    for (const line of lines.length > 0 ? lines : ['no uncommitted changes']) this.#host.print(line);
  }

  #print(text: string): void {
    if (text.trim() !== '') for (const line of text.trimEnd().split('\n')) this.#host.print(line);
  }

  async #save(whole: Configuration, words: readonly string[]): Promise<void> {
    const file = words.at(-1);
    if (file === undefined || file === 'xml')
      throw new HoldfastError('USAGE', { problem: 'missing file name' });
    const configuration = file === '-' ? await this.#host.shown(whole) : whole;
    const chosen = words.slice(0, -1);
    const text =
      chosen[0] === 'xml'
        ? showXml(configuration, chosen.slice(1), configuration, this.#base?.counter)
        : showConfiguration(configuration, { words: chosen });
    if (file === '-') this.#print(text);
    else this.#host.write(file, text);
  }

  async #loaded(
    before: Configuration,
    draft: ConfigurationDraft,
    words: readonly string[],
  ): Promise<ConfigurationDraft> {
    const given = words.filter((each) => each !== 'xml' && each !== '--old-secrets');
    const [method, file] = given.length === 1 ? ['update', given[0]] : given;
    if (file === undefined || !['update', 'replace', 'push'].includes(method ?? ''))
      throw new HoldfastError('USAGE', { problem: 'usage: load [xml] update|replace|push FILE' });
    const statements = this.#parse(await this.#host.read(file), file);
    if (method === 'update') preserveRuntimeRecords(draft, () => loadUpdate(draft, statements));
    else {
      const isPush = method === 'push';
      if (statements.length === 0 && file !== '/dev/null')
        throw new HoldfastError('USAGE', {
          problem: `${file} contains no statements; to delete everything, use "erase"`,
        });
      const replaced = draft.objects().filter(({ kind }) => kind !== 'node' || isPush);
      preserveRuntimeRecords(draft, () =>
        draft.replaceSelection(replaced.map(nameOf), statements, { keepsOptions: isPush }),
      );
    }
    if (!words.includes('--old-secrets'))
      await this.#host.refuseReplacedSecrets(before, draft.configuration());
    return draft;
  }

  #getProperty(draft: ConfigurationDraft, words: readonly string[]): void {
    const asBoolean = words.some((each) => ['-t', '--true'].includes(each));
    const names = words.filter((each) => !each.startsWith('-'));
    if (names.length === 0) for (const name of CLUSTER_OPTIONS.keys()) this.#host.print(name);
    for (const name of names) {
      const value = optionOrDefault(draft.configuration().options, name);
      if (asBoolean) this.#host.print(String(isTrue(value)));
      else if (value === undefined) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'value of', id: name });
      else this.#host.print(value);
    }
  }

  async #verify(configuration: Configuration): Promise<void> {
    const { errors, warnings } = validateConfiguration(configuration);
    const agents = await this.#host.agents(configuration);
    const problems = (found: readonly ErrorFinding[]): string[] => found.map(({ problem }) => problem);
    for (const each of problems([...errors, ...agents.errors])) this.#host.print(`error: ${each}`);
    for (const each of [...problems(warnings), ...agents.warnings]) this.#host.print(`warning: ${each}`);
  }
}

/** Returns the ids and the text of the objects that the arguments of `edit` or `filter` select. */
function selection(draft: ConfigurationDraft, words: readonly string[]): { text: string; ids: string[] } {
  const isXml = words[0] === 'xml';
  const objects = selectObjects(draft.objects(), isXml ? words.slice(1) : words);
  const wanted = new Set(objects);
  const text = isXml
    ? showXml(draft.configuration())
    : printConfiguration(draft.configuration(), {
        oneLine: true,
        filter: ({ statement }) => wanted.has(draft.get(nameOf(statement))),
      });
  return { text, ids: objects.map(nameOf) };
}

function nameOf(statement: Statement): string {
  return statement.kind === 'node' ? statement.node.name : (statementId(statement) ?? '');
}

/** Runs an `assist` command, which generates several statements. Returns the ids of the new objects. */
function assist(draft: ConfigurationDraft, [command, ...ids]: readonly string[]): readonly string[] {
  if (command === 'template') return [shareTemplate(draft, ids)];
  if (command === 'weak-bond' || command === 'weak_bond') return addWeakBond(draft, ids);
  throw new HoldfastError('USAGE', {
    problem: 'usage: assist template PRIMITIVE..., or assist weak-bond RESOURCE RESOURCE...',
  });
}

function changeGroup(
  draft: ConfigurationDraft,
  [group = '', action, member = '', where, place, ...others]: readonly string[],
): void {
  const beside =
    (where === 'before' || where === 'after') && place !== undefined
      ? ({ where, member: place } as const)
      : undefined;
  const isWellFormed =
    where === undefined || (beside !== undefined && others.length === 0 && action === 'add');
  if ((action !== 'add' && action !== 'remove') || !isWellFormed)
    throw new HoldfastError('USAGE', {
      problem: 'usage: modgroup GROUP add MEMBER [before|after MEMBER], or modgroup GROUP remove MEMBER',
    });
  modifyGroup(draft, group, action, member, beside);
}
