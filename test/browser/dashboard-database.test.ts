// @module-tag soak

import { existsSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { DatabaseCluster } from '../cluster/databases/fixtures/database-cluster.ts';
import { holdfastPostgres } from '../cluster/databases/fixtures/holdfast-postgres.ts';
import { PROGRAMS } from '../cluster/databases/fixtures/postgres.ts';
import { namespacesSkipReason } from '../harness/namespaces/skip-reason.ts';
import { missingChromium } from './chromium.ts';
import { startLocalDashboard } from './local-dashboard.ts';
import { openBrowser } from './open-browser.ts';

const STEP_MS = 120_000;
const reason =
  missingChromium() ??
  namespacesSkipReason() ??
  (existsSync(PROGRAMS) ? undefined : 'PostgreSQL is not installed');
if (reason) console.warn(`the dashboard with PostgreSQL: skipped, ${reason}`);

it.skipIf(reason)(
  'shows the replicas of PostgreSQL, and switches over',
  { timeout: 4 * STEP_MS },
  async () => {
    const databases = new DatabaseCluster(holdfastPostgres);
    onTestFinished(() => databases.close());
    await databases.open();
    const primary = await databases.ready();
    const target = databases.cluster.machines.find(({ name }) => name !== primary)?.name ?? '';
    const dashboard = await startLocalDashboard(databases.cluster.machine(primary).socket);
    onTestFinished(dashboard.stop);
    const browser = await openBrowser();
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    page.setDefaultTimeout(STEP_MS);
    await page.goto(`${dashboard.url}&/resource/pg`);
    const dialog = page.getByRole('dialog');
    const database = dialog.getByRole('region', { name: 'Database' });
    await database
      .locator('dd')
      .filter({ hasText: /\bsynchronous/ })
      .nth(1)
      .waitFor();
    await dialog.getByLabel('Switch over to').selectOption(target);
    await dialog.getByRole('button', { name: 'Switch over', exact: true }).click();
    await dialog.getByRole('button', { name: new RegExp(`^Switch over \\S+ to ${target}`) }).click();
    await dialog.getByRole('heading', { name: 'Done' }).waitFor();
    expect(await databases.promoted()).toBe(target);
    await database.locator(`dt:text-is("${target}") + dd b`).getByText('primary').waitFor();
    if (process.env.HOLDFAST_SCREENSHOTS)
      await page.screenshot({ path: `${process.env.HOLDFAST_SCREENSHOTS}/dash-database.png` });
  },
);
