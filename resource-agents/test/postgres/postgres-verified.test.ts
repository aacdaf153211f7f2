// @module-tag soak

import { spawn } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { replicaReportFromText } from '@holdfast/replication';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { scaled } from '../../../test/harness/timing.ts';
import { BuiltAgents, isMissing, isRoot, sh } from '../built-agents.ts';
import { PostgresNode, PROGRAMS, prepareNodes } from '../postgres-node.ts';

const needs = { root: isRoot, PostgreSQL: existsSync('/usr/lib/postgresql') };
const MAX_CONNECTIONS = 20;

describe.skipIf(isMissing(needs, 'a server in German'))(
  'a server in German',
  { timeout: scaled(60_000) },
  () => {
    const agents = new BuiltAgents();
    const { directory } = agents;
    const node = new PostgresNode(directory, 'n1', 5497);
    const shared = {
      options: `-p ${node.port} -h 127.0.0.1`,
      replication_user: 'replicator',
      replication_password: 'x',
    };
    const [main, rules] = [join(node.pgdata, 'postgresql.conf'), join(node.pgdata, 'pg_hba.conf')];
    const [certificate, key] = [join(directory, 'tls/cert.pem'), join(directory, 'tls/key.pem')];
    const tls = `ssl=on; ssl_cert_file=${certificate}; ssl_key_file=${key}`;
    const obstacles = () =>
      JSON.stringify(replicaReportFromText(node.name, node.attribute())?.obstacles ?? []);
    const renew = () =>
      sh(`cd ${directory}/tls && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=db \\
      -keyout key.pem -out cert.pem && chown postgres *.pem && chmod 600 key.pem`);
    const step = (name: string, more: Record<string, string>) => {
      node.parameters = { ...shared, ...more, step: name };
      return node.run('setup');
    };
    /** Runs a test with a changed file, and has the server load the old one again. */
    const withFile = async (path: string, change: (text: string) => string, check: () => Promise<void>) => {
      const text = readFileSync(path, 'utf8');
      writeFileSync(path, change(text));
      await check().finally(() => writeFileSync(path, text));
      expect(await node.run('reload')).toBe('0');
    };

    beforeAll(async () => {
      await agents.start();
      prepareNodes(directory, [node]);
      // The name of a locale selects the translation.
      sh(`cd ${directory} && mkdir locales tls && cp -r /usr/lib/locale/C.utf8 locales/de_DE.utf8`);
      node.environment = {
        LOCPATH: `${directory}/locales:/usr/lib/locale`,
        PGPASSFILE: `${directory}/socket/.pgpass`,
      };
      appendFileSync(main, `lc_messages = 'de_DE.utf8'\nmax_connections = ${MAX_CONNECTIONS}\n`);
      // The agent writes .pgpass, which must not be the one of this host.
      const getent = `#!/bin/sh\n/usr/bin/getent "$@" | sed 's#:/var/lib/postgresql:#:${directory}/socket:#'\n`;
      writeFileSync(join(directory, 'commands/getent'), getent, { mode: 0o755 });
      node.parameters = shared;
      expect([await node.run('start'), await node.run('promote'), await node.monitor()]).toEqual([
        '0',
        '0',
        '8',
      ]);
      expect(() => node.query('table absent')).toThrow('existiert nicht');
    }, scaled(120_000));
    afterEach(({ task }) => {
      if (task.result?.state === 'fail')
        console.error(
          node.attribute(),
          sh(`tail -n 12 ${node.pgdata}/startup.log ${directory}/n1/run/*.log`),
        );
      node.parameters = shared;
    });
    afterAll(async () => {
      await node.run('stop');
      await agents.stop();
    });

    test.each(['global/pg_filenode.map', 'base/*/pg_filenode.map'])(
      'has failed if it cannot read %s',
      async (file) => {
        sh(`chmod 0 ${node.pgdata}/${file}`);
        const result = await node.monitor().finally(() => sh(`chmod 600 ${node.pgdata}/${file}`));
        expect(result).toMatch(/^1: .*konnte Datei/);
        expect(await node.monitor()).toBe('8');
      },
    );

    test('has failed if no session can load its library, which only the SQLSTATE shows', () =>
      withFile(
        main,
        (text) => `session_preload_libraries = 'absent'\n${text}`,
        async () => {
          expect(await node.run('reload')).toMatch(/^1: .*cannot be verified/);
          expect(await node.monitor()).toMatch(/^1: .*konnte nicht auf Datei/);
        },
      ));

    test('has not failed if it refuses the agent', async () => {
      node.query('create role rescuer superuser login; alter role postgres nologin');
      const result = await node.monitor();
      sh(`${PROGRAMS}/psql -h 127.0.0.1 -p ${node.port} -U rescuer postgres -c 'alter role postgres login'`);
      expect(result).toBe('8');
      expect(obstacles()).toContain('while the server refuses it');
    });

    test('is monitored while clients hold every connection', async () => {
      const command = `exec ${PROGRAMS}/psql -h 127.0.0.1 -p ${node.port} -U postgres`;
      const clients = Array.from({ length: MAX_CONNECTIONS + 3 }, () => spawn('sh', ['-c', command]));
      try {
        await expect
          .poll(() => clients.filter(({ exitCode }) => exitCode !== null).length, { timeout: 20_000 })
          .toBeGreaterThan(2);
        expect(await node.monitor()).toBe('8');
        expect(obstacles()).not.toContain('cannot verify');
      } finally {
        for (const each of clients) each.stdin.destroy();
      }
    });

    test('refuses the settings with which it would not start', async () => {
      renew();
      expect(await step('check-settings', { settings: tls })).toBe('0');
      sh(`chown root ${key}`);
      expect(await step('check-settings', { settings: tls })).toMatch(/^1: .*key\.pem/);
      renew();
      sh(`cp ${certificate} ${directory}/tls/old.pem`);
      renew();
      expect(
        await step('check-settings', { settings: `${tls}; ssl_cert_file=${directory}/tls/old.pem` }),
      ).toMatch(/^1: /);
      // The file exists, but is no module of the server.
      expect(await step('check-settings', { settings: `shared_preload_libraries=${certificate}` })).toMatch(
        /^1: /,
      );
      expect(await step('check-settings', { settings: 'huge_pages=on; shared_buffers=1TB' })).toMatch(/^1: /);
      expect(await step('check-settings', { settings: 'shared_preload_libraries=pg_stat_statements' })).toBe(
        '0',
      );
    });

    test('has reloaded only once it presents the certificate in its file', async () => {
      renew();
      node.parameters = { ...shared, settings: tls };
      expect([await node.monitor(), await node.monitor()]).toEqual(['8', '8']);
      expect(await step('verify', { settings: tls, reloads: 'true' })).toBe('0');
      renew();
      expect(await node.run('setup')).toMatch(/^1: .*does not present the certificate/);
      expect([await node.run('reload'), await node.run('setup')]).toEqual(['0', '0']);
      writeFileSync(key, 'no key');
      expect(await node.run('reload')).toMatch(/^1: .*would not start again.*key\.pem/);
      expect(await step('check-settings', { settings: '' })).toBe('0');
      expect([await node.monitor(), await node.run('reload')]).toEqual(['8', '0']);
    });

    test('has not reloaded a file with an error, but may have settings that wait for a restart', async () => {
      const fails = (pattern: RegExp) => async () => expect(await node.run('reload')).toMatch(pattern);
      await withFile(main, (text) => `${text}work_mem = much\n`, fails(/^1: .*postgresql\.conf, line \d+/));
      await withFile(rules, (text) => `${text}host all\n`, fails(/^1: .*pg_hba\.conf, line \d+/));
      await withFile(main, (text) => `${text}shared_buffers = 20MB\n`, fails(/^0$/));
      await withFile(main, (text) => text.replaceAll(/^shared_buffers.*/gm, ''), fails(/^0$/));
    });

    test('is known to be damaged by the errors of its start', async () => {
      node.kill();
      expect(await node.run('stop')).toBe('0');
      sh(`cd ${node.pgdata} && touch standby.signal && echo damaged data > pg_logical/replorigin_checkpoint`);
      expect(await node.run('start')).toBe('0');
      // Only known damage waits for a primary to be repaired from.
      await expect
        .poll(() => replicaReportFromText(node.name, node.attribute())?.trouble, { timeout: scaled(30_000) })
        .toMatch(/promoted but is not responding/);
    });
  },
);
