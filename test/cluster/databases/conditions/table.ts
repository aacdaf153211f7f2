import { existsSync } from 'node:fs';
import { namespacesSkipReason } from '../../../harness/namespaces/skip-reason.ts';
import { foreignData, missingVolume, type Role, startedByHand } from './boot-cells.ts';
import { mongodb } from './mongodb.ts';
import { mariadb, mysql } from './mysql-family.ts';
import { postgres } from './postgres.ts';
import type { Subject, Volume } from './subject.ts';
import type { Cell } from './trial.ts';

const ROLES: readonly Role[] = ['replica', 'primary'];
const VOLUMES: readonly Volume[] = ['data', 'log', 'tablespace'];

/** A row of the table. It returns the cell of a database, or the reason why the condition does not exist there. */
type Condition = (subject: Subject) => Cell | string;

export const SUBJECTS: readonly Subject[] = [postgres, mariadb, mysql, mongodb];

export const CONDITIONS: ReadonlyMap<string, Condition> = new Map<string, Condition>([
  ['a refused login', ({ refusedLogin }) => refusedLogin],
  ['blocked writes', ({ blockedWrites }) => blockedWrites],
  ['a server that is slow to start', ({ slowStart }) => slowStart],
  ['a restored backup', ({ restoredBackup }) => restoredBackup],
  ...ROLES.flatMap((role): [string, Condition][] => [
    ...VOLUMES.map((volume): [string, Condition] => [
      `a missing ${volume} volume on a ${role}`,
      (subject) => missingVolume(subject, volume, role),
    ]),
    [`foreign data on a ${role}`, (subject) => foreignData(subject, role)],
    [`a server started by hand on a ${role}`, (subject) => startedByHand(subject, role)],
  ]),
  ['a long rollback', ({ longRollback }) => longRollback],
]);

/** Returns the cells that apply to a database, by the names of their conditions. */
export function cellsOf(subject: Subject): Map<string, Cell> {
  const cells = [...CONDITIONS].map(([name, condition]) => [name, condition(subject)] as const);
  return new Map(cells.flatMap(([name, cell]) => (typeof cell === 'string' ? [] : [[name, cell]])));
}

export function skipReason({ engine }: Subject): string | undefined {
  return (
    namespacesSkipReason() ?? (existsSync(engine.server) ? undefined : `${engine.name} is not installed`)
  );
}
