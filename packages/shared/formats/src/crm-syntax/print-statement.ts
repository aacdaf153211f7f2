import { type Entity, type FencingLevel, HIDDEN_VALUE } from '@holdfast/model';
import { formatEntity } from '../cib-xml/format-cib.ts';
import { formatXml, type XmlOutput, xml } from '../cib-xml/format-xml.ts';
import { NotPrintable, type PrintContext } from './print-attributes.ts';
import {
  printAcl,
  printAlert,
  printFencingTopology,
  printNode,
  printOptionSet,
  printTag,
} from './print-cluster.ts';
import { printConstraint } from './print-constraint.ts';
import { printAgent, printBundle, printClone, printGroup } from './print-resource.ts';
import { joined } from './print-values.ts';
import type { PrintedStatement } from './printed-statement.ts';
import type { Statement } from './statement.ts';

export interface PrintOptions {
  /** Names of all nodes. Fencing levels that are the same for every node are printed once. @default none */
  readonly nodes?: readonly string[];
  /** Whether to print on one line, as for a command argument. @default false */
  readonly oneLine?: boolean;
  /** Returns whether an inner id is referenced elsewhere. Only those ids are printed. @default none */
  readonly isReferenced?: (id: string) => boolean;
  /** Patterns of names whose values are redacted; `*` is a wildcard. @default none */
  readonly hide?: readonly string[];
}

const KEYWORDS = {
  options: 'property',
  'resource-defaults': 'rsc_defaults',
  'operation-defaults': 'op_defaults',
} as const;

/** Prints a statement so that it parses back to the same object. @throws NotPrintable if only XML can express it */
export function printStatement(statement: Statement, options: PrintOptions = {}): string {
  const context: PrintContext = {
    isReferenced: options.isReferenced ?? (() => false),
    isSecret: nameMatcher(options.hide ?? []),
  };
  const comments = commentsOf(statement)
    // The rest of a comment would otherwise be read back as a statement.
    .flatMap((each) => each.split(/\r\n?|\n/))
    .map((each) => `# ${each}`.trimEnd());
  const { head, parts } =
    statement.kind === 'fencing-topology'
      ? printFencingTopology(statement.levels, options.nodes ?? [])
      : printParts(statement, context);
  const separator = options.oneLine ? ' ' : ' \\\n\t';
  return [...comments, [head, ...parts].join(separator)].join('\n');
}

function printParts(
  statement: Exclude<Statement, { kind: 'fencing-topology' }>,
  context: PrintContext,
): PrintedStatement {
  switch (statement.kind) {
    case 'node':
      return printNode(statement.node, context);
    case 'primitive':
      return printAgent(statement.primitive, context);
    case 'template':
      return printAgent(statement.template, context);
    case 'group':
      return printGroup(statement.group, context);
    case 'clone':
      return printClone(statement.clone, context);
    case 'bundle':
      return printBundle(statement.bundle, context);
    case 'monitor': {
      const { role, interval, timeout } = statement.operation.attributes;
      const resource = joined(statement.resource) + (role === undefined ? '' : `:${role}`);
      const times = `${interval ?? '0'}${timeout === undefined ? '' : `:${timeout}`}`;
      return { head: `monitor ${resource} ${times}`, parts: [] };
    }
    case 'constraint':
      return printConstraint(statement.constraint, context);
    case 'options':
    case 'resource-defaults':
    case 'operation-defaults':
      return printOptionSet(KEYWORDS[statement.kind], statement.block, context);
    case 'tag':
      return printTag(statement.tag);
    case 'alert':
      return printAlert(statement.alert, context);
    case 'acl':
      return printAcl(statement.acl);
    case 'xml':
      throw new NotPrintable('XML');
  }
}

/** Returns a case-insensitive test of a name against the patterns, in which `*` matches any characters. */
export function nameMatcher(patterns: readonly string[]): (name: string) => boolean {
  const expressions = patterns.map(
    (each) =>
      new RegExp(
        `^${each
          .split('*')
          .map((part) => part.replace(/[^\w-]/g, '\\$&'))
          .join('.*')}$`,
        'i',
      ),
  );
  return (name) => expressions.some((each) => each.test(name));
}

export function printXmlStatement(entity: Entity, options: PrintOptions = {}): string {
  return printXmlElement(formatEntity(entity), options);
}

export function printXmlTopology(levels: readonly FencingLevel[], options: PrintOptions = {}): string {
  const children = levels.map((value) => formatEntity({ kind: 'fencing-level', value }));
  return printXmlElement(xml('fencing-topology', {}, children), options);
}

function printXmlElement(whole: XmlOutput, options: PrintOptions): string {
  const element = hideSecrets(whole, nameMatcher(options.hide ?? []));
  return `xml ${formatXml(element)
    .trimEnd()
    .replace(/\n/g, options.oneLine ? ' ' : ' \\\n')}`;
}

function hideSecrets(element: XmlOutput, isSecret: (name: string) => boolean): XmlOutput {
  const { name, value } = element.attributes;
  const hidden = element.name === 'nvpair' && value !== undefined && isSecret(String(name));
  return {
    ...element,
    attributes: hidden ? { ...element.attributes, value: HIDDEN_VALUE } : element.attributes,
    children: element.children.map((each) => hideSecrets(each, isSecret)),
  };
}

function commentsOf(statement: Statement): readonly string[] {
  switch (statement.kind) {
    case 'node':
      return statement.node.comments ?? [];
    case 'primitive':
      return statement.primitive.comments ?? [];
    case 'template':
      return statement.template.comments ?? [];
    case 'group':
      return statement.group.comments ?? [];
    case 'clone':
      return statement.clone.comments ?? [];
    case 'bundle':
      return statement.bundle.comments ?? [];
    case 'constraint':
      return statement.constraint.comments ?? [];
    case 'options':
    case 'resource-defaults':
    case 'operation-defaults':
      return statement.block.comments ?? [];
    case 'tag':
      return statement.tag.comments ?? [];
    default:
      return [];
  }
}
