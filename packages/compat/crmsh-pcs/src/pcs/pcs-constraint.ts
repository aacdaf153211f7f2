import type { ConfigurationDraft } from '@holdfast/formats';
import { type Constraint, HoldfastError, type Rule } from '@holdfast/model';
import {
  type PcsArguments,
  type PcsEdit,
  type PcsTranslation,
  SHOW_COMMANDS,
  usageError,
} from './pcs-arguments.ts';
import { constraintsOf, namedIn, removeFromConstraint } from './pcs-constraint-references.ts';
import { pcsLocation } from './pcs-location.ts';
import { addRule } from './pcs-location-rule.ts';
import { addColocation, addOrder, addTicket } from './pcs-order-colocation-ticket.ts';

const TYPES = ['type:location', 'type:colocation', 'type:order', 'type:rsc_ticket'];
const KINDS = ['location', 'colocation', 'order', 'ticket'];
const REMOVES = ['delete', 'remove'];

/** Translates `pcs constraint`. Returns undefined for an unsupported subcommand. */
export function pcsConstraint({ words, options }: PcsArguments): PcsTranslation | undefined {
  const [kind = '', ...rest] = words;
  const [command = '', ...args] = rest;
  const force = options.has('force');
  if (SHOW_COMMANDS.includes(kind)) return { id: 'configure:show', argv: TYPES };
  if (REMOVES.includes(kind)) return removeById(rest);
  if (kind === 'ref' && rest.length === 0) throw usageError('usage: pcs constraint ref RESOURCE...');
  if (kind === 'ref') return { id: 'configure:show', argv: rest.map((each) => `related:${each}`) };
  if (kind === 'rule') return REMOVES.includes(command) ? removeById(args) : addRule(command, args);
  if (!KINDS.includes(kind)) return undefined;
  if (SHOW_COMMANDS.includes(command))
    return { id: 'configure:show', argv: [kind === 'ticket' ? 'type:rsc_ticket' : `type:${kind}`] };
  if (kind === 'location') return REMOVES.includes(command) ? removeById(args) : pcsLocation(rest, force);
  if (REMOVES.includes(command)) return removeByResource(kind, args);
  if (kind === 'order') return addOrder(rest, force);
  return kind === 'colocation' ? addColocation(rest, force) : addTicket(rest, force);
}

/** Translates `constraint remove ID...`, where each id names a constraint or one of its rules. */
function removeById(ids: readonly string[]): PcsEdit {
  if (ids.length === 0) throw usageError('the id of a constraint is missing');
  return {
    edit: (draft) => {
      for (const id of ids) removeOne(draft, id);
    },
  };
}

function removeOne(draft: ConfigurationDraft, id: string): void {
  if (draft.find(id)?.kind === 'constraint') {
    draft.delete([id]);
    return;
  }
  for (const each of constraintsOf(draft)) {
    if (each.kind !== 'location') continue;
    const rules: readonly Rule[] = each.rules.filter((rule) => rule.id !== id);
    if (rules.length === each.rules.length) continue;
    if (rules.length === 0) draft.delete([each.id]);
    else draft.replace({ kind: 'constraint', constraint: { ...each, rules } });
    return;
  }
  throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'constraint', id });
}

/** Translates `order remove RESOURCE...`, `colocation remove A B` and `ticket remove TICKET RESOURCE`. */
function removeByResource(kind: string, ids: readonly string[]): PcsEdit {
  const [first, second] = ids;
  if (first === undefined || (kind !== 'order' && (second === undefined || ids.length > 2)))
    throw usageError(`constraint ${kind} remove: a resource is missing`);
  return {
    edit: (draft) => {
      const found = constraintsOf(draft).filter((each) => each.kind === kind && isAbout(each, ids));
      if (found.length === 0)
        throw new HoldfastError('NO_SUCH_OBJECT', { kind: `${kind} constraint for`, id: ids.join(' ') });
      for (const each of found) removeFromConstraint(draft, each, kind === 'ticket' ? ids.slice(1) : ids);
    },
  };
}

function isAbout(constraint: Constraint, ids: readonly string[]): boolean {
  const [one, other] = ids;
  switch (constraint.kind) {
    case 'order':
      return namedIn(constraint).some((each) => ids.includes(each));
    case 'colocation': {
      const pair = [constraint.resource, constraint.withResource];
      return pair.includes(one) && pair.includes(other) && one !== other;
    }
    case 'ticket':
      return constraint.ticket === one && namedIn(constraint).includes(other ?? '');
    default:
      return false;
  }
}
