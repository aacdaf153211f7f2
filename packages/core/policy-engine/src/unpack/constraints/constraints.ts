import { type Constraint, evaluateRule } from '@holdfast/model';
import type { ClusterState } from '../../state/cluster-state.ts';
import { unpackColocation, withoutAttributeIfTagged } from './colocations.ts';
import { ConstraintResources } from './constraint-resources.ts';
import { unpackLocation } from './locations.ts';
import { unpackOrder } from './orderings.ts';
import { unpackTicketConstraint } from './ticket-constraints.ts';

/** Turns the configured constraints into locations, colocations, orderings and ticket dependencies. */
export function unpackConstraints(state: ClusterState): void {
  const resources = new ConstraintResources(state);
  for (const constraint of state.input.configuration.constraints) {
    if (!isInEffect(state, constraint)) continue;
    switch (constraint.kind) {
      case 'location':
        unpackLocation(state, resources, constraint);
        break;
      case 'colocation':
        unpackColocation(
          state,
          resources,
          // Pacemaker ignores `node-attribute` in a colocation that names a tag or a template.
          state.pacemakerCompatible ? withoutAttributeIfTagged(resources, constraint) : constraint,
        );
        break;
      case 'order':
        unpackOrder(state, resources, constraint);
        break;
      case 'ticket':
        unpackTicketConstraint(state, resources, constraint);
    }
  }
}

/** Returns whether a constraint is in effect. With a legacy `lifetime`, one of its rules must pass. */
function isInEffect(state: ClusterState, constraint: Constraint): boolean {
  if (constraint.kind === 'ticket') return true;
  const { lifetime } = constraint;
  if (lifetime === undefined || lifetime.length === 0) return true;
  return lifetime.some((rule) => evaluateRule(rule, state.context.baseRule));
}
