import type { CommandResult } from '@holdfast/agent-sdk';
import { expect, test } from 'vitest';
import type { Context } from '../../shared/mysql-family/flavor.ts';
import { AnsweredError, Sql } from '../../shared/mysql-family/sql.ts';

const GREETING =
  'ERROR 2002 (HY000): Received error packet before completion of TLS handshake. ' +
  'The authenticity of the following error cannot be verified:';

test.each([
  ['ERROR 1030 (HY000) at line 2: Fehler 5 "Input/output error" von Speicher-Engine InnoDB', false],
  ["ERROR 1018 (HY000) at line 2: Verzeichnis von '.' nicht lesbar (Fehler: 13)", false],
  [`${GREETING} 1135 - Kann keinen neuen Thread erzeugen (Fehler: 11)`, false],
  ["ERROR 1146 (42S02) at line 2: Tabelle 'app.errno' existiert nicht", true],
  [`${GREETING} 1129 - Host 'm1' blockiert wegen zu vieler Verbindungsfehler`, true],
])('a server that answers "%s" works: %s', async (stderr, works) => {
  const run = async (): Promise<CommandResult> => ({ code: 1, stdout: '', stderr });
  const context = {
    run,
    parameters: { bindir: '/bin' },
    environment: {},
    flavor: { client: 'sh' },
  } as unknown as Context;
  const error = await new Sql(context).query('select 1').catch((each: Error) => each);
  expect([String(error).includes(stderr), error instanceof AnsweredError]).toEqual([true, works]);
});
