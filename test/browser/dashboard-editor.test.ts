// @module-tag system

import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type LoopbackCluster, startLoopbackCluster } from '../harness/loopback/loopback-cluster.ts';
import { missingChromium } from './chromium.ts';
import { checkWidths, DESKTOP, hasFocusOn, openPage, openWindow, PHONE, STEP_MS } from './dashboard-page.ts';
import { startLocalDashboard } from './local-dashboard.ts';
import { openBrowser } from './open-browser.ts';

const reason = missingChromium();
if (reason) console.warn(`the dashboard's editor: skipped, ${reason}`);

describe.skipIf(reason)("the dashboard's editor", () => {
  let cluster: LoopbackCluster;
  let browser: Browser;
  const holdfast = (command: string) => cluster.machine('n1').holdfast(command);

  beforeAll(async () => {
    cluster = await startLoopbackCluster({ nodes: 1 });
    browser = await openBrowser();
  });

  afterAll(async () => {
    await browser?.close();
    await cluster?.close();
  });

  describe.each([
    ['desktop', DESKTOP],
    ['phone', PHONE],
  ])('on a %s', (id, viewport) => {
    let page: Page;
    const field = (of = page) => of.getByLabel('Configuration text');
    const click = (name: string, of = page) => of.getByRole('button', { name, exact: true }).click();
    const holds = (text: string, of = page) =>
      expect.poll(() => field(of).inputValue(), { timeout: STEP_MS }).toContain(text);
    /** Edits the text, and waits until the server has the draft. */
    const edit = async (from: string, to: string, of = page) => {
      await holds(from, of);
      const saved = of.waitForResponse('**/configuration/draft');
      await field(of).fill((await field(of).inputValue()).replace(from, to));
      await saved;
    };
    /** Opens the editor in five other windows, each of which starts a session of its own. */
    const openOthers = async (work?: (other: Page) => Promise<void>) => {
      const other = await openWindow(page);
      for (let round = 0; round < 5; round++) {
        await holds(id, other);
        await other.evaluate(`sessionStorage.removeItem('holdfast-edit')`);
        await other.reload();
        await holds(id, other);
        await work?.(other);
      }
      await other.close();
    };

    beforeAll(async () => {
      const settings = `params command=${id}-1 environment="API_TOKEN=hunter22" meta target-role=Stopped priority=1`;
      await holdfast(`configure 'primitive ${id} ocf:holdfast:service ${settings}'`);
      const dashboard = await startLocalDashboard(cluster.machine('n1').socket);
      page = await openPage(browser, `${dashboard.url}&/configuration`, { viewport });
      return dashboard.stop;
    });

    it("keeps an edit through a reload, but not in the browser's storage", async () => {
      await edit(`${id}-1`, `${id}-typed`);
      await page.reload();
      await holds(`${id}-typed`);
      expect(await page.evaluate('JSON.stringify([sessionStorage, localStorage])')).not.toContain('typed');
    });

    it('keeps an edit while the editor is opened five more times', async () => {
      await openOthers();
      await page.reload();
      await holds(`${id}-typed`);
    });

    it('renews an edit that five other edits have displaced, and asks before a reload would lose it', async () => {
      await openOthers((other) => edit(`${id}-1`, `${id}-other`, other));
      await edit(`${id}-typed`, `${id}-2`);
      const asked = page.waitForEvent('dialog');
      await page.evaluate('void setTimeout(() => location.reload())');
      await (await asked).dismiss();
      await click('Preview changes');
      await page.locator('ins').getByText(`${id}-2`).waitFor();
      expect(await page.getByRole('alert').count()).toBe(0);
    });

    it("shows the other side's change after a conflict, and keeps both", async () => {
      await holdfast(`resource meta ${id} set priority 7`);
      await click('Apply this change');
      await page.getByRole('alert').getByText('Someone else has changed the configuration').waitFor();
      await page.locator('ins').getByText('priority=7').first().waitFor();
      await page.getByRole('button', { name: 'Apply this change' }).waitFor();
      expect(await page.locator('main').textContent()).not.toMatch(/revision|hunter22/);
      await checkWidths(page, 'conflict');
      await click('Apply this change');
      await page.getByText('The change was applied.').waitFor();
      expect(await hasFocusOn(page, '.review')).toBe(true);
      expect(await holdfast(`configure show ${id}`)).toMatch(/-2.*API_TOKEN=hunter22.*priority=7/s);
    });

    it.each([
      ['location near \\\n  nothing 5: n1', 'nothing'],
      ['primitive typo ocf:holdfast:vip params ip=192.0.2.1 \\\n  op monitor interval=10x', '"10x"'],
      ['primitive typo \\\n  ocf:holdfast:vipp', 'typo: agent ocf:holdfast:vipp is not installed'],
      [
        'primitive typo ocf:holdfast:vip params ip=192.0.2.1 \\\n  nicc=eth0',
        'typo: nicc: no such parameter',
      ],
    ])('marks the line that has the mistake in %j', async (statement, message) => {
      await holds(id);
      const text = await field().inputValue();
      await field().fill(`${statement}\n${text}`);
      await click('Preview changes');
      await page.getByRole('alert').getByText(message).waitFor();
      expect(await page.getByRole('alert').textContent()).not.toMatch(/\?[:;]/);
      await expect.poll(() => page.locator('.editor mark').textContent()).toMatch(/^2\s*$/);
      await field().fill(text);
    });
  });
});
