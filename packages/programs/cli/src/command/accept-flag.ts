import { HoldfastError } from '@holdfast/model';
import { COST_KINDS, type CostKind } from '@holdfast/replication';
import { Flags } from '@oclif/core';

/** Defines the flag with which an operator consents to what planned work costs a database. */
export function acceptFlag(helpGroup?: string) {
  return Flags.custom<CostKind[]>({
    helpValue: 'COST,...',
    description: `Consent to these costs for a database: ${COST_KINDS.join(', ')}`,
    ...(helpGroup === undefined ? {} : { helpGroup }),
    parse: async (text) =>
      text.split(',').map((word) => {
        const kind = COST_KINDS.find((each) => each === word);
        if (kind !== undefined) return kind;
        throw new HoldfastError('USAGE', {
          problem: `--accept takes ${COST_KINDS.join(', ')}, and not "${word}"`,
        });
      }),
  })();
}
