// @module-tag soak

import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ControlClient } from '../../packages/libraries/client/src/index.ts';
import { pauseNode } from '../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../harness/loopback/loopback-cluster.ts';
import { HOLDFAST, ROOT } from '../harness/paths.ts';
import { until } from '../harness/timing.ts';
import { missingChromium } from './chromium.ts';
import { checkWidths, DESKTOP, hasFocusOn, openPage, openWindow, PHONE, STEP_MS } from './dashboard-page.ts';
import { startLocalDashboard } from './local-dashboard.ts';
import { openBrowser } from './open-browser.ts';

const reason = missingChromium();
if (reason) console.warn(`the freshness of the dashboard: skipped, ${reason}`);

/** Its offset is not a whole number of hours, so no time of the host's zone can pass for one of it. */
const ZONE = 'Australia/Eucla';

/** A phone and a desktop watch one cluster. Each test continues with the cluster that the previous one left. */
describe.skipIf(reason)('what the dashboard says is true', () => {
  let cluster: LoopbackCluster;
  let browser: Browser;
  let phone: Page;
  let desktop: Page;
  let stopDashboard: (() => void) | undefined;
  let incident = '';

  const holdfast = (...words: string[]) => cluster.machine('n1').exec(HOLDFAST, ...words);
  const status = () => new ControlClient({ socketPath: cluster.machine('n1').socket }).status();
  const onBoth = (check: (page: Page) => Promise<unknown>) => Promise.all([phone, desktop].map(check));
  const show = (page: Page, fragment: string) => page.evaluate(`location.hash = '${fragment}'`);
  const region = (page: Page, name: string) => page.getByRole('region', { name });
  const button = (page: Page, name: string) =>
    page.getByRole('dialog').getByRole('button', { name, exact: true });
  /** Gives a service a command that fails. Returns a function that repairs it. */
  const sabotage = async (id: string) => {
    const set = (command: string) => holdfast('resource', 'param', id, 'set', 'command', command, '--yes');
    const command = (await holdfast('resource', 'param', id, 'show', 'command')).trim();
    await set(`exec /opt/missing-${id}`);
    return async () => {
      await set(command);
      await holdfast('resource', 'cleanup', id);
    };
  };

  beforeAll(async () => {
    cluster = await startLoopbackCluster({
      example: `${ROOT}/examples/first-cluster`,
      restartDelayMs: 3_600_000,
    });
    browser = await openBrowser();
    const dashboard = await startLocalDashboard(cluster.machine('n1').socket);
    stopDashboard = dashboard.stop;
    phone = await openPage(browser, dashboard.url, { viewport: PHONE, timezoneId: ZONE });
    await phone.getByText('All 4 resources are running.').waitFor();
    desktop = await openWindow(phone);
    await desktop.setViewportSize(DESKTOP);
  });

  afterAll(async () => {
    stopDashboard?.();
    await browser?.close();
    await cluster?.close();
  });

  it('follows the selection with the preview, and keeps the focus through a confirmation', async () => {
    const from = (await status()).resources.find(({ id }) => id === 'web')?.nodes[0];
    const [first = '', second = ''] = ['n1', 'n2', 'n3'].filter((name) => name !== from);
    await onBoth(async (page) => {
      await page.locator('.matrix').getByRole('button', { name: 'web', exact: true }).click();
      await page.getByLabel('Move to').selectOption(first);
      await button(page, 'Move').click();
      await button(page, `Move web to ${first}`).waitFor();
      await page.getByLabel('Move to').selectOption(second);
      await page.getByText(`web stops on ${from} and starts on ${second}`).waitFor();
      expect(await button(page, `Move web to ${first}`).count()).toBe(0);
    });
    await checkWidths(phone, 'live');
    await button(desktop, `Move web to ${second}`).press('Enter');
    await desktop.getByRole('heading', { name: 'Done' }).waitFor();
    expect(await hasFocusOn(desktop, 'dialog *')).toBe(true);
    await desktop.keyboard.press('Escape');
    await expect.poll(() => hasFocusOn(desktop, '.matrix button')).toBe(true);
    const standbyClass = async (node: string) => {
      await show(desktop, `#/node/${node}`);
      await desktop.getByRole('heading', { name: node, exact: true }).waitFor();
      return button(desktop, 'Standby').getAttribute('class');
    };
    expect([await standbyClass(second), await standbyClass(first)]).toEqual(['hard', null]);
  });

  it('computes a preview again when the resources have moved', async () => {
    const { resources } = await status();
    const active = resources.find(({ id }) => id === 'web')?.nodes[0];
    const idle = ['n1', 'n2', 'n3'].find((name) => name !== active) ?? '';
    await show(desktop, `#/node/${idle}`);
    await desktop.getByRole('heading', { name: idle, exact: true }).waitFor();
    await button(desktop, 'Standby').click();
    await button(desktop, `Standby ${idle}`).waitFor();
    const move = desktop.getByText(new RegExp(`web stops on ${idle}`));
    expect(await move.count()).toBe(0);
    await holdfast('resource', 'move', 'web', idle);
    await move.waitFor();
    await show(desktop, '#/');
  });

  it('does not predict just after an election that a standby moves nothing', async () => {
    const { leader, term, resources } = await status();
    const active = resources.find(({ id }) => id === 'web')?.nodes[0];
    await onBoth((page) => show(page, `#/node/${active}`));
    const other = new ControlClient({ socketPath: cluster.machine(leader === 'n2' ? 'n3' : 'n2').socket });
    const pid = cluster.supervisor.pidOf(leader ?? '') ?? Number.NaN;
    process.kill(pid, 'SIGSTOP');
    await until('an election', 20_000, async () => (await other.status()).term > term).finally(() =>
      process.kill(pid, 'SIGCONT'),
    );
    await onBoth(async (page) => {
      await button(page, 'Standby').click();
      await page.getByText(new RegExp(`web stops on ${active}|cannot be predicted`)).waitFor();
      await show(page, '#/');
    });
    await holdfast('status', '--wait', 'well');
  });

  it('says why the second member of a stopped group would not start', async () => {
    await holdfast('resource', 'stop', 'site');
    await onBoth(async (page) => {
      await show(page, '#/resource/web');
      await button(page, 'Start').click();
      await page.getByText('web does not start on any node: must run with').waitFor();
      await show(page, '#/');
    });
    await holdfast('resource', 'start', 'site');
  });

  it('follows a change that moves nothing', async () => {
    await onBoth((page) => show(page, '#/resource/web'));
    const mention = (page: Page) =>
      region(page, 'Placement')
        .getByText(/cli-prefer/)
        .first();
    await holdfast('resource', 'move', 'web', 'n1', '--keep');
    await onBoth((page) => mention(page).waitFor());
    await holdfast('resource', 'clear', 'web');
    // Less than the interval at which a panel reads again without a reason.
    await onBoth((page) => mention(page).waitFor({ state: 'detached', timeout: 25_000 }));
  });

  it('keeps the first cause of an incident, and says when its resources are back', async () => {
    await onBoth((page) => page.keyboard.press('Escape'));
    await holdfast('configure', 'property incident-delay=1s');
    const repairWeb = await sabotage('web');
    // A dependent may join the incident after it has opened, which the longer delay below would prevent.
    incident = await until('an incident about web and visitors', STEP_MS, async () => {
      const found = (await status()).incidents?.find(({ cause }) => cause?.includes('missing-web'));
      return found?.resources.includes('visitors') ? found.id : undefined;
    });
    // The delay is also the time for which a recovery is watched.
    await holdfast('configure', 'property incident-delay=1h');
    const repairVisitors = await sabotage('visitors');
    await repairWeb();
    await onBoth((page) =>
      region(page, 'Open incidents').getByText('visitors is not running', { exact: true }).waitFor(),
    );
    await repairVisitors();
    const recovery = /visitors.* running again, and being watched/;
    await onBoth((page) => region(page, 'Open incidents').getByText(recovery).waitFor());
    await checkWidths(phone, 'recovered');
    expect(await holdfast('history', 'incident')).toMatch(recovery);
    const postMortem = await holdfast('history', 'incident', incident);
    expect(postMortem).toMatch(/Cause: .*missing-/);
    expect(postMortem).toMatch(/Opened as: +web.*missing-web/);
  });

  it("gives all times of a post-mortem in the browser's zone, and names it", async () => {
    const sinceMs = (await status()).incidents?.find(({ id }) => id === incident)?.sinceMs;
    const time = new Date(sinceMs ?? 0).toLocaleTimeString('en-GB', { timeZone: ZONE });
    await onBoth(async (page) => {
      await show(page, `#/incident/${incident}`);
      const dialog = page.getByRole('dialog');
      await dialog.getByText(new RegExp(`Began: +${time}`)).waitFor();
      await dialog.getByText(`since ${time}`).waitFor();
      await dialog.getByText(`Times are in ${ZONE}.`).waitFor();
    });
    await checkWidths(phone, 'post-mortem');
  });

  it('says in a panel that its node hangs, and offers nothing', async () => {
    await onBoth((page) => show(page, '#/resource/web'));
    await onBoth((page) => region(page, 'Parameters').waitFor());
    pauseNode(cluster.record, 'n1');
    await onBoth(async (page) => {
      await page.getByRole('dialog').getByRole('alert').getByText('Not live.').waitFor();
      expect(await page.locator('.choices :enabled:not(option)').count()).toBe(0);
    });
    await checkWidths(phone, 'not-live');
  });

  it('keeps the age of the data and the last history through a reload', async () => {
    await cluster.powerOff(cluster.machine('n1'));
    for (const page of [phone, desktop]) {
      await show(page, '#/');
      await page.reload();
      // The node had been silent for 7 s before the previous test ended.
      expect(await page.locator('.live').textContent()).toMatch(/^last updated (?:[7-9] s|\d\d s|\d+ min)/);
      await region(page, 'Recent history').getByRole('listitem').first().waitFor();
    }
    await checkWidths(phone, 'not-live-overview');
  });

  it('loads a post-mortem by itself when the node returns', async () => {
    await onBoth(async (page) => {
      await show(page, `#/incident/${incident}`);
      await region(page, 'Post-mortem')
        .getByText(/^Unavailable\. Cannot connect/)
        .waitFor();
    });
    // The fence agent would kill a daemon that started before the fencing has finished.
    await until('the fencing of n1', STEP_MS, async () => {
      const { nodes } = await new ControlClient({ socketPath: cluster.machine('n2').socket }).status();
      return nodes.some(({ name, state }) => name === 'n1' && state === 'fenced');
    });
    await cluster.boot(cluster.machine('n1'));
    await onBoth(async (page) => {
      await region(page, 'Post-mortem')
        .getByText(/^Began:/)
        .waitFor();
      await page.locator('dialog :is(.caution, .notice)').first().waitFor({ state: 'detached' });
    });
  });
});
