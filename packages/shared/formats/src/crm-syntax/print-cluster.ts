import {
  type AttributeBlock,
  type FencingLevel,
  inWrittenOrder,
  type RawElement,
  type Tag,
} from '@holdfast/model';
import { xpathToShortcut } from './acl-shortcuts.ts';
import { NotPrintable, type PrintContext, printBlock, printPair, printRule } from './print-attributes.ts';
import { assignment, joined, quote, quoteId } from './print-values.ts';
import type { PrintedStatement } from './printed-statement.ts';
import { elementPairs } from './raw-element.ts';
import type { WrittenNode } from './statement.ts';

export function printNode(node: WrittenNode, context: PrintContext): PrintedStatement {
  if (node.score !== undefined) throw new NotPrintable('the score of a node');
  const id = node.id !== undefined && node.id !== node.name ? `${quoteId(node.id)}:` : '';
  const name = node.type === undefined ? node.name : `${node.name}:${node.type}`;
  return {
    head: joined('node', id, quoteId(name)),
    parts: [
      ...(node.description === undefined ? [] : [assignment('description', node.description)]),
      ...inWrittenOrder(node.sectionOrder, {
        params: node.attributes.map((each) => printBlock('attributes', each, context)),
        utilization: node.utilization.map((each) => printBlock('utilization', each, context)),
      }),
    ],
  };
}

/** Prints a set of cluster options or defaults as a statement. */
export function printOptionSet(
  keyword: string,
  block: AttributeBlock,
  context: PrintContext,
): PrintedStatement {
  if (block.idRef !== undefined) return { head: `${keyword} $id-ref=${quoteId(block.idRef)}`, parts: [] };
  return {
    head: joined(
      keyword,
      block.id === undefined ? '' : `${quoteId(block.id)}:`,
      block.score === undefined ? '' : `$score=${quoteId(block.score)}`,
    ),
    parts: [
      ...block.rules.map((each) => printRule(each, context)),
      ...block.pairs.map((each) => printPair(each, context)),
    ],
  };
}

/** Prints the fencing topology as one statement, with a line per target that lists its levels in index order. */
export function printFencingTopology(
  levels: readonly FencingLevel[],
  nodes: readonly string[],
): PrintedStatement {
  const targets = new Map<string, FencingLevel[]>();
  for (const level of levels) {
    const target = printTarget(level);
    const known = targets.get(target);
    if (known) known.push(level);
    else targets.set(target, [level]);
  }
  const isForNodes = levels.every(({ target }) => target !== undefined && nodes.includes(target));
  const printed = [...targets].map(([target, own]) => {
    const sorted = [...own].sort((a, b) => Number(a.index) - Number(b.index));
    if (sorted.some((each, index) => Number(each.index) !== index + 1))
      throw new NotPrintable('levels that are not numbered from 1');
    return { target, devices: joined(...sorted.map((each) => quoteId(each.devices))) };
  });
  const [first] = printed;
  const isSame = first && printed.every(({ devices }) => devices === first.devices);
  // Levels without a target apply to every node, so the targets can be omitted.
  if (isSame && isForNodes && targets.size === nodes.length)
    return { head: joined('fencing_topology', first.devices), parts: [] };
  const parts = printed.map(({ target, devices }) => joined(target, devices));
  return { head: 'fencing_topology', parts };
}

function printTarget(level: FencingLevel): string {
  if (level.targetPattern !== undefined) return quoteId(`pattern:${level.targetPattern}`);
  if (level.targetAttribute !== undefined)
    return quoteId(`attr:${level.targetAttribute}=${level.targetValue ?? ''}`);
  return level.target === undefined ? '' : `${quoteId(level.target)}:`;
}

export function printTag(tag: Tag): PrintedStatement {
  return { head: joined('tag', quoteId(tag.id), ...tag.members.map(quoteId)), parts: [] };
}

export function printAlert(alert: RawElement, context: PrintContext): PrintedStatement {
  const { id = '', path = '', description } = alert.attributes;
  const parts: string[] = [];
  if (description !== undefined) parts.push(assignment('description', description));
  for (const [index, child] of alert.children.entries()) {
    const next = alert.children[index + 1]?.name ?? '';
    if (child.name === 'recipient') parts.push(printRecipient(child, next.endsWith('_attributes'), context));
    else if (child.name === 'select') parts.push(joined('select', ...child.children.map(printSelected)));
    else parts.push(printSection(child, context));
  }
  return { head: joined('alert', quoteId(id), quote(path)), parts };
}

function printSection(section: RawElement, context: PrintContext): string {
  const keyword = section.name === 'instance_attributes' ? 'attributes' : 'meta';
  if (section.children.some((each) => each.name !== 'nvpair')) throw new NotPrintable('a rule of an alert');
  return printBlock(keyword, elementPairs(section), context);
}

/** Prints a recipient, in braces if the alert's own sections follow and would otherwise be parsed as part of it. */
function printRecipient(recipient: RawElement, sectionFollows: boolean, context: PrintContext): string {
  const { value = '', description } = recipient.attributes;
  const inner = joined(
    quote(value),
    description === undefined ? '' : assignment('description', description),
    ...recipient.children.map((each) => printSection(each, context)),
  );
  return sectionFollows ? `to { ${inner} }` : `to ${inner}`;
}

function printSelected(selected: RawElement): string {
  const kind = selected.name.replace(/^select_/, '');
  const names = selected.children.map((each) => quoteId(each.attributes.name ?? ''));
  return names.length === 0 ? kind : `${kind} { ${names.join(' ')} }`;
}

/** Prints an ACL role, user or group as a statement. */
export function printAcl(acl: RawElement): PrintedStatement {
  const id = quoteId(acl.attributes.id ?? '');
  if (acl.name !== 'acl_role') {
    if (acl.children.length === 0) throw new NotPrintable('a user or group without a role');
    const keyword = acl.name === 'acl_group' ? 'acl_group' : 'acl_target';
    return {
      head: joined(keyword, id),
      parts: acl.children.map((each) => quoteId(each.attributes.id ?? '')),
    };
  }
  const { description } = acl.attributes;
  return {
    head: joined('role', id),
    parts: [
      ...(description === undefined ? [] : [assignment('description', description)]),
      ...acl.children.map(printPermission),
    ],
  };
}

function printPermission({ attributes }: RawElement): string {
  const { kind: right = '', description, xpath, reference, 'object-type': type, attribute } = attributes;
  const kind = joined(right, description === undefined ? '' : assignment('description', description));
  if (xpath !== undefined) {
    const shortcut = xpathToShortcut(xpath);
    return shortcut === undefined ? `${kind} xpath:${quote(xpath)}` : `${kind} ${shortcut}`;
  }
  if (reference !== undefined) return `${kind} ref:${quoteId(reference)}`;
  if (type === undefined) throw new NotPrintable('a permission without a target');
  return joined(kind, attribute === undefined ? '' : `attr:${quoteId(attribute)}`, `type:${quoteId(type)}`);
}
