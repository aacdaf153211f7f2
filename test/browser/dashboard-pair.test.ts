// @module-tag soak

import { expect, it, onTestFinished } from 'vitest';
import { startLoopbackCluster } from '../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../harness/paths.ts';
import { missingChromium } from './chromium.ts';
import { checkWidths, openPage, PHONE } from './dashboard-page.ts';
import { startLocalDashboard } from './local-dashboard.ts';
import { openBrowser } from './open-browser.ts';

const reason = missingChromium();
if (reason) console.warn(`the dashboard of a pair: skipped, ${reason}`);

it.skipIf(reason)(
  'the survivor of a pair offers only the confirmation, which ends the loss of quorum',
  async () => {
    const cluster = await startLoopbackCluster({
      nodes: 2,
      example: `${ROOT}/examples/first-cluster`,
      restartDelayMs: 3_600_000,
    });
    onTestFinished(() => cluster.close());
    const survivor = cluster.machine('n1');
    const dashboard = await startLocalDashboard(survivor.socket);
    onTestFinished(dashboard.stop);
    const browser = await openBrowser();
    onTestFinished(() => browser.close());
    const page = await openPage(browser, dashboard.url, { viewport: PHONE });
    await page.getByText('All 4 resources are running.').waitFor();
    // This directory exists, so the device passes its monitor, but the agent finds no node in it.
    await survivor.holdfast(`resource param fence set directory ${cluster.directory}/n1 --yes`);
    await cluster.powerOff(cluster.machine('n2'));
    await page.getByRole('columnheader').getByRole('button', { name: /^n2 / }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByRole('alert').getByText('No quorum on this node.').waitFor();
    await dialog.getByRole('button', { name: 'Confirm power-off', exact: true }).click();
    expect(await page.locator('.choices :enabled').allTextContents()).toEqual(['Confirm power-off']);
    for (const command of await page.locator('.command code').allTextContents())
      expect(command).toMatch(/^holdfast /);
    await dialog.getByLabel('I have seen that n2 is powered off').check();
    await dialog.getByLabel('How do you know?').fill('cables pulled');
    await dialog.getByRole('button', { name: 'Preview' }).click();
    const confirm = dialog.getByRole('button', { name: 'Confirm power-off of n2' });
    await confirm.waitFor();
    await checkWidths(page, 'pair');
    await confirm.click();
    await dialog.getByRole('heading', { name: 'Done' }).waitFor();
    await page.keyboard.press('Escape');
    await page.getByTitle('visitors on n1: running').waitFor();
    await page.getByRole('alert').waitFor({ state: 'detached' });
  },
);
