import type {
  AttributeBlock,
  Constraint,
  NameValue,
  OperationDefinition,
  Primitive,
  RawElement,
  ResourceSet,
  Rule,
  RuleExpression,
  Template,
} from '@holdfast/model';
import type { Statement, WrittenBundle } from '../crm-syntax/statement.ts';

/**
 * Generates the missing ids of an object's parts, so that the object can be written as XML. Each id is derived from
 * that of the part's owner. A number is appended if `isTaken` reports that the id is used elsewhere.
 */
export function completeIds<T extends Statement>(statement: T, isTaken: (id: string) => boolean): T {
  const completer = new IdCompleter(isTaken);
  completer.reserveIds(statement);
  return completer.statement(statement) as T;
}

/** Collects all ids in a value, at any depth. */
export function idsIn(value: unknown, found: Set<string> = new Set()): Set<string> {
  if (Array.isArray(value)) for (const each of value) idsIn(each, found);
  else if (typeof value === 'object' && value !== null)
    for (const [name, each] of Object.entries(value))
      if (name === 'id' && typeof each === 'string') found.add(each);
      else idsIn(each, found);
  return found;
}

class IdCompleter {
  readonly #isTaken: (id: string) => boolean;
  readonly #own = new Set<string>();
  /** Where each search for a free number has ended. To begin again each time would take quadratic time. */
  readonly #nextNumbers = new Map<string, number>();

  constructor(isTaken: (id: string) => boolean) {
    this.#isTaken = isTaken;
  }

  reserveIds(value: unknown): void {
    idsIn(value, this.#own);
  }

  statement(statement: Statement): Statement {
    switch (statement.kind) {
      case 'node': {
        const { node } = statement;
        const id = node.id ?? node.name;
        const attributes = this.#blocks(node.attributes, `${node.name}-instance_attributes`);
        const utilization = this.#blocks(node.utilization, `${node.name}-utilization`);
        return { ...statement, node: { ...node, id, attributes, utilization } };
      }
      case 'primitive':
        return { ...statement, primitive: this.#agent(statement.primitive) };
      case 'template':
        return { ...statement, template: this.#agent(statement.template) };
      case 'group':
        return { ...statement, group: this.#collective(statement.group) };
      case 'clone':
        return { ...statement, clone: this.#collective(statement.clone) };
      case 'bundle':
        return { ...statement, bundle: this.#bundle(statement.bundle) };
      case 'constraint':
        return { ...statement, constraint: this.#constraint(statement.constraint) };
      case 'options':
      case 'resource-defaults':
      case 'operation-defaults':
        return { ...statement, block: this.#block(statement.block, statement.kind) };
      case 'fencing-topology':
        return {
          ...statement,
          levels: statement.levels.map((level) => ({ ...level, id: level.id ?? this.#fresh('fencing') })),
        };
      case 'alert':
        return { ...statement, alert: this.#raw(statement.alert, '') };
      case 'acl':
        return {
          ...statement,
          acl: statement.acl.name === 'acl_role' ? this.#raw(statement.acl, '') : statement.acl,
        };
      default:
        return statement;
    }
  }

  #fresh(wanted: string): string {
    if (this.#own.has(wanted) || this.#isTaken(wanted)) return this.#numbered(wanted);
    this.#own.add(wanted);
    return wanted;
  }

  /** Returns an unused id of the form `OWNER-NUMBER`, for parts that have no name. */
  #numbered(owner: string, first = 0): string {
    const search = `${first} ${owner}`;
    let number = this.#nextNumbers.get(search) ?? first;
    while (this.#own.has(`${owner}-${number}`) || this.#isTaken(`${owner}-${number}`)) number++;
    this.#nextNumbers.set(search, number + 1);
    this.#own.add(`${owner}-${number}`);
    return `${owner}-${number}`;
  }

  /** Completes the ids of a bundle. Port and storage mappings share one number sequence. */
  #bundle(bundle: WrittenBundle): WrittenBundle {
    const named = (mapping: Readonly<Record<string, string>>): Readonly<Record<string, string>> =>
      mapping.id === undefined ? { ...mapping, id: this.#numbered(bundle.id) } : mapping;
    const { network, storage } = bundle;
    return {
      ...this.#collective(bundle),
      ...(network ? { network: { ...network, portMappings: network.portMappings.map(named) } } : {}),
      storage: storage.map(named),
    };
  }

  #agent<T extends Primitive | Template>(agent: T): T {
    const prefix = agent.operationsContainer?.id ?? agent.id;
    return {
      ...this.#collective(agent),
      utilization: this.#blocks(agent.utilization, `${agent.id}-utilization`),
      operations: agent.operations.map((each) => this.operation(each, prefix)),
    };
  }

  operation(operation: OperationDefinition, prefix: string): OperationDefinition {
    if (operation.idRef !== undefined) return operation;
    const interval = operation.attributes.interval ?? '0s';
    const id = operation.id ?? this.#fresh(`${prefix}-${operation.name ?? ''}-${interval}`);
    return {
      ...operation,
      id,
      params: this.#blocks(operation.params, `${id}-instance_attributes`),
      meta: this.#blocks(operation.meta, `${id}-meta_attributes`),
    };
  }

  #collective<T extends { id: string; params: readonly AttributeBlock[]; meta: readonly AttributeBlock[] }>(
    resource: T,
  ): T {
    return {
      ...resource,
      params: this.#blocks(resource.params, `${resource.id}-instance_attributes`),
      meta: this.#blocks(resource.meta, `${resource.id}-meta_attributes`),
    };
  }

  #blocks(blocks: readonly AttributeBlock[], wanted: string): AttributeBlock[] {
    return blocks.map((each) => this.#block(each, wanted));
  }

  #block(block: AttributeBlock, wanted: string): AttributeBlock {
    if (block.idRef !== undefined) return block;
    const id = block.id ?? this.#fresh(wanted);
    const pair = (each: NameValue): NameValue =>
      each.idRef !== undefined || each.id !== undefined
        ? each
        : { id: this.#fresh(`${id}-${idPart(each.name ?? '')}`), ...each };
    return { ...block, id, rules: this.#rules(block.rules, id), pairs: block.pairs.map(pair) };
  }

  #rules(rules: readonly Rule[], owner: string): Rule[] {
    return rules.map((rule) => {
      if (rule.idRef !== undefined) return rule;
      const id = rule.id ?? this.#fresh(`${owner}-rule`);
      return { ...rule, id, expressions: rule.expressions.map((each) => this.#expression(each, id)) };
    });
  }

  #expression(expression: RuleExpression, rule: string): RuleExpression {
    if (expression.kind === 'rule') return this.#rules([expression], rule)[0] ?? expression;
    const id = expression.id ?? this.#fresh(`${rule}-expression`);
    if (expression.kind !== 'date') return { ...expression, id };
    const { duration, dateSpec } = expression;
    const named = (
      part: Readonly<Record<string, string>>,
      name: string,
    ): Readonly<Record<string, string>> => ({ ...part, id: part.id ?? this.#fresh(`${id}-${name}`) });
    return {
      ...expression,
      id,
      ...(duration ? { duration: named(duration, 'duration') } : {}),
      ...(dateSpec ? { dateSpec: named(dateSpec, 'date_spec') } : {}),
    };
  }

  #constraint(constraint: Constraint): Constraint {
    const sets = constraint.sets.map(
      (set, index): ResourceSet =>
        set.id !== undefined || set.idRef !== undefined
          ? set
          : { id: this.#fresh(`${constraint.id}-${index}`), ...set },
    );
    return constraint.kind === 'location'
      ? { ...constraint, sets, rules: this.#rules(constraint.rules, constraint.id) }
      : { ...constraint, sets };
  }

  #raw(element: RawElement, owner: string): RawElement {
    const { attributes } = element;
    const id = attributes.id ?? this.#rawId(element, owner);
    return {
      ...element,
      attributes: id === undefined ? attributes : { id, ...attributes },
      children: element.children.map((each) => this.#raw(each, id ?? owner)),
    };
  }

  #rawId({ name, attributes }: RawElement, owner: string): string | undefined {
    if (name.startsWith('select')) return undefined;
    if (name === 'acl_permission' || name === 'attribute') return this.#numbered(owner);
    if (name === 'recipient') return this.#numbered(`${owner}-recipient`, 1);
    return this.#fresh(`${owner}-${name === 'nvpair' ? idPart(attributes.name ?? '') : name}`);
  }
}

function idPart(name: string): string {
  return name.replace(/[^A-Za-z0-9_.-]/g, '_');
}
