import {
  type Configuration,
  EMPTY_CONFIGURATION,
  HoldfastError,
  objectsIn,
  type Resource,
} from '@holdfast/model';
import { showObjects } from '../crm-syntax/print-configuration.ts';
import { type ParsedStatement, type Statement, statementId } from '../crm-syntax/statement.ts';
import { withAlertDefaults } from './alert-defaults.ts';
import { buildConfiguration } from './build-configuration.ts';
import { idsIn } from './complete-ids.ts';
import { deleteObject, rejectDanglingTemplates } from './delete-object.ts';
import { DraftObjects } from './draft-objects.ts';
import { isSet } from './moved-options.ts';
import { noSuchObject } from './no-such-object.ts';
import { type PutContext, type PutMode, putStatement, setIdOf } from './put-statement.ts';
import { rejectDuplicates, rejectTooMany } from './reject-duplicates.ts';
import { rejectInvalidId } from './reject-invalid-id.ts';
import {
  type ContainerStatement,
  emptied,
  isContainer,
  keyOf,
  putRank,
  withId,
  withReference,
} from './statement-objects.ts';

/**
 * An editable configuration, modeled as in crmsh: a flat set of named objects in which groups, clones and bundles refer
 * to their members by id. It is not validated as a whole. `configuration()` builds the result, `diffConfigurations`
 * computes the change, and `notes` lists the side effects of the edits.
 */
export class ConfigurationDraft {
  readonly #objects = new DraftObjects();
  /** Original values of unmodified resources, so that the result shares them with the initial configuration. */
  readonly #origins = new Map<Statement, Resource>();
  /** The original id of each renamed object. */
  readonly #formerIds = new Map<string, string>();
  #isExact = false;

  constructor(configuration: Configuration = EMPTY_CONFIGURATION) {
    this.resetTo(configuration);
  }

  /** Replaces the entire content of the draft with the given configuration. */
  resetTo(configuration: Configuration): void {
    const { byKey, ids } = this.#objects;
    for (const known of [byKey, this.#origins, ids]) known.clear();
    for (const { statement, entity } of showObjects(configuration)) {
      byKey.set(keyOf(statement), statement);
      if (entity.kind === 'resource') this.#origins.set(statement, entity.value);
      idsIn(statement, ids);
    }
  }

  /** Returns an independent copy, for trying an edit that may fail. */
  copy(): ConfigurationDraft {
    const copy = new ConfigurationDraft();
    for (const [key, each] of this.#objects.byKey) copy.#objects.byKey.set(key, each);
    for (const [each, value] of this.#origins) copy.#origins.set(each, value);
    for (const id of this.#objects.ids) copy.#objects.ids.add(id);
    for (const [id, former] of this.#formerIds) copy.#formerIds.set(id, former);
    copy.#isExact = this.#isExact;
    copy.#objects.notes.push(...this.#objects.notes);
    return copy;
  }

  /** Messages that describe the side effects of the edits. */
  get notes(): readonly string[] {
    return this.#objects.notes;
  }

  note(text: string): void {
    this.#objects.notes.push(text);
  }

  objects(): readonly Statement[] {
    return this.#objects.all();
  }

  /** Returns the object with this id, or the node or ACL user or group with this name, if there is one. */
  find(id: string): Statement | undefined {
    return this.#objects.find(id);
  }

  /** Returns the object with this id. @throws HoldfastError NO_SUCH_OBJECT */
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

  /** Returns the group, clone or bundle that contains a resource. */
  parentOf(id: string): ContainerStatement | undefined {
    return this.#objects.parentOf(id);
  }

  /** Applies one statement to the draft. @throws HoldfastError CONFIG_EXISTS, NO_SUCH_OBJECT, CONFIG_SYNTAX */
  put(parsed: ParsedStatement, mode: PutMode = 'create'): void {
    putStatement(this.#objects, parsed, { mode, written: new Set() });
  }

  /** Replaces the object with the same id, generating any missing inner ids. */
  replace(statement: Statement): void {
    this.#objects.store(statement);
  }

  /**
   * Deletes objects. Deleting a group, clone or bundle keeps its members and moves its constraints to the first member.
   * Deleting a member removes it from its parent, and deletes a group or clone that becomes empty. Constraints and tags
   * lose their references to deleted objects, or are deleted too.
   * @throws HoldfastError NO_SUCH_OBJECT, CONFIG_INVALID (a deleted template is still in use)
   */
  delete(ids: readonly string[]): void {
    this.#deleteAll(ids, new Set(ids));
    rejectDanglingTemplates(this.#objects);
  }

  #deleteAll(ids: readonly string[], deletedTogether: ReadonlySet<string>): void {
    for (const statement of ids.map((id) => this.get(id)))
      deleteObject(this.#objects, statement, deletedTogether);
  }

  /**
   * Applies the statements of one input in dependency order. Existing objects are replaced, except in `create` mode.
   * Option sets are merged, and several statements for the same options or fencing levels accumulate.
   * @throws HoldfastError as `put`, or if an object is defined twice
   */
  update(statements: readonly ParsedStatement[], mode: 'create' | 'update' = 'update'): void {
    rejectTooMany(statements);
    rejectDuplicates(statements);
    this.#putAll(statements, mode, mode === 'update' ? this.#emptyContainers(statements) : new Map());
    rejectDanglingTemplates(this.#objects);
  }

  /**
   * Replaces the selected objects with the given statements, as after editing them in an editor. Objects that no longer
   * appear are deleted, others are replaced or created, and members may move between parents.
   * @param keepsOptions whether rewritten option sets keep the options that the statements omit
   * @throws HoldfastError as `put` and `delete`
   */
  replaceSelection(
    ids: readonly string[],
    statements: readonly ParsedStatement[],
    { keepsOptions = false }: { readonly keepsOptions?: boolean } = {},
  ): void {
    rejectTooMany(statements);
    rejectDuplicates(statements);
    const wanted = new Set(
      statements.map(({ statement }) =>
        isSet(statement) ? setIdOf(this.#objects, statement) : keyOf(statement),
      ),
    );
    const before = this.#emptyContainers(statements);
    const vanished = ids.flatMap((id) => this.#objects.keysOf(id)).filter((key) => !wanted.has(key));
    // The second argument includes the objects about to be written again, so that they are not reported as removed.
    this.#deleteAll(vanished, new Set([...vanished, ...wanted]));
    const kept = keepsOptions ? this.objects().filter(isSet).map(keyOf) : [];
    this.#putAll(statements, 'replace', before, kept);
    rejectDanglingTemplates(this.#objects);
  }

  /** Deletes either all nodes or everything except the nodes. */
  erase(what: 'nodes' | 'others'): void {
    for (const [key, each] of this.#objects.byKey) {
      if ((each.kind === 'node') !== (what === 'nodes')) continue;
      for (const id of idsIn(each)) this.#objects.ids.delete(id);
      this.#objects.byKey.delete(key);
    }
  }

  /**
   * Changes the id of an object and updates all references to it.
   * @throws HoldfastError NO_SUCH_OBJECT, CONFIG_EXISTS, CONFIG_INVALID, CONFIG_SYNTAX
   */
  rename(from: string, to: string): void {
    const statement = this.get(from);
    if (statement.kind === 'node')
      throw new HoldfastError('CONFIG_INVALID', {
        problem: `cannot rename node ${from}: a node's name is set on its host`,
        id: from,
      });
    if (this.find(to)) throw new HoldfastError('CONFIG_EXISTS', { id: to });
    rejectInvalidId(statement, to);
    if (objectsIn(statement).some(({ value }) => value === 'lrm://'))
      this.note(`${to} cannot start until /var/lib/pacemaker/lrm/secrets/${from} is renamed on every node`);
    const renamed = this.#objects
      .all()
      .map((each) => (each === statement ? withId(statement, to) : withReference(each, from, to)));
    this.#objects.byKey.clear();
    for (const each of renamed) this.#objects.byKey.set(keyOf(each), each);
    this.#objects.ids.add(to);
    this.#formerIds.set(to, this.#formerIds.get(from) ?? from);
  }

  /** Builds the current configuration. @throws HoldfastError NO_SUCH_OBJECT if a member is missing */
  configuration(): Configuration {
    return buildConfiguration(this.#objects.byKey, this.#origins);
  }

  /** Marks the draft as a copy of another configuration, to which `result` must add nothing. */
  keepExact(): void {
    this.#isExact = true;
  }

  /** Builds the configuration to commit in place of `before`, with the defaults of alerts. @throws as `configuration` */
  result(before: Configuration): Configuration {
    const after = this.configuration();
    return this.#isExact ? after : withAlertDefaults(before, after, (id) => this.#formerIds.get(id) ?? id);
  }

  /** Empties the groups, clones and bundles that are about to be replaced, so that members can move between them. */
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
    const context: PutContext = { mode, written: new Set(written), replaced };
    this.#objects.rewritten = new Set(statements.map(({ statement }) => keyOf(statement)));
    for (const each of [...statements].sort((a, b) => putRank(a.statement) - putRank(b.statement)))
      putStatement(this.#objects, each, context);
    this.#objects.rewritten = new Set();
  }
}
