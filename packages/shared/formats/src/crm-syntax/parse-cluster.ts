import {
  type AttributeBlock,
  type FencingLevel,
  type Section,
  type Tag,
  writtenOrder,
} from '@holdfast/model';
import { parseBlock, parsePairs } from './parse-attributes.ts';
import { parseRules } from './parse-rule.ts';
import type { WrittenNode } from './statement.ts';
import type { TokenCursor } from './token-cursor.ts';

const NODE_SECTIONS = ['attributes', 'utilization'];
const NODE_TYPES = ['member', 'normal', 'remote', 'ping'];

/** Parses a `node` statement after its keyword. */
export function parseNode(cursor: TokenCursor): WrittenNode {
  const id = cursor.takeNamed('$id') ?? cursor.takeWithColon()?.text;
  const token = cursor.take('the name of the node');
  const written = token.text.replace(/^id=/, '');
  const colon = written.lastIndexOf(':');
  const name = colon < 0 ? written : written.slice(0, colon);
  const type = colon < 0 ? undefined : written.slice(colon + 1).toLowerCase();
  if (name === '') throw cursor.error('the name of the node is missing', token);
  if (type !== undefined && !NODE_TYPES.includes(type))
    throw cursor.error(`invalid node type "${type}": expected member or remote`, token);
  const description = cursor.takeNamed('description');
  const attributes: AttributeBlock[] = [];
  const utilization: AttributeBlock[] = [];
  const order: Section[] = [];
  // The keyword `attributes` is optional for the first block.
  if (cursor.peek()?.text.includes('=')) {
    order.push('params');
    attributes.push(parseBlock(cursor, NODE_SECTIONS));
  }
  while (!cursor.atEnd) {
    const keyword = cursor.takeKeyword(...NODE_SECTIONS);
    if (!keyword) throw cursor.error(`"${cursor.peek()?.text ?? ''}" is not expected here`);
    order.push(keyword === 'attributes' ? 'params' : 'utilization');
    (keyword === 'attributes' ? attributes : utilization).push(parseBlock(cursor, NODE_SECTIONS));
  }
  return {
    ...(id === undefined ? {} : { id }),
    name,
    ...(type === undefined ? {} : { type }),
    ...(description === undefined ? {} : { description }),
    attributes,
    utilization,
    ...writtenOrder(order),
  };
}

/** Parses `property`, `rsc_defaults` or `op_defaults` after its keyword: `[ID:|$id=ID] rule* nv*`. */
export function parseOptionSet(cursor: TokenCursor): AttributeBlock {
  if (cursor.atEnd) throw cursor.error('name=value is missing');
  const id = cursor.takeNamed('$id') ?? cursor.takeWithColon()?.text;
  const idRef = cursor.takeNamed('$id-ref');
  if (idRef !== undefined) return { idRef, rules: [], pairs: [] };
  const score = cursor.takeNamed('$score') ?? undefined;
  return {
    ...(id === undefined ? {} : { id }),
    ...(score === undefined ? {} : { score }),
    rules: parseRules(cursor),
    pairs: parsePairs(cursor, []),
  };
}

/** Parses a `fencing_topology` statement after its keyword. Levels are numbered per target. */
export function parseFencingTopology(cursor: TokenCursor): FencingLevel[] {
  const levels: FencingLevel[] = [];
  let target: Omit<FencingLevel, 'index' | 'devices'> = {};
  let index = 0;
  while (!cursor.atEnd) {
    const found = parseTarget(cursor);
    if (found) {
      if (levels.length > 0 && index === 0) throw cursor.error('a target has no devices');
      target = found;
      index = 0;
    } else {
      index += 1;
      levels.push({ index: String(index), devices: parseDevices(cursor, levels.at(-1)?.devices), ...target });
    }
  }
  if (index === 0 && Object.keys(target).length > 0) throw cursor.error('a device is missing');
  return levels;
}

/** Parses the comma-separated devices of one level. `before`, the previous level, is used only in error messages. */
function parseDevices(cursor: TokenCursor, before = ''): string {
  const token = cursor.take('a device');
  const devices = token.text.split(',');
  if (!devices.includes('')) return token.text;
  const next = token.text.endsWith(',') ? (cursor.peek()?.text ?? '') : '';
  const near = [token.text.startsWith(',') ? before : '', ...devices, next];
  const [first = 'DEVICE', second = 'DEVICE'] = near.flatMap((each) => each.split(',')).filter(Boolean);
  const problem =
    `misplaced comma: use ${first},${second} for one fencing level, ` +
    `or ${first} ${second} for two levels`;
  throw cursor.error(problem, token);
}

function parseTarget(cursor: TokenCursor): Omit<FencingLevel, 'index' | 'devices'> | undefined {
  const token = cursor.peek();
  if (token && /^pattern:/i.test(token.text))
    return { targetPattern: cursor.take('the pattern').text.slice('pattern:'.length) };
  if (token && /^attr:/i.test(token.text)) {
    cursor.take('the target');
    const [name = '', ...value] = token.text.slice(5).split('=');
    if (name === '' || value.length === 0) throw cursor.error('expected attr:NAME=VALUE', token);
    return { targetAttribute: name, targetValue: value.join('=') };
  }
  const node = cursor.takeWithColon();
  return node ? { target: node.text } : undefined;
}

/** Parses a `tag` statement after its keyword. */
export function parseTag(cursor: TokenCursor): Tag {
  const token = cursor.take('the id');
  const id = token.text.replace(/^id=/, '').replace(/:$/, '');
  if (id === '' || id.includes(':')) throw cursor.error(`invalid tag id "${token.text}"`, token);
  const members: string[] = [];
  while (!cursor.atEnd) members.push(cursor.take('a member').text);
  if (members.length === 0) throw cursor.error('a member is missing');
  return { id, members };
}
