import type {
  AttributeBlock,
  Bundle,
  Clone,
  ConfiguredNode,
  Constraint,
  Entity,
  FencingLevel,
  Group,
  OperationDefinition,
  Primitive,
  RawElement,
  Tag,
  Template,
  TextPosition,
} from '@holdfast/model';

/** A node as written in crm syntax. The id is optional and defaults to the name. */
export type WrittenNode = Omit<ConfiguredNode, 'id'> & { readonly id?: string };

/** A group as written in crm syntax, which refers to its members by id. */
export type WrittenGroup = Omit<Group, 'members'> & { readonly members: readonly string[] };

/** A clone as written in crm syntax, which refers to its child by id. */
export type WrittenClone = Omit<Clone, 'child'> & { readonly child: string };

/** A bundle as written in crm syntax, which refers to its child by id. */
export type WrittenBundle = Omit<Bundle, 'child'> & { readonly child?: string };

/** One statement in crm syntax. The parts of an object have ids only if these were written explicitly. */
export type Statement =
  | { readonly kind: 'node'; readonly node: WrittenNode }
  | { readonly kind: 'primitive'; readonly primitive: Primitive }
  | { readonly kind: 'template'; readonly template: Template }
  | { readonly kind: 'group'; readonly group: WrittenGroup }
  | { readonly kind: 'clone'; readonly clone: WrittenClone }
  | { readonly kind: 'bundle'; readonly bundle: WrittenBundle }
  | { readonly kind: 'monitor'; readonly resource: string; readonly operation: OperationDefinition }
  | { readonly kind: 'constraint'; readonly constraint: Constraint }
  | {
      readonly kind: 'options' | 'resource-defaults' | 'operation-defaults';
      readonly block: AttributeBlock;
    }
  | { readonly kind: 'fencing-topology'; readonly levels: readonly FencingLevel[] }
  | { readonly kind: 'tag'; readonly tag: Tag }
  | { readonly kind: 'alert'; readonly alert: RawElement }
  | { readonly kind: 'acl'; readonly acl: RawElement }
  /** An element given as XML, including its members. */
  | { readonly kind: 'xml'; readonly entities: readonly Entity[] };

/** A statement with its source position. */
export interface ParsedStatement {
  readonly statement: Statement;
  readonly position: TextPosition;
}

/** Returns the id of the object that a statement defines, or undefined if it names none. */
export function statementId(statement: Statement): string | undefined {
  switch (statement.kind) {
    case 'node':
      return statement.node.id ?? statement.node.name;
    case 'primitive':
      return statement.primitive.id;
    case 'template':
      return statement.template.id;
    case 'group':
      return statement.group.id;
    case 'clone':
      return statement.clone.id;
    case 'bundle':
      return statement.bundle.id;
    case 'monitor':
      return statement.resource;
    case 'constraint':
      return statement.constraint.id;
    case 'options':
    case 'resource-defaults':
    case 'operation-defaults':
      return statement.block.id;
    case 'fencing-topology':
      return 'fencing_topology';
    case 'tag':
      return statement.tag.id;
    case 'alert':
      return statement.alert.attributes.id;
    case 'acl':
      return statement.acl.attributes.id;
    case 'xml':
      return undefined;
  }
}
