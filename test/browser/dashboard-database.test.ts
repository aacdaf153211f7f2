// @module-tag soak

import { existsSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { MONGODB_DIRECTORY } from '../../resource-agents/test/installed-mongodb.ts';
import { hasMysql } from '../../resource-agents/test/installed-mysql.ts';
import { DatabaseCluster } from '../cluster/databases/fixtures/database-cluster.ts';
import { holdfastMariadb } from '../cluster/databases/fixtures/holdfast-mariadb.ts';
import { CONFIGURATION, openMongodbNodes } from '../cluster/databases/fixtures/holdfast-mongodb.ts';
import { holdfastMysql } from '../cluster/databases/fixtures/holdfast-mysql.ts';
import { holdfastPostgres } from '../cluster/databases/fixtures/holdfast-postgres.ts';
import { PROGRAMS } from '../cluster/databases/fixtures/postgres.ts';
import { baseConfiguration, NamespaceCluster } from '../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../harness/namespaces/skip-reason.ts';
import { scaled } from '../harness/timing.ts';
import { missingChromium } from './chromium.ts';
import { checkWidths, openPage, PHONE } from './dashboard-page.ts';
import { startLocalDashboard } from './local-dashboard.ts';
import { openBrowser } from './open-browser.ts';

/** The time that a database may take to build its replicas, or to restart. */
const DATABASE_MS = scaled(180_000);
const reason = missingChromium() ?? namespacesSkipReason();

function isMissing(name: string, isInstalled: boolean): boolean {
  const missing = reason ?? (isInstalled ? undefined : `${name} is not installed`);
  if (missing) console.warn(`the dashboard with ${name}: skipped, ${missing}`);
  return missing !== undefined;
}

let browser: Browser | undefined;
afterAll(() => browser?.close());

/** Opens the panel of a resource on a phone, in a dashboard of its own that ends with the test. */
async function openPanel(cluster: NamespaceCluster, node: string, id: string): Promise<Page> {
  const dashboard = await startLocalDashboard(cluster.machine(node).socket);
  onTestFinished(dashboard.stop);
  browser ??= await openBrowser();
  const page = await openPage(browser, `${dashboard.url}&/resource/${id}`, { viewport: PHONE });
  onTestFinished(() => page.close());
  page.setDefaultTimeout(DATABASE_MS);
  return page;
}

const databaseOf = (page: Page) => page.getByRole('region', { name: 'Database' });
const instanceOf = (page: Page, node: string) => databaseOf(page).locator(`dt:text-is("${node}") + dd`);
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const allAreSafe = (page: Page) =>
  databaseOf(page)
    .getByText(/safe to lose: any one of m\d, m\d, m\d/)
    .waitFor();

/** Switches over to a replica that is selected after the preview of another. */
async function switchOver(databases: DatabaseCluster): Promise<void> {
  const { cluster, database } = databases;
  const primary = await databases.ready();
  const [other = '', target = ''] = ['m1', 'm2', 'm3'].filter((name) => name !== primary);
  const page = await openPanel(cluster, primary, database.resource);
  await allAreSafe(page);
  for (const node of [other, target])
    await instanceOf(page, node)
      .getByText(/\bsynchronous/)
      .waitFor();
  await page.getByLabel('Switch over to').selectOption(other);
  await button(page, 'Switch over').click();
  await page.getByLabel('Switch over to').selectOption(target);
  await button(page, `Switch over ${database.resource} to ${target}`).click();
  await page.getByRole('heading', { name: 'Done' }).waitFor();
  expect(await databases.promoted()).toBe(target);
  await instanceOf(page, target).locator('b').getByText('primary').waitFor();
  await checkWidths(page, `database-${database.resource}`);
}

describe.skipIf(isMissing('PostgreSQL', existsSync(PROGRAMS)))('the panel of PostgreSQL', () => {
  const databases = new DatabaseCluster(holdfastPostgres);
  const { cluster } = databases;
  beforeAll(() => databases.open());
  afterAll(() => databases.close());

  it('shows the replicas, and switches over', () => switchOver(databases));

  it('shows a rolling restart after a reload, and on another node', async () => {
    const [page, elsewhere] = [await openPanel(cluster, 'm1', 'pg'), await openPanel(cluster, 'm2', 'pg')];
    await allAreSafe(page);
    await button(page, 'Rolling restart').click();
    await button(page, 'Rolling restart pg').click();
    const progress = page.getByRole('heading', { name: 'Rolling restart in progress' });
    await progress.waitFor();
    await page.reload();
    await progress.waitFor();
    await page.getByText(/^1\. restart the replica/).waitFor();
    expect(await button(page, 'Rolling restart').isDisabled()).toBe(true);
    await checkWidths(page, 'procedure');
    await elsewhere
      .locator('dialog:has(.choices button:disabled)')
      .getByText(/^a db command is running/)
      .waitFor();
    await page.getByText(/^restarted pg; m\d is the primary/).waitFor();
    await page.getByRole('heading', { name: 'Done' }).waitFor();
  });

  it('gives the delay of a replica that has replayed no commit since its restart', async () => {
    const primary = await databases.ready();
    const sql = async (node: string, statement: string) =>
      (await cluster.machine(node).exec(...holdfastPostgres.client(), '-c', statement)).trim();
    const paused = primary === 'm1' ? 'm2' : 'm1';
    await sql(paused, 'select pg_wal_replay_pause()');
    expect(await sql(paused, 'select pg_last_xact_replay_timestamp() is null')).toBe('t');
    await sql(primary, `create table filler as select repeat('x', 1000) from generate_series(1, 5000)`);
    const page = await openPanel(cluster, primary, 'pg');
    const lag = /MB, [1-9]\d*\.\d s behind/;
    await instanceOf(page, paused).getByText(lag).waitFor();
    expect(await cluster.machine(primary).holdfast('db status || true')).toMatch(lag);
  });
});

for (const [name, database, isInstalled] of [
  ['MariaDB', holdfastMariadb, existsSync('/usr/sbin/mariadbd')],
  ['MySQL', holdfastMysql, hasMysql],
] as const)
  it.skipIf(isMissing(name, isInstalled))(
    `the panel of ${name} shows the replicas, and switches over`,
    async () => {
      const databases = new DatabaseCluster(database);
      onTestFinished(() => databases.close());
      await databases.open();
      await switchOver(databases);
    },
  );

it.skipIf(isMissing('MongoDB', MONGODB_DIRECTORY !== undefined))(
  'the panel of MongoDB shows the votes, and offers neither a restart nor a switchover',
  async () => {
    const cluster = new NamespaceCluster();
    onTestFinished(() => cluster.close());
    await openMongodbNodes(cluster);
    await cluster.configure(`${baseConfiguration(cluster)}${CONFIGURATION.trimEnd()} meta ordered=true`);
    const page = await openPanel(cluster, 'm1', 'mongo');
    await databaseOf(page).getByText('3 of 3 voting members healthy').waitFor();
    await databaseOf(page).locator('b').getByText('primary').waitFor();
    await allAreSafe(page);
    expect(await page.getByRole('button', { name: /restart|switch over/i }).count()).toBe(0);
    await checkWidths(page, 'database-mongo');
  },
);
