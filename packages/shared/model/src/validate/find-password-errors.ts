import { entityKey } from '../change/entity.ts';
import type { Configuration } from '../configuration/configuration.ts';
import { primitivesOf } from '../configuration/primitives-of.ts';
import type { Finding } from './finding.ts';

/** The parameters that `ocf:holdfast:postgres` writes to .pgpass, which has no escape for a line break. */
const IN_PGPASS = ['replication_user', 'replication_password'];

/** Finds the credentials that an agent could not store. */
export function findPasswordErrors({ resources, templates }: Configuration): Finding[] {
  return resources.flatMap((resource) =>
    primitivesOf(resource).flatMap((primitive) => {
      const defined = templates.find(({ id }) => id === primitive.template) ?? primitive;
      if (defined.provider !== 'holdfast' || defined.type !== 'postgres') return [];
      const pairs = [...primitive.params, ...defined.params].flatMap((block) => block.pairs);
      return IN_PGPASS.filter((each) =>
        pairs.some(({ name, value }) => name === each && /[\r\n]/.test(value ?? '')),
      ).map(
        (name): Finding => ({
          level: 'error',
          entity: entityKey({ kind: 'resource', value: resource }),
          id: primitive.id,
          problem: `the ${name} of ${primitive.id} has a line break, which .pgpass cannot hold: choose one without`,
        }),
      );
    }),
  );
}
