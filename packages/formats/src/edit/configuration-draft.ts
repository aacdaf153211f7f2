import { type Configuration, EMPTY_CONFIGURATION, HoldfastError, type Resource } from '@holdfast/model';
import { showObjects } from '../crm-syntax/print-configuration.ts';
import { type ParsedStatement, type Statement, statementId } from '../crm-syntax/statement.ts';
import { buildConfiguration } from './build-configuration.ts';
import { idsIn } from './complete-ids.ts';
import { deleteObject, refuseWithoutTemplate } from './delete-object.ts';
import {
  type ContainerStatement,
  emptied,
  isContainer,
  keyOf,
  putRank,
  withId,
  withReference,
} from './draft-object.ts';
import { isSet } from './moved-options.ts';
import { NamedObjects } from './named-objects.ts';
import { noSuchObject } from './no-such-object.ts';
import { type PutMode, type Putting, putStatement, setIdOf } from './put-statement.ts';
import { refuseOddId } from './refuse-odd-id.ts';
import { refuseTwice } from './refuse-twice.ts';

/**
 * A configuration that is being edited, as operators see it: a set of named objects in which groups, clones and
 * bundles name their members. Nothing is checked as a whole here: `configuration()` gives the result, and
 * `diffConfigurations` the change. `notes` tells what was changed beyond what was asked.
 */
export class ConfigurationDraft {
  readonly #objects = new NamedObjects();
  /** Values of untouched resources, so that they are shared with the configuration this began with. */
  readonly #origins = new Map<Statement, Resource>();

  constructor(configuration: Configuration = EMPTY_CONFIGURATION) {
    this.become(configuration);
  }

  /** Makes it another configuration, whatever it was. */
  become(configuration: Configuration): void {
    const { byKey, ids } = this.#objects;
    for (const known of [byKey, this.#origins, ids]) known.clear();
    for (const { statement, entity } of showObjects(configuration)) {
      byKey.set(keyOf(statement), statement);
      if (entity.kind === 'resource') this.#origins.set(statement, entity.value);
      idsIn(statement, ids);
    }
  }

  /** Another draft in the same state, to try what may be refused. */
  copy(): ConfigurationDraft {
    const copy = new ConfigurationDraft();
    for (const [key, each] of this.#objects.byKey) copy.#objects.byKey.set(key, each);
    for (const [each, value] of this.#origins) copy.#origins.set(each, value);
    for (const id of this.#objects.ids) copy.#objects.ids.add(id);
    copy.#objects.notes.push(...this.#objects.notes);
    return copy;
  }

  /** Changes beyond what was asked, in words. */
  get notes(): readonly string[] {
    return this.#objects.notes;
  }

  /** Adds a note. */
  note(text: string): void {
    this.#objects.notes.push(text);
  }

  /** All objects in their order. */
  objects(): readonly Statement[] {
    return this.#objects.all();
  }

  /** The object with an id, or the node, user or group with a name; undefined when there is none. */
  find(id: string): Statement | undefined {
    return this.#objects.find(id);
  }

  /** The object with an id. @throws HoldfastError NO_SUCH_OBJECT */
  get(id: string): Statement {
    const found = this.find(id);
    if (!found)
      throw noSuchObject(
        'object',
        id,
        this.objects().map((each) => statementId(each) ?? ''),
      );
    return found;
  }

  /** The container a resource is in. */
  parentOf(id: string): ContainerStatement | undefined {
    return this.#objects.parentOf(id);
  }

  /** Adds or replaces what a statement says. @throws HoldfastError CONFIG_EXISTS, NO_SUCH_OBJECT, CONFIG_SYNTAX */
  put(parsed: ParsedStatement, mode: PutMode = 'create'): void {
    putStatement(this.#objects, parsed, { mode, written: new Set() });
  }

  /** Replaces an object by another with the same id; ids are given where they are missing. */
  replace(statement: Statement): void {
    this.#objects.store(statement);
  }

  /**
   * Removes objects. A container leaves its members, and constraints on it go to its first member; a member leaves
   * its container, which goes when it is empty; constraints and tags lose what is gone, or go too.
   * @throws HoldfastError NO_SUCH_OBJECT, CONFIG_INVALID (a template that is still in use afterwards)
   */
  delete(ids: readonly string[]): void {
    this.#deleteAll(ids, new Set(ids));
    refuseWithoutTemplate(this.#objects);
  }

  #deleteAll(ids: readonly string[], doomed: ReadonlySet<string>): void {
    for (const statement of ids.map((id) => this.get(id))) deleteObject(this.#objects, statement, doomed);
  }

  /**
   * Puts the statements of one text, in an order in which what they name is there. What exists is replaced, unless it
   * is to be created; sets of options are merged. Several lines about options or levels count together.
   * @throws HoldfastError as `put`, also when an object is written twice
   */
  update(statements: readonly ParsedStatement[], mode: 'create' | 'update' = 'update'): void {
    refuseTwice(statements);
    this.#putAll(statements, mode, mode === 'update' ? this.#emptyContainers(statements) : new Map());
    refuseWithoutTemplate(this.#objects);
  }

  /**
   * Replaces a selection of objects by statements, as when their text was edited: objects that are no longer there
   * are deleted, others are replaced or created, members may move between containers.
   * @param keepsOptions sets of options that are written again keep what the statements do not name
   * @throws HoldfastError as `put` and `delete`
   */
  replaceSelection(
    ids: readonly string[],
    statements: readonly ParsedStatement[],
    { keepsOptions = false }: { readonly keepsOptions?: boolean } = {},
  ): void {
    refuseTwice(statements);
    const wanted = new Set(
      statements.map(({ statement }) =>
        isSet(statement) ? setIdOf(this.#objects, statement) : keyOf(statement),
      ),
    );
    const before = this.#emptyContainers(statements);
    const vanished = ids.flatMap((id) => this.#objects.keysOf(id)).filter((key) => !wanted.has(key));
    // Objects written anew are not lost with what they name.
    this.#deleteAll(vanished, new Set([...vanished, ...wanted]));
    const kept = keepsOptions ? this.objects().filter(isSet).map(keyOf) : [];
    this.#putAll(statements, 'replace', before, kept);
    refuseWithoutTemplate(this.#objects);
  }

  /** Removes everything but the nodes, or the nodes only. */
  erase(what: 'nodes' | 'others'): void {
    for (const [key, each] of this.#objects.byKey) {
      if ((each.kind === 'node') !== (what === 'nodes')) continue;
      for (const id of idsIn(each)) this.#objects.ids.delete(id);
      this.#objects.byKey.delete(key);
    }
  }

  /**
   * Gives an object another id, everywhere it is named.
   * @throws HoldfastError NO_SUCH_OBJECT, CONFIG_EXISTS, CONFIG_INVALID, CONFIG_SYNTAX
   */
  rename(from: string, to: string): void {
    const statement = this.get(from);
    if (statement.kind === 'node')
      throw new HoldfastError('CONFIG_INVALID', {
        problem: `${from} has its name from its machine`,
        id: from,
      });
    if (this.find(to)) throw new HoldfastError('CONFIG_EXISTS', { id: to });
    refuseOddId(statement, to);
    const renamed = this.#objects
      .all()
      .map((each) => (each === statement ? withId(statement, to) : withReference(each, from, to)));
    this.#objects.byKey.clear();
    for (const each of renamed) this.#objects.byKey.set(keyOf(each), each);
    this.#objects.ids.add(to);
  }

  /** The configuration as it is now. @throws HoldfastError NO_SUCH_OBJECT when a container names nothing */
  configuration(): Configuration {
    return buildConfiguration(this.#objects.byKey, this.#origins);
  }

  /** Takes the members out of containers that are about to be replaced, so that members may move between them. */
  #emptyContainers(statements: readonly ParsedStatement[]): ReadonlyMap<string, ContainerStatement> {
    const replaced = statements.flatMap(({ statement }) => this.#objects.byKey.get(keyOf(statement)) ?? []);
    const before = new Map(replaced.filter(isContainer).map((each) => [keyOf(each), each]));
    for (const [key, each] of before) this.#objects.byKey.set(key, emptied(each));
    return before;
  }

  #putAll(
    statements: readonly ParsedStatement[],
    mode: PutMode,
    replaced: ReadonlyMap<string, ContainerStatement>,
    written: readonly string[] = [],
  ): void {
    const how: Putting = { mode, written: new Set(written), replaced };
    this.#objects.rewritten = new Set(statements.map(({ statement }) => keyOf(statement)));
    for (const each of [...statements].sort((a, b) => putRank(a.statement) - putRank(b.statement)))
      putStatement(this.#objects, each, how);
    this.#objects.rewritten = new Set();
  }
}
