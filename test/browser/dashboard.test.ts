// @module-tag soak

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ControlClient } from '../../packages/libraries/client/src/index.ts';
import { killNode } from '../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../harness/paths.ts';
import { scaled, until } from '../harness/timing.ts';
import { missingChromium } from './chromium.ts';
import { checkWidths, PHONE, postAsUser } from './dashboard-page.ts';
import { openBrowser } from './open-browser.ts';

const reason = missingChromium();
const HOLDFAST = `${ROOT}/packages/cli/dist/bundle/holdfast`;
const PORT = 7430;
/** Timeout of a step. The dashboard server runs at low priority, so a busy host delays it. Milliseconds. */
const STEP_MS = 90_000;
const SLOW = { timeout: 2 * STEP_MS };

/** These tests use real daemons and a real browser. Each continues with the cluster that the previous one left. */
describe.skipIf(reason !== undefined)(
  `the dashboard in Chromium${reason ? ` (skipped: ${reason})` : ''}`,
  () => {
    let cluster: LoopbackCluster;
    let browser: Browser;
    let page: Page;
    let program: ChildProcess | undefined;
    const complaints: string[] = [];

    beforeAll(async () => {
      cluster = await startLoopbackCluster({
        example: `${ROOT}/examples/first-cluster`,
        // A killed node stays down until a test starts it, so that the dashboard cannot miss its absence.
        restartDelayMs: 3_600_000,
        settings: ({ addresses }) => ({ dashboard: `${addresses[0]?.split(':')[0]}:${PORT}` }),
      });
      browser = await openBrowser();
    });

    afterAll(async () => {
      program?.kill();
      await browser?.close();
      await cluster?.close();
    });

    const socketOf = (at: number): string => cluster.record.members[at]?.socket ?? '';
    const statusOfN2 = () => new ControlClient({ socketPath: socketOf(1) }).status();
    const addressOf = (at: number): string =>
      `https://${cluster.record.members[at]?.addresses[0]?.split(':')[0]}:${PORT}`;
    const holdfast = (...words: string[]): string => {
      const { stdout, stderr, status } = spawnSync(HOLDFAST, words, {
        encoding: 'utf8',
        env: { ...process.env, HOLDFAST_SOCKET: socketOf(1) },
      });
      expect(status, stderr).toBe(0);
      return stdout.trim();
    };
    const open = async (url: string): Promise<Page> => {
      const opened = await browser.newPage();
      opened.setDefaultTimeout(STEP_MS);
      opened.on('console', (message) => {
        // Ignore the console errors that rejected requests and lost nodes cause.
        if (message.type() === 'error' && !/Failed to load resource/.test(message.text()))
          complaints.push(message.text());
      });
      opened.on('pageerror', (error) => complaints.push(error.message));
      await opened.goto(url);
      return opened;
    };

    it('is smaller than 80 kB and refers to no other site', () => {
      const directory = `${ROOT}/packages/dashboard/dist/bundle/page`;
      const texts = readdirSync(directory).map((name) => readFileSync(`${directory}/${name}`, 'utf8'));
      expect(texts.reduce((sum, text) => sum + Buffer.byteLength(text), 0)).toBeLessThan(80_000);
      // XML namespace URIs are never fetched.
      expect(texts.join('').replaceAll(/http:\/\/www\.w3\.org\/[\w/]+/g, '')).not.toMatch(/https?:\/\/[\w.]/);
    });

    it(
      'opens only once with the URL printed in the terminal, and shows the summary first',
      SLOW,
      async () => {
        program = spawn(HOLDFAST, ['dashboard'], { env: { ...process.env, HOLDFAST_SOCKET: socketOf(1) } });
        const address = await new Promise<string>((resolve) =>
          createInterface({ input: program!.stdout! }).on('line', (line) => {
            const [found] = /http:\S+/.exec(line) ?? [];
            if (found) resolve(found);
          }),
        );
        page = await open(address);
        await page.getByRole('heading', { level: 1 }).getByText('All 4 resources are running.').waitFor();
        expect(await page.getByRole('columnheader').getByRole('button').count()).toBe(3);
        await page
          .getByRole('region', { name: 'Links' })
          .getByText(/round trip \d/)
          .first()
          .waitFor();
        expect(page.url()).not.toContain('key');
        const second = await open(address);
        await second.getByRole('alert').getByText('Invalid dashboard sign-in link or token').waitFor();
        await second.close();
      },
    );

    it('previews a move and then executes it', SLOW, async () => {
      // The first monitors may still be in flight when all services are running.
      const { resources } = await until('an idle cluster', STEP_MS, async () => {
        const status = await statusOfN2();
        return status.transition?.state === 'idle' && status;
      });
      const from = resources.find(({ id }) => id === 'web')?.nodes[0] ?? '';
      const to = ['n1', 'n2', 'n3'].find((name) => name !== from) ?? '';
      await page.locator('.matrix').getByRole('button', { name: 'web', exact: true }).click();
      const dialog = page.getByRole('dialog');
      await dialog.getByLabel('Move to').selectOption(to);
      await dialog.getByRole('button', { name: 'Move', exact: true }).click();
      await dialog.getByText(`web stops on ${from} and starts on ${to}`).waitFor();
      await dialog.getByText(`holdfast resource move web ${to}`, { exact: true }).waitFor();
      expect((await statusOfN2()).transition?.state).toBe('idle');
      await dialog.getByRole('button', { name: `Move web to ${to}` }).click();
      await dialog.locator('.outcome').getByText(`web is running on ${to}`).waitFor();
      await page.keyboard.press('Escape');
      await dialog.waitFor({ state: 'detached' });
    });

    it('previews a restart and then executes it', SLOW, async () => {
      await page.locator('.matrix').getByRole('button', { name: 'visitors', exact: true }).click();
      const dialog = page.getByRole('dialog');
      await dialog.getByRole('button', { name: 'Restart', exact: true }).click();
      await dialog.getByRole('button', { name: 'Restart visitors', exact: true }).click();
      await dialog.locator('.outcome').getByText('visitors is running', { exact: true }).waitFor();
      await page.keyboard.press('Escape');
      await dialog.waitFor({ state: 'detached' });
    });

    it('filters the matrix, and opens the panel of a resource from the keyboard', SLOW, async () => {
      const matrix = page.getByRole('region', { name: 'Resources' });
      const names = () => matrix.locator('button.name').allTextContents();
      await matrix.getByRole('searchbox').fill('holdfast:service');
      await expect.poll(names).toEqual(['visitors', 'site', 'web']);
      await matrix.getByRole('button', { name: 'site', exact: true }).focus();
      await page.keyboard.press('ArrowUp');
      await page.keyboard.press('Enter');
      const section = (name: string) => page.getByRole('dialog').getByRole('region', { name });
      await section('Placement')
        .getByText(/visitors is running on n\d/)
        .waitFor();
      await section('Operations').getByText('interval=5s timeout=10s').waitFor();
      await section('Parameters')
        .getByText(/\S \*{6}/)
        .first()
        .waitFor();
      // Of a command, the browser gets only the program.
      expect(await section('Parameters').textContent()).not.toContain('visitors.ts');
      await section('Recent results').getByText(/start/).first().waitFor();
      await section('Constraints')
        .getByRole('button', { name: /runs with, starts after site/ })
        .click();
      await page.getByRole('dialog').getByText('Contains data, web, endpoint').waitFor();
      await page.keyboard.press('Escape');
      await matrix.getByRole('searchbox').fill('');
    });

    it('shows the details of a node, and leads from them to a resource', SLOW, async () => {
      const node = (await statusOfN2()).resources.find(({ id }) => id === 'web')?.nodes[0];
      await page
        .getByRole('columnheader')
        .getByRole('button', { name: new RegExp(`^${node} `) })
        .click();
      const section = (name: string) => page.getByRole('dialog').getByRole('region', { name });
      await section('Host')
        .getByText(/host \d.*daemon \d/)
        .waitFor();
      expect(await section('Host').textContent()).toMatch(/Addresses127\..*Version\d+\.\d+/);
      expect(await section('Links').textContent()).toContain('link 0');
      expect(await section('Fencing').textContent()).toMatch(/Devices(?!none)/);
      await section('Resources').getByRole('button', { name: 'web', exact: true }).click();
      await section('Placement').waitFor();
      await page.keyboard.press('Escape');
    });

    it('previews and applies an edit of the configuration, and refuses a stale one', SLOW, async () => {
      const spare =
        'primitive spare ocf:holdfast:service params command="sleep 600" environment="API_TOKEN=hunter22"';
      holdfast('configure', `${spare} meta target-role=Stopped`);
      await page.getByRole('button', { name: 'Configuration' }).click();
      const field = page.getByLabel('Configuration text');
      const preview = async (text: string) => {
        await field.fill(text);
        await page.getByRole('button', { name: 'Preview changes' }).click();
      };
      await expect.poll(() => field.inputValue(), { timeout: STEP_MS }).toMatch(/API_TOKEN=\*{6}\d/);
      const text = await field.inputValue();
      await preview(`\nprimitiv x\n${text}`);
      await page
        .getByRole('alert')
        .getByText(/Syntax error.*line 2/)
        .waitFor();
      await preview(text.replace('target-role=Stopped', 'target-role=Started'));
      await page.locator('ins').getByText('target-role=Started').waitFor();
      await page.getByText(/^spare starts on n\d/).waitFor();
      expect(await page.content()).not.toContain('hunter22');
      await page.getByRole('button', { name: 'Apply this change' }).click();
      await page.getByText('The change was applied.').waitFor();
      expect(holdfast('configure', 'show', 'spare')).toMatch(/API_TOKEN=hunter22.*target-role=Started/s);
      await preview((await field.inputValue()).replace(/"sleep \*+\d+/, '"sleep 700'));
      await page.getByRole('button', { name: 'Apply this change' }).waitFor();
      holdfast('resource', 'stop', 'spare');
      await page.getByRole('button', { name: 'Apply this change' }).click();
      await page.getByRole('alert').getByText('Someone else has changed the configuration').waitFor();
      await page.getByRole('button', { name: 'Overview' }).click();
      await page.locator('.matrix').getByRole('button', { name: 'spare', exact: true }).click();
      await page.getByRole('region', { name: 'Parameters' }).getByText('API_TOKEN=******').waitFor();
      await page.keyboard.press('Escape');
    });

    it(
      'fits a phone screen without horizontal scrolling, with large enough touch targets',
      SLOW,
      async () => {
        await page.setViewportSize({ width: 390, height: 844 });
        expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
        const heights = await page.evaluate<number[]>(
          `[...document.querySelectorAll('button, summary')].map((each) => each.getBoundingClientRect().height)`,
        );
        // WCAG 2.2 level AA requires 24 pixels. Collapsed elements have no height.
        expect(heights.filter((height) => height > 0 && height < 24)).toEqual([]);
        await page.setViewportSize({ width: 1280, height: 720 });
      },
    );

    it('shows at once that a node was killed', SLOW, async () => {
      await killNode(cluster.record, 'n3');
      await page.getByRole('region', { name: 'Problems' }).getByText(/^n3 /).first().waitFor();
      await page.getByRole('button', { name: /^n3 (fenced|lost|offline)/ }).waitFor();
      // The fence agent would kill a daemon that started before the fencing has finished.
      await until('the fencing of n3', STEP_MS, async () =>
        (await statusOfN2()).nodes.some(({ name, state }) => name === 'n3' && state === 'fenced'),
      );
      const incidents = page.getByRole('region', { name: 'Open incidents' });
      await incidents.getByRole('button', { name: 'Acknowledge' }).first().click();
      await incidents.getByText(/^Acknowledged by \S+.*@n2 at /).waitFor();
      cluster.supervisor.start(cluster.record.members[2]!);
    });

    it('signs in users with a token and enforces their role', SLOW, async () => {
      page = await open(addressOf(0));
      await page.getByLabel('Token', { exact: true }).fill('hfp_guessed-guessed-guessed-guessed');
      await page.getByRole('button', { name: 'Sign in' }).click();
      await page.getByRole('alert').getByText('Invalid dashboard sign-in link or token').waitFor();
      await page
        .getByLabel('Token', { exact: true })
        .fill(holdfast('dashboard', 'token', 'create', 'alice', '--role', 'viewer'));
      await page.getByRole('button', { name: 'Sign in' }).click();
      await page.getByText('alice (viewer)').waitFor();
      await page.locator('.matrix').getByRole('button', { name: 'web', exact: true }).click();
      await page.getByRole('dialog').getByText('Your role is read-only.').waitFor();
      expect(await page.getByRole('group', { name: 'Actions' }).count()).toBe(0);
      await checkWidths(page, 'viewer');
      const stop = { about: 'resource', kind: 'stop', name: 'web' };
      expect(await postAsUser(page, 'action', stop)).toMatch(/user alice may not/);
      await page.keyboard.press('Escape');
      await page.getByRole('button', { name: 'Configuration' }).click();
      const field = page.getByLabel('Configuration text');
      await expect.poll(() => field.inputValue(), { timeout: STEP_MS }).toContain('"sleep ******');
      expect(await field.isEditable()).toBe(false);
      expect(await page.getByRole('button', { name: 'Preview changes' }).count()).toBe(0);
      expect(await postAsUser(page, 'configuration/preview', {})).toMatch(/user alice may not/);
      await page.getByRole('button', { name: 'Overview' }).click();
    });

    it('switches to another node when the node that serves it is lost', SLOW, async () => {
      await page.setViewportSize(PHONE);
      await page.getByText('live from n1').waitFor();
      await page.getByRole('button', { name: /^n3 online/ }).waitFor();
      await page.locator('.matrix').getByRole('button', { name: 'web', exact: true }).click();
      await killNode(cluster.record, 'n1');
      await page.getByText(/live from n[23]/).waitFor();
      expect([addressOf(1), addressOf(2)].map((each) => `${each}/#/resource/web`)).toContain(page.url());
      await page.getByRole('dialog').getByText('Your role is read-only.').waitFor();
    });

    it('signs a user out when the token is revoked', SLOW, async () => {
      // The dashboard may have found another node before the cluster has elected a new leader.
      await until('another leader', STEP_MS, async () =>
        ['n2', 'n3'].includes((await statusOfN2()).leader ?? ''),
      );
      const user = 'bob';
      const token = holdfast('dashboard', 'token', 'create', user, '--role', 'operator');
      const other = await open(`${addressOf(1)}/#key=${token}`);
      await other.getByText(`${user} (operator)`).waitFor();
      const mine = holdfast('dashboard', 'token', 'list')
        .split('\n')
        .find((line) => line.includes(user));
      holdfast('dashboard', 'token', 'revoke', mine?.split(' ')[0] ?? '');
      // A node caches the result of a token check for five seconds.
      const field = other.getByLabel('Token', { exact: true });
      const isSignedOut = async () => {
        await other.reload();
        // A freshly loaded dashboard shows neither element until its server has responded.
        await field.or(other.getByText(`${user} (operator)`)).waitFor();
        return field.isVisible();
      };
      await expect.poll(isSignedOut, { timeout: scaled(45_000), interval: 1_000 }).toBe(true);
      expect(complaints).toEqual([]);
    });
  },
);
