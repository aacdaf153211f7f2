// @module-tag soak

import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ControlClient } from '../../packages/libraries/client/src/index.ts';
import { pauseNode, resumeNode } from '../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../harness/paths.ts';
import { until } from '../harness/timing.ts';
import { missingChromium } from './chromium.ts';
import { postAsUser } from './dashboard-page.ts';
import { openBrowser } from './open-browser.ts';

const reason = missingChromium();
const STEP_MS = 60_000;
const SLOW = { timeout: 3 * STEP_MS };

/** One incident from its beginning to its post-mortem. Each test continues where the previous one ended. */
describe.skipIf(reason !== undefined)(
  `the dashboard in an incident${reason ? ` (skipped: ${reason})` : ''}`,
  () => {
    let cluster: LoopbackCluster;
    let browser: Browser;
    let page: Page;
    let [lost, serving, third] = ['', '', ''];
    const tokens = { viewer: '', operator: '' };
    const complaints: string[] = [];

    const holdfast = (command: string) => cluster.machine(serving).holdfast(command);
    const status = () => new ControlClient({ socketPath: cluster.machine(serving).socket }).status();
    const open = async (role: keyof typeof tokens, fragment: string): Promise<Page> => {
      const opened = await browser.newPage({ viewport: { width: 1280, height: 1000 } });
      opened.setDefaultTimeout(STEP_MS);
      opened.on('pageerror', (error) => complaints.push(error.message));
      opened.on('console', (message) => {
        if (/Content Security Policy|Trusted/.test(message.text())) complaints.push(message.text());
      });
      await opened.goto(`https://${cluster.machine(serving).addresses[0]?.split(':')[0]}:7430/${fragment}`);
      await opened.getByLabel('Token', { exact: true }).fill(tokens[role]);
      await opened.getByRole('button', { name: 'Sign in' }).click();
      return opened;
    };
    const photograph = async (name: string, shown = page) => {
      const directory = process.env.HOLDFAST_SCREENSHOTS;
      if (directory) await shown.screenshot({ path: join(directory, `dash-${name}.png`) });
    };
    const previewConfirmation = async (shown: Page) => {
      const dialog = shown.getByRole('dialog');
      const preview = dialog.getByRole('button', { name: 'Preview' });
      await dialog.getByRole('button', { name: 'Confirm power-off', exact: true }).click();
      await dialog.getByLabel('How do you know?').fill('--cables <b>pulled</b>');
      expect(await preview.isDisabled()).toBe(true);
      await dialog.getByLabel(`I have seen that ${lost} is powered off`).check();
      await preview.click();
      return dialog.getByRole('button', { name: `Confirm power-off of ${lost}` });
    };

    beforeAll(async () => {
      cluster = await startLoopbackCluster({
        example: `${ROOT}/examples/first-cluster`,
        restartDelayMs: 3_600_000,
        settings: ({ addresses }) => ({ dashboard: `${addresses[0]?.split(':')[0]}:7430` }),
      });
      browser = await openBrowser();
      serving = 'n1';
      lost = await until(
        'the last service',
        STEP_MS,
        async () => (await status()).resources.find(({ id }) => id === 'visitors')?.nodes[0],
      );
      [serving = '', third = ''] = ['n1', 'n2', 'n3'].filter((name) => name !== lost);
      for (const role of ['viewer', 'operator'] as const)
        tokens[role] =
          /hfp_\S+/.exec(await holdfast(`dashboard token create the-${role} --role ${role}`))?.[0] ?? '';
      // This directory exists, so the device passes its monitor, but the agent finds no node in it.
      await holdfast(`resource param fence set directory ${cluster.directory}/${serving} --yes`);
    }, SLOW.timeout);

    afterAll(async () => {
      await browser?.close();
      await cluster?.close();
    });

    it('keeps the URL of a panel through the sign-in, a reload and Back', SLOW, async () => {
      page = await open('operator', `#/node/${lost}`);
      const title = (name: string) => page.getByRole('dialog').getByRole('heading', { name, exact: true });
      await page.getByRole('dialog').getByRole('button', { name: 'web', exact: true }).click();
      expect(page.url()).toMatch(/#\/resource\/web$/);
      await page.reload();
      await title('web').waitFor();
      await page.goBack();
      await title(lost).waitFor();
      const colorOf = (name: string) =>
        page.evaluate(`getComputedStyle([...document.querySelectorAll('.choices button')]
        .find((each) => each.textContent === '${name}')).color`);
      expect(await colorOf('Fence')).not.toBe(await colorOf('Maintenance'));
      // A standby would stop the services of this node.
      expect(await colorOf('Standby')).toBe(await colorOf('Fence'));
      expect(await page.getByRole('button', { name: 'Confirm power-off' }).count()).toBe(0);
      await page.keyboard.press('Escape');
      await page.waitForURL(/#\/$/);
    });

    it('shows a failed fencing, with its runbook and what may still run', SLOW, async () => {
      await cluster.powerOff(cluster.machine(lost));
      const alarm = page.getByRole('region', { name: 'Fencing failures' });
      await alarm.getByRole('link', { name: 'Post-mortem' }).waitFor();
      await page.getByTitle(`web on ${lost}: unknown, last seen here`).waitFor();
      await page.getByRole('button', { name: 'Outage', pressed: true }).waitFor();
      await page.getByRole('region', { name: 'Timeline' }).getByRole('button', { name: 'web' }).waitFor();
      await photograph('fencing');
      expect(await page.locator('main').textContent()).not.toMatch(/peer is no longer|: configure/);
      expect(
        await page.evaluate(`getComputedStyle(document.querySelector('li summary'), '::before').content`),
      ).toContain('▸');
      const opened = page.waitForEvent('popup');
      await alarm.getByRole('link', { name: 'Runbook' }).first().click();
      const runbook = await opened;
      await runbook.getByRole('heading', { name: 'A lost node cannot be fenced' }).waitFor();
      await photograph('runbook', runbook);
      await runbook.close();
    });

    it('refuses the confirmation to a viewer', SLOW, async () => {
      const other = await open('viewer', `#/node/${lost}`);
      await other.getByRole('dialog').getByText('Your role is read-only.').waitFor();
      expect(await other.locator('button', { hasText: /Confirm power-off|Acknowledge/ }).count()).toBe(0);
      const confirmation = { about: 'member', kind: 'confirm', name: lost, poweredOff: true, reason: 'seen' };
      expect(await postAsUser(other, 'action', confirmation)).toMatch(/user the-viewer may not/);
      const restart = { about: 'resource', kind: 'rollingRestart', name: 'web' };
      expect(await postAsUser(other, 'procedure', restart)).toMatch(/user the-viewer may not/);
      expect((await status()).nodes.find(({ name }) => name === lost)?.state).toBe('unclean');
      await other.close();
    });

    it('keeps the outage on the timeline without quorum, also after a reload', SLOW, async () => {
      const timeline = page.getByRole('region', { name: 'Timeline' });
      pauseNode(cluster.record, third);
      try {
        await timeline.getByText('the current downtime is unknown').waitFor();
        await page.reload();
        await timeline.getByRole('button', { name: 'web' }).waitFor();
        await photograph('quorum');
        expect(await page.getByRole('button', { name: 'Confirm power-off' }).count()).toBe(0);
        expect(await page.locator('.command code').allTextContents()).not.toContainEqual(
          expect.stringMatching(/^If /),
        );
      } finally {
        resumeNode(cluster.record, third);
      }
      await until('the quorum', STEP_MS, async () => (await status()).leader !== null);
    });

    it('ends the outage with the confirmation, and leads to the post-mortem', SLOW, async () => {
      await page.getByRole('link', { name: 'Post-mortem' }).first().click();
      const postMortem = page.getByRole('region', { name: 'Post-mortem' });
      await postMortem.getByText(/still open/).waitFor();
      await photograph('incident');
      await page.keyboard.press('Escape');
      await page.getByRole('button', { name: new RegExp(`^${lost} lost`) }).click();
      const confirm = await previewConfirmation(page);
      await confirm.waitFor();
      await photograph('confirm');
      expect(await page.getByRole('dialog').textContent()).not.toContain('no resources would');
      await confirm.click();
      await page.getByRole('dialog').getByText(`confirmed that ${lost} is powered off`).first().waitFor();
      await page.keyboard.press('Escape');
      await page
        .getByText(/the-operator .*--cables <b>pulled<\/b>/)
        .first()
        .waitFor({ state: 'attached' });
      await page.getByTitle(/^web on n\d: running/).waitFor();
      await photograph('recovered');
      const entries = page.getByRole('region', { name: 'Recent history' }).locator('summary');
      expect(await entries.filter({ hasText: `fencing of ${lost}` }).count()).toBeLessThanOrEqual(1);
      expect(complaints).toEqual([]);
    });
  },
);
